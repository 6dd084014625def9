/**
 * The leader's view of one follower, and how it may send to it. The states are those of etcd's raft:
 *
 *   probe       the leader guesses where the two logs agree; at most one message with entries is unanswered
 *   replicate   the logs agree; entries are sent without waiting for answers, as many bytes as the window allows
 *   snapshot    the entries that the follower needs are compacted; a snapshot is on its way, and only heartbeats besides
 *
 * `match` rests only on what the follower reported as being on its disk. `next` is a guess that refusals correct. So
 * every message may be lost, repeated or late without harm.
 */
import type { Index, Millis } from '../model.ts'

interface InflightAppend {
  last: Index
  bytes: number
}

export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe'
  /**
   * The follower's log equals ours up to here, on its disk. Only `resetMatch` lowers it. Invariant: 0 <= match < next.
   */
  match: Index = 0
  /** The next entry to send. */
  next: Index
  /**
   * State probe: no entries are sent. An answer to the current probe, or to the next heartbeat round, ends the pause.
   */
  paused = false
  #pausedInRound = 0
  /** State probe: the last entry of the unanswered message. Invariant: 0 unless `paused`. */
  #probedThrough: Index = 0
  /** State snapshot: the last index in the snapshot that is on its way. */
  snapshotIndex: Index = 0
  /** The time of the last reply in this term; before the first one, the start of the leadership. */
  lastContactAt: Millis
  /** The newest heartbeat round that the follower answered; 0: no answer in this term. */
  answeredRound = 0
  /** The newest heartbeat round and commit index that were sent. */
  sentRound = 0
  sentCommit: Index = 0
  /** The index of the entry that removes this follower. It is sent that entry before it is forgotten. */
  removalIndex: Index | undefined
  /** The newest heartbeat round in which `match` was confirmed. */
  #matchRound = 0
  /** State replicate: messages that are not known to have arrived, oldest first. Invariant: all end above `match`. */
  #inflight: InflightAppend[] = []
  #inflightBytes = 0
  /**
   * Messages that arrived and are not on the follower's disk yet. It may be slow or full; committed entries are applied
   * all the same.
   */
  #unsaved: InflightAppend[] = []
  #unsavedBytes = 0

  constructor(next: Index, now: Millis) {
    this.next = next
    this.lastContactAt = now
  }

  get inflightBytes(): number {
    return this.#inflightBytes
  }

  get unsavedBytes(): number {
    return this.#unsavedBytes
  }

  becomeProbe(next: Index): void {
    this.#enter('probe')
    this.next = next
    // A follower does not take the commit index from a message that it refuses.
    this.sentCommit = 0
  }

  /** The logs agree up to `verified`. Entries of an unanswered probe are not sent again. */
  becomeReplicate(verified: Index): void {
    this.next = Math.max(verified, this.#probedThrough) + 1
    this.#enter('replicate')
  }

  becomeSnapshot(index: Index): void {
    this.#enter('snapshot')
    this.snapshotIndex = index
  }

  #enter(state: Progress['state']): void {
    this.state = state
    this.paused = false
    this.#probedThrough = 0
    this.#inflight = []
    this.#inflightBytes = 0
    this.#unsaved = []
    this.#unsavedBytes = 0
  }

  /** Entries up to `last` were sent in one message. */
  recordSent(last: Index, bytes: number): void {
    this.next = last + 1
    this.#inflight.push({ last, bytes })
    this.#inflightBytes += bytes
  }

  /** State probe: entries up to `last` were sent; 0: none, but none may be sent for now. */
  pause(round: number, last: Index): void {
    this.paused = true
    this.#pausedInRound = round
    this.#probedThrough = last
  }

  recordReply(round: number, now: Millis): void {
    this.lastContactAt = now
    this.answeredRound = Math.max(this.answeredRound, round)
    if (!this.paused || round <= this.#pausedInRound) return
    // A message of an earlier round that is still unanswered counts as lost.
    this.paused = false
    this.#probedThrough = 0
  }

  /** The follower has our log up to `match` on its disk, and up to `verified` at least in memory. */
  recordMatch(match: Index, verified: Index, round: number): void {
    if (match >= this.match) {
      this.match = match
      this.#matchRound = Math.max(this.#matchRound, round)
    }
    const arrived = takeUpTo(this.#inflight, this.state === 'replicate' ? Math.max(match, verified) : match)
    const saved = takeUpTo(this.#unsaved, match)
    const unsaved = arrived.filter(({ last }) => last > match)
    this.#unsaved.push(...unsaved)
    this.#inflightBytes -= sum(arrived)
    this.#unsavedBytes += sum(unsaved) - sum(saved)
    this.next = Math.max(this.next, match + 1, this.state === 'replicate' ? verified + 1 : 0)
  }

  /**
   * The follower refused an append after `refused`. Returns whether this proves that it lost entries which it had
   * acknowledged. Only a refusal that is newer than the acknowledgement does; an older one was merely late.
   */
  hasLostEntries(refused: Index, round: number): boolean {
    return refused <= this.match && round > this.#matchRound
  }

  /** Starts over with a follower that lost entries. */
  resetMatch(next: Index): void {
    this.match = 0
    this.#matchRound = 0
    this.becomeProbe(next)
  }
}

/** Removes and returns the messages that end at `index` or before. */
function takeUpTo(sent: InflightAppend[], index: Index): InflightAppend[] {
  let count = 0
  while (count < sent.length && (sent[count] as InflightAppend).last <= index) count++
  return sent.splice(0, count)
}

function sum(sent: readonly InflightAppend[]): number {
  return sent.reduce((total, { bytes }) => total + bytes, 0)
}
