/** This host's latest sample and its last hour, in memory only. A recreated container continues the history of its name. */
import {
  type HostResources,
  historyMinutes,
  type ResourceSample,
  sampleLease,
  sampleLimits,
  type Usage,
  type UsageHistory,
  usageKinds,
} from '../../api/resources.ts'
import type { Millis } from '../../model.ts'

/** The history of a removed container waits this number of minutes for a successor. */
const absenceMax = 5

export class SampleHistory {
  readonly #host = new UsageSeries()
  /** By name, the most recently sampled container last. */
  readonly #containers = new Map<string, UsageSeries>()
  #latest: { resources: HostResources; at: Millis } | undefined

  add(sample: ResourceSample, now: Millis): void {
    const minute = Math.floor(now / 60_000)
    const Containers = sample.Containers.map((container) => {
      const series = this.#containers.get(container.Name) ?? new UsageSeries()
      this.#containers.delete(container.Name)
      this.#containers.set(container.Name, series)
      return { ...container, History: series.add(container, minute) }
    })
    for (const [name, series] of this.#containers)
      if (minute - series.minute > absenceMax || this.#containers.size > sampleLimits.containers)
        this.#containers.delete(name)
    this.#latest = { resources: { ...sample, Containers, History: this.#host.add(sample, minute) }, at: now }
  }

  /** Undefined if the samples have stopped. */
  current(now: Millis): HostResources | undefined {
    return this.#latest && now - this.#latest.at < sampleLease ? this.#latest.resources : undefined
  }
}

class UsageSeries {
  readonly #history: UsageHistory = { CPU: [], Memory: [], Disk: [] }
  /** The minute of the last reading. */
  minute = Number.NEGATIVE_INFINITY

  add(usage: Usage, minute: number): UsageHistory {
    for (const kind of usageKinds) {
      const readings = this.#history[kind]
      for (let passed = Math.min(minute - this.minute, historyMinutes); passed > 0; passed--) readings.push(null)
      readings.splice(0, readings.length - historyMinutes)
      if (usage[kind] !== null) readings.push(Math.max(readings.pop() ?? 0, usage[kind]))
    }
    this.minute = minute
    return this.#history
  }
}
