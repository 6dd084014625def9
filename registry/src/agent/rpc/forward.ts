/**
 * Forwards writes and consistent reads to the leader, from whichever agent received them.
 *
 * Problem: only the leader can append to the log, and only the leader knows how far it is committed. But clients talk to the
 * agent on their own host, and the leader may change, or its reply get lost, while a request is under way.
 *
 * Idea: retry until the hold timeout (`rpc_hold_timeout`, 7 s), and make retries safe. Reads are idempotent. A write carries
 * the id of this agent's process and a sequence number; the store applies each number once (`store/write-deduplication.ts`).
 *
 * How a write goes: `write` numbers it → the leader proposes it (`proposeAsLeader`), here or through the RPC method `write` →
 * the reply brings its index and result → `write` waits, for a second at most, until this node's store has applied that index,
 * so that the client can read its own write here.
 *
 * How a read goes: `waitUntilFresh` asks the leader for its commit index, the read index (Raft thesis §6.4) → it waits until
 * this store has applied it → the read is answered from this store. Reads that arrive during a round share the next one, since
 * the running round may have begun before an entry that they must see.
 *
 * Promises: a write is applied at most once. NoLeader means that it was certainly not applied; LeadershipLost that it may have
 * been. Nothing is written below `minimumFormat`, where the state would drop parts of a command: writes wait until the leader has
 * raised the level.
 */
import {
  BadRequest,
  Busy,
  LeadershipLost,
  NoLeader,
  NotLeader,
  Refused,
  Stopped,
  TooLarge,
  Unanswered,
  Unreachable,
} from '../../errors.ts'
import { minimumFormat } from '../../format-versions.ts'
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { codeText, hasCode } from '../../lib/message-codes.ts'
import type { Address, Index, Millis } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import {
  asDecoded,
  type Command,
  dated,
  decodeCommand,
  encodeCommand,
  type LoggedCommand,
  type Result,
} from '../../store/command.ts'
import { readResult } from '../../store/kv/value-encoding.ts'
import type { StoreView } from '../../store/view.ts'
import type { WriteId } from '../../store/write-deduplication.ts'
import type { WriteResult } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { CommandTimings } from '../metrics/command-timings.ts'
import type { Replication } from './replication.ts'
import type { RpcChannel } from './rpc-channel.ts'

/** Requests to the leader. `cluster` guards against a server of another cluster at a reused address. */
export interface WriteRequest {
  cluster: string
  data: Uint8Array
  /** The sign-in key of the requesting token; absent for the anonymous one. */
  tokenKey?: string
}
export interface WriteReply {
  index: Index
  result: Result
}
export interface ReadRequest {
  cluster: string
  consistent: boolean
}
export interface ReadReply {
  index: Index
}

interface ForwardOptions {
  io: Io
  deadlines: Deadlines
  rpc: RpcChannel
  store: Pick<StoreView, 'level'>
  replication: Replication
  replica: Replica | undefined
  /** Whether the token with this key may write the command; '' for the anonymous one. @throws PermissionDenied, AclNotFound */
  authorize: (command: Command, tokenKey: string) => void
  /** How long to wait for a leader. Consul's `rpc_hold_timeout`: 7 s. */
  holdTimeout: Millis
  /** Why other agents do not let this one join; undefined: none refuses it. */
  refusal?: () => string | undefined
}

/** How long a committed write waits at most until this node's store has applied it. */
const applyTimeout: Millis = 1_000
const retryPause: Millis = 100
/** How long requests are still retried when this agent is about to stop. */
const lastRetries: Millis = 500
/** The timeout of one attempt. Then the request is sent again: the connection may be dead, or the reply lost. */
const attemptTimeout: Millis = 2_000
/** The size limit of a command: far above what HTTP accepts, far below the longest frame, which carries it to followers. */
const commandBytesMax = 4 * 1024 * 1024

export class Forward {
  readonly #options: ForwardOptions
  readonly commandTimings = new CommandTimings()
  /** The running request for a read index, and the next one, which later callers share; keyed by `consistent`. */
  readonly #rounds = new Map<boolean, { running: Promise<Index>; next: Promise<Index> | undefined }>()

  /** Identifies this process in the numbers of its writes. */
  readonly #origin: string
  #sequence = 0
  #retriesEndAt: Millis = Number.POSITIVE_INFINITY
  /** The sequence numbers of pending writes, oldest first. */
  readonly #pendingWrites = new Set<number>()

  constructor(options: ForwardOptions) {
    this.#options = options
    this.#origin = options.io.random.uuid().slice(0, 18)
    let before = options.replication.leaderAddress
    options.replication.subscribe(() => {
      const now = options.replication.leaderAddress
      if (before !== undefined && (before.host !== now?.host || before.port !== now.port)) {
        options.rpc.abandonLeader(before, 'the leader changed while the request was in progress')
      }
      before = now
    })
  }

  /**
   * Resolves when the command is committed. @throws Refused when the store rejects it, LeadershipLost when the outcome
   * is unknown; as `proposeAsLeader`
   * @param tokenKey the key of the requesting token, whose permissions the leader checks
   */
  async write(command: Command, tokenKey = ''): Promise<WriteResult> {
    const { replication, io } = this.#options
    if (this.#options.store.level < minimumFormat) await this.#expectMinimumFormat()
    const sequence = ++this.#sequence
    this.#pendingWrites.add(sequence)
    let written: WriteReply
    try {
      const now = dated(command, io.clock.wall())
      written = await this.#retryUntilDeadline(() => this.#writeOnce(now, sequence, tokenKey))
    } finally {
      this.#pendingWrites.delete(sequence)
    }
    const { index, result } = written
    if ('error' in result) throw new Refused(result.error)
    if (replication.applied < index) await this.#waitApplied(index, io.clock.now() + applyTimeout)
    return { ...result, index }
  }

  /**
   * Resolves when this node's store has applied everything that was committed before the call.
   * @param consistent confirm the leader by a quorum; otherwise its lease suffices
   */
  async waitUntilFresh(consistent: boolean): Promise<void> {
    const { replication, io, holdTimeout } = this.#options
    if (!consistent && this.isFresh()) return
    const until = io.clock.now() + holdTimeout
    const index = await this.#withDeadline(this.#sharedReadIndex(consistent), until)
    if (replication.applied < index && !(await this.#waitApplied(index, until))) {
      const behind = `this agent is at index ${replication.applied} and did not catch up to index ${index} within ${holdTimeout} ms`
      throw new NoLeader(`${behind}; try again, use another agent, or add ?stale to read this agent's local data`)
    }
  }

  /** Whether this node is the leader, holds its lease, and has applied all committed entries: a read need not wait. */
  isFresh(): boolean {
    const { replication, replica } = this.#options
    const leased = replication.isLeader ? replica?.leaseIndex() : undefined
    return leased !== undefined && replication.applied >= leased
  }

  /**
   * Sends an idempotent request to the leader, or calls `lead` when this node is the leader. Either may happen more than once.
   * @throws NoLeader when no leader answered in time
   */
  requestLeader(method: string, request: unknown, lead: () => Promise<unknown>): Promise<unknown> {
    return this.#retryUntilDeadline(() =>
      this.#options.replication.isLeader ? lead() : this.#requestIdempotent(method, request),
    )
  }

  /**
   * Like `requestLeader`, for an idempotent request whose answer must not get lost, such as the first token. After a timeout, the next
   * attempt waits for the rest of the hold timeout: a slow leader would miss every short one. @throws as `write`
   */
  requestChange(method: string, request: unknown, lead: () => Promise<unknown>): Promise<unknown> {
    const { io, replication, holdTimeout } = this.#options
    const began = io.clock.now()
    return this.#retryUntilDeadline(() => {
      if (replication.isLeader) return lead()
      const waited = io.clock.now() - began
      const timeout = waited < attemptTimeout ? attemptTimeout : Math.max(attemptTimeout, holdTimeout - waited)
      return this.#request(method, request, timeout).catch((error) => this.#throwExplained(error))
    })
  }

  /**
   * Like `requestChange`, for a request `{ command }` whose command the leader proposes as its own. The command is numbered like a
   * write, and so applied at most once. @throws as `write`
   */
  async requestProposal<C extends Command>(
    method: string,
    command: C,
    lead: (command: C) => Promise<unknown>,
  ): Promise<unknown> {
    const sequence = ++this.#sequence
    this.#pendingWrites.add(sequence)
    try {
      const numbered = { ...command, from: this.#writeId(sequence) }
      return await this.requestChange(method, { command: numbered }, () => lead(numbered))
    } finally {
      this.#pendingWrites.delete(sequence)
    }
  }

  /**
   * As the leader: appends a command of this agent or of another one to the log. An invalid command must not get into
   * the log: every server would halt when it applies it, and again at each start.
   * @param asked `command`: `data` decoded, if the caller has it; `tokenKey`: the key of the client's token, undefined
   * for a duty of the leader itself
   * @throws BadRequest, Refused, TooLarge, NotLeader, PermissionDenied, AclNotFound; see `Replica.propose`
   */
  async proposeAsLeader(
    data: Uint8Array,
    asked: { command?: LoggedCommand | undefined; tokenKey?: string } = {},
  ): Promise<WriteReply> {
    const { replica, replication, store, authorize, holdTimeout } = this.#options
    if (replica === undefined || replica.status.role !== 'leader') throw new NotLeader()
    if (data.length > commandBytesMax) {
      throw new TooLarge(`the write is too large: ${data.length} bytes, but the limit is ${commandBytesMax}`)
    }
    const decoded = asked.command ?? decodeCommand(data)
    if (store.level < minimumFormat && decoded.type !== 'level.set') {
      // The sender may try again: the command is not in the log.
      if (!(await this.#awaitMinimumFormat(holdTimeout))) throw new NotLeader()
    }
    if (asked.tokenKey !== undefined) {
      try {
        authorize(decoded, asked.tokenKey)
      } catch {
        // A new leader may not have applied the last changes that its predecessor confirmed.
        const index = await this.readIndexAsLeader(false)
        if (replication.applied < index) await replication.waitApplied(index)
        authorize(decoded, asked.tokenKey)
      }
    }
    const startedAt = this.#options.io.clock.now()
    const { index, result } = await replica.propose(data, decoded)
    this.commandTimings.add(decoded.type, this.#options.io.clock.now() - startedAt)
    return { index, result: result as Result }
  }

  /** As the leader: `proposeAsLeader` for a command of its own. */
  proposeOwn(command: Command): Promise<WriteReply> {
    return this.proposeAsLeader(encodeCommand(dated(command, this.#options.io.clock.wall())))
  }

  /** As the leader: `proposeAsLeader` for another agent. */
  proposeForwarded({ data, tokenKey = '' }: Omit<WriteRequest, 'cluster'>): Promise<WriteReply> {
    return this.proposeAsLeader(data, { tokenKey })
  }

  /** As the leader: the commit index, valid under the lease or confirmed by a quorum. @throws NotLeader */
  async readIndexAsLeader(consistent: boolean): Promise<Index> {
    const { replica } = this.#options
    if (replica === undefined || replica.status.role !== 'leader') throw new NotLeader()
    const leased = consistent ? undefined : replica.leaseIndex()
    return leased ?? (await replica.readIndex())
  }

  /** This agent is about to stop: requests without a leader fail soon, while their clients can still be answered. */
  endRetries(): void {
    this.#retriesEndAt = this.#options.io.clock.now() + lastRetries
  }

  /** Checks the cluster that a request of another agent names. @throws BadRequest */
  expectCluster(cluster: string): void {
    const ours = this.#options.replication.cluster
    if (cluster !== '' && ours !== '' && cluster !== ours) {
      throw new BadRequest(`this agent belongs to cluster ${ours}, but the request is for cluster ${cluster}`)
    }
  }

  #sharedReadIndex(consistent: boolean): Promise<Index> {
    const rounds = this.#rounds.get(consistent)
    const start = () => this.#retryUntilDeadline(() => this.#readOnce(consistent))
    if (rounds === undefined) {
      const running = start()
      this.#rounds.set(consistent, { running, next: undefined })
      void running.catch(() => undefined).finally(() => this.#startNextRound(consistent, running))
      return running
    }
    // The running request may have got its index before this caller's last write: share the next one.
    rounds.next ??= rounds.running.catch(() => undefined).then(start)
    return rounds.next
  }

  #startNextRound(consistent: boolean, ended: Promise<Index>): void {
    const rounds = this.#rounds.get(consistent)
    if (rounds?.running !== ended) return
    const { next } = rounds
    if (next === undefined) {
      this.#rounds.delete(consistent)
      return
    }
    this.#rounds.set(consistent, { running: next, next: undefined })
    void next.catch(() => undefined).finally(() => this.#startNextRound(consistent, next))
  }

  /** The sender checks the level, too: a leader of release 0.9.0 accepts writes at any level. @throws NoLeader, Refused */
  async #expectMinimumFormat(): Promise<void> {
    const { store, holdTimeout } = this.#options
    await this.waitUntilFresh(false)
    if (await this.#awaitMinimumFormat(holdTimeout)) return
    const reason = `writes need data format level ${minimumFormat}, but the cluster is at level ${store.level}`
    throw new Refused(
      `${reason}; run "registry operator levels" to see what prevents raising it ${codeText('format-level')}`,
    )
  }

  /** Resolves to false when the store is still below `minimumFormat` after the timeout. */
  async #awaitMinimumFormat(timeout: Millis): Promise<boolean> {
    const { store, replication, io } = this.#options
    const until = io.clock.now() + timeout
    while (store.level < minimumFormat) {
      if (!(await this.#waitApplied(replication.applied + 1, until))) return false
    }
    return true
  }

  #writeId(sequence: number): WriteId {
    const [oldest = sequence] = this.#pendingWrites
    return [this.#origin, sequence, oldest - 1]
  }

  async #writeOnce(command: Command, sequence: number, tokenKey: string): Promise<WriteReply> {
    const { replication } = this.#options
    const numbered: LoggedCommand = { ...command, from: this.#writeId(sequence) }
    const data = encodeCommand(numbered)
    if (replication.isLeader) return this.proposeAsLeader(data, { command: asDecoded(numbered), tokenKey })
    const request: WriteRequest = { cluster: replication.cluster, data, ...(tokenKey !== '' && { tokenKey }) }
    const { index, result } = (await this.#request('write', request)) as WriteReply
    return { index, result: readResult(result) }
  }

  async #readOnce(consistent: boolean): Promise<Index> {
    const { replication } = this.#options
    if (replication.isLeader) return this.readIndexAsLeader(consistent)
    const request: ReadRequest = { cluster: replication.cluster, consistent }
    return ((await this.#requestIdempotent('read', request)) as ReadReply).index
  }

  /** An unknown outcome counts as NotLeader, since the request can be repeated safely. */
  async #requestIdempotent(method: string, request: unknown): Promise<unknown> {
    try {
      return await this.#request(method, request)
    } catch (error) {
      if (error instanceof Unanswered || error instanceof LeadershipLost || error instanceof Stopped)
        throw new NotLeader()
      this.#throwExplained(error)
    }
  }

  #throwExplained(error: unknown): never {
    if (!(error instanceof BadRequest && hasCode(error.message, 'unknown-request'))) throw error
    const { leaderAddress } = this.#options.replication
    const where = leaderAddress === undefined ? '' : ` at ${addressText(leaderAddress)}`
    throw new Refused(`the leader${where} does not support this operation; upgrade the leader first`)
  }

  #request(method: string, request: unknown, timeout: Millis = attemptTimeout): Promise<unknown> {
    const { replication, rpc, holdTimeout } = this.#options
    const leader: Address | undefined = replication.leaderAddress
    if (leader === undefined) return Promise.reject(new NotLeader())
    return rpc.requestLeader(leader, method, request, Math.min(timeout, holdTimeout))
  }

  /** Repeats `act`, which must be idempotent, until it succeeds, fails for good, or the hold timeout is over. */
  async #retryUntilDeadline<T>(act: () => Promise<T>): Promise<T> {
    const { io, deadlines, holdTimeout } = this.#options
    const until = io.clock.now() + holdTimeout
    /** Set once an attempt may have been applied. */
    let unknown: Error | undefined
    for (;;) {
      const isStopping = deadlines.stopped || io.clock.now() >= this.#retriesEndAt
      if (isStopping && unknown === undefined) throw new Stopped()
      if (isStopping) throw outcomeUnknown('this agent is stopping', unknown)
      const asked = this.#leaderText()
      try {
        return await act()
      } catch (caught) {
        const error = caught as Error
        if (error instanceof Unanswered || error instanceof LeadershipLost || error instanceof Stopped) unknown = error
        else if (!(error instanceof NotLeader || error instanceof Unreachable)) {
          // A refusal by the new leader says nothing about the copy that the former leader received.
          const isRefusal = error instanceof Refused || error instanceof Busy
          throw unknown !== undefined && isRefusal ? outcomeUnknown(error.message, unknown) : error
        }
        if (io.clock.now() >= until) {
          throw unknown === undefined ? this.#noLeader({ cause: error }) : outcomeUnknown(unknown.message, unknown)
        }
        await this.#waitForLeader(asked, io.clock.now() + retryPause)
      }
    }
  }

  #noLeader(options?: ErrorOptions): NoLeader {
    const refusal = this.#options.refusal?.()
    return new NoLeader(refusal && `No cluster leader: ${refusal}`, options)
  }

  /** The leader as text; '' while none is known. */
  #leaderText(): string {
    const { leaderAddress } = this.#options.replication
    return leaderAddress === undefined ? '' : addressText(leaderAddress)
  }

  /** Resolves when another leader than `asked` is known, or at `until`. */
  #waitForLeader(asked: string, until: Millis): Promise<void> {
    const isKnown = () => ![asked, ''].includes(this.#leaderText())
    if (isKnown()) return Promise.resolve()
    const { replication, deadlines } = this.#options
    return deadlines.untilEvent(until, (onEvent) => replication.subscribe(() => isKnown() && onEvent()))
  }

  /** A shared request has the deadline of its first caller, or starts after the running one: each caller needs its own. */
  #withDeadline<T>(act: Promise<T>, until: Millis): Promise<T> {
    return new Promise((resolve, reject) => {
      const { deadlines } = this.#options
      const expire = () => reject(deadlines.stopped ? new Stopped() : this.#noLeader())
      const cancel = deadlines.at(until + 2 * retryPause, expire)
      act.then(resolve, reject).finally(cancel)
    })
  }

  /** Resolves to false when the store has not applied `index` by `until`. */
  #waitApplied(index: Index, until: Millis): Promise<boolean> {
    const { replication, deadlines } = this.#options
    return new Promise((resolve, reject) => {
      const cancel = deadlines.at(until, () => resolve(false))
      replication.waitApplied(index).then(
        () => {
          cancel()
          resolve(true)
        },
        (error: Error) => {
          cancel()
          reject(error)
        },
      )
    })
  }
}

function outcomeUnknown(reason: string, cause: Error | undefined): LeadershipLost {
  const message = `the write may or may not have been applied: ${reason}; check the result before you retry`
  return new LeadershipLost(message, { cause })
}
