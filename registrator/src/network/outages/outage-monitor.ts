/** Follows the outages of other hosts (`outage.ts`). Probes a host only during its outage, and needs no quorum. */
import type { Millis } from 'registry/model'
import type { Log } from '../../log.ts'
import { addressIn } from '../../subnet.ts'
import type { HealthMonitor } from '../health-monitor.ts'
import type { HostEntry } from '../host-entries.ts'
import { placeholderAddress } from '../placeholder-container.ts'
import { newOutage, nextOutage, type Outage, type OutageStage, outageStep } from './outage.ts'

interface OutageMonitorOptions {
  health: Pick<HealthMonitor, 'downHosts' | 'usuallyAnswers'>
  isSuspected: (host: string) => boolean
  probe: (address: string, timeout: Millis) => Promise<boolean>
  pause: (time: Millis) => Promise<void>
  onChange: () => void
  log: Log
}

/** The other kernel answers about one probe a second, and the health check needs answers too. */
const stepsAfterAnswer = 6

export class OutageMonitor {
  readonly #options: OutageMonitorOptions
  readonly #stages = new Map<string, OutageStage>()
  #hosts: readonly HostEntry[] = []

  constructor(options: OutageMonitorOptions) {
    this.#options = options
  }

  get stages(): ReadonlyMap<string, OutageStage> {
    return new Map(this.#stages)
  }

  /** Call when the hosts or the suspicions may have changed. */
  follow(hosts: readonly HostEntry[] = this.#hosts): void {
    const { health, isSuspected } = this.#options
    this.#hosts = hosts
    for (const { host } of hosts)
      if (!this.#stages.has(host) && (isSuspected(host) || health.downHosts.has(host))) void this.#watch(host)
  }

  async #watch(host: string): Promise<void> {
    const { health, isSuspected, probe, pause } = this.#options
    let outage: Outage | undefined = newOutage
    for (let stepsToSkip = 0; outage !== undefined; stepsToSkip--) {
      this.#enter(host, outage.stage)
      const { subnet } = this.#hosts.find((each) => each.host === host) ?? {}
      if (subnet === undefined) break
      const step = pause(outageStep)
      if (stepsToSkip <= 0 || (outage.stage === 'recovering' && isSuspected(host))) {
        const addresses = [addressIn(subnet, 1), placeholderAddress(subnet)]
        const answers = await Promise.all(addresses.map((address) => probe(address, outageStep)))
        stepsToSkip = answers.includes(true) ? stepsAfterAnswer : 0
      }
      await step
      outage = nextOutage(outage, {
        isSuspected: isSuspected(host),
        isDown: health.downHosts.has(host),
        isAnswered: stepsToSkip > 0,
        usuallyAnswers: health.usuallyAnswers(host),
      })
    }
    this.#enter(host, undefined)
  }

  #enter(host: string, stage: OutageStage | undefined): void {
    if (this.#stages.get(host) === stage) return
    if (stage === undefined) this.#stages.delete(host)
    else this.#stages.set(host, stage)
    this.#options.log('info', `the outage of ${host} ${stage ? `has reached the stage "${stage}"` : 'is over'}`)
    this.#options.onChange()
  }
}
