/** Measures the sizes of volumes and containers in the background, one at a time. Slow measurements are repeated less often. */
import type { Millis } from 'registry/model'
import type { Reading } from 'registry/resources'

export type Measurements = ReadonlyMap<string, () => Promise<number>>

const intervalMin: Millis = 60_000
const intervalMax: Millis = 86_400_000
/** The share of the time that all repeated measurements may take together. */
const timeShare = 0.002
/** A first measurement that takes less time may have seen a new volume before its container filled that volume. */
const provisionalBelow: Millis = 1000

export class SizeSurvey {
  readonly #clock: () => Millis
  readonly #results = new Map<string, { size: Reading; at: Millis; duration: Millis; isProvisional: boolean }>()
  #isRunning = false

  constructor(clock: () => Millis) {
    this.#clock = clock
  }

  sizeOf(key: string): Reading {
    return this.#results.get(key)?.size ?? null
  }

  /** Runs the measurements that are due, unless an earlier call is still at work. Never rejects. */
  async update(measurements: Measurements): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    for (const key of this.#results.keys()) if (!measurements.has(key)) this.#results.delete(key)
    // With intervals in proportion to the roots of the durations, one huge volume neither starves nor delays the others much.
    const scale = [...this.#results.values()].reduce((sum, { duration }) => sum + Math.sqrt(duration), 0) / timeShare
    for (const [key, measure] of measurements) {
      const last = this.#results.get(key)
      const at = this.#clock()
      const interval = last && !last.isProvisional ? Math.sqrt(last.duration) * scale : 0
      if (last && at - last.at < Math.min(intervalMax, Math.max(intervalMin, interval))) continue
      const size = await measure().catch(() => null)
      const duration = this.#clock() - at
      this.#results.set(key, { size, at, duration, isProvisional: !last && duration < provisionalBelow })
    }
    this.#isRunning = false
  }
}
