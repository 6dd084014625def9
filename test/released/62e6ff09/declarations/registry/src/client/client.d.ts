import type { NamingScheme } from '../api/container-meta.js'
import type { ContainerReport } from '../api/container-reports.js'
import type { NameResolutionShape } from '../api/name-resolution.js'
import type {
  DeviceRequest,
  DeviceShape,
  NetworkPeersShape,
  TunnelHostRequest,
  TunnelHostShape,
} from '../api/network-peers.js'
import type { Notice } from '../api/notices.js'
import type { ProjectShape } from '../api/project-shapes.js'
import type { HostResources } from '../api/resources.js'
import type { NoticeShape } from '../api/shapes.js'
import {
  type AgentServiceShape,
  type AutopilotHealthShape,
  type AutopilotShape,
  type AutopilotStateShape,
  type CatalogNodeShape,
  type CatalogServiceShape,
  type CheckRegistration,
  type CheckShape,
  type ClockShape,
  type ClusterEventShape,
  type ClusterStatusShape,
  type DatacenterCoordinatesShape,
  type EventShape,
  type JoinTokenRequest,
  type KeyringShape,
  type KvOperation,
  type KvPairShape,
  type LevelsShape,
  type MemberShape,
  type NameClaimsShape,
  type NamesShape,
  type NodeCoordinateShape,
  type NodeShape,
  type PreparedQueryRequest,
  type PreparedQueryShape,
  type QueryExecutionShape,
  type RaftConfigurationShape,
  type SecurityShape,
  type SelfShape,
  type ServiceEntryShape,
  type ServiceInstancesShape,
  type ServiceRegistration,
  type SessionRequest,
  type SessionShape,
  type TxnAnswer,
  type UsageShape,
} from '../api/shapes.js'
import type { WhatIfShape } from '../api/what-if-shape.js'
import type { Index, Millis } from '../model.js'
import { AclClient } from './acl.js'
import { MeshClient } from './mesh.js'
import { type ApiRequest, type ApiResponse, type Body, type ClientOptions } from './request.js'

export * from '../api/shapes.js'
export { isUnsafeInPath } from './path.js'
export type { ApiResponse as Response, FetchResponse as FetchAnswer } from './request.js'
export {
  type ApiResponse,
  type ClientOptions,
  type Fetch,
  type FetchInit,
  type FetchResponse,
  InvalidName,
  UnexpectedAnswer,
  Unreachable,
} from './request.js'
export type { NodeQueryOptions as NodesOptions, QueryOptions as ReadOptions, ReadResult as Answer }
export interface ReadResult<T> {
  index: Index
  value: T
}
export interface QueryOptions {
  index?: Index | string
  wait?: Millis
  stale?: boolean
  consistent?: boolean
  datacenter?: string
  filter?: string
  signal?: AbortSignal
}
interface NodeQueryOptions extends QueryOptions {
  near?: string
  nodeMeta?: readonly string[]
}
export interface KvPutOptions {
  flags?: string
  cas?: Index
  acquire?: string
  release?: string
  datacenter?: string
  signal?: AbortSignal
}
export declare function nextIndex(asked: Index, answered: Index): Index
export declare class Client {
  constructor(options: ClientOptions)
  readonly acl: AclClient
  readonly mesh: MeshClient
  suspectedHosts(options?: QueryOptions): Promise<ReadResult<string[]>>
  readonly kv: {
    get: (key: string, options?: QueryOptions) => Promise<ReadResult<KvPairShape | undefined>>
    text: (key: string, options?: QueryOptions) => Promise<string | undefined>
    bytes: (key: string, options?: QueryOptions) => Promise<Uint8Array | undefined>
    list: (prefix: string, options?: QueryOptions) => Promise<ReadResult<KvPairShape[]>>
    keys: (prefix: string, separator?: string, options?: QueryOptions) => Promise<ReadResult<string[]>>
    put: (key: string, value: string | Uint8Array<ArrayBuffer>, options?: KvPutOptions) => Promise<boolean>
    delete: (
      key: string,
      options?: {
        cas?: Index
        recurse?: boolean
        datacenter?: string
        signal?: AbortSignal
      },
    ) => Promise<boolean>
    transact: (
      operations: readonly KvOperation[],
      options?: Pick<QueryOptions, 'stale' | 'consistent' | 'datacenter' | 'signal'>,
    ) => Promise<TxnAnswer>
  }
  readonly session: {
    create: (session?: SessionRequest, options?: Pick<QueryOptions, 'datacenter'>) => Promise<string>
    destroy: (id: string) => Promise<void>
    renew: (id: string, signal?: AbortSignal) => Promise<SessionShape | undefined>
    info: (id: string, options?: QueryOptions) => Promise<ReadResult<SessionShape | undefined>>
    list: (options?: QueryOptions) => Promise<ReadResult<SessionShape[]>>
  }
  readonly agent: {
    self: () => Promise<ReadResult<SelfShape>>
    members: (pool?: 'lan' | 'wan', segment?: string, filter?: string) => Promise<ReadResult<MemberShape[]>>
    join: (address: string, pool?: 'lan' | 'wan') => Promise<void>
    leave: () => Promise<void>
    nameClaims: (names: readonly string[], hasSeen?: boolean) => Promise<NameClaimsShape>
    tellNotices: (program: string, notices: readonly Notice[]) => Promise<void>
    reportContainers: (report: ContainerReport) => Promise<void>
    containerReport: () => Promise<ContainerReport>
    notices: (program: string) => Promise<NoticeShape[]>
    refusal: (id: string) => Promise<string>
    reload: () => Promise<void>
    metrics: () => Promise<ReadResult<unknown>>
    host: () => Promise<ReadResult<unknown>>
    monitor: (options?: {
      level?: string
      json?: boolean
      tail?: number
      follow?: boolean
      signal?: AbortSignal
    }) => AsyncIterable<Uint8Array>
    forceLeave: (node: string, prune?: boolean, onlyWan?: boolean) => Promise<string>
    services: (options?: QueryOptions) => Promise<ReadResult<Record<string, AgentServiceShape>>>
    checks: (options?: QueryOptions) => Promise<ReadResult<Record<string, CheckShape>>>
    registerService: (
      service: ServiceRegistration,
      options?: {
        replaceChecks?: boolean
        reason?: string | undefined
        signal?: AbortSignal
      },
    ) => Promise<void>
    deregisterService: (
      id: string,
      options?: {
        reason?: string | undefined
        signal?: AbortSignal
      },
    ) => Promise<void>
    registerCheck: ({ CheckID: ID, ...check }: CheckRegistration) => Promise<void>
    maintain: (enable: boolean, reason?: string) => Promise<void>
    maintainService: (id: string, enable: boolean, reason?: string) => Promise<void>
    deregisterCheck: (id: string) => Promise<void>
    pass: (checkId: string, note?: string, signal?: AbortSignal) => Promise<void>
    warn: (checkId: string, note?: string) => Promise<void>
    fail: (checkId: string, note?: string) => Promise<void>
    updateCheck: (checkId: string, status: CheckShape['Status'], output: string, reason?: string) => Promise<void>
  }
  readonly catalog: {
    datacenters: () => Promise<ReadResult<string[]>>
    nodes: (options?: NodeQueryOptions) => Promise<ReadResult<NodeShape[]>>
    services: (
      options?: QueryOptions & Pick<NodeQueryOptions, 'nodeMeta'>,
    ) => Promise<ReadResult<Record<string, string[]>>>
    node: (name: string, options?: QueryOptions) => Promise<ReadResult<CatalogNodeShape | null>>
    service: (
      name: string,
      options?: NodeQueryOptions & {
        tag?: string
      },
    ) => Promise<ReadResult<CatalogServiceShape[]>>
  }
  readonly health: {
    service: (
      name: string,
      options?: QueryOptions & {
        tag?: string
        passing?: boolean
      },
    ) => Promise<ReadResult<ServiceEntryShape[]>>
    node: (name: string, options?: QueryOptions) => Promise<ReadResult<CheckShape[]>>
  }
  readonly keyring: {
    list: (options?: { localOnly?: boolean; relayFactor?: number }) => Promise<KeyringShape[]>
    install: (
      key: string,
      options?: {
        relayFactor?: number
      },
    ) => Promise<void>
    use: (
      key: string,
      options?: {
        relayFactor?: number
      },
    ) => Promise<void>
    remove: (
      key: string,
      options?: {
        relayFactor?: number
      },
    ) => Promise<void>
  }
  readonly snapshot: {
    save: () => AsyncIterable<Uint8Array>
    restore: (archive: Body) => Promise<void>
  }
  readonly security: {
    status: () => Promise<SecurityShape>
    protect: (target: number) => Promise<void>
    joinToken: (request: JoinTokenRequest) => Promise<string>
  }
  readonly operator: {
    raftConfiguration: (options?: QueryOptions) => Promise<ReadResult<RaftConfigurationShape>>
    removePeer: (
      which:
        | {
            id: string
          }
        | {
            address: string
          },
      options?: Pick<QueryOptions, 'datacenter'>,
    ) => Promise<void>
    transferLeader: (id?: string, options?: Pick<QueryOptions, 'datacenter'>) => Promise<void>
    levels: (options?: QueryOptions) => Promise<LevelsShape>
    raiseLevel: () => Promise<number>
    names: (options?: QueryOptions) => Promise<NamesShape>
    setNaming: (scheme: NamingScheme) => Promise<void>
    hasDefaultChecks: (options?: QueryOptions) => Promise<boolean>
    setDefaultChecks: (isOn: boolean) => Promise<void>
    events: (
      which?: Partial<Record<'service' | 'node' | 'kind' | 'since' | 'limit', string | number | undefined>>,
      options?: QueryOptions,
    ) => Promise<ReadResult<ClusterEventShape[]>>
    clocks: () => Promise<ClockShape[]>
    status: (options?: QueryOptions) => Promise<ClusterStatusShape>
    testNotification: () => Promise<{
      Status: number
      Answer: string
    }>
    instances: (service: string, options?: QueryOptions) => Promise<ServiceInstancesShape>
    resolution: (service: string, name?: string, options?: QueryOptions) => Promise<NameResolutionShape>
    projects: (options?: QueryOptions) => Promise<ReadResult<ProjectShape[]>>
    resources: (node: string) => Promise<HostResources>
    whatIf: (host?: readonly string[], options?: QueryOptions) => Promise<WhatIfShape>
    health: (options?: QueryOptions) => Promise<AutopilotHealthShape>
    autopilot: (options?: QueryOptions) => Promise<ReadResult<AutopilotShape>>
    autopilotState: (options?: QueryOptions) => Promise<ReadResult<AutopilotStateShape>>
    usage: (isGlobal?: boolean, options?: QueryOptions) => Promise<ReadResult<UsageShape>>
    setAutopilot: (
      autopilot: Partial<AutopilotShape>,
      options?: {
        cas?: Index
        datacenter?: string
      },
    ) => Promise<boolean>
  }
  readonly network: {
    peers: (options?: QueryOptions) => Promise<ReadResult<NetworkPeersShape>>
    setHost: (name: string, request: TunnelHostRequest) => Promise<TunnelHostShape>
    removeHost: (name: string) => Promise<boolean>
    addDevice: (name: string, request: DeviceRequest) => Promise<DeviceShape>
    removeDevice: (name: string) => Promise<boolean>
  }
  readonly event: {
    fire: (
      name: string,
      payload?: string | Uint8Array<ArrayBuffer>,
      options?: {
        node?: string
        service?: string
        tag?: string
        datacenter?: string
      },
    ) => Promise<EventShape>
    list: (options?: { name?: string; index?: string; wait?: Millis; signal?: AbortSignal }) => Promise<{
      index: string
      value: EventShape[]
    }>
  }
  readonly coordinate: {
    datacenters: () => Promise<ReadResult<DatacenterCoordinatesShape[]>>
    nodes: (options?: QueryOptions) => Promise<ReadResult<NodeCoordinateShape[]>>
    node: (name: string, options?: QueryOptions) => Promise<NodeCoordinateShape[] | undefined>
    update: (update: NodeCoordinateShape) => Promise<void>
  }
  readonly query: {
    create: (query: PreparedQueryRequest) => Promise<string>
    update: (id: string, query: PreparedQueryRequest) => Promise<void>
    delete: (id: string) => Promise<void>
    list: (options?: QueryOptions) => Promise<ReadResult<PreparedQueryShape[]>>
    execute: (
      name: string,
      options?: QueryOptions & {
        near?: string
        limit?: number
      },
    ) => Promise<QueryExecutionShape>
  }
  readonly status: {
    leader: () => Promise<ReadResult<string>>
    peers: () => Promise<ReadResult<string[]>>
  }
  read(path: string, query: ApiRequest['query'], options?: QueryOptions): Promise<ApiResponse>
}
export declare function jsonText(value: unknown, indent?: number | string): string
