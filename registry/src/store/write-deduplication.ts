import type { Index } from '../model.ts'
import type { Result } from './command.ts'
import { readResult } from './kv/value-encoding.ts'

/** A random text for each start of an agent. */
export type OriginId = string

/** Identifies a write. `sequence` rises by one with each write of an agent; results up to `settled` are no longer needed. */
export type WriteId = readonly [origin: OriginId, sequence: number, settled: number]

/** An origin as stored in a snapshot. */
export type OriginRow = [id: OriginId, settled: number, last: Index, results: [sequence: number, result: Result][]]

interface Origin {
  settled: number
  /** The index of its latest write; old entries belong to agents that are gone. */
  last: Index
  results: Map<number, Result>
}

export class WriteDeduplication {
  readonly #origins = new Map<OriginId, Origin>()

  constructor(rows: readonly OriginRow[] = []) {
    for (const [id, settled, last, results] of rows) {
      const read = results.map(([sequence, result]) => [sequence, readResult(result)] as const)
      this.#origins.set(id, { settled, last, results: new Map(read) })
    }
  }

  get size(): number {
    return this.#origins.size
  }

  /** Calls `apply` unless the write was applied already or given up by its sender. */
  once([id, sequence, settled]: WriteId, index: Index, apply: () => Result): Result {
    let origin = this.#origins.get(id)
    if (origin === undefined) {
      origin = { settled: 0, last: index, results: new Map() }
      this.#origins.set(id, origin)
    }
    if (sequence <= origin.settled) return { error: 'its sender has given this write up' }
    let result = origin.results.get(sequence)
    if (result === undefined) {
      result = apply()
      origin.results.set(sequence, result)
    }
    origin.last = index
    if (settled > origin.settled) {
      origin.settled = settled
      for (const old of origin.results.keys()) if (old <= settled) origin.results.delete(old)
    }
    return result
  }

  /** Forgets agents whose latest write is not after this index. */
  reap(upTo: Index): void {
    for (const [id, { last }] of [...this.#origins]) if (last <= upTo) this.#origins.delete(id)
  }

  /** The origins in id order, so that equal states have equal bytes. */
  rows(): OriginRow[] {
    return [...this.#origins]
      .map(([id, { settled, last, results }]): OriginRow => [id, settled, last, [...results].sort(([a], [b]) => a - b)])
      .sort(([a], [b]) => (a < b ? -1 : 1))
  }
}
