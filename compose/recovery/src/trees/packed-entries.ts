/**
 * Turns an entry into one string, which takes a quarter of the memory of an object with its fields. No field contains a zero byte.
 * The strings are made with `join`, because the result of a template would keep its parts alive. Pure.
 */
import { regionSize } from './block-sums.ts'
import { type Entry, isFile, type ListedEntry } from './tree.ts'

const separator = '\0'
/** The checksums of a larger file would be slow to unpack, and outweigh its other fields anyway. */
const packedSizeMax = 64 * regionSize

export const isPackable = ({ size, progress }: Entry): boolean => size <= packedSizeMax && progress === undefined

/** A stamp begins with the inode, so the first field has both. */
export function packEntry(entry: Entry): string {
  const { stamp, inode, mode, uid, gid, mtime, size, links, birth, isUnread, detail, attributes, sums } = entry
  const regions = Array.from({ length: Math.ceil(size / regionSize) }, (_, region) => sums[region] ?? '')
  const numbers = [mode, uid, gid, mtime, size, links, birth]
  return [stamp || inode, ...numbers, isUnread ? 'u' : '', detail, attributes, ...regions].join(separator)
}

export function unpackEntry(packed: string): Entry {
  const [first = '', mode, uid, gid, mtime = '', size, links, birth, unread, detail = '', attributes = '', ...regions] =
    packed.split(separator)
  const inode = inodeOfPacked(packed)
  const sums: Record<number, string> = {}
  for (const [region, text] of regions.entries()) if (text !== '') sums[region] = text
  return {
    mode: Number(mode),
    uid: Number(uid),
    gid: Number(gid),
    mtime,
    size: Number(size),
    detail,
    attributes,
    sums,
    inode,
    stamp: first === inode ? '' : first,
    links: Number(links),
    birth: Number(birth),
    isUnread: unread !== '',
  }
}

export const hasPackedStamp = (packed: string, stamp: string): boolean =>
  packed[stamp.length] === separator && packed.startsWith(stamp)

/** For both kinds of entry. */
export const inodeOfPacked = (packed: string): string => /^\d+ \d+/.exec(packed)?.[0] ?? ''

export function packListed(listed: ListedEntry): string {
  const { stamp, mode, uid, gid, mtime, links, birth, changedAt, allocated, detail, paths } = listed
  return [stamp, mode, uid, gid, mtime, links, birth, changedAt, allocated, detail, ...paths].join(separator)
}

export function unpackListed(packed: string): ListedEntry {
  const [
    stamp = '',
    mode,
    uid,
    gid,
    mtime = '',
    links,
    birth,
    changedAt,
    allocated,
    detail = '',
    path = '',
    ...otherPaths
  ] = packed.split(separator)
  return {
    paths: [path, ...otherPaths],
    mode: Number(mode),
    uid: Number(uid),
    gid: Number(gid),
    mtime,
    size: isFile({ mode: Number(mode) }) ? Number(stamp.slice(stamp.lastIndexOf(' '))) : 0,
    detail,
    inode: inodeOfPacked(stamp),
    stamp,
    links: Number(links),
    birth: Number(birth),
    changedAt: Number(changedAt),
    allocated: Number(allocated),
  }
}

/** V8 keeps the whole string alive for as long as one of its slices lives. @param bytes a string of bytes */
export const detached = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('latin1')
