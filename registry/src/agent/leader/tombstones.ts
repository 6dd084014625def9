/**
 * Decides on the leader when tombstones may be reaped. A tombstone is the name of a deleted key, kept so that the index of its
 * prefix moves with the deletion.
 */
import type { Index, Millis } from '../../model.ts'

/** How long tombstones are kept, as in Consul. */
const tombstoneTtl: Millis = 15 * 60_000
const tombstoneStep: Millis = 60_000

/** Pairs a log index with the time when it was reached, once a minute. */
export class Tombstones {
  #marks: { at: Millis; index: Index }[] = []
  /** Up to this index there is nothing to reap: it was done, or the entries are reaps themselves. */
  #reapedUpTo: Index = 0

  /** The index up to which tombstones may be reaped now; undefined when there is nothing new. */
  due(now: Millis, applied: Index): Index | undefined {
    const last = this.#marks.at(-1)
    if (applied > this.#lastMarkedIndex && (last === undefined || now - last.at >= tombstoneStep)) {
      this.#marks.push({ at: now, index: applied })
    }
    const old = this.#marks.filter(({ at }) => now - at >= tombstoneTtl)
    const newest = old.at(-1)
    if (newest === undefined) return undefined
    this.#marks = this.#marks.slice(old.length)
    this.#reapedUpTo = newest.index
    return newest.index
  }

  /** The reap itself is at `index`. Alone it must not cause another one, or an idle cluster would write forever. */
  reaped(index: Index): void {
    if (index !== this.#lastMarkedIndex + 1) return
    const last = this.#marks.at(-1)
    if (last === undefined) this.#reapedUpTo = index
    else last.index = index
  }

  /** Starts over, in a new term. */
  reset(): void {
    this.#marks = []
    this.#reapedUpTo = 0
  }

  get #lastMarkedIndex(): Index {
    return this.#marks.at(-1)?.index ?? this.#reapedUpTo
  }
}
