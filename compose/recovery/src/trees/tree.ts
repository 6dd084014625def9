/**
 * Describes a file or a directory with all its entries. A path is a string of bytes: '' for the top, and otherwise `/NAME/…`.
 *
 * A container can replace any directory with a link to the host's files, so a file is read only if its inode is the listed inode.
 */
import fs, { type BigIntStats } from 'node:fs'
import type { Millis } from 'registry/model'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import type { BlockSums } from './block-sums.ts'
import { type SystemCall, systemCalls } from './system-calls.ts'
import { type FoundEntry, pathOfDescriptor, unlessVanished } from './walk.ts'

export { pathOfDescriptor }

/** What a copy keeps of an entry, apart from the content. Field names are sent and stored; never rename them. */
export interface Metadata {
  /** Includes the type. */
  mode: number
  uid: number
  gid: number
  /** In nanoseconds. */
  mtime: string
  /** 0 unless the entry is a file. */
  size: number
  /** The target of a symbolic link, or the number of a device. */
  detail: string
  /** The extended attributes, as in `SystemCall`. */
  attributes: string
}

/** An entry as a copy has it. */
export interface Entry extends Metadata {
  sums: BlockSums
  /** Of the original; '' if unknown. */
  inode: string
  /** Tells the original from a later file with the same inode; 0 if unknown. */
  birth: number
  /** Set if any later change gives the original another stamp, and otherwise ''. */
  stamp: string
  /** The number of the original's hard links; 0 if unknown. */
  links: number
  /** Whether a write-once file has got its stamp without a reading, because only its number of links had changed. */
  isUnread?: boolean | undefined
  /** Set while a pass has read only the regions before `region`. `stamp` is the settled stamp of that reading, or ''. */
  progress?: { stamp: string; region: number } | undefined
}

/** An entry of the original, as a listing has found it. */
export interface ListedEntry extends Omit<Metadata, 'attributes'> {
  paths: [string, ...string[]]
  /** `DEVICE INODE`. */
  inode: string
  /** A short form of the time of its creation. */
  birth: number
  stamp: string
  links: number
  /** By the wall clock. */
  changedAt: Millis
  /** The bytes on the disk. */
  allocated: number
}

/** Each directory comes before its entries. */
export type Listing = readonly ListedEntry[]

const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK, O_DIRECT, O_NOATIME, S_IFMT, S_IFREG, S_IFDIR, S_IFLNK } = fs.constants
/** Opens no device and no pipe. */
const O_PATH = 0o10000000

export const typeOf = ({ mode }: Pick<Metadata, 'mode'>): number => mode & S_IFMT
export const isFile = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFREG
export const isDirectory = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFDIR
export const isSymbolicLink = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFLNK

export const metadataOf = ({ mode, uid, gid, mtime, size, detail, attributes }: Metadata): Metadata => ({
  mode,
  uid,
  gid,
  mtime,
  size,
  detail,
  attributes,
})

export const hasSameMetadata = (one: Metadata, other: Metadata): boolean =>
  (['mode', 'uid', 'gid', 'mtime', 'size', 'detail', 'attributes'] as const).every((key) => one[key] === other[key])

export function listedEntryOf({ path, stats, target }: FoundEntry): ListedEntry {
  const mode = Number(stats.mode)
  return {
    paths: [path],
    mode,
    uid: Number(stats.uid),
    gid: Number(stats.gid),
    mtime: `${stats.mtimeNs}`,
    size: isFile({ mode }) ? Number(stats.size) : 0,
    detail: stats.rdev > 0n ? `${stats.rdev}` : target,
    inode: inodeOf(stats),
    birth: birthOf(stats),
    stamp: stampOf(stats),
    links: Number(stats.nlink),
    changedAt: Number(stats.ctimeMs),
    allocated: Number(stats.blocks) * 512,
  }
}

export const inodeOf = ({ dev, ino }: BigIntStats): string => [dev, ino].join(' ')

/** @param inode `DEVICE INODE` @returns 0 if the inode is unknown */
export const inodeNumberOf = (inode: string): number => Number(inode.slice(inode.indexOf(' ') + 1))

/** Sizes and mtimes alone would miss writes. */
export const stampOf = ({ dev, ino, ctimeNs, size }: BigIntStats): string => [dev, ino, ctimeNs, size].join(' ')

const birthOf = ({ birthtimeNs }: BigIntStats): number => Number(birthtimeNs % 1_000_000_007n)

/** Whether another file has taken the place of the entry's original. A new file often gets the inode of a deleted file. */
export const isReplaced = ({ inode, birth }: Entry, stats: BigIntStats): boolean =>
  inode !== '' && (inode !== inodeOf(stats) || birth !== birthOf(stats))

/** Whether the entry is a copy of this very file or directory. */
export const isOriginalOf = ({ inode, birth }: Entry, listed: ListedEntry): boolean =>
  inode === listed.inode && birth === listed.birth

/** @returns the extended attributes of each entry, or undefined if the entry has vanished */
export async function readAttributes(
  top: string,
  listing: Listing,
  signal?: AbortSignal,
): Promise<(string | undefined)[]> {
  const calls = listing.map(
    ({ paths, inode }): SystemCall => ['read', toBytes(top) + paths[0], inode.replace(/.* /, '')],
  )
  return (await systemCalls(calls, signal)).map((result) => (result === 'gone' ? undefined : result))
}

/**
 * The caller closes the descriptor.
 * @param inode undefined for any file
 * @param tracked for a tracked file, whose reading then causes no event. A file with direct writes is read past the page cache
 * @returns undefined unless the path leads to that file
 */
export function openFile(
  top: string,
  path: string,
  inode: string | undefined,
  tracked?: { isDirect: boolean },
): number | undefined {
  const flags = O_RDONLY | O_NONBLOCK | (tracked ? O_NOATIME : 0) | (tracked?.isDirect ? O_DIRECT : 0)
  const source = toBytes(top) + path
  const handle = unlessVanished(source, () => fs.openSync(toBuffer(source), O_PATH | O_NOFOLLOW))
  if (handle === undefined) return undefined
  try {
    const stats = fs.fstatSync(handle, { bigint: true })
    if (!stats.isFile() || (inode !== undefined && inodeOf(stats) !== inode)) return undefined
    return unlessVanished(source, () => fs.openSync(pathOfDescriptor(handle), flags))
  } finally {
    fs.closeSync(handle)
  }
}
