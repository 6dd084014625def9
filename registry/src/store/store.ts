/**
 * The replicated state machine: keys, catalog, sessions and prepared queries. Synchronous and deterministic: the same log gives
 * the same state, and the same bytes from `snapshot()`. It knows nothing of terms, leaders, time or files.
 *
 * The comparisons of levels replay old entries of the log, and are frozen: see `migrations/log-levels.ts`.
 */

import type { AclView } from '../acl/model.ts'
import type { Ownership } from '../api/ownership.ts'
import type { JobName, JobState } from '../api/plugin/scheduled-jobs.ts'
import { replacedPrefix } from '../api/replaced-containers.ts'
import { assert, TooNew } from '../errors.ts'
import { type FormatVersion, firstFormat, newestFormat } from '../format-versions.ts'
import type { Steps } from '../lib/steps.ts'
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
  Service,
  ServiceName,
  Session,
  SessionId,
} from '../model.ts'
import { Acls } from './acl/acls.ts'
import { Autopilot, type AutopilotRow } from './autopilot.ts'
import { Catalog, type Dependents } from './catalog/catalog.ts'
import { CatalogReader } from './catalog/catalog-reader.ts'
import type { CatalogRows } from './catalog/rows.ts'
import { ClusterEvents } from './cluster-events.ts'
import { applySecurity, noSecurity, type SecurityCommand, type SecurityState } from './cluster-security.ts'
import { type Applied, type Command, decodeCommand, formatOf, type LoggedCommand, type Result } from './command.ts'
import { ConfigEntries } from './config-entries.ts'
import {
  type ContainerReportCommand,
  type HostReport,
  noContainerReports,
  reportOf,
  updatedReport,
} from './container-reports.ts'
import { Coordinates } from './coordinates.ts'
import { type DeploymentRow, type ParsedDeployments, parseHistory, readDeployments } from './deployments.ts'
import type { Intention, IntentionQuery } from './intentions.ts'
import { Kv, pairsWithHolders } from './kv/kv.ts'
import type { LockDelay } from './kv/locks.ts'
import { missingSession, normalizedId, Sessions } from './kv/sessions.ts'
import {
  aclFormat,
  containerReportsFormat,
  eventsFormat,
  formatOfReplacement,
  namingFormat,
  networkPeersFormat,
  noticesFormat,
} from './migrations/log-levels.ts'
import { applyNaming, type Naming, namingOf } from './naming.ts'
import { catalogHosts } from './network/catalog-hosts.ts'
import { applyNetworkPeers, type NetworkPeers, noNetworkPeers } from './network/network-peers.ts'
import type { NetworkPeerCommand } from './network/peer-commands.ts'
import { type NoticeList, withNoticeList } from './notices.ts'
import type { ReadOperation } from './operation.ts'
import { readOwnerships } from './ownerships.ts'
import { PreparedQueryTable } from './prepared-queries.ts'
import { type RecordedProject, readRecordedProjects } from './recorded-projects.ts'
import {
  type ReplacementPair,
  type ReplacementProgress,
  type ReplacementRow,
  replacementGone,
  restoredState,
} from './replacement.ts'
import { readScheduledJobs } from './scheduled-jobs.ts'
import type { Sha256 } from './secrets.ts'
import { readSnapshot, SnapshotReader, type StoreState, writeSnapshot } from './snapshot.ts'
import { eventsOf, type StateChange } from './state-changes.ts'
import { applyTransaction, readTransaction } from './txn.ts'
import { readUncopiedMounts, type UncopiedMounts } from './uncopied-mounts.ts'
import type { CatalogView, EventRows, Indexed, KeysSnapshot, Location, StateExport, StoreView, Topic } from './view.ts'
import { Watchers } from './watchers.ts'
import { WriteDeduplication } from './write-deduplication.ts'

export { decodeCommand, encodeCommand } from './command.ts'

export class Store implements StoreView {
  readonly #watchers = new Watchers()
  readonly formatMax: FormatVersion
  #index: Index = 0
  #level: FormatVersion = firstFormat
  #kv = new Kv(this.#watchers)
  #queries = new PreparedQueryTable(this.#watchers)
  #sessions = new Sessions(this.#watchers, this.#kv, this.#queries, (change) => this.#changes?.push(change))
  #coordinates = new Coordinates(this.#watchers)
  #catalog = new Catalog(this.#watchers, this.#dependents)
  #reader = new CatalogReader(this.#catalog)
  /** Shared by all readers until the next command. Dropped then, or it would keep replaced rows in memory. */
  #catalogSnapshot: CatalogView | undefined
  #autopilot = new Autopilot()
  #acls = new Acls(
    this.#watchers,
    (change) => this.#changes?.push(change),
    () => this.#level,
  )
  #configEntries = new ConfigEntries(this.#watchers)
  #security = noSecurity
  #naming = namingOf('image')
  #notices: readonly NoticeList[] = []
  #containerReports = noContainerReports
  #networkPeers = noNetworkPeers
  #hasDefaultChecks = false
  readonly #parsedDeployments: ParsedDeployments = new Map()
  #clusterEvents = new ClusterEvents(this.#watchers)
  /** The changes of the command being applied, if it can make events. */
  #changes: StateChange[] | undefined
  #origins = new WriteDeduplication()
  #replacement: (ReplacementProgress & { store: Store }) | undefined

  /** @param formatMax the highest level whose formats this store reads and writes */
  constructor(formatMax = newestFormat) {
    this.formatMax = formatMax
  }

  /** The index of the last applied entry or the restored snapshot. */
  get index(): Index {
    return this.#index
  }

  get level(): FormatVersion {
    return this.#level
  }

  /** The number of rows of each kind, at constant cost. */
  get sizes(): { keys: number; services: number } & CatalogRows['sizes'] {
    const { rows, changeIndexes } = this.#catalog
    return { keys: this.#kv.size, services: changeIndexes.serviceCount, ...rows.sizes }
  }

  /**
   * Applies one committed command and wakes the watchers of what it changed. Indexes rise, but have gaps: entries that are not
   * commands are not applied here.
   * @param command the decoded `data`, if the caller has it already
   * @throws BadRequest when this version does not know the command: continuing would make this replica differ from the others
   */
  apply(index: Index, data: Uint8Array, command: LoggedCommand = decodeCommand(data)): Result {
    assert(index > this.#index, `apply out of order: ${index} after ${this.#index}`)
    this.#index = index
    this.#catalogSnapshot = undefined
    const { from } = command
    const result =
      from === undefined
        ? this.#applyWithEvents(index, command)
        : this.#origins.once(from, index, () => this.#applyWithEvents(index, command))
    this.#watchers.wake()
    return result
  }

  /** The level needed to understand this command of the log. */
  formatOf(data: Uint8Array): FormatVersion {
    return formatOf(data)
  }

  /** The current state in slices of about 1,000 rows; later commands do not affect it. */
  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.#state())
  }

  /** A snapshot for non-servers. */
  snapshotWithoutSecrets(sha256: Sha256): Iterable<Uint8Array> {
    return writeSnapshot(this.#state(), sha256)
  }

  /**
   * Replaces the state and wakes all watchers. Chunks may be cut anywhere.
   * @throws Corrupt when they are not a complete snapshot; the state is then unchanged
   */
  restore(chunks: Iterable<Uint8Array>): void {
    this.#replace(readSnapshot(chunks))
  }

  /**
   * Restores a snapshot in steps, so that other work can run in between. The state is unchanged until `finish`; the
   * restore can be abandoned at any time.
   */
  beginRestore(): { add(chunk: Uint8Array): void; finish(): void } {
    const reader = new SnapshotReader()
    return {
      add: (chunk) => reader.add(chunk),
      finish: () => this.#replace(reader.finish()),
    }
  }

  /** The state as copy-on-write clones. */
  #state(): StoreState {
    const replacement = this.#replacement
    return {
      index: this.#index,
      level: this.#level,
      kv: this.#kv.state(),
      sessions: this.#sessions.state(),
      coordinates: this.#coordinates.state(),
      queries: this.#queries.state(),
      catalog: this.#catalog.state(),
      autopilot: this.#autopilot.row,
      acls: this.#acls.state(),
      configEntries: this.#configEntries.state(),
      security: this.#security,
      naming: this.#naming,
      notices: this.#notices,
      containerReports: this.#containerReports,
      networkPeers: this.#networkPeers,
      hasDefaultChecks: this.#hasDefaultChecks,
      clusterEvents: this.#clusterEvents.state(),
      origins: this.#origins.rows(),
      replacement: replacement && {
        id: replacement.id,
        parts: replacement.parts,
        state: replacement.store.#state(),
      },
    }
  }

  #replace(state: StoreState): void {
    this.#install(state)
    this.#origins = new WriteDeduplication(state.origins)
    this.#watchers.wake()
  }

  /** Replaces everything but the record of applied writes, because the command that calls this is recorded there. */
  #install(state: StoreState): void {
    if (state.level > this.formatMax) throw new TooNew('the state', state.level, this.formatMax)
    this.#index = state.index
    this.#level = state.level
    this.#kv = new Kv(this.#watchers, state.kv)
    this.#queries = new PreparedQueryTable(this.#watchers, state.queries)
    const onChange = (change: StateChange) => void this.#changes?.push(change)
    this.#sessions = new Sessions(this.#watchers, this.#kv, this.#queries, onChange, state.sessions)
    this.#coordinates = new Coordinates(this.#watchers, state.coordinates)
    this.#catalog = new Catalog(this.#watchers, this.#dependents, state.catalog)
    this.#reader = new CatalogReader(this.#catalog)
    this.#catalogSnapshot = undefined
    this.#autopilot = new Autopilot(state.autopilot)
    this.#acls = new Acls(this.#watchers, onChange, () => this.#level, state.acls)
    this.#configEntries = new ConfigEntries(this.#watchers, state.configEntries)
    this.#parsedDeployments.clear()
    this.#security = state.security
    this.#naming = state.naming
    this.#notices = state.notices
    this.#containerReports = state.containerReports
    this.#networkPeers = state.networkPeers
    this.#hasDefaultChecks = state.hasDefaultChecks
    this.#clusterEvents = new ClusterEvents(this.#watchers, state.clusterEvents)
    this.#replacement = undefined
    if (state.replacement !== undefined) {
      const { id, parts, state: next } = state.replacement
      this.#replacement = { id, parts, store: new Store(this.formatMax) }
      this.#replacement.store.#replace(next)
    }
    this.#watchers.everythingChanged()
  }

  kv(key: string): Indexed<KvPair | undefined> {
    return this.#kv.pair(key)
  }

  kvWithPrefix(prefix: string): Indexed<KvPair[]> {
    return this.#kv.withPrefix(prefix)
  }

  kvKeys(prefix: string, separator?: string): Indexed<string[]> {
    return this.#kv.keys(prefix, separator)
  }

  keysFrom(key: string): Iterable<string> {
    return this.#kv.keysFrom(key)
  }

  keysSnapshot(prefix: string): Indexed<KeysSnapshot> {
    return this.#kv.prefixSnapshot(prefix)
  }

  nodes(): Indexed<Node[]> {
    return this.#reader.nodes()
  }

  node(name: NodeName): Indexed<{ node: Node; services: Service[]; checks: Check[] } | undefined> {
    return this.#reader.node(name)
  }

  nodeById(id: NodeId): Node | undefined {
    return this.#catalog.rows.nodeById(id)
  }

  hasNodeBelow(name: NodeName): boolean {
    return this.#catalog.rows.hasNodeBelow(name)
  }

  nodeByAddress(address: string): Node | undefined {
    return this.#catalog.rows.nodeByAddress(address)
  }

  serviceByAddress(address: string): ServiceName | undefined {
    return this.#catalog.rows.instanceByAddress(address)?.name
  }

  services(): Indexed<Map<ServiceName, string[]>> {
    return this.#reader.services()
  }

  instances(service: ServiceName, tags: readonly string[] = []): Indexed<Instance[]> {
    return this.#reader.instances(service, tags)
  }

  locations(service: ServiceName, tags: readonly string[] = []): Indexed<Location[]> {
    return this.#reader.locations(service, tags)
  }

  serviceChecks(service: ServiceName): Indexed<Check[]> {
    return this.#reader.serviceChecks(service)
  }

  nodeChecks(node: NodeName): Indexed<Check[]> {
    return this.#reader.nodeChecks(node)
  }

  checksInState(state: string): Indexed<Check[]> {
    return this.#reader.checksInState(state)
  }

  catalogSnapshot(): CatalogView {
    this.#catalogSnapshot ??= this.#reader.snapshot()
    return this.#catalogSnapshot
  }

  sessions(): Indexed<Session[]> {
    return { index: this.#sessions.changed, value: this.#sessions.all() }
  }

  nodeSessions(node: NodeName): Indexed<Session[]> {
    return { index: this.#sessions.changed, value: this.#sessions.ofNode(node) }
  }

  session(id: SessionId): Indexed<Session | undefined> {
    return { index: this.#sessions.changed, value: this.#sessions.get(id) }
  }

  coordinates(): Indexed<NodeCoordinate[]> {
    return this.#coordinates.all()
  }

  nodeCoordinates(node: NodeName): Indexed<NodeCoordinate[]> {
    return this.#coordinates.ofNode(node)
  }

  queries(): Indexed<PreparedQuery[]> {
    return { index: this.#queries.changed, value: this.#queries.all() }
  }

  query(id: string): Indexed<PreparedQuery | undefined> {
    return { index: this.#queries.changed, value: this.#queries.get(id) }
  }

  resolveQuery(name: string): PreparedQuery | undefined {
    return this.#queries.resolve(name)
  }

  configEntries(kind?: string): Indexed<ConfigEntry[]> {
    return this.#configEntries.all(kind)
  }

  intentions(query: IntentionQuery): Indexed<Intention[]> {
    return this.#configEntries.intentions(query)
  }

  configEntry(kind: string, name: string): Indexed<ConfigEntry | undefined> {
    return this.#configEntries.one(kind, name)
  }

  lockedKeys(session: SessionId): string[] {
    return this.#kv.keysOf(session)
  }

  lockDelays(): LockDelay[] {
    return this.#kv.lockDelays()
  }

  briefLockDelays(): LockDelay[] {
    return this.#kv.briefLockDelays()
  }

  autopilot(): AutopilotRow | undefined {
    return this.#autopilot.row
  }

  get acl(): AclView {
    return this.#acls
  }

  get security(): SecurityState {
    return this.#security
  }

  get naming(): Naming {
    return this.#naming
  }

  get notices(): readonly NoticeList[] {
    return this.#notices
  }

  containerReports(): Indexed<readonly HostReport[]> {
    return { index: Math.max(1, this.#containerReports.changed), value: this.#containerReports.hosts }
  }

  networkPeers(): Indexed<NetworkPeers> {
    return { index: Math.max(1, this.#networkPeers.changed), value: this.#networkPeers.peers }
  }

  replacedContainers(): ReadonlySet<string> {
    return new Set(this.kvKeys(replacedPrefix).value.map((key) => key.slice(replacedPrefix.length)))
  }

  ownerships(): ReadonlyMap<string, Ownership> {
    return readOwnerships(this)
  }

  uncopiedMounts(): UncopiedMounts {
    return readUncopiedMounts(this)
  }

  recordedProjects(): ReadonlyMap<string, RecordedProject> {
    return readRecordedProjects(this)
  }

  scheduledJobs(): (JobName & JobState)[] {
    return readScheduledJobs(this)
  }

  deployments(): DeploymentRow[] {
    return readDeployments(this, this.#parsedDeployments)
  }

  parseHistory(): Steps {
    return parseHistory(this, this.#parsedDeployments)
  }

  get hasDefaultChecks(): boolean {
    return this.#hasDefaultChecks
  }

  clusterEvents(): EventRows {
    return this.#clusterEvents.newestFirst()
  }

  exportState(): StateExport {
    const { index, kv, sessions, catalog, queries, coordinates, autopilot, acls, configEntries } = this.#state()
    const { nodes, services, checks } = catalog.tables
    return {
      index,
      nodes: () => nodes.rows(),
      services: () => services.rows(),
      checks: () => checks.rows(),
      sessions: () => sessions.sessions.rows(),
      pairs: () => pairsWithHolders(kv),
      queries: () => queries.queries.rows(),
      coordinates: () => coordinates.coordinates.rows(),
      configEntries: () => configEntries.entries.rows(),
      autopilot,
      naming: this.#naming.scheme,
      hasDefaultChecks: this.#hasDefaultChecks,
      acl:
        acls.changed === 0
          ? undefined
          : {
              bootstrapped: acls.bootstrapped,
              tokens: () => acls.tokens.rows(),
              policies: () => acls.policies.rows(),
              roles: () => acls.roles.rows(),
              authMethods: () => acls.methods.rows(),
              bindingRules: () => acls.rules.rows(),
            },
    }
  }

  replacement(): ReplacementProgress | undefined {
    return this.#replacement && { id: this.#replacement.id, parts: this.#replacement.parts }
  }

  transaction(operations: readonly ReadOperation[]): Applied {
    return readTransaction(this.#transactionState, operations)
  }

  watch(topic: Topic, onChange: () => void): () => void {
    const isWidened = topic.kind === 'prefix' && topic.orNearest
    return this.#watchers.add(isWidened ? { ...topic, prefix: this.#kv.awaitedPrefix(topic.prefix) } : topic, onChange)
  }

  #applyWithEvents(index: Index, command: LoggedCommand): Result {
    const { at, cause = '', by = '' } = command
    if (at === undefined || this.#level < eventsFormat) return this.#apply(index, command)
    this.#changes = []
    const result = this.#apply(index, command)
    const changes = this.#changes
    this.#changes = undefined
    if ('value' in result && result.value) {
      this.#clusterEvents.add(index, at, eventsOf(changes, cause, this.#level), this.#level < aclFormat ? '' : by)
    }
    return result
  }

  #apply(index: Index, command: LoggedCommand): Result {
    switch (command.type) {
      case 'kv.set':
        return this.#kv.set(index, command)
      case 'kv.delete':
        return command.recurse === true
          ? this.#kv.deletePrefix(index, command.key)
          : this.#kv.delete(index, command.key, command.cas)
      case 'catalog.register':
        return this.#catalog.register(index, command)
      case 'catalog.deregister': {
        const result = this.#catalog.deregister(index, command)
        this.#keepNotices(this.#notices)
        if (this.#catalog.rows.node(command.node) === undefined) this.#replaceReport(index, command.node, undefined)
        return result
      }
      case 'txn': {
        const result = applyTransaction(this.#transactionState, index, command.operations)
        if (!result.value) this.#watchers.forget()
        return result
      }
      case 'tombstones.reap':
        this.#origins.reap(command.upTo)
        return this.#kv.reap(command.upTo)
      case 'kv.lock': {
        // Checked first, as in Consul, where the leader checks it before the log.
        if (this.#kv.isDelayed(command.key)) return { value: false }
        const holder = this.#sessions.lockSession(command.session)
        return 'error' in holder ? holder : this.#kv.lock(index, command, holder.id)
      }
      case 'kv.unlock': {
        if (command.session === '') return { error: missingSession }
        return this.#kv.unlock(index, command, normalizedId(command.session))
      }
      case 'session.create':
        return this.#sessions.create(index, command.session, this.#catalog.rows)
      case 'session.destroy':
        return this.#sessions.destroy(index, command.id)
      case 'session.expire':
        return this.#sessions.destroy(index, command.id, 'it was not renewed in time')
      case 'autopilot.set':
        return this.#autopilot.set(index, command)
      case 'locks.undelay':
        return this.#kv.endDelays(command.marks)
      case 'coordinates.update':
        return this.#coordinates.update(index, command.updates, this.#catalog.rows)
      case 'query.set':
        return this.#queries.set(index, command, this.#sessions)
      case 'query.delete':
        return this.#queries.delete(index, command.id)
      case 'replacement.add':
        return this.#addToReplacement(index, command)
      case 'replacement.take': {
        const { id, parts, store } = this.#replacement ?? {}
        if (id !== command.id || parts !== command.parts || store === undefined) return { error: replacementGone }
        this.#install(restoredState(index, store.#state(), this.#state()))
        return { value: true }
      }
      case 'replacement.drop':
        if (this.#replacement?.id === command.id) this.#replacement = undefined
        return { value: true }
      case 'level.set':
        return this.#raiseLevel(index, command.level)
      case 'event.add':
        this.#changes?.push({ type: 'event', kind: command.kind, node: command.node })
        return { value: true }
      case 'naming.set':
      case 'naming.use':
        this.#naming = applyNaming(this.#naming, command)
        return { value: true }
      case 'notices.set':
        this.#keepNotices(withNoticeList(this.#notices, command))
        this.#watchers.changed({ kind: 'notices' })
        return { value: true }
      case 'containers.update':
        return this.#updateReport(index, command)
      case 'network.host.set':
      case 'network.host.admit':
      case 'network.host.leave':
      case 'network.host.delete':
      case 'network.device.add':
      case 'network.device.delete':
        return this.#changeNetworkPeers(index, command)
      case 'defaultChecks.set':
        this.#hasDefaultChecks = command.isOn
        return { value: true }
      case 'config.set':
      case 'config.delete':
        return this.#configEntries.apply(index, command)
      case 'security.begin':
      case 'security.advance':
      case 'security.aim':
      case 'security.addJoinToken':
      case 'security.useJoinToken':
      case 'security.removeJoinToken':
      case 'security.beginRotation':
      case 'security.advanceRotation':
      case 'security.addServer':
      case 'security.removeHost':
        return this.#secure(index, command)
      default:
        return this.#acls.apply(index, command)
    }
  }

  /** Notices end with their node. */
  #keepNotices(lists: readonly NoticeList[]): void {
    this.#notices = lists.filter(({ node }) => this.#catalog.rows.node(node) !== undefined)
  }

  #updateReport(index: Index, command: ContainerReportCommand): Result {
    const node = this.#catalog.rows.node(command.node)?.name
    if (node === undefined || this.#level < containerReportsFormat) return { value: false }
    const before = reportOf(this.#containerReports.hosts, node)
    const after = updatedReport(index, before, { ...command, node })
    this.#replaceReport(index, node, after.projects.length > 0 ? after : undefined)
    if (before !== undefined) this.#changes?.push({ type: 'containers', before, after })
    return { value: true }
  }

  #replaceReport(index: Index, node: NodeName, report: HostReport | undefined): void {
    const { hosts } = this.#containerReports
    const before = reportOf(hosts, node)
    if (before === report) return
    const others = hosts.filter((each) => each !== before)
    this.#containerReports = { changed: index, hosts: report === undefined ? others : [...others, report] }
    this.#watchers.changed({ kind: 'containerReports' })
  }

  #changeNetworkPeers(index: Index, command: NetworkPeerCommand): Result {
    if (this.#level < networkPeersFormat) return { value: false }
    const outcome = applyNetworkPeers(this.#networkPeers.peers, command, catalogHosts(this))
    if ('error' in outcome) return outcome
    if (command.type === 'network.host.admit') {
      const use = this.#secure(index, { type: 'security.useJoinToken', id: command.joinToken })
      if ('error' in use || !use.value) return use
    }
    const { peers, value, events } = outcome
    if (peers !== this.#networkPeers.peers) {
      this.#networkPeers = { changed: index, peers }
      this.#watchers.changed({ kind: 'networkPeers' })
      this.#changes?.push({ type: 'networkPeers', events })
    }
    return { value }
  }

  #secure(index: Index, command: SecurityCommand): Result {
    const [state, result] = applySecurity(this.#security, index, command)
    if (state !== this.#security) this.#watchers.changed({ kind: 'security' })
    this.#security = state
    return result
  }

  /** @throws TooNew when this build does not know the level: it could not read what follows in the log */
  #raiseLevel(index: Index, level: FormatVersion): Result {
    if (level > this.formatMax) throw new TooNew('the log', level, this.formatMax)
    if (level <= this.#level) return { value: false }
    this.#setLevel(index, level)
    // A new cluster: its first leader raises the level before anything else.
    if (level >= namingFormat && this.#autopilot.row === undefined) this.#naming = namingOf('project')
    if (level >= noticesFormat && this.#autopilot.row === undefined) this.#hasDefaultChecks = true
    if (this.#replacement !== undefined) this.#replacement.store.#setLevel(index, formatOfReplacement(level))
    return { value: true }
  }

  #setLevel(index: Index, level: FormatVersion): void {
    this.#level = level
    this.#acls.onFormatUpgrade(index)
  }

  #addToReplacement(index: Index, { id, part, rows, pairs }: Extract<Command, { type: 'replacement.add' }>): Result {
    if (part === 0) {
      this.#replacement = { id, parts: 0, store: new Store(this.formatMax) }
      this.#replacement.store.#setLevel(index, formatOfReplacement(this.#level))
    }
    const replacement = this.#replacement
    if (replacement?.id !== id || replacement.parts !== part) return { error: replacementGone }
    const error = replacement.store.#addRows(index, rows, pairs)
    if (error !== undefined) {
      this.#replacement = undefined
      return { error }
    }
    replacement.parts++
    return { value: true }
  }

  /** Returns undefined, or why a row was refused. */
  #addRows(index: Index, rows: readonly ReplacementRow[], pairs: readonly ReplacementPair[]): string | undefined {
    this.#index = index
    for (const row of rows) {
      const result = this.#restoreRow(index, row)
      if ('error' in result) return `${result.error} (in a row of ${row.type})`
    }
    for (const [key, value, flags, lockIndex, session] of pairs) {
      const holder = session === '' ? undefined : this.#sessions.get(session)?.id
      if (session !== '' && holder === undefined) {
        return `key ${JSON.stringify(key)} is held by session ${session}, which is not there`
      }
      this.#kv.restorePair(index, { key, value, flags }, lockIndex, holder)
    }
    return undefined
  }

  #restoreRow(index: Index, row: ReplacementRow): Result {
    switch (row.type) {
      case 'query.set':
        return this.#queries.set(index, row, this.#sessions, true)
      case 'acl.token.set':
      case 'acl.policy.set':
      case 'acl.role.set':
      case 'acl.method.set':
      case 'acl.rule.set':
        return this.#acls.apply(index, row, true)
      default:
        return this.#apply(index, row)
    }
  }

  get #transactionState() {
    const coordinates = this.#coordinates
    const queries = this.#queries
    return { kv: this.#kv, sessions: this.#sessions, catalog: this.#catalog, coordinates, queries }
  }

  get #dependents(): Dependents {
    const sessions = this.#sessions
    const coordinates = this.#coordinates
    return {
      nodeRemoved: (index, node) => {
        sessions.nodeRemoved(index, node)
        coordinates.nodeRemoved(index, node)
      },
      checkFailed: (index, node, id) => sessions.checkFailed(index, node, id),
      changed: (change) => this.#changes?.push(change),
      level: () => this.#level,
    }
  }
}
