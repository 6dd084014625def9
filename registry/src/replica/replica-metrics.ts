/** The measurements of a replica; `agent/metrics/agent-metrics.ts` reads them. */

import { Summary } from '../lib/counters.ts'
import type { Index, Millis } from '../model.ts'
import type { RaftEvent, Role } from '../raft/message.ts'

export class ReplicaMetrics {
  /** The time from the proposal of an entry by this leader to its commit. */
  readonly commit = new Summary()
  /** The time to save a batch, as leader and as follower. */
  readonly save = { leader: new Summary(), follower: new Summary() }
  /** The time to apply a slice of committed entries. */
  readonly apply = new Summary()
  /** Leader: the time since each other server last answered, sampled periodically. */
  readonly contact = new Summary()
  readonly snapshot = new Summary()
  /** The number of entries proposed by this leader. */
  proposals = 0
  /** The number of reads for which this leader asked a majority. */
  confirmedReads = 0
  /** How often this server entered each role. Every server starts as a follower. */
  readonly roleChanges: Record<Role, number> = { leader: 0, candidate: 0, preCandidate: 0, follower: 1 }
  electionTimeouts = 0
  #role: Role = 'follower'
  #uncommitted: { last: Index; count: number; at: Millis }[] = []

  recordProposed(last: Index, count: number, at: Millis): void {
    this.proposals += count
    this.#uncommitted.push({ last, count, at })
  }

  recordCommitted(index: Index, now: Millis): void {
    let done = 0
    for (const { last, count, at } of this.#uncommitted) {
      if (last > index) break
      this.commit.add(now - at, count)
      done++
    }
    if (done > 0) this.#uncommitted.splice(0, done)
  }

  recordEvent(event: RaftEvent): void {
    if (event.type === 'electionTimeout') this.electionTimeouts++
    if (event.type !== 'role' || event.role === this.#role) return
    this.#role = event.role
    this.roleChanges[event.role]++
    // After a change of role the commit of these entries is no longer observed.
    this.#uncommitted = []
  }
}
