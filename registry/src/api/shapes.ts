/**
 * The JSON of requests and answers of the HTTP API, in Consul's spelling. The functions of the endpoints name these types, as the client
 * does, so the compiler sees when the two differ. An answer may have more fields than clients read.
 */

import type { CheckStatus } from '../model.ts'
import type { NamingScheme } from './container-meta.ts'
import type { DeploymentShape } from './deployments.ts'
import type { OverviewShape } from './overview.ts'
import type { ProjectServiceShape, ProjectShape } from './project-shapes.ts'

export interface KvPairShape {
  Key: string
  /** The value in Base64; null if it is empty. `textOf` and `bytesOf` decode it. */
  Value: string | null
  /** A decimal text, because 64 bits exceed the precision of a number. */
  Flags: string
  LockIndex: number
  Session?: string
  CreateIndex: number
  ModifyIndex: number
}

/** A network coordinate. All numbers but `Error` are seconds. */
export interface CoordinateShape {
  Vec: number[]
  Error: number
  Adjustment: number
  Height: number
}

export interface NodeCoordinateShape {
  Node: string
  Segment: string
  Coord: CoordinateShape
}

export interface DatacenterCoordinatesShape {
  Datacenter: string
  /** Coordinates of different areas cannot be compared; there is one, `wan`. */
  AreaID: string
  /** The coordinates of the datacenter's servers. */
  Coordinates: NodeCoordinateShape[]
}

export interface SessionRequest {
  Name?: string
  /** The session's node; default: that of the agent that receives the request. */
  Node?: string
  /** A Go duration: `15s`. */
  LockDelay?: string
  Behavior?: 'release' | 'delete'
  TTL?: string
  NodeChecks?: string[]
  ServiceChecks?: { ID: string }[]
}

export interface SessionShape {
  ID: string
  Name: string
  Node: string
  /** The lock-delay in nanoseconds. */
  LockDelay: number
  Behavior: 'release' | 'delete'
  TTL: string
  NodeChecks: string[] | null
  ServiceChecks: { ID: string }[] | null
  CreateIndex: number
  ModifyIndex: number
}

/** One operation of `PUT /v1/txn` on a key. */
export interface KvOperation {
  Verb:
    | 'set'
    | 'cas'
    | 'get'
    | 'get-tree'
    | 'check-index'
    | 'check-not-exists'
    | 'delete'
    | 'delete-tree'
    | 'delete-cas'
    | 'lock'
    | 'unlock'
    | 'check-session'
  Key: string
  /** The value in Base64. */
  Value?: string
  /** The session id, for `lock`, `unlock` and `check-session`. */
  Session?: string
  /** A decimal text of up to 64 bits. */
  Flags?: string
  /** The expected index, for `cas`, `check-index` and `delete-cas`. */
  Index?: number
}

/** The results of a transaction, or the operations that failed: then none was applied. */
export type TxnAnswer = { results: { KV: KvPairShape }[] } | { errors: { OpIndex: number; What: string }[] }

/** One of several ports of a service. The default one is also its `Port`. */
export interface PortShape {
  Name: string
  Port: number
  Default?: boolean
}

/** `PUT /v1/agent/service/register`. */
export interface ServiceRegistration {
  ID?: string
  Name: string
  Tags?: string[]
  Address?: string
  Port?: number
  /** Named ports, in place of `Port`. DNS has each as `NAME.port.SERVICE.service.consul`. */
  Ports?: PortShape[]
  /** A Unix socket, in place of address and port. */
  SocketPath?: string
  Locality?: { Region: string; Zone: string }
  Meta?: Record<string, string>
  EnableTagOverride?: boolean
  Weights?: { Passing: number; Warning: number }
  /** Further addresses by tag, such as `lan_ipv4`. */
  TaggedAddresses?: Record<string, { Address: string; Port: number }>
  Check?: CheckRegistration
  Checks?: CheckRegistration[]
}

/** `PUT /v1/agent/check/register`, and the checks of a service. Durations are Go's: `10s`. */
export interface CheckRegistration {
  CheckID?: string
  Name?: string
  Notes?: string
  ServiceID?: string
  Status?: CheckStatus
  TTL?: string
  HTTP?: string
  Method?: string
  Header?: Record<string, string[]>
  Body?: string
  DisableRedirects?: boolean
  TLSSkipVerify?: boolean
  TLSServerName?: string
  TCP?: string
  TCPUseTLS?: boolean
  UDP?: string
  GRPC?: string
  GRPCUseTLS?: boolean
  H2PING?: string
  H2PingUseTLS?: boolean
  /** A program and its arguments. Agents run programs only where their options allow it. */
  Args?: string[]
  /** The container in which `Args` runs; default: the agent's host. */
  DockerContainerID?: string
  OSService?: string
  /** Makes an alias check, which follows the health of this service. */
  AliasService?: string
  AliasNode?: string
  Interval?: string
  Timeout?: string
  OutputMaxSize?: number
  /** The number of successes in a row that make the check passing. */
  SuccessBeforePassing?: number
  FailuresBeforeWarning?: number
  FailuresBeforeCritical?: number
  DeregisterCriticalServiceAfter?: string
}

/** A service in `GET /v1/agent/services`. */
export interface AgentServiceShape extends Pick<ServiceRegistration, 'Ports' | 'SocketPath' | 'Locality'> {
  ID: string
  Service: string
  Tags: string[] | null
  Meta: Record<string, string> | null
  Port: number
  Address: string
  Weights: { Passing: number; Warning: number }
  EnableTagOverride: boolean
  /** Absent when there are none. */
  TaggedAddresses?: Record<string, { Address: string; Port: number }>
}

/** A check as agents and the catalog return it. */
export interface CheckShape {
  Node: string
  CheckID: string
  Name: string
  Status: string
  Notes: string
  Output: string
  ServiceID: string
  ServiceName: string
  Type: string
}

export interface MemberShape {
  Name: string
  Addr: string
  Port: number
  Tags: Record<string, string>
  /** Serf's codes: 1 alive, 2 leaving, 3 left, 4 failed. */
  Status: number
  ProtocolMin: number
  ProtocolMax: number
  ProtocolCur: number
  DelegateMin: number
  DelegateMax: number
  DelegateCur: number
}

export interface SelfShape {
  Config: {
    Datacenter: string
    /** Absent in answers of older Consuls. */
    PrimaryDatacenter?: string
    NodeName: string
    NodeID: string
    Server: boolean
    Revision: string
    Version: string
    BuildDate?: string
  }
  /** The agent's configuration, with our own names. */
  DebugConfig: Record<string, unknown>
  Member: MemberShape
  Stats: Record<string, Record<string, string>>
  Meta: Record<string, string>
}

export interface NodeShape {
  ID: string
  Node: string
  Address: string
  Datacenter: string
  TaggedAddresses: Record<string, string> | null
  Meta: Record<string, string> | null
}

/** `GET /v1/catalog/node/NAME`: services by id. */
export interface CatalogNodeShape {
  Node: NodeShape
  Services: Record<string, AgentServiceShape>
}

/** `GET /v1/catalog/service/NAME`: one instance with the node it is on. */
export interface CatalogServiceShape {
  ID: string
  Node: string
  /** The address of the node. */
  Address: string
  Datacenter: string
  TaggedAddresses: Record<string, string> | null
  NodeMeta: Record<string, string> | null
  ServiceID: string
  ServiceName: string
  ServiceTags: string[]
  /** The address of the instance; '': that of the node. */
  ServiceAddress: string
  ServicePort: number
  ServicePorts?: PortShape[]
  ServiceMeta: Record<string, string> | null
  /** The index at which the instance was created. */
  CreateIndex?: number
}

/** `GET /v1/health/service/NAME`. */
export interface ServiceEntryShape {
  Node: NodeShape
  Service: AgentServiceShape
  Checks: CheckShape[]
}

/** `GET /v1/operator/keyring`: the keys of one pool, each with the number of members that have it. */
export interface KeyringShape {
  WAN: boolean
  Datacenter: string
  Segment: string
  Keys: Record<string, number>
  PrimaryKeys: Record<string, number>
  NumNodes: number
}

/** `GET /v1/event/list`; `LTime` is 0 in the answer to `fire`. */
export interface EventShape {
  ID: string
  Name: string
  /** The payload in Base64. */
  Payload: string | null
  NodeFilter: string
  ServiceFilter: string
  TagFilter: string
  Version: number
  LTime: number
}

export function bytesOf(pair: KvPairShape): Uint8Array {
  return Uint8Array.from(atob(pair.Value ?? ''), (character) => character.charCodeAt(0))
}

/** The value of a pair as UTF-8 text, in which invalid bytes become U+FFFD. */
export function textOf(pair: KvPairShape): string {
  return new TextDecoder().decode(bytesOf(pair))
}

/** `GET /v1/operator/raft/configuration`. */
export interface RaftConfigurationShape {
  Servers: {
    ID: string
    Node: string
    Address: string
    Leader: boolean
    ProtocolVersion: string
    Voter: boolean
    /** The last index of the server's log; 0 or absent if the answering server does not know it. */
    LastIndex?: number
  }[]
  Index: number
}

/** `GET /v1/rollcall/levels`. */
export interface LevelsShape {
  /** The level of the formats that the cluster uses. */
  Level: number
  /** The highest level that any agent knows. */
  NewestLevel: number
  /** Why the cluster cannot rise to `NewestLevel`: a sentence for each agent. */
  Obstacles: string[]
  Agents: { Name: string; Status: string; Server: boolean; Build: string; Level: number; KnowsWitnesses?: true }[]
}

/** `GET /v1/rollcall/security`. */
export interface SecurityShape {
  /** The security stage, from 0 (open) to 5 (requests need a token). */
  Stage: number
  /** The stage up to which the cluster advances by itself. */
  Target: number
  /** The obstacles to the next stage: a sentence for each agent. */
  Obstacles: string[]
  /** The certificate of the cluster's authority, in PEM format; '' if it has none. */
  Authority: string
  /** Clients that sent requests without a token in the last ten minutes, while none is required. */
  ClientsWithoutToken: { Node: string; Address: string; Program: string; Requests: number }[]
}

export interface JoinTokenRequest {
  Role: 'server' | 'client'
  /** How many hosts may use the join token. */
  Uses?: number
  /** The join token's lifetime as a Go duration: `1h`. */
  TTL?: string
}

/** An event of `GET /v1/rollcall/events`. Absent texts are ''. */
export interface ClusterEventShape {
  ID: number
  Index: number
  /** The time of the event, in RFC 3339 format. */
  Time: string
  Kind: string
  Node: string
  ServiceName: string
  ServiceID: string
  CheckID: string
  CheckName: string
  Key: string
  Status: string
  Cause: string
  Count: number
  Since: string
  /** The accessor of the token that requested the change. */
  By?: string
  /** The accessor of the changed token, or the id of the changed policy or role. */
  ACLID?: string
  ACLName?: string
  /** Only in events of projects. In events of their containers, `ServiceID` is the container's name. */
  Project?: string
  /** Only in events of deployments, moves and drains, whose `ID` is 0. */
  Deployment?: DeploymentShape
}

/** A health status, as in checks. */
export type StatusWord = 'passing' | 'warning' | 'critical'

/** `GET /v1/rollcall/clocks`: a server other than the agent that answers. */
export interface ClockShape {
  Node: string
  /** How far the server's clock is ahead, in seconds. */
  Ahead: number
}

/** `GET /v1/rollcall/status`. Texts are plain and for people; times are RFC 3339, '' when they are not known. */
export interface ClusterStatusShape extends KnownServersShape {
  Datacenter: string
  /** The time of the answer, by the agent's clock. */
  Time: string
  Headline: string
  Summary: string
  /** The problems, worst first. */
  Problems: ClusterProblemShape[]
  /** Ports that the internet may reach. Absent if there are none. */
  Warnings?: ClusterProblemShape[]
  /** The hosts, sorted by name, as the services are. */
  Hosts: HostStatusShape[]
  Services: ServiceStatusShape[]
  /** The multi-host Compose projects; `/v1/rollcall/projects` has their containers. */
  Projects?: Omit<ProjectShape, 'Services' | 'Notes'>[]
  /** Sites, the effects of losing each host, and backups. Absent without projects. */
  Overview?: OverviewShape
  /** The latest events, newest first; `/v1/rollcall/events` has all of them, with details. */
  Events: { ID: number; Time: string; Status: StatusWord | ''; Text: string }[]
  /** Unknown names that programs asked DNS for; `Times` is a lower bound. */
  MissingNames?: { Name: string; Times: number; Since: string; Nodes: string[]; Text: string }[]
  /** The state of automatic backups; null: this agent makes none. */
  Backup: BackupShape | null
  /** There are hosts or services that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}

/** Backups that the agent makes by itself (`backup.interval`). */
export interface BackupShape {
  /** When the last good backup was made; '' if there is none. */
  Last: string
  /** The age of the last good backup, in seconds. */
  Age: number | null
  /** The interval between backups, in seconds. */
  Interval: number
  /** Why the last attempt failed; '' if it did not. */
  Error: string
}

/** The servers as the answering agent knows them, without waiting for a leader. */
export interface KnownServersShape {
  Agent: string
  /** Null while there is no leader. */
  Leader: LeaderShape | null
  /** `Spare`: how many more voters may fail before writes stop. `Away`: names of those that do not answer. */
  Servers: {
    Voters: number
    Answering: number
    Spare: number
    Away: string[]
    /** Names of the non-voting servers, which the other fields do not count; absent if there are none. */
    NonVoting?: string[]
  }
}

/** The part of the system that has a problem. `registry doctor` shows the problem with its check of that name. */
export type ProblemTopic = 'members' | 'leader' | 'services' | 'docker' | 'host' | 'access'

export interface ClusterProblemShape {
  /** An id that stays the same for as long as the problem lasts. */
  ID: string
  Topic?: ProblemTopic
  /** The host that has the problem; '' unless it concerns a single host. */
  Node?: string
  /** The service that has the problem; '' unless it concerns a single service. */
  Service?: string
  /** When the problem began. */
  Since?: string
  Status: 'warning' | 'critical'
  /** A sentence without a full stop. */
  Title: string
  /** Cause and consequence. */
  Detail: string
  /** For a lost host or its takeovers: `Detail`, split into the projects and the text before them. */
  Table?: { Introduction: string; Projects: ProjectOutcomeShape[] }
  /** Next steps. `Page`: a path below `/ui/`. `Command`: the same step for a shell, on the host `Node`; '': on any. */
  Next: { Label: string; Page: string; Command: string; Node: string }
}

export interface ProjectOutcomeShape {
  Name: string
  /** Such as `failed over to host1` or `blog-db is down`. */
  State: string
  /** `none` or `up to 20 seconds`; '' unless the project's takeovers have finished. */
  LostWrites: string
}

export interface LeaderShape {
  /** The leader's node name; '' when the token may not read it. */
  Node: string
  /** `host:port` of its RPC channel. */
  Address: string
  Term: number
  Since: string
}

export interface HostStatusShape {
  Name: string
  Address: string
  Role: 'leader' | 'server' | 'agent' | 'external'
  /** The server only votes. Absent for other hosts. */
  Witness?: true
  /** The host's version of Rollcall; '' if unknown. */
  Version: string
  /** The status of the host itself, not of its instances. */
  Status: StatusWord
  /** The status in words: `passing`, `host silent`, `in maintenance`. */
  Health: string
  /** When a silent host was lost. */
  Since: string
  Instances: number
  /** The number of instances that DNS returns. */
  Answering: number
}

export interface ServiceStatusShape {
  Name: string
  /** `critical`: DNS returns no instance. `warning`: it leaves some out, or one has a warning. */
  Status: StatusWord
  Instances: number
  /** Passing instances, by their own and their hosts' checks. With `Warning` and `Critical` it adds up to `Instances`. */
  Passing: number
  Warning: number
  Critical: number
  /** The number of instances that DNS returns. */
  Answering: number
  /** The number of passing instances that no check vouches for. */
  Unchecked?: number
  /** Names of the hosts with an instance. */
  Hosts: string[]
}

/** `GET /v1/rollcall/instances?service=web`. As in `ClusterStatusShape`, texts are for people. */
export interface ServiceInstancesShape extends KnownServersShape {
  Time: string
  /** The name as the service spells it. */
  Name: string
  Headline: string
  /** The DNS names for all instances, for each tag, and for the ports; [] if the name is not valid in DNS. */
  DNSNames: string[]
  /** The instances; those that DNS leaves out come first. */
  Instances: InstanceStatusShape[]
  /** If there is no such service: similar names that may have been meant. */
  NearNames: string[]
  /** When there is no such service: its last event with its age, or ''. */
  LastEvent?: string
  /** If there is no such service: the service of a multi-host project that has the name, or null. Absent in a cluster without projects. */
  InProject?: { Project: string; Service: ProjectServiceShape } | null
  /** If there is no such service: there are containers of projects that the token may not read. */
  ProjectsFilteredByACLs?: true
  /** There are instances that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}

export interface InstanceStatusShape extends Pick<ServiceRegistration, 'Ports' | 'SocketPath'> {
  ID: string
  Node: string
  Address: string
  /** The port; 0: none. */
  Port: number
  Tags: string[]
  /** The status of the worst check; a silent host's check counts for all of its instances. */
  Status: StatusWord
  /** The status in words: `passing`, `runs, not checked`, `host silent`, `in maintenance`, `stopping`, `critical`. */
  Health: string
  /** The reason given for the maintenance, or the failing check and its output. */
  Reason: string
  /** When the instance stopped passing. */
  Since: string
  /** Whether DNS returns the instance. */
  Answering: boolean
}

/** `GET /v1/operator/autopilot/health`. */
export interface AutopilotHealthShape {
  Healthy: boolean
  /** How many healthy voters can fail before there is no majority. */
  FailureTolerance: number
  Servers: {
    ID: string
    Name: string
    Address: string
    SerfStatus: string
    Leader: boolean
    /** The time since the last contact with the leader, as a Go duration. */
    LastContact: string
    LastTerm: number
    LastIndex: number
    Healthy: boolean
    Voter: boolean
    StableSince: string
  }[]
}

/** `GET /v1/operator/autopilot/configuration`; durations in Go's syntax. */
export interface AutopilotShape {
  CleanupDeadServers: boolean
  LastContactThreshold: string
  MaxTrailingLogs: number
  MinQuorum: number
  ServerStabilizationTime: string
  RedundancyZoneTag: string
  DisableUpgradeMigration: boolean
  UpgradeVersionTag: string
  CreateIndex: number
  ModifyIndex: number
}

/** `GET /v1/operator/autopilot/state`, with servers by their ids. */
export interface AutopilotStateShape {
  Healthy: boolean
  FailureTolerance: number
  OptimisticFailureTolerance: number
  Servers: Record<string, AutopilotServerShape>
  /** The id of the leader. */
  Leader: string
  Voters: string[]
  /** The ids of the servers that run with `-read-replica`; absent if there are none. */
  ReadReplicas?: string[]
}

export interface AutopilotServerShape {
  ID: string
  Name: string
  Address: string
  NodeStatus: string
  Version: string
  /** The time since the last contact with the leader, as a Go duration. */
  LastContact: string
  LastTerm: number
  LastIndex: number
  Healthy: boolean
  /** When the server's health last changed, in RFC 3339 format. */
  StableSince: string
  ReadReplica?: boolean
  Status: string
  /** The metadata of the server's node. */
  Meta?: Record<string, string> | null
  NodeType: string
}

/** `GET /v1/operator/usage`, by datacenter. */
export interface UsageShape {
  Usage: Record<
    string,
    {
      Services: number
      ServiceInstances: number
      ConnectServiceInstances: Record<string, number>
      /** The number of instances, without those of the servers themselves. */
      BillableServiceInstances: number
      Nodes: number
    }
  >
}

/** The instances that a prepared query selects. */
export interface PreparedQueryServiceShape {
  Service: string
  Failover?: { NearestN?: number; Datacenters?: string[] | null }
  OnlyPassing?: boolean
  IgnoreCheckIDs?: string[] | null
  /** Sorts the instances by distance from this node: a node name, `_agent` or `_ip`. */
  Near?: string
  /** Tags with a leading `!` must be absent. */
  Tags?: string[] | null
  NodeMeta?: Record<string, string> | null
  ServiceMeta?: Record<string, string> | null
  Connect?: boolean
}

/** `POST /v1/query`. */
export interface PreparedQueryRequest {
  Name?: string
  Session?: string
  Token?: string
  Template?: { Type: string; Regexp?: string; RemoveEmptyTags?: boolean }
  Service: PreparedQueryServiceShape
  /** The TTL of DNS answers, as a Go duration. */
  DNS?: { TTL: string }
}

/** `GET /v1/query`. */
export interface PreparedQueryShape extends Required<PreparedQueryRequest> {
  ID: string
  CreateIndex: number
  ModifyIndex: number
}

/** `GET /v1/query/:name/execute`. */
export interface QueryExecutionShape {
  Service: string
  Nodes: (Omit<ServiceEntryShape, 'Checks'> & { Checks: CheckShape[] | null })[]
  DNS: { TTL: string }
  /** The datacenter of the instances. */
  Datacenter: string
  /** Number of other datacenters that were queried. */
  Failovers: number
}

export interface NamesShape {
  Scheme: NamingScheme
  /** Names that end with the scheme `project`, and those that replace them. */
  FormerNames: { Name: string; NewNames: string[] }[]
  /** Programs that asked for former names, the latest first. */
  Uses: { Name: string; Node: string; Client: string; Time: string }[]
}

export interface NameClaimsShape {
  /** Null until the agent has the state of a cluster. */
  Scheme: NamingScheme | null
  /** Whether default checks are on; valid once there is a scheme. */
  DefaultChecks?: boolean
  /** Set if any host runs Rollcall's Traefik. */
  EntryPoint?: true
  Claims: NameClaimShape[]
}

export interface NameClaimShape {
  Name: string
  /** Applications whose containers got this name by default, oldest first. `ServiceID`: '' on other nodes. */
  Holders: { Application: string; ServiceID: string; IsAlive: boolean }[]
  /** An instance has the name from its image, and loses it with the scheme `project`. */
  IsFormer: boolean
  /** An instance has tags with which Traefik serves it. */
  IsRouted: boolean
}

/** The JSON of a `Notice`; `Since` is in RFC 3339 format. */
export interface NoticeShape {
  Kind: string
  Subject: string
  Service: string
  Reason: string
  Since: string
  Facts: Readonly<Record<string, string>>
}

export interface DefaultChecksShape {
  Enabled: boolean
}
