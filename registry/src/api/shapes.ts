/**
 * The JSON of requests and answers of the HTTP API, in Consul's spelling. The functions of the endpoints name these types, as the client
 * does, so the compiler sees when the two differ. An answer may have more fields than clients read.
 */
import type { NamingScheme } from '../container-marks.ts'
import type { CheckStatus } from '../model.ts'

export interface KvPairShape {
  Key: string
  /** Base64; null for an empty value. `serviceField` and `bytesOf` decode it. */
  Value: string | null
  /** Decimal: 64 bits exceed the precision of a number. */
  Flags: string
  LockIndex: number
  Session?: string
  CreateIndex: number
  ModifyIndex: number
}

/** In seconds, except `Error`. */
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
  /** Coordinates of its servers. */
  Coordinates: NodeCoordinateShape[]
}

export interface SessionRequest {
  Name?: string
  /** The agent that receives the request, by default. */
  Node?: string
  /** A duration of Go: `15s`. */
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
  /** Nanoseconds. */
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
  /** Base64. */
  Value?: string
  /** For `lock`, `unlock` and `check-session`. */
  Session?: string
  /** Decimal, up to 64 bits. */
  Flags?: string
  /** For `cas`, `check-index` and `delete-cas`. */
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
  /** In place of `Port`. DNS has each as `NAME.port.SERVICE.service.consul`. */
  Ports?: PortShape[]
  /** A Unix socket, in place of address and port. */
  SocketPath?: string
  Locality?: { Region: string; Zone: string }
  Meta?: Record<string, string>
  EnableTagOverride?: boolean
  Weights?: { Passing: number; Warning: number }
  /** By tag, such as `lan_ipv4`. */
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
  /** Where `Args` runs; without it on the host of the agent. */
  DockerContainerID?: string
  OSService?: string
  /** As healthy as that service, or that node. */
  AliasService?: string
  AliasNode?: string
  Interval?: string
  Timeout?: string
  OutputMaxSize?: number
  /** How many results in a row change the status. */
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
    /** Absent from older agents, like `BuildDate`. */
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
  /** Those of the node. */
  TaggedAddresses: Record<string, string> | null
  NodeMeta: Record<string, string> | null
  ServiceID: string
  ServiceName: string
  ServiceTags: string[]
  /** '' stands for the address of the node. */
  ServiceAddress: string
  ServicePort: number
  ServicePorts?: PortShape[]
  ServiceMeta: Record<string, string> | null
  /** Of the instance. */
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
  /** Base64. */
  Payload: string | null
  NodeFilter: string
  ServiceFilter: string
  TagFilter: string
  Version: number
  LTime: number
}

/** The value of a pair as bytes. */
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
    /** Of its log; 0 or absent where the server that answers does not know it. */
    LastIndex?: number
  }[]
  Index: number
}

/** `GET /v1/rollcall/levels`. */
export interface LevelsShape {
  /** Of the formats that the cluster uses. */
  Level: number
  /** The highest that any agent knows. */
  NewestLevel: number
  /** Why the cluster cannot rise to it: a sentence for each agent. */
  Obstacles: string[]
  Agents: { Name: string; Status: string; Server: boolean; Build: string; Level: number }[]
}

/** `GET /v1/rollcall/security`. */
export interface SecurityShape {
  /** From 0, open, to 5: requests need a token. */
  Stage: number
  /** How far the cluster goes by itself. */
  Target: number
  /** What the next stage waits for: a sentence for each agent. */
  Obstacles: string[]
  /** The certificate of the cluster's authority, in PEM format; '' if it has none. */
  Authority: string
  /** In the last ten minutes, while no token is required. */
  ClientsWithoutToken: { Node: string; Address: string; Program: string; Requests: number }[]
}

export interface JoinTokenRequest {
  Role: 'server' | 'client'
  /** How many hosts may use it. */
  Uses?: number
  /** A duration of Go: `1h`. */
  TTL?: string
}

/** Of `GET /v1/rollcall/events`. Absent texts are ''. */
export interface ClusterEventShape {
  ID: number
  Index: number
  /** RFC 3339. */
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
  /** Accessor of the token with which the change was asked for. Answers of former builds have none of these three. */
  By?: string
  /** Accessor of the token, id of the policy or role that was changed. */
  ACLID?: string
  ACLName?: string
}

/** A health as checks have it. */
export type StatusWord = 'passing' | 'warning' | 'critical'

/** `GET /v1/rollcall/clocks`: a server other than the agent that answers. */
export interface ClockShape {
  Node: string
  /** Seconds. */
  Ahead: number
}

/** `GET /v1/rollcall/status`. Texts are plain and for people; times are RFC 3339, '' when they are not known. */
export interface ClusterStatusShape extends KnownServersShape {
  Datacenter: string
  /** Of the answer, by the clock of the agent. */
  Time: string
  Headline: string
  Summary: string
  /** The worst first. */
  Problems: ClusterProblemShape[]
  /** In the order of their names, as all that follows. */
  Hosts: HostStatusShape[]
  Services: ServiceStatusShape[]
  /** The latest, newest first; `/v1/rollcall/events` has all of them, with their parts. */
  Events: { ID: number; Time: string; Status: StatusWord | ''; Text: string }[]
  /** Names that programs asked DNS for and nobody has; `Times` is a lower bound. Absent from older agents. */
  MissingNames?: { Name: string; Times: number; Since: string; Nodes: string[]; Text: string }[]
  /** Null: this agent makes none by itself. */
  Backup: BackupShape | null
  /** There are hosts or services that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}

/** Backups that the agent makes by itself (`backup.interval`). */
export interface BackupShape {
  /** When the last good one was made; '' if there is none. */
  Last: string
  /** Its age in seconds. */
  Age: number | null
  /** In seconds. */
  Interval: number
  /** Why the last attempt failed; '' if it did not. */
  Error: string
}

/** What the agent that answers knows by itself: it does not wait for a leader. */
export interface KnownServersShape {
  Agent: string
  /** Null while there is none. */
  Leader: LeaderShape | null
  /** `Spare`: how many more of them may fail before nothing can be written. `Away`: names of those that do not answer. */
  Servers: { Voters: number; Answering: number; Spare: number; Away: string[] }
}

/** The part of the system that has a problem. `registry doctor` shows the problem with its check of that name. */
export type ProblemTopic = 'members' | 'leader' | 'services' | 'docker' | 'host' | 'access'

export interface ClusterProblemShape {
  /** The same for as long as the problem lasts. */
  ID: string
  /** Absent in answers of former builds, as are `Node`, `Service` and `Since`. */
  Topic?: ProblemTopic
  /** The host that has the problem; '' unless it is one. */
  Node?: string
  /** The service that has the problem; '' unless it is one. */
  Service?: string
  /** When the problem began. */
  Since?: string
  Status: 'warning' | 'critical'
  /** A sentence without a full stop. */
  Title: string
  /** Cause and consequence. */
  Detail: string
  /** `Page`: below `/ui/`. `Command`: the same for a shell, on the host `Node`; '': on any. */
  Next: { Label: string; Page: string; Command: string; Node: string }
}

export interface LeaderShape {
  /** '' when the token may not read it. */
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
  /** Of Rollcall; '' when it is not known. */
  Version: string
  /** Of the host, not of its instances. */
  Status: StatusWord
  /** In words: `passing`, `host silent`, `in maintenance`. */
  Health: string
  /** When a silent host was lost. */
  Since: string
  Instances: number
  /** Instances that DNS returns. */
  Answering: number
}

export interface ServiceStatusShape {
  Name: string
  /** `critical`: DNS returns no instance. `warning`: it leaves some out, or one has a warning. */
  Status: StatusWord
  Instances: number
  /** By the checks of the instances and their hosts; the three add up to `Instances`. */
  Passing: number
  Warning: number
  Critical: number
  /** Instances that DNS returns. */
  Answering: number
  /** Of `Passing`, those that no check vouches for. Absent from older agents. */
  Unchecked?: number
  /** Names of the hosts with an instance. */
  Hosts: string[]
}

/** `GET /v1/rollcall/instances?service=web`. As in `ClusterStatusShape`, texts are for people. */
export interface ServiceInstancesShape extends KnownServersShape {
  Time: string
  /** As the service spells it. */
  Name: string
  Headline: string
  /** Of all instances, of those with one tag, and for their ports; [] when DNS cannot ask for the name. */
  DNSNames: string[]
  /** Those that DNS leaves out come first. */
  Instances: InstanceStatusShape[]
  /** When there is no such service: others that may have been meant. */
  NearNames: string[]
  /** When there is no such service: its last event with its age, or ''. Absent from older agents. */
  LastEvent?: string
  /** There are instances that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}

export interface InstanceStatusShape extends Pick<ServiceRegistration, 'Ports' | 'SocketPath'> {
  ID: string
  Node: string
  Address: string
  /** 0: none. */
  Port: number
  Tags: string[]
  /** Of the worst check; that of a silent host counts for all of its instances. */
  Status: StatusWord
  /** In words: `passing`, `runs, not checked`, `host silent`, `in maintenance`, `stopping`, `critical`. */
  Health: string
  /** What somebody wrote about the maintenance, or the check that fails and what it says. */
  Reason: string
  /** When it began not to pass. */
  Since: string
  /** DNS returns it. */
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
    /** A duration of Go. */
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
  /** An id. */
  Leader: string
  Voters: string[]
}

export interface AutopilotServerShape {
  ID: string
  Name: string
  Address: string
  NodeStatus: string
  Version: string
  /** A duration of Go. */
  LastContact: string
  LastTerm: number
  LastIndex: number
  Healthy: boolean
  /** RFC 3339. */
  StableSince: string
  Status: string
  /** Of its node. */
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
      /** Without those of the servers themselves. */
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
  /** A node name, `_agent` or `_ip`. */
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
  /** A duration of Go. */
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
  /** Programs that asked for them, the latest first. */
  Uses: { Name: string; Node: string; Client: string; Time: string }[]
}

export interface NameClaimsShape {
  /** Null until the agent has the state of a cluster. */
  Scheme: NamingScheme | null
  /** Counts once there is a scheme. Absent in answers of older builds. */
  DefaultChecks?: boolean
  Claims: NameClaimShape[]
}

export interface NameClaimShape {
  Name: string
  /** Applications whose containers have this name although nobody chose it, the oldest first. `ServiceID`: '' on other nodes. */
  Holders: { Application: string; ServiceID: string; IsAlive: boolean }[]
  /** An instance has it by its image, and loses it with the scheme `project`. */
  IsFormer: boolean
  /** An instance has tags with which Traefik serves it. */
  IsRouted: boolean
}

/** As `Notice`; `Since` is a time of RFC 3339. */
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
