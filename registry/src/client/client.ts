/**
 * A typed client of an agent's HTTP API. Its options provide fetch and time-outs, so it runs in the simulator as in a
 * process. Every failure is an `Unreachable` or an `UnexpectedAnswer`, of which `InvalidName` is a subclass. Does not
 * retry. Reads return `{ index, value }`; pass the index to the next read for a blocking query.
 */

import type { NamingScheme } from '../api/container-meta.ts'
import type { ContainerReport } from '../api/container-reports.ts'
import type { NameResolutionShape } from '../api/name-resolution.ts'
import type {
  DeviceRequest,
  DeviceShape,
  NetworkPeersShape,
  TunnelHostRequest,
  TunnelHostShape,
} from '../api/network-peers.ts'
import { noticeShape } from '../api/notice-shape.ts'
import type { Notice } from '../api/notices.ts'
import {
  type Person,
  type PersonGrant,
  type PersonRequest,
  type PersonShape,
  peoplePath,
} from '../api/plugin/people.ts'
import { type RotationStatus, rotationPath } from '../api/plugin/rotation.ts'
import type { ProjectShape } from '../api/project-shapes.ts'
import type { HostResources } from '../api/resources.ts'
import type { DefaultChecksShape, NoticeShape } from '../api/shapes.ts'
import {
  type AgentServiceShape,
  type AutopilotHealthShape,
  type AutopilotShape,
  type AutopilotStateShape,
  bytesOf,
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
  textOf,
  type UsageShape,
} from '../api/shapes.ts'
import type { WhatIfShape } from '../api/what-if-shape.ts'
import type { Index, Millis } from '../model.ts'
import { AclClient } from './acl.ts'
import { MeshClient } from './mesh.ts'
import { agentPath } from './path.ts'
import {
  type ApiRequest,
  type ApiResponse,
  type Body,
  type ClientOptions,
  send,
  streamBody,
  UnexpectedAnswer,
} from './request.ts'

export * from '../api/shapes.ts'
export { isUnsafeInPath } from './path.ts'
export {
  type ApiResponse,
  type ClientOptions,
  type Fetch,
  type FetchInit,
  type FetchResponse,
  InvalidName,
  UnexpectedAnswer,
  Unreachable,
} from './request.ts'
export type { NodeQueryOptions as NodesOptions, QueryOptions as ReadOptions, ReadResult as Answer }

/** A value and the index at which it was read; 0 where the endpoint has none (`/v1/agent/…`, `/v1/status/…`). */
export interface ReadResult<T> {
  index: Index
  value: T
}

export interface QueryOptions {
  /** Blocks until the index is above this one, or `wait` is over. A string for events, whose index has 64 bits. */
  index?: Index | string
  wait?: Millis
  /** Any server may answer from its own state. */
  stale?: boolean
  consistent?: boolean
  datacenter?: string
  filter?: string
  signal?: AbortSignal
}

/** Selects and sorts nodes. */
interface NodeQueryOptions extends QueryOptions {
  /** Sorts by distance from this node; `_agent` is the agent that receives the request. */
  near?: string
  /** Node metadata as `key:value`; nodes must have all of them. */
  nodeMeta?: readonly string[]
}

export interface KvPutOptions {
  /** The key's flags as a decimal number of up to 64 bits. */
  flags?: string
  cas?: Index
  acquire?: string
  release?: string
  datacenter?: string
  signal?: AbortSignal
}

/**
 * The index for the next blocking query. As Consul's documentation demands, starts again from 0 when the index went
 * back, which happens when the cluster was restored or replaced.
 */
export function nextIndex(asked: Index, answered: Index): Index {
  return answered < asked ? 0 : answered
}

export class Client {
  readonly #options: ClientOptions

  constructor(options: ClientOptions) {
    this.#options = options
    this.acl = new AclClient(options)
    this.mesh = new MeshClient(options)
  }

  /** Tokens, policies and roles. */
  readonly acl: AclClient
  /** Configuration entries and intentions. */
  readonly mesh: MeshClient

  /** The names of the nodes that the agent suspects of having failed. The index is local to the agent. Consul returns 404. */
  suspectedHosts(options: QueryOptions = {}): Promise<ReadResult<string[]>> {
    return this.#read('/v1/rollcall/suspected-hosts', {}, options)
  }

  readonly kv = {
    /** Undefined when the key does not exist. */
    get: async (key: string, options: QueryOptions = {}): Promise<ReadResult<KvPairShape | undefined>> => {
      const { index, value } = await this.#readOptional<KvPairShape[]>(kvPath(key), {}, options)
      return { index, value: value?.[0] }
    },
    /** The value alone, as UTF-8 text. Undefined when the key does not exist. */
    text: async (key: string, options: QueryOptions = {}): Promise<string | undefined> => {
      const { value: pair } = await this.kv.get(key, options)
      return pair && textOf(pair)
    },
    /** The value alone, as bytes. */
    bytes: async (key: string, options: QueryOptions = {}): Promise<Uint8Array | undefined> => {
      const { value: pair } = await this.kv.get(key, options)
      return pair && bytesOf(pair)
    },
    /** All pairs whose key has the prefix, in key order. */
    list: async (prefix: string, options: QueryOptions = {}): Promise<ReadResult<KvPairShape[]>> => {
      const { index, value } = await this.#readOptional<KvPairShape[]>(kvPath(prefix), { recurse: true }, options)
      return { index, value: value ?? [] }
    },
    /** Keys without values; with a separator, cut after its first occurrence behind the prefix. */
    keys: async (prefix: string, separator = '', options: QueryOptions = {}): Promise<ReadResult<string[]>> => {
      const query = { keys: true, separator: separator === '' ? undefined : separator }
      const { index, value } = await this.#readOptional<string[]>(kvPath(prefix), query, options)
      return { index, value: value ?? [] }
    },
    /** False when the check-and-set, or the lock, did not succeed. */
    put: async (key: string, value: string | Uint8Array<ArrayBuffer>, options: KvPutOptions = {}): Promise<boolean> => {
      const { flags, cas, acquire, release, datacenter, signal } = options
      const query = { flags, cas, acquire, release, dc: datacenter }
      const request: ApiRequest = { method: 'PUT', path: kvPath(key), query, body: value }
      if (signal !== undefined) request.signal = signal
      return this.#json(await this.#ok(request))
    },
    delete: async (
      key: string,
      options: { cas?: Index; recurse?: boolean; datacenter?: string; signal?: AbortSignal } = {},
    ): Promise<boolean> => {
      const query = { cas: options.cas, recurse: options.recurse, dc: options.datacenter }
      const request: ApiRequest = { method: 'DELETE', path: kvPath(key), query }
      if (options.signal !== undefined) request.signal = options.signal
      return this.#json(await this.#ok(request))
    },
    /** Up to 128 operations, applied atomically. */
    transact: async (
      operations: readonly KvOperation[],
      options: Pick<QueryOptions, 'stale' | 'consistent' | 'datacenter' | 'signal'> = {},
    ): Promise<TxnAnswer> => {
      const { stale, consistent, datacenter, signal } = options
      const body = jsonText(operations.map((each) => ({ KV: each })))
      const query = { stale, consistent, dc: datacenter }
      const request: ApiRequest = { method: 'PUT', path: '/v1/txn', query, body }
      if (signal !== undefined) request.signal = signal
      const response = await send(this.#options, request)
      // 409 reports failed operations.
      if (response.status !== 200 && response.status !== 409) {
        throw new UnexpectedAnswer(response.status, response.text)
      }
      const { Results, Errors } = this.#json<{
        Results: { KV: KvPairShape }[] | null
        Errors: { OpIndex: number; What: string }[] | null
      }>(response)
      return response.status === 200 ? { results: Results ?? [] } : { errors: Errors ?? [] }
    },
  }

  readonly session = {
    /** Creates a session and returns its id. */
    create: async (session: SessionRequest = {}, options: Pick<QueryOptions, 'datacenter'> = {}): Promise<string> => {
      const query = { dc: options.datacenter }
      const request = { method: 'PUT', path: '/v1/session/create', query, body: JSON.stringify(session) } as const
      return this.#json<{ ID: string }>(await this.#ok(request)).ID
    },
    /** Releases or deletes the keys that the session holds, by its behavior. An expired session is no error. */
    destroy: (id: string): Promise<void> => this.#put(`/v1/session/destroy/${encodeURIComponent(id)}`),
    /** Undefined when the session has expired; another session may hold its locks by now. */
    renew: async (id: string, signal?: AbortSignal): Promise<SessionShape | undefined> => {
      const request: ApiRequest = { method: 'PUT', path: `/v1/session/renew/${encodeURIComponent(id)}` }
      if (signal !== undefined) request.signal = signal
      const response = await send(this.#options, request)
      if (response.status === 404) return undefined
      if (response.status !== 200) throw new UnexpectedAnswer(response.status, response.text)
      return this.#json<SessionShape[]>(response)[0]
    },
    /** Undefined when there is no such session. */
    info: async (id: string, options: QueryOptions = {}): Promise<ReadResult<SessionShape | undefined>> => {
      const path = `/v1/session/info/${encodeURIComponent(id)}`
      const { index, value } = await this.#read<SessionShape[]>(path, {}, options)
      return { index, value: value[0] }
    },
    list: (options: QueryOptions = {}): Promise<ReadResult<SessionShape[]>> =>
      this.#read('/v1/session/list', {}, options),
  }

  readonly agent = {
    self: (): Promise<ReadResult<SelfShape>> => this.#read('/v1/agent/self'),
    /** The members of a gossip pool. There are no network segments: any but `_all` is an error. */
    members: (pool: 'lan' | 'wan' = 'lan', segment?: string, filter?: string): Promise<ReadResult<MemberShape[]>> =>
      this.#read('/v1/agent/members', { segment, filter, wan: pool === 'wan' ? 1 : undefined }),
    join: (address: string, pool: 'lan' | 'wan' = 'lan'): Promise<void> =>
      this.#put(`/v1/agent/join/${encodeURIComponent(address)}`, { wan: pool === 'wan' ? 1 : undefined }),
    leave: (): Promise<void> => this.#put('/v1/agent/leave'),
    /** The scheme of names, and the applications that have these names. @param hasSeen the caller's services are up to date */
    nameClaims: async (names: readonly string[], hasSeen = false): Promise<NameClaimsShape> =>
      (
        await this.#read<NameClaimsShape>('/v1/rollcall/names/claims', {
          name: names,
          digests: 1,
          seen: hasSeen ? 1 : undefined,
        })
      ).value,
    /** Replaces this program's notices, for five minutes. @throws UnexpectedAnswer 404 from Consul */
    tellNotices: (program: string, notices: readonly Notice[]): Promise<void> =>
      this.#put(`/v1/rollcall/notices/${program}`, {}, JSON.stringify(notices.map(noticeShape))),
    /** Replaces the report of this host's project containers. @throws UnexpectedAnswer 404 from Consul */
    reportContainers: (report: ContainerReport): Promise<void> =>
      this.#put('/v1/rollcall/container-report', {}, JSON.stringify(report)),
    containerReport: async (): Promise<ContainerReport> =>
      (await this.#read<ContainerReport>('/v1/rollcall/container-report', {})).value,
    /** The notices that the program of this name sent last. */
    notices: async (program: string): Promise<NoticeShape[]> =>
      (await this.#read<NoticeShape[]>(`/v1/rollcall/notices/${program}`, {})).value,
    /** Why the agent refused the last registration with this id; '' if it did not. */
    refusal: async (id: string): Promise<string> => (await this.#read<string>('/v1/rollcall/refusal', { id })).value,
    /** Reloads the agent's configuration. */
    reload: (): Promise<void> => this.#put('/v1/agent/reload'),
    /** The metrics of the last full interval, as the agent sends them. */
    metrics: (): Promise<ReadResult<unknown>> => this.#read('/v1/agent/metrics'),
    /** Facts about the agent's machine. */
    host: (): Promise<ReadResult<unknown>> => this.#read('/v1/agent/host'),
    /**
     * Streams the agent's log from now on, or from the last `tail` lines on. Without `follow` it ends with them. Pieces need not end with
     * a line. Consul's agents know neither option.
     */
    monitor: (
      options: { level?: string; json?: boolean; tail?: number; follow?: boolean; signal?: AbortSignal } = {},
    ): AsyncIterable<Uint8Array> => {
      const { level, json, tail, follow } = options
      const query = { loglevel: level, logjson: json, tail, follow: follow === false ? 'false' : undefined }
      const request: ApiRequest = { method: 'GET', path: '/v1/agent/monitor', query }
      if (options.signal !== undefined) request.signal = options.signal
      return streamBody(this.#options, request)
    },
    /** Returns the agent's notice that the member is alive and stays, or ''. */
    forceLeave: async (node: string, prune = false, onlyWan = false): Promise<string> => {
      const path = `/v1/agent/force-leave/${encodeURIComponent(node)}`
      return (await this.#ok({ method: 'PUT', path, query: { prune, wan: onlyWan } })).text.trim()
    },
    /** Services registered at this agent, by id. */
    services: (options: QueryOptions = {}): Promise<ReadResult<Record<string, AgentServiceShape>>> =>
      this.#read('/v1/agent/services', {}, options),
    checks: (options: QueryOptions = {}): Promise<ReadResult<Record<string, CheckShape>>> =>
      this.#read('/v1/agent/checks', {}, options),
    /**
     * @param options `replaceChecks` removes checks of the service that the registration does not name; `reason` is shown in the log of
     * events, as in the methods below
     */
    registerService: (
      service: ServiceRegistration,
      options: { replaceChecks?: boolean; reason?: string | undefined; signal?: AbortSignal } = {},
    ): Promise<void> =>
      this.#put(
        '/v1/agent/service/register',
        { 'replace-existing-checks': options.replaceChecks, reason: options.reason },
        JSON.stringify(service),
        options.signal,
      ),
    /** As in Consul, an unknown id is no error. */
    deregisterService: (
      id: string,
      options: { reason?: string | undefined; signal?: AbortSignal } = {},
    ): Promise<void> =>
      this.#putWithId('/v1/agent/service/deregister/', id, { reason: options.reason }, undefined, options.signal),
    /** Consul names the id `ID` here, and `CheckID` only within the registration of a service. */
    registerCheck: ({ CheckID: ID, ...check }: CheckRegistration): Promise<void> =>
      this.#put('/v1/agent/check/register', {}, JSON.stringify({ ID, ...check })),
    /** Turns the node's maintenance mode on or off. */
    maintain: (enable: boolean, reason?: string): Promise<void> =>
      this.#put('/v1/agent/maintenance', { enable: String(enable), reason }),
    /** Turns a local service's maintenance mode on or off. @throws UnexpectedAnswer 404 for an unknown id */
    maintainService: (id: string, enable: boolean, reason?: string): Promise<void> =>
      this.#putWithId('/v1/agent/service/maintenance/', id, { enable: String(enable), reason }),
    deregisterCheck: (id: string): Promise<void> => this.#putWithId('/v1/agent/check/deregister/', id),
    /** Sets a TTL check to passing. The only check of a service has the id `service:ID`. */
    pass: (checkId: string, note?: string, signal?: AbortSignal): Promise<void> =>
      this.#putWithId('/v1/agent/check/pass/', checkId, { note }, undefined, signal),
    warn: (checkId: string, note?: string): Promise<void> =>
      this.#putWithId('/v1/agent/check/warn/', checkId, { note }),
    fail: (checkId: string, note?: string): Promise<void> =>
      this.#putWithId('/v1/agent/check/fail/', checkId, { note }),
    /** Sets status and output of a TTL check. */
    updateCheck: (checkId: string, status: CheckShape['Status'], output: string, reason?: string): Promise<void> =>
      this.#putWithId(
        '/v1/agent/check/update/',
        checkId,
        { reason },
        JSON.stringify({ Status: status, Output: output }),
      ),
  }

  readonly catalog = {
    datacenters: (): Promise<ReadResult<string[]>> => this.#read('/v1/catalog/datacenters'),
    nodes: (options: NodeQueryOptions = {}): Promise<ReadResult<NodeShape[]>> =>
      this.#read('/v1/catalog/nodes', nodeQuery(options), options),
    /** Names of services with their tags. */
    services: (
      options: QueryOptions & Pick<NodeQueryOptions, 'nodeMeta'> = {},
    ): Promise<ReadResult<Record<string, string[]>>> => this.#read('/v1/catalog/services', nodeQuery(options), options),
    /** A node with its services; null when it is not in the catalog. */
    node: (name: string, options: QueryOptions = {}): Promise<ReadResult<CatalogNodeShape | null>> =>
      this.#read(`/v1/catalog/node/${encodeURIComponent(name)}`, {}, options),
    /** All instances of a service, healthy or not. */
    service: (
      name: string,
      options: NodeQueryOptions & { tag?: string } = {},
    ): Promise<ReadResult<CatalogServiceShape[]>> =>
      this.#read(
        `/v1/catalog/service/${encodeURIComponent(name)}`,
        { tag: options.tag, ...nodeQuery(options) },
        options,
      ),
  }

  readonly health = {
    service: (
      name: string,
      options: QueryOptions & { tag?: string; passing?: boolean } = {},
    ): Promise<ReadResult<ServiceEntryShape[]>> =>
      this.#read(
        `/v1/health/service/${encodeURIComponent(name)}`,
        { tag: options.tag, passing: options.passing },
        options,
      ),
    node: (name: string, options: QueryOptions = {}): Promise<ReadResult<CheckShape[]>> =>
      this.#read(`/v1/health/node/${encodeURIComponent(name)}`, {}, options),
  }

  /** The keys of gossip encryption on all members. Only servers answer. */
  readonly keyring = {
    list: async (options: { localOnly?: boolean; relayFactor?: number } = {}): Promise<KeyringShape[]> => {
      const { localOnly, relayFactor } = options
      const query = { 'local-only': localOnly === true ? 'true' : undefined, 'relay-factor': relayFactor || undefined }
      return (await this.#read<KeyringShape[]>(keyringPath, query)).value
    },
    install: (key: string, options: { relayFactor?: number } = {}): Promise<void> =>
      this.#changeKeys('POST', key, options),
    use: (key: string, options: { relayFactor?: number } = {}): Promise<void> => this.#changeKeys('PUT', key, options),
    remove: (key: string, options: { relayFactor?: number } = {}): Promise<void> =>
      this.#changeKeys('DELETE', key, options),
  }

  /** The state of the cluster as an archive. */
  readonly snapshot = {
    /** Streams the archive. */
    save: (): AsyncIterable<Uint8Array> => streamBody(this.#options, { method: 'GET', path: '/v1/snapshot' }),
    /** Replaces the state of the whole cluster. */
    restore: async (archive: Body): Promise<void> => {
      await this.#ok({ method: 'PUT', path: '/v1/snapshot', body: archive, extraTimeout: restoreTimeout })
    },
  }

  /** The protection of the cluster. Consul's agents do not have it. */
  readonly security = {
    status: async (): Promise<SecurityShape> =>
      (await this.#read<SecurityShape>('/v1/rollcall/security', {}, {})).value,
    /** Moves the cluster to that stage of protection, in steps that go on by themselves. */
    protect: async (target: number): Promise<void> => {
      await this.#ok({ method: 'PUT', path: '/v1/rollcall/security', body: JSON.stringify({ Target: target }) })
    },
    /** A new token with which hosts join the cluster. */
    joinToken: async (request: JoinTokenRequest): Promise<string> => {
      const path = '/v1/rollcall/security/join-token'
      const response = await this.#ok({ method: 'PUT', path, body: JSON.stringify(request) })
      return this.#json<{ Token: string }>(response).Token
    },
    rotation: async (): Promise<RotationStatus> => (await this.#read<RotationStatus>(rotationPath, {}, {})).value,
    /** Begins a rotation, unless one is running. It goes on by itself until the phase `switched`. */
    rotate: async (): Promise<RotationStatus> =>
      this.#json<RotationStatus>(await this.#ok({ method: 'PUT', path: rotationPath })),
    /** Ends the old secrets of a rotation in the phase `switched`. Can be repeated. */
    retire: async (): Promise<RotationStatus> =>
      this.#json<RotationStatus>(await this.#ok({ method: 'PUT', path: `${rotationPath}/retire` })),
  }

  /** The tokens of laptops and of read-only colleagues. Requires a management token, or the server's own agent token. */
  readonly people = {
    list: async (): Promise<PersonShape[]> => (await this.#read<PersonShape[]>(peoplePath)).value,
    /** Returns the same token for the same laptop. */
    grant: async (request: PersonRequest): Promise<PersonGrant> =>
      this.#json(await this.#ok({ method: 'PUT', path: peoplePath, body: JSON.stringify(request) })),
    /** @throws UnexpectedAnswer 404 for an unknown name */
    revoke: async (name: string): Promise<Person> =>
      this.#json(await this.#ok({ method: 'DELETE', ...agentPath(`${peoplePath}/`, name) })),
  }

  /** The Raft servers and Autopilot, the level of the formats, and the cluster's events. */
  readonly operator = {
    raftConfiguration: (options: QueryOptions = {}): Promise<ReadResult<RaftConfigurationShape>> =>
      this.#read('/v1/operator/raft/configuration', {}, options),
    /** Removes a server from the Raft configuration. */
    removePeer: async (
      which: { id: string } | { address: string },
      options: Pick<QueryOptions, 'datacenter'> = {},
    ): Promise<void> => {
      const query = { ...which, dc: options.datacenter }
      await this.#ok({ method: 'DELETE', path: '/v1/operator/raft/peer', query })
    },
    /** Transfers leadership to the voter with this id, or to the most up-to-date one. */
    transferLeader: async (id?: string, options: Pick<QueryOptions, 'datacenter'> = {}): Promise<void> => {
      const query = { id, dc: options.datacenter }
      await this.#ok({ method: 'POST', path: '/v1/operator/raft/transfer-leader', query })
    },
    /** The level of the cluster's formats, and the builds of its agents. */
    levels: async (options: QueryOptions = {}): Promise<LevelsShape> =>
      (await this.#read<LevelsShape>('/v1/rollcall/levels', {}, options)).value,
    /** Raises the cluster to the highest level that all agents know. Returns the new level. */
    raiseLevel: async (): Promise<number> => {
      const response = await this.#ok({ method: 'PUT', path: '/v1/rollcall/levels/raise' })
      return this.#json<{ Level: number }>(response).Level
    },
    /** How the services of containers are named, and which programs still ask for former names. */
    names: async (options: QueryOptions = {}): Promise<NamesShape> =>
      (await this.#read<NamesShape>('/v1/rollcall/names', {}, options)).value,
    setNaming: (scheme: NamingScheme): Promise<void> => this.#put('/v1/rollcall/names', { scheme }),
    /** Whether registrators check the TCP ports of containers that have no check. */
    hasDefaultChecks: async (options: QueryOptions = {}): Promise<boolean> =>
      (await this.#read<DefaultChecksShape>('/v1/rollcall/default-checks', {}, options)).value.Enabled,
    setDefaultChecks: (isOn: boolean): Promise<void> =>
      this.#put('/v1/rollcall/default-checks', { enable: String(isOn) }),
    /** The cluster's events, the newest last; with an index, those after it. */
    events: (
      which: Partial<Record<'service' | 'node' | 'kind' | 'since' | 'limit', string | number | undefined>> = {},
      options: QueryOptions = {},
    ): Promise<ReadResult<ClusterEventShape[]>> => this.#read('/v1/rollcall/events', which, options),
    /** The clocks of the other servers, against that of the agent. */
    clocks: async (): Promise<ClockShape[]> => (await this.#read<ClockShape[]>('/v1/rollcall/clocks')).value,
    /** Problems, hosts and services, as the web page shows them. */
    status: async (options: QueryOptions = {}): Promise<ClusterStatusShape> =>
      (await this.#read<ClusterStatusShape>('/v1/rollcall/status', {}, options)).value,
    /** Makes the agent send a message to its configured receiver. Returns the receiver's answer. */
    testNotification: async (): Promise<{ Status: number; Answer: string }> =>
      this.#json(await this.#ok({ method: 'PUT', path: '/v1/rollcall/notify/test' })),
    /** The instances of a service, and why some of them do not answer. */
    instances: async (service: string, options: QueryOptions = {}): Promise<ServiceInstancesShape> =>
      (await this.#read<ServiceInstancesShape>('/v1/rollcall/instances', { service }, options)).value,
    /** Whether the agent's DNS resolves a service, or one of the service's full names, to an address. */
    resolution: async (service: string, name?: string, options: QueryOptions = {}): Promise<NameResolutionShape> =>
      (await this.#read<NameResolutionShape>('/v1/rollcall/resolution', { service, name }, options)).value,
    /** The multi-host Compose projects with their containers. */
    projects: (options: QueryOptions = {}) => this.#read<ProjectShape[]>('/v1/rollcall/projects', {}, options),
    /** The CPU, memory and disk use of a host and its containers. @throws UnexpectedAnswer 404 if the host has no sample */
    resources: async (node: string): Promise<HostResources> =>
      (await this.#read<HostResources>(`/v1/rollcall/resources/${encodeURIComponent(node)}`)).value,
    /** The effect of losing these hosts on services, writes and locks; by default, of losing the agent's host. */
    whatIf: async (host: readonly string[] = [], options: QueryOptions = {}): Promise<WhatIfShape> =>
      (await this.#read<WhatIfShape>('/v1/rollcall/what-if', { host }, options)).value,
    /** How the servers follow the leader. */
    health: async (options: QueryOptions = {}): Promise<AutopilotHealthShape> => {
      const response = await send(this.#options, {
        method: 'GET',
        path: '/v1/operator/autopilot/health',
        query: { dc: options.datacenter },
      })
      // 429 reports a server that is not healthy.
      if (response.status !== 200 && response.status !== 429) throw new UnexpectedAnswer(response.status, response.text)
      return this.#json(response)
    },
    autopilot: (options: QueryOptions = {}): Promise<ReadResult<AutopilotShape>> =>
      this.#read('/v1/operator/autopilot/configuration', {}, options),
    /** The leader's view of the servers. */
    autopilotState: (options: QueryOptions = {}): Promise<ReadResult<AutopilotStateShape>> =>
      this.#read('/v1/operator/autopilot/state', {}, options),
    /** @param isGlobal count all datacenters */
    usage: (isGlobal = false, options: QueryOptions = {}): Promise<ReadResult<UsageShape>> =>
      this.#read('/v1/operator/usage', isGlobal ? { global: '' } : {}, options),
    /** False when `cas` is set and the configuration has changed since. */
    setAutopilot: async (
      autopilot: Partial<AutopilotShape>,
      options: { cas?: Index; datacenter?: string } = {},
    ): Promise<boolean> => {
      const query = { cas: options.cas, dc: options.datacenter }
      const path = '/v1/operator/autopilot/configuration'
      return this.#json(await this.#ok({ method: 'PUT', path, query, body: JSON.stringify(autopilot) }))
    },
  }

  /** The table of the private network's peers. */
  readonly network = {
    peers: (options: QueryOptions = {}): Promise<ReadResult<NetworkPeersShape>> =>
      this.#read('/v1/rollcall/network/peers', {}, options),
    setHost: async (name: string, request: TunnelHostRequest): Promise<TunnelHostShape> =>
      this.#json(await this.#ok(peerRequest('PUT', 'host', name, request))),
    /** Returns false if the table has no such host. */
    removeHost: async (name: string): Promise<boolean> =>
      this.#json(await this.#ok(peerRequest('DELETE', 'host', name))),
    addDevice: async (name: string, request: DeviceRequest): Promise<DeviceShape> =>
      this.#json(await this.#ok(peerRequest('PUT', 'device', name, request))),
    /** Returns false if the table has no such device. */
    removeDevice: async (name: string): Promise<boolean> =>
      this.#json(await this.#ok(peerRequest('DELETE', 'device', name))),
  }

  readonly event = {
    /** Filters are regular expressions for the names of nodes, services and tags; `tag` needs `service`. */
    fire: async (
      name: string,
      payload: string | Uint8Array<ArrayBuffer> = '',
      options: { node?: string; service?: string; tag?: string; datacenter?: string } = {},
    ): Promise<EventShape> => {
      const { node, service, tag, datacenter } = options
      const query = { node: node || undefined, service: service || undefined, tag: tag || undefined, dc: datacenter }
      return this.#json(
        await this.#ok({ method: 'PUT', path: `/v1/event/fire/${encodeURIComponent(name)}`, query, body: payload }),
      )
    },
    /**
     * Events that this agent received, oldest first. The index has 64 bits and no order: pass it back unchanged to
     * wait, up to `wait`, until it differs.
     */
    list: async (
      options: { name?: string; index?: string; wait?: Millis; signal?: AbortSignal } = {},
    ): Promise<{ index: string; value: EventShape[] }> => {
      const { name, ...read } = options
      const response = await this.#ok(readRequest('/v1/event/list', { name }, read))
      return { index: response.exactIndex ?? '0', value: this.#json(response) }
    },
  }

  readonly coordinate = {
    /** Coordinates of the servers of all datacenters. */
    datacenters: (): Promise<ReadResult<DatacenterCoordinatesShape[]>> => this.#read('/v1/coordinate/datacenters'),
    /** Coordinates of the nodes of one datacenter, sorted by name. */
    nodes: (options: QueryOptions = {}): Promise<ReadResult<NodeCoordinateShape[]>> =>
      this.#read('/v1/coordinate/nodes', {}, options),
    /** Undefined when the node has no coordinates. */
    node: async (name: string, options: QueryOptions = {}): Promise<NodeCoordinateShape[] | undefined> => {
      const response = await send(
        this.#options,
        readRequest(`/v1/coordinate/node/${encodeURIComponent(name)}`, {}, options),
      )
      if (response.status === 404) return undefined
      if (response.status !== 200) throw new UnexpectedAnswer(response.status, response.text)
      return this.#json<NodeCoordinateShape[]>(response)
    },
    /** Sets the coordinate of a node that runs no agent. */
    update: (update: NodeCoordinateShape): Promise<void> =>
      this.#put('/v1/coordinate/update', {}, JSON.stringify(update)),
  }

  /** Prepared queries. */
  readonly query = {
    /** Creates a prepared query and returns its id. */
    create: async (query: PreparedQueryRequest): Promise<string> => {
      const request = { method: 'POST', path: '/v1/query', query: {}, body: JSON.stringify(query) } as const
      return this.#json<{ ID: string }>(await this.#ok(request)).ID
    },
    update: (id: string, query: PreparedQueryRequest): Promise<void> =>
      this.#put(`/v1/query/${encodeURIComponent(id)}`, {}, JSON.stringify(query)),
    delete: async (id: string): Promise<void> => {
      await this.#ok({ method: 'DELETE', path: `/v1/query/${encodeURIComponent(id)}`, query: {} })
    },
    list: (options: QueryOptions = {}): Promise<ReadResult<PreparedQueryShape[]>> =>
      this.#read('/v1/query', {}, options),
    /** Executes a query by name or id. @throws UnexpectedAnswer 404 for an unknown query */
    execute: async (
      name: string,
      options: QueryOptions & { near?: string; limit?: number } = {},
    ): Promise<QueryExecutionShape> => {
      const { near, limit } = options
      const path = `/v1/query/${encodeURIComponent(name)}/execute`
      return (await this.#read<QueryExecutionShape>(path, { near, limit }, options)).value
    },
  }

  readonly status = {
    /** `host:port` of the leader; '' when there is none. */
    leader: (): Promise<ReadResult<string>> => this.#read('/v1/status/leader'),
    peers: (): Promise<ReadResult<string[]>> => this.#read('/v1/status/peers'),
  }

  /** Any read; returns the response whatever its status. @throws Unreachable */
  read(path: string, query: ApiRequest['query'], options: QueryOptions = {}): Promise<ApiResponse> {
    return send(this.#options, readRequest(path, query, options))
  }

  async #read<T>(path: string, query: ApiRequest['query'] = {}, options: QueryOptions = {}): Promise<ReadResult<T>> {
    const response = await this.#ok(readRequest(path, query, options))
    return { index: response.index ?? 0, value: this.#json<T>(response) }
  }

  /** Reads keys, where 404 is a valid answer. A 404 without an index does not come from a registry. */
  async #readOptional<T>(
    path: string,
    query: ApiRequest['query'],
    options: QueryOptions,
  ): Promise<ReadResult<T | undefined>> {
    const response = await send(this.#options, readRequest(path, query, options))
    if (response.status === 404 && response.index !== undefined) return { index: response.index, value: undefined }
    if (response.status !== 200) throw new UnexpectedAnswer(response.status, response.text)
    return { index: response.index ?? 0, value: this.#json<T>(response) }
  }

  async #put(path: string, query: ApiRequest['query'] = {}, body?: string, signal?: AbortSignal): Promise<void> {
    const request: ApiRequest = { method: 'PUT', path, query }
    if (body !== undefined) request.body = body
    if (signal !== undefined) request.signal = signal
    await this.#ok(request)
  }

  /** Addresses a service or check of the agent by its id. */
  #putWithId(
    path: string,
    id: string,
    query: ApiRequest['query'] = {},
    body?: string,
    signal?: AbortSignal,
  ): Promise<void> {
    const at = agentPath(path, id)
    return this.#put(at.path, { ...at.query, ...query }, body, signal)
  }

  async #changeKeys(method: 'POST' | 'PUT' | 'DELETE', key: string, { relayFactor }: { relayFactor?: number }) {
    const query = { 'relay-factor': relayFactor || undefined }
    await this.#ok({ method, path: keyringPath, query, body: JSON.stringify({ Key: key }) })
  }

  async #ok(request: ApiRequest): Promise<ApiResponse> {
    const response = await send(this.#options, request)
    if (response.status !== 200) throw new UnexpectedAnswer(response.status, response.text)
    return response
  }

  #json<T>(response: ApiResponse): T {
    try {
      return JSON.parse(response.text, keepFlags as (key: string, value: unknown) => unknown)
    } catch (error) {
      throw new UnexpectedAnswer(response.status, response.text.slice(0, 200), { cause: error })
    }
  }
}

const nodeQuery = ({ near, nodeMeta }: NodeQueryOptions): NonNullable<ApiRequest['query']> => ({
  near,
  'node-meta': nodeMeta,
})

/** Timeout of a restore, which takes a while for a large state. */
const restoreTimeout: Millis = 4 * 60_000
const keyringPath = '/v1/operator/keyring'

/**
 * Escapes slashes too. Names such as `a/../b` fail all the same, because agents clean paths after decoding: `path.ts`.
 */
function kvPath(key: string): string {
  return `/v1/kv/${encodeURIComponent(key)}`
}

function readRequest(path: string, query: ApiRequest['query'], options: QueryOptions): ApiRequest {
  const { index, wait, stale, consistent, datacenter, filter, signal } = options
  const request: ApiRequest = {
    method: 'GET',
    path,
    query: {
      ...query,
      index,
      wait: wait === undefined ? undefined : `${wait}ms`,
      stale,
      consistent,
      dc: datacenter,
      filter: filter ?? query?.filter,
    },
  }
  // Agents wait up to a sixteenth longer, to spread the end of blocking queries.
  if (wait !== undefined) request.extraTimeout = wait + Math.ceil(wait / 16)
  if (signal !== undefined) request.signal = signal
  return request
}

/** Flags are JSON numbers up to 2^64: keeps their digits, which only the reviver's context has. */
function keepFlags(key: string, value: unknown, context: { source?: string }): unknown {
  return key === 'Flags' && typeof value === 'number' ? (context.source ?? String(value)) : value
}

/** JSON as the agent wrote it, for values that this client parsed. @param indent as in JSON.stringify */
export function jsonText(value: unknown, indent: number | string = 0): string {
  return JSON.stringify(value, writeFlags, indent)
}

/** Writes flags as a number again, with all their digits. */
function writeFlags(key: string, value: unknown): unknown {
  if (key !== 'Flags' || typeof value !== 'string') return value
  return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(value)
}

function peerRequest(method: 'PUT' | 'DELETE', kind: 'host' | 'device', name: string, body?: object): ApiRequest {
  const path = `/v1/rollcall/network/${kind}/${encodeURIComponent(name)}`
  return { method, path, query: {}, ...(body && { body: JSON.stringify(body) }) }
}
