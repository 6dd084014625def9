/**
 * Judges whether the disk of a server is slow, from the times that its writes to the log took. A stall, or a burst of other work on the
 * host, is no slow disk: the mean has to be high in several periods in a row. The disk is not probed, so without writes nothing is known.
 */

import type { Summary } from '../../lib/counters.ts'
import type { Millis } from '../../model.ts'

const slowAbove: Millis = 500
/** A slow disk counts as healthy again below this write time; the gap to `slowAbove` prevents flapping. */
const wellBelow: Millis = 250
const slowPeriodsMin = 4
const periodMin: Millis = 30_000
/** A period goes on until it has `writesMin` writes, or has lasted `periodMax`. */
const writesMin = 5
const periodMax: Millis = 600_000

export class SlowDisk {
  readonly #writes: readonly Pick<Summary, 'count' | 'sum'>[]
  #start: { at: Millis; count: number; sum: Millis }
  #slowPeriods = 0
  /** The time of a write; undefined while the disk is not slow. Follows large changes only, since all hosts hear of each. */
  writeTime: Millis | undefined

  constructor(writes: readonly Pick<Summary, 'count' | 'sum'>[], now: Millis) {
    this.#writes = writes
    this.#start = this.#totals(now)
  }

  tick(now: Millis): void {
    const end = this.#totals(now)
    const count = end.count - this.#start.count
    if (now - this.#start.at < (count < writesMin ? periodMax : periodMin)) return
    const mean = count === 0 ? 0 : (end.sum - this.#start.sum) / count
    this.#start = end
    const { writeTime } = this
    this.#slowPeriods = mean > (writeTime === undefined ? slowAbove : wellBelow) ? this.#slowPeriods + 1 : 0
    if (this.#slowPeriods < slowPeriodsMin) this.writeTime = undefined
    else if (writeTime === undefined || mean > 2 * writeTime || mean < writeTime / 2) this.writeTime = mean
  }

  #totals(at: Millis) {
    const total = (field: 'count' | 'sum') => this.#writes.reduce((sum, summary) => sum + summary[field], 0)
    return { at, count: total('count'), sum: total('sum') }
  }
}
