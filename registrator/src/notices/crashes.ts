/**
 * Containers of services that have crashed, as notices. Docker's state does not tell a crash from `docker stop`: a stopped program may
 * exit with 1, or be killed after its timeout. Only events do. So a crash is recorded when it is seen, the agent keeps the notice while the
 * registrator restarts, and Docker's state says when it is over. Containers that ended before anybody watched are no crashes.
 */
import type { NoticeShape } from 'registry/client'
import { containerNotices } from 'registry/container-marks'
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'
import type { Notice } from 'registry/notices'
import { composeServiceOf } from '../docker/compose-labels.ts'
import type { Container } from '../docker/container.ts'
import { desiredServices, type ServiceRules } from '../services/desired-services.ts'

/** Delay before a crash is reported: `docker rm -f`, or a host that shuts down, kills containers on purpose. */
const reportAfter: Millis = 5_000
/** Least crashes and duration of a crash loop. Shorter ones are usual while an application awaits its database. */
const loopMin = { crashes: 3, time: 30_000 }
/** A container that has run for this time has recovered. */
const settledAfter: Millis = 60_000
/** A crash can count as replaced after this time: its instance is gone, and the longest restart pause is over. */
const replacedAfter: Millis = 120_000
/** Exit codes of an orderly end: success, Ctrl-C and TERM. */
const orderlyCodes = [0, 130, 143]
/** Exit codes of crashes, but also of `docker stop` after its timeout, and of a power cut. */
const unclearCodes = [137, 255]

export interface Clocks {
  /** The monotonic clock whose time `tick` gets. */
  clock: () => Millis
  wallClock: () => Millis
}

interface EngineView {
  containers: readonly Container[]
  /** Ids of containers that exist and could not be inspected. */
  unknown: readonly string[]
}

interface Crash {
  /** The service that is missing; undefined if the container is no service, or another one has taken its place. */
  service: string | undefined
  /** The start of the run that crashed last. */
  startedAt: string
  facts: Notice['facts']
  /** Wall-clock time of the last crash; in a loop, of the one that made it a loop. */
  since: Millis
  count: number
  firstAt: Millis
  lastAt: Millis
  isLoop: boolean
  runsSince?: Millis
}

export class Crashes {
  readonly #clocks: Clocks
  /** The crashes by the id of the container. */
  readonly #crashes = new Map<string, Crash>()
  #engine: EngineView = { containers: [], unknown: [] }
  /** When the containers were last seen. Durations count up to then: one may have been removed or started since. */
  #lookedAt: Millis = 0

  constructor(clocks: Clocks) {
    this.#clocks = clocks
  }

  /** Takes over the notices of the registrator before this one. */
  restore(notices: readonly NoticeShape[]): void {
    const now = this.#lookedAt
    for (const { Kind, Service: service, Since, Facts: facts } of notices) {
      const isLoop = Kind === containerNotices.crashLoop
      if (!isLoop && Kind !== containerNotices.crash) continue
      const { id = '', startedAt = '' } = facts
      const former = { service, startedAt, facts, count: 1, firstAt: now, lastAt: now - reportAfter }
      this.#crashes.set(id, { ...(this.#crashes.get(id) ?? former), since: parseRfc3339(Since) ?? 0, isLoop })
    }
  }

  /** @param wasServing whether the agent has a service of this container, and knows of no stop */
  record(engine: EngineView, rules: ServiceRules, wasServing: (id: string) => boolean): void {
    this.#engine = engine
    const now = this.#clocks.clock()
    this.#lookedAt = now
    for (const container of engine.containers) {
      const { id, startedAt, state } = container
      let crash = this.#crashes.get(id)
      if (state.running || (crash?.startedAt !== startedAt && !hasCrashed(container, wasServing))) continue
      if (crash?.startedAt !== startedAt) {
        const { count = 0, firstAt = now, isLoop = false } = crash ?? {}
        const service = crash?.service ?? serviceOf(container, engine.containers, rules)
        const since = crash?.isLoop ? crash.since : this.#clocks.wallClock()
        crash = { service, startedAt, facts: {}, since, count: count + 1, firstAt, lastAt: now, isLoop }
        this.#crashes.set(id, crash)
      }
      // The event of the exit comes before Docker shows its time and cause.
      const cause = { exitCode: String(state.exitCode), ...(isOutOfMemory(state) && { outOfMemory: 'true' }) }
      crash.facts = { id, startedAt, ...cause }
      if (!crash.isLoop) crash.since = parseRfc3339(state.finishedAt ?? '') ?? crash.since
      const isRepeated = crash.count >= loopMin.crashes && now - crash.firstAt >= loopMin.time
      crash.isLoop = !staysDown(crash, container, now) && (crash.isLoop || isRepeated)
    }
  }

  /** Returns the notices of crashes, and forgets the crashes that are over. */
  notices(): Notice[] {
    if (this.#crashes.size === 0) return []
    const now = this.#lookedAt
    const { containers, unknown } = this.#engine
    const byId = new Map(containers.map((container) => [container.id, container]))
    return [...this.#crashes].flatMap(([id, crash]) => {
      const container = byId.get(id)
      if (container !== undefined && !isOver(crash, container, now)) return noticeOf(crash, container, now)
      if (!unknown.includes(id)) this.#crashes.delete(id)
      return []
    })
  }

  /**
   * A service that has instances again needs the crashed container no more, also when they are stopped some day.
   * @param fetchNames fetches the names of all services in the catalog
   */
  async dismissReplaced(fetchNames: () => Promise<string[]>): Promise<void> {
    const now = this.#clocks.clock()
    const settled = [...this.#crashes.values()].filter(
      ({ service, lastAt, runsSince }) =>
        service !== undefined && runsSince === undefined && now - lastAt > replacedAfter,
    )
    if (settled.length === 0) return
    const names = new Set((await fetchNames()).map((name) => name.toLowerCase()))
    for (const crash of settled) if (names.has(crash.service?.toLowerCase() ?? '')) crash.service = undefined
  }
}

function hasCrashed({ id, phase, state }: Container, wasServing: (id: string) => boolean): boolean {
  // Another container serves, and `docker rollcall` reports a successor that fails.
  if (phase === 'starting' || phase === 'stopping') return false
  if (orderlyCodes.includes(state.exitCode)) return false
  if (state.end !== undefined) return state.end === 'alone'
  return (
    state.restarting === true || (wasServing(id) && (isOutOfMemory(state) || !unclearCodes.includes(state.exitCode)))
  )
}

/** Docker also says so when the kernel has killed one process, and the container went on. */
const isOutOfMemory = ({ outOfMemory, exitCode }: Container['state']) => outOfMemory === true && exitCode === 137

function isOver(crash: Crash, { state, startedAt }: Container, now: Millis): boolean {
  if (!state.running) return state.end === 'stopped' || startedAt !== crash.startedAt
  crash.runsSince ??= now
  return now - crash.runsSince >= settledAfter
}

function staysDown({ lastAt }: Crash, { state }: Container, now: Millis): boolean {
  return !state.running && state.restarting !== true && now - lastAt >= reportAfter
}

function noticeOf(crash: Crash, container: Container, now: Millis): Notice[] {
  const { service, since, facts, isLoop } = crash
  const isDown = staysDown(crash, container, now)
  if (service === undefined || !(isDown || isLoop)) return []
  const kind = containerNotices[isDown ? 'crash' : 'crashLoop']
  return [{ kind, subject: container.name, service, reason: '', since, facts }]
}

/** The service name of the container's main port, as if it ran. It may have exited too soon for a registration. */
function serviceOf(container: Container, containers: readonly Container[], rules: ServiceRules): string | undefined {
  const { id, networks, requested = container.published } = container
  if (isJob({ ...container, published: requested }, containers)) return undefined
  const running: Container = {
    ...container,
    state: { running: true, paused: false, exitCode: 0 },
    health: undefined,
    published: requested,
    // Docker has taken its addresses back. Any one of the private network's range does.
    networks: networks.map((network) => ({ ...network, address: network.address || '10.210.0.2' })),
  }
  const all = containers.map((each) => (each === container ? running : each))
  const names = desiredServices(all, { ...rules, tags: '' }).decisions.flatMap(({ container: of, outcome }) =>
    of === id && 'service' in outcome ? outcome.service.Name : [],
  )
  return names.sort((one, other) => one.length - other.length)[0]
}

/** Whether the container is meant to end, although its image may expose a port. */
function isJob(container: Container, containers: readonly Container[]): boolean {
  const compose = composeServiceOf(container)
  if (compose === undefined) return container.published.length === 0 && container.hasRestartPolicy !== true
  const isAwaitedBy = (other: Container) =>
    composeServiceOf(other)?.project === compose.project &&
    `,${other.labels['com.docker.compose.depends_on']}`.includes(`,${compose.service}:service_completed_successfully`)
  return compose.isOneOff || containers.some(isAwaitedBy)
}
