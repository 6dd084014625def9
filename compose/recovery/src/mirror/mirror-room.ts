/** Tells whether the standby's disks can hold a round. Counts blocks and inodes, because a small file takes a whole block and an inode. */
import fs from 'node:fs'
import { neededSizeText, sizeText } from 'registry/size-text'
import type { RecoveryContext } from '../host/context.ts'
import { placeOf } from '../moves/survey.ts'
import { reserveOf } from '../system/programs.ts'
import { blockSize } from '../trees/block-sums.ts'
import { sliceSize } from '../trees/listing-slices.ts'
import { noNeed, type RoomNeed, sumOfNeeds } from '../trees/room-need.ts'
import { measureTree, type TreeSize } from '../trees/tree-size.ts'
import type { MirrorCopy } from './mirror-copy.ts'

/** A name in its directory, and an inode on the file systems that create inodes as needed. */
const entrySize = 1024
/** ZFS reports the size of its largest blocks. */
const blockSizeMax = 65_536
/** For the directories and files of the journal itself. */
const journalEntries = 8
const inodeReserveMax = 10_000
const xfsType = 0x58465342
const xfsBlocksPerUnflushedFile = 6

/** @param needs in the order of the copies @returns a clause with the remedy; undefined if the needs fit */
export function shortageOf(
  context: RecoveryContext,
  copies: readonly MirrorCopy[],
  needs: readonly RoomNeed[],
): string | undefined {
  for (const parts of partsByDisk(copies)) {
    const need = parts.map((part) => needs[part] ?? noNeed).reduce(sumOfNeeds)
    const shortage = shortageOnDisk(context, (copies[parts[0] as number] as MirrorCopy).directory, need)
    if (shortage !== undefined) return shortage
  }
  return undefined
}

/** Whether originals of these sizes would fit if the copies and their journals were gone. */
export async function wouldFitInstead(
  copies: readonly MirrorCopy[],
  sizes: readonly TreeSize[],
  signal: AbortSignal,
): Promise<boolean> {
  for (const parts of partsByDisk(copies)) {
    const stats = fs.statfsSync((copies[parts[0] as number] as MirrorCopy).directory)
    let spareBytes = stats.bavail * stats.bsize - reserveOf(stats)
    let spareInodes = stats.files === 0 ? Infinity : stats.ffree - inodeReserveOf(stats)
    for (const part of parts) {
      const present = await measureTree((copies[part] as MirrorCopy).directory, [], signal)
      spareBytes += present.bytes - (sizes[part]?.bytes ?? Infinity)
      spareInodes += present.entries - (sizes[part]?.entries ?? Infinity)
    }
    if (!(spareBytes >= 0 && spareInodes >= 0)) return false
  }
  return true
}

/** A round that deletes may borrow up to half of the reserve. Otherwise no deletion could reach a mirror that has used up its room. */
function shortageOnDisk(
  { root, host, usableSpace }: RecoveryContext,
  path: string,
  need: RoomNeed,
): string | undefined {
  if (need.bytes === 0 && need.entries === 0) return undefined
  const stats = fs.statfsSync(path)
  const where = (): string => `in ${placeOf(root, path.slice(root.length)).mountPoint} on ${host}`
  const pieceSize = stats.bsize > blockSizeMax ? blockSize : stats.bsize
  const bytes = need.bytes + need.pieces * pieceSize + need.entries * entrySize + unflushedOverheadOf(stats, need)
  const usable = usableSpace(path)
  const borrowable = Math.min(stats.bavail * stats.bsize, reserveOf(stats)) / 2
  if (bytes > usable + Math.min(need.freedBytes + need.freedEntries * entrySize, borrowable))
    return `the mirror needs ${neededSizeText(bytes)} ${where()}, which has only ${sizeText(usable)} free beyond its reserve of ${sizeText(reserveOf(stats))}. ${remedyOn(host)}`
  // btrfs has no limit.
  if (stats.files === 0) return undefined
  const inodeReserve = inodeReserveOf(stats)
  const spareInodes = Math.max(0, stats.ffree - inodeReserve)
  // A round without new files needs inodes only for a moment.
  const isTemporary = need.entries === 0
  const borrowed = Math.min(isTemporary ? Infinity : need.freedEntries, Math.min(stats.ffree, inodeReserve) / 2)
  if (need.entries + journalEntries <= spareInodes + borrowed) return undefined
  const count = (need.entries + journalEntries).toLocaleString('en-US')
  return `the mirror needs ${count} inodes ${where()}, which has only ${spareInodes.toLocaleString('en-US')} free beyond its reserve. ${remedyOn(host)}`
}

const remedyOn = (host: string): string =>
  `Free some space on ${host}, or delete files that the project no longer needs`

/** XFS reserves further blocks for each file until the file is flushed. A pass has at most the entries of one slice. */
const unflushedOverheadOf = ({ type, bsize }: fs.StatsFs, { entries }: RoomNeed): number =>
  type === xfsType ? Math.min(entries, sliceSize) * xfsBlocksPerUnflushedFile * bsize : 0

const inodeReserveOf = ({ files }: fs.StatsFs): number => Math.min(inodeReserveMax, Math.floor(files / 20))

/** The positions of the copies, for each file system. */
const partsByDisk = (copies: readonly MirrorCopy[]): Iterable<number[]> =>
  Map.groupBy(copies.keys(), (part) => fs.statSync((copies[part] as MirrorCopy).directory).dev).values()
