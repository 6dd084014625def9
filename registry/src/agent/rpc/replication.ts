/**
 * How the log reaches this node's store, and what is known of the leader. A server applies its own Raft log
 * (`server-replication.ts`); any other agent observes a server's (`observer.ts`). Reads and writes depend on this alone.
 */
import type { Address, Index, Millis, NodeId, Term } from '../../model.ts'

export interface Replication {
  /** Index of the last entry applied to this node's store. */
  readonly applied: Index
  /** Term of the entry at `applied`. */
  readonly term: Term
  readonly isLeader: boolean
  /** The id of the leader; '' while none is known. */
  readonly leader: NodeId | ''
  /** Where writes are forwarded to; undefined while no leader is known. */
  readonly leaderAddress: Address | undefined
  /** `host:port` of every voter. */
  readonly peers: string[]
  /** UUID of the cluster, '' while this node belongs to none. */
  readonly cluster: string
  /** How long ago this node heard from the leader; infinite when it never has. */
  readonly lastContact: Millis
  /** Resolves once the store holds `index`. */
  waitApplied(index: Index): Promise<void>
  /** Calls `onChange` when any property of the replication has changed. */
  subscribe(onChange: () => void): () => void
}
