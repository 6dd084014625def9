/** Divides the changes of a large tree among several passes, because a pass takes memory on both hosts for each of its entries. Pure. */
import { type Entry, isDirectory, type ListedEntry, type Listing } from './tree.ts'

interface ListingSlice {
  listing: Listing
  /** Whether this pass removes the deleted entries. The slice then has the files that may be their new names. */
  deletes: boolean
}

const sliceSize = 20_000

/** Each directory comes before its entries. */
export function slicesOf(listing: Listing, deleted: readonly Entry[]): ListingSlice[] {
  if (listing.length <= sliceSize) return listing.length + deleted.length > 0 ? [{ listing, deletes: true }] : []
  const inodes = new Set(deleted.map(({ inode }) => inode))
  const times = new Set(deleted.map(({ mtime }) => mtime))
  const {
    directories = [],
    renamed = [],
    others = [],
  } = Object.groupBy(listing, (listed) =>
    isDirectory(listed) ? 'directories' : inodes.has(listed.inode) || times.has(listed.mtime) ? 'renamed' : 'others',
  )
  return [...divided(directories), { listing: renamed, deletes: true }, ...divided(others)]
}

const divided = (entries: readonly ListedEntry[]): ListingSlice[] =>
  Array.from({ length: Math.ceil(entries.length / sliceSize) }, (_, at) => ({
    listing: entries.slice(at * sliceSize, (at + 1) * sliceSize),
    deletes: false,
  }))
