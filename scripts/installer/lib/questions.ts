/**
 * The questions that scripts/host/cluster.ts answers on a host, with their arguments and answers. Both travel as JSON. The program
 * travels with its caller, so these types may change from one release to the next.
 */
import type { WhatIfShape } from '../../../registry/src/api/what-if-shape.ts'

export interface Questions {
  /** Whether the agent's HTTP API responds. */
  answers(args: NoArguments): true
  'has-leader'(args: NoArguments): boolean
  /** All hosts that the agent knows, also failed and non-voting hosts. Needs no leader. */
  members(args: NoArguments): ClusterMember[]
  /** Whether the token permits the request. True if the agent cannot tell. A token that the agent rejects is false only if `isStrict`. */
  may(args: { method: 'PUT' | 'DELETE'; path: string; isStrict: boolean }): boolean
  /** The names of the services that have an instance on the agent's host. */
  services(args: NoArguments): string[]
  /** The consequences of losing the host, and a sentence about other hosts that are unreachable. Empty if the agent cannot tell. */
  'what-if'(args: { host: string; topics: Topic[] }): string[]

  /** Waits up to 5 seconds for the host's state to advance. `joins` is false for the first host of a cluster. */
  'await-member'(args: { host: string; joins: boolean; expectedServers: number; wasConnected: boolean }): Membership
  /** Waits until each host votes, or does not vote, as configured. */
  'await-votes'(args: { hosts: string[]; seconds: number }): Votes
  'await-healthy'(args: { host: string; goal: HealthGoal; seconds: number }): Verdict
  /** Waits up to 10 seconds until the registrator has confirmed the containers of the agent's host. */
  'await-confirmed'(args: NoArguments): boolean

  /**
   * Waits up to 3 seconds until the cluster can spare the host, and the lock is free. Releases a lock that the same host holds for the
   * same purpose, as the remains of an interrupted run. The holder of the lock must therefore ask `can-spare` instead.
   */
  'await-turn'(args: { host: string; purpose: LockPurpose }): Turn
  /** Whether the cluster keeps its quorum while the host is down. Ignores the lock. */
  'can-spare'(args: { host: string }): Verdict
  /** The session ends no sooner than `seconds` after its creation, and releases the lock. */
  'create-session'(args: { host: string; purpose: LockPurpose; seconds: number }): SessionCreation
  /** Whether the session holds the lock afterwards. The holder may ask again. */
  lock(args: { host: string; purpose: LockPurpose; session: string }): boolean
  /** Releases the lock. False if the cluster has refused, such as without a leader. */
  'destroy-session'(args: { session: string }): boolean

  /** An agent of any release answers, unless it finds no leader within 3 seconds. `address` asks another host's agent, without a token. */
  releases(args: { address?: string }): ClusterReleases

  /** Whether a member can move into the tunnel. */
  'tunnel-obstacle'(args: NoArguments): Verdict
  /** The addresses that the other hosts have in the tunnel, or will have after their move. */
  'tunnel-addresses'(args: { host: string }): string[]
  /** Waits until the table of peers has the host with this endpoint. */
  'await-row'(args: { host: string; endpoint: string; seconds: number }): boolean

  /** Refuses if `docker rollcall` has deployed projects on the host. The obstacle says what to do about the projects. */
  'deployment-risk'(args: { host: string }): Verdict
  /** Refuses if hosts behind NAT would lose their last relay. */
  'relay-risk'(args: { host: string }): Verdict
  /** A cluster without a leader gives no answer. */
  'removal-risk'(args: { host: string }): QuorumChange
  /** A cluster without a leader gives no answer. */
  'demotion-risk'(args: { host: string }): QuorumChange
  /** A cluster without a leader gives no answer. */
  'find-host'(args: { host: string }): FoundHost
  'remove-server'(args: { serverId: string }): Verdict
  /** Removes the services and tokens of a host that is down. */
  'remove-member'(args: { host: string }): Removal
  /** Waits until there is a leader, and none of the hosts votes. */
  'await-no-votes'(args: { hosts: string[]; seconds: number }): boolean
  /**
   * Withdraws the report of this host's recovery process, and then returns the backup settings that other hosts report. Of several hosts
   * that leave at once, one therefore finds no report, and keeps its settings.
   */
  'give-up-backup-settings'(args: { host: string }): SettingsVersion[]
  /** Makes the agent leave the cluster and exit. */
  leave(args: NoArguments): { ok: true } | { ok: false; httpStatus: number }
}

export type Question = keyof Questions
export type ArgumentsOf<Q extends Question> = Parameters<Questions[Q]>[0]
export type AnswerTo<Q extends Question> = ReturnType<Questions[Q]>

/** Asks one host. Resolves to `undefined` if the agent, Docker or the host does not answer. No answer is ever `undefined` or `null`. */
export type Ask = <Q extends Question>(question: Q, args: ArgumentsOf<Q>) => Promise<AnswerTo<Q> | undefined>

type NoArguments = Record<string, never>

export type Topic = WhatIfShape['Consequences'][number]['Topic']

/** An obstacle is a sentence for the user, without a full stop. */
export type Refusal = { ok: false; obstacle: string }
export type Verdict = { ok: true } | Refusal
/** `effect` describes the quorum after the change, and is empty if there is nothing to say. */
export type QuorumChange = { ok: true; effect: string } | Refusal

/** `none`: the agent's list of members lacks the host. */
export type MemberStatus = 'none' | 'alive' | 'leaving' | 'left' | 'failed'

export interface ClusterMember {
  name: string
  status: MemberStatus
  /** Without brackets and port. */
  address: string
  /** Absent for the default port, 8301. */
  gossipPort?: number
  isVoter: boolean
}

export interface ClusterReleases {
  /** The data format level. */
  level: number
  /** All agents that have not left. The version is from the agent's gossip tag, and unknown with the status `none`. */
  agents: { name: string; status: MemberStatus; version: string }[]
}

export interface Membership {
  /**
   * - `alone`: the host sees no other member.
   * - `connected`: the host sees members, but no leader. That is also true of an agent that the cluster refuses.
   * - `unreached`: the cluster is running, but has not contacted the host.
   */
  state: 'alone' | 'connected' | 'unreached' | 'member'
  /** The number of live servers that will vote. */
  servers: number
  /** Higher than in the question if the first host waits for more servers. */
  expectedServers: number
}

/** There is an obstacle for each host that is not ready. */
export type Votes = { ok: true; voters: number } | { ok: false; obstacles: string[] }

/** `answers`: HTTP and DNS work. `votes`: the leader also reports the host as a healthy voter or non-voting server. */
export type HealthGoal = 'answers' | 'votes'

export type LockPurpose = 'upgrade' | 'reboot' | 'removal'
export type LockExemption = 'no-cluster' | 'no-vote' | 'too-few' | 'too-few-voters'
export type Turn =
  { state: 'needs-lock' } | { state: 'needs-no-lock'; reason: LockExemption } | { state: 'blocked'; obstacle: string }
export type SessionCreation = { ok: true; session: string } | { ok: false }

/** What the cluster stores about a host. */
export interface Traces {
  status: MemberStatus
  /** Absent if the host is no Raft server. */
  serverId?: string | undefined
  inCatalog: boolean
  inTunnel: boolean
  tokens: number
}

/** Identifies the backup settings. With the same `cluster`, a higher version replaces the lower versions. */
export interface SettingsVersion {
  cluster: string
  version: number
}

export type FoundHost =
  { state: 'alive' } | { state: 'dead'; serverId?: string | undefined } | { state: 'unknown'; members: string[] }

export type Removal = { state: 'removed' } | { state: 'incomplete'; traces: Traces }
