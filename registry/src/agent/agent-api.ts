/**
 * The interfaces through which `http/`, `dns/` and commands use an agent. `Agent` and its parts implement them; tests may
 * implement them with a single store. Imports no implementation, so that those can import this file.
 */

import type { Authorizer } from '../acl/access.ts'
import type { AclTokenDefinition } from '../acl/model.ts'
import type { NamingScheme } from '../api/container-meta.ts'
import type { ContainerReport } from '../api/container-reports.ts'
import type { FirstPeersShape, TunnelHostRequest } from '../api/network-peers.ts'
import type { Notice } from '../api/notices.ts'
import type { RotationStatus } from '../api/plugin/rotation.ts'
import type { FormatVersion } from '../format-versions.ts'
import type { Isolation } from '../gossip/isolation.ts'
import type { CheckDefinition } from '../health/check-definition.ts'
import type { Steps } from '../lib/steps.ts'
import type {
  CheckId,
  CheckResult,
  CheckStatus,
  Coordinate,
  Index,
  Instance,
  Member,
  MemberStatus,
  Millis,
  Node,
  NodeCoordinate,
  NodeId,
  NodeName,
  PreparedQuery,
  PreparedQueryService,
  ServiceDefinition,
  ServiceId,
  ServiceName,
  Session,
  SessionId,
  Term,
  UserEvent,
} from '../model.ts'
import type { AclCommand } from '../store/acl/acl-commands.ts'
import type { SecurityStage } from '../store/cluster-security.ts'
import type { Applied, Command } from '../store/command.ts'
import type { ReplacementPair, ReplacementRow } from '../store/replacement.ts'
import type { CatalogView, StoreView, Topic } from '../store/view.ts'
import type { AgentTokenKind } from './acl/agent-tokens.ts'
import type { LoginsApi } from './acl/logins.ts'
import type { ResourcesApi } from './resources/resources.ts'
import type { IdentityGrant } from './security/identity-grant.ts'
import type { TokenlessClient } from './security/tokenless-clients.ts'

/** Consul's consistency modes. stale: this node's store as it is; default: up to date by the leader's lease; consistent: by a quorum. */
export type Freshness = 'stale' | 'default' | 'consistent'

export interface ReadResult {
  view: StoreView
  knownLeader: boolean
  /** Time since this node heard from the leader; 0 on the leader and for reads that asked it; infinite: never. */
  lastContact: Millis
}

/** The result of a write; for a transaction, with its results or errors. */
export interface WriteResult extends Applied {
  index: Index
}

export interface Identity {
  id: NodeId
  name: NodeName
  datacenter: string
  /** The advertised LAN address: host only. */
  address: string
  server: boolean
  /** The DNS domain without a final dot; 'consul' unless configured. */
  domain: string
  version: string
  /** Metadata of this node, as this agent registers it in the catalog. */
  meta: Record<string, string>
  /** UUID of the cluster, '' while it has none. */
  cluster: string
}

export type Pool = 'lan' | 'wan'

/** The agent's account of itself. */
export interface SelfApi {
  readonly identity: Identity
  /** `Stats` of `GET /v1/agent/self`. */
  statistics(): Record<string, Record<string, string>>
  /** `DebugConfig` of `GET /v1/agent/self`. */
  configuration(): Record<string, unknown>
}

/** Reads and writes of the replicated state. */
export interface StateApi {
  /** This node's store as it is now; never waits. */
  readonly view: StoreView
  /**
   * Writes through the log, from any node. Resolves when this node's store has the change.
   * @param tokenKey the key of the requesting token, whose permissions the writing server checks; '': anonymous
   * @throws NoLeader when none was known for 7 s, LeadershipLost when the outcome is unknown, Refused when the state
   * does not allow it, PermissionDenied, AclNotFound, BadRequest, Busy, Stopped
   */
  write(command: Command, tokenKey?: string): Promise<WriteResult>
  /** Restarts the TTL of a session at the leader. Undefined: the session does not exist. @throws NoLeader, Stopped */
  renewSession(id: SessionId): Promise<Session | undefined>
  /** @throws NoLeader for default and consistent. */
  read(freshness: Freshness): Promise<ReadResult>
  /** As `read`, if no wait is needed: the usual case on the leader, and for stale reads. Otherwise undefined. */
  readNow(freshness: Freshness): ReadResult | undefined
  /**
   * Resolves when one of the topics changed, after `wait`, or when `signal` is aborted; the caller then reads again. Call it
   * before reading the index, or a change in between is missed.
   * @throws Stopped
   */
  waitForChange(topics: readonly Topic[], wait: Millis, signal?: AbortSignal): Promise<void>
  /** The whole current catalog, for counting; for tokens that may see the state of the cluster. */
  wholeCatalog(): CatalogView
}

/** The hosts that this agent suspects of having failed. */
export interface SuspectsApi {
  /** The node names. A change replaces the set. */
  readonly hosts: ReadonlySet<NodeName>
  /** Whether `hosts` lacks a node that the token may not read. */
  readonly leftOut?: boolean
  /** Changes with `hosts`. Local to this agent, and unrelated to the indexes of the log. */
  readonly index: Index
  /** Resolves when `hosts` has changed, after `wait`, or when `signal` is aborted. @throws Stopped */
  waitForChange(wait: Millis, signal?: AbortSignal): Promise<void>
}

/** The agents of the cluster, as this one knows them, and which of them are servers. */
export interface MembersApi {
  members(pool: Pool): Member[]
  /** Pings the live members of the LAN pool, and resolves to those that do not respond within about a second. Needs no leader. */
  unresponsiveMembers(): Promise<NodeName[]>
  /** This agent, as the LAN pool knows it. */
  ownMember(): Member | undefined
  /** Addresses are `host`, `host:port` or `[v6]:port`. Resolves to the number that answered; rejects if none did. */
  join(addresses: readonly string[], pool: Pool): Promise<number>
  /** Leaves both pools; the process ends afterwards. `isForGood` also deletes the tokens that the cluster gave this host. */
  leave(isForGood?: boolean): Promise<void>
  /**
   * Marks a failed member as left; one that is not known to have failed yet, as soon as it is. With `prune` it is also removed
   * from the list of members. Resolves to `stays` if the member is alive, which changes nothing.
   * @param onlyWan leaves the pool of the datacenter as it is
   * @throws NotFound
   */
  forceLeave(name: NodeName, prune: boolean, onlyWan?: boolean): Promise<'stays' | undefined>
  /** Network problems between this agent and others. */
  poolState(): PoolState
  /** `host:port` of the leader's RPC channel; '' while none is known. */
  leader(): string
  /** `host:port` of every voter. */
  peers(): string[]
}

/** The use of a name by containers. */
export interface NameClaim {
  /** Applications whose containers got this name by default, oldest first. `serviceId`: '' on other nodes. */
  holders: { application: string; serviceId: ServiceId; isAlive: boolean; isDigest: boolean }[]
  /** An instance has the name from its image, and loses it with the scheme `project`. */
  isFormer: boolean
  /** An instance has tags with which Traefik serves it. */
  isRouted: boolean
}

/** How a claim shows the applications on a node. */
export type ClaimVisibility = (node: NodeName) => 'name' | 'digest' | 'hidden'

/** How the cluster names the services of containers. */
export interface NamesApi {
  /** The naming scheme; undefined until this agent has the state of a cluster. */
  readonly scheme: NamingScheme | undefined
  /** Whether any host runs Rollcall's Traefik. */
  readonly hasEntryPoint: boolean
  /** A registrator says that its registrations are those of the containers as they run now. */
  noteContainersSeen(): void
  claimOf(service: ServiceName, visibility?: ClaimVisibility): NameClaim
  /** Whether the scheme is `both`, and the name ends with it. Answers about such names are not cached. */
  isFormer(service: ServiceName): boolean
  /** A program has asked for a former name. @param client its address, and how it asked */
  noteQuery(service: ServiceName, client: string): void
}

/** Facts that the parts of this host know (`notices.ts`). */
export interface NoticesApi {
  /** Replaces the list of a part of this agent. */
  report(source: string, notices: readonly Notice[]): void
  /** Replaces the list of another program, for `noticeLease`. @throws BadRequest when too many programs have one */
  reportFor(program: string, notices: readonly Notice[]): void
  /** The present list of another program, which has restarted. */
  reportedBy(program: string): readonly Notice[]
  /** This host's notices from all sources, including those that the cluster does not have yet. */
  own(): Notice[]
}

/** This host's containers of multi-host projects. */
export interface ContainerReportApi {
  /** Replaces the report, for `reportLease`. */
  set(report: ContainerReport): void
  /** The last report, for a reporter that has restarted. */
  get(): ContainerReport
}

/** The whole interface of an agent. Code that needs only one of the parts above takes that part. */
export interface AgentApi extends SelfApi, StateApi, MembersApi {
  readonly local: LocalApi
  readonly names: NamesApi
  readonly notices: NoticesApi
  readonly containerReport: ContainerReportApi
  readonly resources: ResourcesApi
  /** Gossip encryption keys of all members. */
  readonly keys: KeysApi
  /** The servers and their health. */
  readonly operator: OperatorApi
  /** The formats that the cluster uses, and the builds of its agents. */
  readonly levels: FormatVersionsApi
  readonly events: EventsApi
  readonly suspects: SuspectsApi
  /** The permissions of a request's sender. */
  readonly acl: AclApi
  readonly logins: LoginsApi
  /** How far the cluster is protected. */
  readonly security: SecurityApi
  /**
   * Makes the first management token, or another one if a file of the leader permits it. Resolves when this node's store has it.
   * @throws Refused, NoLeader, Stopped
   */
  bootstrapAcl(token: AclTokenDefinition): Promise<void>
  /** Changes a person's token with the authority of this server, for a request with its own agent token. @throws as `write` */
  writeAclAsServer(command: AclCommand): Promise<void>
  /** How far the leader has copied access control from the primary datacenter. @throws NoLeader, Stopped */
  aclReplication(): Promise<AclReplicationStatus>
  readonly coordinates: CoordinatesApi
  readonly queries: QueriesApi
  readonly snapshots: SnapshotsApi
  readonly datacenters: DatacentersApi
}

/** Network problems between this agent and others. Addresses are `host:port`. */
export interface PoolState {
  /** Set while this agent reaches no other one. */
  isolation?: Isolation | undefined
  /** Live members that answer over connections, while datagrams to them are lost. */
  withoutDatagrams: Member[]
  /** Agents that ask for the name of a member, and do not get in. */
  nameConflicts: { name: NodeName; owner: string; other: string }[]
  /** Agents that do not let this one in. */
  refusals: { address: string; reason: string; channel: 'rpc' | Pool }[]
  /** Failed members whose agents run, and are refused. */
  refusedMembers: { name: NodeName; reason: string }[]
  /** A server of both clusters, for each datacenter name that two clusters in the WAN pool have. */
  namesakes: [Member, Member][]
  /** Other datacenters of which all servers have failed. */
  lostDatacenters: { name: string; servers: Member[] }[]
}

/** Stages are those of `store/cluster-security.ts`; 0 while the cluster has not begun. */
export interface SecurityStatus {
  stage: SecurityStage | 0
  target: SecurityStage | 0
  /** The obstacles to the next stage, as the leader sees them: a sentence for each agent. */
  obstacles: string[]
  /** The certificate of the cluster's authority in PEM format, and during a rotation both certificates; '' if it has none. */
  authority: string
  /** Clients that recently sent requests without a token, while none is required. */
  tokenless: (TokenlessClient & { node: NodeName })[]
}

/** The rotation of the cluster's CA, gossip key and hosts' tokens. */
export interface RotationApi {
  /** @throws NoLeader */
  status(): Promise<RotationStatus>
  /** Does nothing while a rotation is running. Raises the cluster's level if necessary. @throws Refused, as `AgentApi.write` */
  begin(): Promise<void>
  /** Ends the old secrets. Can be repeated. @throws Refused until every host has switched */
  retire(): Promise<void>
}

export interface SecurityApi {
  readonly rotation: RotationApi
  /** Called for each request that needed a permission and had no token. */
  onRequestWithoutToken(address: string, program: string): void
  /** @throws NoLeader */
  status(): Promise<SecurityStatus>
  /** Leads the cluster to that stage, in steps. Resolves when that is decided. @throws Refused, as `AgentApi.write` */
  protect(target: SecurityStage): Promise<void>
  /** Resolves to the text of a new join token, which is not shown again. @throws Refused while the cluster has no authority */
  addJoinToken(terms: JoinTerms): Promise<string>
  /** Lets a host in. @throws PermissionDenied for an invalid or expired token, with the reason */
  admit(request: AdmissionRequest): Promise<Admission>
}

export interface JoinTerms {
  role: 'server' | 'client'
  /** The time of expiry, by the wall clock. */
  expires: Millis
  /** How many hosts may use the join token. */
  uses: number
}

export interface AdmissionRequest {
  /** Secret part of the join token. */
  secret: string
  node: NodeName
  /** The new host's public key in PEM format; its private key stays there. */
  publicKey: string
  addresses: string[]
  /** Set if the host's agent will run inside the tunnel. */
  tunnel?: TunnelHostRequest | undefined
}

export interface Admission extends IdentityGrant {
  /** Set for a host that joins the tunnel. */
  network?: FirstPeersShape | undefined
  role: 'server' | 'client'
  datacenter: string
  domain: string
}

/** Sent as it is: field names must stay. */
export interface AclReplicationStatus {
  /** Whether this datacenter copies at all. */
  running: boolean
  /** The primary datacenter; '' unless this one replicates it. */
  source: string
  /** `tokens` includes policies and roles. */
  type: 'policies' | 'tokens' | ''
  /** The primary's index at the last successful run; 0 if there was none. */
  policyIndex: Index
  roleIndex: Index
  tokenIndex: Index
  /** The wall-clock time of the last successful run; 0: never. */
  lastSuccess: Millis
  lastError: Millis
  /** The last error; '' if there was none. */
  error: string
}

export interface AclApi {
  /** Whether requests need tokens. */
  readonly enabled: boolean
  /** The decision where no rule of a token matches; `allow` never covers `acl`. */
  readonly defaultPolicy: 'allow' | 'deny'
  /** `down_policy`, as it is configured. */
  readonly downPolicy: string
  /** The leader may be about to make the token of `acl.tokens.initial_management`, or this agent to receive it. */
  readonly awaitsFirstToken: boolean
  /** `enable_key_list_policy`: lists of keys need `list`. */
  readonly keyListPolicy: boolean
  /** Another datacenter that has our policies and roles, and with `hasTokens` all tokens but local ones: they are changed there. */
  readonly primary: { datacenter: string; hasTokens: boolean } | undefined
  /** An opaque value that changes with every token, policy and role. */
  readonly revision: object
  /** Waits briefly until this agent has every change that was confirmed before the call. Resolves to false if no leader is reachable. */
  catchUp(): Promise<boolean>
  /**
   * The access of the token with this secret; '' for requests without one, which have that of the agent's default token, else of
   * the anonymous token. @throws AclNotFound
   */
  access(secret: string): TokenAccess
  /** The key that a signed-in browser keeps in place of the secret. */
  signInKey(secret: string): string
  /** The access of the token whose secret has this key. @throws AclNotFound */
  signedInAccess(key: string): TokenAccess
  /** The access of a token that another agent passes on by its key; '' for the anonymous one. @throws AclNotFound */
  forwardedAccess(key: string): TokenAccess
  /** The access of the token that a prepared query has captured, on any agent. @throws AclNotFound */
  capturedAccess(query: Pick<PreparedQuery, 'token' | 'tokenHash'>): TokenAccess
  /** A hash in hex: the state finds a token by that of its secret. */
  readonly digest: (text: string) => string
  newSecret(): string
  /** The access of one of the agent's own tokens; without it, as requests without a token. @throws AclNotFound */
  agentAccess(kind: AgentTokenKind): TokenAccess
  /** Sets one of the agent's own tokens; '' removes it. Whether it exists is not checked. */
  setAgentToken(kind: AgentTokenKind, secret: string): Promise<void>
}

/** The source of a token: the request, or one of the agent's own tokens; `anonymous`: there was none. */
export type TokenOrigin = 'request' | 'anonymous' | AgentTokenKind

/** A token in use. */
export interface TokenAccess {
  accessor: string
  /** The sign-in key, by which other agents know the token; '' for the anonymous one. Never shown or logged. */
  key: string
  description: string
  /** Where the token comes from. */
  origin: TokenOrigin
  /** The token's current permissions. @throws AclNotFound once the token was deleted or has expired */
  readonly authorizer: Authorizer
  /** The steps that build `authorizer`; undefined if it is built. Reading `authorizer` does the remaining steps at once. */
  pendingSteps?(): Steps | undefined
}

/** A service registered at this agent. */
export interface LocalService {
  definition: ServiceDefinition
}

/** A check registered at this agent, with its current result. */
export interface LocalCheck {
  definition: CheckDefinition
  result: CheckResult
}

/** Services and checks registered at this agent. They are on its disk, and anti-entropy copies them to the catalog. */
export interface LocalApi {
  services(): LocalService[]
  checks(): LocalCheck[]
  /** The length of a list before the token has filtered it. Absent without access control. */
  unfilteredCount?(list: 'services' | 'checks'): number
  /** The checks that this service's health depends on: its own and the node's. */
  healthChecks(service: ServiceId): LocalCheck[]
  /**
   * Replaces a service of the same id. Checks that were registered before keep their status.
   * @param replaceChecks removes checks of the service that are not in `checks`
   * @param cause the reason, for the event log, as in the methods below
   * @param tokenKey the key of the token for the catalog write, as in the methods below; '': its default token
   * @throws BadRequest
   */
  registerService(
    service: ServiceDefinition,
    checks: CheckDefinition[],
    replaceChecks: boolean,
    cause?: string,
    tokenKey?: string,
  ): Promise<void>
  /** @throws NotFound */
  deregisterService(id: ServiceId, cause?: string, tokenKey?: string): Promise<void>
  /** @throws NotFound if its service is not registered here; BadRequest */
  registerCheck(check: CheckDefinition, tokenKey?: string): Promise<void>
  /** @throws NotFound */
  deregisterCheck(id: CheckId, cause?: string, tokenKey?: string): Promise<void>
  /** Reports the status of a TTL check. @throws NotFound; BadRequest for a check of another type */
  updateTtl(id: CheckId, status: CheckStatus, output: string, cause?: string): Promise<void>
}

/** Operations that change the keys of a member; the names are Consul's. */
export type KeyChange = 'install' | 'use' | 'remove'

export interface KeysApi {
  /**
   * Returns one report for each pool: the WAN, this LAN, the LANs of other datacenters; with `localOnly` just this LAN.
   * @throws Refused on an agent that is not a server
   */
  operate(operation: KeyOperation): Promise<KeyReport[]>
}

export type KeyOperation = { type: 'list'; localOnly: boolean } | { type: KeyChange; key: string }

/** The outcome of an operation in one pool. */
export interface KeyReport {
  wan: boolean
  datacenter: string
  /** For each key, the number of members that have it, and of those that have it as their primary key. */
  keys: Record<string, number>
  primaryKeys: Record<string, number>
  /** The number of members that were asked. */
  members: number
  /** Consul's message; '' on success. */
  error: string
  failures: { name: string; reason: string }[]
}

export interface OperatorApi {
  /** The Raft configuration; with `stale` as any server has it. @throws NoLeader */
  servers(stale: boolean): Promise<RaftServer[]>
  /**
   * Removes a server from the Raft configuration. A live server is soon added again, as a learner.
   * @throws Refused if there is no such server, MajorityUnheard if the remaining servers would have no live majority, NoLeader
   */
  removeServer(which: { id: NodeId } | { address: string }): Promise<void>
  /** @throws NoLeader */
  health(): Promise<HealthReport>
  /** Clocks of the other servers that answer within a second, against that of this agent. */
  clocks(): Promise<ClockDifference[]>
  /**
   * Transfers leadership to this server, or to the one with the most of the log. Resolves when the leader has stepped down.
   * @throws Refused if no server can take over, NoLeader
   */
  transferLeadership(to?: NodeId): Promise<void>
}

export interface FormatVersionsApi {
  /** The status of the levels; with `stale`, as this agent knows it. @throws NoLeader */
  status(stale: boolean): Promise<FormatStatus>
  /** Raises the cluster to the highest level that all agents know. Resolves to the new level. @throws Refused, NoLeader */
  raise(): Promise<FormatVersion>
}

export interface FormatStatus {
  /** The level of the cluster. */
  level: FormatVersion
  /** The highest level that any of the agents knows. */
  newest: FormatVersion
  agents: AgentFormat[]
  /** Why the cluster cannot rise to the newest level: a sentence for each agent. */
  obstacles: string[]
}

export interface AgentFormat {
  /** The agent's name; for a server that gossip does not know, its address. */
  name: string
  status: MemberStatus | 'none'
  server: boolean
  /** The version of Rollcall; '' when it is not known. */
  build: string
  /** The highest level that the agent knows. */
  level: FormatVersion
}

export interface RaftServer {
  id: NodeId
  /** The server's name; '' if gossip knows no member with this id. */
  name: string
  /** `host:port` of its RPC channel. */
  address: string
  leader: boolean
  voter: boolean
  /** The last index of the server's log. A follower knows only its own. */
  lastIndex?: Index
}

export interface ClockDifference {
  name: NodeName
  /** How far the server's wall clock is ahead of this agent's. Exact to about a second. */
  ahead: Millis
}

export interface HealthReport {
  healthy: boolean
  /** How many healthy voters can fail before there is no majority. */
  failureTolerance: number
  servers: ServerHealth[]
}

/** As in `GET /v1/operator/autopilot/health`. */
export interface ServerHealth {
  id: NodeId
  /** The server's name; '' if gossip knows no member with this id. */
  name: string
  /** `host:port` of its RPC channel. */
  address: string
  serfStatus: MemberStatus | 'none'
  version: string
  leader: boolean
  /** The time since the last answer; undefined: the server has never answered this leader. */
  lastContact: Millis | undefined
  lastTerm: number
  lastIndex: Index
  healthy: boolean
  voter: boolean
  /** The server runs with `-read-replica`. */
  readReplica?: boolean
  /** Wall clock time of the last change of `healthy`. */
  stableSince: Millis
  /** The metadata of the server's node. */
  meta?: Readonly<Record<string, string>> | null
}

export interface EventsApi {
  /**
   * Sends an event to all agents of this datacenter, by gossip; does not wait for them.
   * @throws Refused with Consul's message for an invalid filter or an event that is too long; BadRequest; Stopped
   */
  fire(draft: UserEventDraft): UserEvent
  /** The latest 256 events whose filters match this node, oldest first. */
  readonly list: readonly UserEvent[]
  /** Resolves at the next event, after `wait`, or when `signal` is aborted. @throws Stopped */
  waitForEvent(wait: Millis, signal?: AbortSignal): Promise<void>
}

/** A user event before it is sent. */
export type UserEventDraft = Omit<UserEvent, 'id' | 'ltime'>

export interface CoordinatesApi {
  /** This agent's coordinate within its datacenter; the origin until the first measurement. */
  readonly own: Coordinate
  /** Coordinates of all datacenters' servers, sorted by datacenter. @throws DatacenterLost if no server of this one answers */
  datacenters(): Promise<DatacenterCoordinates[]>
  /** Resolves when the leader has the coordinate; it writes it up to 5 s later. @throws NoLeader, BadRequest, Busy */
  update(update: NodeCoordinate, tokenKey?: string): Promise<void>
}

/** The servers of one datacenter that have a coordinate, sorted by name; names are without the datacenter. */
export interface DatacenterCoordinates {
  datacenter: string
  coordinates: NodeCoordinate[]
}

export interface QueriesApi {
  /**
   * Finds a query by id or name, or a template by name prefix, which is filled in.
   * @throws Refused with Consul's message
   */
  resolve(name: string): PreparedQuery | undefined
  /** Finds instances in this node's store. */
  executeLocally(query: PreparedQuery, parameters: QueryParameters): QueryResult
  /** Whether the query names other datacenters to search if there are no instances here. */
  hasFailover(query: PreparedQuery): boolean
  /** Searches other datacenters, one after the other, for at most `timeout` altogether. Never rejects. */
  failOver(query: PreparedQuery, parameters: QueryParameters, local: QueryResult, timeout: Millis): Promise<QueryResult>
  /** These queries, restricted for a client that may find only some instances. */
  restrictedTo(rights: QueryRights): QueriesApi
  /** Finds the query, then instances here or elsewhere. Undefined: there is no such query. @throws Refused */
  execute(name: string, parameters: QueryParameters, timeout: Millis): Promise<QueryResult | undefined>
}

/** The instances that a client may find with this query. @throws AclNotFound if the query's token does not exist */
export type QueryRights = (query: Pick<PreparedQuery, 'token' | 'tokenHash'>) => {
  /** The key of the deciding token; other datacenters decide by it, too. */
  tokenKey: string
  mayFind(instance: Instance): boolean
}

/** A client's parameters for a prepared query. Sent to other datacenters: field names must stay. */
export interface QueryParameters {
  /** Sort by distance from this node, `_agent` or `_ip`; '': as the query defines. */
  near: string
  /** The client's address; '' if it is unknown. */
  ip: string
  /** The agent that the client asked. */
  agent: NodeName
  /** The most instances to return; 0 for all. */
  limit: number
  /** Only instances of a service mesh: there are never any. */
  connect: boolean
}

/** Sent between datacenters: field names must stay. */
export interface QueryResult {
  service: string
  instances: Instance[]
  /** The TTL that the query defines for DNS, as a Go duration; '' for none. */
  ttl: string
  /** The datacenter of the instances. */
  datacenter: string
  /** The number of other datacenters that were asked. */
  failovers: number
  /** Sorted by distance from this client, so the order must not be shuffled or shared. */
  ordered: boolean
}

/**
 * A query for another datacenter: one that is defined there, by name; or, for failover, the service of a query defined here.
 * Sent between datacenters: field names must stay.
 */
export type ForwardedQuery = ForwardedToken &
  ({ name: string; asked: QueryParameters } | { service: PreparedQueryService; limit: number; connect: boolean })

/** The token of a request to another datacenter, which returns only the rows that its own rules allow this token. */
interface ForwardedToken {
  /** The token's sign-in key; '' or absent: the anonymous token. */
  tokenKey?: string
}

export interface SnapshotsApi {
  /** Raft term of the newest entry in this node's store. */
  readonly term: Term
  /** Writes bytes to a temporary file, which a restart removes. @throws errors of `bytes` and of the disk */
  spool(bytes: AsyncIterable<Uint8Array>): Promise<SpooledFile>
  /**
   * Replaces the state of the whole cluster. Resolves to the index of the change. If it rejects, nothing has changed, except
   * after LeadershipLost, when the outcome is unknown.
   * @param write writes to the cluster to restore; default: this agent's cluster
   * @throws Refused if the state is invalid, or another restore is in progress; else as `AgentApi.write`
   */
  restore(source: StateSource, write?: (command: Command) => Promise<Pick<WriteResult, 'index'>>): Promise<Index>
}

/** Part of a state, small enough for one log entry. */
export interface StatePart {
  rows: ReplacementRow[]
  pairs: ReplacementPair[]
}

/** Calls `add` for each part in order, one at a time, at least once. */
export type StateSource = (add: (part: StatePart) => Promise<void>) => Promise<unknown>

/** A temporary file on this agent's disk. */
export interface SpooledFile {
  /** Each call reads from the beginning. */
  read(): AsyncIterable<Uint8Array>
  remove(): Promise<void>
}

/** Requests to other datacenters. */
export interface DatacentersApi {
  /** Whether there is another datacenter of this name; undefined on an agent that is not a server, which does not know. */
  knows(datacenter: string): boolean | undefined
  /** All datacenters: this one first, then by distance and name. @throws DatacenterLost if no server of this one answers */
  names(): Promise<string[]>
  /**
   * Sends an HTTP request to a server there and returns its response.
   * @param wait how long the server may hold the request: 0 except for blocking queries
   * @throws NoPath for an unknown datacenter; DatacenterLost if the request was not executed; LeadershipLost if a write may
   * have been executed; Busy; the reason of `signal`
   */
  http(datacenter: string, request: ForwardedRequest, wait: Millis, signal?: AbortSignal): Promise<ForwardedResponse>
  /** Looks up a service or a node there, for DNS. @throws as `http` */
  lookUp(datacenter: string, query: LookupQuery, timeout: Millis): Promise<LookupResult>
  /** Executes a prepared query there. Undefined: there is no such query. @throws as `http`, Refused */
  executeQuery(datacenter: string, query: ForwardedQuery, timeout: Millis): Promise<QueryResult | undefined>
  /** Sets the handler for HTTP requests from other datacenters; until then they are refused. */
  setForwardHandler(handler: ForwardHandler): void
}

/** A request of the HTTP API for another datacenter, without its `?dc=`. Sent as it is: field names must stay. */
export interface ForwardedRequest {
  method: string
  /** The decoded path. */
  path: string
  /** The query string, without `?`. */
  query: string
  /** The headers, with names in lower case. */
  headers: Record<string, string>
  body: Uint8Array
  /** JSON is to be indented, as the agent that the client asked is configured. */
  pretty: boolean
  /** The agent that the client asked, for parameters like `?near=_agent`. */
  node: string
}

export interface ForwardedResponse {
  status: number
  headers: Record<string, string>
  body: Uint8Array
}

/** Answers a request from another datacenter; never forwards it again. */
export type ForwardHandler = (request: ForwardedRequest, signal: AbortSignal) => Promise<ForwardedResponse>

/** A DNS lookup in the catalog of another datacenter. Sent as it is: field names must stay. */
export type LookupQuery = ForwardedToken &
  ({ service: string; tag: string | undefined; onlyPassing: boolean } | { node: string })

/** Sent as it is: field names must stay. */
export interface LookupResult {
  /** Index of the store that answered; 0 if it has never had a leader. */
  index: number
  /** For a service: its healthy instances, or a random choice if there are very many. */
  instances: Instance[]
  /** For a node: the node, if it exists. */
  node: Node | undefined
}
