/** Hands the regular files of a tree to work that starts a program, in slices, so that the memory does not grow with the tree. */
import { type FoundEntry, type WalkSettings, walkTree } from './walk.ts'

export type TreeExtent = Omit<WalkSettings, 'isStrict' | 'signal'>

const sliceSize = 2000

/** @param visit gets no empty slice. The `source` of an entry no longer leads to the file */
export async function visitFilesInSlices(
  extent: TreeExtent,
  isWanted: (found: FoundEntry) => boolean,
  visit: (slice: readonly FoundEntry[]) => Promise<void>,
): Promise<void> {
  const slice: FoundEntry[] = []
  const add = (found: FoundEntry): Promise<void> | undefined => {
    if (found.stats.isFile() && isWanted(found)) slice.push(found)
    return slice.length >= sliceSize ? visit(slice.splice(0)) : undefined
  }
  const settings = { ...extent, isStrict: false, signal: undefined }
  await walkTree(settings, { directory: (_found, visitEntries) => visitEntries(), other: add })
  if (slice.length > 0) await visit(slice)
}
