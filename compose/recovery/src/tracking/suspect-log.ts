/** Keeps the suspects of one reader apart by whether a freeze has followed their events. See `watch.ts` for the steps. */
import { Suspects } from './suspects.ts'
import type { Watch } from './watch.ts'

export class SuspectLog {
  /** A freeze has followed these events. The reader deletes each inode after its reading. */
  readonly due = new Suspects()
  readonly #watch: Watch
  #pending = new Suspects()
  /** A new log knows nothing about the time before its watch. */
  #isLost = true

  constructor(watch: Watch) {
    this.#watch = watch
  }

  /** Whether a freeze would bring new suspects. */
  hasPending(isOwn: (inode: number) => boolean): boolean {
    this.#drain()
    return this.#isLost || this.#pending.keys().some(isOwn)
  }

  /**
   * Call while the writers are frozen. Makes the suspects among the reader's inodes due, and forgets the other inodes.
   * @returns the suspects of all inodes since the last call. Undefined after a loss: the reader must then read everything once
   */
  collect(isOwn: (inode: number) => boolean): Suspects | undefined {
    this.#drain()
    const collected = this.#isLost ? undefined : this.#pending
    if (collected) this.due.addAll(collected, isOwn)
    else this.due.clear()
    this.#pending = new Suspects()
    this.#isLost = false
    return collected
  }

  /** Takes back a result of `collect`, if a writer turns out not to have been frozen. Undefined stands for a loss. */
  putBack(collected: Suspects | undefined): void {
    if (collected) this.#pending.addAll(collected)
    else this.#isLost = true
  }

  /** Saves memory until the next `resume`. Afterwards, a freeze must come before the reading of any new file. */
  rest(isOwn: (inode: number) => boolean): void {
    this.#drain()
    for (const inode of this.#pending.keys()) if (!isOwn(inode)) this.#pending.delete(inode)
    this.#watch.filter = isOwn
  }

  resume(): void {
    this.#watch.filter = undefined
  }

  #drain(): void {
    this.putBack(this.#watch.take())
    if (this.#isLost) this.#pending.clear()
  }
}
