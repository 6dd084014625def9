/**
 * The leader's side of Raft: what a server does between winning an election and losing its leadership.
 *
 * The problem. Several servers keep copies of one log. If each of them accepted writes, the copies would differ.
 *
 * The idea. One server at a time, the leader, accepts writes. It appends them to its own log and copies that log to the
 * others, its followers. An entry is committed as soon as a majority of the servers has it on disk. From then on it
 * cannot be lost: the next leader needs the votes of a majority, and any two majorities share a server.
 *
 * How it works.
 *
 * - Each follower has a `Progress`: `match`, the index up to which its log is known to equal ours, and `next`, the next
 *   entry to send. A follower takes entries only when it has the same entry before them. When it refuses, `next` moves
 *   back until the logs agree. A follower that needs entries which are already compacted gets a snapshot.
 * - Nothing is sent at the moment when something happens. Once per turn, `flush` compares what each follower was sent
 *   with what it should have, and sends the difference. So proposals share one message, and a lost message is no
 *   special case.
 * - Heartbeats go out in numbered rounds. When a majority has answered a round, this server was certainly the leader at
 *   the start of that round. A consistent read waits for a round that began after the read arrived (read index). A
 *   default read relies on the last confirmed round for a little more than a heartbeat interval (lease): voters that
 *   have just heard a leader refuse to elect another one.
 * - To hand over leadership, the leader stops accepting writes, waits until its successor has the whole log, and asks
 *   it to start an election at once (`timeoutNow`).
 *
 * What it promises. `majorityMatch` counts only copies that are on disk. The lease is safe as long as no server's clock
 * runs more than twice as fast as another's. This class decides what to send; terms, votes and the commit index are in
 * `raft.ts`.
 *
 * Further reading: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), §5.3, §5.4 and
 * §8; Ongaro's thesis, "Consensus: Bridging Theory and Practice", §3.10 on transfer and §6.4 on reads. Next:
 * `progress.ts`, `raft.ts`.
 */
import { assert } from '../errors.ts'
import type { Index, Millis, Term } from '../model.ts'
import { entryLength } from './codec.ts'
import { HeartbeatRounds } from './heartbeat-rounds.ts'
import type { Log } from './log.ts'
import type { Configuration, Envelope, Message, ReadId, ReadState, ServerId, SnapshotMark } from './message.ts'
import { Progress } from './progress.ts'
import { reachedByMajority, voters } from './quorum.ts'

interface LeadershipOptions {
  id: ServerId
  electionTimeoutMin: Millis
  electionTimeoutMax: Millis
  heartbeatInterval: Millis
  entriesBytesMax: number
  inflightBytesMax: number
  unsavedBytesMax: number
}

type AppendReply = Extract<Message, { type: 'appendReply' }>

interface Transfer {
  to: ServerId
  deadline: Millis
  /** The successor had the whole log and was asked to start an election. */
  isAsked: boolean
}

export class Leadership {
  readonly term: Term
  /**
   * The first entry of this term. Once it is committed, this leader knows everything that is committed (§5.4.2, §8).
   */
  readonly startIndex: Index
  readonly rounds: HeartbeatRounds
  #options: LeadershipOptions
  #log: Log
  #followers = new Map<ServerId, Progress>()
  #transfer: Transfer | undefined
  /** A server was asked to start an election at once. That message may arrive at any later time. */
  #timeoutNowSent = false

  constructor(options: LeadershipOptions, log: Log, term: Term, now: Millis) {
    this.#options = options
    this.#log = log
    this.term = term
    this.startIndex = log.lastIndex + 1
    this.rounds = new HeartbeatRounds(now)
  }

  /**
   * Sets the servers to replicate to. One that is no longer among them gets the entry of its removal, at `index`,
   * first.
   */
  trackFollowers(configuration: Configuration, index: Index, now: Millis): void {
    for (const { id } of configuration.servers) {
      if (id === this.#options.id) continue
      const known = this.#followers.get(id)
      if (known === undefined) this.#followers.set(id, new Progress(this.#log.lastIndex + 1, now))
      else known.removalIndex = undefined
    }
    for (const [id, progress] of this.#followers) {
      if (!configuration.servers.some((server) => server.id === id)) progress.removalIndex ??= index
    }
  }

  /** A removed server still gets entries, until it knows of its removal. */
  get hasRemovedFollowers(): boolean {
    return [...this.#followers.values()].some(({ removalIndex }) => removalIndex !== undefined)
  }

  progress(id: ServerId): Progress | undefined {
    return this.#followers.get(id)
  }

  /** The highest index that is on the disks of a majority; this server's own disk has everything up to `saved`. */
  majorityMatch(configuration: Configuration, saved: Index): Index {
    return reachedByMajority(configuration, (id) =>
      id === this.#options.id ? saved : (this.#followers.get(id)?.match ?? 0),
    )
  }

  /** When a majority, this server included, last answered. */
  majorityContactAt(configuration: Configuration, now: Millis): Millis {
    return reachedByMajority(configuration, (id) =>
      id === this.#options.id ? now : (this.#followers.get(id)?.lastContactAt ?? Number.NEGATIVE_INFINITY),
    )
  }

  /** The newest heartbeat round that a majority has answered. */
  majorityRound(configuration: Configuration): number {
    return reachedByMajority(configuration, (id) =>
      id === this.#options.id ? this.rounds.current : (this.#followers.get(id)?.answeredRound ?? 0),
    )
  }

  /**
   * Until this time no other leader can be elected, as long as no clock runs more than twice as fast as another: a
   * majority answered a round, and refuses votes for at least twice `leaseDuration` after hearing from its leader. There is no
   * lease for the rest of the term once `timeoutNow` was sent, because voters make an exception for that election
   * (thesis §6.4.1, §3.10).
   */
  leaseEnd(configuration: Configuration): Millis | undefined {
    if (this.#timeoutNowSent) return undefined
    const at = this.rounds.confirmedRoundStart(this.majorityRound(configuration))
    // A lone server begins rounds less often, and has no follower that could vote early.
    const isAlone = configuration.servers.every(({ id }) => id === this.#options.id)
    const duration = isAlone ? this.#options.electionTimeoutMin / 2 : leaseDuration(this.#options)
    return at === undefined ? undefined : at + duration
  }

  requestRead(id: ReadId, commit: Index): void {
    this.rounds.addRead(id, Math.max(commit, this.startIndex))
  }

  /** Reads that can no longer be answered. */
  abandonReads(): ReadState[] {
    return this.rounds.abandonReads()
  }

  releaseReads(configuration: Configuration, commit: Index): ReadState[] {
    return this.rounds.releaseReads(this.majorityRound(configuration), commit)
  }

  /** Updates the follower's progress. Returns a change worth an event. */
  onAppendReply(from: ServerId, reply: AppendReply, now: Millis): 'pipelining' | { lost: Index } | undefined {
    const progress = this.#followers.get(from)
    if (progress === undefined) return undefined
    assert(
      reply.round <= this.rounds.current,
      `${from} answers round ${reply.round} of term ${this.term}, but only ${this.rounds.current} have begun`,
    )
    progress.recordReply(reply.round, now)
    return reply.success ? this.#onAccepted(from, progress, reply) : this.#onRefused(progress, reply)
  }

  #onAccepted(from: ServerId, progress: Progress, { match, hintIndex, round }: AppendReply): 'pipelining' | undefined {
    const verified = Math.max(match, hintIndex)
    assert(
      verified <= this.#log.lastIndex,
      `${from} has entries up to ${verified} in term ${this.term}, but its leader's log ends at ${this.#log.lastIndex}`,
    )
    progress.recordMatch(match, verified, round)
    // A follower below the start of our log needs a snapshot. One that is beyond it need not wait for a snapshot on its
    // way.
    if (progress.state === 'replicate' || verified < this.#log.startIndex) return undefined
    progress.becomeReplicate(verified)
    return 'pipelining'
  }

  #onRefused(progress: Progress, reply: AppendReply): { lost: Index } | undefined {
    const { refused, round } = reply
    if (progress.state === 'snapshot') return undefined
    const meeting = this.#log.findConflictByTerm(reply.hintIndex, reply.hintTerm)
    const next = Math.max(1, Math.min(refused, Math.min(meeting.index, reply.hintIndex) + 1))
    if (refused <= progress.match) {
      if (!progress.hasLostEntries(refused, round)) return undefined
      const lost = progress.match
      progress.resetMatch(next)
      return { lost }
    }
    // In state probe only the answer to the current guess counts.
    if (progress.state === 'probe' && refused !== progress.next - 1) return undefined
    progress.becomeProbe(Math.max(progress.match + 1, next))
    return undefined
  }

  /** The replica reports the end of a snapshot transfer that this leadership requested. */
  snapshotSent(to: ServerId, ok: boolean, mark: SnapshotMark): void {
    const progress = this.#followers.get(to)
    if (progress?.state !== 'snapshot' || progress.snapshotIndex !== mark.index) return
    progress.becomeProbe(ok ? Math.max(progress.match, mark.index) + 1 : progress.match + 1)
    // The follower's answer to the next round ends the pause: a transfer that fails at once is retried no faster than
    // heartbeats.
    progress.pause(this.rounds.current, 0)
  }

  get isTransferring(): boolean {
    return this.#transfer !== undefined
  }

  /** The successor had the whole log and was asked to start an election. */
  get hasTransferred(): boolean {
    return this.#transfer?.isAsked === true
  }

  /** @param to undefined: the most up-to-date voter. Returns false when there is no server to transfer to. */
  beginTransfer(to: ServerId | undefined, configuration: Configuration, now: Millis): boolean {
    const successor = to ?? this.#mostUpToDateVoter(configuration, now)
    if (successor === undefined || successor === this.#options.id) return false
    if (!voters(configuration).includes(successor) || !this.#followers.has(successor)) return false
    this.#transfer = { to: successor, deadline: now + this.#options.electionTimeoutMin, isAsked: false }
    return true
  }

  #mostUpToDateVoter(configuration: Configuration, now: Millis): ServerId | undefined {
    let furthest: { id: ServerId; match: Index; answeredRound: number } | undefined
    for (const id of voters(configuration)) {
      const progress = this.#followers.get(id)
      if (progress === undefined || !this.#isResponsive(progress, now)) continue
      const { match, answeredRound } = progress
      // Among equal logs, prefer the server that answered last: another one may have just died.
      const isFurther =
        furthest === undefined ||
        match > furthest.match ||
        (match === furthest.match && answeredRound > furthest.answeredRound)
      if (isFurther) furthest = { id, match, answeredRound }
    }
    return furthest?.id
  }

  #isResponsive(progress: Progress, now: Millis): boolean {
    return progress.answeredRound > 0 && now - progress.lastContactAt < this.#options.electionTimeoutMin
  }

  /** Gives up a transfer that took too long; this server goes on leading. */
  tick(now: Millis): void {
    if (this.#transfer !== undefined && now >= this.#transfer.deadline) this.#transfer = undefined
  }

  /** A leader that was itself removed asks the most up-to-date voter to start an election at once. */
  appointSuccessor(configuration: Configuration, now: Millis): Envelope[] {
    const to = this.#mostUpToDateVoter(configuration, now)
    return to === undefined ? [] : [{ to, message: { type: 'timeoutNow', term: this.term } }]
  }

  /** Sends the followers everything that they lack. `heartbeat`: a round is due. */
  flush({
    now,
    heartbeat,
    commit,
    mark,
    configuration,
  }: {
    now: Millis
    heartbeat: boolean
    commit: Index
    mark: SnapshotMark | undefined
    configuration: Configuration
  }): Envelope[] {
    if (heartbeat || this.rounds.readNeedsRound(this.majorityRound(configuration))) this.rounds.begin(now)
    const envelopes: Envelope[] = []
    for (const [to, progress] of this.#followers) {
      const send = (message: Message) => envelopes.push({ to, message })
      this.#flushTo(progress, { now, commit, mark }, send)
      if (this.#isRemovalKnown(progress, commit, now)) this.#followers.delete(to)
    }
    return envelopes
  }

  #flushTo(
    progress: Progress,
    { now, commit, mark }: { now: Millis; commit: Index; mark: SnapshotMark | undefined },
    send: (message: Message) => void,
  ): void {
    const roundDue = progress.sentRound < this.rounds.current
    // A compacted entry cannot be sent, and its term cannot be compared.
    if (progress.state === 'snapshot' || progress.next <= this.#log.startIndex) {
      // Every log matches at position 0, so this append only announces the leader.
      if (roundDue) send(this.#append(progress, 0, commit, 0))
      if (progress.state === 'snapshot' || progress.paused || !this.#isResponsive(progress, now)) return
      assert(mark !== undefined, `the log starts after ${this.#log.startIndex}, but there is no snapshot`)
      progress.becomeSnapshot(mark.index)
      send({ type: 'snapshot', term: this.term, mark, round: this.rounds.current })
      return
    }
    // An empty append goes first: its answer does not wait for the follower's disk.
    if (roundDue) send(this.#append(progress, progress.next - 1, commit, 0))
    while (progress.next <= this.#log.lastIndex) {
      if (progress.state === 'probe' ? progress.paused : this.#isWindowFull(progress)) break
      send(this.#append(progress, progress.next - 1, commit, this.#options.entriesBytesMax))
    }
    // A new commit index is sent at once, not with the next heartbeat: reads are waiting for it.
    if (progress.state === 'replicate' && progress.sentCommit < commit) {
      send(this.#append(progress, progress.next - 1, commit, 0))
    }
    this.#sendTimeoutNow(progress, roundDue, send)
  }

  #isWindowFull({ inflightBytes, unsavedBytes }: Progress): boolean {
    const { inflightBytesMax, unsavedBytesMax } = this.#options
    return inflightBytes >= inflightBytesMax || inflightBytes + unsavedBytes >= unsavedBytesMax
  }

  /** An append after `previousIndex` with as many entries as fit in `bytesMax`; 0: without entries. */
  #append(progress: Progress, previousIndex: Index, commit: Index, bytesMax: number): Message {
    const entries = bytesMax === 0 ? [] : this.#log.slice(previousIndex + 1, this.#log.lastIndex, bytesMax)
    const previousTerm = previousIndex === 0 ? 0 : this.#log.termAt(previousIndex)
    assert(previousTerm !== undefined, `the term at ${previousIndex} is unknown`)
    progress.sentRound = this.rounds.current
    progress.sentCommit = commit
    if (progress.state === 'probe' && entries.length > 0)
      progress.pause(this.rounds.current, previousIndex + entries.length)
    if (progress.state === 'replicate' && entries.length > 0) {
      const bytes = entries.reduce((sum, entry) => sum + entryLength(entry), 0)
      progress.recordSent(previousIndex + entries.length, bytes)
    }
    const { term, rounds } = this
    return {
      type: 'append',
      term,
      previousIndex,
      previousTerm,
      entries,
      commit,
      round: rounds.current,
    }
  }

  /** Asks the successor to stand once it has the whole log. Repeated each round: the message may be lost. */
  #sendTimeoutNow(progress: Progress, roundDue: boolean, send: (message: Message) => void): void {
    const transfer = this.#transfer
    if (transfer === undefined || this.#followers.get(transfer.to) !== progress) return
    if (progress.match < this.#log.lastIndex || (transfer.isAsked && !roundDue)) return
    transfer.isAsked = true
    this.#timeoutNowSent = true
    send({ type: 'timeoutNow', term: this.term })
  }

  /**
   * A removed server has learned that its removal is committed, or has not answered for too long. It can be forgotten.
   */
  #isRemovalKnown({ removalIndex, match, sentCommit, lastContactAt }: Progress, commit: Index, now: Millis): boolean {
    if (removalIndex === undefined || commit < removalIndex) return false
    return (
      (match >= removalIndex && sentCommit >= removalIndex) || now - lastContactAt > this.#options.electionTimeoutMax
    )
  }
}

/**
 * How long a leader relies on a confirmed round: on a LAN, until the next round is confirmed. Followers wait twice as long
 * before an early election, so all servers must agree on this time.
 */
export function leaseDuration(timing: Pick<LeadershipOptions, 'heartbeatInterval' | 'electionTimeoutMin'>): Millis {
  return Math.min(1.2 * timing.heartbeatInterval, timing.electionTimeoutMin / 2)
}
