/** The observable state of a replica. */
import type { Index, Millis, Term } from '../model.ts'
import type { Configuration, Role, Server, ServerId } from '../raft/message.ts'
import type { Predecessor, Raft } from '../raft/raft.ts'
import type { Wal } from './wal.ts'

/** Live: each property returns the current value. */
export interface ReplicaStatus {
  readonly role: Role
  readonly term: Term
  /** The id of the leader; '' if unknown. */
  readonly leader: ServerId
  /** As the leader: the servers whose votes elected it. */
  readonly electedBy: readonly ServerId[]
  /** As the leader: the previous leader, if that was another server. */
  readonly predecessor: Predecessor | undefined
  /** `host:port`, '' if unknown. */
  readonly leaderAddress: string
  readonly commit: Index
  readonly applied: Index
  readonly lastIndex: Index
  readonly lastTerm: Term
  readonly snapshotIndex: Index
  readonly snapshotTerm: Term
  /** The latest configuration in the log, committed or not: it is the one in force. */
  readonly configuration: Configuration
  /** This server has bootstrapped or joined a cluster, or had contact with one: it must not bootstrap another. */
  readonly hasState: boolean
  /** The time since this server last heard from a leader or was one; 0 on a leader; infinite if neither since the start. */
  readonly lastContact: Millis
  readonly walSyncs: number
  readonly proposalsWaiting: number
}

/** A server of the configuration, as seen by the leader. */
export interface ServerState extends Server {
  /** The time since its last answer; 0 for the leader itself; undefined: no answer in this term. */
  contact: Millis | undefined
  /** The index up to which the server's log on disk equals the leader's. */
  lastIndex: Index
  /** The term of that entry; 0 if the leader has compacted it, because the server is far behind. */
  lastTerm: Term
}

interface StatusSources {
  raft: Raft
  wal: Wal
  now(): Millis
  /** When this server last stopped being the leader; undefined: never. */
  ledUntil(): Millis | undefined
  applied(): Index
  waiting(): number
  addressOf(id: ServerId): string
}

export function statusOf({ raft, wal, now, ledUntil, applied, waiting, addressOf }: StatusSources): ReplicaStatus {
  return {
    get role() {
      return raft.role
    },
    get term() {
      return raft.term
    },
    get leader() {
      return raft.leader
    },
    get electedBy() {
      return raft.electedBy
    },
    get predecessor() {
      return raft.predecessor
    },
    get leaderAddress() {
      return raft.leader === '' ? '' : addressOf(raft.leader)
    },
    get commit() {
      return raft.commit
    },
    get applied() {
      return applied()
    },
    get lastIndex() {
      return raft.lastIndex
    },
    get lastTerm() {
      return raft.termAt(raft.lastIndex) ?? 0
    },
    get snapshotIndex() {
      return raft.snapshotMark?.index ?? 0
    },
    get snapshotTerm() {
      return raft.snapshotMark?.term ?? 0
    },
    get configuration() {
      return raft.configuration
    },
    get hasState() {
      return raft.term > 0 || raft.lastIndex > 0
    },
    get lastContact() {
      if (raft.role === 'leader') return 0
      const at = now()
      return Math.min(raft.quorumContact(at), at - (ledUntil() ?? Number.NEGATIVE_INFINITY))
    },
    get walSyncs() {
      return wal.syncs
    },
    get proposalsWaiting() {
      return waiting()
    },
  }
}
