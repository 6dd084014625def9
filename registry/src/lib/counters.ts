/**
 * Counters and histograms for frequent events. Recording costs a few additions and notifies no one;
 * `agent/metrics/telemetry.ts` reads them.
 */

/**
 * A histogram whose quantiles are accurate to 6 %, whatever the number of values. Each power of two has eight buckets, as in
 * HdrHistogram; the first bits of a floating-point number select the bucket. The range is 2^-10 to 2^33; values outside count
 * in the first or last bucket.
 */
export class Histogram {
  count = 0
  sum = 0
  squares = 0
  min = Number.POSITIVE_INFINITY
  max = Number.NEGATIVE_INFINITY
  readonly #steps = new Uint32Array(steps)
  static readonly #number = new Float64Array(1)
  static readonly #bits = new Uint32Array(Histogram.#number.buffer)

  /** The exponent and the three bits after it, taken from the number's binary form. */
  static #stepOf(value: number): number {
    Histogram.#number[0] = value
    return Math.min(steps - 1, Math.max(0, (Histogram.#bits[1]! >>> 17) - ((1023 + leastPower) << 3)))
  }

  /** @param value not negative @param times how often this value occurred */
  add(value: number, times = 1): void {
    this.count += times
    this.sum += value * times
    this.squares += value * value * times
    if (value < this.min) this.min = value
    if (value > this.max) this.max = value
    this.#steps[Histogram.#stepOf(value)]! += times
  }

  /** The sum of several histograms. */
  static of(spreads: Iterable<Histogram | undefined>): Histogram {
    const all = new Histogram()
    for (const spread of spreads) {
      if (spread === undefined) continue
      all.count += spread.count
      all.sum += spread.sum
      all.squares += spread.squares
      all.min = Math.min(all.min, spread.min)
      all.max = Math.max(all.max, spread.max)
      for (const [step, count] of spread.#steps.entries()) all.#steps[step]! += count
    }
    return all
  }

  /** Approximate values in rising order, each with its count. */
  *values(): Generator<{ value: number; count: number }> {
    for (const [step, count] of this.#steps.entries()) {
      if (count === 0) continue
      const from = 2 ** (leastPower + Math.floor(step / 8)) * (1 + (step % 8) / 8)
      const middle =
        step === 0 ? 0 : step === steps - 1 ? this.max : from + 2 ** (leastPower + Math.floor(step / 8)) / 16
      yield { value: Math.min(this.max, Math.max(this.min, middle)), count }
    }
  }

  /** The value that a `share` of all values does not exceed; NaN for an empty histogram. */
  quantile(share: number): number {
    if (this.count === 0) return Number.NaN
    let left = share * this.count
    for (const { value, count } of this.values()) {
      left -= count
      if (left <= 0) return value
    }
    return this.max
  }

  get mean(): number {
    return this.count === 0 ? 0 : this.sum / this.count
  }

  /** The standard deviation of a sample. */
  get deviation(): number {
    if (this.count < 2) return 0
    return Math.sqrt(Math.max(0, this.squares - this.sum * this.mean) / (this.count - 1))
  }
}

const leastPower = -10
const steps = 43 * 8

/** The number and the sum of all values since the start, and a histogram of the current interval. */
export class Summary {
  #count = 0
  #sum = 0
  #running: Histogram | undefined

  add(value: number, times = 1): void {
    this.#count += times
    this.#sum += value * times
    this.#running ??= new Histogram()
    this.#running.add(value, times)
  }

  /** The number of values since the start. */
  get count(): number {
    return this.#count
  }

  get sum(): number {
    return this.#sum
  }

  /** Values since the last `startInterval`; undefined when there were none. */
  get interval(): Histogram | undefined {
    return this.#running
  }

  startInterval(): void {
    this.#running = undefined
  }
}

/** A metric and its current value. */
export type Metric = {
  /** The name without the prefix: `raft.commitTime`. */
  name: string
  /** The name is complete, without our prefix: a standard process metric of Prometheus, reported to Prometheus only. */
  ofProcess?: true
  labels?: Readonly<Record<string, string>>
} & (
  | { type: 'gauge'; value: number }
  /** `total` counts since the start. */
  | { type: 'counter'; total: number }
  | { type: 'sample'; summary: Summary }
)
