/**
 * Sends the changes of write-once data, while the services run.
 *
 * An application writes a file before the row that names it, and deletes the row before the file. The mirror therefore has each file of a
 * moment if it gets the deletions that were seen before that moment, and the additions that were seen after it.
 */
import type { Millis } from 'registry/model'
import { parentOf } from '../../helper/protocol.ts'
import type { RecoveryContext } from '../context.ts'
import { slicesOf } from '../trees/listing-slices.ts'
import { quietUntilNow, settleListed } from '../trees/settled-stamps.ts'
import { isDirectory, type ListedEntry, type Listing } from '../trees/tree.ts'
import { type PassSettings, TreePass } from '../trees/tree-pass.ts'
import { type ScanExtent, WriteOnceScan } from '../trees/write-once-scan.ts'
import { type WriteOnceTree, youthDuration } from '../trees/write-once-tree.ts'
import { writersOf } from '../writers.ts'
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
  const { connection, original, tree, isBeforeMoment } = settings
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
  const isFlushed = await settleListed(top, listing, writersOf(context, [original.item]))
  const isSettled = (listed: ListedEntry): boolean =>
    isDirectory(listed) ? isQuiet(listed) && !unfinished.has(listed.paths[0]) : isFlushed(listed)
  const removed = isBeforeMoment ? deleted.flatMap((path) => [path, ...tree.descendantsOf(path)]) : []
  const removedEntries = removed.flatMap((path) => tree.entries.get(path) ?? [])
  for (const slice of slicesOf(listing, removedEntries)) {
    await sendSlice(settings, slice.listing, slice.deletes ? removed : [], isSettled)
    noteYoungFiles(tree, slice.listing, context.clock())
  }
  if (isBeforeMoment) tree.ageFiles(start)
  tree.isUncompared = false
  return performance.now() - scanEnd
}

async function sendSlice(
  { connection, part, original, tree, seed, isBeforeMoment }: WriteOncePass,
  listing: Listing,
  removed: readonly string[],
  isSettled: PassSettings['isSettled'],
): Promise<void> {
  // A file that has taken the place of a directory is an addition.
  const replaced = listing.flatMap((listed) =>
    isDirectory(listed) ? listed.paths : listed.paths.flatMap((path) => [path, ...tree.descendantsOf(path)]),
  )
  const scope = new Set([...removed, ...replaced].filter((path) => tree.entries.has(path)))
  const pass = new TreePass({
    top: original.top,
    before: tree.entries,
    scope,
    listing,
    seed,
    isCoarse: true,
    isSettled,
    isPostponed: (listed) => isBeforeMoment && listed.size > rereadSizeMax && !isSettled(listed),
    signal: connection.signal,
  })
  await connection.sendChanges(part, (sink) => pass.read(sink).then(() => pass.finish(sink)))
  for (const path of scope) if (!pass.tree.has(path)) tree.set(path, undefined)
  for (const [path, entry] of pass.tree) tree.set(path, entry)
  for (const path of listing.flatMap(({ paths }) => paths)) if (!pass.tree.has(path)) listAgain(tree, parentOf(path))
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
