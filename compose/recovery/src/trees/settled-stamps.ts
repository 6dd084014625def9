/**
 * Decides which stamps a pass may trust. A stamp is settled if any later change gives the entry another stamp.
 *
 * Linux sets the ctime when a write begins, and neither a flush nor the freezer waits for a direct write. So the stamp of a file is settled
 * only after these steps, in this order:
 * 1. The ctime is old enough that a further write gets another ctime.
 * 2. The writes that have begun have ended.
 * 3. The file is flushed. After a flush, even a write through mmap updates the ctime.
 *
 * Only then may the pass read the file. Stamps are compared for equality, so a step of the clock between passes does no harm.
 *
 * A ctime in the future is from before such a step, or from a file system with its own clock. In both cases, a further write gets another
 * ctime once this process has known that ctime for a while.
 */
import fs from 'node:fs'
import { promisify } from 'node:util'
import type { Millis } from 'registry/model'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { awaitWrites, type WriteOutcome } from '../system/pending-writes.ts'
import { flushFileSystem, separateFlushesMax } from '../system/programs.ts'
import type { Writers } from './direct-writes.ts'
import { findDirectWrites } from './direct-writes.ts'
import { type TreeExtent, visitFilesInSlices } from './file-slices.ts'
import { isFile, type ListedEntry, type Listing, listedEntryOf, openFile } from './tree.ts'
import type { FoundEntry } from './walk.ts'

export type IsSettled = (entry: Pick<ListedEntry, 'changedAt'>) => boolean

interface TreeSettling extends TreeExtent {
  writers: Writers
  /** Whether the stamp of this file was settled earlier. */
  isKnown(found: FoundEntry): boolean
  /** Gets each further file whose stamp is settled when the function returns. */
  onSettled(found: FoundEntry): void
}

/** Some file systems round their times. */
export const timeSlack: Millis = 2000

const second: Millis = 1000
/** When this process has first seen a ctime in each second of the future, on the monotonic clock. */
const futureSeconds = new Map<number, Millis>()

/** Settles the quiet entries among these entries. No other entry is settled. Never call this during a pause. */
export async function settleListed(
  top: string,
  entries: Listing,
  writers: Writers,
): Promise<(listed: ListedEntry) => boolean> {
  const isQuiet = quietUntilNow()
  const quiet = entries.filter(isQuiet)
  const files = quiet.filter(isFile)
  const outcomes = await awaitWritesOf(top, files, writers)
  const ended = files.filter((_file, at) => outcomes[at] === 'ended')
  const flushed = await flushListed(top, ended)
  const settled = new Set([...quiet.filter((listed) => !isFile(listed)), ...flushed])
  return (listed) => settled.has(listed) && isQuiet(listed)
}

/**
 * Settles the quiet files of a whole tree, in slices. Never call this during a pause.
 * @returns whether an entry was quiet. A file must also be known, or have been passed to `onSettled`
 */
export async function settleTree({ writers, isKnown, onSettled, ...extent }: TreeSettling): Promise<IsSettled> {
  const isQuiet = quietUntilNow()
  const isWanted = (found: FoundEntry): boolean =>
    isQuiet({ changedAt: Number(found.stats.ctimeMs) }) && !isKnown(found)
  await visitFilesInSlices(extent, isWanted, async (slice) => {
    const outcomes = await awaitWritesOf(extent.top, slice.map(listedEntryOf), writers)
    for (const [at, found] of slice.entries()) if (outcomes[at] === 'ended') onSettled(found)
  })
  await flushFileSystem(extent.top)
  return isQuiet
}

/** Without the other steps, a quiet stamp vouches for the metadata, but not for the content. */
export function quietUntilNow(): IsSettled {
  const monotonic = performance.now()
  let wall = Date.now()
  for (const key of futureSeconds.keys()) if (key * second < wall) futureSeconds.delete(key)
  return ({ changedAt }) => {
    const now = Date.now()
    // The clock may have been set back meanwhile.
    wall = Math.min(wall, now - (performance.now() - monotonic))
    if (changedAt <= now + timeSlack) return changedAt < wall - timeSlack
    const seenAt = futureSeconds.getOrInsert(Math.floor(changedAt / second), performance.now())
    return seenAt + second < monotonic - timeSlack
  }
}

/** Waits for the writes that have begun. @returns the outcome for each file */
export async function awaitWritesOf(top: string, files: Listing, writers: Writers): Promise<WriteOutcome[]> {
  if (files.length === 0) return []
  const mayWriteDirectly = await findDirectWrites(writers)
  return awaitWrites(
    files.map((file) => ({ path: toBytes(top) + file.paths[0], inode: file.inode, isDirect: mayWriteDirectly(file) })),
  )
}

/** Leaves other files alone, unless the list is long. @returns the files that still exist */
export async function flushListed(top: string, files: Listing): Promise<Listing> {
  if (files.length > separateFlushesMax) return flushFileSystem(top).then(() => files)
  const flushed: ListedEntry[] = []
  for (const listed of files) {
    const file = openFile(top, listed.paths[0], listed.inode)
    if (file === undefined) continue
    await promisify(fs.fdatasync)(file).finally(() => fs.closeSync(file))
    flushed.push(listed)
  }
  return flushed
}
