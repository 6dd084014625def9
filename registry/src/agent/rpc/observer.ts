/**
 * An observer replicates the log to an agent that is not a server.
 *
 * Problem: every agent answers reads and DNS from a store of its own, but only a few servers may take part in Raft. With each
 * agent in the Raft configuration, every start and stop of a host would be a membership change.
 *
 * Idea: the agent reads the committed log from one server, its source, and applies it to its store. Servers do not know their
 * observers; `replication-feed.ts` is their side.
 *
 * How it works:
 *  1. Poll the source for entries after the last applied index. It replies when there are new ones, or after 300 ms.
 *  2. Apply the entries in short time slices, wake the reads that wait for their index, and poll again. Under constant writes
 *     polls are limited to about one a tick, so that entries come in batches.
 *  3. When the source has dropped those entries from its log, fetch a snapshot from it (`state-transfer.ts`) and continue.
 *  4. When the source is silent for 600 ms, poll another server as well (a hedged request). The first to reply is the new
 *     source. Every few minutes a source is chosen at random, which spreads observers over servers that came back.
 *
 * Promises: the store holds committed entries only, each applied once and in order. It may be behind the leader; `lastContact`
 * tells by how much. Entries of another cluster are not applied, unless all known servers belong to that one.
 */
import { Refused, Stopped } from '../../errors.ts'
import { type FormatVersion, newestFormat } from '../../format-versions.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import { TimeSlice } from '../../io/time-slice.ts'
import type { Address, Index, Millis, NodeId, NodeName, Term } from '../../model.ts'
import type { DefaultPolicy } from '../acl/access-control.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Replication } from './replication.ts'
import type { RpcChannel } from './rpc-channel.ts'

/** Asks for the committed entries after (index, term). Waits up to `wait` for an entry, or for another leader than `leader`. */
export interface FollowRequest {
  cluster: string
  index: Index
  term: Term
  leader: NodeId | ''
  wait: Millis
  /** The highest level that the observer knows; absent: 1. */
  level?: FormatVersion
}

/** `entries` undefined: the server's log does not continue from there; fetch a snapshot. */
export interface FollowReply {
  cluster: string
  leader: NodeId | ''
  leaderAddress: string
  peers: string[]
  lastContact: Millis
  entries: { index: Index; term: Term; data: Uint8Array | undefined }[] | undefined
  /** The default policy of the server's access control; absent: it has none. */
  accessPolicy?: DefaultPolicy
  /** The servers that have stopped taking part in Raft's heartbeats (`servers/silent-servers.ts`); absent: none. */
  silent?: readonly NodeName[]
}

/** Asks for the next chunk of a snapshot. `token` identifies the transfer; 0 starts one. */
export interface StateRequest {
  token: number
  /** The highest level that the observer knows; absent: 1. */
  level?: FormatVersion
}
export interface StateReply {
  token: number
  index: Index
  term: Term
  cluster: string
  chunk: Uint8Array | undefined
}

interface ObserverOptions {
  io: Io
  deadlines: Deadlines
  rpc: RpcChannel
  /** Servers that gossip believes alive. */
  servers: () => Address[]
  /** The highest level that `apply` knows. Default: the highest that this build knows. */
  level?: FormatVersion | undefined
  apply(index: Index, data: Uint8Array): void
  /** Restores a snapshot chunk by chunk; `finish` replaces the store. Both throw Corrupt for an invalid snapshot. */
  beginRestore(): { add(chunk: Uint8Array): void; finish(): void }
}

/** How long an agent believes a list of silent servers that is not repeated. */
export const silenceReportTtl: Millis = 3_000
/** The wait time of a poll: a server without new entries replies after this, and up to one tick. */
const pollWait: Millis = 300
/** After this time without a reply, another server is polled as well. */
const hedgeDelay: Millis = 600
/** The first timeout of a poll. It doubles with each failure, since the network may be slow. */
const pollTimeoutMin: Millis = 1_500
const pollTimeoutMax: Millis = 6_000
const retryPause: Millis = 500
/** The shortest random lifetime of a source. Replacing it gives servers that came back their share of observers. */
const sourceTtlMin: Millis = 120_000
const sourceTtlMax: Millis = 240_000
/**
 * Rate limit (token bucket) for polls that follow a reply with entries at once. Beyond it a poll waits for the next tick, unless
 * a request here waits for an index. Without the limit, every write would cost the source one message per observer.
 */
const pollCreditsMax = 20
const pollCreditsPerSecond = 5
/** Entries are applied in time slices of this length; the clock is read once per `clockCheckEntries`. */
const sliceLength: Millis = 5
const clockCheckEntries = 32

export class Observer implements Replication {
  readonly #options: ObserverOptions
  readonly #subscribers = new Set<() => void>()
  readonly #waiters = new Set<{ index: Index; resolve(): void }>()
  applied: Index = 0
  term: Term = 0
  cluster = ''
  readonly isLeader = false
  leader: NodeId | '' = ''
  leaderAddress: Address | undefined
  peers: string[] = []
  /** The servers' default policy, which binds this agent's clients, too: it has a copy of everything. Undefined: no ACLs. */
  accessPolicy: DefaultPolicy | undefined
  /** When this store was last known to be as new as the leader's. A source without a leader may be far behind. */
  #leaderContactAt: Millis = Number.NEGATIVE_INFINITY
  #silenceReport: { names: readonly NodeName[]; until: Millis } | undefined
  /** The server that replied last. */
  #source: Address | undefined
  /** The last source that was dropped; it is polled after the others. */
  #lastFailed = ''
  #sourceExpiresAt: Millis = 0
  #pollTimeout = pollTimeoutMin
  #pollCredits = pollCreditsMax
  #creditsAt: Millis = 0
  /** Ends the pause between two polls. */
  #endPause = () => {}
  /** Servers that replied for another cluster since the last reply of our own. */
  readonly #foreignServers = new Set<string>()
  readonly #throttle: LogThrottle
  #stopped = false

  constructor(options: ObserverOptions) {
    this.#options = options
    this.#throttle = new LogThrottle(options.io.log)
  }

  get lastContact(): Millis {
    return this.#options.io.clock.now() - this.#leaderContactAt
  }

  /** The silent servers according to the source's last reply. */
  get silentServers(): readonly NodeName[] {
    const report = this.#silenceReport
    return report !== undefined && this.#options.io.clock.now() < report.until ? report.names : []
  }

  /** The level that requests state for this agent. */
  get #formats(): Pick<FollowRequest, 'level'> {
    return { level: this.#options.level ?? newestFormat }
  }

  waitApplied(index: Index): Promise<void> {
    if (this.#stopped) return Promise.reject(new Stopped())
    if (this.applied >= index) return Promise.resolve()
    return new Promise((resolve) => {
      this.#waiters.add({ index, resolve })
      this.#endPause()
    })
  }

  subscribe(onChange: () => void): () => void {
    this.#subscribers.add(onChange)
    return () => {
      this.#subscribers.delete(onChange)
    }
  }

  /** Replicates until `stop`. */
  async run(): Promise<void> {
    const { io, deadlines } = this.#options
    while (!this.#stopped) {
      try {
        await this.#pollAndApply()
      } catch (error) {
        if (this.#stopped) return
        this.#pollTimeout = Math.min(this.#pollTimeout * 2, pollTimeoutMax)
        this.#dropSource()
        this.#updateLeader({ leader: '', leaderAddress: '', peers: this.peers, lastContact: Number.POSITIVE_INFINITY })
        const { message } = error as Error
        // Only an operator can help.
        if (error instanceof Refused) this.#throttle.warn(message, io.clock.now(), 'agent', message)
        else io.log('debug', 'agent', `could not replicate from a server: ${message}`)
        await deadlines.until(io.clock.now() + retryPause * (0.5 + io.random.fraction()))
      }
    }
  }

  stop(): void {
    this.#stopped = true
    this.#wakeWaiters(Number.POSITIVE_INFINITY)
  }

  async #pollAndApply(): Promise<void> {
    const { server, reply } = await this.#poll()
    if (this.#stopped) return
    if (this.#source !== server) this.#useSource(server)
    // Set before the first entry can be read here.
    this.accessPolicy = reply.accessPolicy
    if (reply.entries === undefined) await this.#restoreState(server)
    else {
      this.cluster = reply.cluster
      await this.#apply(reply.entries)
    }
    if (this.#stopped) return
    this.#pollTimeout = pollTimeoutMin
    this.#foreignServers.clear()
    const names = reply.silent
    this.#silenceReport = Array.isArray(names)
      ? { names, until: this.#options.io.clock.now() + silenceReportTtl }
      : undefined
    this.#updateLeader(reply)
    // A source without a leader may be partitioned; another server may not be.
    if (reply.leader === '') this.#dropSource()
    // Pause even after a snapshot: if the log does not continue from it either, this would fetch snapshots in a busy loop.
    if (reply.entries === undefined) await this.#nextTick()
    else if (reply.entries.length > 0) await this.#pauseBetweenPolls()
  }

  /**
   * The first reply. Polls the source; when it fails or stays silent, the next candidate as well, and so on. A late reply still
   * counts if it is the first. @throws the last error when all have failed
   */
  #poll(): Promise<{ server: Address; reply: FollowReply }> {
    const { io, deadlines, rpc } = this.#options
    const { cluster, applied: index, leader } = this
    const request: FollowRequest = { cluster, index, term: this.term, leader, wait: pollWait, ...this.#formats }
    const candidates = this.#candidates()
    return new Promise((resolve, reject) => {
      let pending = 0
      let settled = false
      let cancelHedge = () => {}
      let failure = new Error('no known servers')
      const pollNext = () => {
        cancelHedge()
        const server = settled ? undefined : candidates.next().value
        if (server !== undefined) poll(server)
        else if (pending === 0 && !settled) reject(failure)
      }
      const poll = (server: Address) => {
        pending++
        cancelHedge = deadlines.at(io.clock.now() + hedgeDelay, pollNext)
        rpc.request(server, 'follow', request, this.#pollTimeout).then(
          (answer) => {
            const reply = answer as FollowReply
            if (settled) return
            if (cluster === '' || reply.cluster === cluster || this.#isClusterReplaced(server)) {
              settled = true
              cancelHedge()
              resolve({ server, reply })
            } else
              failed(
                new Error(
                  `${addressText(server)} belongs to cluster ${reply.cluster}, but this agent belongs to cluster ${cluster}`,
                ),
              )
          },
          (error: Error) => failed(error),
        )
      }
      const failed = (error: Error) => {
        pending--
        failure = error
        pollNext()
      }
      pollNext()
    })
  }

  /** Servers in the order to poll them: the source, then the others at random; last the source just dropped and foreign ones. */
  *#candidates(): Generator<Address, undefined> {
    const { io, servers } = this.#options
    if (this.#source !== undefined && io.clock.now() >= this.#sourceExpiresAt) this.#source = undefined
    const current = this.#source === undefined ? '' : addressText(this.#source)
    // The source usually replies, so the others are listed only when they are needed.
    if (this.#source !== undefined) yield this.#source
    const others = io.random.shuffle(servers().filter((server) => addressText(server) !== current))
    const penalty = (server: Address) => {
      const text = addressText(server)
      return Number(this.#foreignServers.has(text)) * 2 + Number(text === this.#lastFailed)
    }
    others.sort((a, b) => penalty(a) - penalty(b))
    yield* others
  }

  #useSource(server: Address): void {
    const { io } = this.#options
    this.#source = server
    this.#sourceExpiresAt = io.clock.now() + sourceTtlMin + io.random.fraction() * (sourceTtlMax - sourceTtlMin)
    io.log('debug', 'agent', `replicating from ${addressText(server)}`)
  }

  #dropSource(): void {
    if (this.#source !== undefined) this.#lastFailed = addressText(this.#source)
    this.#source = undefined
  }

  /**
   * Replies of a foreign server are ignored: a second cluster may have been bootstrapped by mistake. But when all known servers
   * belong to another cluster, it has replaced ours.
   */
  #isClusterReplaced(server: Address): boolean {
    this.#foreignServers.add(addressText(server))
    return this.#options.servers().every((each) => this.#foreignServers.has(addressText(each)))
  }

  /** Applies entries in time slices, so that client requests and gossip are handled in between. */
  async #apply(entries: NonNullable<FollowReply['entries']>): Promise<void> {
    const { io } = this.#options
    const slice = new TimeSlice(io, sliceLength)
    for (const [at, { index, term, data }] of entries.entries()) {
      if (at > 0 && at % clockCheckEntries === 0 && slice.isOver) {
        this.#wakeWaiters(this.applied)
        await slice.yield()
        if (this.#stopped) return
      }
      if (index !== this.applied + 1)
        throw new Error(`received entry ${index} out of order, after entry ${this.applied}`)
      if (data !== undefined) {
        try {
          this.#options.apply(index, data)
        } catch (error) {
          // As on a server: a store that cannot apply the log must not answer reads.
          io.halt(error as Error)
          throw error
        }
      }
      this.applied = index
      this.term = term
    }
  }

  async #restoreState(server: Address): Promise<void> {
    const restoring = this.#options.beginRestore()
    let token = 0
    for (;;) {
      const request: StateRequest = { token, ...this.#formats }
      const reply = (await this.#options.rpc.request(server, 'state', request, this.#pollTimeout)) as StateReply
      if (this.#stopped) return
      if (reply.chunk === undefined) {
        restoring.finish()
        // The history was replaced: an index of the old one will never be applied, so wake all that wait.
        if (reply.index < this.applied || reply.cluster !== this.cluster) {
          this.#wakeWaiters(Number.POSITIVE_INFINITY)
          this.#leaderContactAt = Number.NEGATIVE_INFINITY
        }
        this.applied = reply.index
        this.term = reply.term
        this.cluster = reply.cluster
        return
      }
      restoring.add(reply.chunk)
      token = reply.token
    }
  }

  /** Resolves at once within the rate limit, or while a request waits for an index; otherwise at the next tick. */
  #pauseBetweenPolls(): Promise<void> {
    const now = this.#options.io.clock.now()
    this.#pollCredits = Math.min(
      pollCreditsMax,
      this.#pollCredits + ((now - this.#creditsAt) / 1000) * pollCreditsPerSecond,
    )
    this.#creditsAt = now
    if (this.#waiters.size > 0) return Promise.resolve()
    if (this.#pollCredits >= 1) {
      this.#pollCredits--
      return Promise.resolve()
    }
    return this.#nextTick()
  }

  /** Resolves earlier when a request begins to wait for an index. */
  #nextTick(): Promise<void> {
    const { io, deadlines } = this.#options
    return new Promise((resolve) => {
      const done = () => {
        cancel()
        this.#endPause = () => {}
        resolve()
      }
      const cancel = deadlines.at(io.clock.now() + 1, done)
      this.#endPause = done
    })
  }

  #updateLeader(reply: Pick<FollowReply, 'leader' | 'leaderAddress' | 'peers' | 'lastContact'>): void {
    this.leader = reply.leader
    this.leaderAddress = reply.leaderAddress === '' ? undefined : parseAddress(reply.leaderAddress)
    this.peers = reply.peers
    this.#leaderContactAt = Math.max(this.#leaderContactAt, this.#options.io.clock.now() - reply.lastContact)
    this.#wakeWaiters(this.applied)
    for (const notify of [...this.#subscribers]) notify()
  }

  /** Resolves the waits for indexes up to `applied`. */
  #wakeWaiters(applied: Index): void {
    for (const waiter of [...this.#waiters]) {
      if (waiter.index > applied) continue
      this.#waiters.delete(waiter)
      waiter.resolve()
    }
  }
}
