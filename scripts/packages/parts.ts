/**
 * Bundles programs in parts that start fast. esbuild splits them where they load modules on demand; each part then becomes a script
 * with one function, which `part-loader.ts` calls. `compose/image/code-cache.mjs` compiles such scripts in advance.
 *
 * So a bundled source has no `await` at its top level, and no use for `import.meta`.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { type BuildOptions, type Metafile, transform } from 'esbuild'
import { bundle, root } from './bundling.ts'

/** Minified, but with lines, since Node prints the line that threw. */
const compact = { minifySyntax: true, minifyWhitespace: true, lineLimit: 1000 } as const

type PartOptions = Pick<BuildOptions, 'minifySyntax' | 'minifyWhitespace' | 'lineLimit'>

/**
 * Replaces the content of the folder. The first part of each program is `NAME.js`.
 * @param entryPoints source file by the name of the program
 */
export async function bundleParts(
  entryPoints: Record<string, string>,
  folder: string,
  options: PartOptions = compact,
): Promise<Metafile> {
  rmSync(folder, { recursive: true, force: true })
  const { metafile } = await bundle({ entryPoints, outdir: folder, splitting: true, ...options })
  const files = Object.keys(metafile.outputs).map((path) => resolve(root, path))
  const numbered = partNumbers(files)
  const modules = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]))
  if (options.minifySyntax) shortenSharedExports(modules)
  const convert = async (file: string) => {
    const script = await asScript(numbered(modules.get(file) as string), file, options)
    rmSync(file)
    writeFileSync(join(folder, numbered(basename(file))), script)
  }
  await Promise.all(files.map(convert))
  return { ...metafile, outputs: JSON.parse(numbered(JSON.stringify(metafile.outputs))) }
}

/** Writes the ES module that Node is given, which runs the program of this name from the folder of its parts. */
export async function writeProgram(file: string, name: string, folder: string): Promise<void> {
  mkdirSync(dirname(file), { recursive: true })
  const contents = `import { runFolder } from './scripts/packages/part-loader.ts'
    const { join } = process.getBuiltinModule('node:path')
    runFolder('${name}.js', join(import.meta.dirname, '${relative(dirname(file), folder)}'))`
  await bundle({ stdin: { contents, resolveDir: root }, outfile: file })
}

/** Puts numbers in place of the hashes in the names of parts, which thousands of imports repeat and which do not compress. */
function partNumbers(files: readonly string[]): (text: string) => string {
  const hashed = /(?:\bchunk)?-[A-Z0-9]{8}\.js\b/g
  const hashes = files.flatMap((file) => basename(file).match(hashed) ?? [])
  const numbers = new Map(hashes.map((hash, at) => [hash, `${hash.startsWith('-') ? '-' : ''}${at}.js`]))
  return (text) => text.replace(hashed, (hash) => numbers.get(hash) ?? hash)
}

/** The statement with which esbuild ends a module: `export { a, b as c }`. */
const exportList = /\bexport\s*\{([\w$,\s]+)\}(?![\s\S]*\bexport\s*\{)/

const sharedImports = /\bimport\s*\{([\w$,\s]+)\}\s*from\s*"\.\/(chunk-\w+\.js)"/g

/**
 * Gives short aliases to the exports of shared parts, which only other parts import. Functions and classes keep their names in stack traces.
 * @param modules the text of each part, by its path
 */
function shortenSharedExports(modules: Map<string, string>): void {
  const entries = (list: string) => list.split(',').map((each) => each.trim().split(/\s+as\s+/) as [string, string?])
  const exported = new Map<string, string[]>()
  for (const [file, text] of modules) {
    if (!basename(file).startsWith('chunk-')) continue
    const aliased = text.replace(exportList, (_, list: string) => {
      exported.set(
        basename(file),
        entries(list).map(([local, name = local]) => name),
      )
      return `export{${entries(list).map(([local], at) => `${local} as _${at}`)}}`
    })
    modules.set(file, aliased)
  }
  for (const [file, text] of modules) {
    const aliased = text.replace(sharedImports, (_, list: string, part: string) => {
      const aliasOf = (name: string) => {
        const at = exported.get(part)?.indexOf(name) ?? -1
        if (at === -1) throw new Error(`${basename(file)} imports ${name}, which ${part} does not export`)
        return `_${at}`
      }
      return `import{${entries(list).map(([name, local = name]) => `${aliasOf(name)} as ${local}`)}}from"./${part}"`
    })
    modules.set(file, aliased)
  }
}

async function asScript(module: string, sourcefile: string, options: PartOptions): Promise<string> {
  // esbuild's own conversion of exports has a getter that V8 cannot inline, and repeats its helpers in each part.
  const source = module.replace(/^#!.*/, '').replace(exportList, (_, list: string) => {
    const names = list.split(',').map((each) => each.trim().split(/\s+as\s+/))
    return `$export({${names.map(([local, name = local]) => `${name}:()=>${local}`)}})`
  })
  const { code } = await transform(source, {
    ...options,
    sourcefile,
    format: 'cjs',
    legalComments: 'inline',
    supported: { 'dynamic-import': false },
  })
  return `(function(require,module,__dirname,$export){"use strict";${code}\n})\n`
}
