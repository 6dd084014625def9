/** Replaces `Date.now`, so that time can pass without a wait. The ctimes that Node reports follow this clock. */
import fs, { type BigIntStats, type Stats } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import type { Millis } from 'registry/model'

/** More than the product waits before it trusts a ctime. */
const settlingTime: Millis = 5000
const statFunctions = ['statSync', 'lstatSync', 'fstatSync'] as const

export class WallClock {
  /** Whether the clock is ahead of the ctimes, so that even a change of this instant looks settled. */
  isAhead = false
  readonly #realNow = Date.now
  readonly #realStats = Object.fromEntries(statFunctions.map((name) => [name, fs[name]]))
  /** Since each real time, the clock has had this offset. */
  readonly #steps: { since: Millis; offset: Millis }[] = []

  constructor() {
    Date.now = () => this.#realNow() + this.#offsetAt(Infinity) + (this.isAhead ? settlingTime : 0)
    for (const [name, real] of Object.entries(this.#realStats))
      Reflect.set(fs, name, (...args: unknown[]) => this.#shifted(Reflect.apply(real, fs, args)))
    syncBuiltinESMExports()
  }

  /** Wait for a new ctime afterwards, because the kernel's clock for files lags by some milliseconds. */
  advance(duration: Millis): void {
    const since = this.#realNow() + 1
    while (this.#realNow() < since);
    this.#steps.push({ since, offset: this.#offsetAt(Infinity) + duration })
  }

  restore(): void {
    Date.now = this.#realNow
    Object.assign(fs, this.#realStats)
    syncBuiltinESMExports()
  }

  #offsetAt(realTime: Millis): Millis {
    return this.#steps.findLast(({ since }) => since <= realTime)?.offset ?? 0
  }

  #shifted(stats: Stats | BigIntStats | undefined): Stats | BigIntStats | undefined {
    if (stats === undefined) return undefined
    const offset = this.#offsetAt(Number(stats.ctimeMs))
    if ('ctimeNs' in stats) {
      stats.ctimeMs += BigInt(offset)
      stats.ctimeNs += BigInt(offset) * 1_000_000n
    } else stats.ctimeMs += offset
    return stats
  }
}
