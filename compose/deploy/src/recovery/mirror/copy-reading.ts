/** Reads the standby's copy from its disk, for the owner's baseline and for the daily check. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { nameOf, parentOf, toBytes } from '../../helper/protocol.ts'
import { type BlockSums, readSums } from '../trees/block-sums.ts'
import {
  isFile,
  type ListedEntry,
  listedEntryOf,
  listTree,
  metadataOf,
  openFile,
  pathOfDescriptor,
  readAttributes,
} from '../trees/tree.ts'
import { type FoundEntry, type VisitEntries, walkTree } from '../trees/walk.ts'
import type { DescribedEntry, ExaminedEntry } from './round-protocol.ts'

/** @param seed null leaves the checksums empty */
export async function* describeCopy(top: string, seed: string | null): AsyncIterable<DescribedEntry> {
  const listing = await listTree(top)
  const attributes = await readAttributes(top, listing)
  for (const [at, listed] of listing.entries()) {
    const sums = seed !== null && isFile(listed) ? await sumsOf(openFile(top, listed.paths[0], listed.inode), seed) : {}
    yield [listed.paths, metadataOf({ ...listed, attributes: attributes[at] ?? '' }), sums]
  }
}

/** The owner names the paths, so the walk takes one name at a time, and follows no link. */
export async function examineInCopy(top: string, paths: readonly string[]): Promise<(ExaminedEntry | null)[]> {
  const wanted = new Set(paths)
  const ways = new Map<string, Set<string>>()
  for (const path of paths)
    for (let each = path; each !== ''; each = parentOf(each))
      ways.set(parentOf(each), (ways.get(parentOf(each)) ?? new Set<string>()).add(nameOf(each)))
  const listing: ListedEntry[] = []
  const names = new Map<string, string[]>()
  const note = (found: FoundEntry): undefined => void (wanted.has(found.path) && listing.push(listedEntryOf(found)))
  const directory = (found: FoundEntry, visitEntries: VisitEntries): Promise<void> => {
    note(found)
    return visitEntries((readNames) => {
      if (wanted.has(found.path)) names.set(found.path, readNames())
      return [...(ways.get(found.path) ?? [])].filter((name) => !['', '.', '..'].includes(name))
    })
  }
  await walkTree({ top, excluded: [], isStrict: false, signal: undefined }, { directory, other: note })
  const attributes = await readAttributes(top, listing)
  const metadata = new Map(
    listing.map((listed, at) => [listed.paths[0], metadataOf({ ...listed, attributes: attributes[at] ?? '' })]),
  )
  return paths.map((path) => {
    const found = metadata.get(path)
    return found ? [found, names.get(path) ?? []] : null
  })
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
export async function sumsOf(file: number | undefined, seed: string, regions?: [number, number]): Promise<BlockSums> {
  if (file === undefined) return {}
  const reading = { file, size: fs.fstatSync(file).size, ...(regions && { regions }) }
  return readSums(seed, reading).finally(() => fs.closeSync(file))
}
