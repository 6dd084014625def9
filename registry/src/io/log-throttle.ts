/**
 * Rate limit for warnings that outsiders can trigger. The first is logged and repetitions are only counted; once a minute their
 * number is logged. A flood of packets fills neither the disk nor the memory, and the operator still sees how many there were.
 */
import type { Millis } from '../model.ts'
import type { Log } from './io.ts'

/** Repetitions within this time are counted, not logged. */
const quietFor: Millis = 60_000
/** The number of different warnings remembered; all others share one entry. */
const keysMax = 100
const beyond = '(other messages)'

interface RecentWarning {
  area: string
  message: string
  until: Millis
  suppressed: number
}

export class LogThrottle {
  readonly #log: Log
  /** The recent warnings, sorted by `until`. */
  readonly #recent = new Map<string, RecentWarning>()

  constructor(log: Log) {
    this.#log = log
  }

  /**
   * Logs the warning unless the same one was logged within the last minute.
   * @param key identifies the warning: a fixed text, or one that includes the source
   */
  warn(key: string, now: Millis, area: string, message: string, fields?: Record<string, unknown>): void {
    this.tick(now)
    const same = this.#recent.has(key) || this.#recent.size < keysMax ? key : beyond
    const recent = this.#recent.get(same)
    if (recent !== undefined) {
      recent.suppressed++
      return
    }
    this.#recent.set(same, { area, message, until: now + quietFor, suppressed: 0 })
    this.#log('warn', area, message, fields)
  }

  /** Logs the number of suppressed repetitions of each warning whose minute is over. */
  tick(now: Millis): void {
    for (const [key, { area, message, until, suppressed }] of this.#recent) {
      if (now < until) return
      this.#recent.delete(key)
      if (suppressed === 0) continue
      // Counts as a logged warning, so a continuing flood gives one line a minute.
      this.#recent.set(key, { area, message, until: now + quietFor, suppressed: 0 })
      this.#log('warn', area, `${message}: ${suppressed} more within ${quietFor / 1000} s`)
    }
  }
}
