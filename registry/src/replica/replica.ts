/**
 * Runs the Raft core on a disk and a network. Every input (a frame, a tick, a proposal, a finished save) changes the
 * core and schedules a turn. A turn handles what the core has ready:
 *
 *   messages        are sent at once, without waiting for the disk: a slow disk never delays heartbeats
 *   to be saved     goes to the log; one save runs at a time, and everything that gathers meanwhile is the next
 *   after the save  is sent when the save is done; the core then counts it as on disk
 *   committed       is applied in order, and the proposers get their results
 *
 * Proposals that arrive during a save wait for its end and are saved together (group commit), unless the disk is slow.
 *
 * Promises: no write is acknowledged before a majority has it on disk; if the outcome of a write is unknown, the error
 * says so; a failed write to the log, an error in `apply` or a broken invariant halts the node. Does not forward
 * requests to the leader: `agent/` does.
 */
import { Busy, LeadershipLost, NotLeader, Stopped } from '../errors.ts'
import { addressText, parseAddress } from '../io/address.ts'
import type { Io } from '../io/io.ts'
import { LogThrottle } from '../io/log-throttle.ts'
import type { Address, Index, Millis, Term } from '../model.ts'
import { Malformed } from '../raft/codec.ts'
import type {
  Configuration,
  Entry,
  Envelope,
  Message,
  RaftEvent,
  ReadId,
  Ready,
  Role,
  ServerChange,
  ServerId,
  SnapshotMark,
} from '../raft/message.ts'
import { Raft, type RaftOptions, raftOptionsDefault } from '../raft/raft.ts'
import { Applier } from './applier.ts'
import { batchOf } from './batch-size.ts'
import { ClusterFilter } from './cluster-filter.ts'
import { CommitFileWriter } from './commit-file.ts'
import { NoSpace, withAdvice } from './disk-errors.ts'
import { decodeFrame, encodeFrame, type FrameHeader, type ReplicaFrame } from './frames.ts'
import { FullDisk } from './full-disk.ts'
import { logEvent, logFollower } from './log-events.ts'
import { MajorityConfirmation } from './majority-confirmation.ts'
import { PeerAddresses } from './peer-addresses.ts'
import { ProposalQueue } from './proposal-queue.ts'
import { ReplicaMetrics } from './replica-metrics.ts'
import { type ReplicaOptions, replicaOptionsDefault } from './replica-options.ts'
import { type ReplicaStatus, type ServerState, statusOf } from './replica-status.ts'
import { restoreFromDisk } from './restore.ts'
import type { SnapshotFile } from './snapshot-store.ts'
import { SnapshotReceiver, SnapshotSender } from './snapshot-transfer.ts'
import { Snapshotter } from './snapshotter.ts'
import type { StateMachine } from './state-machine.ts'
import { ApplyWaiters, PendingProposals, type Waiter } from './waiters.ts'
import type { Wal } from './wal.ts'
import type { WalRecord } from './wal-records.ts'

export { type ReplicaOptions, replicaOptionsDefault } from './replica-options.ts'
export type { ReplicaStatus, ServerState } from './replica-status.ts'

export class Replica {
  readonly status: ReplicaStatus
  readonly metrics = new ReplicaMetrics()
  /** Called when an input has ended `isCalm`, so that no tick may be left out. */
  onTickNeeded = () => {}

  readonly #io: Io
  readonly #machine: StateMachine
  readonly #options: Required<ReplicaOptions>
  readonly #wal: Wal
  readonly #commitFile: CommitFileWriter
  readonly #raft: Raft
  readonly #sender: SnapshotSender
  readonly #receiver: SnapshotReceiver
  readonly #addresses: PeerAddresses
  readonly #logThrottle: LogThrottle
  readonly #subscribers = new Set<() => void>()
  #ledUntil: Millis | undefined
  #reported: { role: Role; term: Term; leader: ServerId; commit: Index; lastIndex: Index; applied: Index } | undefined

  readonly #proposals: ProposalQueue
  readonly #pendingProposals = new PendingProposals()
  readonly #applyWaiters = new ApplyWaiters()
  readonly #reads = new Map<ReadId, Waiter<Index>>()
  #nextRead: ReadId = 1
  readonly #majorityConfirmation: MajorityConfirmation
  #transferring: ((done: boolean) => void)[] = []
  /** After a transfer of leadership: until this time the new leader may still commit entries proposed here. */
  #outcomesUntil: Millis | undefined

  #toSave: Ready[] = []
  #save: { since: Millis; done: Promise<void> } | undefined
  /** A check for free space comes before the next save: a busy disk may leave no pause between two saves. */
  #isSpaceCheckDue = false
  #contactsMeasuredAt: Millis = Number.NEGATIVE_INFINITY
  #savedWaiters: Waiter<void>[] = []
  readonly #applier: Applier
  readonly #snapshotter: Snapshotter
  readonly #clusterFilter: ClusterFilter
  readonly #fullDisk: FullDisk

  #isTurnScheduled = false
  #isProposingScheduled = false
  #turning = false
  #stopping: Promise<void> | undefined
  #ended: Error | undefined

  /**
   * Restores the state from the disk: the newest snapshot into the state machine, the entries after it into the core.
   * @throws Corrupt, with the file, when the disk has lost acknowledged data; TooNew; or the disk's error
   */
  static async open(io: Io, machine: StateMachine, options: ReplicaOptions): Promise<Replica> {
    const settings = { ...replicaOptionsDefault, ...options }
    const restored = await restoreFromDisk(io, machine, settings.wal).catch((error) => {
      throw withAdvice(error)
    })
    return new Replica(io, machine, settings, restored)
  }

  private constructor(
    io: Io,
    machine: StateMachine,
    options: Required<ReplicaOptions>,
    restored: Awaited<ReturnType<typeof restoreFromDisk>>,
  ) {
    const { wal, snapshots, snapshot, hardState, entries, commitFile, commit } = restored
    this.#io = io
    this.#logThrottle = new LogThrottle(io.log)
    this.#machine = machine
    this.#options = options
    this.#wal = wal
    const { id, electionTimeoutMin, electionTimeoutMax, heartbeatInterval } = options
    const timing = { electionTimeoutMin, electionTimeoutMax, heartbeatInterval }
    const raftOptions: RaftOptions = { ...raftOptionsDefault, ...timing, id, random: io.random }
    this.#raft = new Raft(raftOptions, { hardState, snapshot, entries, commit }, io.clock.now())
    this.#proposals = new ProposalQueue({
      raft: this.#raft,
      proposed: this.#pendingProposals,
      options,
      measures: this.metrics,
      notLeader: () => this.#notLeader(),
    })
    this.#addresses = new PeerAddresses({ id: options.id, address: options.address }, io.log)
    this.#addresses.learnConfiguration(this.#raft.configuration)
    const failed = (error: unknown) => this.#halt(error)
    this.#commitFile = new CommitFileWriter(commitFile, this.#raft, io.clock.now(), failed)
    this.#applier = new Applier(
      io,
      { machine, snapshots, start: snapshot, measured: this.metrics.apply },
      {
        failed,
        decodedCommand: ({ index, term }) => this.#pendingProposals.decodedAt(index, term),
        resumed: () => this.#scheduleTurn(),
        applied: ({ index, term }, result) =>
          this.#pendingProposals.settle(index, term, result, () => this.#notLeader()),
        reached: (from, index) => this.#applyWaiters.release(from, index),
        restored: ({ index }) => this.#onRestored(index),
      },
    )
    this.#sender = new SnapshotSender({
      snapshots,
      failed,
      send: (to, frame) => this.#send(to, frame),
      ended: (to, ok, snapshot, damaged) => this.#onSnapshotSent(to, ok, snapshot, damaged),
    })
    this.#snapshotter = new Snapshotter({
      io,
      machine,
      raft: this.#raft,
      wal,
      snapshots,
      applier: this.#applier,
      options,
      measured: this.metrics.snapshot,
      inUse: () => this.#sender.files,
      ended: () => this.#ended !== undefined,
      failed,
    })
    this.#receiver = new SnapshotReceiver({
      disk: io.disk,
      snapshots,
      failed,
      send: (to, frame) => this.#send(to, frame),
      committed: () => this.#raft.commit,
      arrived: (from, message) => this.#step(from, message),
    })
    this.#majorityConfirmation = new MajorityConfirmation({
      raft: this.#raft,
      within: options.electionTimeoutMin,
      now: () => io.clock.now(),
      hasRecentContact: (id) => this.hasRecentContact(id),
      beginRound: () => {
        this.readIndex().catch(() => {})
      },
    })
    this.#clusterFilter = new ClusterFilter({
      log: io.log,
      raft: this.#raft,
      address: options.address,
      addressOf: (id) => this.#addresses.text(id),
    })
    this.#fullDisk = new FullDisk({
      wal,
      raft: this.#raft,
      log: io.log,
      address: options.address,
      transferWithin: options.electionTimeoutMin,
      hasRecentContact: (id) => this.hasRecentContact(id),
    })
    this.status = statusOf({
      raft: this.#raft,
      wal,
      now: () => io.clock.now(),
      ledUntil: () => this.#ledUntil,
      applied: () => this.#applier.index,
      waiting: () => this.#pendingProposals.size + this.#proposals.size,
      addressOf: (id) => this.#addresses.text(id),
    })
    io.network.onDisconnect?.('rpc', (to, kind) => this.#onDisconnect(to, kind))
    logFollower(io.log, options.address)
  }

  // --- for the agent

  /**
   * Creates a cluster with these members; on one server only. Resolves when that is on disk.
   * @throws Refused when there is any state.
   */
  async bootstrap(configuration: Configuration): Promise<void> {
    this.#expectRunning()
    for (const { address } of configuration.servers) parseAddress(address)
    this.#raft.bootstrap(configuration)
    await new Promise<void>((resolve, reject) => {
      this.#savedWaiters.push({ resolve, reject })
      this.#scheduleTurn()
    })
  }

  /**
   * Writes a command through the log. Resolves with the result of `apply`. `data` is kept, so it must not be changed
   * afterwards.
   * @param decoded the decoded command, if the caller has it: saves decoding it again in `apply`
   * @throws NotLeader when the command certainly has no effect, LeadershipLost when that is unknown, TooLarge, Busy,
   * Stopped
   */
  propose(data: Uint8Array, decoded?: unknown): Promise<{ index: Index; result: unknown }> {
    return new Promise((resolve, reject) => {
      this.#expectRunning()
      if (this.#raft.role !== 'leader') throw this.#notLeader()
      const refusal = this.#fullDisk.refusal()
      if (refusal !== undefined) throw refusal
      this.#proposals.add({ data, decoded, resolve, reject })
      this.#scheduleProposing()
    })
  }

  /**
   * Adds, promotes or removes a server. Resolves with the index of the change when it is committed.
   * @throws NotLeader, LeadershipLost, Refused for an invalid change, MajorityUnheard when too few responsive servers
   * would remain, BadRequest for an invalid address, Busy while another change is going on
   */
  async changeServers(change: ServerChange): Promise<Index> {
    this.#expectRunning()
    if (this.#raft.role !== 'leader') throw this.#notLeader()
    if (change.type === 'add') parseAddress(change.address)
    const busy = () => new Busy('another membership change or leadership transfer is still in progress')
    if (this.#majorityConfirmation.isPending) throw busy()
    await this.#majorityConfirmation.confirmMajority(change)
    this.#expectRunning()
    if (this.#raft.role !== 'leader') throw this.#notLeader()
    const index = this.#raft.changeServers(change)
    if (index === undefined) throw busy()
    const committed = await new Promise<{ index: Index }>((resolve, reject) => {
      this.#pendingProposals.add(index, this.#raft.term, { resolve, reject })
      this.#scheduleTurn()
    })
    return committed.index
  }

  /** Leader: this server answered within the time for which a leader goes on without hearing from a majority. */
  hasRecentContact(id: ServerId): boolean {
    const now = this.#io.clock.now()
    const at = this.#raft.lastContactAt(id, now)
    return at !== undefined && now - at <= this.#options.electionTimeoutMin
  }

  /** Leader: a removed server still gets entries, until it knows of its removal. */
  get hasRemovedFollowers(): boolean {
    return this.#raft.hasRemovedFollowers
  }

  /** Leader: the state of each server, in the order of the configuration. */
  servers(): ServerState[] {
    const now = this.#io.clock.now()
    return this.#raft.configuration.servers.map((server) => {
      const at = this.#raft.lastContactAt(server.id, now)
      const match = this.#raft.matchOf(server.id) ?? 0
      return {
        ...server,
        contact: at === undefined ? undefined : now - at,
        lastIndex: match,
        lastTerm: this.#raft.termAt(match) ?? 0,
      }
    })
  }

  /** Transfers leadership to `to`, or to the most up-to-date voter. Resolves to whether this server stopped leading. */
  transferLeadership(to?: ServerId): Promise<boolean> {
    return new Promise((resolve) => {
      this.#expectRunning()
      const now = this.#io.clock.now()
      if (!this.#raft.transferLeadership(to, now)) {
        resolve(false)
        return
      }
      this.#transferring.push(resolve)
      this.#scheduleTurn()
    })
  }

  /**
   * The commit index, after a majority confirmed that this server still led when the call was made.
   * @throws NotLeader, Stopped
   */
  readIndex(): Promise<Index> {
    return new Promise((resolve, reject) => {
      this.#expectRunning()
      if (this.#raft.role !== 'leader') throw this.#notLeader()
      this.metrics.confirmedReads++
      const id = this.#nextRead++
      this.#reads.set(id, { resolve, reject })
      this.#raft.requestRead(id)
      this.#scheduleTurn()
    })
  }

  /** The commit index while this leader's lease holds. Check again before sending the answer. */
  leaseIndex(): Index | undefined {
    return this.#ended === undefined ? this.#raft.leaseIndex(this.#io.clock.now()) : undefined
  }

  /** Resolves when the state machine has applied `index`. @throws Stopped */
  waitApplied(index: Index): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#expectRunning()
      if (index <= this.#applier.index) resolve()
      else this.#applyWaiters.add(index, { resolve, reject })
    })
  }

  /**
   * The entries that were applied here after (`index`, `term`), at least one if there is one. Undefined when the log
   * does not reach back that far, ends before it, or has another entry there: then the caller needs the whole state.
   */
  committedAfter(index: Index, term: Term, bytesMax: number): { entries: Entry[] } | undefined {
    if (index > this.#applier.index || this.termAt(index) !== term) return undefined
    const entries = this.#raft.entriesFrom(index + 1, bytesMax)
    return entries && { entries: entries.filter((entry) => entry.index <= this.#applier.index) }
  }

  /** The term of the entry at `index`; undefined if unknown. */
  termAt(index: Index): Term | undefined {
    return index === this.#applier.index ? this.#applier.term : this.#raft.termAt(index)
  }

  /**
   * The present state, for observers of the log. @throws Busy while a snapshot is being restored, Stopped
   * @param read begins to read it, in the turn of the event loop that the mark belongs to
   */
  async snapshotBytes(
    read = () => this.#machine.snapshot(),
  ): Promise<{ mark: SnapshotMark; chunks: Iterable<Uint8Array> }> {
    this.#expectRunning()
    if (this.#applier.isRestorePending) throw new Busy('this server is restoring a snapshot from the leader; try again')
    return { mark: this.#raft.markAt(this.#applier.index), chunks: read() }
  }

  /** Sets the address of a server, learned from another source than the log. */
  learnAddress(id: ServerId, address: string): void {
    this.#addresses.learn(id, address)
  }

  /** Handles a frame of the rpc channel whose first byte is 1. Malformed frames and those for another server are dropped. */
  receive(bytes: Uint8Array): void {
    if (this.#ended !== undefined || this.#stopping !== undefined) return
    let decoded: { header: FrameHeader; frame: ReplicaFrame }
    try {
      decoded = decodeFrame(bytes)
    } catch (error) {
      if (!(error instanceof Malformed)) throw error
      this.#logThrottle.warn('frame', this.#io.clock.now(), 'raft', 'dropped a malformed frame', {
        error: error.message,
      })
      return
    }
    const { header, frame } = decoded
    if (header.to !== this.#options.id) {
      this.#io.log('debug', 'raft', 'dropped a frame meant for another server', { to: header.to, from: header.from })
      return
    }
    if (this.#clusterFilter.isForeign(header)) return
    this.#addresses.learn(header.from, header.address)
    this.#haltOnError(() => {
      switch (frame.kind) {
        case 'message':
          this.#clusterFilter.warnOfEmptyVoter(header, frame.message)
          this.#step(header.from, frame.message)
          break
        case 'chunk':
          if (frame.message.term >= this.#raft.term) this.#receiver.receive(header.from, frame)
          break
        case 'chunkReply':
          this.#sender.reply(header.from, frame, this.#io.clock.now())
          break
        default:
          frame satisfies never
      }
    })
  }

  /**
   * No timeout can end within 500 ms, so ticks may be left out for that long: this server leads alone, or has heard from its leader
   * within half an election timeout and expects no early election.
   */
  get isCalm(): boolean {
    const raft = this.#raft
    if (this.#pendingProposals.size > 0 || this.#outcomesUntil !== undefined) return false
    if (raft.role === 'leader') return raft.configuration.servers.length === 1 && !raft.hasRemovedFollowers
    const now = this.#io.clock.now()
    if (raft.leader === '' || raft.expectsEarlyElection(now)) return false
    return raft.quorumContact(now) < this.#options.electionTimeoutMin / 2
  }

  /** Call it about every 100 ms. */
  tick(): void {
    if (this.#ended !== undefined || this.#stopping !== undefined) return
    const now = this.#io.clock.now()
    this.#haltOnError(() => {
      this.#raft.tick(now)
      this.#sender.tick(now)
      if (!this.#raft.isTransferring) this.#endTransfer(false)
      if (this.#outcomesUntil !== undefined && now >= this.#outcomesUntil) this.#rejectUnknownOutcomes()
      this.#pendingProposals.tick(() => new LeadershipLost(uncommitted))
      this.#commitFile.tick(now)
      if (this.#fullDisk.tick(now)) this.#isSpaceCheckDue = true
      this.#logThrottle.tick(now)
      if (now - this.#contactsMeasuredAt >= contactInterval) this.#measureContacts(now)
    })
    this.#turn()
  }

  /**
   * Calls `onChange` after a change of role, term, leader, commit, last or applied index. Returns a function that ends
   * the subscription.
   */
  subscribe(onChange: () => void): () => void {
    this.#subscribers.add(onChange)
    return () => this.#subscribers.delete(onChange)
  }

  /** Accepts nothing more, finishes the running save, and closes the log. Never rejects. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    this.#sender.stop()
    this.#fullDisk.release()
    this.#rejectAll(() => new Stopped('this server is stopping'))
    try {
      while (this.#save !== undefined) await this.#save.done
      await this.#snapshotter.idle()
      await this.#receiver.idle()
      await this.#commitFile.idle()
      if (this.#ended === undefined) await this.#wal.close()
      if (this.#ended === undefined) this.#commitFile.write(this.#io.clock.now())
      await this.#commitFile.idle()
    } catch (error) {
      this.#io.log('error', 'raft', 'could not close the Raft log', { error: String(error) })
    }
    this.#applier.stop()
    this.#ended ??= new Stopped('this server has stopped')
  }

  // --- turns

  #step(from: ServerId, message: Message): void {
    this.#raft.step(from, message, this.#io.clock.now())
    this.#scheduleTurn()
  }

  /** Inputs that arrive together share a turn. */
  #scheduleTurn(): void {
    if (this.#isTurnScheduled) return
    this.#isTurnScheduled = true
    queueMicrotask(() => {
      this.#isTurnScheduled = false
      this.#turn()
    })
  }

  /** Proposals of one turn of the event loop are saved together. During a save they wait for its end. */
  #scheduleProposing(): void {
    if (this.#isProposingScheduled || this.#isGathering(this.#io.clock.now())) return
    this.#isProposingScheduled = true
    void this.#io.turn().then(() => {
      this.#isProposingScheduled = false
      this.#turn()
    })
  }

  /**
   * While a save is running, proposals are held back, to be saved and sent together. Not for long: a slow disk here
   * must not keep the other servers from saving them.
   */
  #isGathering(now: Millis): boolean {
    const { role } = this.#raft
    return this.#save !== undefined && now - this.#save.since < this.#options.gatherMax && role === 'leader'
  }

  #turn(): void {
    if (this.#ended !== undefined || this.#turning) return
    this.#turning = true
    this.#haltOnError(() => {
      const now = this.#io.clock.now()
      if (!this.#isGathering(now)) this.#proposals.proposeBatch(now)
      for (let ready = this.#raft.ready(now); ready !== undefined; ready = this.#raft.ready(now))
        this.#processReady(ready, now)
      this.#beginSave(now)
      if (this.#stopping === undefined) this.#snapshotter.snapshotIfDue()
      this.#majorityConfirmation.release(now)
      this.#notifySubscribers()
    })
    this.#turning = false
  }

  #processReady(ready: Ready, now: Millis): void {
    this.#sendEnvelopes(ready.messages, now)
    if (ready.save !== undefined) this.#toSave.push(ready)
    if (ready.snapshot !== undefined) this.#applier.restore(ready.snapshot)
    if (ready.committed.length > 0) this.metrics.recordCommitted(this.#raft.commit, now)
    this.#applier.apply(ready.committed)
    for (const { id, index } of ready.reads) {
      const waiter = this.#reads.get(id)
      this.#reads.delete(id)
      if (index === undefined) waiter?.reject(this.#notLeader())
      else waiter?.resolve(index)
    }
    for (const event of ready.events) this.#onEvent(event)
  }

  #sendEnvelopes(envelopes: readonly Envelope[], now: Millis): void {
    for (const { to, message } of envelopes) {
      if (message.type === 'snapshot') this.#sender.start(to, message, this.#io.random.word(), now)
      else this.#send(to, { kind: 'message', message })
    }
  }

  #beginSave(now: Millis): void {
    if (this.#save !== undefined) return
    if (this.#isSpaceCheckDue) {
      this.#checkFreeSpace(now)
      return
    }
    if (this.#toSave.length === 0) {
      const waiters = this.#savedWaiters
      this.#savedWaiters = []
      for (const { resolve } of waiters) resolve()
      return
    }
    const { count } = batchOf(this.#toSave, ({ entries }) => entries.reduce((sum, { data }) => sum + data.length, 0))
    const batch = this.#toSave.splice(0, count)
    const measured = this.metrics.save[this.#raft.role === 'leader' ? 'leader' : 'follower']
    const done = this.#write(batch.flatMap(recordsOf)).then(
      (isWritten) => {
        measured.add(this.#io.clock.now() - now)
        if (isWritten) this.#haltOnError(() => this.#onSaved(batch))
        else this.#save = undefined
      },
      (error) => {
        this.#save = undefined
        this.#halt(error)
      },
    )
    this.#save = { since: now, done }
  }

  /** Saves the records. Waits while the disk is full. Returns false if this server stops before there is room. */
  async #write(records: readonly WalRecord[]): Promise<boolean> {
    for (;;) {
      try {
        await this.#wal.save(records)
        return true
      } catch (error) {
        if (!(error instanceof NoSpace)) throw error
      }
      if (this.#stopping !== undefined) return false
      await this.#fullDisk.waitForRetry()
    }
  }

  #checkFreeSpace(now: Millis): void {
    this.#isSpaceCheckDue = false
    const ended = () => {
      this.#save = undefined
      this.#turn()
    }
    const failed = (error: unknown) => {
      this.#save = undefined
      this.#halt(error)
    }
    this.#save = { since: now, done: this.#wal.checkFreeSpace().then(ended, failed) }
  }

  #onSaved(batch: readonly Ready[]): void {
    this.#save = undefined
    if (this.#ended !== undefined) return
    this.#raft.saved(batch.at(-1)!.save!)
    const now = this.#io.clock.now()
    for (const ready of batch) this.#sendEnvelopes(ready.afterSave, now)
    this.#turn()
  }

  // --- other servers

  #send(to: ServerId, frame: ReplicaFrame): void {
    const address = this.#addresses.of(to)
    if (address === undefined || this.#stopping !== undefined) return
    const header: FrameHeader = {
      to,
      from: this.#options.id,
      address: this.#options.address,
      cluster: this.#raft.configuration.cluster,
    }
    this.#io.network.frame('rpc', address, encodeFrame(header, frame))
  }

  /** A follower connects again at once when its leader closes the connection, and tells the core of a refusal. */
  #onDisconnect(to: Address, kind: 'closed' | 'refused'): void {
    const { role, leader } = this.#raft
    if (this.#ended !== undefined || this.#stopping !== undefined || role !== 'follower' || leader === '') return
    if (addressText(to) !== this.#addresses.text(leader)) return
    if (kind === 'closed') {
      this.#io.network.frame('rpc', to, new Uint8Array(0))
      return
    }
    this.#io.log('debug', 'raft', `The leader at ${addressText(to)} refused a connection`)
    this.#raft.leaderRefusedConnection(this.#io.clock.now())
    this.onTickNeeded()
  }

  #measureContacts(now: Millis): void {
    this.#contactsMeasuredAt = now
    if (this.#raft.role !== 'leader') return
    for (const { id } of this.#raft.configuration.servers) {
      const at = id === this.#options.id ? undefined : this.#raft.lastContactAt(id, now)
      if (at !== undefined) this.metrics.contact.add(now - at)
    }
  }

  #onEvent(event: RaftEvent): void {
    this.metrics.recordEvent(event)
    if (event.type === 'configuration') this.#addresses.learnConfiguration(event.configuration)
    if (event.type === 'role' && event.role === 'leader') {
      this.#proposals.beginLeadership()
      this.#outcomesUntil = undefined
    }
    // The successor has all that was proposed here, and commits it as soon as it leads.
    if (event.type === 'stepDown' && event.transferred) {
      this.#outcomesUntil = this.#io.clock.now() + this.#options.electionTimeoutMin
    }
    if (event.type === 'role' && event.role !== 'leader') {
      if (this.#reported?.role === 'leader') this.#ledUntil = this.#io.clock.now()
      this.#sender.stop()
      if (this.#outcomesUntil === undefined) this.#rejectUnknownOutcomes()
      this.#endTransfer(true)
    }
    logEvent(
      this.#io.log,
      {
        id: this.#options.id,
        address: this.#options.address,
        addressOf: (id) => this.#addresses.text(id),
        configuration: () => this.#raft.configuration,
      },
      event,
    )
  }

  #rejectUnknownOutcomes(): void {
    this.#outcomesUntil = undefined
    this.#pendingProposals.rejectAll(
      () => new LeadershipLost('leadership was lost before the write was committed; its outcome is unknown'),
    )
  }

  #endTransfer(done: boolean): void {
    const transferring = this.#transferring
    this.#transferring = []
    for (const resolve of transferring) resolve(done)
  }

  // --- the end

  #expectRunning(): void {
    if (this.#ended !== undefined) throw this.#ended
    if (this.#stopping !== undefined) throw new Stopped('this server is stopping')
  }

  #onRestored(index: Index): void {
    this.#pendingProposals.rejectCovered(index, () => new LeadershipLost('the outcome of this write is unknown'))
    this.#io.log('info', 'raft', 'restored a snapshot from the leader', { index })
    this.#scheduleTurn()
  }

  #onSnapshotSent(to: ServerId, ok: boolean, snapshot: SnapshotFile, damaged: boolean): void {
    if (damaged) this.#snapshotter.suspect(snapshot)
    const message = `snapshot ${ok ? 'sent' : 'not sent'} to ${this.#addresses.text(to)}`
    this.#io.log(ok ? 'info' : 'warn', 'raft', message, { index: snapshot.mark.index })
    this.#raft.snapshotSent(to, ok, snapshot.mark)
    this.#scheduleTurn()
  }

  #notLeader(): NotLeader {
    const { leader } = this.#raft
    return new NotLeader(leader === '' || leader === this.#options.id ? undefined : this.#addresses.text(leader))
  }

  /** An error in the loop means a broken invariant. The node halts, because it might give wrong answers if it went on. */
  #haltOnError(step: () => void): void {
    try {
      step()
    } catch (error) {
      this.#halt(error)
    }
  }

  #halt(error: unknown): void {
    if (this.#ended !== undefined) return
    const reason = withAdvice(error)
    this.#applier.stop()
    this.#ended = new Stopped(`this server has halted: ${reason.message}`, { cause: reason })
    this.#sender.stop()
    this.#rejectAll(() => this.#ended as Error)
    this.#io.halt(reason)
  }

  #rejectAll(reason: () => Error): void {
    this.#proposals.rejectAll(reason)
    this.#pendingProposals.rejectAll(reason)
    this.#applyWaiters.rejectAll(reason)
    for (const { reject } of this.#reads.values()) reject(reason())
    this.#reads.clear()
    for (const { reject } of this.#savedWaiters) reject(reason())
    this.#savedWaiters = []
    this.#endTransfer(false)
    this.#majorityConfirmation.rejectAll(reason)
  }

  // --- subscribers

  #notifySubscribers(): void {
    const { role, term, leader, commit, lastIndex } = this.#raft
    const applied = this.#applier.index
    const reported = this.#reported
    if (
      reported !== undefined &&
      reported.applied === applied &&
      reported.commit === commit &&
      reported.lastIndex === lastIndex &&
      reported.term === term &&
      reported.role === role &&
      reported.leader === leader
    ) {
      return
    }
    this.#reported = { role, term, leader, commit, lastIndex, applied }
    for (const onChange of [...this.#subscribers]) onChange()
  }
}

const uncommitted =
  'a quorum of servers has not written the entry to disk after 30 s; check the server logs for a full or slow disk'

/** The interval for sampling how long the other servers have been silent. */
const contactInterval: Millis = 500

function recordsOf({ hardState, snapshot, entries }: Ready): WalRecord[] {
  const records: WalRecord[] = entries.map((entry) => ({ type: 'entry', entry }))
  if (snapshot !== undefined) records.unshift({ type: 'restart', index: snapshot.index, term: snapshot.term })
  if (hardState !== undefined) records.unshift({ type: 'hardState', hardState })
  return records
}
