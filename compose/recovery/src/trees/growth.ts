/** Estimates what a copy will need for the differences, before any file is read. Changes within a file count only if the file grows. */
import fs from 'node:fs'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { blockSize, regionSize } from './block-sums.ts'
import type { CopyTree } from './copy-tree.ts'
import type { Differences } from './differences.ts'
import type { ListingSlices } from './listing-slices.ts'
import { unpackListed } from './packed-entries.ts'
import { noNeed, type RoomNeed } from './room-need.ts'
import { type Entry, type ListedEntry, openFile } from './tree.ts'

/** Zeros take no room in the copy, so a file that grows by more is sampled. */
const sampledGrowthMin = 32e6
const sampleCount = 16

/** Call before the slices are taken. @param top the path of the original in this container */
export async function estimateGrowth(
  top: string,
  tree: CopyTree,
  { directories, files, deleted }: Differences,
  slices: ListingSlices,
): Promise<RoomNeed> {
  const need = { ...noNeed }
  for (const list of [directories, files])
    for (const packed of list) {
      if (isTurnOver()) await nextTurn()
      const listed = unpackListed(packed)
      const before = slices.predecessorOf(listed)
      need.bytes += addedBytesOf(top, listed, before)
      if (before === undefined) {
        need.entries++
        need.pieces++
      } else if (!tree.has(listed.paths[0])) {
        need.freedBytes -= before.size
        need.freedEntries--
      }
    }
  for (const path of deleted)
    for (const each of tree.pathsFrom(path)) {
      if (isTurnOver()) await nextTurn()
      need.freedBytes += tree.get(each)?.size ?? 0
      need.freedEntries++
    }
  return { ...need, freedBytes: Math.max(0, need.freedBytes), freedEntries: Math.max(0, need.freedEntries) }
}

function addedBytesOf(top: string, listed: ListedEntry, before: Entry | undefined): number {
  const start = before?.progress ? Object.keys(before.sums).length * regionSize : (before?.size ?? 0)
  const growth = Math.max(0, Math.min(listed.size - start, listed.allocated))
  const file = growth < sampledGrowthMin ? undefined : openFile(top, listed.paths[0], listed.inode)
  if (file === undefined) return growth
  try {
    const block = Buffer.alloc(blockSize)
    const step = (listed.size - start) / sampleCount
    let withData = 0
    for (let sample = 0; sample < sampleCount; sample++) {
      const length = fs.readSync(file, block, 0, blockSize, Math.floor(start + (sample + 0.5) * step))
      if (block.subarray(0, length).some(Boolean)) withData++
    }
    return Math.min(growth, Math.round(withData * step))
  } finally {
    fs.closeSync(file)
  }
}
