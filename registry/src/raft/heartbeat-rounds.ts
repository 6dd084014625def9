/**
 * Heartbeat rounds and what they prove. A round has a number and a start time. An answer proves that its sender was a
 * follower of this leader at some moment after that start. Once a majority has answered, the round proves leadership at
 * its start: the lease (how recently was this server certainly the leader?) and read index (was it still the leader
 * after the read arrived?) rest on that (thesis §6.4).
 */
import type { Index, Millis } from '../model.ts'
import type { ReadId, ReadState } from './message.ts'

interface PendingRead {
  id: ReadId
  index: Index
  /** The round that must be answered; undefined until the next one begins. */
  round: number | undefined
}

export class HeartbeatRounds {
  /** The newest round; 0 before the first. */
  current = 0
  lastBegunAt: Millis
  /** The start times of the rounds, beginning with the newest that a majority answered. */
  #begun: { round: number; at: Millis }[] = []
  #pendingReads: PendingRead[] = []
  /** The newest round that was started for a read. */
  #readRound = 0

  constructor(now: Millis) {
    this.lastBegunAt = now
  }

  /** @param index the index that must be applied before the read may be answered */
  addRead(id: ReadId, index: Index): void {
    this.#pendingReads.push({ id, index, round: undefined })
  }

  /**
   * Reads that arrive together share a round. While a round for reads is unanswered, later reads wait for it to end or
   * for the next heartbeat. No read may use a round that began before the read arrived.
   */
  readNeedsRound(answered: number): boolean {
    return this.#readRound <= answered && this.#pendingReads.some(({ round }) => round === undefined)
  }

  begin(now: Millis): void {
    this.current++
    this.lastBegunAt = now
    this.#begun.push({ round: this.current, at: now })
    for (const waiting of this.#pendingReads) {
      if (waiting.round !== undefined) continue
      waiting.round = this.current
      this.#readRound = this.current
    }
  }

  /** The start of the newest round that a majority answered; undefined: there is none. */
  confirmedRoundStart(answered: number): Millis | undefined {
    while (this.#begun.length > 1 && (this.#begun[1] as { round: number }).round <= answered) this.#begun.shift()
    const oldest = this.#begun[0]
    return oldest !== undefined && oldest.round <= answered ? oldest.at : undefined
  }

  /** Removes and returns the reads that may be answered: their round was answered and their index is committed. */
  releaseReads(answered: number, commit: Index): ReadState[] {
    const certain = ({ round, index }: PendingRead) => round !== undefined && round <= answered && index <= commit
    const released = this.#pendingReads.filter(certain)
    if (released.length === 0) return []
    this.#pendingReads = this.#pendingReads.filter((waiting) => !certain(waiting))
    return released.map(({ id, index }) => ({ id, index }))
  }

  /** Removes all pending reads, when leadership is lost. Their index is undefined. */
  abandonReads(): ReadState[] {
    const abandoned = this.#pendingReads.map(({ id }) => ({ id, index: undefined }))
    this.#pendingReads = []
    return abandoned
  }
}
