/**
 * Decides which stamps a pass may trust. A stamp is settled if any later change gives the entry another stamp.
 *
 * That holds if the entry was flushed, and had been quiet for a while before the flush. After a flush, even a write through mmap updates the
 * ctime. Stamps are compared for equality, so a step of the clock between passes does no harm.
 */
import fs from 'node:fs'
import { promisify } from 'node:util'
import type { Millis } from 'registry/model'
import { flushFileSystem, separateFlushesMax } from '../programs.ts'
import type { Writers } from '../writers.ts'
import { isFile, type ListedEntry, type Listing, openFile } from './tree.ts'

export type IsSettled = (entry: Pick<ListedEntry, 'changedAt'>) => boolean

/** Some file systems round their times. */
const timeSlack: Millis = 2000

/** Flushes the whole file system, so the result also judges the entries of later listings. */
export async function settleAll(top: string): Promise<IsSettled> {
  const isQuiet = quietUntilNow()
  await flushFileSystem(top)
  return isQuiet
}

/** Flushes only the quiet files among these entries, unless they are many. No other entry is settled. */
export async function settleListed(
  top: string,
  entries: Listing,
  _writers: Writers,
): Promise<(listed: ListedEntry) => boolean> {
  const isQuiet = quietUntilNow()
  const flushed = new Set(entries.filter(isQuiet))
  const files = [...flushed].filter(isFile)
  if (files.length > separateFlushesMax) await flushFileSystem(top)
  else
    for (const listed of files) {
      const file = openFile(top, listed.paths[0], listed.inode)
      if (file === undefined) flushed.delete(listed)
      else await promisify(fs.fdatasync)(file).finally(() => fs.closeSync(file))
    }
  return (listed) => flushed.has(listed) && isQuiet(listed)
}

/** Without a flush, a settled stamp vouches for the metadata, but not for the content. */
export function quietUntilNow(): IsSettled {
  const monotonic = performance.now()
  let wall = Date.now()
  return ({ changedAt }) => {
    // The clock may have been set back meanwhile.
    wall = Math.min(wall, Date.now() - (performance.now() - monotonic))
    return changedAt < wall - timeSlack
  }
}
