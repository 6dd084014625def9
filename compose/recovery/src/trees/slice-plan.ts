/**
 * Decides which entry of the copy each listed entry continues. Pure.
 *
 * A file continues the entry that had its inode, or else its size and time, or else its path. Any choice is correct, because the checksums
 * decide what is sent; a good choice saves the transfer of a renamed file.
 */
import { parentOf } from 'rollcall-core/files/byte-paths'
import type { Source } from './changes.ts'
import type { CopyTree } from './copy-tree.ts'
import { type Entry, isDirectory, isFile, type ListedEntry, type Listing, typeOf } from './tree.ts'

/** Some of the differences between an original and its copy. */
export interface Slice {
  listing: Listing
  /** Paths that the original no longer has. The listed files may continue the files at these paths, but not those below. */
  deleted: readonly string[]
}

/** An entry of the listing, and the entry of the copy that it continues. */
export interface Step {
  listed: ListedEntry
  before: Entry | undefined
  /** The name that the other names link to. */
  path: string
  source: Source
  /** The names that the entry does not have in the copy yet, except for `path`. */
  newNames: string[]
}

interface SlicePlan {
  steps: Step[]
  /** The former paths of the entries that keep none of their names. */
  held: string[]
  /** What must go before the steps. No path is below another. */
  removed: string[]
}

export function planSlice(tree: CopyTree, { listing, deleted }: Slice): SlicePlan {
  const before = new Map<string, Entry>()
  for (const path of [...deleted, ...listing.flatMap(({ paths }) => paths)]) {
    const entry = tree.get(path)
    if (entry) before.set(path, entry)
  }
  const pathsByEntry = Map.groupBy(before.keys(), (path) => before.get(path) as Entry)
  // An entry with a further name outside of the slice must stay as it is.
  const taken = new Set<Entry>()
  for (const [entry, paths] of pathsByEntry)
    if (tree.pathsOf(paths[0] as string).length > paths.length) taken.add(entry)
  const predecessors = predecessorsOf(before, listing, taken)
  const held: string[] = []
  const removed = new Set(deleted.filter((path) => before.has(path)))
  const steps = listing.map((listed): Step => {
    const entry = predecessors.get(listed)
    const formerPaths = (entry && pathsByEntry.get(entry)) ?? []
    const keptPath = listed.paths.find((path) => formerPaths.includes(path))
    const path = keptPath ?? listed.paths[0]
    const newNames = listed.paths.filter((name) => name !== path && !formerPaths.includes(name))
    for (const name of formerPaths) if (!listed.paths.includes(name)) removed.add(name)
    for (const name of listed.paths) if (!isDirectory(listed) && tree.hasDirectory(name)) removed.add(name)
    if (entry === undefined) return { listed, before: entry, path, source: 'new', newNames }
    const source = keptPath === undefined ? held.push(formerPaths[0] as string) - 1 : 'kept'
    return { listed, before: entry, path, source, newNames }
  })
  const isInRemoved = (path: string): boolean =>
    path !== '' && (removed.has(parentOf(path)) || isInRemoved(parentOf(path)))
  return { steps, held, removed: [...removed].filter((path) => !isInRemoved(path)) }
}

export const versionOf = ({ size, mtime }: Entry | ListedEntry): string => [size, mtime].join('@')

/** Each entry of the copy has at most one successor. @param taken the entries that can have no further successor */
function predecessorsOf(
  before: ReadonlyMap<string, Entry>,
  listing: Listing,
  taken: Set<Entry>,
): Map<ListedEntry, Entry> {
  const predecessors = new Map<ListedEntry, Entry>()
  const match = (listed: ListedEntry, entry: Entry | undefined): void => {
    if (!entry || predecessors.has(listed) || taken.has(entry)) return
    if (typeOf(entry) !== typeOf(listed) || entry.detail !== listed.detail) return
    predecessors.set(listed, entry)
    taken.add(entry)
  }
  const matchFilesBy = (keyOf: (entry: Entry | ListedEntry) => string): void => {
    const wanting = listing.filter((listed) => isFile(listed) && !predecessors.has(listed))
    if (wanting.length === 0) return
    const free = [...before.values()].filter((entry) => isFile(entry) && !taken.has(entry))
    const byKey = new Map(free.map((entry) => [keyOf(entry), entry]))
    for (const listed of wanting) match(listed, byKey.get(keyOf(listed)))
  }
  for (const listed of listing) {
    const entry = before.get(listed.paths[0])
    if (entry?.inode === listed.inode || (entry?.inode === '' && versionOf(entry) === versionOf(listed)))
      match(listed, entry)
  }
  matchFilesBy(({ inode }) => inode)
  matchFilesBy(versionOf)
  for (const listed of listing) for (const path of listed.paths) match(listed, before.get(path))
  return predecessors
}
