/**
 * The data types of Raft: messages between servers, what is on disk, and what the core returns to the replica.
 * `codec.ts` has the binary formats.
 */
import type { Index, NodeId, Term } from '../model.ts'

/** The agent's node id. A wiped server comes back under another id, so it cannot vote twice in a term. */
export type ServerId = NodeId

/** A member of the Raft configuration. A non-voter receives the log and never stands for election. */
export interface Server {
  id: ServerId
  /** `host:port` of its rpc channel as it advertises it; IPv6 in brackets. */
  address: string
  voter: boolean
}

/** The members of a cluster. `cluster` is a UUID chosen at bootstrap; '' and no servers: not part of a cluster yet. */
export interface Configuration {
  cluster: string
  servers: Server[]
}

/** `empty` is the leader's first entry of a term (thesis §6.4). */
export type EntryKind = 'command' | 'configuration' | 'empty'

export interface Entry {
  index: Index
  term: Term
  kind: EntryKind
  data: Uint8Array
}

/** Term and vote. Saved before anything that depends on it is sent. `vote` '': no vote in this term. */
export interface HardState {
  term: Term
  vote: ServerId
}

/** The position of a snapshot: it covers everything up to and including `index`. */
export interface SnapshotMark {
  index: Index
  term: Term
  configuration: Configuration
  configurationIndex: Index
}

export type Message =
  /**
   * `pre`: only asks whether the vote would be granted (thesis §9.6). `transfer`: the leader asked for this election,
   * so its lease does not matter.
   */
  | { type: 'vote'; term: Term; pre: boolean; lastIndex: Index; lastTerm: Term; transfer: boolean }
  /**
   * A granted pre-vote repeats the requested term; every other reply has the voter's own term. `heardLeader`: refused
   * only because the voter heard from a leader recently, so a retry may soon succeed.
   */
  | { type: 'voteReply'; term: Term; pre: boolean; granted: boolean; heardLeader: boolean }
  /** `round` numbers heartbeat rounds, for leases and read index; entries may be empty. */
  | {
      type: 'append'
      term: Term
      previousIndex: Index
      previousTerm: Term
      entries: Entry[]
      commit: Index
      round: number
    }
  /** `match`: the follower's log equals the leader's up to here, on its disk. Only valid with `success`. */
  | {
      type: 'appendReply'
      term: Term
      success: boolean
      round: number
      match: Index
      /** On refusal: the refused `previousIndex`; otherwise 0. */
      refused: Index
      /**
       * On refusal: the last position here that may agree with the leader's log, and its term. On success: this log
       * equals the leader's up to here, though perhaps not all on disk yet (never below `match`); `hintTerm` is 0.
       */
      hintIndex: Index
      hintTerm: Term
    }
  /**
   * From the leader's core to its replica: this follower needs the snapshot at or after `mark`. The replica sends it in
   * chunks; the follower's replica gives this same message to its core once every byte is there and verified.
   */
  | { type: 'snapshot'; term: Term; mark: SnapshotMark; round: number }
  /** Stand for election at once (thesis §3.10). */
  | { type: 'timeoutNow'; term: Term }

export interface Envelope {
  to: ServerId
  message: Message
}

export type ReadId = number
/** The state machine must have applied `index` before the read is answered; undefined: this server no longer leads. */
export interface ReadState {
  id: ReadId
  index: Index | undefined
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/** An event for logs, metrics and the agent; never an input to a decision of the core. */
export type RaftEvent =
  | { type: 'role'; role: Role; term: Term; leader: ServerId }
  | { type: 'electionTimeout'; lastLeader: ServerId }
  | { type: 'voteGranted'; from: ServerId; term: Term; tally: number }
  | { type: 'electionWon'; term: Term; tally: number }
  | { type: 'configuration'; configuration: Configuration; index: Index; committed: boolean }
  /** Leader: the follower's log agrees with ours, and entries now flow without waiting for replies. */
  | { type: 'pipelining'; to: ServerId }
  /** `transferred`: another server was asked to take over, and has the whole log. */
  | { type: 'stepDown'; reason: string; term: Term; transferred: boolean }
  /** Leader: the follower lost entries that it had acknowledged; they are sent again. */
  | { type: 'lostEntries'; follower: ServerId; acknowledged: Index }

/**
 * Identifies what one `Ready` saves. Pass it to `Raft.saved` once that Ready, and all before it, are on disk. A later
 * one covers the earlier ones, so a replica that saves several at once reports only the last. `index` and `term` are
 * those of the last entry.
 */
export interface SavePoint {
  term: Term
  index: Index
  /** The number of this Ready among those that had something to save, from 1. */
  ready: number
}

/** The output of the core, returned once. Save Readys one after the other, in order. */
export interface Ready {
  /** Pass this to `Raft.saved` once `hardState`, `entries` and `snapshot` are on disk; undefined: nothing to save. */
  save: SavePoint | undefined
  /** Save this first, then `entries`; they replace everything in the log from the first of them on. */
  hardState: HardState | undefined
  entries: Entry[]
  /**
   * A snapshot to restore, whose bytes are already on disk. It becomes the state and the start of the log, and every
   * entry on disk is dropped. Never together with `entries`, `afterSave` or `committed`: those come with the next
   * Ready.
   */
  snapshot: SnapshotMark | undefined
  /** Send at once, without waiting for the disk: a leader's appends and heartbeats promise nothing about its own disk. */
  messages: Envelope[]
  /** Send only when this Ready is on disk: votes and acknowledgements. Empty when there is nothing to save. */
  afterSave: Envelope[]
  /** Apply in order; every index once, without gaps. */
  committed: Entry[]
  reads: ReadState[]
  events: RaftEvent[]
}

/** A change of one server at a time (thesis §4.1): any majority of the old meets any majority of the new. */
export type ServerChange =
  | { type: 'add'; id: ServerId; address: string; voter: boolean }
  | { type: 'promote'; id: ServerId }
  | { type: 'remove'; id: ServerId }
