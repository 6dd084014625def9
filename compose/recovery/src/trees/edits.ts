/** Tells an edit of a write-once file from an upload that continues, and from another file with the same name. */
import fs from 'node:fs'
import { isSameSum, readSums, regionSize } from './block-sums.ts'
import { inodeOf, isReplaced } from './tree.ts'
import type { ReadFile } from './tree-pass.ts'

/** Whether bytes that the copy had have changed in the original. */
export async function isOverwritten(
  seed: string,
  { listed, file, before, overwrittenRegion }: ReadFile,
): Promise<boolean> {
  if (!before || before.progress || (overwrittenRegion === undefined && listed.size >= before.size)) return false
  const stats = fs.fstatSync(file, { bigint: true })
  if (before.inode !== inodeOf(stats) || isReplaced(before, stats)) return false
  if (overwrittenRegion === undefined || listed.size < before.size) return true
  const next = overwrittenRegion + 1
  // A download fills the zeros of a file that has its final size from the beginning.
  if (next * regionSize < before.size) return overwrittenRegion === 0 || next in before.sums
  const sums = await readSums(seed, { file, size: before.size, regions: [overwrittenRegion, next] })
  return !isSameSum(sums[overwrittenRegion], before.sums[overwrittenRegion])
}
