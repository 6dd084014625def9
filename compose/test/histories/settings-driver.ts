/** Runs histories whose `x-rollcall` changes on the doubles, and reads the project's protection from the disks of the hosts. */
import { dataUnit } from 'registry/ownership'
import { keepForOf } from 'rollcall-recovery/upkeep/project-retention'
import { BenchDriver, TrackingBench } from './bench-driver.ts'
import type { Container } from './driver.ts'

export interface ObservedProtection {
  /** The sources of the mounts for which a host has a backup schedule. */
  backedUp: string[]
  /** Whether two hosts have a plan for the failover of the data. */
  hasStandby: boolean
  /** The shortest history on a host that receives backups. Undefined if no host does. */
  keptDays: number | undefined
}

export class SettingsDriver extends BenchDriver {
  /** The services get no labels at first. */
  readonly hasFailover = true
  readonly #bench: TrackingBench

  constructor(hasRealRestic: boolean, bench = new TrackingBench()) {
    super(hasRealRestic, undefined, bench)
    this.#bench = bench
    bench.settings = {}
  }

  /** The value of `x-rollcall`, which the next command reads. */
  get settings(): Record<string, unknown> {
    return this.#bench.settings as Record<string, unknown>
  }

  /** No history lasts long enough for a scheduled backup, so the interval only tells that the service has backups. */
  override observe(): Container[] {
    const scheduled = this.#files().flatMap((files) => files.plan(this.project)?.jobs ?? [])
    return super.observe().map((container) => ({
      ...container,
      interval: scheduled.some(({ service }) => service === container.service) ? '1d' : undefined,
    }))
  }

  protection(): ObservedProtection {
    const files = this.#files()
    const planned = files.filter((each) => each.namesIn('failovers').includes(`${this.project}.${dataUnit}`))
    const receivers = files.filter((each) => each.plan(this.project)?.received.length)
    const days = receivers.map((each) => keepForOf(each, this.project) / 86_400_000)
    return {
      backedUp: this.observe().flatMap(({ interval, mounts }) => (interval ? mounts.map(({ source }) => source) : [])),
      hasStandby: planned.length > 1,
      keptDays: days.length > 0 ? Math.min(...days) : undefined,
    }
  }

  #files(): ReturnType<TrackingBench['contextOf']>['files'][] {
    return this.#bench.engines.map(({ name }) => this.#bench.contextOf(name).files)
  }
}
