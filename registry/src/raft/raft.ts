/**
 * The Raft core of one server: elections, terms and the commit index (Ongaro and Ousterhout 2014, §5-§8; Ongaro's
 * thesis for pre-vote §9.6, membership change §4, reads §6.4, leadership transfer §3.10). Inputs are method calls, the
 * output is `ready`; there is no clock, disk or network in here. The replica saves, sends and applies the contents of
 * each Ready and reports finished saves with `saved`.
 *
 * Promises, even if messages are lost, late or repeated, or servers crash: there is one leader per term; a committed
 * entry is in the log of every later leader; `committed` contains each index once, in order; a vote or an
 * acknowledgement is sent only after the state that it depends on is on disk. A heartbeat is answered at once, and the
 * answer claims only what is already there.
 *
 * Votes depend on log and term alone, never on membership. The voter's configuration may be older than the candidate's,
 * which may have been added or promoted by an entry that the voter lacks. If such requests were refused, two of three
 * new servers could be needed and unable to elect (thesis §4.2.2). So non-voters and servers without any configuration
 * answer, too. This is safe because a candidate counts only the voters of its own configuration. Pre-vote stops removed
 * servers that ask for votes: servers that hear from a leader refuse.
 *
 * A follower whose connection the leader refuses waits only for the end of the leader's lease, instead of an election
 * timeout (early election, decision 40). The refusal may be false: no promise depends on it.
 */
import { assert, Refused } from '../errors.ts'
import type { Random } from '../io/random.ts'
import type { Index, Millis, Term } from '../model.ts'
import { encodeConfiguration } from './codec.ts'
import { checkBootstrap, configurationAfter } from './configurations.ts'
import { Leadership, leaseDuration } from './leadership.ts'
import type {
  Configuration,
  Entry,
  EntryKind,
  HardState,
  Message,
  ReadId,
  Ready,
  Role,
  SavePoint,
  ServerChange,
  ServerId,
  SnapshotMark,
} from './message.ts'
import { Outbox } from './outbox.ts'
import { isVoter, tally, voters } from './quorum.ts'
import { type PersistentState, ReplicatedLog } from './replicated-log.ts'

export type { PersistentState } from './replicated-log.ts'

export interface RaftOptions {
  id: ServerId
  random: Random
  /** A server that heard from a leader within this time refuses votes; a leader that heard from no majority steps down. */
  electionTimeoutMin: Millis
  /** A follower stands for election after a random silence between `electionTimeoutMin` and this. */
  electionTimeoutMax: Millis
  heartbeatInterval: Millis
  /** The size limit of the entries in one append, and of the committed entries in one Ready; a single entry may be larger. */
  entriesBytesMax: number
  /** The limit for the bytes sent to one follower that are not known to have arrived. */
  inflightBytesMax: number
  /** The limit for the bytes sent to one follower that are not on its disk yet, those in flight included. */
  unsavedBytesMax: number
}

export const raftOptionsDefault: Omit<RaftOptions, 'id' | 'random'> = {
  electionTimeoutMin: 1000,
  electionTimeoutMax: 2000,
  heartbeatInterval: 100,
  entriesBytesMax: 1024 * 1024,
  inflightBytesMax: 8 * 1024 * 1024,
  unsavedBytesMax: 64 * 1024 * 1024,
}

type MessageOf<T extends Message['type']> = Extract<Message, { type: T }>

export interface Predecessor {
  id: ServerId
  handedOver: boolean
}

export class Raft {
  readonly id: ServerId
  readonly #options: RaftOptions
  readonly #log: ReplicatedLog
  readonly #outbox = new Outbox()
  #term: Term
  #vote: ServerId
  #role: Role = 'follower'
  #leader: ServerId | '' = ''
  #leadership: Leadership | undefined
  /** Follower: the newest heartbeat round that was answered in this term, and the `match` of that answer. */
  #lastAcknowledgement = { term: 0, round: 0, match: 0 }
  /** Candidate and pre-candidate: the answers so far. */
  #votes = new Map<ServerId, boolean>()
  /** The last other server that was known to lead, and whether it asked for the latest election. Decides nothing. */
  #predecessor: Predecessor | undefined
  #leaderHeardAt: Millis | undefined
  /** When the leader of a term last refused a connection. */
  #connectionRefusal: { term: Term; at: Millis } | undefined
  /** A vote before this time would break a promise given to a leader. */
  #noVoteBefore: Millis
  #electionDeadline: Millis
  #tickedAt: Millis
  /** The time of the latest call. */
  #now: Millis
  /** After a stall of this process nothing times out before this, so that the messages that queued up are handled first. */
  #noTimeoutBefore: Millis
  #heartbeatDue = false

  /** The configurations of the last `configuration` events. */
  #reportedConfigurations: { latest: Configuration; committed: Configuration }

  constructor(options: RaftOptions, restored: PersistentState, now: Millis) {
    assert(
      options.heartbeatInterval < options.electionTimeoutMin &&
        options.electionTimeoutMin <= options.electionTimeoutMax,
      `expected heartbeat < election timeout min <= max, received ${options.heartbeatInterval}, ${options.electionTimeoutMin}, ${options.electionTimeoutMax}`,
    )
    const { hardState, snapshot } = restored
    this.id = options.id
    this.#options = options
    this.#term = hardState.term
    this.#vote = hardState.vote
    this.#log = new ReplicatedLog(restored)
    const { latest, committed } = this.#log.configurations
    this.#reportedConfigurations = { latest, committed }
    // A snapshot can reach the disk before the hard state of its last term. A vote in that term would have been saved
    // before it was sent, so there was none.
    if (snapshot !== undefined && snapshot.term > this.#term) {
      this.#term = snapshot.term
      this.#vote = ''
    }
    const { lastTerm } = this.#log.entries
    assert(lastTerm <= this.#term, `the log on disk is of term ${lastTerm}, beyond the term on disk, ${this.#term}`)
    this.#tickedAt = now
    this.#now = now
    this.#noTimeoutBefore = now
    this.#electionDeadline = now + this.#electionTimeout()
    // Before the restart this server may have answered a heartbeat a moment ago, and the leader's lease depends on
    // that.
    this.#noVoteBefore = this.#term === 0 ? now : now + options.electionTimeoutMin
  }

  get role(): Role {
    return this.#role
  }
  get term(): Term {
    return this.#term
  }
  /** The id of the leader; '' when unknown. */
  get leader(): ServerId | '' {
    return this.#leader
  }
  /** As the leader: the servers whose votes elected it. */
  get electedBy(): ServerId[] {
    return this.#role === 'leader' ? [...this.#votes].flatMap(([id, granted]) => (granted ? [id] : [])) : []
  }
  /** As the leader: the previous leader. Undefined: it was this server, or there was none since the start. */
  get predecessor(): Predecessor | undefined {
    return this.#predecessor
  }
  get commit(): Index {
    return this.#log.commit
  }
  get lastIndex(): Index {
    return this.#log.entries.lastIndex
  }
  /** The latest configuration in the log, committed or not: it is the one in force. */
  get configuration(): Configuration {
    return this.#log.configurations.latest
  }
  get committedConfiguration(): Configuration {
    return this.#log.configurations.committed
  }
  get snapshotMark(): SnapshotMark | undefined {
    return this.#log.snapshotMark
  }
  /** Entries up to here are on this server's disk. */
  get savedIndex(): Index {
    return this.#log.saves.savedIndex
  }

  /** The encoded size of all entries after `index`. Takes time in proportion to their number. */
  bytesAfter(index: Index): number {
    return this.#log.entries.bytesAfter(index)
  }

  /** The time since this server, as leader, last heard from a majority, or else from a leader. Infinite: never. */
  quorumContact(now: Millis): Millis {
    if (this.#leadership !== undefined) return now - this.#leadership.majorityContactAt(this.configuration, now)
    return this.#leaderHeardAt === undefined ? Number.POSITIVE_INFINITY : now - this.#leaderHeardAt
  }

  /** When a server last answered this leader in its term; `now` for this server; undefined: never, or not the leader. */
  lastContactAt(id: ServerId, now: Millis): Millis | undefined {
    if (this.#leadership === undefined) return undefined
    if (id === this.id) return now
    const progress = this.#leadership.progress(id)
    return progress === undefined || progress.answeredRound === 0 ? undefined : progress.lastContactAt
  }

  /** The newest heartbeat round of this leader. */
  get round(): number {
    return this.#leadership?.rounds.current ?? 0
  }

  /** The newest heartbeat round that a server has answered; infinite for this server. */
  answeredRoundOf(id: ServerId): number {
    if (id === this.id) return Number.POSITIVE_INFINITY
    return this.#leadership?.progress(id)?.answeredRound ?? 0
  }

  /** The index up to which a server's disk is known to equal this log; undefined: unknown. */
  matchOf(id: ServerId): Index | undefined {
    return id === this.id ? this.#log.saves.savedIndex : this.#leadership?.progress(id)?.match
  }

  /** The term of the entry at `index`; undefined: it is compacted or not there yet. */
  termAt(index: Index): Term | undefined {
    return this.#log.entries.termAt(index)
  }

  /** The metadata of a snapshot that covers everything up to `index`, the last entry applied. */
  markAt(index: Index): SnapshotMark {
    return this.#log.markAt(index)
  }

  /** Committed entries from `index` on, at least one if there is one; undefined: compacted, a snapshot is needed. */
  entriesFrom(index: Index, bytesMax: number): Entry[] | undefined {
    return index <= this.#log.entries.startIndex
      ? undefined
      : this.#log.entries.slice(index, this.#log.commit, bytesMax)
  }

  /** Call it about every `heartbeatInterval`. All timeouts are checked here, and only here. */
  tick(now: Millis): void {
    if (now - this.#tickedAt > this.#options.electionTimeoutMin / 2)
      this.#noTimeoutBefore = now + this.#options.heartbeatInterval
    this.#tickedAt = now
    this.#now = now
    const leadership = this.#leadership
    if (leadership !== undefined) {
      // The tolerance keeps an early timer from delaying the heartbeat by a whole tick.
      this.#heartbeatDue ||= now - leadership.rounds.lastBegunAt >= 0.9 * this.#options.heartbeatInterval
      leadership.tick(now)
      // Check-quorum: a leader that is cut off steps down, instead of keeping its clients waiting (thesis §6.2).
      if (now >= this.#noTimeoutBefore && this.quorumContact(now) >= this.#options.electionTimeoutMin) {
        this.#stepDown(`no contact with a quorum for ${this.quorumContact(now)} ms`, now)
      }
    } else if (this.#isOnlyVoter() || (now >= this.#electionDeadline && now >= this.#noTimeoutBefore)) {
      this.#onElectionTimeout(now)
    }
  }

  /** Handles a message. It may be late, repeated, or from an unknown server. */
  step(from: ServerId, message: Message, now: Millis): void {
    if (from === this.id) return
    this.#now = now
    if (message.type === 'vote' && !message.transfer && message.term >= this.#term && this.#hasLiveLeader(now)) {
      // Not even the term is taken: a server that cannot hear the leader must not unseat it (thesis §4.2.3).
      this.#refuseVote(from, message, true)
      return
    }
    if (message.term > this.#term) this.#onHigherTerm(from, message, now)
    else if (message.term < this.#term && !this.#onLowerTerm(from, message)) return
    switch (message.type) {
      case 'vote':
        this.#onVote(from, message, now)
        break
      case 'voteReply':
        this.#onVoteReply(from, message, now)
        break
      case 'append':
        this.#onAppend(from, message, now)
        break
      case 'appendReply':
        this.#onAppendReply(from, message, now)
        break
      case 'snapshot':
        this.#onSnapshot(from, message, now)
        break
      case 'timeoutNow':
        this.#onTimeoutNow(now)
        break
      default:
        message satisfies never
    }
  }

  /** The replica reports that the leader has refused a connection, so its process has probably ended. */
  leaderRefusedConnection(now: Millis): void {
    if (this.#role !== 'follower' || this.#leader === '') return
    this.#connectionRefusal = { term: this.#term, at: now }
    this.#advanceElection(now)
  }

  /** The leader has refused a connection and has been silent since, for less than an election timeout. */
  expectsEarlyElection(now: Millis): boolean {
    const refusal = this.#connectionRefusal
    if (refusal?.term !== this.#term || this.#leaderHeardAt === undefined) return false
    const { heartbeatInterval, electionTimeoutMin } = this.#options
    // The leader's last messages use another connection, and may arrive after the refusal.
    return this.#leaderHeardAt < refusal.at + heartbeatInterval && now < this.#leaderHeardAt + electionTimeoutMin
  }

  /** The replica reports that this Ready, and all before it, are on disk. */
  saved(point: SavePoint): void {
    this.#log.saves.complete(point)
    if (this.#leadership !== undefined) this.#advanceCommit()
    // A candidate's own vote counts once it is on disk, so that a crash cannot lead to a second vote in this term.
    else if (this.#role === 'candidate' && this.#log.saves.isSaved({ term: this.#term, vote: this.id })) {
      this.#countVote(this.id, true, this.#now)
    }
  }

  get hasRemovedFollowers(): boolean {
    return this.#leadership?.hasRemovedFollowers === true
  }

  /**
   * Appends commands to the log. They are committed, or lost together with this leadership.
   * @returns the index of the first; undefined: not the leader, or about to transfer leadership, and nothing was
   * appended.
   */
  propose(data: Uint8Array[]): Index | undefined {
    assert(data.length > 0, 'expected at least one command to propose')
    if (this.#leadership === undefined || this.#leadership.isTransferring || this.#isRemoved) return undefined
    const first = this.#log.entries.lastIndex + 1
    for (const each of data) this.#append('command', each)
    return first
  }

  /**
   * Appends a configuration with one change.
   * @returns its index; undefined: not the leader, or a change is uncommitted, or nothing of this term is committed
   * yet. The last condition matters: without it two leaders in turn could each change one server, and majorities that
   * are two changes apart need not share a server (Ongaro, "bug in single-server membership changes", raft-dev 2015).
   * @throws Refused when the change is invalid
   */
  changeServers(change: ServerChange): Index | undefined {
    const leadership = this.#leadership
    if (leadership === undefined || leadership.isTransferring) return undefined
    const { commit, configurations } = this.#log
    if (commit < leadership.startIndex || configurations.latestIndex > commit) return undefined
    const configuration = configurationAfter(this.configuration, change)
    const entry = this.#append('configuration', encodeConfiguration(configuration))
    leadership.trackFollowers(configuration, entry.index, this.#now)
    // Fewer voters may need fewer copies.
    this.#advanceCommit()
    return entry.index
  }

  /**
   * Creates a cluster with these members. To be called on one server only; the others start empty and learn the members
   * from it.
   * @throws Refused when this server has any state, or the configuration is invalid
   */
  bootstrap(configuration: Configuration): void {
    if (this.#term > 0 || this.#log.entries.lastIndex > 0 || this.configuration.servers.length > 0) {
      throw new Refused(
        `cannot bootstrap: this server has state (term ${this.#term}, last index ${this.#log.entries.lastIndex})`,
      )
    }
    checkBootstrap(configuration, this.id)
    this.#term = 1
    this.#append('configuration', encodeConfiguration(configuration))
    // No other server can be standing for election: none knows the members.
    this.#electionDeadline = Number.NEGATIVE_INFINITY
  }

  /**
   * Starts a leadership transfer to `to`, or to the most up-to-date voter. Proposals are refused until the other server
   * leads or an election timeout has passed. Returns whether a transfer was started.
   */
  transferLeadership(to: ServerId | undefined, now: Millis): boolean {
    return this.#leadership?.beginTransfer(to, this.configuration, now) ?? false
  }

  /** Proposals are refused until the other server leads, or has not taken over in time. */
  get isTransferring(): boolean {
    return this.#leadership?.isTransferring === true
  }

  /**
   * Requests a linearizable read. `Ready.reads` has its index once a majority confirmed that no newer leader existed at
   * the request.
   */
  requestRead(id: ReadId): void {
    if (this.#leadership === undefined) this.#outbox.reads.push({ id, index: undefined })
    else this.#leadership.requestRead(id, this.#log.commit)
  }

  /**
   * The commit index while this leader's lease holds: no other leader can have committed more. Check again before
   * sending the answer.
   */
  leaseIndex(now: Millis): Index | undefined {
    const leadership = this.#leadership
    if (leadership === undefined || this.#log.commit < leadership.startIndex) return undefined
    const end = leadership.leaseEnd(this.configuration)
    return end !== undefined && now < end ? this.#log.commit : undefined
  }

  /** The replica reports whether it has transferred the snapshot at `mark` to a follower. */
  snapshotSent(to: ServerId, ok: boolean, mark: SnapshotMark): void {
    this.#leadership?.snapshotSent(to, ok, mark)
  }

  /** A snapshot at `mark` is durable here. Removes the entries that it covers, except for the last `keep`. */
  compact(mark: SnapshotMark, keep: number): void {
    this.#log.compact(mark, keep)
  }

  /** The work to save, send and apply now; undefined: nothing. Each result is returned once. */
  ready(now: Millis): Ready | undefined {
    this.#now = now
    this.#flushLeadership(now)
    this.#reportConfigurations()
    const { saves, pendingSnapshot: snapshot } = this.#log
    const hardState = this.#hardState()
    const hardStateNew = !saves.wasSubmitted(hardState)
    // After a snapshot the log on disk starts anew. Entries after it, and messages that depend on it, come with the
    // next Ready.
    const alone = snapshot !== undefined
    const entries = alone ? [] : this.#log.unsubmittedEntries()
    let save: SavePoint | undefined
    if (hardStateNew || alone || entries.length > 0) {
      const index = snapshot?.index ?? this.#log.entries.lastIndex
      save = { term: this.#log.entries.termAt(index) as Term, index, ready: saves.submit(hardState, index) }
    }
    this.#log.pendingSnapshot = undefined
    const taken = this.#outbox.take({ saves: save !== undefined && !alone, idle: saves.idle })
    const committed = alone ? [] : this.#log.takeCommitted(this.#options.entriesBytesMax)
    const { messages, reads, events } = taken
    if (save === undefined && messages.length + committed.length + reads.length + events.length === 0) return undefined
    return { save, hardState: hardStateNew ? hardState : undefined, entries, snapshot, committed, ...taken }
  }

  /** The leader's part of `ready`. */
  #flushLeadership(now: Millis): void {
    const leadership = this.#leadership
    if (leadership === undefined) return
    const { configuration } = this
    const mark = this.#log.snapshotMark
    const heartbeat = this.#heartbeatDue
    this.#heartbeatDue = false
    this.#outbox.send(...leadership.flush({ now, heartbeat, commit: this.#log.commit, mark, configuration }))
    this.#outbox.reads.push(...leadership.releaseReads(configuration, this.#log.commit))
    if (!this.#isRemoved) return
    // The followers know the commit index by now. One of them is asked to stand, so that no election timeout has to
    // pass.
    this.#outbox.send(...leadership.appointSuccessor(configuration, now))
    this.#stepDown('this server is no longer a voter', now)
  }

  #hardState(): HardState {
    return { term: this.#term, vote: this.#vote }
  }

  // --- terms and roles

  #onHigherTerm(from: ServerId, message: Message, now: Millis): void {
    switch (message.type) {
      case 'vote':
        // A pre-vote asks about a term that has not begun.
        if (!message.pre) this.#becomeFollower(message.term, '', now)
        break
      case 'voteReply':
        // A granted pre-vote repeats the term that this server asked about.
        if (!(message.pre && message.granted)) this.#becomeFollower(message.term, '', now)
        break
      case 'append':
      case 'snapshot':
        this.#becomeFollower(message.term, from, now)
        break
      case 'appendReply':
      case 'timeoutNow':
        this.#becomeFollower(message.term, '', now)
        break
      default:
        message satisfies never
    }
  }

  /** Tells the sender about the current term if necessary. Returns whether the message must still be handled. */
  #onLowerTerm(from: ServerId, message: Message): boolean {
    switch (message.type) {
      case 'vote':
        this.#refuseVote(from, message, false)
        return false
      case 'append':
      case 'snapshot':
        // Round 0: the sender may lead again in our term, and must not count this as an answer to a round of that term.
        this.#outbox.sendAfterSave(from, this.#refusal(0, 0))
        return false
      case 'voteReply':
        // A refused pre-vote has the voter's own term, which may be lower than ours.
        return message.pre && !message.granted
      case 'appendReply':
      case 'timeoutNow':
        return false
      default:
        return message satisfies never
    }
  }

  #becomeFollower(term: Term, leader: ServerId | '', now: Millis): void {
    const before = { role: this.#role, term: this.#term, leader: this.#leader }
    if (term > this.#term) {
      this.#term = term
      this.#vote = ''
      this.#outbox.dropAcknowledgements()
    }
    if (this.#leadership !== undefined) {
      this.#outbox.reads.push(
        ...this.#leadership.releaseReads(this.configuration, this.#log.commit),
        ...this.#leadership.abandonReads(),
      )
      const transferred = this.#leadership.hasTransferred
      this.#leadership = undefined
      if (before.term < term) {
        const reason = `term ${term} has started`
        this.#outbox.events.push({ type: 'stepDown', reason, term: before.term, transferred })
      }
    }
    // Only hearing from a leader or granting a vote postpones an election: a hopeless candidate must not keep others
    // from standing.
    if (before.role === 'leader') this.#electionDeadline = now + this.#electionTimeout()
    this.#role = 'follower'
    this.#leader = leader
    if (leader !== '') this.#predecessor = { id: leader, handedOver: false }
    else if (before.role === 'leader') this.#predecessor = undefined
    this.#votes.clear()
    if (before.role !== 'follower' || before.leader !== leader) this.#reportRole()
  }

  #stepDown(reason: string, now: Millis): void {
    this.#outbox.events.push({ type: 'stepDown', reason, term: this.#term, transferred: false })
    this.#becomeFollower(this.#term, '', now)
  }

  #reportRole(): void {
    this.#outbox.events.push({ type: 'role', role: this.#role, term: this.#term, leader: this.#leader })
  }

  #becomeLeader(now: Millis, granted: number): void {
    this.#outbox.events.push({ type: 'electionWon', term: this.#term, tally: granted })
    this.#role = 'leader'
    this.#leader = this.id
    this.#leadership = new Leadership(this.#options, this.#log.entries, this.#term, now)
    this.#leadership.trackFollowers(this.configuration, this.#log.configurations.latestIndex, now)
    this.#reportRole()
    // An entry of this term, so that entries of older terms can be committed (§5.4.2, §8).
    this.#append('empty', new Uint8Array(0))
    this.#heartbeatDue = true
  }

  #electionTimeout(): Millis {
    return this.#options.random.between(this.#options.electionTimeoutMin, this.#options.electionTimeoutMax)
  }

  // --- elections

  /** This server leads and heard from a majority recently, or heard from a leader recently: no election is needed. */
  #hasLiveLeader(now: Millis): boolean {
    return this.#leadership === undefined
      ? now < this.#noVoteBefore
      : this.quorumContact(now) < this.#options.electionTimeoutMin
  }

  /** Before an early election, waits only until the leader's lease has ended, even on a clock that runs half as fast. */
  #advanceElection(now: Millis): void {
    if (!this.expectsEarlyElection(now)) return
    const leaseOver = (this.#leaderHeardAt as Millis) + 2 * leaseDuration(this.#options)
    if (leaseOver >= this.#noVoteBefore) return
    this.#noVoteBefore = leaseOver
    this.#electionDeadline = leaseOver
  }

  /**
   * Whether this server is a voter of the latest configuration, or of an earlier one while the latest is not known to
   * be committed. The entry that removes this server may exist only here, and then no other server can be elected
   * without it (thesis §4.2.2, figure 4.6).
   */
  #mayCampaign(): boolean {
    if (this.#log.pendingSnapshot !== undefined) return false
    return this.#log.configurations.possible.some((configuration) => isVoter(configuration, this.id))
  }

  /** No other server can be leading or standing for election, so there is no reason to wait. */
  #isOnlyVoter(): boolean {
    if (this.#role !== 'follower' || !isVoter(this.configuration, this.id)) return false
    const { possible } = this.#log.configurations
    return possible.every((configuration) => voters(configuration).every((id) => id === this.id))
  }

  #onElectionTimeout(now: Millis): void {
    this.#electionDeadline = now + this.#electionTimeout()
    if (this.#leader !== '' || this.#mayCampaign())
      this.#outbox.events.push({ type: 'electionTimeout', lastLeader: this.#leader })
    if (this.#mayCampaign()) {
      this.#becomePreCandidate(now)
    } else if (this.#leader !== '') {
      this.#leader = ''
      this.#reportRole()
    }
  }

  /** Asks whether this server could win an election, without disturbing the others (thesis §9.6). */
  #becomePreCandidate(now: Millis): void {
    const changes = this.#role !== 'preCandidate'
    this.#role = 'preCandidate'
    this.#leader = ''
    this.#votes.clear()
    if (changes) this.#reportRole()
    this.#requestVotes({ pre: true, transfer: false })
    this.#countVote(this.id, true, now)
  }

  #becomeCandidate(now: Millis, transfer: boolean): void {
    if (transfer) this.#predecessor &&= { ...this.#predecessor, handedOver: true }
    this.#term++
    this.#vote = this.id
    this.#role = 'candidate'
    this.#leader = ''
    this.#votes.clear()
    this.#noVoteBefore = now
    this.#electionDeadline = now + this.#electionTimeout()
    this.#reportRole()
    this.#requestVotes({ pre: false, transfer })
  }

  #requestVotes({ pre, transfer }: { pre: boolean; transfer: boolean }): void {
    const term = pre ? this.#term + 1 : this.#term
    const { lastIndex, lastTerm } = this.#log.entries
    for (const to of voters(this.configuration)) {
      if (to === this.id) continue
      const message: Message = { type: 'vote', term, pre, lastIndex, lastTerm, transfer }
      // A real request is sent after the save: if a crash made this server forget the request, it could vote twice in one term.
      if (pre) this.#outbox.send({ to, message })
      else this.#outbox.sendAfterSave(to, message)
    }
  }

  #onVote(from: ServerId, message: MessageOf<'vote'>, now: Millis): void {
    const { lastIndex, lastTerm } = this.#log.entries
    /** Positive: the candidate's log is ahead of this log. */
    const lead = message.lastTerm - lastTerm || message.lastIndex - lastIndex
    const free = message.term > this.#term || this.#vote === from || (this.#vote === '' && this.#leader === '')
    if (message.pre && free && now >= this.#noVoteBefore && this.expectsEarlyElection(now) && this.#mayCampaign()) {
      // All followers stand at nearly the same time. To avoid a split vote, the longer log goes first, then the smaller id.
      if (lead < 0 || (lead === 0 && this.#role === 'preCandidate' && this.id < from)) {
        this.#refuseVote(from, message, false)
        this.#onElectionTimeout(now)
        return
      }
      if (this.#role === 'preCandidate') this.#becomeFollower(this.#term, '', now)
      this.#electionDeadline = now + 2 * this.#options.heartbeatInterval
    }
    if (lead < 0 || !free) {
      this.#refuseVote(from, message, false)
      return
    }
    const { pre, term } = message
    const reply: Message = { type: 'voteReply', term, pre, granted: true, heardLeader: false }
    if (pre) {
      this.#outbox.send({ to: from, message: reply })
      return
    }
    this.#becomeFollower(term, '', now)
    this.#vote = from
    this.#electionDeadline = now + this.#electionTimeout()
    this.#outbox.sendAfterSave(from, reply)
  }

  #refuseVote(to: ServerId, { pre }: MessageOf<'vote'>, heardLeader: boolean): void {
    const message: Message = { type: 'voteReply', term: this.#term, pre, granted: false, heardLeader }
    this.#outbox.sendAfterSave(to, message)
  }

  #onVoteReply(from: ServerId, message: MessageOf<'voteReply'>, now: Millis): void {
    if (message.pre) {
      if (this.#role !== 'preCandidate') return
      // A grant for an earlier request of this term is as good; one of another term is not.
      if (message.granted && message.term !== this.#term + 1) return
      if (message.heardLeader && this.quorumContact(now) < 2 * this.#options.electionTimeoutMax) {
        // The voter heard from the leader that we just lost, only a moment later than we did. Its timeout is about to
        // end too, so ask again soon. If it goes on hearing from a leader, that is a newer one, and asking at the usual
        // pace is enough.
        const soon = now + this.#options.heartbeatInterval * this.#options.random.between(1, 3)
        this.#electionDeadline = Math.min(this.#electionDeadline, soon)
      }
    } else if (this.#role !== 'candidate') {
      return
    }
    if (message.granted) this.#countVote(from, true, now)
    else if (!this.#votes.has(from)) this.#countVote(from, false, now)
  }

  #countVote(from: ServerId, granted: boolean, now: Millis): void {
    if (this.#votes.get(from) === granted) return
    this.#votes.set(from, granted)
    const { outcome, granted: count } = tally(this.configuration, this.#votes)
    if (granted && this.#role === 'candidate') {
      this.#outbox.events.push({ type: 'voteGranted', from, term: this.#term, tally: count })
    }
    if (outcome === 'won') {
      if (this.#role === 'preCandidate') this.#becomeCandidate(now, false)
      else this.#becomeLeader(now, count)
    } else if (outcome === 'lost') {
      this.#becomeFollower(this.#term, '', now)
    }
  }

  #onTimeoutNow(now: Millis): void {
    if (this.#leadership !== undefined || !isVoter(this.configuration, this.id) || !this.#mayCampaign()) return
    // No pre-vote: the leader itself asked for this election, and `transfer` tells the voters so.
    this.#becomeCandidate(now, true)
  }

  // --- the log, as a follower

  #onAppend(from: ServerId, message: MessageOf<'append'>, now: Millis): void {
    this.#followLeader(from, now)
    const { round, previousIndex, previousTerm, entries } = message
    const verified = this.#log.merge(previousIndex, previousTerm, entries)
    if (verified === undefined) {
      this.#outbox.sendAfterSave(from, this.#refusal(round, previousIndex, previousTerm))
      return
    }
    // Only entries that this message proved equal to the leader's: our log may differ after them (§5.3, figure 2).
    this.#log.advanceCommit(Math.min(message.commit, verified))
    this.#acknowledge(from, message, verified)
  }

  #followLeader(from: ServerId, now: Millis): void {
    assert(this.#role !== 'leader', `${from} claims to lead in term ${this.#term}, and so do we`)
    assert(
      this.#leader === '' || this.#leader === from,
      `${from} claims to lead in term ${this.#term}, and so does ${this.#leader}`,
    )
    if (this.#role !== 'follower' || this.#leader !== from) this.#becomeFollower(this.#term, from, now)
    this.#leaderHeardAt = now
    this.#noVoteBefore = now + this.#options.electionTimeoutMin
    this.#electionDeadline = now + this.#electionTimeout()
    this.#advanceElection(now)
  }

  #acknowledge(to: ServerId, { round, entries }: { round: number; entries: readonly Entry[] }, verified: Index): void {
    const saved = Math.min(verified, this.#log.saves.savedIndex)
    if (this.#log.saves.isSaved(this.#hardState()) && (saved === verified || entries.length === 0)) {
      // The message only brought a new commit index: an answer would contain nothing new.
      const { term, round: before, match } = this.#lastAcknowledgement
      if (entries.length === 0 && term === this.#term && round <= before && saved <= match) return
      this.#lastAcknowledgement = { term: this.#term, round, match: saved }
      // The answer depends only on what is on disk already. Sent at once, a slow disk does not look like a dead server.
      this.#outbox.send({ to, message: this.#acceptance(round, saved, verified) })
      return
    }
    this.#lastAcknowledgement = { term: this.#term, round, match: verified }
    this.#outbox.acknowledgeAfterSave(to, this.#acceptance(round, verified, verified))
  }

  #acceptance(round: number, match: Index, verified: Index): MessageOf<'appendReply'> {
    const term = this.#term
    return { type: 'appendReply', term, success: true, round, match, refused: 0, hintIndex: verified, hintTerm: 0 }
  }

  #refusal(round: number, refused: Index, refusedTerm: Term = 0): Message {
    const hint = this.#log.entries.findConflictByTerm(refused, refusedTerm)
    return {
      type: 'appendReply',
      term: this.#term,
      success: false,
      round,
      match: 0,
      refused,
      hintIndex: hint.index,
      hintTerm: hint.term,
    }
  }

  #onSnapshot(from: ServerId, { mark, round }: MessageOf<'snapshot'>, now: Millis): void {
    this.#followLeader(from, now)
    if (mark.index <= this.#log.commit) {
      this.#acknowledge(from, { round, entries: [] }, this.#log.commit)
    } else if (this.#log.installSnapshot(mark)) {
      this.#acknowledge(from, { round, entries: [] }, mark.index)
    } else {
      // Answer after the save, even if the disk is idle now: the Ready with this snapshot is still to come.
      this.#outbox.sendAfterSave(from, this.#acceptance(round, mark.index, mark.index))
    }
  }

  // --- the log, as the leader

  #onAppendReply(from: ServerId, message: MessageOf<'appendReply'>, now: Millis): void {
    const outcome = this.#leadership?.onAppendReply(from, message, now)
    if (outcome === 'pipelining') this.#outbox.events.push({ type: 'pipelining', to: from })
    else if (outcome !== undefined)
      this.#outbox.events.push({ type: 'lostEntries', follower: from, acknowledged: outcome.lost })
    this.#advanceCommit()
  }

  #append(kind: EntryKind, data: Uint8Array): Entry {
    const entry: Entry = { index: this.lastIndex + 1, term: this.#term, kind, data }
    this.#log.append(entry)
    return entry
  }

  #advanceCommit(): void {
    const leadership = this.#leadership
    if (leadership === undefined) return
    const { entries, saves } = this.#log
    const replicated = leadership.majorityMatch(this.configuration, saves.savedIndex)
    // Raft §5.4.2: an entry of an older term may be on a majority and still be replaced (figure 8). It is committed
    // only together with a later entry of the current term.
    if (entries.termAt(replicated) === this.#term) this.#log.advanceCommit(replicated)
  }

  /** The removal of this server, or the loss of its vote, is committed. */
  get #isRemoved(): boolean {
    const { committed, committedIndex, latestIndex } = this.#log.configurations
    return this.#leadership !== undefined && committedIndex === latestIndex && !isVoter(committed, this.id)
  }

  /** Emits an event for each configuration that was appended or committed since the last call. */
  #reportConfigurations(): void {
    const { latest, latestIndex, committed, committedIndex } = this.#log.configurations
    const report = (configuration: Configuration, index: Index, isCommitted: boolean) =>
      this.#outbox.events.push({ type: 'configuration', configuration, index, committed: isCommitted })
    if (latest !== this.#reportedConfigurations.latest && latest !== committed) report(latest, latestIndex, false)
    if (committed !== this.#reportedConfigurations.committed) report(committed, committedIndex, true)
    this.#reportedConfigurations = { latest, committed }
  }
}
