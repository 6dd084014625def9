/**
 * What the events of one file system mean. Collects the suspects of one drain for all watches, and remembers which files are mapped or
 * written directly. Pure.
 *
 * Events have no order, but an event is read at the latest one drain after an event that has followed it.
 */
import { blockSize } from '../trees/block-sums.ts'
import { Suspects } from './suspects.ts'

export interface DrainedEvents {
  suspects: Suspects
  /** The folios that have become dirty in files that are not known to be mapped. Empty without `keepsAllDirtyFolios`. */
  dirtyFolios: Suspects
  /** The blocks, among `suspects`, of the asynchronous direct writes that have ended. */
  endedWrites: Suspects
  isComplete: boolean
}

interface AccessesAtStart {
  /** Of all direct reads and writes at position 0. */
  lengthMax: number
  /** The drain that had the latest read or write. */
  accessDrain: number
  /** The drain that had the latest write. */
  writeDrain: number
}

const marksMax = 500_000

export class FileSystemEvents {
  keepsAllDirtyFolios = false
  #drain = 0
  #drained = noEvents()
  /** By inode, the drain that had the latest sign of a mapping. */
  readonly #mapped = new Map<number, number>()
  /** By inode, the drain that had the latest direct write. */
  readonly #direct = new Map<number, number>()
  readonly #accessesAtStart = new Map<number, AccessesAtStart>()

  isMapped(inode: number): boolean {
    return this.#mapped.has(inode)
  }

  isDirect(inode: number): boolean {
    return this.#direct.has(inode)
  }

  suspectBytes(inode: number, position: number, length: number): void {
    addBytes(this.#drained.suspects, inode, position, length)
  }

  /** Any page of the file may be dirty already, and would then change without an event. */
  markMapped(inode: number): void {
    if (this.#mapped.has(inode)) this.suspectBytes(inode, 0, 0)
    else addHotBlocks(this.#drained.suspects, inode, 0, Infinity)
    this.#mapped.set(inode, this.#drain)
  }

  noteDirty(inode: number, first: number, end: number): void {
    if (this.#mapped.has(inode)) addHotBlocks(this.#drained.suspects, inode, first, end)
    else {
      this.suspectBytes(inode, 0, 0)
      if (this.keepsAllDirtyFolios) addHotBlocks(this.#drained.dirtyFolios, inode, first, end)
    }
  }

  noteDirectWrite(inode: number, position: number, length: number): void {
    this.#direct.set(inode, this.#drain)
    this.suspectBytes(inode, position, length)
    if (position > 0 || length > 0) return
    const accesses = this.#accessesAtStartOf(inode)
    accesses.accessDrain = this.#drain
    accesses.writeDrain = this.#drain
    this.suspectBytes(inode, 0, accesses.lengthMax)
  }

  noteAccessAtStart(inode: number, length: number): void {
    const accesses = this.#accessesAtStartOf(inode)
    accesses.lengthMax = Math.max(accesses.lengthMax, length)
    accesses.accessDrain = this.#drain
    if (this.#isRecent(accesses.writeDrain)) this.suspectBytes(inode, 0, length)
  }

  noteEndOfDirectWrite(inode: number, position: number, length: number): void {
    this.#direct.set(inode, this.#drain)
    this.suspectBytes(inode, position, length)
    addBytes(this.#drained.endedWrites, inode, position, length)
  }

  /** The inode has been deleted. A recent mark stays, because that mark may belong to the next file with this number. */
  forget(inode: number): void {
    this.suspectBytes(inode, 0, 0)
    if (!this.#isRecent(this.#mapped.get(inode))) this.#mapped.delete(inode)
    if (!this.#isRecent(this.#direct.get(inode))) this.#direct.delete(inode)
    if (!this.#isRecent(this.#accessesAtStart.get(inode)?.accessDrain)) this.#accessesAtStart.delete(inode)
  }

  noteUnknownChange(): void {
    this.#drained.isComplete = false
  }

  endDrain(): DrainedEvents {
    const drained = this.#drained
    const marks = [this.#mapped, this.#direct, this.#accessesAtStart]
    if (marks.some(({ size }) => size > marksMax)) {
      for (const each of marks) each.clear()
      drained.isComplete = false
    }
    this.#drained = noEvents()
    this.#drain++
    return drained
  }

  #isRecent(drain = -Infinity): boolean {
    return drain >= this.#drain - 1
  }

  #accessesAtStartOf(inode: number): AccessesAtStart {
    return this.#accessesAtStart.getOrInsert(inode, { lengthMax: 0, accessDrain: this.#drain, writeDrain: -Infinity })
  }
}

function noEvents(): DrainedEvents {
  return { suspects: new Suspects(), dirtyFolios: new Suspects(), endedWrites: new Suspects(), isComplete: true }
}

function addBytes(suspects: Suspects, inode: number, position: number, length: number): void {
  const { blocks } = suspects.of(inode)
  if (length > 0) blocks.add(Math.floor(position / blockSize), Math.ceil((position + length) / blockSize))
}

function addHotBlocks(suspects: Suspects, inode: number, first: number, end: number): void {
  const { blocks, hotBlocks } = suspects.of(inode)
  blocks.add(first, end)
  hotBlocks.add(first, end)
}
