/**
 * Describes a file or a directory with all its entries. A path is a string of bytes: '' for the top, and otherwise `/NAME/…`.
 *
 * A container can replace any directory with a link to the host's files, so a file is read only if its inode is the listed inode.
 *
 * The strings of an entry are made with `join`. The result of a template would keep its parts alive, and take several times the memory.
 */
import fs, { type BigIntStats } from 'node:fs'
import type { Millis } from 'registry/model'
import { toBuffer, toBytes } from '../../helper/protocol.ts'
import type { BlockSums } from './block-sums.ts'
import { type SystemCall, systemCalls } from './system-calls.ts'
import { type FoundEntry, pathOfDescriptor, unlessVanished, type VisitEntries, walkTree } from './walk.ts'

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
  /** Set if any later change gives the original another stamp, and otherwise ''. */
  stamp: string
  /** The number of the original's hard links; 0 if unknown. */
  links: number
}

/** By path. The names of one file share their entry. */
export type Tree = ReadonlyMap<string, Entry>

/** An entry of the original, as a listing has found it. */
export interface ListedEntry extends Omit<Metadata, 'attributes'> {
  paths: [string, ...string[]]
  /** `DEVICE INODE`. */
  inode: string
  stamp: string
  links: number
  /** By the wall clock. */
  changedAt: Millis
  /** The bytes on the disk. */
  allocated: number
}

/** Each directory comes before its entries. */
export type Listing = readonly ListedEntry[]

const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK, S_IFMT, S_IFREG, S_IFDIR, S_IFLNK } = fs.constants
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

/** Names each field, because an object that a spread has made takes more memory. */
export function entryOf(metadata: Metadata, { sums, inode, stamp, links }: Omit<Entry, keyof Metadata>): Entry {
  const { mode, uid, gid, mtime, size, detail, attributes } = metadata
  return { mode, uid, gid, mtime, size, detail, attributes, sums, inode, stamp, links }
}

export const hasSameMetadata = (one: Metadata, other: Metadata): boolean =>
  (['mode', 'uid', 'gid', 'mtime', 'size', 'detail', 'attributes'] as const).every((key) => one[key] === other[key])

/**
 * Leaves out sockets, Rollcall's own directories, and the entries that vanish meanwhile.
 * @param top a path in this container
 * @param excluded paths in this container that are not touched
 */
export async function listTree(top: string, excluded: readonly string[] = [], signal?: AbortSignal): Promise<Listing> {
  const builder = new ListingBuilder()
  const directory = (found: FoundEntry, visitEntries: VisitEntries): Promise<void> => {
    builder.add(found)
    return visitEntries()
  }
  await walkTree({ top, excluded, isStrict: false, signal }, { directory, other: (found) => builder.add(found) })
  return builder.listing
}

/** Lists only the directory itself, as if it were empty. */
export async function listTop(top: string): Promise<Listing> {
  const builder = new ListingBuilder()
  const add = (found: FoundEntry): undefined => builder.add(found)
  const settings = { top, excluded: [], isStrict: false, signal: undefined }
  await walkTree(settings, { directory: async (found) => add(found), other: add })
  return builder.listing
}

/** Joins the names of each file that has hard links. */
export class ListingBuilder {
  readonly listing: ListedEntry[] = []
  readonly #linked = new Map<string, ListedEntry>()

  add(found: FoundEntry): undefined {
    const entry = listedEntryOf(found)
    const first = this.#linked.get(entry.inode)
    // Another entry may get the inode of a file that was deleted during the listing.
    if (first && typeOf(first) === typeOf(entry)) return void first.paths.push(found.path)
    this.listing.push(entry)
    if (entry.links > 1 && !isDirectory(entry)) this.#linked.set(entry.inode, entry)
  }
}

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
    stamp: stampOf(stats),
    links: Number(stats.nlink),
    changedAt: Number(stats.ctimeMs),
    allocated: Number(stats.blocks) * 512,
  }
}

export const inodeOf = ({ dev, ino }: BigIntStats): string => [dev, ino].join(' ')

/** Sizes and mtimes alone would miss writes. */
export const stampOf = ({ dev, ino, ctimeNs, size }: BigIntStats): string => [dev, ino, ctimeNs, size].join(' ')

/** Whether the original is certain to equal the tree. */
export const isUnchanged = (tree: Tree, listing: Listing): boolean =>
  listing.every((listed) => isKnown(tree, listed)) &&
  listing.reduce((count, { paths }) => count + paths.length, 0) === tree.size

export const isKnown = (tree: Tree, { paths, stamp }: ListedEntry): boolean =>
  paths.every((path) => tree.get(path)?.stamp === stamp)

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

/** The caller closes the descriptor. @param inode undefined for any file @returns undefined unless the path leads to that file */
export function openFile(top: string, path: string, inode: string | undefined): number | undefined {
  const source = toBytes(top) + path
  const handle = unlessVanished(source, () => fs.openSync(toBuffer(source), O_PATH | O_NOFOLLOW))
  if (handle === undefined) return undefined
  try {
    const stats = fs.fstatSync(handle, { bigint: true })
    if (!stats.isFile() || (inode !== undefined && inodeOf(stats) !== inode)) return undefined
    return unlessVanished(source, () => fs.openSync(pathOfDescriptor(handle), O_RDONLY | O_NONBLOCK))
  } finally {
    fs.closeSync(handle)
  }
}
