/** Describes the volumes and paths that the owner copies to the mirror. */
import fs from 'node:fs'
import { isWithin, toBuffer } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import { type DataItem, hasReliableTimes } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { Listing } from '../trees/tree.ts'
import type { UnitPart, UnitParts } from './unit-parts.ts'

export interface Original {
  item: DataItem
  /** Paths in this container. */
  top: string
  excluded: readonly string[]
  /** Undefined unless all data in the original has this mode. */
  mode: DataItem['mode']
  /** Whether each write after a flush updates the ctime. Otherwise each round reads all files, unless they are written once. */
  hasReliableTimes: boolean
  /** Whether each new or deleted entry updates the ctime of its directory. */
  hasReliableDirectories: boolean
  mayHaveReflinks: boolean
  /** False for disposable data, and if the user has turned the pause off. Of write-once data, only the edited files need the pause. */
  mayPause: boolean
}

/** In bytes. Linux allows 4,095, which must include the directory of the mirror. */
const pathLengthMax = 3800
/** A pool of disks such as mergerfs reports the time of only one disk's directory. */
const reliableDirectories = /^(ext4|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs)$/

export function originalOf(context: RecoveryContext, { item }: UnitPart, { all }: UnitParts): Original {
  const { root } = context
  const { place } = item
  const excluded = place.mountsBelow.length === 0 ? [] : new MountTable(root).networkPointsBelow(place.path)
  const included = all.filter((part) => isWithin(part.item.place.path, place.path))
  const mode = included.every((part) => part.item.mode === item.mode) ? item.mode : undefined
  return {
    item,
    top: mode === 'disposable' && place.type === 'missing' ? createStandIn(context) : root + place.path,
    excluded: excluded.map((point) => root + point),
    mode,
    hasReliableTimes: hasReliableTimes(place),
    hasReliableDirectories: reliableDirectories.test(place.fileSystem) && place.mountsBelow.length === 0,
    mayHaveReflinks: ['xfs', 'btrfs'].includes(place.fileSystem),
    mayPause: mode !== 'disposable' && included.some(({ job }) => job.pauseMax > 0),
  }
}

/** An empty directory as Docker would create it. A deleted cache must not stop the rounds of the unit's other data. */
function createStandIn({ files }: RecoveryContext): string {
  const path = `${files.directory}/empty-directory`
  if (fs.mkdirSync(path, { recursive: true }) !== undefined) fs.chmodSync(path, 0o755)
  return path
}

export const missingOriginal = ({ host }: RecoveryContext, { item }: Original): Error =>
  new Error(`${item.title} does not exist on ${host}`)

/** The standby would fail only after it has confirmed the round. */
export function requireShortPaths({ item }: Original, listing: Listing): void {
  const long = listing.flatMap(({ paths }) => paths).find((path) => path.length > pathLengthMax)
  if (long === undefined) return
  throw new Error(
    `a path in ${item.title} is too long for the mirror: ${toBuffer(long.slice(0, 100))}… has ${long.length} bytes; expected at most ${pathLengthMax}. Shorten the path`,
  )
}
