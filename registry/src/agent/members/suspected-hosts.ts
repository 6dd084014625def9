/**
 * The hosts that this agent suspects of having failed, seconds before the catalog marks them as failed. DNS prefers instances on
 * other hosts. The evidence comes from gossip and from Raft heartbeats (`servers/silent-servers.ts`).
 *
 * The set is local to this agent and is never stored. It has no effect on gossip, health checks, sessions or locks.
 */
import { Stopped } from '../../errors.ts'
import type { GossipEvent } from '../../gossip/gossip.ts'
import type { Clock, Log } from '../../io/io.ts'
import { type Index, type Member, type Millis, type NodeName, serfHealthId } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'
import type { SuspectsApi } from '../agent-api.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { Deadlines } from '../deadlines.ts'

interface SuspectedHostsOptions {
  clock: Clock
  log: Log
  /** The deadlines of blocking queries. */
  deadlines: Deadlines
  agent: Pick<AgentOptions, 'name' | 'avoidSuspectedHosts'>
  view: Pick<StoreView, 'nodeChecks'>
  member(name: NodeName): Member | undefined
  silentServers(): readonly NodeName[]
}

/**
 * How long a failed member stays suspected after the catalog has marked it. A client that watches both the catalog and this set
 * must see the failure first.
 */
const catalogOverlap: Millis = 2_000

export class SuspectedHosts implements SuspectsApi {
  readonly #options: SuspectedHostsOptions
  /** The members that gossip reported as suspect or failed, each with the time at which the catalog last had it as passing. */
  readonly #reported = new Map<NodeName, Millis>()
  readonly #waiters = new Set<() => void>()
  hosts: ReadonlySet<NodeName> = new Set()
  index: Index

  constructor(options: SuspectedHostsOptions) {
    this.#options = options
    // After a restart, the index must differ from the index that a client still has.
    this.index = Math.max(1, Math.floor(options.clock.wall()))
  }

  /** Takes an event of the LAN pool. The event takes effect at the next `update`. */
  onGossip(event: GossipEvent): void {
    const name = event.type === 'suspect' ? event.name : event.type === 'failed' ? event.member.name : undefined
    if (name !== undefined && !this.#reported.has(name)) this.#reported.set(name, Number.NEGATIVE_INFINITY)
  }

  /** Call it at each tick, and when the silent servers may have changed. */
  update(): void {
    const { agent, silentServers } = this.#options
    const silent = silentServers()
    if (silent.length + this.#reported.size + this.hosts.size === 0) return
    this.#dropSettledMembers()
    if (agent.avoidSuspectedHosts === false) return
    const names = new Set([...silent, ...this.#reported.keys()])
    names.delete(agent.name)
    if (names.size === this.hosts.size && [...names].every((name) => this.hosts.has(name))) return
    this.#logChanges(names)
    this.hosts = names
    this.index++
    for (const wake of [...this.#waiters]) wake()
  }

  waitForChange(wait: Millis, signal?: AbortSignal): Promise<void> {
    const { deadlines, clock } = this.#options
    if (deadlines.stopped) return Promise.reject(new Stopped())
    const subscribe = (onChange: () => void) => {
      this.#waiters.add(onChange)
      return () => this.#waiters.delete(onChange)
    }
    return deadlines.untilEvent(clock.now() + wait, subscribe, signal)
  }

  #logChanges(next: ReadonlySet<NodeName>): void {
    const { log } = this.#options
    for (const name of [...next].filter((each) => !this.hosts.has(each)))
      log('info', 'agent', `Suspecting ${name} of having failed; DNS prefers instances on other hosts`)
    for (const name of this.hosts) if (!next.has(name)) log('info', 'agent', `Stopped suspecting ${name}`)
  }

  /** Drops the members that are alive again, that have left, or whose failure is in the catalog. */
  #dropSettledMembers(): void {
    const { clock, view, member } = this.#options
    const now = clock.now()
    for (const [name, passingAt] of this.#reported) {
      const status = member(name)?.status
      const isPassing = view
        .nodeChecks(name)
        .value.some((check) => check.id === serfHealthId && check.status === 'passing')
      if (status !== 'suspect' && status !== 'failed') this.#reported.delete(name)
      else if (isPassing) this.#reported.set(name, now)
      else if (status === 'failed' && now - passingAt >= catalogOverlap) this.#reported.delete(name)
    }
  }
}
