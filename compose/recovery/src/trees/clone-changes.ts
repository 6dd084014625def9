/**
 * A clone has no page cache, so each of its bytes would come from the disk. This file finds the regions of a clone that may differ from a copy
 * by reading the original instead, after the pause.
 *
 * The original may have changed since the pause. But while the clone exists, a write to a shared block moves that block of the original. So if
 * the two files still share a region after a reading and a flush of the original, that reading has seen the bytes of the clone.
 */
import fs from 'node:fs'
import { promisify } from 'node:util'
import { type BlockRange, BlockRanges } from './block-ranges.ts'
import { type BlockSums, blocksPerRegion, readSums, regionSize, regionsToRead } from './block-sums.ts'
import { sharedRanges } from './extents.ts'

interface ClonedFile {
  clone: number
  original: number
  /** Of the clone. */
  size: number
}

/** @param before the checksums of the copy @returns the only blocks in which the clone can differ from the copy */
export async function changedBlocksOf(seed: string, file: ClonedFile, before: BlockSums): Promise<BlockRange[]> {
  const { clone, original, size } = file
  const sums = await readSums(seed, { file: original, size })
  await promisify(fs.fdatasync)(original)
  const unchanged = new Set<number>()
  for (const [start, end] of await sharedRanges(clone, original, size)) {
    const limit = end >= size ? Math.ceil(size / regionSize) : Math.floor(end / regionSize)
    for (let region = Math.ceil(start / regionSize); region < limit; region++)
      if (sums[region] === before[region]) unchanged.add(region)
  }
  const changed = new BlockRanges()
  for (const region of await regionsToRead({ file: clone, size }, before))
    if (!unchanged.has(region)) changed.add(region * blocksPerRegion, (region + 1) * blocksPerRegion)
  return changed.below(Infinity)
}
