/**
 * Types that every layer shares: plain values without behaviour. Field names are our own; Consul's spelling (`ModifyIndex`) is
 * used only in the HTTP API and other outer layers.
 */

/** Milliseconds of the monotonic clock; only differences are meaningful. */
export type Millis = number
/** Position in the Raft log. The first entry has index 1; 0 means "nothing yet". */
export type Index = number
export type Term = number
/** Identity of an agent: a UUID made at its first start and kept in its data directory. */
export type NodeId = string
export type NodeName = string
export type ServiceName = string
export type ServiceId = string
export type CheckId = string
/** UUID in lower case, chosen before the session is in the log. */
export type SessionId = string
/** Standard base64 with padding; '' for no bytes. */
export type Base64 = string

/** The log positions at which a row was created and last changed (Consul's RaftIndex). */
export interface RaftIndexes {
  createIndex: Index
  modifyIndex: Index
}

/** Names the address and port of a service in the private network of all hosts, among its tagged addresses. */
export const privateNetworkTag = 'rollcall'
/** Names the published port of an instance whose own address is for Traefik, among its tagged addresses. DNS answers with this port. */
export const publishedPortTag = 'published'
/** The service whose instances are the hosts of the private network. A host may register only its own. */
export const privateNetworkService = 'rollcall-network'

export interface KvPair extends RaftIndexes {
  key: string
  value: Uint8Array
  /** An unsigned 64-bit number in decimal: JavaScript numbers lose bits above 2^53 and Consul's clients do not. */
  flags: string
  /**
   * How many times the lock on this key was acquired. It serves as a fencing token as long as every write uses `acquire` or
   * `release`: a plain write resets it to 0 (Consul 1.8).
   */
  lockIndex: Index
  /** The session that holds the lock. */
  session?: SessionId
}

/** Whether the keys that a session holds are released or deleted when it ends. */
export type SessionBehavior = 'release' | 'delete'

/** A session as its client defined it. `null` and `[]` differ because they differ in Consul's answers. */
export interface SessionDefinition {
  id: SessionId
  name: string
  /** The session's node, in the client's spelling; node names compare case-insensitively. */
  node: NodeName
  /** The lock-delay in whole nanoseconds, as in Consul. Values above one minute count as a minute, negative ones as 0. */
  lockDelay: number
  behavior: SessionBehavior
  /** The TTL as the client wrote it; '' for none. */
  ttl: string
  /** The TTL in milliseconds; 0 for no TTL. */
  lasts: Millis
  nodeChecks: CheckId[] | null
  serviceChecks: CheckId[] | null
  /** The older field for checks; they count like the others. */
  checks: CheckId[] | null
}
export interface Session extends SessionDefinition, RaftIndexes {}

/** Which instances a prepared query selects. `null` and empty differ because they differ in Consul's answers. */
export interface PreparedQueryService {
  service: ServiceName
  /** Where to look when no local instance matches: in this many of the nearest datacenters, then in the named ones. */
  failover: { nearest: number; datacenters: string[] | null }
  onlyPassing: boolean
  ignoreCheckIds: CheckId[] | null
  /** Sort by distance from this node, `_agent` or `_ip`; '' for any order. */
  near: string
  /** The required tags; a tag that begins with `!` must be absent. */
  tags: string[] | null
  nodeMeta: Record<string, string> | null
  serviceMeta: Record<string, string> | null
  connect: boolean
}
export interface PreparedQueryDefinition {
  /** UUID, chosen by the agent that received the request. */
  id: string
  /** The query's name; '' for a query that is found by its id only. */
  name: string
  /** The query is deleted when this session ends; '' for none. As the client wrote it. */
  session: string
  /** The secret of the token with which the query is executed; '' for none, and on agents that are not servers. */
  token: string
  /** The `secretHash` of `token`; agents that are not servers have only this. */
  tokenHash?: string
  /** Not a template when `type` is ''. */
  template: { type: string; regexp: string; removeEmptyTags: boolean }
  service: PreparedQueryService
  /** The TTL of DNS answers as a Go duration; '' for the TTL of the service. */
  dns: { ttl: string }
}
export interface PreparedQuery extends PreparedQueryDefinition, RaftIndexes {}

/** A configuration entry of Consul's service mesh. */
export interface ConfigEntryDefinition {
  kind: string
  name: string
  /** The whole entry in Consul's spelling, without its indexes. */
  json: string
}
export interface ConfigEntry extends ConfigEntryDefinition, RaftIndexes {}

/** A node as it is registered. `null` and `{}` differ because they differ in Consul's answers. */
export interface NodeDefinition {
  /** UUID, or '' for a node registered through the catalog without one. */
  id: NodeId
  name: NodeName
  address: string
  datacenter: string
  taggedAddresses: Record<string, string> | null
  meta: Record<string, string> | null
}
export interface Node extends NodeDefinition, RaftIndexes {}

export interface ServiceAddress {
  address: string
  port: number
}
export interface Weights {
  passing: number
  warning: number
}
export interface NamedPort {
  name: string
  port: number
  isDefault: boolean
}
/** One instance of a service on one node. `id` is unique on its node, `name` is what DNS queries use. */
export interface ServiceDefinition {
  id: ServiceId
  name: ServiceName
  tags: string[]
  /** '' means "the node's address". */
  address: string
  port: number
  taggedAddresses: Record<string, ServiceAddress> | null
  meta: Record<string, string> | null
  weights: Weights
  enableTagOverride: boolean
  /** A Unix socket in place of address and port. Absent when empty (`store/format-fields.ts`). */
  socketPath?: string
  /** The named ports; `port` is that of the default one. Absent when empty. */
  ports?: NamedPort[]
  locality?: { region: string; zone: string }
}
export interface Service extends ServiceDefinition, RaftIndexes {
  node: NodeName
}

/** The catalog accepts any text as a status, as Consul's does; agents write only these three. */
export type CheckStatus = 'passing' | 'warning' | 'critical'

/** A check in the catalog. With `serviceId` '' it is a check of the node. */
export interface CheckResult {
  id: CheckId
  name: string
  status: string
  notes: string
  output: string
  serviceId: ServiceId
  /** ttl, http, tcp, or '' (serfHealth, catalog registrations). */
  type: string
  /** The `Definition` of `PUT /v1/catalog/register`, in Consul's spelling; {} for an agent's checks. */
  definition: Record<string, unknown>
  /** The interval of a check that an agent runs, as a Go duration. Absent when empty (`store/format-fields.ts`). */
  interval?: string
  timeout?: string
}
export interface Check extends CheckResult, RaftIndexes {
  node: NodeName
  /** Copied from the service at registration; '' and [] for a check of the node. */
  serviceName: ServiceName
  serviceTags: string[]
}

/** A service instance with everything that decides whether an answer may include it. */
export interface Instance {
  node: Node
  service: Service
  /** The node's checks first, then the instance's own. */
  checks: Check[]
}

/** A host and port as agents advertise them, never taken from a packet's source. IPv6 without brackets. */
export interface Address {
  host: string
  port: number
  /** The datacenter of a remote server, which its certificate has to name. */
  datacenter?: string
}

export type MemberStatus = 'alive' | 'suspect' | 'leaving' | 'left' | 'failed'

/** A member of a gossip pool. */
export interface Member {
  name: string
  /** The advertised address of its gossip port. */
  address: Address
  status: MemberStatus
  /** Serf tags that the member sets: role, dc, id, port, expect, bootstrap, build … */
  tags: Record<string, string>
  incarnation: number
}

/**
 * The position of a node in the network (Vivaldi, as in Serf): distances between positions estimate round-trip times. All
 * values are in seconds except `error`.
 */
export interface Coordinate {
  /** The position, in eight dimensions. */
  vector: readonly number[]
  /** The relative error of the estimates; 1.5 before anything was measured. */
  error: number
  /** The mean error of the latest estimates, halved because the other side adds its own half. */
  adjustment: number
  /** The time from the node to the core of the network, which is part of every round trip. */
  height: number
}

/** How servers are added and removed automatically; set through the log. Durations in milliseconds. */
export interface AutopilotConfiguration {
  /** Removes failed servers from the configuration when that lowers the majority needed, or when a new server replaces them. */
  cleanupDeadServers: boolean
  /** A server is unhealthy when it has not answered the leader for longer. */
  lastContactThreshold: Millis
  /** A server is unhealthy, and gets no vote, when it lacks more than this many of the leader's last entries. */
  maxTrailingLogs: number
  /** Failed servers are not removed when fewer voters than this would remain. */
  minQuorum: number
  /** How long a new server must be healthy before it votes. */
  serverStabilizationTime: Millis
  /** This and the next two fields configure Consul Enterprise. They are stored for clients, and have no effect. */
  redundancyZoneTag: string
  disableUpgradeMigration: boolean
  upgradeVersionTag: string
}

/** Consul's defaults. */
export const autopilotDefault: AutopilotConfiguration = {
  cleanupDeadServers: true,
  lastContactThreshold: 200,
  maxTrailingLogs: 250,
  minQuorum: 0,
  serverStabilizationTime: 10_000,
  redundancyZoneTag: '',
  disableUpgradeMigration: false,
  upgradeVersionTag: '',
}

/** The coordinate that a node last reported. */
export interface NodeCoordinate {
  node: NodeName
  /** Consul Enterprise's network segment: '' unless a client wrote another one. */
  segment: string
  coordinate: Coordinate
}

/** A user event, sent to all agents of a datacenter by gossip. Filters are regular expressions; '' matches everything. */
export interface UserEvent {
  /** The event's UUID. */
  id: string
  name: string
  payload: Uint8Array
  nodeFilter: string
  serviceFilter: string
  tagFilter: string
  /** Lamport time: higher than that of every event its sender knew. */
  ltime: number
}

/** Something that happened in the cluster, as the replicated log of events keeps it (`store/cluster-events.ts`). */
export interface ClusterEvent {
  /** A unique, rising id. A repetition gives its row a new one. */
  id: number
  /** The index of the log entry that caused the event, or its latest repetition. */
  index: Index
  /** The time in milliseconds since 1970, by the clock of the agent that wrote the command. */
  at: number
  kind: ClusterEventKind
  /** The node concerned. All texts of an event are '' where they do not apply. */
  node: NodeName
  service: ServiceName
  instance: ServiceId
  check: CheckId
  checkName: string
  key: string
  /** The check's status after the change. */
  status: string
  /** The cause in words: the Docker event, the output of the check, the API call, the probe. At most 200 characters. */
  cause: string
  /** How many repetitions this row stands for; 1 unless it flaps. */
  count: number
  /** The time of the first repetition. */
  since: number
  /** The accessor of the token that requested the change. */
  by: string
  /** The accessor of the changed token, or the id of the policy or role. The next field has its description or name. */
  acl: string
  aclName: string
  /** The Compose project, in events of its containers. `instance` is then the container's name. */
  project?: string
}

export const clusterEventKinds = [
  'service-registered',
  /** An instance that was registered already has another address, other tags or settings. */
  'service-changed',
  'service-deregistered',
  'check-changed',
  /** The container got its stop signal, and its instance is out of DNS while it finishes. */
  'draining',
  /** Events of the containers of multi-host projects. */
  'container-started',
  /** Docker's restart policy has started the container again. */
  'container-restarted',
  'container-stopped',
  /** The container exited by itself with status 0. */
  'container-finished',
  /** `status` is `crashed`, `killed`, `out-of-memory` or `interrupted`. */
  'container-failed',
  'container-paused',
  'container-unhealthy',
  'container-healthy',
  'container-removed',
  'maintenance',
  'maintenance-ended',
  'member-joined',
  'member-failed',
  'member-returned',
  'member-left',
  /** Events of the table of network peers. For a device, `node` is the device's host and `instance` is the device's name. */
  'tunnel-joined',
  'tunnel-changed',
  'tunnel-left',
  'device-added',
  'device-removed',
  'leader-elected',
  'server-added',
  'server-removed',
  /** The cluster had no leader until this event. The cause says since when. */
  'server-outage',
  /** A session ended while it held the key. */
  'lock-lost',
  'token-created',
  'token-changed',
  'token-deleted',
  /** `count` tokens expired. */
  'token-expired',
  'policy-created',
  'policy-changed',
  'policy-deleted',
  'role-created',
  'role-changed',
  'role-deleted',
  /** Events of an auth method. A change of its binding rules counts as a change of the method. */
  'method-created',
  'method-changed',
  'method-deleted',
  'login',
  'logout',
  /** A command of `docker rollcall` ended. These events are read from the projects' history, and are not stored in the log. */
  'project-deployment',
  'project-move',
  'project-restore',
  'project-failover',
  'project-drain',
  /** More happened at once than the log keeps; `count` says how much. */
  'events-skipped',
] as const
export type ClusterEventKind = (typeof clusterEventKinds)[number]

/** The check that shows whether gossip reaches a node, as in Consul. */
export const serfHealthId = 'serfHealth'

/** The id of the check that puts a node into maintenance; always critical. */
export const nodeMaintenanceId = '_node_maintenance'
/** The id prefix of the check that puts a service into maintenance (always critical); the service's id follows. */
export const serviceMaintenancePrefix = '_service_maintenance:'

export const isLive = ({ status }: Pick<Member, 'status'>) => status === 'alive' || status === 'suspect'

/** The key of node meta with the Consul version that an agent reports, as in Consul from 1.16 on. */
export const versionMetaKey = 'consul-version'

/** Consul's `BuildDate` for a program that was built without one. */
export const noBuildDate = '1970-01-01T00:00:01Z'

/** The leader's own service; every server has one. */
export const consulServiceId: ServiceId = 'consul'

/** Release 25c4cb5 exported this from `registry/model`. */
export { drainingOutput } from './api/container-meta.ts'

/** Whether these are the gossip tags of a server that runs with `-read-replica`. */
export const isReadReplica = (tags: Member['tags']): boolean => tags.read_replica === '1'

/** Whether these are the gossip tags of a server that runs with `-witness`. A server that lacks the tag does not know the role. */
export const isWitness = (tags: Member['tags']): boolean => tags.witness === '1'
