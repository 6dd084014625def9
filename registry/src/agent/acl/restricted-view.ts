/**
 * The store as one token may see it: rows that it may not read are left out, as in Consul. Where nothing is left out the answers
 * are those of the store itself, and their cached texts serve all tokens.
 */

import type { AclView } from '../../acl/model.ts'
import { lookedUp, refusalMessage } from '../../acl/refusal-message.ts'
import type { Ownership } from '../../api/ownership.ts'
import type { JobName, JobState } from '../../api/plugin/scheduled-jobs.ts'
import { PermissionDenied } from '../../errors.ts'
import type { FormatVersion } from '../../format-versions.ts'
import type { Steps } from '../../lib/steps.ts'
import type {
  Check,
  ConfigEntry,
  Index,
  Instance,
  KvPair,
  Node,
  NodeCoordinate,
  NodeId,
  NodeName,
  PreparedQuery,
  ServiceName,
  Session,
  SessionId,
} from '../../model.ts'
import type { AutopilotRow } from '../../store/autopilot.ts'
import type { SecurityState } from '../../store/cluster-security.ts'
import type { Applied } from '../../store/command.ts'
import type { HostReport } from '../../store/container-reports.ts'
import type { DeploymentRow } from '../../store/deployments.ts'
import type { Intention, IntentionQuery } from '../../store/intentions.ts'
import { foldedKeys } from '../../store/kv/kv.ts'
import type { LockDelay } from '../../store/kv/locks.ts'
import type { Naming } from '../../store/naming.ts'
import type { NetworkPeers } from '../../store/network/network-peers.ts'
import type { NoticeList } from '../../store/notices.ts'
import type { Operation, OperationError, OperationResult, ReadOperation } from '../../store/operation.ts'
import { hiddenToken } from '../../store/prepared-queries.ts'
import type { RecordedProject } from '../../store/recorded-projects.ts'
import type { ReplacementProgress } from '../../store/replacement.ts'
import type { UncopiedMounts } from '../../store/uncopied-mounts.ts'
import type {
  CatalogView,
  EventRows,
  Indexed,
  KeysSnapshot,
  Location,
  StateExport,
  StoreView,
  Topic,
} from '../../store/view.ts'
import type { TokenAccess } from '../agent-api.ts'
import { isNamed, need, refusedOperations, storedQueryPermission } from './command-permissions.ts'
import { missingForEntry } from './config-permissions.ts'
import { restrictedCatalog } from './restricted-catalog.ts'
import { filtered, type NodeContents, RowAccess } from './row-access.ts'

interface RestrictedTransaction<Each extends Operation> {
  /** The answer if the token lacks a permission; then nothing is done. */
  refused: Applied | undefined
  readable: Each[]
  /** Filters the outcome of `readable` down to the results that the token may read. */
  readableResults<Done extends Applied>(done: Done): Done
}

export class RestrictedView implements StoreView {
  readonly #view: StoreView
  readonly #rows: RowAccess
  readonly #access: TokenAccess
  readonly #guardsLists: boolean

  /** @param guardsLists `enable_key_list_policy`: lists of keys take `key:list` */
  constructor(view: StoreView, access: TokenAccess, guardsLists: boolean) {
    this.#view = view
    this.#rows = new RowAccess(access)
    this.#access = access
    this.#guardsLists = guardsLists
  }

  get index(): Index {
    return this.#view.index
  }

  get level(): FormatVersion {
    return this.#view.level
  }

  get acl(): AclView {
    return this.#view.acl
  }

  get security(): SecurityState {
    const state = this.#view.security
    if (state.security === undefined) return state
    const { rotation, servers = [], lostServers = [] } = state.security
    const isReadable = ({ name }: { name: string }): boolean => this.#rows.may('node', name)
    const security = {
      ...state.security,
      ...(rotation && { rotation: { ...rotation, members: rotation.members.filter(isReadable) } }),
      servers: servers.filter(isReadable),
      lostServers: lostServers.filter(isReadable),
    }
    return { ...state, security }
  }

  get naming(): Naming {
    const { scheme, uses } = this.#view.naming
    return {
      scheme,
      uses: uses.filter(({ node, name }) => this.#rows.may('node', node) && this.#rows.may('service', name)),
    }
  }

  get notices(): readonly NoticeList[] {
    return this.#view.notices.map((list) => ({ ...list, notices: this.#rows.notices(list.node, list.notices) }))
  }

  /** The IDs only remove containers from the reports. */
  replacedContainers(): ReadonlySet<string> {
    return this.#view.replacedContainers()
  }

  /** A reason can name any host. */
  ownerships(): ReadonlyMap<string, Ownership> {
    return this.#rows.readsCatalog ? this.#view.ownerships() : new Map()
  }

  /** The names only remove warnings about the mounts in the reports. */
  uncopiedMounts(): UncopiedMounts {
    return this.#view.uncopiedMounts()
  }

  /** The failure of a test can name any service or host. A reader of some containers learns only that they belong to a clone. */
  recordedProjects(): ReadonlyMap<string, RecordedProject> {
    const all = this.#view.recordedProjects()
    if (this.#rows.readsCatalog) return all
    const visible = new Set(this.containerReports().value.flatMap(({ projects }) => projects))
    const clones = [...all].flatMap(([name, { clone }]): [string, RecordedProject][] =>
      clone && visible.has(name) ? [[name, { clone: { source: '', host: '', at: clone.at } }]] : [],
    )
    return new Map(clones)
  }

  scheduledJobs(): (JobName & JobState)[] {
    return this.#rows.readsCatalog ? this.#view.scheduledJobs() : []
  }

  containerReports(): Indexed<readonly HostReport[]> {
    const found = this.#view.containerReports()
    if (this.#rows.readsCatalog) return found
    const value = found.value.flatMap((each) =>
      this.#rows.may('node', each.node) ? { ...each, ...this.#rows.report(each) } : [],
    )
    const size = (reports: readonly HostReport[]) => reports.flatMap(({ containers }) => containers).length
    return { index: found.index, value, ...(size(value) < size(found.value) && { leftOut: true as const }) }
  }

  /** A device is visible with its host, and to the operators who manage devices. */
  networkPeers(): Indexed<NetworkPeers> {
    const found = this.#view.networkPeers()
    if (this.#rows.readsAll('node')) return found
    const may = (node: NodeName) => this.#rows.may('node', node)
    const Hosts = found.value.Hosts.filter(({ Name }) => may(Name))
    const Devices = found.value.Devices.filter(({ Host }) => may(Host) || this.#rows.may('operator', ''))
    const leftOut = Hosts.length < found.value.Hosts.length || Devices.length < found.value.Devices.length
    const value = { Hosts, Devices, Leaving: found.value.Leaving.filter(may) }
    return { index: found.index, value, ...(leftOut && { leftOut }) }
  }

  deployments(): DeploymentRow[] {
    return this.#view.deployments().flatMap((row) => {
      const deployment = this.#rows.deployment(row.deployment)
      return deployment === undefined ? [] : { ...row, deployment }
    })
  }

  parseHistory(): Steps {
    return this.#view.parseHistory()
  }

  get hasDefaultChecks(): boolean {
    return this.#view.hasDefaultChecks
  }

  kv(key: string): Indexed<KvPair | undefined> {
    const found = this.#view.kv(key)
    // Also for a missing key, so that the token cannot learn which keys exist.
    return this.#rows.may('key', key) ? found : { index: found.index, value: undefined, leftOut: true }
  }

  kvWithPrefix(prefix: string): Indexed<KvPair[]> {
    return this.#rows.some(this.#view.kvWithPrefix(prefix), ({ key }) => this.#rows.may('key', key))
  }

  kvKeys(prefix: string, separator = ''): Indexed<string[]> {
    const { index, value } = this.keysSnapshot(prefix)
    return { index, value: [...value.keys(separator)] }
  }

  keysFrom(key: string): Iterable<string> {
    return filtered(this.#view.keysFrom(key), (each) => this.#rows.may('key', each))
  }

  /** @throws PermissionDenied */
  keysSnapshot(prefix: string): Indexed<KeysSnapshot> {
    if (this.#guardsLists && !this.#access.authorizer.allows('key', 'list', prefix)) {
      throw new PermissionDenied(undefined, need('key', 'list', prefix))
    }
    const found = this.#view.keysSnapshot(prefix)
    if (found.value.isEmpty || this.#rows.readsAll('key', prefix)) return found
    const may = (key: string) => this.#rows.may('key', key)
    const keys = () => filtered(found.value.keys(''), may)
    const isEmpty = keys()[Symbol.iterator]().next().done === true
    const value: KeysSnapshot = {
      isEmpty,
      pairs: () => filtered(found.value.pairs(), ({ key }) => may(key)),
      keys: (separator) => foldedKeys(keys(), prefix.length, separator),
    }
    return { index: found.index, value, leftOut: true }
  }

  nodes(): Indexed<Node[]> {
    return this.#ofNodes(this.#view.nodes(), ({ name }) => name)
  }

  node(name: NodeName): Indexed<NodeContents | undefined> {
    return this.#named('node', name, this.#rows.node(this.#view.node(name)))
  }

  nodeById(id: NodeId): Node | undefined {
    const node = this.#view.nodeById(id)
    return node !== undefined && this.#rows.may('node', node.name) ? node : undefined
  }

  hasNodeBelow(name: NodeName): boolean {
    return this.#view.hasNodeBelow(name)
  }

  nodeByAddress(address: string): Node | undefined {
    const node = this.#view.nodeByAddress(address)
    return node !== undefined && this.#rows.may('node', node.name) ? node : undefined
  }

  serviceByAddress(address: string): ServiceName | undefined {
    const service = this.#view.serviceByAddress(address)
    return service !== undefined && this.#rows.may('service', service) ? service : undefined
  }

  services(): Indexed<Map<ServiceName, string[]>> {
    const found = this.#view.services()
    if (this.#rows.readsAll('service')) return found
    const value = new Map([...found.value].filter(([name]) => this.#rows.may('service', name)))
    return { index: found.index, value, ...(value.size < found.value.size && { leftOut: true as const }) }
  }

  instances(service: ServiceName, tags?: readonly string[]): Indexed<Instance[]> {
    return this.#named('service', service, this.#locations(this.#view.instances(service, tags)))
  }

  locations(service: ServiceName, tags?: readonly string[]): Indexed<Location[]> {
    return this.#locations(this.#view.locations(service, tags))
  }

  serviceChecks(service: ServiceName): Indexed<Check[]> {
    return this.#checks(this.#view.serviceChecks(service))
  }

  nodeChecks(node: NodeName): Indexed<Check[]> {
    return this.#checks(this.#view.nodeChecks(node))
  }

  checksInState(state: string): Indexed<Check[]> {
    return this.#checks(this.#view.checksInState(state))
  }

  catalogSnapshot(): CatalogView {
    return restrictedCatalog(this.#view.catalogSnapshot(), this.#rows)
  }

  sessions(): Indexed<Session[]> {
    return this.#sessions(this.#view.sessions())
  }

  nodeSessions(node: NodeName): Indexed<Session[]> {
    return this.#sessions(this.#view.nodeSessions(node))
  }

  session(id: SessionId): Indexed<Session | undefined> {
    return this.#rows.one(this.#view.session(id), ({ node }) => this.#rows.may('session', node))
  }

  lockedKeys(session: SessionId): string[] {
    return this.#view.lockedKeys(session).filter((key) => this.#rows.may('key', key))
  }

  coordinates(): Indexed<NodeCoordinate[]> {
    return this.#ofNodes(this.#view.coordinates(), (each) => each.node)
  }

  nodeCoordinates(node: NodeName): Indexed<NodeCoordinate[]> {
    return this.#ofNodes(this.#view.nodeCoordinates(node), (each) => each.node)
  }

  /** A query without a name is listed only for tokens with `acl:write`. */
  queries(): Indexed<PreparedQuery[]> {
    const {
      index,
      value: all,
      leftOut,
    } = this.#rows.some(this.#view.queries(), (query) => {
      return this.#seesTokens || (isNamed(query) && this.#rows.may('query', query.name))
    })
    return { index, value: all.map((query) => this.#shown(query)), ...(leftOut && { leftOut }) }
  }

  /** @throws PermissionDenied */
  query(id: string): Indexed<PreparedQuery | undefined> {
    const { index, value } = this.#view.query(id)
    if (value === undefined) return { index, value }
    const needed = storedQueryPermission(value, this.#view, 'read')
    if (needed !== undefined && !this.#seesTokens && !this.#rows.may(needed.resource, needed.name)) {
      throw new PermissionDenied(undefined, needed)
    }
    return { index, value: this.#shown(value) }
  }

  /** Executing a query needs no permission on the query, only on its results. */
  resolveQuery(name: string): PreparedQuery | undefined {
    return this.#view.resolveQuery(name)
  }

  configEntries(kind?: string): Indexed<ConfigEntry[]> {
    const { authorizer } = this.#access
    return this.#rows.some(this.#view.configEntries(kind), (entry) => !missingForEntry(entry, 'read', authorizer))
  }

  /** @throws PermissionDenied */
  configEntry(kind: string, name: string): Indexed<ConfigEntry | undefined> {
    const missing = missingForEntry({ kind, name }, 'read', this.#access.authorizer)
    if (missing !== undefined) throw new PermissionDenied(undefined, missing)
    return this.#view.configEntry(kind, name)
  }

  /** A permission on either end shows an intention; one on a service shows all that can apply to it. @throws PermissionDenied */
  intentions(query: IntentionQuery): Indexed<Intention[]> {
    const found = this.#view.intentions(query)
    const may = (name: string) => this.#rows.may('intention', name)
    const isShown = ({ entry, source }: Intention) => may(entry.name) || (!source.Peer && may(source.Name))
    if (query.by === 'nothing') return this.#rows.some(found, isShown)
    const name = 'name' in query ? query.name : found.value.find((each) => !isShown(each))?.entry.name
    if (name === undefined || may(name)) return found
    const needed = need('intention', 'read', name)
    throw new PermissionDenied(undefined, query.by === 'id' ? lookedUp(needed, '') : needed)
  }

  clusterEvents(): EventRows {
    const all = this.#view.clusterEvents()
    // The permissions alone decide, so the mark reveals nothing about the events.
    const leftOut = !this.#rows.readsAll('node') || !this.#rows.readsAll('service')
    return { ...all, value: filtered(all.value, (event) => this.#rows.event(event)), ...(leftOut && { leftOut }) }
  }

  lockDelays(): LockDelay[] {
    return this.#view.lockDelays().filter(({ key }) => this.#rows.may('key', key))
  }

  autopilot(): AutopilotRow | undefined {
    return this.#view.autopilot()
  }

  /** @throws PermissionDenied: the export has everything */
  exportState(): StateExport {
    if (!this.#rows.may('acl', '', 'write')) throw new PermissionDenied(undefined, need('acl', 'write'))
    return this.#view.exportState()
  }

  replacement(): ReplacementProgress | undefined {
    return this.#view.replacement()
  }

  /** Results that the token may not read are left out, conditions on them refused. */
  transaction(operations: readonly ReadOperation[]): Applied {
    const { refused, readable, readableResults } = this.restrictedTransaction(operations)
    return refused ?? readableResults(this.#view.transaction(readable))
  }

  /** A transaction that may also write. */
  restrictedTransaction<Each extends Operation>(operations: readonly Each[]): RestrictedTransaction<Each> {
    const errors = refusedOperations(operations, this.#view, this.#access.authorizer).map(({ operation, missing }) => ({
      operation,
      what: refusalMessage(missing, this.#access),
    }))
    // Other keys are not read at all: an error would tell which of them exist.
    const isReadable = (each: Operation) => each.type !== 'kv.get' || this.#rows.may('key', each.key)
    const positions = operations.flatMap((each, position) => (isReadable(each) ? [position] : []))
    const atPosition = (error: OperationError) => ({ ...error, operation: positions[error.operation]! })
    return {
      refused: errors.length === 0 ? undefined : { value: false, errors },
      readable: operations.filter(isReadable),
      readableResults: (done) => ({
        ...done,
        ...(done.errors && { errors: done.errors.map(atPosition) }),
        ...(done.results && { results: done.results.filter((result) => this.#mayRead(result)) }),
      }),
    }
  }

  watch(topic: Topic, onChange: () => void): () => void {
    const ends = [this.#view.watch(topic, onChange), this.#view.watch({ kind: 'acl' }, onChange)]
    return () => {
      for (const end of ends) end()
    }
  }

  get #seesTokens(): boolean {
    return this.#rows.may('acl', '', 'write')
  }

  #shown(query: PreparedQuery): PreparedQuery {
    return query.token === '' || this.#seesTokens ? query : { ...query, token: hiddenToken }
  }

  #mayRead(result: OperationResult): boolean {
    switch (result.type) {
      case 'kv':
        return this.#rows.may('key', result.pair.key)
      case 'node':
        return this.#rows.may('node', result.node.name)
      case 'service':
        return this.#rows.may('service', result.service.name)
      case 'check':
        return this.#mayReadCheck(result.check)
    }
  }

  /** In transactions, as in Consul, the service alone counts. */
  #mayReadCheck({ node, serviceName }: Check): boolean {
    return serviceName === '' ? this.#rows.may('node', node) : this.#rows.may('service', serviceName)
  }

  /** A name that the token may not read gets the same result whether it exists or not. */
  #named<Value>(resource: 'service' | 'node', name: string, found: Indexed<Value>): Indexed<Value> {
    return this.#rows.may(resource, name) ? found : { ...found, leftOut: true }
  }

  #ofNodes<Row>(found: Indexed<Row[]>, nameOf: (row: Row) => NodeName): Indexed<Row[]> {
    return this.#rows.readsAll('node') ? found : this.#rows.some(found, (row) => this.#rows.may('node', nameOf(row)))
  }

  #locations<Row extends Location>(found: Indexed<Row[]>): Indexed<Row[]> {
    return this.#rows.readsCatalog ? found : this.#rows.some(found, (each) => this.#rows.location(each))
  }

  #checks(found: Indexed<Check[]>): Indexed<Check[]> {
    return this.#rows.readsCatalog ? found : this.#rows.some(found, (check) => this.#rows.check(check))
  }

  #sessions(found: Indexed<Session[]>): Indexed<Session[]> {
    return this.#rows.some(found, ({ node }) => this.#rows.may('session', node))
  }
}
