export type Millis = number
export type Index = number
export type Term = number
export type NodeId = string
export type NodeName = string
export type ServiceName = string
export type ServiceId = string
export type CheckId = string
export type SessionId = string
export type Base64 = string
export interface RaftIndexes {
  createIndex: Index
  modifyIndex: Index
}
export type { RaftIndexes as Stamps }
export declare const privateNetworkTag = 'rollcall'
export declare const privateNetworkService = 'rollcall-network'
export interface KvPair extends RaftIndexes {
  key: string
  value: Uint8Array
  flags: string
  lockIndex: Index
  session?: SessionId
}
export type SessionBehavior = 'release' | 'delete'
export interface SessionDefinition {
  id: SessionId
  name: string
  node: NodeName
  lockDelay: number
  behavior: SessionBehavior
  ttl: string
  lasts: Millis
  nodeChecks: CheckId[] | null
  serviceChecks: CheckId[] | null
  checks: CheckId[] | null
}
export interface Session extends SessionDefinition, RaftIndexes {}
export interface PreparedQueryService {
  service: ServiceName
  failover: {
    nearest: number
    datacenters: string[] | null
  }
  onlyPassing: boolean
  ignoreCheckIds: CheckId[] | null
  near: string
  tags: string[] | null
  nodeMeta: Record<string, string> | null
  serviceMeta: Record<string, string> | null
  connect: boolean
}
export interface PreparedQueryDefinition {
  id: string
  name: string
  session: string
  token: string
  tokenHash?: string
  template: {
    type: string
    regexp: string
    removeEmptyTags: boolean
  }
  service: PreparedQueryService
  dns: {
    ttl: string
  }
}
export interface PreparedQuery extends PreparedQueryDefinition, RaftIndexes {}
export interface ConfigEntryDefinition {
  kind: string
  name: string
  json: string
}
export interface ConfigEntry extends ConfigEntryDefinition, RaftIndexes {}
export interface NodeDefinition {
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
export interface ServiceDefinition {
  id: ServiceId
  name: ServiceName
  tags: string[]
  address: string
  port: number
  taggedAddresses: Record<string, ServiceAddress> | null
  meta: Record<string, string> | null
  weights: Weights
  enableTagOverride: boolean
  socketPath?: string
  ports?: NamedPort[]
  locality?: {
    region: string
    zone: string
  }
}
export interface Service extends ServiceDefinition, RaftIndexes {
  node: NodeName
}
export type CheckStatus = 'passing' | 'warning' | 'critical'
export interface CheckResult {
  id: CheckId
  name: string
  status: string
  notes: string
  output: string
  serviceId: ServiceId
  type: string
  definition: Record<string, unknown>
  interval?: string
  timeout?: string
}
export interface Check extends CheckResult, RaftIndexes {
  node: NodeName
  serviceName: ServiceName
  serviceTags: string[]
}
export interface Instance {
  node: Node
  service: Service
  checks: Check[]
}
export interface Address {
  host: string
  port: number
  datacenter?: string
}
export type MemberStatus = 'alive' | 'suspect' | 'leaving' | 'left' | 'failed'
export interface Member {
  name: string
  address: Address
  status: MemberStatus
  tags: Record<string, string>
  incarnation: number
}
export interface Coordinate {
  vector: readonly number[]
  error: number
  adjustment: number
  height: number
}
export interface AutopilotConfiguration {
  cleanupDeadServers: boolean
  lastContactThreshold: Millis
  maxTrailingLogs: number
  minQuorum: number
  serverStabilizationTime: Millis
  redundancyZoneTag: string
  disableUpgradeMigration: boolean
  upgradeVersionTag: string
}
export declare const autopilotDefault: AutopilotConfiguration
export interface NodeCoordinate {
  node: NodeName
  segment: string
  coordinate: Coordinate
}
export interface UserEvent {
  id: string
  name: string
  payload: Uint8Array
  nodeFilter: string
  serviceFilter: string
  tagFilter: string
  ltime: number
}
export interface ClusterEvent {
  id: number
  index: Index
  at: number
  kind: ClusterEventKind
  node: NodeName
  service: ServiceName
  instance: ServiceId
  check: CheckId
  checkName: string
  key: string
  status: string
  cause: string
  count: number
  since: number
  by: string
  acl: string
  aclName: string
  project?: string
}
export declare const clusterEventKinds: readonly [
  'service-registered',
  'service-changed',
  'service-deregistered',
  'check-changed',
  'draining',
  'container-started',
  'container-restarted',
  'container-stopped',
  'container-finished',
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
  'tunnel-joined',
  'tunnel-changed',
  'tunnel-left',
  'device-added',
  'device-removed',
  'leader-elected',
  'server-added',
  'server-removed',
  'server-outage',
  'lock-lost',
  'token-created',
  'token-changed',
  'token-deleted',
  'token-expired',
  'policy-created',
  'policy-changed',
  'policy-deleted',
  'role-created',
  'role-changed',
  'role-deleted',
  'method-created',
  'method-changed',
  'method-deleted',
  'login',
  'logout',
  'project-deployment',
  'project-move',
  'project-restore',
  'project-failover',
  'project-drain',
  'events-skipped',
]
export type ClusterEventKind = (typeof clusterEventKinds)[number]
export declare const serfHealthId = 'serfHealth'
export declare const nodeMaintenanceId = '_node_maintenance'
export declare const serviceMaintenancePrefix = '_service_maintenance:'
export declare const isLive: ({ status }: Pick<Member, 'status'>) => boolean
export declare const versionMetaKey = 'consul-version'
export declare const noBuildDate = '1970-01-01T00:00:01Z'
export declare const consulServiceId: ServiceId
export { drainingOutput } from './api/container-meta.js'
export declare const isReadReplica: (tags: Member['tags']) => boolean
export declare const isWitness: (tags: Member['tags']) => boolean
