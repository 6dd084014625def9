/**
 * Stores the parts of the npm package in one file, which `package-loader.ts` reads: a line of JSON with the length of each part, and then
 * the parts. Brotli makes the parts a fifth smaller than the archive's gzip does, if it can use the text that they have in common.
 *
 * The loader decompresses the file only up to the part that it needs, so the parts of short-lived commands come first.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import type { Metafile } from 'esbuild'
import { programs } from './bundling.ts'
import { shortenConstants } from './short-constants.ts'

/** Replaces the parts in the folder with `parts.br`. */
export function compressParts(folder: string, metafile: Metafile, lineLimit: number): void {
  const lengths: Record<string, number> = {}
  const scripts = [...new Set([...commandParts(metafile), ...partsBySource(metafile)])].map((name) => {
    const script = Buffer.from(shortenConstants(readFileSync(join(folder, name), 'utf8'), lineLimit))
    rmSync(join(folder, name))
    lengths[name] = script.length
    return script
  })
  const text = Buffer.concat([Buffer.from(`${JSON.stringify(lengths)}\n`), ...scripts])
  writeFileSync(join(folder, 'parts.br'), brotliCompressSync(text))
}

/** Parts from the same directory are neighbours, because they have the most text in common. */
function partsBySource({ outputs }: Metafile): string[] {
  const sourceOf = (path: string): string => Object.keys(outputs[path]!.inputs).at(-1) ?? ''
  return Object.keys(outputs)
    .sort((one, other) => sourceOf(one).localeCompare(sourceOf(other), 'en'))
    .map((path) => basename(path))
}

/** The parts of the command line, of its commands from the smallest to the largest, and of the Docker CLI plugin. */
function commandParts({ outputs }: Metafile): string[] {
  /** Imports precede the part, so that one decompression covers them. */
  function withImports(path: string): string[] {
    const imports = outputs[path]!.imports.filter(({ kind, external }) => kind === 'import-statement' && !external)
    return [...new Set(imports.flatMap((each) => withImports(each.path))), path]
  }
  const size = (paths: string[]) => paths.reduce((sum, path) => sum + outputs[path]!.bytes, 0)
  const partsOf = (source: string) =>
    Object.keys(outputs)
      .filter((path) => outputs[path]!.entryPoint?.startsWith(source))
      .map(withImports)
      .sort((one, other) => size(one) - size(other))
  const sources = [programs.registry!, 'registry/src/cli/', 'compose/deploy/src/']
  return sources.flatMap((source) => partsOf(source).flat()).map((path) => basename(path))
}
