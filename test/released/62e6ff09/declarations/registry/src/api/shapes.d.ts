import type { CheckStatus } from '../model.js'
import type { NamingScheme } from './container-meta.js'
import type { DeploymentShape } from './deployments.js'
import type { OverviewShape } from './overview.js'
import type { ProjectServiceShape, ProjectShape } from './project-shapes.js'
export interface KvPairShape {
  Key: string
  Value: string | null
  Flags: string
  LockIndex: number
  Session?: string
  CreateIndex: number
  ModifyIndex: number
}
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
  AreaID: string
  Coordinates: NodeCoordinateShape[]
}
export interface SessionRequest {
  Name?: string
  Node?: string
  LockDelay?: string
  Behavior?: 'release' | 'delete'
  TTL?: string
  NodeChecks?: string[]
  ServiceChecks?: {
    ID: string
  }[]
}
export interface SessionShape {
  ID: string
  Name: string
  Node: string
  LockDelay: number
  Behavior: 'release' | 'delete'
  TTL: string
  NodeChecks: string[] | null
  ServiceChecks:
    | {
        ID: string
      }[]
    | null
  CreateIndex: number
  ModifyIndex: number
}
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
  Value?: string
  Session?: string
  Flags?: string
  Index?: number
}
export type TxnAnswer =
  | {
      results: {
        KV: KvPairShape
      }[]
    }
  | {
      errors: {
        OpIndex: number
        What: string
      }[]
    }
export interface PortShape {
  Name: string
  Port: number
  Default?: boolean
}
export interface ServiceRegistration {
  ID?: string
  Name: string
  Tags?: string[]
  Address?: string
  Port?: number
  Ports?: PortShape[]
  SocketPath?: string
  Locality?: {
    Region: string
    Zone: string
  }
  Meta?: Record<string, string>
  EnableTagOverride?: boolean
  Weights?: {
    Passing: number
    Warning: number
  }
  TaggedAddresses?: Record<
    string,
    {
      Address: string
      Port: number
    }
  >
  Check?: CheckRegistration
  Checks?: CheckRegistration[]
}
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
  Args?: string[]
  DockerContainerID?: string
  OSService?: string
  AliasService?: string
  AliasNode?: string
  Interval?: string
  Timeout?: string
  OutputMaxSize?: number
  SuccessBeforePassing?: number
  FailuresBeforeWarning?: number
  FailuresBeforeCritical?: number
  DeregisterCriticalServiceAfter?: string
}
export interface AgentServiceShape extends Pick<ServiceRegistration, 'Ports' | 'SocketPath' | 'Locality'> {
  ID: string
  Service: string
  Tags: string[] | null
  Meta: Record<string, string> | null
  Port: number
  Address: string
  Weights: {
    Passing: number
    Warning: number
  }
  EnableTagOverride: boolean
  TaggedAddresses?: Record<
    string,
    {
      Address: string
      Port: number
    }
  >
}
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
    PrimaryDatacenter?: string
    NodeName: string
    NodeID: string
    Server: boolean
    Revision: string
    Version: string
    BuildDate?: string
  }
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
export interface CatalogNodeShape {
  Node: NodeShape
  Services: Record<string, AgentServiceShape>
}
export interface CatalogServiceShape {
  ID: string
  Node: string
  Address: string
  Datacenter: string
  TaggedAddresses: Record<string, string> | null
  NodeMeta: Record<string, string> | null
  ServiceID: string
  ServiceName: string
  ServiceTags: string[]
  ServiceAddress: string
  ServicePort: number
  ServicePorts?: PortShape[]
  ServiceMeta: Record<string, string> | null
  CreateIndex?: number
}
export interface ServiceEntryShape {
  Node: NodeShape
  Service: AgentServiceShape
  Checks: CheckShape[]
}
export interface KeyringShape {
  WAN: boolean
  Datacenter: string
  Segment: string
  Keys: Record<string, number>
  PrimaryKeys: Record<string, number>
  NumNodes: number
}
export interface EventShape {
  ID: string
  Name: string
  Payload: string | null
  NodeFilter: string
  ServiceFilter: string
  TagFilter: string
  Version: number
  LTime: number
}
export declare function bytesOf(pair: KvPairShape): Uint8Array
export declare function textOf(pair: KvPairShape): string
export interface RaftConfigurationShape {
  Servers: {
    ID: string
    Node: string
    Address: string
    Leader: boolean
    ProtocolVersion: string
    Voter: boolean
    LastIndex?: number
  }[]
  Index: number
}
export interface LevelsShape {
  Level: number
  NewestLevel: number
  Obstacles: string[]
  Agents: {
    Name: string
    Status: string
    Server: boolean
    Build: string
    Level: number
    KnowsWitnesses?: true
  }[]
}
export interface SecurityShape {
  Stage: number
  Target: number
  Obstacles: string[]
  Authority: string
  ClientsWithoutToken: {
    Node: string
    Address: string
    Program: string
    Requests: number
  }[]
}
export interface JoinTokenRequest {
  Role: 'server' | 'client'
  Uses?: number
  TTL?: string
}
export interface ClusterEventShape {
  ID: number
  Index: number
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
  By?: string
  ACLID?: string
  ACLName?: string
  Project?: string
  Deployment?: DeploymentShape
}
export type StatusWord = 'passing' | 'warning' | 'critical'
export interface ClockShape {
  Node: string
  Ahead: number
}
export interface ClusterStatusShape extends KnownServersShape {
  Datacenter: string
  Time: string
  Headline: string
  Summary: string
  Problems: ClusterProblemShape[]
  Warnings?: ClusterProblemShape[]
  Hosts: HostStatusShape[]
  Services: ServiceStatusShape[]
  Projects?: Omit<ProjectShape, 'Services' | 'Notes'>[]
  Overview?: OverviewShape
  Events: {
    ID: number
    Time: string
    Status: StatusWord | ''
    Text: string
  }[]
  MissingNames?: {
    Name: string
    Times: number
    Since: string
    Nodes: string[]
    Text: string
  }[]
  Backup: BackupShape | null
  ResultsFilteredByACLs: boolean
}
export interface BackupShape {
  Last: string
  Age: number | null
  Interval: number
  Error: string
}
export interface KnownServersShape {
  Agent: string
  Leader: LeaderShape | null
  Servers: {
    Voters: number
    Answering: number
    Spare: number
    Away: string[]
    NonVoting?: string[]
  }
}
export type ProblemTopic = 'members' | 'leader' | 'services' | 'docker' | 'host' | 'access'
export interface ClusterProblemShape {
  ID: string
  Topic?: ProblemTopic
  Node?: string
  Service?: string
  Since?: string
  Status: 'warning' | 'critical'
  Title: string
  Detail: string
  Table?: {
    Introduction: string
    Projects: ProjectOutcomeShape[]
  }
  Next: {
    Label: string
    Page: string
    Command: string
    Node: string
  }
}
export interface ProjectOutcomeShape {
  Name: string
  State: string
  LostWrites: string
}
export interface LeaderShape {
  Node: string
  Address: string
  Term: number
  Since: string
}
export interface HostStatusShape {
  Name: string
  Address: string
  Role: 'leader' | 'server' | 'agent' | 'external'
  Witness?: true
  Version: string
  Status: StatusWord
  Health: string
  Since: string
  Instances: number
  Answering: number
}
export interface ServiceStatusShape {
  Name: string
  Status: StatusWord
  Instances: number
  Passing: number
  Warning: number
  Critical: number
  Answering: number
  Unchecked?: number
  Hosts: string[]
}
export interface ServiceInstancesShape extends KnownServersShape {
  Time: string
  Name: string
  Headline: string
  DNSNames: string[]
  Instances: InstanceStatusShape[]
  NearNames: string[]
  LastEvent?: string
  InProject?: {
    Project: string
    Service: ProjectServiceShape
  } | null
  ProjectsFilteredByACLs?: true
  ResultsFilteredByACLs: boolean
}
export interface InstanceStatusShape extends Pick<ServiceRegistration, 'Ports' | 'SocketPath'> {
  ID: string
  Node: string
  Address: string
  Port: number
  Tags: string[]
  Status: StatusWord
  Health: string
  Reason: string
  Since: string
  Answering: boolean
}
export interface AutopilotHealthShape {
  Healthy: boolean
  FailureTolerance: number
  Servers: {
    ID: string
    Name: string
    Address: string
    SerfStatus: string
    Leader: boolean
    LastContact: string
    LastTerm: number
    LastIndex: number
    Healthy: boolean
    Voter: boolean
    StableSince: string
  }[]
}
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
export interface AutopilotStateShape {
  Healthy: boolean
  FailureTolerance: number
  OptimisticFailureTolerance: number
  Servers: Record<string, AutopilotServerShape>
  Leader: string
  Voters: string[]
  ReadReplicas?: string[]
}
export interface AutopilotServerShape {
  ID: string
  Name: string
  Address: string
  NodeStatus: string
  Version: string
  LastContact: string
  LastTerm: number
  LastIndex: number
  Healthy: boolean
  StableSince: string
  ReadReplica?: boolean
  Status: string
  Meta?: Record<string, string> | null
  NodeType: string
}
export interface UsageShape {
  Usage: Record<
    string,
    {
      Services: number
      ServiceInstances: number
      ConnectServiceInstances: Record<string, number>
      BillableServiceInstances: number
      Nodes: number
    }
  >
}
export interface PreparedQueryServiceShape {
  Service: string
  Failover?: {
    NearestN?: number
    Datacenters?: string[] | null
  }
  OnlyPassing?: boolean
  IgnoreCheckIDs?: string[] | null
  Near?: string
  Tags?: string[] | null
  NodeMeta?: Record<string, string> | null
  ServiceMeta?: Record<string, string> | null
  Connect?: boolean
}
export interface PreparedQueryRequest {
  Name?: string
  Session?: string
  Token?: string
  Template?: {
    Type: string
    Regexp?: string
    RemoveEmptyTags?: boolean
  }
  Service: PreparedQueryServiceShape
  DNS?: {
    TTL: string
  }
}
export interface PreparedQueryShape extends Required<PreparedQueryRequest> {
  ID: string
  CreateIndex: number
  ModifyIndex: number
}
export interface QueryExecutionShape {
  Service: string
  Nodes: (Omit<ServiceEntryShape, 'Checks'> & {
    Checks: CheckShape[] | null
  })[]
  DNS: {
    TTL: string
  }
  Datacenter: string
  Failovers: number
}
export interface NamesShape {
  Scheme: NamingScheme
  FormerNames: {
    Name: string
    NewNames: string[]
  }[]
  Uses: {
    Name: string
    Node: string
    Client: string
    Time: string
  }[]
}
export interface NameClaimsShape {
  Scheme: NamingScheme | null
  DefaultChecks?: boolean
  Claims: NameClaimShape[]
}
export interface NameClaimShape {
  Name: string
  Holders: {
    Application: string
    ServiceID: string
    IsAlive: boolean
  }[]
  IsFormer: boolean
  IsRouted: boolean
}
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
