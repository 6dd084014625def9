/**
 * The timeouts and pauses of one node. Time comes in through `tick`, so a wait ends at the first tick at or after its
 * deadline: there is no timer here, and the simulator moves it like everything else.
 */
import BTree from 'sorted-btree'
import type { Millis } from '../model.ts'

/** `order` tells apart deadlines at the same time. */
type Moment = readonly [when: Millis, order: number]

export class Deadlines {
  readonly #waiting = new BTree.default<Moment, () => void>(undefined, (a, b) => a[0] - b[0] || a[1] - b[1])
  #order = 0
  #stopped = false
  /** Called with each new deadline. */
  onAdded: (when: Millis) => void = () => {}

  /** The earliest deadline; infinite if nothing waits. */
  get dueAt(): Millis {
    return this.#waiting.minKey()?.[0] ?? Number.POSITIVE_INFINITY
  }

  get size(): number {
    return this.#waiting.size
  }

  /** Waits end at once from now on. A loop around a wait must check this, or it never yields. */
  get stopped(): boolean {
    return this.#stopped
  }

  /** Runs `act` once at the first tick at or after `when`, in order of deadlines. Returns how to cancel it. */
  at(when: Millis, act: () => void): () => void {
    if (this.#stopped) {
      let isCancelled = false
      queueMicrotask(() => isCancelled || act())
      return () => {
        isCancelled = true
      }
    }
    const moment: Moment = [when, this.#order++]
    this.#waiting.set(moment, act)
    this.onAdded(when)
    return () => {
      this.#waiting.delete(moment)
    }
  }

  /** Resolves at the first tick at or after `when`. */
  until(when: Millis): Promise<void> {
    return new Promise((resolve) => this.at(when, resolve))
  }

  /**
   * Resolves at the first tick at or after `when`, when the callback given to `subscribe` is called, or when `signal` is
   * aborted, whichever comes first.
   * @param subscribe returns how to unsubscribe, which is called once
   */
  untilEvent(when: Millis, subscribe: (onEvent: () => void) => () => void, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      let isOver = false
      const end = () => {
        if (isOver) return
        isOver = true
        cancel()
        unsubscribe()
        signal?.removeEventListener('abort', end)
        resolve()
      }
      const cancel = this.at(when, end)
      const unsubscribe = subscribe(end)
      signal?.addEventListener('abort', end)
      if (signal?.aborted === true) end()
    })
  }

  tick(now: Millis): void {
    for (;;) {
      const first = this.#waiting.minKey()
      if (first === undefined || first[0] > now) return
      const act = this.#waiting.get(first)
      this.#waiting.delete(first)
      act?.()
    }
  }

  /** The node stops and no tick will follow: runs everything that waits now, and later everything that would wait. */
  stop(): void {
    this.#stopped = true
    this.tick(Number.POSITIVE_INFINITY)
  }
}
