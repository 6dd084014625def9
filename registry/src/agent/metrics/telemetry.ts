/**
 * Aggregates metrics in intervals of ten seconds and keeps the last six, as Consul does. `GET /v1/agent/metrics` shows them, and
 * each finished interval is sent to the configured sinks. Reads the values from sources; does not count itself.
 */

import type { Clock } from '../../io/io.ts'
import { Histogram, type Metric, type Summary } from '../../lib/counters.ts'
import type { Millis } from '../../model.ts'

interface TelemetryOptions {
  clock: Clock
  /** Prefix of all names. `hostname` is added to the names of gauges. */
  prefix: string
  hostname: string | undefined
  /** Filters by the whole name; default: all. */
  allowed?: ((name: string) => boolean) | undefined
}

interface Named {
  name: string
  labels: Readonly<Record<string, string>>
}

/** Aggregates of several values. */
export type ValueSummary = Pick<Histogram, 'count' | 'sum' | 'min' | 'max' | 'mean' | 'deviation'>

export interface MetricInterval {
  /** The start of the interval, by the wall clock. */
  at: Millis
  gauges: (Named & { value: number })[]
  counters: (Named & { spread: ValueSummary })[]
  samples: (Named & { spread: Histogram })[]
}

/** The current value of one series, since the start of this agent. */
export type MetricSeries = Named &
  (
    | { type: 'gauge' | 'counter'; value: number }
    /** `recent` covers the last interval and the current one. */
    | { type: 'summary'; count: number; sum: number; recent: Histogram }
  )

export const intervalLength: Millis = 10_000
const intervalsKept = 6

export class Telemetry {
  readonly #options: TelemetryOptions
  readonly #sources: (() => Iterable<Metric>)[] = []
  readonly #finished: MetricInterval[] = []
  /** Counters at the end of the last interval. */
  #previousTotals = new Map<string, number>()
  #startedAt: { at: Millis; wall: Millis }
  #nextInterval = Promise.withResolvers<MetricInterval>()
  /** Called with each finished interval. */
  onInterval: (interval: MetricInterval) => void = () => {}

  constructor(options: TelemetryOptions) {
    this.#options = options
    const wall = options.clock.wall()
    const since = wall % intervalLength
    this.#startedAt = { at: options.clock.now() - since, wall: wall - since }
  }

  /** Adds a source, which is read when metrics are shown and at the end of each interval. */
  add(source: () => Iterable<Metric>): void {
    this.#sources.push(source)
  }

  /** Must be called a few times a second. */
  tick(now: Millis): void {
    const elapsed = Math.floor((now - this.#startedAt.at) / intervalLength) * intervalLength
    if (elapsed <= 0) return
    const interval = this.#interval(true)
    this.#finished.push(interval)
    if (this.#finished.length > intervalsKept) this.#finished.shift()
    this.#startedAt = { at: this.#startedAt.at + elapsed, wall: this.#startedAt.wall + elapsed }
    this.onInterval(interval)
    this.#nextInterval.resolve(interval)
    this.#nextInterval = Promise.withResolvers()
  }

  /** Resolves when the present interval is finished. */
  nextInterval(): Promise<MetricInterval> {
    return this.#nextInterval.promise
  }

  /** The finished intervals, the oldest first. */
  get finished(): readonly MetricInterval[] {
    return this.#finished
  }

  /** The last finished interval; before there is one, the first as far as it goes. */
  get latest(): MetricInterval {
    return this.#finished.at(-1) ?? this.#interval(false)
  }

  /** All series, by name. */
  series(): MetricSeries[] {
    return this.#seriesOf(this.#readings()).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  }

  /** As `series`, with the names under which values are counted: without prefix and host name. */
  unprefixedSeries(): MetricSeries[] {
    const readings = this.#readings()
    return this.#seriesOf(readings).map((series, at) => ({ ...series, name: readings[at]!.reading.name }))
  }

  #seriesOf(readings: readonly (Named & { reading: Metric })[]): MetricSeries[] {
    const recent = new Map(this.#finished.at(-1)?.samples.map((each) => [keyOf(each), each.spread]))
    return readings.map(({ reading, name, labels }): MetricSeries => {
      if (reading.type === 'gauge') return { type: 'gauge', name, labels, value: reading.value }
      if (reading.type === 'counter') return { type: 'counter', name, labels, value: reading.total }
      const { count, sum, interval } = reading.summary
      const both = Histogram.of([recent.get(keyOf({ name, labels })), interval])
      return { type: 'summary', name, labels, count, sum, recent: both }
    })
  }

  #interval(over: boolean): MetricInterval {
    const interval: MetricInterval = { at: this.#startedAt.wall, gauges: [], counters: [], samples: [] }
    const totals = new Map<string, number>()
    const summaries: Summary[] = []
    for (const { reading, name, labels } of this.#readings()) {
      if (reading.ofProcess) continue
      if (reading.type === 'gauge') {
        interval.gauges.push({ name, labels, value: reading.value })
      } else if (reading.type === 'counter') {
        const key = keyOf({ name, labels })
        totals.set(key, reading.total)
        const more = reading.total - (this.#previousTotals.get(key) ?? 0)
        if (more <= 0) continue
        const ones = { count: more, sum: more, min: 1, max: 1, mean: 1, deviation: 0 }
        interval.counters.push({ name, labels, spread: ones })
      } else {
        const spread = reading.summary.interval
        if (spread !== undefined) interval.samples.push({ name, labels, spread })
        // Restart it after all readings: a tally may appear under several names.
        summaries.push(reading.summary)
      }
    }
    if (over) {
      this.#previousTotals = totals
      for (const summary of summaries) summary.startInterval()
    }
    for (const list of [interval.gauges, interval.counters, interval.samples])
      list.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
    return interval
  }

  #readings(): (Named & { reading: Metric })[] {
    const { prefix, hostname, allowed = () => true } = this.#options
    const before = prefix === '' ? '' : `${prefix}.`
    const ofGauge = hostname === undefined ? before : `${before}${hostname}.`
    return this.#sources.flatMap((source) =>
      [...source()].flatMap((reading) => {
        if (reading.ofProcess) return [{ reading, name: reading.name, labels: reading.labels ?? {} }]
        const name = (reading.type === 'gauge' ? ofGauge : before) + reading.name
        return allowed(name) ? [{ reading, name, labels: reading.labels ?? {} }] : []
      }),
    )
  }
}

function keyOf({ name, labels }: Named): string {
  return [name, ...Object.entries(labels).map(([label, value]) => `${label}=${value}`)].join(';')
}
