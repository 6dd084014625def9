/**
 * Sends the changes of write-once data, while the services run.
 *
 * An application writes a file before the row that names it, and deletes the row before the file. The mirror therefore has each file of a
 * moment if it gets the deletions that were seen before that moment, and the additions that were seen after it.
 */
import type { Millis } from 'registry/model'
import { parentOf } from '../../helper/protocol.ts'
import type { RecoveryContext } from '../context.ts'
import { quietUntilNow, settleListed } from '../trees/settled-stamps.ts'
import { isDirectory, type ListedEntry, type Listing } from '../trees/tree.ts'
import { TreePass } from '../trees/tree-pass.ts'
import { type ScanExtent, WriteOnceScan } from '../trees/write-once-scan.ts'
import { type WriteOnceTree, youthDuration } from '../trees/write-once-tree.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import { missingOriginal, type Original, requireShortPaths } from './originals.ts'

interface WriteOncePass {
  connection: MirrorConnection
  part: number
  original: Original
  tree: WriteOnceTree
  seed: string
  /** Only a pass before the moment deletes. */
  isBeforeMoment: boolean
  extent: ScanExtent
}

/** A larger file that keeps changing is read only once in each round. */
const rereadSizeMax = 32e6

/** @returns the time after the scan, which another pass would mostly save */
export async function sendWriteOnceChanges(context: RecoveryContext, settings: WriteOncePass): Promise<Millis> {
  const { connection, part, original, tree, seed, isBeforeMoment } = settings
  const { top, excluded } = original
  const { signal } = connection
  const start = context.clock()
  const isQuiet = quietUntilNow()
  const mayOverlook = tree.isUncompared || !original.hasReliableDirectories
  const extent = settings.extent === 'changes' && mayOverlook ? 'all' : settings.extent
  const differences = await new WriteOnceScan(tree, { top, excluded, extent, isQuiet, signal }).run()
  if (differences === undefined) throw missingOriginal(context, original)
  const { listing, deleted, unfinished } = differences
  const scanEnd = performance.now()
  requireShortPaths(original, listing)
  if (!isBeforeMoment) for (const path of deleted) unfinished.add(parentOf(path))
  const scope = scopeOf(tree, listing, isBeforeMoment ? deleted : [])
  if (listing.length > 0 || scope.size > 0) {
    const isFlushed = await settleListed(top, listing)
    const isSettled = (listed: ListedEntry): boolean =>
      isDirectory(listed) ? isQuiet(listed) && !unfinished.has(listed.paths[0]) : isFlushed(listed)
    const isPostponed = (listed: ListedEntry): boolean =>
      isBeforeMoment && listed.size > rereadSizeMax && !isSettled(listed)
    const before = tree.entries
    const pass = new TreePass({ top, before, scope, listing, seed, isCoarse: true, isSettled, isPostponed, signal })
    await connection.sendChanges(part, (sink) => pass.read(sink).then(() => pass.finish(sink)))
    for (const path of scope) if (!pass.tree.has(path)) tree.set(path, undefined)
    for (const [path, entry] of pass.tree) tree.set(path, entry)
    for (const { paths } of listing)
      for (const path of paths.filter((each) => !pass.tree.has(each))) listAgain(tree, parentOf(path))
    noteYoungFiles(tree, listing, context.clock())
  }
  if (isBeforeMoment) tree.ageFiles(start)
  tree.isUncompared = false
  return performance.now() - scanEnd
}

/** The known paths that the pass may change. A file that has taken the place of a directory is an addition. */
function scopeOf(tree: WriteOnceTree, listing: Listing, deleted: readonly string[]): Set<string> {
  const scope = new Set<string>()
  const add = (path: string, withDescendants: boolean): void => {
    if (!tree.entries.has(path)) return
    scope.add(path)
    if (withDescendants) for (const each of tree.descendantsOf(path)) scope.add(each)
  }
  for (const path of deleted) add(path, true)
  for (const listed of listing) for (const path of listed.paths) add(path, !isDirectory(listed))
  return scope
}

/** For a directory with a file that the pass could not open. */
function listAgain(tree: WriteOnceTree, directory: string): void {
  const entry = tree.entries.get(directory)
  if (entry) tree.set(directory, { ...entry, stamp: '' })
}

/** Only the first pass needs the wall clock, which may be wrong, to tell how long ago a file has changed. */
function noteYoungFiles(tree: WriteOnceTree, listing: Listing, now: Millis): void {
  const oldBefore = tree.isUncompared ? Date.now() - youthDuration : -Infinity
  for (const listed of listing)
    for (const path of isDirectory(listed) ? [] : listed.paths) {
      const stamp = tree.entries.get(path)?.stamp
      if (stamp === '' || (stamp !== undefined && listed.changedAt > oldBefore)) tree.noteChange(path, now)
    }
}
