/** Writes that wait to be proposed to Raft. The queue is bounded together with the leader's entries that are not settled yet. */
import { Busy, TooLarge } from '../errors.ts'
import type { Index, Millis } from '../model.ts'
import type { Raft } from '../raft/raft.ts'
import { entryOverhead } from './applier.ts'
import { batchOf } from './batch-size.ts'
import type { ReplicaMetrics } from './replica-metrics.ts'
import type { ReplicaOptions } from './replica-options.ts'
import { type PendingProposals, UnsettledEntries, type Waiter } from './waiters.ts'

interface Proposal extends Waiter<{ index: Index; result: unknown }> {
  data: Uint8Array
  /** The decoded command in `data`, if the proposer has decoded it. */
  decoded: unknown
}

interface ProposalQueueOptions {
  raft: Raft
  /** Takes over the callers whose writes were proposed. */
  proposed: PendingProposals
  options: Pick<Required<ReplicaOptions>, 'proposalsMax' | 'proposalBytesMax'>
  measures: ReplicaMetrics
  notLeader(): Error
}

/** Leaves room for headers in the largest frame. */
const entryBytesMax = 4 * 1024 * 1024

export class ProposalQueue {
  readonly #options: ProposalQueueOptions
  readonly #unsettled = new UnsettledEntries()
  #proposals: Proposal[] = []
  #bytes = 0

  constructor(parts: ProposalQueueOptions) {
    this.#options = parts
  }

  get size(): number {
    return this.#proposals.length
  }

  /** @throws TooLarge, Busy */
  add(proposal: Proposal): void {
    const { length } = proposal.data
    if (length > entryBytesMax) {
      throw new TooLarge(`expected a log entry of at most ${entryBytesMax} bytes, received ${length}`)
    }
    const { raft, options } = this.#options
    this.#unsettled.settle(Math.min(raft.commit, raft.savedIndex))
    const waiting = this.#unsettled.count + this.#proposals.length
    const waitingBytes = this.#unsettled.bytes + this.#bytes
    if (waiting >= options.proposalsMax || waitingBytes + length > options.proposalBytesMax) {
      throw new Busy(`${waiting} writes (${waitingBytes} bytes) are already queued; try again later`)
    }
    this.#proposals.push(proposal)
    this.#bytes += length
  }

  /**
   * Proposes one batch. The rest is proposed with the next save. Writes that Raft does not take are rejected. During a transfer of
   * leadership all wait: their proposers turn to the new leader once there is one.
   */
  proposeBatch(now: Millis): void {
    const { raft, proposed, measures, notLeader } = this.#options
    if (raft.isTransferring) return
    while (this.#proposals.length > 0) {
      const { count, bytes } = batchOf(this.#proposals, ({ data }) => data.length)
      const proposals = this.#proposals.splice(0, count)
      this.#bytes -= bytes
      const first = raft.propose(proposals.map(({ data }) => data))
      if (first === undefined) {
        for (const { reject } of proposals) reject(notLeader())
        continue
      }
      for (const [at, proposal] of proposals.entries()) proposed.add(first + at, raft.term, proposal, proposal.decoded)
      this.#unsettled.add(first + count - 1, bytes + count * entryOverhead)
      measures.recordProposed(first + count - 1, count, now)
      return
    }
  }

  /** This server has become the leader. Unsettled entries of earlier leaders count towards the limits like its own. */
  beginLeadership(): void {
    const { raft } = this.#options
    const settled = Math.min(raft.commit, raft.savedIndex)
    this.#unsettled.begin(settled, raft.lastIndex, raft.bytesAfter(settled))
  }

  rejectAll(reason: () => Error): void {
    for (const { reject } of this.#proposals) reject(reason())
    this.#proposals = []
    this.#bytes = 0
  }
}
