/**
 * Callers that wait for the log (for the result of a proposal, or for an index to be applied), and the size of
 * unsettled entries.
 */
import type { Index, Term } from '../model.ts'

export interface Waiter<T> {
  resolve(value: T): void
  reject(reason: Error): void
}

/** The timeout of a proposal, in ticks (30 s). The outcome is then unknown: a disk may stay full for days. */
const outcomeTimeoutTicks = 300

interface PendingProposal extends Waiter<{ index: Index; result: unknown }> {
  term: Term
  decoded: unknown
  /** When the wait began, in ticks. They stop during a stall of this process, so a stall times out no proposal. */
  since: number
}

/** The callers whose proposals are not applied yet, by index and term. */
export class PendingProposals {
  /** The pending proposals, oldest first. */
  readonly #waiting = new Map<Index, PendingProposal>()
  #ticks = 0

  get size(): number {
    return this.#waiting.size
  }

  /** @param decoded the decoded command, for `apply` */
  add(index: Index, term: Term, waiter: Waiter<{ index: Index; result: unknown }>, decoded?: unknown): void {
    this.#waiting.set(index, { term, decoded, since: this.#ticks, resolve: waiter.resolve, reject: waiter.reject })
  }

  /** Call it about every 100 ms. @param late the error for callers that have waited too long */
  tick(late: () => Error): void {
    this.#ticks++
    for (const [index, { since, reject }] of this.#waiting) {
      if (this.#ticks - since < outcomeTimeoutTicks) return
      this.#waiting.delete(index)
      reject(late())
    }
  }

  /** The decoded command of the entry at `index`; undefined when the entry was not proposed here. */
  decodedAt(index: Index, term: Term): unknown {
    const waiter = this.#waiting.get(index)
    return waiter?.term === term ? waiter.decoded : undefined
  }

  /**
   * The entry at `index` was applied. If it has another term than our proposal, another leader's entry took its place:
   * the caller gets the error `displaced`.
   */
  settle(index: Index, term: Term, result: unknown, displaced: () => Error): void {
    const waiter = this.#waiting.get(index)
    if (waiter === undefined) return
    this.#waiting.delete(index)
    if (waiter.term === term) waiter.resolve({ index, result })
    else waiter.reject(displaced())
  }

  /** A snapshot replaced all entries up to `index`, so the results of these proposals are unknown. */
  rejectCovered(index: Index, reason: () => Error): void {
    for (const [at, waiter] of this.#waiting) {
      if (at > index) continue
      this.#waiting.delete(at)
      waiter.reject(reason())
    }
  }

  rejectAll(reason: () => Error): void {
    for (const waiter of this.#waiting.values()) waiter.reject(reason())
    this.#waiting.clear()
  }
}

/** The callers that wait until an index is applied. */
export class ApplyWaiters {
  readonly #waiting = new Map<Index, Waiter<void>[]>()

  add(index: Index, waiter: Waiter<void>): void {
    const waiters = this.#waiting.get(index)
    if (waiters === undefined) this.#waiting.set(index, [waiter])
    else waiters.push(waiter)
  }

  /** Everything after `from` and up to `index` was applied. */
  release(from: Index, index: Index): void {
    if (this.#waiting.size === 0) return
    if (index - from <= this.#waiting.size) {
      for (let at = from + 1; at <= index; at++) this.#release(at)
    } else {
      for (const at of [...this.#waiting.keys()]) if (at <= index) this.#release(at)
    }
  }

  #release(index: Index): void {
    const waiters = this.#waiting.get(index)
    if (waiters === undefined) return
    this.#waiting.delete(index)
    for (const waiter of waiters) waiter.resolve()
  }

  rejectAll(reason: () => Error): void {
    for (const waiters of this.#waiting.values()) for (const waiter of waiters) waiter.reject(reason())
    this.#waiting.clear()
  }
}

/**
 * The size of the leader's entries that are in memory because they are not committed, or not on this disk yet. Without
 * a majority, or with a disk that hangs, this can go on for any time, so the limit must be on size and not on time.
 */
export class UnsettledEntries {
  bytes = 0
  #end: Index = 0
  #settled: Index = 0
  #batches: { last: Index; bytes: number }[] = []

  get count(): number {
    return this.#end - this.#settled
  }

  /** Starts a leadership: `bytes` of entries follow `settled`, up to `last`. */
  begin(settled: Index, last: Index, bytes: number): void {
    this.#batches = [{ last, bytes }]
    this.bytes = bytes
    this.#end = last
    this.#settled = settled
  }

  add(last: Index, bytes: number): void {
    this.#batches.push({ last, bytes })
    this.bytes += bytes
    this.#end = last
  }

  /** Everything up to `index` is committed and on this disk. */
  settle(index: Index): void {
    this.#settled = Math.min(index, this.#end)
    let done = 0
    while (this.#batches[done] !== undefined && this.#batches[done]!.last <= index) {
      this.bytes -= this.#batches[done]!.bytes
      done++
    }
    if (done > 0) this.#batches.splice(0, done)
  }
}
