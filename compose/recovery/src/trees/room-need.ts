/** What changes need on the disk of a copy, in terms that do not depend on its file system. Field names are sent; never rename them. Pure. */
export interface RoomNeed {
  bytes: number
  /** The directories and the separate runs of bytes, each of which may leave most of a block unused. */
  pieces: number
  /** The new files, directories and links. */
  entries: number
  /** What the changes delete. */
  freedBytes: number
  freedEntries: number
}

export const noNeed: Readonly<RoomNeed> = { bytes: 0, pieces: 0, entries: 0, freedBytes: 0, freedEntries: 0 }

export const sumOfNeeds = (one: RoomNeed, other: RoomNeed): RoomNeed => ({
  bytes: one.bytes + other.bytes,
  pieces: one.pieces + other.pieces,
  entries: one.entries + other.entries,
  freedBytes: one.freedBytes + other.freedBytes,
  freedEntries: one.freedEntries + other.freedEntries,
})
