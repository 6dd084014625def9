/**
 * The server's side of log replication to observers (`observer.ts`): long polls for the next committed entries. New entries
 * wake all polls once per turn of the event loop, however many entries there are, and observers at the same index share one
 * packed reply. Sends committed entries only, without secrets, and none to an observer whose log has another history.
 */
import { Busy, NoLeader, Refused, Stopped } from '../../errors.ts'
import { type FormatVersion, firstFormat } from '../../format-versions.ts'
import { inBatches } from '../../io/batches.ts'
import type { Io } from '../../io/io.ts'
import type { Index, Millis, NodeId, NodeName } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import { canHaveSecrets, commandWithoutSecrets } from '../../store/secrets.ts'
import type { StoreView } from '../../store/view.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Forward } from './forward.ts'
import type { FollowReply, FollowRequest } from './observer.ts'
import type { Replication } from './replication.ts'
import type { PackedReply, RpcChannel } from './rpc-channel.ts'

export interface ReplicationFeedOptions {
  io: Pick<Io, 'clock' | 'turn' | 'cipher'>
  self: NodeId
  deadlines: Deadlines
  rpc: Pick<RpcChannel, 'pack'>
  replica: Pick<Replica, 'status' | 'committedAfter'>
  store: Pick<StoreView, 'level'>
  replication: Replication
  forward: Pick<Forward, 'waitUntilFresh'>
  acl: Pick<AccessControl, 'enabled' | 'defaultPolicy'>
  /** The servers that this server takes for silent. A change replaces `names`. Absent: none. */
  silentServers?: { readonly names: readonly NodeName[]; subscribe(onChange: () => void): void }
}

/** Most bytes of entries in a reply; a single entry may be longer. Each observer that reads slowly costs this much memory. */
const replyBytesMax = 256 * 1024
const waitMax: Millis = 10_000
/** The most polls that are woken in one turn of the event loop. */
const wakeBatch = 100
/** How long a reply may be reused for equal requests: its `lastContact` grows old. */
const cacheTtl: Millis = 5

export const noClusterYet = 'this server is not part of a cluster yet'

/** @throws Refused when the state or the log may hold what the observer does not know */
export function expectKnownFormat(
  { level = firstFormat }: { level?: FormatVersion },
  store: Pick<StoreView, 'level'>,
): void {
  if (level >= store.level) return
  const reason = `this agent supports data format level ${level}, but the cluster is at level ${store.level}`
  throw new Refused(`${reason}; upgrade Rollcall on this host`)
}

export class ReplicationFeed {
  readonly #options: ReplicationFeedOptions
  readonly #waiters = new Set<() => void>()
  #wakeScheduled = false
  #lastSeen: { applied: Index; leader: NodeId | ''; cluster: string } = { applied: 0, leader: '', cluster: '' }
  /** A cache of entries with their secrets removed: observers at different indexes get them one after the other. */
  readonly #withoutSecrets = new WeakMap<Uint8Array, Uint8Array>()
  #cachedReply: { key: string; at: Millis; reply: PackedReply } | undefined

  constructor(options: ReplicationFeedOptions) {
    this.#options = options
    options.replication.subscribe(() => this.#onReplicationChange())
    options.silentServers?.subscribe(() => {
      this.#cachedReply = undefined
      this.#scheduleWake()
    })
  }

  /** How many polls are waiting. */
  get waiterCount(): number {
    return this.#waiters.size
  }

  /**
   * Resolves to a packed `FollowReply` as soon as there are entries after the observer's index, another leader or other silent
   * servers, at the latest after `request.wait`. @throws NoLeader, Busy when another server should be asked; Refused when the
   * observer could not read the entries; Stopped
   */
  async poll(request: FollowRequest): Promise<PackedReply> {
    const { io, deadlines, replica, replication, store, silentServers } = this.#options
    const { cluster, index } = request
    const silent = silentServers?.names
    const until = io.clock.now() + Math.min(request.wait, waitMax)
    for (;;) {
      if (deadlines.stopped) throw new Stopped()
      expectKnownFormat(request, store)
      // A server that was just added has an empty store, which must not replace the observer's.
      if (replication.cluster === '') throw new NoLeader(noClusterYet)
      if (cluster !== '' && cluster !== replication.cluster) return this.#pack(undefined)
      const isOver = io.clock.now() >= until
      if (index > replica.status.applied && cluster === replication.cluster) {
        // This server is behind the observer, usually for a moment.
        if (isOver) {
          await this.#catchUpWithQuorum()
          if (index > replica.status.applied) return this.#pack(undefined)
          continue
        }
      } else {
        const reply = this.#replyTo(request, isOver || silentServers?.names !== silent)
        if (reply !== undefined) return reply
      }
      await this.#waitForChanges(until)
    }
  }

  /** The reply to a poll; undefined: there is nothing new yet. */
  #replyTo({ index, term, leader }: FollowRequest, isDue: boolean): PackedReply | undefined {
    const { io, replica, replication } = this.#options
    const key = `${index} ${term} ${replica.status.applied} ${replication.leader} ${replication.cluster}`
    const now = io.clock.now()
    // The loss of the leader is not reported until the poll is over: usually there is another one in a moment, and
    // until then the observer is no better off without the former.
    const hasChanged = isDue || (replication.leader !== leader && replication.leader !== '')
    if (this.#cachedReply?.key === key && now - this.#cachedReply.at <= cacheTtl) {
      if (index < replica.status.applied || hasChanged) return this.#cachedReply.reply
    }
    const found = replica.committedAfter(index, term, replyBytesMax)
    if (found === undefined) return this.#pack(undefined)
    if (found.entries.length === 0 && !hasChanged) return undefined
    const reply = this.#pack(
      found.entries.map((entry) => ({
        index: entry.index,
        term: entry.term,
        data: entry.kind === 'command' ? this.#sentData(entry.data) : undefined,
      })),
    )
    this.#cachedReply = { key, at: now, reply }
    return reply
  }

  #sentData(data: Uint8Array): Uint8Array {
    const { io } = this.#options
    if (!canHaveSecrets(data)) return data
    let sent = this.#withoutSecrets.get(data)
    if (sent === undefined) {
      sent = commandWithoutSecrets(data, io.cipher.sha256)
      this.#withoutSecrets.set(data, sent)
    }
    return sent
  }

  /** @param entries undefined: the observer has to fetch a snapshot */
  #pack(entries: FollowReply['entries']): PackedReply {
    const { replication, replica, rpc, acl, silentServers } = this.#options
    const { cluster, leader, lastContact } = replication
    const { leaderAddress } = replica.status
    const reply: FollowReply = { cluster, leader, leaderAddress, peers: replication.peers, lastContact, entries }
    if (silentServers !== undefined && silentServers.names.length > 0) reply.silent = silentServers.names
    return rpc.pack(acl.enabled ? { ...reply, accessPolicy: acl.defaultPolicy } : reply)
  }

  /**
   * An observer holds committed entries only, so it can be ahead of one server but not of the cluster: another server should
   * serve it. The exception is a log that was rolled back by restoring an old disk; then the observer must roll back too. A
   * voter recognizes this when it has caught up with a quorum and is still behind the observer. A known leader does not
   * suffice: one that was just elected does not know yet how much is committed.
   */
  async #catchUpWithQuorum(): Promise<void> {
    const { self, replica, replication, forward } = this.#options
    const votes = replica.status.configuration.servers.some(({ id, voter }) => id === self && voter)
    if (!votes || replication.leader === '') throw new Busy('this server has not caught up; try another server')
    await forward.waitUntilFresh(true)
  }

  #waitForChanges(until: Millis): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        cancel()
        this.#waiters.delete(done)
        resolve()
      }
      const cancel = this.#options.deadlines.at(until, done)
      this.#waiters.add(done)
    })
  }

  /** Also called for changes that no poll waits for. */
  #onReplicationChange(): void {
    const { applied, leader, cluster } = this.#options.replication
    const seen = this.#lastSeen
    if (applied === seen.applied && leader === seen.leader && cluster === seen.cluster) return
    this.#lastSeen = { applied, leader, cluster }
    this.#scheduleWake()
  }

  #scheduleWake(): void {
    if (this.#wakeScheduled || this.#waiters.size === 0) return
    this.#wakeScheduled = true
    void this.#wakeWaiters()
  }

  async #wakeWaiters(): Promise<void> {
    const { io } = this.#options
    await io.turn()
    // Changes from now on schedule another round, also for polls that this round wakes and that wait again.
    this.#wakeScheduled = false
    await inBatches(
      [...this.#waiters],
      wakeBatch,
      () => io.turn(),
      (wake) => wake(),
    )
  }
}
