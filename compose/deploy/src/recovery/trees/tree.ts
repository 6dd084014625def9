/**
 * Describes a file or a directory with all its entries. A path is a string of bytes: '' for the top, and otherwise `/NAME/…`.
 *
 * A container can replace any directory with a link to the host's files, so the listing opens each entry through the descriptor of its
 * directory, and a file is read only if its inode is the listed inode.
 */
import fs, { type BigIntStats } from 'node:fs'
import type { Millis } from 'registry/model'
import { toBuffer, toBytes } from '../../helper/protocol.ts'
import { isTurnOver, nextTurn } from '../turns.ts'
import type { BlockSums } from './block-sums.ts'
import { isForeign, keptCopyPrefix } from './foreign-entries.ts'
import { type SystemCall, systemCalls } from './system-calls.ts'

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
}

/** By path. The names of one file share their entry. */
export type Tree = ReadonlyMap<string, Entry>

/** An entry of the original, as a listing has found it. */
export interface ListedEntry extends Omit<Metadata, 'attributes'> {
  paths: [string, ...string[]]
  /** `DEVICE INODE`. */
  inode: string
  stamp: string
  /** By the wall clock. */
  changedAt: Millis
  /** The bytes on the disk. */
  allocated: number
}

/** Each directory comes before its entries. */
export type Listing = readonly ListedEntry[]

const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK, O_DIRECTORY, S_IFMT, S_IFREG, S_IFDIR, S_IFLNK } = fs.constants
/** Opens no device and no pipe. */
const O_PATH = 0o10000000
/** EAGAIN asks the holder of a lease, such as Samba, to give the lease up. */
const passingErrors = ['ENOENT', 'ENOTDIR', 'ELOOP', 'EINVAL', 'EAGAIN']

export const typeOf = ({ mode }: Pick<Metadata, 'mode'>): number => mode & S_IFMT
export const isFile = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFREG
export const isDirectory = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFDIR
export const isSymbolicLink = (entry: Pick<Metadata, 'mode'>): boolean => typeOf(entry) === S_IFLNK
export const pathOfDescriptor = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}`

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

/**
 * Leaves out sockets, Rollcall's own directories, and the entries that vanish meanwhile.
 * @param top a path in this container
 * @param excluded paths in this container that are not touched
 */
export async function listTree(top: string, excluded: readonly string[] = [], signal?: AbortSignal): Promise<Listing> {
  const listing: ListedEntry[] = []
  const linked = new Map<string, ListedEntry>()
  const skipped = new Set(excluded.map(toBytes))
  const prefix = toBytes(top)
  const note = (source: Buffer, path: string, stats: BigIntStats): void => {
    const entry = listedEntryOf(source, path, stats)
    // Another entry may get the inode of a file that was deleted during the listing.
    const key = `${entry.inode} ${typeOf(entry)}`
    const first = linked.get(key)
    if (first) first.paths.push(path)
    else listing.push(entry)
    if (!first && stats.nlink > 1 && !stats.isDirectory()) linked.set(key, entry)
  }
  const isWanted = (parent: string, name: string): boolean =>
    !(parent === '' ? isForeign(name) : name.startsWith(keptCopyPrefix)) && !skipped.has(`${prefix}${parent}/${name}`)
  async function visitDirectory(source: Buffer, path: string): Promise<void> {
    const directory = unlessVanished(prefix + path, () => fs.openSync(source, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
    if (directory === undefined) return
    try {
      const opened = pathOfDescriptor(directory)
      note(source, path, fs.fstatSync(directory, { bigint: true }))
      // A name that is removed and created meanwhile can appear twice.
      for (const name of new Set(unlessVanished(prefix + path, () => fs.readdirSync(opened, 'latin1'))))
        if (isWanted(path, name)) await visit(toBuffer(`${opened}/${name}`), `${path}/${name}`)
    } finally {
      fs.closeSync(directory)
    }
  }
  async function visit(source: Buffer, path: string): Promise<void> {
    if (isTurnOver()) await nextTurn()
    signal?.throwIfAborted()
    const stats = unlessVanished(prefix + path, () => fs.lstatSync(source, { bigint: true }))
    if (stats?.isDirectory()) await visitDirectory(source, path)
    else if (stats && !stats.isSocket()) unlessVanished(prefix + path, () => note(source, path, stats))
  }
  await visit(toBuffer(prefix), '')
  return listing
}

function listedEntryOf(source: Buffer, path: string, stats: BigIntStats): ListedEntry {
  const inode = `${stats.dev} ${stats.ino}`
  return {
    paths: [path],
    mode: Number(stats.mode),
    uid: Number(stats.uid),
    gid: Number(stats.gid),
    mtime: `${stats.mtimeNs}`,
    size: stats.isFile() ? Number(stats.size) : 0,
    detail: stats.isSymbolicLink() ? fs.readlinkSync(source, 'latin1') : stats.rdev > 0n ? `${stats.rdev}` : '',
    inode,
    stamp: stampOf(stats),
    changedAt: Number(stats.ctimeMs),
    allocated: Number(stats.blocks) * 512,
  }
}

/** Sizes and mtimes alone would miss writes. */
export const stampOf = ({ dev, ino, ctimeNs, size }: BigIntStats): string => `${dev} ${ino} ${ctimeNs} ${size}`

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
    if (!stats.isFile() || (inode !== undefined && `${stats.dev} ${stats.ino}` !== inode)) return undefined
    return unlessVanished(source, () => fs.openSync(pathOfDescriptor(handle), O_RDONLY | O_NONBLOCK))
  } finally {
    fs.closeSync(handle)
  }
}

function unlessVanished<T>(path: string, read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    if (passingErrors.includes(code)) return undefined
    throw new Error(`cannot read ${toBuffer(path)}: ${message.replace(/,.*/s, '')}`, { cause: error })
  }
}
