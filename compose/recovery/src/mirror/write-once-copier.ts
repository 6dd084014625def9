/**
 * Sends the changes of write-once data, while the services run. One object serves one round.
 *
 * An application writes a file before the row that names it, and deletes the row before the file. The mirror therefore has each file of a
 * moment if it gets the deletions that were seen before that moment, and the additions that were seen after it.
 *
 * That does not hold for a file that is edited. This class recognizes such files, and leaves them to the rules for ordinary data.
 */
import type { Millis } from 'registry/model'
import { parentOf } from 'rollcall-core/files/byte-paths'
import { EditedFiles, isSqlite, sqliteFilesOf } from '../data/edited-files.ts'
import type { RecoveryContext } from '../host/context.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { Differences } from '../trees/differences.ts'
import { isOverwritten } from '../trees/edits.ts'
import { unpackListed } from '../trees/packed-entries.ts'
import { scanPaths } from '../trees/path-scan.ts'
import { ReplacedFiles } from '../trees/replaced-files.ts'
import { quietUntilNow } from '../trees/settled-stamps.ts'
import type { Slice } from '../trees/slice-plan.ts'
import { isDirectory, type ListedEntry, type Listing } from '../trees/tree.ts'
import type { ReadFile } from '../trees/tree-pass.ts'
import type { ScanExtent } from '../trees/tree-scan.ts'
import { type YoungFiles, youthDuration } from '../trees/young-files.ts'
import type { PartCopier, Transfer } from './part-copier.ts'

interface PassOutcome {
  /** The time after the scan, which another pass would mostly save. */
  duration: Millis
  /** The paths that the original no longer has, but the mirror keeps. */
  kept: string[]
}

/** A larger file that keeps changing is read only once in each round. */
const rereadSizeMax = 32e6
/** The entries that the first search for replaced files may examine, which takes a few milliseconds. */
const quickSearchMax = 1000

export class WriteOnceCopier {
  readonly copier: PartCopier
  /** The files that are copied like ordinary data. */
  readonly edited: Set<string>
  readonly #context: RecoveryContext
  readonly #transfer: Transfer
  readonly #young: YoungFiles
  readonly #record: EditedFiles
  /** Saved once for each slice, because each save rewrites the whole list. */
  readonly #unsavedEdited: string[] = []
  #missingEdited: ReadonlySet<string> = new Set()
  #replaced: ReplacedFiles | undefined

  constructor(context: RecoveryContext, transfer: Transfer, copier: PartCopier, young: YoungFiles) {
    this.copier = copier
    this.#context = context
    this.#transfer = transfer
    this.#young = young
    this.#record = new EditedFiles(context.files, copier.original.item.place.path)
    this.edited = this.#record.read()
    young.ignore(copier.tree, this.edited, context.clock())
  }

  /** Only this pass deletes. @returns the time after the scan, which another pass would mostly save */
  async passBeforeMoment(extent: ScanExtent): Promise<Millis> {
    const start = this.#context.clock()
    const { duration } = await this.#pass(true, extent)
    this.#young.age(this.copier.tree, start)
    return duration
  }

  async scanEdited(signal: AbortSignal): Promise<Differences> {
    const { tree, original } = this.copier
    const { top, excluded, hasReliableTimes } = original
    const settings = { top, excluded, hasReliableTimes, paths: this.edited, signal }
    const { differences, missing } = await scanPaths(tree, settings)
    this.#missingEdited = missing
    return differences
  }

  /** Call at the moment. @param isThorough whether to examine a large tree too */
  async findReplacedFiles(isThorough: boolean, signal: AbortSignal): Promise<void> {
    const { tree, original } = this.copier
    const { top, excluded } = original
    const budget = isThorough ? Infinity : quickSearchMax
    this.#replaced = new ReplacedFiles(tree, { top, excluded, ignored: this.edited, budget, signal })
    await this.#replaced.search()
    this.#young.reusesNames ||= this.#replaced.paths.length > 0
  }

  /** A row of the moment may name a file that was written just before. @returns false if only another moment can make the copy safe */
  async passAfterMoment(): Promise<boolean> {
    const replaced = this.#replaced
    const editedCount = this.edited.size
    if (replaced?.paths.length) await this.#sendSlice({ listing: [], deleted: replaced.paths }, false)
    const { kept } = await this.#pass(false, 'changes')
    const isCertain = (path: string): boolean => !replaced || this.edited.has(path) || replaced.covers(path)
    // A complete search for each deletion would multiply the pauses of a large library, whose names are usually unique.
    const mayKeepOlderFile = this.#young.reusesNames && !kept.every(isCertain)
    return !mayKeepOlderFile && this.edited.size === editedCount
  }

  /** Call after the last pass. */
  forgetDeletedFiles(): void {
    if (this.#missingEdited.size > 0) this.#record.forget(this.#missingEdited)
  }

  async #pass(isBeforeMoment: boolean, wanted: ScanExtent): Promise<PassOutcome> {
    const { copier } = this
    const young = this.#young
    const isQuiet = quietUntilNow()
    // Only the first pass needs the wall clock, which may be wrong, to tell how long ago a file has changed.
    const oldBefore = young.isUncompared ? Date.now() - youthDuration : -Infinity
    const mayOverlook = young.isUncompared || !copier.original.hasReliableDirectories
    const extent = wanted === 'changes' && mayOverlook ? 'all' : wanted
    const uploads = { young: young.changeTimes, ignored: this.edited, isQuiet }
    const differences = await copier.scan({ extent, uploads, signal: this.#transfer.connection.signal })
    const scanEnd = performance.now()
    young.reusesNames ||= differences.hasReusedName
    const directories = [...differences.directories]
    const kept = isBeforeMoment ? [] : [...differences.deleted]
    for await (const slice of copier.slicesOf(differences, isBeforeMoment))
      try {
        for (const path of await this.#sendSlice(slice, isBeforeMoment)) kept.push(path)
      } finally {
        this.#noteYoungFiles(slice.listing, oldBefore)
        if (this.#unsavedEdited.length > 0) this.#record.add(this.#unsavedEdited.splice(0))
      }
    // A directory gets its stamp only now, so that the scan after a failure finds the files that were not sent.
    const unfinished = differences.unfinished.union(new Set([...kept, ...kept.map(parentOf)]))
    for (const path of unfinished) if (copier.tree.hasDirectory(path)) copier.tree.update(path, { stamp: '' })
    for (const packed of directories) {
      if (isTurnOver()) await nextTurn()
      const listed = unpackListed(packed)
      const [path] = listed.paths
      const stamp = isQuiet(listed) && !unfinished.has(path) ? listed.stamp : ''
      copier.tree.update(path, { inode: listed.inode, stamp })
    }
    young.isUncompared = false
    return { duration: performance.now() - scanEnd, kept: kept.filter((path) => copier.tree.has(path)) }
  }

  /** @returns the paths that have vanished */
  async #sendSlice(slice: Slice, isBeforeMoment: boolean): Promise<string[]> {
    const isSettled = await this.copier.settle(slice.listing)
    return this.copier.send(slice, {
      isCoarse: true,
      isSettled,
      isPostponed: (listed) => isBeforeMoment && listed.size > rereadSizeMax && !isSettled(listed),
      onRead: (reading) => this.#noteEdit(reading),
      signal: this.#transfer.connection.signal,
    })
  }

  async #noteEdit(reading: ReadFile): Promise<void> {
    const { paths } = reading.listed
    const isDatabase = isSqlite(reading.file)
    if (!isDatabase && !(await isOverwritten(this.#transfer.baseline.seed, reading))) return
    for (const path of isDatabase ? paths.flatMap(sqliteFilesOf) : paths) {
      this.edited.add(path)
      this.#unsavedEdited.push(path)
    }
  }

  /** @param oldBefore by the wall clock at the time of the scan, because the transfer may take hours */
  #noteYoungFiles(listing: Listing, oldBefore: Millis): void {
    const now = this.#context.clock()
    const isYoung = (listed: ListedEntry): boolean =>
      listed.changedAt > oldBefore || !this.copier.tree.hasStamp(listed.paths[0], listed.stamp)
    for (const listed of listing)
      if (!isDirectory(listed) && isYoung(listed)) for (const path of listed.paths) this.#young.noteChange(path, now)
  }
}
