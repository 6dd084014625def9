/**
 * Tells the passes of one backup what may have changed since that backup's full pass. The rule is in `tracking/watch.ts`.
 *
 * Suspect ranges replace the reading of a file only if this backup has copied the same inode to the same path. Any other entry is read as a
 * whole, after a freeze and a flush, so its earlier events do not matter.
 */
import fs from 'node:fs'
import { promisify } from 'node:util'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { flushFileSystem, separateFlushesMax } from '../system/programs.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { type Suspect, Suspects } from '../tracking/suspects.ts'
import type { Watch } from '../tracking/watch.ts'
import { BlockRanges } from '../trees/block-ranges.ts'
import { blockSize } from '../trees/block-sums.ts'
import type { Writers } from '../trees/direct-writes.ts'
import { selectionOf } from '../trees/selection.ts'
import { type FoundEntry, nativePath, type Selection, unlessVanished } from '../trees/walk.ts'
import { CopiedEntries, type CopiedEntry } from './copied-entries.ts'

/** Follows each pass of a backup with tracking. */
export interface PassObserver {
  /** The copy of this path will be as after a full comparison. @param isRead false if a settled stamp has spared the reading */
  noteCopied(found: FoundEntry, isRead: boolean): void
  /** The pass could not finish this path. */
  noteVanished(path: string): void
  /** Further flags with which the pass opens the file. */
  openFlagsOf(found: FoundEntry): number
}

interface Amount {
  entries: number
  bytes: number
}

/** What a pass visits if it is not a full pass. */
export interface PassScope {
  /** The names to visit in any case. They may be missing. */
  selection: Selection
  /** Whether this backup has copied the same inode to this path. */
  isCopied(found: FoundEntry): boolean
  suspectOf(found: FoundEntry): Suspect | undefined
  /** Call before the file is read. */
  prepareReading(found: FoundEntry, file: number): Promise<void>
}

const { O_DIRECT, O_NOATIME } = fs.constants
/** A pause reads more only if the passes before the pause do not catch up. */
const usualPauseMax: Amount = { entries: 100, bytes: 2e6 }
/** A pause that reads more has to wait for the health checks. */
const briefPauseMax: Amount = { entries: 2000, bytes: 50e6 }

export class CopyTracking implements PassObserver {
  readonly #watch: Watch
  readonly #original: string
  readonly #directory: string
  /** Undefined before `restart`, and after a loss. */
  #entries: CopiedEntries | undefined
  #device = 0n
  #isForeignDeviceFound = false
  #pending = new Suspects()
  #pendingBytes = 0
  /** The paths that a pass could not finish. */
  #unfinished = new Set<string>()
  /** The inodes whose direct writes can end without an event. The pause reads them as a whole. */
  readonly #directInodes = new Set<number>()
  /** What the present pass visits. Undefined for the full pass. */
  #due: Suspects | undefined

  /** @param directory holds the copy */
  constructor(watch: Watch, original: string, directory: string) {
    this.#watch = watch
    this.#original = original
    this.#directory = directory
  }

  /** Whether the events tell all changes since the full pass. */
  get isComplete(): boolean {
    return this.#entries?.hasOverflowed === false && !this.hasObstacle
  }

  /** Whether another full pass would not help. */
  get hasObstacle(): boolean {
    return this.#watch.obstacle !== '' || this.#isForeignDeviceFound
  }

  get hasSuspects(): boolean {
    return this.#pending.size > 0 || this.#unfinished.size > 0
  }

  get hasManySuspects(): boolean {
    return this.#exceeds(usualPauseMax)
  }

  get allowsBriefPause(): boolean {
    return this.isComplete && this.#directInodes.size === 0 && !this.#exceeds(briefPauseMax)
  }

  /** Forgets all events. A freeze, a flush of the file system and a full pass must follow, in this order. */
  async restart(writers: Writers): Promise<void> {
    this.#forget()
    this.#watch.take()
    await this.#watch.noteMappings(writers)
    this.#device = fs.lstatSync(this.#original, { bigint: true }).dev
    this.#entries = new CopiedEntries(this.#directory)
    // The full pass reads all that the mappings have made suspect.
    if (this.#watch.take() === undefined) this.#forget()
  }

  /** Never call this during a pause. */
  probe(): void {
    this.#watch.probe()
  }

  /**
   * Takes the events, between two passes. A freeze must follow, unless the writers are frozen.
   * @param ignoresReadings leaves out the entries that have kept their ctime, because the reading of an entry can set its atime
   */
  async collect({ ignoresReadings = false } = {}): Promise<void> {
    const entries = this.#entries
    const taken = this.#watch.take()
    if (entries === undefined || taken === undefined) return this.#forget()
    for (const [inode, suspect] of taken) {
      if (isTurnOver()) await nextTurn()
      const copied = entries.of(inode)
      if (copied[0] === undefined) continue
      if (ignoresReadings && suspect.blocks.isEmpty && copied.every((entry) => this.#hasKeptCtime(entry))) continue
      const pending = this.#pending.of(inode)
      if (this.#hasUnseenWrites(inode)) {
        this.#directInodes.add(inode)
        continue
      }
      pending.blocks.addAll(suspect.blocks)
      pending.hotBlocks.addAll(suspect.hotBlocks)
      for (const [first, end] of suspect.blocks.below(Infinity))
        this.#pendingBytes +=
          (end < Infinity ? end - first : Math.max(1, copied[0].size / blockSize - first)) * blockSize
    }
  }

  /** Hands the suspects to a pass. Call only if a freeze has followed each `collect`. */
  beginPass({ isFrozen }: { isFrozen: boolean }): PassScope {
    const entries = this.#entries as CopiedEntries
    const due = this.#pending
    const paths = [...this.#unfinished]
    if (isFrozen) for (const inode of this.#directInodes) due.of(inode).blocks.add(0, Infinity)
    for (const inode of due.keys()) for (const { path } of entries.of(inode)) paths.push(path)
    if (isFrozen) this.#directInodes.clear()
    this.#due = due
    this.#pending = new Suspects()
    this.#pendingBytes = 0
    this.#unfinished = new Set()
    let flushCount = 0
    const flush = async ({ stats }: FoundEntry, file: number): Promise<void> => {
      const inode = Number(stats.ino)
      const mayBeHot = this.#watch.isMapped(inode) || due.get(inode)?.hotBlocks.isEmpty === false
      if (!mayBeHot || flushCount > separateFlushesMax) return
      if (flushCount++ < separateFlushesMax) await promisify(fs.fdatasync)(file)
      else await flushFileSystem(this.#original)
    }
    return {
      selection: selectionOf(paths),
      isCopied: (found) => this.#entryOf(found) !== undefined,
      suspectOf: ({ stats }) => due.get(Number(stats.ino)),
      prepareReading: isFrozen ? async () => {} : flush,
    }
  }

  noteCopied(found: FoundEntry, isRead: boolean): void {
    const { stats } = found
    const inode = Number(stats.ino)
    const entries = this.#entries
    // The watch covers one file system.
    this.#isForeignDeviceFound ||= stats.dev !== this.#device
    if (entries === undefined) return
    if (isRead && this.#hasUnseenWrites(inode)) this.#directInodes.add(inode)
    if (this.#due === undefined) {
      entries.add(found)
      return
    }
    const before = this.#entryOf(found)
    if (before?.ctime !== stats.ctimeNs || before.size !== Number(stats.size)) entries.update(found)
    // A renamed directory has led to this name without an event, and only a pass over all names can link their copies.
    if (!stats.isDirectory() && stats.nlink > 1 && !this.#due.has(inode) && entries.of(inode).length > 1)
      this.#pending.of(inode)
  }

  noteVanished(path: string): void {
    this.#entries?.forget(path)
    if (this.isComplete) this.#unfinished.add(path)
  }

  /** A new atime would cause an event. A cached reading that overlaps a direct write can leave outdated content in the cache. */
  openFlagsOf({ stats }: FoundEntry): number {
    const user = process.getuid?.()
    const mayKeepAtime = user === 0 || user === Number(stats.uid)
    return (mayKeepAtime ? O_NOATIME : 0) | (this.#watch.isDirect(Number(stats.ino)) ? O_DIRECT : 0)
  }

  close(): void {
    this.#forget()
    this.#watch.close()
  }

  #exceeds({ entries, bytes }: Amount): boolean {
    return this.#pending.size + this.#unfinished.size > entries || this.#pendingBytes > bytes
  }

  #entryOf({ path, stats }: FoundEntry): CopiedEntry | undefined {
    return this.#entries
      ?.of(Number(stats.ino))
      .find((entry) => entry.path === path && entry.birth === stats.birthtimeNs)
  }

  #hasUnseenWrites(inode: number): boolean {
    return !this.#watch.seesEndOfDirectWrites && this.#watch.isDirect(inode)
  }

  #hasKeptCtime({ path, inode, ctime }: CopiedEntry): boolean {
    const source = toBytes(this.#original) + path
    const stats = unlessVanished(source, () => fs.lstatSync(nativePath(source), { bigint: true }))
    return stats?.ctimeNs === ctime && Number(stats.ino) === inode
  }

  #forget(): void {
    this.#entries?.close()
    this.#entries = undefined
    this.#pending = new Suspects()
    this.#pendingBytes = 0
    this.#unfinished = new Set()
    this.#directInodes.clear()
    this.#due = undefined
  }
}

/** Adds the block at which the shorter of the two files ends, because no event names that block. */
export function blocksToCompare(suspect: Suspect | undefined, size: bigint, sizeOfCopy: bigint): BlockRanges {
  const blocks = new BlockRanges()
  if (suspect) blocks.addAll(suspect.blocks)
  const last = Math.floor(Math.min(Number(size), Number(sizeOfCopy)) / blockSize)
  if (size !== sizeOfCopy) blocks.add(last, last + 1)
  return blocks
}
