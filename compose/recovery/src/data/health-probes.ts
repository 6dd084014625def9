/**
 * Tells when Docker runs the next health checks. runc refuses to start a check in a frozen container, and the check then counts as failed.
 * Docker starts a check one interval after the end of the last, and nothing changes before that, so an answer of Docker holds until then.
 */
import type { Millis } from 'registry/model'
import type { Engine } from 'rollcall-core/engine/engine'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { FreezeInterrupted } from './cgroup.ts'

export interface Probe {
  interval: Millis
  /** By `performance.now`. In the past while the check is running. */
  dueAt: Millis
  /** How many further checks may fail without making a healthy container unhealthy. */
  spareFailures: number
  /** Whether a failure of the next check can make the container unhealthy. */
  isCritical: boolean
  /** Whether no check has ended since the start of the container. */
  isFirst: boolean
}

/** Docker's defaults. */
const defaultProbe = { interval: 30_000, retries: 3 }

export class HealthProbes {
  readonly #engine: Engine
  /** By the container's ID and process. */
  readonly #known = new Map<string, Probe>()

  constructor(engine: Engine) {
    this.#engine = engine
  }

  /** @throws FreezeInterrupted */
  async of(containers: readonly ContainerDetails[]): Promise<Probe[]> {
    for (const [key, { dueAt }] of this.#known) if (dueAt <= performance.now()) this.#known.delete(key)
    const checked = containers.filter(({ State }) => State.Health)
    const probes = await Promise.all(checked.map((each) => this.#probeOf(each)))
    return probes.filter(({ dueAt }) => !Number.isNaN(dueAt))
  }

  async #probeOf({ Id, Name, State }: ContainerDetails): Promise<Probe> {
    const key = `${Id} ${State.Pid}`
    const known = this.#known.get(key)
    if (known) return known
    const details = await this.#engine.containers.find(Id)
    if (details === undefined) throw new FreezeInterrupted(`${Name.slice(1)} was removed just before the copy`)
    const probe = probeOf(details)
    // A container that is starting may have a shorter interval.
    if (details.State.Health?.Status !== 'starting' && probe.dueAt > performance.now()) this.#known.set(key, probe)
    return probe
  }
}

function probeOf({ Config, State }: ContainerDetails): Probe {
  const { Status, FailingStreak = 0, Log } = State.Health ?? {}
  const interval = (Config.Healthcheck?.Interval ?? 0) / 1e6 || defaultProbe.interval
  const spareFailures = (Config.Healthcheck?.Retries || defaultProbe.retries) - FailingStreak - 1
  const startedAt = Date.parse(State.StartedAt)
  const checkedAt = Date.parse(Log?.at(-1)?.End ?? '')
  // The log outlasts a restart.
  const isFirst = Number.isNaN(checkedAt) || checkedAt < startedAt
  return {
    interval,
    dueAt: performance.now() + (isFirst ? startedAt : checkedAt) + interval - Date.now(),
    spareFailures: Status === 'healthy' ? spareFailures : Infinity,
    isCritical: Status !== 'unhealthy' && spareFailures <= 0,
    isFirst,
  }
}
