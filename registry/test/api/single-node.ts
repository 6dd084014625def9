/**
 * A single server without a cluster: the real store, local state and endpoints, on a clock that the test moves. Writes
 * are applied at once, and so are local registrations to the catalog.
 */

import { randomFillSync } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import { AccessControl, type AclSettings } from '../../src/agent/acl/access-control.ts'
import { Logins } from '../../src/agent/acl/logins.ts'
import type {
  AclReplicationStatus,
  AgentApi,
  DatacentersApi,
  FormatStatus,
  FormatVersionsApi,
  KeyChange,
  LocalApi,
  OperatorApi,
  PoolState,
  ReadResult,
  WriteResult,
} from '../../src/agent/agent-api.ts'
import { ContainerNames } from '../../src/agent/container-names.ts'
import { ContainerReportSync } from '../../src/agent/container-report-sync.ts'
import { Deadlines } from '../../src/agent/deadlines.ts'
import { EncryptedChannel } from '../../src/agent/encryption/encrypted-channel.ts'
import { KeyRotation } from '../../src/agent/encryption/key-rotation.ts'
import { Keyring } from '../../src/agent/encryption/keyring.ts'
import { Events } from '../../src/agent/events/events.ts'
import { LocalState } from '../../src/agent/local/local-state.ts'
import { emptyPoolState } from '../../src/agent/members/pool-state.ts'
import { SuspectedHosts } from '../../src/agent/members/suspected-hosts.ts'
import { NoticeBoard } from '../../src/agent/notice-board.ts'
import { Queries } from '../../src/agent/queries/queries.ts'
import { Resources } from '../../src/agent/resources/resources.ts'
import { unprotected } from '../../src/agent/security/unprotected.ts'
import { Snapshots } from '../../src/agent/storage/snapshots.ts'
import { NoLeader, NoPath, NotFound, Refused } from '../../src/errors.ts'
import { type FormatVersion, firstFormat, newestFormat } from '../../src/format-versions.ts'
import { origin } from '../../src/gossip/coordinate.ts'
import { Gossip, lanConfig } from '../../src/gossip/gossip.ts'
import { Dispatcher } from '../../src/http/dispatcher.ts'
import { fetchFrom, fetchResponse } from '../../src/http/fetch-adapter.ts'
import type { HttpServices, HttpSettings } from '../../src/http/http-options.ts'
import { bufferedRequest, emptyBody, type HttpRequest } from '../../src/http/request.ts'
import type { Io, LogLevel } from '../../src/io/io.ts'
import { aesGcm } from '../../src/io/node-cipher.ts'
import { compression } from '../../src/io/node-compression.ts'
import { gzipped } from '../../src/io/node-gzip.ts'
import { nodeIssuers } from '../../src/io/node-issuers.ts'
import { Random } from '../../src/io/random.ts'
import type {
  CheckResult,
  Index,
  Member,
  Millis,
  NodeDefinition,
  NodeName,
  ServiceDefinition,
} from '../../src/model.ts'
import { type Command, dated, encodeCommand } from '../../src/store/command.ts'
import { Store } from '../../src/store/store.ts'
import { SimulatedDisk } from '../sim/disk.ts'

const nodeId = 'c7ae8d2f-6635-46e7-e511-60dc18502a87'
const tags = {
  acls: '0',
  bootstrap: '1',
  build: '1.8.7:',
  dc: 'dc1',
  ft_fs: '1',
  id: nodeId,
  port: '18300',
  raft_vsn: '3',
  role: 'consul',
  segment: '',
  vsn: '2',
  vsn_max: '3',
  vsn_min: '2',
}

/** Name and address of a node. */
interface NodeIdentity {
  id: string
  name: string
  datacenter: string
  host: string
  /** Port of its RPC channel. */
  port: number
  /** Default: true. */
  server?: boolean
}

const golden: NodeIdentity = { id: nodeId, name: 'golden', datacenter: 'dc1', host: '127.0.0.1', port: 18300 }

/** @param target as on the request line: a URL would be cleaned */
export function requestFor(method: string, target: string): HttpRequest {
  return bufferedRequest({ method, target, signal: new AbortController().signal, address: '127.0.0.1' })
}

/** The options of the HTTP API, and those of the node. */
export interface SingleNodeOptions extends Partial<HttpServices & HttpSettings> {
  /** false: a server that never had a leader, and so has an empty store */
  hasLeader?: boolean
  /** The level of the cluster; default: the newest. */
  level?: FormatVersion
  /** Default: no access control. */
  acl?: Omit<AclSettings, 'datacenter'>
  /** Enables gossip encryption with this key. */
  key?: string
  identity?: NodeIdentity
  /** Access to other datacenters; by default there are none. */
  remote?: Partial<DatacentersApi>
}

/** The node of the recordings, with the service and the check that a leader registers for it. */
export class SingleNode {
  now: Millis = 1000
  store = new Store()
  hasLeader: boolean
  /** Time since the last contact with the leader, which `read` reports. */
  lastContact: Millis = 0
  readonly logged: { level: LogLevel; message: string; fields?: Record<string, unknown> | undefined }[] = []
  readonly joined: string[] = []
  poolState: Partial<PoolState> = {}
  left = false
  /** The health of the server that Autopilot reports. */
  healthy = true
  /** The replication status: nothing is replicated. */
  aclReplication: AclReplicationStatus = {
    ...{ running: false, source: '', type: '', policyIndex: 0, roleIndex: 0, tokenIndex: 0 },
    ...{ lastSuccess: 0, lastError: 0, error: '' },
  }
  cluster = 'e3c1a9d0-5b1f-4d3c-9a52-0c9f8a7b6d11'
  /** A change that the leader has confirmed, and that this node applies only when it waits for the leader. */
  lagging: (() => unknown) | undefined
  /** Number of pending blocking queries. */
  parked = 0
  readonly node: NodeDefinition
  readonly #identity: NodeIdentity
  #index: Index = 4
  readonly #key: string | undefined
  #timers: { at: Millis; fire: () => void }[] = []
  readonly events: Events
  readonly #suspects: SuspectedHosts
  #silentServers: string[] = []
  readonly api: AgentApi
  readonly acl: AccessControl
  /** Other datacenters use it too. */
  readonly queries: Queries
  readonly options: HttpServices & Partial<HttpSettings>
  readonly dispatcher: Dispatcher

  constructor({
    hasLeader = true,
    level = newestFormat,
    key,
    acl = { enabled: false, defaultPolicy: 'allow' },
    identity = golden,
    remote = {},
    ...options
  }: SingleNodeOptions = {}) {
    this.hasLeader = hasLeader
    this.#identity = identity
    const { id, name, datacenter, host } = identity
    this.node = {
      id,
      name,
      address: host,
      datacenter,
      taggedAddresses: { lan: host, lan_ipv4: host, wan: host, wan_ipv4: host },
      meta: { 'consul-network-segment': '' },
    }
    this.#key = key
    this.options = {
      clock: { now: () => this.now, wall: () => 0 },
      random: new Random(1),
      gzip: gzipped,
      compression,
      addParkedQueries: (more) => {
        this.parked += more
      },
      log: (level, _area, message, fields) => this.logged.push({ level, message, fields }),
      ...options,
    }
    this.events = this.#userEvents()
    this.#suspects = this.#suspectedHosts()
    const elsewhere: DatacentersApi = {
      knows: () => false,
      names: async () => [datacenter],
      http: () => Promise.reject(new NoPath()),
      lookUp: () => Promise.reject(new NoPath()),
      executeQuery: () => Promise.reject(new NoPath()),
      setForwardHandler: () => {},
      ...remote,
    }
    this.queries = new Queries({ view: () => this.store, io: this.options, datacenter, datacenters: elsewhere })
    this.acl = new AccessControl({
      settings: () => ({ ...acl, datacenter }),
      node: name,
      view: () => this.store.acl,
      clock: this.options.clock,
      cipher: aesGcm(randomFillSync),
      isCurrent: () => this.hasLeader,
      catchUp: async () => this.#catchUp(),
    })
    this.api = this.#api(elsewhere)
    this.dispatcher = new Dispatcher(this.api, this.options, this.options)
    if (hasLeader) {
      if (level > firstFormat) this.store.apply(this.#index, encodeCommand({ type: 'level.set', level }))
      this.apply({ type: 'catalog.register', node: this.node, service: consulService(), checks: [serfHealth()] })
    }
  }

  apply(command: Command): WriteResult {
    const result = this.#outcome(command)
    if ('error' in result) throw new Refused(result.error)
    return { ...result, index: this.#index }
  }

  #outcome(command: Command) {
    const written = dated(command, this.options.clock.wall())
    return this.store.apply(++this.#index, encodeCommand(written))
  }

  /** The index of the last write. */
  get index(): Index {
    return this.#index
  }

  /** Moves the clock, fires the timers that are due, and lets promises settle. */
  async advance(by: Millis): Promise<void> {
    this.now += by
    const due = this.#timers.filter(({ at }) => at <= this.now)
    this.#timers = this.#timers.filter(({ at }) => at > this.now)
    for (const { fire } of due) fire()
    await settle()
  }

  /** @param url may be a path */
  fetch(url: string, init?: RequestInit): Promise<Response> {
    return fetchFrom(this.dispatcher, new Request(new URL(url, 'http://localhost'), init))
  }

  /** @param from the client's address */
  async request(
    method: string,
    path: string,
    body?: string | Uint8Array,
    headers: Record<string, string> = {},
    from = '127.0.0.1',
  ) {
    const sent = method === 'GET' ? undefined : body
    // An empty Content-Length stands for a chunked body.
    const { 'Content-Length': announced, ...rest } = headers
    const length = sent === undefined || announced === '' ? {} : { 'Content-Length': String(Buffer.byteLength(sent)) }
    const { pathname, search } = new URL(path, 'http://localhost')
    const request = bufferedRequest({
      method,
      target: pathname + search,
      headers: Object.fromEntries(new Headers({ ...length, ...rest })),
      body: typeof sent === 'string' ? Buffer.from(sent) : (sent ?? emptyBody),
      signal: new AbortController().signal,
      address: from,
    })
    const response = fetchResponse(await this.dispatcher.dispatch(request))
    const text = await response.text()
    return { status: response.status, headers: response.headers, text, json: () => JSON.parse(text) }
  }

  /** From now on, the agent suspects these hosts of having failed. */
  suspect(...hosts: string[]): void {
    this.#silentServers = hosts
    this.#suspects.update()
  }

  #suspectedHosts(): SuspectedHosts {
    return new SuspectedHosts({
      log: this.options.log,
      clock: this.options.clock,
      deadlines: this.#deadlines(),
      agent: this.#identity,
      view: this.store,
      member: () => undefined,
      silentServers: () => this.#silentServers,
    })
  }

  #deadlines(): Deadlines {
    const deadlines = new Deadlines()
    deadlines.at = (when, fire) => {
      const timer = { at: when, fire }
      this.#timers.push(timer)
      return () => {
        this.#timers = this.#timers.filter((other) => other !== timer)
      }
    }
    return deadlines
  }

  /** In a gossip pool of one member, which receives its own events at once. */
  #userEvents(): Events {
    const { clock, random, log } = this.options
    const deadlines = this.#deadlines()
    const self = { name: 'golden', address: { host: '127.0.0.1', port: 18301 }, tags: {} }
    const gossip = new Gossip({ ...self, config: lanConfig, random }, this.now)
    const events: Events = new Events({
      io: { clock, random, log } as unknown as Io,
      deadlines,
      node: self.name,
      services: () => this.api.local.services(),
      gossip: (fire) => {
        const fired = fire(gossip, this.now)
        for (const news of gossip.ready().events) if (news.type === 'userEvent') events.receive(news.event)
        return fired
      },
    })
    return events
  }

  #catchUp(): boolean {
    const { lagging } = this
    this.lagging = undefined
    lagging?.()
    return this.hasLeader
  }

  #api(datacenters: DatacentersApi): AgentApi {
    const self = this
    const { id, name, datacenter, host, port } = this.#identity
    const rpc = `${host}:${port}`
    const member = (name: string, port: number, own: Record<string, string>): Member => ({
      name,
      address: { host: '127.0.0.1', port },
      status: 'alive',
      tags: own,
      incarnation: 1,
    })
    return {
      queries: this.queries,
      identity: {
        id,
        name,
        datacenter,
        address: host,
        server: self.#identity.server ?? true,
        domain: 'consul',
        version: '1.8.7',
        get meta() {
          return self.store.nodeById(id)?.meta ?? {}
        },
        get cluster() {
          return self.cluster
        },
      },
      get view() {
        return self.store
      },
      local: this.#local(),
      events: this.events,
      suspects: this.#suspects,
      acl: this.acl,
      logins: this.#logins(),
      security: unprotected(),
      keys: this.#keys(member('golden', 18301, tags), member('golden.dc1', 18302, tags)),
      operator: self.#operator(),
      levels: self.#levels(),
      notices: new NoticeBoard({
        ...{ io: { clock: self.options.clock, log: self.options.log }, view: self.store, node: 'golden' },
        ...{ replication: { leader: '' }, acl: { ownKey: () => '' } },
        write: async (command) => self.apply(command),
      }),
      containerReport: new ContainerReportSync({
        ...{ io: { clock: self.options.clock, log: () => {} }, view: self.store, node: 'golden' },
        ...{ replication: { leader: 'golden' }, acl: { ownKey: () => '' } },
        write: async (command) => self.apply(command),
      }),
      resources: new Resources({
        ...{ clock: self.options.clock, node: 'golden', datacenter: 'dc1', members: () => [] },
        rpc: { register: () => {}, request: () => Promise.reject(new Error('a single node has no peers')) },
      }),
      names: new ContainerNames({
        ...{ io: { clock: self.options.clock, log: () => {} }, view: self.store, node: 'golden' },
        ...{ replication: { leader: '' }, antiEntropy: { firstSyncAt: 0 }, lan: { isLive: () => true } },
        ...{ guard: { onContainersSeen: () => {} }, acl: { ownKey: () => '' } },
        write: async (command) => self.apply(command),
      }),
      async write(command) {
        if (!self.hasLeader) throw new NoLeader()
        self.#catchUp()
        return self.apply(command)
      },
      async bootstrapAcl(token) {
        if (!self.hasLeader) throw new NoLeader()
        self.apply({ type: 'acl.bootstrap', token })
      },
      async writeAclAsServer(command) {
        if (!self.hasLeader) throw new NoLeader()
        self.apply(command)
      },
      aclReplication: async () => self.aclReplication,
      async renewSession(id) {
        if (!self.hasLeader) throw new NoLeader()
        return self.store.session(id).value
      },
      async read(freshness): Promise<ReadResult> {
        if (!self.hasLeader && freshness !== 'stale') throw new NoLeader()
        if (freshness !== 'stale') self.#catchUp()
        return { view: self.store, knownLeader: self.hasLeader, lastContact: self.lastContact }
      },
      readNow(freshness) {
        const mustWait = freshness === 'consistent' || (freshness === 'default' && (!self.hasLeader || self.lagging))
        return mustWait ? undefined : { view: self.store, knownLeader: self.hasLeader, lastContact: self.lastContact }
      },
      waitForChange(topics, wait, abandoned) {
        return new Promise((resolve) => {
          self.parked++
          let ended = false
          const watches = topics.map((topic) => self.store.watch(topic, () => end()))
          const timer = { at: self.now + wait, fire: () => end() }
          self.#timers.push(timer)
          const end = () => {
            if (ended) return
            ended = true
            self.parked--
            self.#timers = self.#timers.filter((other) => other !== timer)
            for (const stop of watches) stop()
            resolve()
          }
          if (abandoned?.aborted) end()
          abandoned?.addEventListener('abort', end)
        })
      },
      coordinates: {
        own: origin(),
        datacenters: async () => [
          { datacenter: 'dc1', coordinates: [{ node: 'golden', segment: '', coordinate: origin() }] },
        ],
        async update(update) {
          if (!self.hasLeader) throw new NoLeader()
          self.apply({ type: 'coordinates.update', updates: [update] })
        },
      },
      snapshots: self.#snapshots(),
      datacenters,
      members: (pool) =>
        pool === 'lan'
          ? [member('golden', 18301, { ...tags, wan_join_port: '18302' })]
          : [member('golden.dc1', 18302, tags)],
      unresponsiveMembers: async () => [],
      poolState: () => ({ ...emptyPoolState, ...self.poolState }),
      ownMember: () => self.api.members('lan').find((each) => each.name === name),
      async join(addresses) {
        if (addresses[0]?.startsWith('127.0.0.1:1'))
          throw new Error('dial tcp 127.0.0.1:1: connect: connection refused')
        self.joined.push(...addresses)
        return addresses.length
      },
      async leave() {
        self.left = true
      },
      async forceLeave(name) {
        if (name !== 'golden') throw new NotFound(`no member ${name}`)
      },
      leader: () => (self.hasLeader ? rpc : ''),
      peers: () => (self.hasLeader ? [rpc] : []),
      wholeCatalog: () => self.store.catalogSnapshot(),
      statistics: () => ({ raft: { state: 'Leader', term: '2' }, consul: { leader: 'true' } }),
      configuration: () => ({ Datacenter: 'dc1' }),
    }
  }

  #logins(): Logins {
    const { clock, log } = this.options
    const { store, acl } = this
    return new Logins({
      ...{ io: { clock, log, issuers: nodeIssuers() }, store, acl, datacenter: this.#identity.datacenter },
      ...{ replication: { cluster: this.cluster, isLeader: true }, rpc: { register() {} } },
      forward: {
        requestLeader: (_method, _request, lead) => lead(),
        proposeOwn: async (command) => ({ result: this.#outcome(command), index: this.#index }),
        waitUntilFresh: async () => void (await this.api.read('default')),
        expectCluster() {},
      },
    })
  }

  #snapshots(): Snapshots {
    const { random, log } = this.options
    const io = { disk: new SimulatedDisk(new Random(3)).open(), random, log }
    const write = async (command: Command) => {
      if (!this.hasLeader) throw new NoLeader()
      return this.apply(command)
    }
    return new Snapshots({ io, replication: { term: 2 }, write })
  }

  /** The `FormatVersionsApi` of this server alone. */
  #levels(): FormatVersionsApi {
    const status = async (stale: boolean): Promise<FormatStatus> => {
      if (!stale && !this.hasLeader) throw new NoLeader()
      const agents = [{ name: 'golden', status: 'alive' as const, server: true, build: '0.2.0', level: newestFormat }]
      return { level: this.store.level, newest: newestFormat, agents, obstacles: [] }
    }
    const raise = async () => {
      this.apply({ type: 'level.set', level: newestFormat })
      return this.store.level
    }
    return { status, raise }
  }

  #operator(): OperatorApi {
    const own = { id: nodeId, name: 'golden', address: '127.0.0.1:18300', leader: true, voter: true }
    return {
      servers: async () => {
        if (!this.hasLeader) throw new NoLeader()
        return [{ ...own, lastIndex: 133 }]
      },
      removeServer: async (which) => {
        if ('id' in which ? which.id === own.id : which.address === own.address) return
        const words = 'id' in which ? `id "${which.id}"` : `address "${which.address}"`
        throw new Refused(`${words} was not found in the Raft configuration`)
      },
      clocks: async () => [],
      transferLeadership: async (to) => {
        if (to !== own.id) throw new Refused('leadership was not transferred')
      },
      health: async () => ({
        healthy: this.healthy,
        failureTolerance: 0,
        servers: [
          {
            ...own,
            serfStatus: 'alive',
            version: '1.8.7',
            lastContact: 0,
            lastTerm: 2,
            lastIndex: 133,
            healthy: this.healthy,
            stableSince: 1_795_341_939_000,
          },
        ],
      }),
    }
  }

  /** The keys of a server that is alone in both pools. */
  #keys(lan: Member, wan: Member): KeyRotation {
    const { random } = this.options
    const network = { datagram() {}, frame() {}, onDatagram() {}, onFrame() {}, onLost() {} }
    const io = { clock: this.options.clock, random, network, cipher: aesGcm(() => {}), log() {} } as unknown as Io
    const pool = (name: 'lan' | 'wan', member: Member) => {
      const keyring = this.#key === undefined ? undefined : new Keyring([this.#key])
      return {
        name: member.name,
        members: () => [member],
        channel: new EncryptedChannel(io, name, keyring, { verifyIncoming: true, verifyOutgoing: true }),
        stored: keyring && {
          keyring,
          change: async (change: KeyChange, key: string) => keyring.replace(keyring.withChange(change, key), this.now),
        },
      }
    }
    return new KeyRotation({
      io,
      deadlines: new Deadlines(),
      datacenter: 'dc1',
      lan: pool('lan', lan),
      wan: pool('wan', wan),
    })
  }

  /** The agent's own local state on a simulated disk. The catalog has its changes at once. */
  #local(): LocalApi {
    const { clock, random } = this.options
    const disk = new SimulatedDisk(new Random(2)).open()
    const io = { clock, random, log() {}, disk, probe: () => new Promise(() => {}) } as unknown as Io
    const catalog = (node: NodeName) => this.store.node(node).value
    let state: LocalState | undefined
    const opened = LocalState.open(io, { node: this.node.name, catalog, isFresh: true }).then((local) => {
      state = local
      return local
    })
    const change = async (
      act: (local: LocalState) => Promise<void>,
      { cause = '', ...removed }: { cause?: string | undefined; serviceId?: string; checkId?: string } = {},
    ) => {
      const local = await opened
      await act(local)
      local.tick(this.now)
      if (!this.hasLeader) return
      if ('serviceId' in removed || 'checkId' in removed) {
        this.apply({ type: 'catalog.deregister', node: this.node.name, ...removed, cause })
      }
      for (const { definition: service } of local.services()) {
        this.apply({ type: 'catalog.register', node: this.node, service, checks: [], cause })
      }
      this.apply({ type: 'catalog.register', node: this.node, checks: local.checks().map(({ result }) => result) })
    }
    return {
      services: () => state?.services() ?? [],
      checks: () => state?.checks() ?? [],
      healthChecks: (id) => state?.healthChecks(id) ?? [],
      registerService: (...given) => change((local) => local.registerService(...given), { cause: given[3] }),
      deregisterService: (serviceId, cause) =>
        change((local) => local.deregisterService(serviceId), { serviceId, cause }),
      registerCheck: (check) => change((local) => local.registerCheck(check)),
      deregisterCheck: (checkId, cause) => change((local) => local.deregisterCheck(checkId), { checkId, cause }),
      updateTtl: (...given) => change((local) => local.updateTtl(...given)),
    }
  }
}

/** Runs everything that is ready to run. */
export async function settle(): Promise<void> {
  for (let turns = 0; turns < 4; turns++) await turn()
}

function consulService(): ServiceDefinition {
  return {
    id: 'consul',
    name: 'consul',
    tags: [],
    address: '',
    port: 18300,
    taggedAddresses: null,
    meta: {
      non_voter: 'false',
      raft_version: '3',
      serf_protocol_current: '2',
      serf_protocol_max: '5',
      serf_protocol_min: '1',
      version: '1.8.7',
    },
    weights: { passing: 1, warning: 1 },
    enableTagOverride: false,
  }
}

function serfHealth(): CheckResult {
  return {
    id: 'serfHealth',
    name: 'Serf Health Status',
    status: 'passing',
    notes: '',
    output: 'Agent alive and reachable',
    serviceId: '',
    type: '',
    definition: {},
  }
}
