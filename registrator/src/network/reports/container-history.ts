/**
 * Adds to the facts of containers what only their history shows: why a container ended, whether it is in a deployment or a restart loop,
 * and the dependencies that Compose's label lacks. Takes the time as an argument.
 */
import { type Dependency, type ReportedContainer, reportLimits } from 'registry/container-reports'
import type { Millis } from 'registry/model'
import { addressLabels } from '../../address-claims.ts'
import type { Container } from '../../docker/container.ts'
import { type ContainerFacts, containerFacts, timeOf } from './container-facts.ts'

/** A service may be without a running container for this time, as in a deployment or a restart. */
export const gracePeriod: Millis = 6_000
/** A restart loop has this many restarts, and lasts at least the grace period. */
const loopRestarts = 3
/** A restart loop is over when the container has run for this time. */
const stableAfter: Millis = 30_000
/** Exit codes after INT, KILL and TERM, which `docker stop` sends. */
const signalCodes = [130, 137, 143]

interface Seen {
  report: ReportedContainer
  /** When the container was last seen to start or exit. */
  changedAt: Millis
  /** The current series of restarts: when it began, and the container's number of restarts before it. */
  series: { startedAt: Millis; restarts: number } | undefined
}

interface ServiceHistory {
  /** The ids and runs of the service's containers. */
  fingerprint: string
  changedAt: Millis
  /** Set from an outage until a container is past its start. */
  outage: 'recovering' | 'booting' | undefined
  dependencies: Map<string, Dependency>
}

const serviceKey = ({ project, service }: Pick<ContainerFacts, 'project' | 'service'>): string =>
  `${project}/${service.toLowerCase()}`
const runOf = ({ id, state, since }: ContainerFacts): string => `${id} ${state} ${state === 'running' ? since : ''}`
const longAgo = Number.NEGATIVE_INFINITY

export class ContainerHistory {
  readonly #projects: () => readonly string[]
  #seen = new Map<string, Seen>()
  #services = new Map<string, ServiceHistory>()
  #isFirst = true

  constructor(projects: () => readonly string[]) {
    this.#projects = projects
  }

  /** Takes over the report of the process before this one. Call it before the first `update`. */
  restore(containers: readonly ReportedContainer[], now: Millis): void {
    for (const report of containers) {
      const isLooping = report.phase === 'looping'
      const series = isLooping ? { startedAt: longAgo, restarts: report.restarts - loopRestarts } : undefined
      this.#seen.set(report.id, { report, changedAt: isLooping ? now : longAgo, series })
      if (report.isOneOff) continue
      const service = this.#service(report)
      if (report.phase === 'recovering' || report.phase === 'booting') service.outage = report.phase
      for (const each of report.dependencies) service.dependencies.set(each.service.toLowerCase(), each)
    }
  }

  /** Records that a container of `client` has asked DNS for another service of its project. @returns whether that is news */
  noteLookup(client: Pick<ContainerFacts, 'project' | 'service'>, service: string, now: Millis): boolean {
    const history = this.#service(client)
    // Keeps the history until Docker has reported the container.
    if (history.fingerprint === '') history.changedAt = now
    const { dependencies } = history
    const known = dependencies.get(service.toLowerCase())
    const isNews = known === undefined ? dependencies.size < reportLimits.listItems : known.kind === 'started'
    if (!isNews || service.toLowerCase() === client.service.toLowerCase()) return false
    dependencies.set(service.toLowerCase(), {
      service: (known?.service ?? service).slice(0, reportLimits.text),
      kind: 'lookup',
    })
    return true
  }

  /** @param containers all containers of the engine */
  update(containers: readonly Container[], now: Millis): ReportedContainer[] {
    const found = containers.flatMap((container) => {
      const facts = containerFacts(container, this.#projects())
      return facts === undefined || !standsForReplica(container, containers) ? [] : { facts, container }
    })
    const groups = Map.groupBy(
      found.map(({ facts }) => facts).filter(({ isOneOff }) => !isOneOff),
      serviceKey,
    )
    for (const group of groups.values()) this.#updateService(group, now)
    // A replacement may be listed a moment after its predecessor is gone.
    for (const [key, service] of this.#services) {
      if (groups.has(key)) continue
      if (service.fingerprint !== '') Object.assign(service, { fingerprint: '', changedAt: now, outage: undefined })
      else if (now - service.changedAt >= gracePeriod) this.#services.delete(key)
    }
    const starts = containers.flatMap(({ state, startedAt }) => (state.running ? timeOf(startedAt) : []))
    const restartedAt = this.#isFirst && starts.length > 0 ? Math.min(...starts) : longAgo
    this.#seen = new Map(found.map(({ facts, container }) => [facts.id, this.#see(facts, container, now, restartedAt)]))
    this.#isFirst = false
    const reports = [...this.#seen.values()].map(({ report }) => report)
    // One-off containers pile up, and must not displace services.
    return reports
      .sort((one, other) => Number(one.isOneOff) - Number(other.isOneOff) || (one.id < other.id ? -1 : 1))
      .slice(0, reportLimits.containers)
  }

  #service(of: Pick<ContainerFacts, 'project' | 'service'>): ServiceHistory {
    const service = this.#services.get(serviceKey(of)) ?? {
      fingerprint: '',
      changedAt: longAgo,
      outage: undefined,
      dependencies: new Map(),
    }
    this.#services.set(serviceKey(of), service)
    return service
  }

  #updateService(containers: readonly ContainerFacts[], now: Millis): void {
    const service = this.#service(containers[0] as ContainerFacts)
    const fingerprint = containers.map(runOf).sort().join()
    if (fingerprint !== service.fingerprint) service.changedAt = this.#isFirst ? longAgo : now
    service.fingerprint = fingerprint
    const former = containers.flatMap(({ id }) => this.#seen.get(id)?.report ?? [])
    if (this.#isFirst && former.some((each) => !containers.map(runOf).includes(runOf(each)))) service.outage = 'booting'
    if (containers.some(({ state, health }) => state === 'running' && (health === '' || health === 'healthy')))
      service.outage = undefined
    for (const declared of containers.flatMap(({ dependencies }) => dependencies)) {
      const known = service.dependencies.get(declared.service.toLowerCase())
      if (known?.kind !== 'lookup' || declared.kind !== 'started')
        service.dependencies.set(declared.service.toLowerCase(), declared)
    }
  }

  /** @param restartedAt at the first update, the earliest start of a running container: Docker may have been down until then */
  #see(facts: ContainerFacts, container: Container, now: Millis, restartedAt: Millis): Seen {
    const before = this.#seen.get(facts.id)
    const changedAt = before !== undefined && runOf(before.report) === runOf(facts) ? before.changedAt : now
    const restarts = before?.report.restarts ?? facts.restarts
    const isOver = facts.restarts < restarts || (facts.state === 'running' && now - changedAt >= stableAfter)
    const series = isOver
      ? undefined
      : (before?.series ?? (facts.restarts > restarts ? { startedAt: now, restarts } : undefined))
    const isInterrupted = facts.state === 'exited' && facts.since <= restartedAt && wasUp(before?.report, container)
    const end = isInterrupted ? 'interrupted' : endOf(facts, container, before?.report)
    if (facts.isOneOff) return { report: { ...facts, end, phase: '' }, changedAt, series }
    const service = this.#service(facts)
    const isLoop =
      !facts.isJob &&
      series !== undefined &&
      facts.restarts - series.restarts >= loopRestarts &&
      now - series.startedAt >= gracePeriod
    const phase = phaseOf(facts, container, service, isLoop, now)
    const isOut = phase === 'looping' || phase === 'stalled' || (phase === '' && end !== '' && end !== 'finished')
    if (isOut) service.outage ??= 'recovering'
    const dependencies = [...service.dependencies.values()].sort((one, other) => (one.service < other.service ? -1 : 1))
    return {
      report: { ...facts, end, phase, dependencies: dependencies.slice(0, reportLimits.listItems) },
      changedAt,
      series,
    }
  }
}

/** While `docker rollcall` replaces a container, only one of the two containers stands for the replica. */
function standsForReplica({ name, phase, labels, state }: Container, containers: readonly Container[]): boolean {
  if (phase === undefined) return true
  const other = containers.find((each) => each.name === name && each.phase !== phase)
  if (other !== undefined && other.phase === undefined) return false
  if (phase === 'stopping') return state.running && other?.phase === 'starting'
  // A successor that starts beside its predecessor may be on another host.
  return phase === 'ready' || !(addressLabels.predecessor in labels || other?.state.running)
}

function phaseOf(
  { state, health }: ContainerFacts,
  { labels }: Container,
  service: ServiceHistory,
  isLoop: boolean,
  now: Millis,
): ReportedContainer['phase'] {
  if (isLoop && health !== 'healthy' && (state === 'running' || state === 'restarting')) return 'looping'
  if (state === 'running') return health === 'starting' ? (service.outage ?? '') : ''
  // A service that is down stays down while Compose replaces its container.
  if (now - service.changedAt < gracePeriod) return service.outage === undefined ? 'changing' : ''
  return state === 'created' && labels['com.docker.compose.replace'] !== undefined ? 'stalled' : ''
}

/** Whether the last report had the container running. When Docker shuts down, a report may still show that it stops the container. */
function wasUp(report: ReportedContainer | undefined, { hasRestartPolicy }: Container): boolean {
  return report?.state === 'running' || (report?.end === 'stopped' && report.phase === 'changing' && !hasRestartPolicy)
}

/** Only Docker's events tell `docker stop` from a crash. For an end that no process has watched, the exit code decides. */
function endOf(
  facts: ContainerFacts,
  container: Container,
  before: ReportedContainer | undefined,
): ReportedContainer['end'] {
  const { state, exitCode, since } = facts
  const { end, outOfMemory } = container.state
  // A container that Docker could not start, for example because a port is taken, has an exit code.
  if (state === 'created') return exitCode === 0 ? '' : 'crashed'
  if (state === 'running' || state === 'paused') return ''
  if (end === undefined && before !== undefined && before.end !== '' && before.since === since) return before.end
  if (end === 'stopped') return 'stopped'
  if (exitCode === 137 && outOfMemory === true) return 'out-of-memory'
  if (end === undefined && state === 'exited' && signalCodes.includes(exitCode)) return 'stopped'
  if (exitCode === 0) return end === undefined && before?.health ? 'stopped' : 'finished'
  return exitCode === 137 ? 'killed' : 'crashed'
}
