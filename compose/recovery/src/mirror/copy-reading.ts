/** Reads single entries of the standby's copy from its disk, for the daily check. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { type BlockSums, type FileReading, readSums } from '../trees/block-sums.ts'
import { walkPaths } from '../trees/selection.ts'
import type { ListedEntry } from '../trees/tree.ts'
import { listedEntryOf, metadataOf, openFile, pathOfDescriptor, readAttributes } from '../trees/tree.ts'
import type { ExaminedEntry } from './round-protocol.ts'

/** The owner names the paths, so the walk takes one name at a time, and follows no link. */
export async function examineInCopy(
  top: string,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<(ExaminedEntry | null)[]> {
  const wanted = new Set(paths)
  const found: { listed: ListedEntry; names: string[] }[] = []
  await walkPaths({ top, excluded: [], isStrict: false, signal }, paths, (entry, readNames) => {
    if (wanted.has(entry.path)) found.push({ listed: listedEntryOf(entry), names: readNames() })
  })
  const listing = found.map(({ listed }) => listed)
  const attributes = await readAttributes(top, listing, signal)
  const examined = new Map<string, ExaminedEntry>()
  for (const [at, { listed, names }] of found.entries())
    examined.set(listed.paths[0], [metadataOf({ ...listed, attributes: attributes[at] ?? '' }), names, listed.links])
  return paths.map((path) => examined.get(path) ?? null)
}

/** The owner names the path, and the copy may have links to the host's files. @returns undefined unless the path is a file of the copy */
export function openInCopy(top: string, path: string): number | undefined {
  const file = openFile(top, path, undefined)
  if (file === undefined) return undefined
  const expected = toBytes(posix.join(fs.realpathSync(posix.dirname(top)), posix.basename(top))) + path
  if (fs.readlinkSync(pathOfDescriptor(file), 'latin1') === expected) return file
  fs.closeSync(file)
  return undefined
}

/** Closes the file. A missing file has no checksums. */
export async function sumsOf(
  file: number | undefined,
  seed: string,
  options: Pick<FileReading, 'regions' | 'signal'> = {},
): Promise<BlockSums> {
  if (file === undefined) return {}
  return readSums(seed, { ...options, file, size: fs.fstatSync(file).size }).finally(() => fs.closeSync(file))
}
