/**
 * Which entries and which hard state are on disk. Every Ready with something to save stays pending until the replica
 * reports it as saved. Only then its entries count, unless they were truncated in the meantime. So a copy that a crash
 * could still take away is never counted.
 */
import { assert } from '../errors.ts'
import type { Index } from '../model.ts'
import type { HardState, SavePoint } from './message.ts'

interface PendingSave {
  ready: number
  hardState: HardState
  /** The last entry of the save. Lowered by a truncation, so that truncated entries never count as saved. */
  index: Index
}

export class PendingSaves {
  /** Entries up to here are on disk and have not been replaced since. */
  savedIndex: Index
  /** Entries up to here were submitted to the replica for saving. */
  submittedIndex: Index
  #saved: HardState
  #submitted: HardState
  #pending: PendingSave[] = []
  #ready = 0

  constructor(hardState: HardState, index: Index) {
    this.savedIndex = index
    this.submittedIndex = index
    this.#saved = hardState
    this.#submitted = hardState
  }

  /** Everything submitted is on disk. */
  get idle(): boolean {
    return this.#pending.length === 0
  }

  isSaved(hardState: HardState): boolean {
    return same(this.#saved, hardState)
  }

  wasSubmitted(hardState: HardState): boolean {
    return same(this.#submitted, hardState)
  }

  /**
   * @param index the index of the last entry that this Ready saves, or that was submitted before
   * @returns the number of the Ready
   */
  submit(hardState: HardState, index: Index): number {
    this.#ready++
    this.#submitted = hardState
    this.submittedIndex = index
    this.#pending.push({ ready: this.#ready, hardState, index })
    return this.#ready
  }

  /** The replica reports that this Ready, and all before it, are on disk. */
  complete(point: SavePoint): void {
    assert(point.ready <= this.#ready, `save ${point.ready} reported, but only ${this.#ready} were handed out`)
    while (this.#pending[0] !== undefined && this.#pending[0].ready <= point.ready) {
      const done = this.#pending.shift() as PendingSave
      this.savedIndex = Math.max(this.savedIndex, done.index)
      this.#saved = done.hardState
    }
  }

  /** The log was truncated: `from` and everything after it is gone. */
  truncate(from: Index): void {
    this.savedIndex = Math.min(this.savedIndex, from - 1)
    this.submittedIndex = Math.min(this.submittedIndex, from - 1)
    for (const pending of this.#pending) pending.index = Math.min(pending.index, from - 1)
  }
}

function same(one: HardState, other: HardState): boolean {
  return one.term === other.term && one.vote === other.vote
}
