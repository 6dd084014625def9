/**
 * The read-only interface of the store, for the HTTP API, DNS and the rest of the agent. Returned rows are shared: never modify
 * them.
 */

import type { AclPolicy, AclRole, AclToken, AclView, AuthMethod, BindingRule } from '../acl/model.ts'
import type { NamingScheme } from '../api/container-meta.ts'
import type { Ownership } from '../api/ownership.ts'
import type { JobName, JobState } from '../api/plugin/scheduled-jobs.ts'
import type { FormatVersion } from '../format-versions.ts'
import type { Steps } from '../lib/steps.ts'
import type {
  Check,
  ClusterEvent,
  ConfigEntry,
  Index,
  Instance,
  KvPair,
  Node,
  NodeCoordinate,
  NodeId,
  NodeName,
  PreparedQuery,
  Service,
  ServiceName,
  Session,
  SessionId,
} from '../model.ts'
import type { AutopilotRow } from './autopilot.ts'
import type { SecurityState } from './cluster-security.ts'
import type { Applied } from './command.ts'
import type { HostReport } from './container-reports.ts'
import type { DeploymentRow } from './deployments.ts'
import type { Intention, IntentionQuery } from './intentions.ts'
import type { LockDelay } from './kv/locks.ts'
import type { Naming } from './naming.ts'
import type { NetworkPeers } from './network/network-peers.ts'
import type { NoticeList } from './notices.ts'
import type { ReadOperation } from './operation.ts'
import type { RecordedProject } from './recorded-projects.ts'
import type { ReplacementProgress } from './replacement.ts'
import type { UncopiedMounts } from './uncopied-mounts.ts'

/**
 * An answer and its index, which is returned as `X-Consul-Index` and used by blocking queries. At least 1. It moves whenever
 * the answer changes, and moves back only after a restore.
 */
export interface Indexed<T> {
  index: Index
  value: T
  /** Rows are missing that the token of the request may not read (`agent/acl/restricted-view.ts`). */
  leftOut?: true
}

/**
 * The data that a blocking query waits for. Watchers of a topic are called after every change that may affect its
 * answers or their index.
 */
export type Topic =
  | { kind: 'key'; key: string }
  /** `orNearest`: if the prefix is unused when the watch begins, also watch the keys nearest to it (`Kv.awaitedPrefix`). */
  | { kind: 'prefix'; prefix: string; orNearest?: true }
  | { kind: 'nodes' }
  /** The node, its services and its checks. */
  | { kind: 'node'; node: NodeName }
  | { kind: 'services' }
  /** Instances of the service, their checks, and the addresses and checks of their nodes. */
  | { kind: 'service'; service: ServiceName }
  /** Instances of the service and their nodes, without checks. */
  | { kind: 'locations'; service: ServiceName }
  /** All checks, or with `state` those that are in that state, enter it or leave it. */
  | { kind: 'checks'; state?: string }
  | { kind: 'sessions' }
  /** Prepared queries. */
  | { kind: 'queries' }
  /** All coordinates, or with `node` those of that node. */
  | { kind: 'coordinates'; node?: NodeName }
  | { kind: 'clusterEvents' }
  | { kind: 'notices' }
  | { kind: 'containerReports' }
  | { kind: 'networkPeers' }
  | { kind: 'configEntries' }
  /** Tokens, policies, roles, auth methods and binding rules. */
  | { kind: 'acl' }
  | { kind: 'security' }
  /** Notified only when the whole state is replaced. */
  | { kind: 'replacement' }

/** Everything that an operator's archive contains, as of one moment; later changes do not affect it. */
export interface StateExport {
  index: Index
  /** All nodes, in name order. */
  nodes(): Iterable<Node>
  /** All instances, in node, then id order. */
  services(): Iterable<Service>
  /** All checks, in node, then id order. */
  checks(): Iterable<Check>
  sessions(): Iterable<Session>
  /** All pairs in key order, each with the session that holds it. */
  pairs(): Iterable<KvPair>
  queries(): Iterable<PreparedQuery>
  coordinates(): Iterable<NodeCoordinate>
  configEntries(): Iterable<ConfigEntry>
  autopilot: AutopilotRow | undefined
  naming: NamingScheme
  hasDefaultChecks: boolean
  /** Undefined: access control was never used, so a restore leaves it as it is there. */
  acl: AclExport | undefined
}

export interface AclExport extends Pick<AclView, 'bootstrapped'> {
  /** All tokens, sorted by accessor. */
  tokens(): Iterable<AclToken>
  /** All policies, sorted by id. */
  policies(): Iterable<AclPolicy>
  roles(): Iterable<AclRole>
  authMethods(): Iterable<AuthMethod>
  bindingRules(): Iterable<BindingRule>
}

/** An instance without its health. */
export type Location = Pick<Instance, 'node' | 'service'>

export type TaggedName = readonly [ServiceName, string[]]

/** The keys under a prefix as of one moment, in key order, for answers produced in several steps. */
export interface KeysSnapshot {
  isEmpty: boolean
  pairs(): Iterable<KvPair>
  /** The keys. A separator other than '' folds them as in `kvKeys`. */
  keys(separator: string): Iterable<string>
}

/** The catalog as of one moment, for answers produced in several steps; later changes do not affect it. */
export interface CatalogView extends Pick<CatalogReads, 'nodes' | 'node'> {
  /** The index of `node`, without the cost of its rows. */
  nodeIndex(name: NodeName): Index
  /** `checksInState`, as an iterator. */
  eachCheckInState(state: string): Indexed<Iterable<Check>>
  /** `services`, one service at a time, in folded order. Names that differ only in case come together. */
  taggedNames(): Indexed<Iterable<readonly TaggedName[]>>
  /** The instances of each service, in the same order. */
  everyInstance(): Iterable<readonly Instance[]>
}

/** Keys and their values. */
export interface KeyReads {
  /** The index of a missing key is that of the last change or deletion of any key. */
  kv(key: string): Indexed<KvPair | undefined>
  /** The pairs in key order (by UTF-8 bytes). Deletions under the prefix move its index (tombstones). */
  kvWithPrefix(prefix: string): Indexed<KvPair[]>
  /** The keys in order. With a separator, keys equal up to its first occurrence after the prefix become one entry. */
  kvKeys(prefix: string, separator?: string): Indexed<string[]>
  /** This key, if it exists, and all after it, in key order. Read as they are taken: take them before anything changes. */
  keysFrom(key: string): Iterable<string>
  /** `kvWithPrefix` and `kvKeys`, for answers that take more than one turn of the event loop. */
  keysSnapshot(prefix: string): Indexed<KeysSnapshot>
}

/** Nodes, services and checks. */
export interface CatalogReads {
  /** All nodes, in name order. */
  nodes(): Indexed<Node[]>
  /**
   * Names compare case-insensitively, as in DNS. Services and checks are in id order. The index moves with the node, its
   * services and its checks; that of an unknown node is the last removal of any node.
   */
  node(name: NodeName): Indexed<{ node: Node; services: Service[]; checks: Check[] } | undefined>
  nodeById(id: NodeId): Node | undefined
  /** Whether a node `x.NAME` exists, for any x: node names may contain dots. */
  hasNodeBelow(name: NodeName): boolean
  /** The first node, by name, with this IP address, in the form of `canonicalIp`. Watch topic `nodes`. */
  nodeByAddress(address: string): Node | undefined
  /** The first service, by name, with an instance that has this address of its own. Watch topic `services`. */
  serviceByAddress(address: string): ServiceName | undefined
  /** Every service name with the union of its instances' tags, in name order. */
  services(): Indexed<Map<ServiceName, string[]>>
  /**
   * All instances, whatever their health; with `tags`, those that have all of them, compared case-insensitively. In node, then
   * id order. For a service without instances, the index is when any service last lost its last one.
   */
  instances(service: ServiceName, tags?: readonly string[]): Indexed<Instance[]>
  /** As `instances`, for callers that ignore health: the index does not move with checks. Watch topic `locations`. */
  locations(service: ServiceName, tags?: readonly string[]): Indexed<Location[]>
  /** Checks of the service's instances, not of their nodes; in node, then id order. Watch topic `service`. */
  serviceChecks(service: ServiceName): Indexed<Check[]>
  /** The node's checks, in id order. Watch topic `node`; the index moves only with the node's checks. */
  nodeChecks(node: NodeName): Indexed<Check[]>
  /** All checks for `any`. In node, then id order. Watch topic `checks`. */
  checksInState(state: string): Indexed<Check[]>
  /** The current catalog, for answers that take more than one turn of the event loop. */
  catalogSnapshot(): CatalogView
}

/** Sessions and their locks. */
export interface SessionReads {
  /** All sessions, in id order. Session answers have the index of the last creation or end; watch topic `sessions`. */
  sessions(): Indexed<Session[]>
  /** The sessions of a node, in id order. */
  nodeSessions(node: NodeName): Indexed<Session[]>
  session(id: SessionId): Indexed<Session | undefined>
  /** The keys whose lock the session holds, in key order. No topic tells of their changes alone. */
  lockedKeys(session: SessionId): string[]
  /** All lock-delays, in key order. A delay starts when the session that holds the key ends. */
  lockDelays(): LockDelay[]
}

/** Network coordinates. */
export interface CoordinateReads {
  /** All coordinates, in node, then segment order. Watch topic `coordinates`. */
  coordinates(): Indexed<NodeCoordinate[]>
  /** A node's coordinates, in segment order. Watch topic `coordinates` of that node. */
  nodeCoordinates(node: NodeName): Indexed<NodeCoordinate[]>
}

/** Prepared queries. */
interface QueryReads {
  /** All prepared queries, in id order. Answers about queries have the index of their last change; watch topic `queries`. */
  queries(): Indexed<PreparedQuery[]>
  /** `id` in its stored form. */
  query(id: string): Indexed<PreparedQuery | undefined>
  /** The query or template with exactly this name, otherwise the template with the longest name that is a prefix of it. */
  resolveQuery(name: string): PreparedQuery | undefined
}

/** The log of events. */
export interface EventReads {
  /**
   * The cluster's events, newest first. The rows are those of this moment, and
   * are looked up as they are taken, so taking the first few costs little. Watch topic `clusterEvents`.
   */
  clusterEvents(): EventRows
}

export interface EventRows extends Indexed<Iterable<ClusterEvent>> {
  /** No event after this wall-clock time has been dropped to make room. Undefined while there is none. */
  completeSince: number | undefined
}

/** The whole read interface. Code that needs only one of the parts above takes that part. */
export interface StoreView extends KeyReads, CatalogReads, SessionReads, CoordinateReads, QueryReads, EventReads {
  /** The last index applied here. */
  readonly index: Index
  /** The level of the cluster: newer formats must not be written yet. */
  readonly level: FormatVersion
  /** The autopilot configuration; undefined until it is first set. */
  autopilot(): AutopilotRow | undefined
  readonly acl: AclView
  /** How far the cluster is protected, and its join tokens. Watch topic `security`. */
  readonly security: SecurityState
  readonly naming: Naming
  /** The notices of all hosts. Watch topic `notices`. */
  readonly notices: readonly NoticeList[]
  /** The hosts' reports of their project containers. Watch topic `containerReports`. */
  containerReports(): Indexed<readonly HostReport[]>
  /** The tunnel hosts and devices of the private network. Watch topic `networkPeers`. */
  networkPeers(): Indexed<NetworkPeers>
  /** The history of all projects, newest first. Watch `deploymentTopics`. */
  deployments(): DeploymentRow[]
  /** Prepares `deployments` with a step for each new entry, so that the caller can pause for other requests. */
  parseHistory(): Steps
  /** The first twelve digits of the IDs of the containers that a restore has replaced. */
  replacedContainers(): ReadonlySet<string>
  /** The hosts of the services with failover, by `PROJECT/SERVICE`. Watch `deploymentTopics`. */
  ownerships(): ReadonlyMap<string, Ownership>
  /** The mounts that need no backup, because they are disposable or shared. */
  uncopiedMounts(): UncopiedMounts
  /** The isolated clones, and the tests of backups, by project. */
  recordedProjects(): ReadonlyMap<string, RecordedProject>
  scheduledJobs(): (JobName & JobState)[]
  /** Whether registrators check the TCP ports of containers that have no check. */
  readonly hasDefaultChecks: boolean
  /** Entries by kind, then name. Answers about entries have the index of the last change of any; watch topic `configEntries`. */
  configEntries(kind?: string): Indexed<ConfigEntry[]>
  intentions(query: IntentionQuery): Indexed<Intention[]>
  configEntry(kind: string, name: string): Indexed<ConfigEntry | undefined>
  exportState(): StateExport
  /** The restore in progress, if any. */
  replacement(): ReplacementProgress | undefined
  /** Runs a read-only transaction. */
  transaction(operations: readonly ReadOperation[]): Applied
  /**
   * Calls `onChange` after each command that affects the topic, at most once per command and when the store already shows the
   * change, and after a restore. The callback must not throw or apply commands. Returns a function that ends the watch.
   */
  watch(topic: Topic, onChange: () => void): () => void
}
