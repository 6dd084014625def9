/**
 * Finds the servers that have stopped taking part in Raft's heartbeats, for `members/suspected-hosts.ts`.
 *
 * - The leader watches all other servers. It reports the silent servers to its followers when the list changes, and repeats the
 *   report while the list is not empty.
 * - A follower watches its leader, and believes the leader's last report for a limited time.
 * - Observers get the list of the server that they replicate from, with each poll (`rpc/replication-feed.ts`).
 *
 * A pause of this process is excluded from the measured silence.
 */
import { BadRequest } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Millis, NodeId, NodeName } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { Pools } from '../members/pools.ts'
import { serverExpectation } from '../rpc/frame-receiver.ts'
import { silenceReportTtl } from '../rpc/observer.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'

interface SilentServersOptions {
  io: Pick<Io, 'clock'>
  self: NodeId
  agent: Pick<AgentOptions, 'raft' | 'datacenter' | 'serversAreNamed'>
  rpc: Pick<RpcChannel, 'register' | 'request'>
  replica: Pick<Replica, 'status' | 'servers'>
  pools: Pick<Pools, 'members' | 'servers'>
}

interface SilenceReport {
  leader: NodeId
  silent: NodeId[]
}

/** The interval between two equal reports, and between two requests to a lost leader. Also the timeout of both. */
const repeatInterval: Millis = 1_000
/** A longer gap between two ticks is a pause of this process (`tick-schedule.ts`). */
const tickGapMax: Millis = 500

export class SilentServers {
  readonly #options: SilentServersOptions
  /** A server is silent after this time. The margin covers the heartbeats before and after a pause of one election timeout. */
  readonly #silenceMin: Millis
  /** When each watched server was last heard. */
  readonly #heardAt = new Map<NodeId, Millis>()
  readonly #subscribers: (() => void)[] = []
  #report: { silent: readonly NodeId[]; until: Millis } = { silent: [], until: 0 }
  #silent: readonly NodeId[] = []
  /** The leader at the last tick; '' for none. */
  #leader: NodeId | '' = ''
  #tickedAt: Millis = Number.NEGATIVE_INFINITY
  #repeatAt: Millis = 0
  /** The node names of the silent servers. A change replaces the array. */
  names: readonly NodeName[] = []

  constructor(options: SilentServersOptions) {
    const { agent, rpc, replica, io } = options
    this.#options = options
    this.#silenceMin = agent.raft.electionTimeoutMin + 3 * agent.raft.heartbeatInterval
    const expectServer = serverExpectation(agent)
    rpc.register('silent', (body, proof) => {
      expectServer(proof)
      const { leader, silent } = parseFields<SilenceReport>(body, { leader: 'string', silent: 'object' })
      if (!Array.isArray(silent)) throw new BadRequest('expected the silent servers as a list of node ids')
      if (replica.status.role === 'leader' || leader !== replica.status.leader) return false
      const now = io.clock.now()
      this.tick(now)
      this.#report = { silent, until: now + silenceReportTtl }
      this.tick(now)
      return true
    })
  }

  /** Calls `onChange` when `names` has changed. */
  subscribe(onChange: () => void): void {
    this.#subscribers.push(onChange)
  }

  tick(now: Millis): void {
    const { self, replica } = this.#options
    if (now - this.#tickedAt > tickGapMax) {
      for (const id of this.#heardAt.keys()) if (!this.#silent.includes(id)) this.#heardAt.set(id, now)
    }
    this.#tickedAt = now
    const { role, leader, lastContact, configuration } = replica.status
    if (leader !== this.#leader) this.#onLeaderChange(leader, now)
    if (role === 'leader') this.#watchFollowers(now)
    else if (leader !== '') this.#noteContact(leader, lastContact, now)

    const isSilent = (id: NodeId) =>
      now - (this.#heardAt.get(id) ?? now) >= this.#silenceMin ||
      (now < this.#report.until && id !== leader && this.#report.silent.includes(id))
    const silent = configuration.servers.map(({ id }) => id).filter((id) => id !== self && isSilent(id))
    const hasChanged = !isSameList(silent, this.#silent)
    if (!hasChanged && (silent.length === 0 || now < this.#repeatAt)) return
    this.#silent = silent
    this.#repeatAt = now + repeatInterval
    this.#updateNames()
    if (role === 'leader') this.#reportToFollowers()
    else if (leader === '') this.#askLostLeader()
  }

  /** Keeps the silent servers silent until the next leader has heard them, or has had time to report them. */
  #onLeaderChange(leader: NodeId | '', now: Millis): void {
    const { self } = this.#options
    const wasLeader = this.#leader === self
    this.#leader = leader
    this.#repeatAt = now
    if (leader === self) {
      for (const id of this.#silent) this.#heardAt.set(id, Number.NEGATIVE_INFINITY)
      this.#report = { silent: [], until: 0 }
    } else if (leader !== '' || wasLeader) {
      this.#report = { silent: this.#silent, until: now + silenceReportTtl }
      this.#heardAt.clear()
    }
  }

  #watchFollowers(now: Millis): void {
    const servers = this.#options.replica.servers()
    for (const { id, contact } of servers) this.#noteContact(id, contact ?? Number.POSITIVE_INFINITY, now)
    if (this.#heardAt.size === servers.length) return
    for (const watched of this.#heardAt.keys())
      if (!servers.some(({ id }) => id === watched)) this.#heardAt.delete(watched)
  }

  /** The silence of a server counts from the start of the watch at the earliest. */
  #noteContact(id: NodeId, age: Millis, now: Millis): void {
    this.#heardAt.set(id, Math.max(now - age, this.#heardAt.get(id) ?? now))
  }

  #updateNames(): void {
    // A server that was restarted as a client keeps its id, and stays in the configuration for a while.
    const members = this.#options.pools.members('lan').filter(({ tags }) => tags.role === 'consul')
    const names = members.filter(({ tags }) => this.#silent.includes(tags.id ?? '')).map(({ name }) => name)
    if (isSameList(names.sort(), this.names)) return
    this.names = names
    for (const notify of this.#subscribers) notify()
  }

  #reportToFollowers(): void {
    const { self, rpc, pools } = this.#options
    const report: SilenceReport = { leader: self, silent: [...this.#silent] }
    for (const { id, rpcAddress } of pools.servers()) {
      if (id === self || this.#silent.includes(id) || !this.#heardAt.has(id)) continue
      // A lost report is repeated, or the previous report expires.
      rpc.request(rpcAddress, 'silent', report, repeatInterval).catch(() => {})
    }
  }

  /** A leader that has lost its quorum sends no heartbeats, although its host is up. */
  #askLostLeader(): void {
    const { rpc, pools } = this.#options
    for (const { id, rpcAddress } of pools.servers()) {
      if (!this.#heardAt.has(id)) continue
      rpc.request(rpcAddress, 'status', {}, repeatInterval).then(
        () => this.#leader === '' && this.#heardAt.delete(id),
        () => {},
      )
    }
  }
}

function isSameList(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((each, at) => each === other[at])
}
