/**
 * One agent, put together from its parts. An agent runs on every host and answers for the whole cluster, by HTTP and DNS,
 * even while other hosts are down. So each agent has a copy of the whole state, its `Store`, and answers reads from it.
 *
 * How it works:
 * - Gossip (`members/pools.ts`) finds the other agents and notices when one fails.
 * - Servers replicate a log with Raft (`replica/`); any other agent follows that log (`rpc/observer.ts`). Both apply it to
 *   their store, and `Replication` hides the difference.
 * - A write goes to the leader and through the log (`rpc/forward.ts`). It is answered when this node's store has it.
 * - A read waits until this node's store is as new as the client demands, and no longer.
 * - Services and checks registered here are on this node's disk (`local/`); anti-entropy copies them to the catalog.
 * - The leader also removes failed members, ends sessions and promotes servers (`server-role.ts`, `leader/`).
 *
 * `agent-api.ts` has what HTTP and DNS may call. There are no timers in here: `tick` advances every part, so the simulator
 * can run whole clusters.
 */

import type { AclTokenDefinition } from '../acl/model.ts'
import { Refused, Stopped } from '../errors.ts'
import type { GossipEvent } from '../gossip/gossip.ts'
import { addressText } from '../io/address.ts'
import type { Io } from '../io/io.ts'
import type { Metric } from '../lib/counters.ts'
import { codeText } from '../lib/message-codes.ts'
import {
  consulServiceId,
  type Index,
  type Member,
  type Millis,
  type NodeDefinition,
  type NodeId,
  type NodeName,
  type Session,
  type SessionId,
  versionMetaKey,
} from '../model.ts'
import type { Replica } from '../replica/replica.ts'
import { expectKnownFormat } from '../replica/restore.ts'
import type { AclCommand } from '../store/acl/acl-commands.ts'
import type { Command } from '../store/command.ts'
import { hasPeersOf } from '../store/network/network-peers.ts'
import { Store } from '../store/store.ts'
import type { CatalogView, StoreView, Topic } from '../store/view.ts'
import { AccessControl, type AccessControlOptions, type AclSettings } from './acl/access-control.ts'
import type { AclBootstrapRequest } from './acl/acl-bootstrap.ts'
import { type AgentTokenSecrets, AgentTokens } from './acl/agent-tokens.ts'
import { catchUpWithLeader } from './acl/catch-up.ts'
import { checkCommand } from './acl/command-check.ts'
import { DnsAccess } from './acl/dns-access.ts'
import { Logins } from './acl/logins.ts'
import { followProxyToken } from './acl/proxy-token.ts'
import type {
  AclApi,
  AclReplicationStatus,
  AgentApi,
  Freshness,
  Identity,
  LocalApi,
  Pool,
  PoolState,
  ReadResult,
  SecurityApi,
  WriteResult,
} from './agent-api.ts'
import type { AgentOptions } from './agent-options.ts'
import { ContainerNames } from './container-names.ts'
import { ContainerReportSync } from './container-report-sync.ts'
import { Coordinates } from './coordinates.ts'
import { DatacenterRouter } from './datacenters/datacenter-router.ts'
import { Deadlines } from './deadlines.ts'
import { type KeyRotation, openKeyRotation } from './encryption/key-rotation.ts'
import { type Keyrings, openKeyrings } from './encryption/keyring-file.ts'
import { Events } from './events/events.ts'
import { FormatVersions } from './format-versions/format-versions.ts'
import { LeaderChanges } from './leader/leader-changes.ts'
import type { RenewReply } from './leader/sessions.ts'
import { AntiEntropy } from './local/anti-entropy.ts'
import { ContainerGuard, startKind } from './local/container-guard.ts'
import type { Definitions } from './local/definitions.ts'
import { LocalState } from './local/local-state.ts'
import { Registrations } from './local/registrations.ts'
import { ForcedLeaves } from './members/forced-leaves.ts'
import { LivenessCheck } from './members/liveness-check.ts'
import { type MemberAddresses, memberAddresses } from './members/member-addresses.ts'
import { poolState } from './members/pool-state.ts'
import { Pools } from './members/pools.ts'
import { SuspectedHosts } from './members/suspected-hosts.ts'
import { agentMetrics } from './metrics/agent-metrics.ts'
import { MemberCounts } from './metrics/member-counts.ts'
import { statistics } from './metrics/statistics.ts'
import { NoticeBoard } from './notice-board.ts'
import { OwnNotices } from './own-notices.ts'
import { Queries } from './queries/queries.ts'
import { Resources } from './resources/resources.ts'
import { Forward } from './rpc/forward.ts'
import { frameReceiver, serverExpectation } from './rpc/frame-receiver.ts'
import { Observer } from './rpc/observer.ts'
import type { Replication } from './rpc/replication.ts'
import { RpcChannel } from './rpc/rpc-channel.ts'
import { ServerReplication } from './rpc/server-replication.ts'
import { ServerAclWrites } from './security/people-tokens.ts'
import { type AgentParts, ClusterSecuritySetup } from './security/security-setup.ts'
import { unprotected } from './security/unprotected.ts'
import { ServerRole } from './server-role.ts'
import { Operator } from './servers/operator.ts'
import { loadLastLeaderTime } from './servers/outage-recorder.ts'
import { setAbandonedLogAside } from './storage/abandoned-log.ts'
import { openReplica } from './storage/damaged-log.ts'
import { expectMatchingLog, type NodeFile, openNodeFile } from './storage/node-file.ts'
import { recoverFromPeersFile, writePeersInfo } from './storage/peers-file.ts'
import { Snapshots } from './storage/snapshots.ts'
import { nextTick, TickSchedule } from './tick-schedule.ts'

export type { AgentOptions } from './agent-options.ts'

/** Least time between two snapshots: writing one delays the log, which is on the same disk. */
const snapshotInterval: Millis = 10_000

export class Agent implements AgentApi {
  readonly #io: Io
  readonly #options: AgentOptions
  readonly #nodeFile: NodeFile
  readonly #store: Store
  readonly #deadlines = new Deadlines()
  /** The deadlines of blocking queries. They end first at a stop, while the others are still needed for their answers. */
  readonly #clientDeadlines = new Deadlines()
  readonly #rpc: RpcChannel
  /** Follows the log of the servers; on every agent that is not a server. */
  readonly #observer: Observer | undefined
  readonly #server: ServerRole | undefined
  readonly #replication: Replication
  readonly #forward: Forward
  readonly #pools: Pools
  readonly #forcedLeaves: ForcedLeaves
  readonly #liveness: LivenessCheck
  readonly #localState: LocalState
  readonly #antiEntropy: AntiEntropy
  readonly local: LocalApi
  readonly containers: ContainerGuard
  readonly names: ContainerNames
  readonly notices: NoticeBoard
  readonly containerReport: ContainerReportSync
  readonly resources: Resources
  readonly #ownNotices: OwnNotices
  readonly keys: KeyRotation
  readonly operator: Operator
  readonly levels: FormatVersions
  readonly events: Events
  readonly suspects: SuspectedHosts
  readonly acl: AccessControl
  readonly logins: Logins
  readonly #protection: ClusterSecuritySetup | undefined
  readonly security: SecurityApi
  readonly #serverAclWrites: ServerAclWrites
  /** The agent as DNS sees it. */
  readonly dns: DnsAccess
  readonly datacenters: DatacenterRouter
  readonly coordinates: Coordinates
  readonly queries: Queries
  readonly snapshots: Snapshots
  readonly #departure = Promise.withResolvers<void>()
  /** Resolves when this agent has left its pools; the process ends then. */
  readonly departed: Promise<void> = this.#departure.promise
  readonly #restart = Promise.withResolvers<void>()
  /** Resolves when this agent has to be stopped and started again, if `canRestart` is set. */
  readonly restartDue: Promise<void> = this.#restart.promise
  /** Says when `tick` has to be called next. */
  readonly schedule = new TickSchedule()
  readonly #memberCounts = new MemberCounts()
  #readCount = 0
  #parkedQueries = 0
  /** `lastContact` at the last tick, for callers that need it with every DNS query. */
  lastContactAtTick: Millis = 0
  #stopped = false
  #left = false

  /** Reads the data directory, then starts replication and gossip. @throws Corrupt, and errors of the disk */
  static async open(io: Io, options: AgentOptions): Promise<Agent> {
    await io.disk.lock()
    const nodeFile = await openNodeFile(io, options.nodeId, options.rejoinAfterLeave)
    if (options.server) await expectKnownFormat(io.disk, nodeFile.build, options.formatMax)
    const store = new Store(options.formatMax)
    const localState = await LocalState.open(io, {
      ...options,
      reserved: options.server ? consulServiceId : undefined,
      node: options.name,
      isFresh: nodeFile.previousId === '',
      catalog: (node) => store.node(node).value,
    })
    const keyrings = await openKeyrings(io, options)
    const tokens = await openTokens(io, options)
    if (options.protection !== undefined) await followProxyToken(io, tokens)
    const replica = options.server ? await openServerLog(io, options, nodeFile, store) : undefined
    const lastLeaderAt = options.server ? await loadLastLeaderTime(io) : 0
    await nodeFile.saveId()
    await Snapshots.clear(io)
    const start = await startKind(io, options.bootId)
    const agent = new Agent(io, options, { nodeFile, store, localState, keyrings, tokens, replica, lastLeaderAt })
    agent.containers.begin(start)
    if (start === 'alone' || start === 'uncertain') agent.containerReport.trustStoredReport()
    agent.#start()
    return agent
  }

  private constructor(io: Io, options: AgentOptions, opened: OpenedState) {
    const { nodeFile, store, localState, keyrings, tokens, replica, lastLeaderAt } = opened
    const { name, datacenter, server } = options
    const deadlines = this.#deadlines
    this.#io = io
    this.#options = options
    this.#nodeFile = nodeFile
    this.#store = store
    this.#localState = localState

    const rpc = new RpcChannel(io, deadlines)
    this.#rpc = rpc
    io.network.onFrame('rpc', frameReceiver(rpc, replica, io, options))
    const servers = () => this.#pools.servers().map(({ rpcAddress }) => rpcAddress)
    const apply = (index: Index, data: Uint8Array) => void store.apply(index, data)
    const beginRestore = () => store.beginRestore()
    const replication =
      replica === undefined
        ? new Observer({ io, deadlines, rpc, servers, level: options.formatMax, apply, beginRestore })
        : new ServerReplication(replica)
    this.#observer = replication instanceof Observer ? replication : undefined
    this.#replication = replication
    const refusal = () => this.#pools.refusalText()
    this.acl = openAccessControl(io, options, { store, tokens, replication, refusal, catchUp: this.#catchUp() })
    const authorize = (command: Command, tokenKey: string) => checkCommand(command, tokenKey, this.acl, store)
    const waiting = { holdTimeout: options.rpcHold, refusal }
    const forward = new Forward({ io, deadlines, rpc, store, replication, replica, authorize, ...waiting })
    this.#forward = forward

    const onEvent = (pool: Pool, event: GossipEvent) => this.#onGossip(pool, event)
    const [level, restart] = [() => store.level, this.#restart.resolve]
    const pools = new Pools({ io, deadlines, nodeFile, keyrings, agent: options, store, replication, restart, onEvent })
    this.#pools = pools
    this.#forcedLeaves = new ForcedLeaves(io, deadlines, pools)
    this.#liveness = new LivenessCheck(io.clock, deadlines, pools.lan)
    this.keys = openKeyRotation({ io, deadlines, agent: options, pools, keyrings })

    const { acl } = this
    const expectServer = serverExpectation(options)
    const write = (command: Command, tokenKey?: string) => this.write(command, tokenKey)
    this.logins = new Logins({ io, store, acl, datacenter, forward, replication, rpc })
    this.notices = new NoticeBoard({ io, view: store, node: name, replication, acl, write })
    this.containerReport = new ContainerReportSync({ io, view: store, node: name, replication, acl, write })
    const shared = { io, deadlines, rpc, forward, replication, datacenter, acl, view: store }
    const datacenters = new DatacenterRouter({
      ...shared,
      server,
      servers,
      wan: () => pools.members('wan'),
      hold: options.rpcHold,
      queries: () => this.queries,
      distance: (datacenter) => this.coordinates.distanceTo(datacenter),
    })
    this.datacenters = datacenters
    this.queries = new Queries({ io, view: () => store, datacenter, datacenters })
    this.coordinates = new Coordinates({
      ...shared,
      authorize,
      servers,
      node: name,
      lan: pools.lan.gossip,
      wan: pools.wan?.gossip,
      allServersKnown: () => this.#server?.knowsAllServers() === true,
    })
    this.snapshots = new Snapshots({ io, replication, write })
    this.events = new Events({
      io,
      deadlines: this.#clientDeadlines,
      node: name,
      services: () => localState.services(),
      gossip: (fire) => pools.lan.fire(fire),
    })
    this.#antiEntropy = this.#openAntiEntropy()
    this.#ownNotices = new OwnNotices({
      clock: io.clock,
      notices: this.notices,
      acl,
      logins: this.logins,
      refusedWrites: () => this.#antiEntropy.refusedWrites,
      diskWrites: Object.values(replica?.metrics.save ?? {}),
    })
    this.local = new Registrations(localState, this.#antiEntropy, acl)
    const own = { io, deadlines, node: name, view: store, antiEntropy: this.#antiEntropy, replication, lan: pools.lan }
    this.containers = new ContainerGuard({ ...own, local: localState, bootId: options.bootId })
    this.names = new ContainerNames({ ...own, acl, write, guard: this.containers })
    this.#server = replica && this.#openServerRole(replica, lastLeaderAt)
    const { leaderLoop } = this.#server ?? {}
    const operator = new Operator({ ...shared, expectServer, pools, replica, leaderLoop, self: name, clock: io.clock })
    this.operator = operator
    const members = () => pools.members('lan')
    this.resources = new Resources({ clock: io.clock, rpc, node: name, datacenter, members })
    this.levels = new FormatVersions({ forward, replication, rpc, operator, members, level, expectServer, leaderLoop })
    const parts = { io, deadlines, expectServer, rpc, forward, replication, store, pools, keyrings, acl, replica }
    this.#protection = openClusterSecurity(options, { ...parts, levels: this.levels, nodeId: nodeFile.id })
    this.security = this.#protection ?? unprotected()
    this.#serverAclWrites = new ServerAclWrites({ rpc, forward, datacenter, server })
    this.suspects = this.#openSuspectedHosts()
    this.dns = new DnsAccess(this, io.log)
  }

  #openAntiEntropy(): AntiEntropy {
    const options = this.#options
    return new AntiEntropy({
      io: this.#io,
      deadlines: this.#deadlines,
      replication: this.#replication,
      server: options.server,
      read: (freshness: Freshness) => this.read(freshness),
      write: (command: Command, tokenKey?: string) => this.write(command, tokenKey),
      acl: this.acl,
      view: this.#store,
      local: this.#localState,
      node: nodeDefinition(options, this.#nodeFile.id),
      outputInterval: options.checkUpdateInterval,
      hasCertificateEnded: () => this.#protection?.hasCertificateEnded === true,
      report: (tag) => this.#pools.lan.setTag('sync', tag),
    })
  }

  #openServerRole(replica: NonNullable<OpenedState['replica']>, lastLeaderAt: Millis): ServerRole {
    return new ServerRole({
      io: this.#io,
      deadlines: this.#deadlines,
      rpc: this.#rpc,
      nodeFile: this.#nodeFile,
      store: this.#store,
      replica,
      replication: this.#replication,
      forward: this.#forward,
      pools: this.#pools,
      acl: this.acl,
      datacenters: this.datacenters,
      read: (freshness: Freshness) => this.read(freshness),
      agent: this.#options,
      restart: this.#restart.resolve,
      lastLeaderAt,
    })
  }

  #openSuspectedHosts(): SuspectedHosts {
    const suspects = new SuspectedHosts({
      clock: this.#io.clock,
      log: this.#io.log,
      deadlines: this.#clientDeadlines,
      agent: this.#options,
      view: this.#store,
      member: (name) => this.#pools.lan.gossip.get(name),
      silentServers: () => this.#server?.silentServers.names ?? this.#observer?.silentServers ?? [],
    })
    const source = this.#server?.silentServers ?? this.#observer
    source?.subscribe(() => suspects.update())
    return suspects
  }

  #start(): void {
    const leaderChanges = new LeaderChanges({
      io: this.#io,
      members: () => this.members('lan'),
      onElected: () => this.#server?.onElected(),
      onLeader: (leader) => {
        this.#server?.onLeader()
        if (leader !== '') this.#antiEntropy.onLeader()
      },
    })
    const seen = { applied: 0, leader: '' }
    this.#replication.subscribe(() => {
      this.#server?.saveCluster()
      leaderChanges.update(this.#replication)
      // An observer also reports each poll that brought nothing.
      const { applied, leader } = this.#replication
      if (applied !== seen.applied || leader !== seen.leader) this.schedule.noteChange()
      seen.applied = applied
      seen.leader = leader
    })
    for (const each of [this.#deadlines, this.#clientDeadlines]) each.onAdded = (when) => this.schedule.request(when)
    this.#localState.onActivity = () => this.schedule.request(nextTick)
    if (this.#server !== undefined) this.#server.replica.onTickNeeded = () => this.schedule.request(nextTick)
    for (const pool of [this.#pools.lan, this.#pools.wan]) pool?.reportDeadlinesTo(this.schedule)
    this.#antiEntropy.begin()
    this.#server?.leaderLoop.watchCatalog()
    this.#pools.start()
    if (this.#observer !== undefined) void this.#observer.run()
  }

  /** Advances everything to the current time. May be called every 100 ms, and has to be once `schedule.dueAt` is reached. */
  tick(): void {
    if (this.#stopped) return
    const now = this.#io.clock.now()
    this.schedule.tick(now, () => {
      this.#advance(now)
      return this.#nextDeadline()
    })
  }

  #advance(now: Millis): void {
    this.#server?.replica.tick()
    this.#pools.tick()
    this.#rpc.tick(now)
    this.#deadlines.tick(now)
    this.#clientDeadlines.tick(now)
    this.#localState.tick(now)
    this.#antiEntropy.tick(now)
    this.containers.tick(now)
    this.#ownNotices.tick(now)
    this.notices.tick(now)
    this.containerReport.tick(now)
    this.#server?.tick(now)
    this.coordinates.tick(now)
    this.suspects.update()
    this.dns.tick(now)
    this.#protection?.tick(now)
    this.lastContactAtTick = this.lastContact
  }

  /** Parts that are not asked here do periodic work, for which any tick will do. */
  #nextDeadline(): Millis {
    if (this.#replication.leader === '' || this.#server?.isCalm === false) return nextTick
    return Math.min(
      this.#deadlines.dueAt,
      this.#clientDeadlines.dueAt,
      this.#pools.lan.gossip.dueAt,
      this.#pools.wan?.gossip.dueAt ?? Number.POSITIVE_INFINITY,
      this.#localState.dueAt,
      this.#antiEntropy.dueAt,
    )
  }

  get identity(): Identity {
    const { name, datacenter, domain, server, version, advertise } = this.#options
    const { id } = this.#nodeFile
    return {
      id,
      name,
      datacenter,
      address: advertise.lan.host,
      server,
      domain,
      version,
      meta: nodeMeta(this.#options),
      cluster: this.#replication.cluster,
    }
  }

  get view(): StoreView {
    return this.#store
  }

  write(command: Command, tokenKey?: string): Promise<WriteResult> {
    if (this.#stopped) return Promise.reject(new Stopped('this agent is stopping'))
    return this.#forward.write(command, tokenKey)
  }

  get isLeader(): boolean {
    return this.#replication.isLeader
  }

  /** As the leader: a write of its own, for which no token is needed. @throws NotLeader; as `write` */
  async writeAsLeader(command: Command): Promise<WriteResult> {
    const { index, result } = await this.#forward.proposeOwn(command)
    if ('error' in result) throw new Refused(result.error)
    return { ...result, index }
  }

  async bootstrapAcl(token: AclTokenDefinition): Promise<void> {
    this.#expectRunning()
    if (this.#protection?.isFounding)
      throw new Refused('the first management token of this cluster is the token that "registry secure init" printed')
    const request: AclBootstrapRequest = { cluster: this.#replication.cluster, token }
    await this.#forward.requestChange('acl.bootstrap', request, async () => this.#server?.aclBootstrap.make(token))
    await this.read('default')
  }

  async writeAclAsServer(command: AclCommand): Promise<void> {
    this.#expectRunning()
    await this.#serverAclWrites.write(command)
  }

  async aclReplication(): Promise<AclReplicationStatus> {
    this.#expectRunning()
    const request = { cluster: this.#replication.cluster }
    const lead = async () => this.#server?.aclReplication.status()
    return (await this.#forward.requestLeader('acl.replication', request, lead)) as AclReplicationStatus
  }

  #catchUp(): AclApi['catchUp'] {
    return catchUpWithLeader({
      clock: this.#io.clock,
      deadlines: this.#deadlines,
      waitUntilFresh: () => this.#forward.waitUntilFresh(false),
      lastContact: () => this.lastContact,
      copyFromPrimary: () => this.#copyFromPrimary(),
    })
  }

  #copyFromPrimary(): Promise<unknown> | undefined {
    if (this.acl.primary === undefined) return undefined
    const lead = async () => this.#server?.aclReplication.catchUp()
    return this.#forward.requestLeader('acl.catchUp', { cluster: this.#replication.cluster }, lead)
  }

  async renewSession(id: SessionId): Promise<Session | undefined> {
    this.#expectRunning()
    const request = { cluster: this.#replication.cluster, id }
    const lead = async (): Promise<RenewReply> => ({ session: (await this.#server?.sessions.renew(id)) ?? null })
    return ((await this.#forward.requestLeader('renew', request, lead)) as RenewReply).session ?? undefined
  }

  async read(freshness: Freshness): Promise<ReadResult> {
    this.#expectRunning()
    const now = this.readNow(freshness)
    if (now !== undefined) return now
    this.#readCount++
    await this.#forward.waitUntilFresh(freshness === 'consistent')
    return { view: this.#store, knownLeader: true, lastContact: 0 }
  }

  readNow(freshness: Freshness): ReadResult | undefined {
    if (this.#stopped) return undefined
    if (freshness === 'stale') {
      this.#readCount++
      return { view: this.#store, knownLeader: this.#replication.leader !== '', lastContact: this.lastContact }
    }
    if (freshness !== 'default' || !this.#forward.isFresh()) return undefined
    this.#readCount++
    return { view: this.#store, knownLeader: true, lastContact: 0 }
  }

  /** How long ago this node heard from the leader; 0 on the leader itself. */
  get lastContact(): Millis {
    const { isLeader, lastContact } = this.#replication
    return isLeader ? 0 : Math.max(0, lastContact)
  }

  waitForChange(topics: readonly Topic[], wait: Millis, signal?: AbortSignal): Promise<void> {
    // A caller that waits in a loop must end.
    if (this.#stopped) return Promise.reject(new Stopped())
    const subscribe = (onChange: () => void) => {
      this.#parkedQueries++
      const unwatches = topics.map((topic) => this.#store.watch(topic, onChange))
      return () => {
        this.#parkedQueries--
        for (const unwatch of unwatches) unwatch()
      }
    }
    return this.#clientDeadlines.untilEvent(this.#io.clock.now() + wait, subscribe, signal)
  }

  /** Counts clients that share the answer to a blocking query, for the metrics; negative when they are gone. */
  addParkedQueries(count: number): void {
    this.#parkedQueries += count
  }

  members(pool: Pool): Member[] {
    return this.#pools.members(pool)
  }

  unresponsiveMembers(): Promise<NodeName[]> {
    return this.#liveness.unresponsive()
  }

  poolState(): PoolState {
    return poolState(this.#pools)
  }

  ownMember(): Member | undefined {
    return this.members('lan').find(({ name }) => name === this.identity.name)
  }

  async join(addresses: readonly string[], pool: Pool): Promise<number> {
    this.#expectRunning()
    return this.#pools.join(addresses, pool)
  }

  async leave(isForGood = false): Promise<void> {
    if (this.#left) return
    this.#left = true
    this.#io.log('info', 'consul', this.#options.server ? 'server starting leave' : 'client starting leave')
    await Promise.all([this.#antiEntropy.leave(), this.#protection?.announceLeave()])
    if (isForGood) await this.#announceNetworkDeparture()
    if (isForGood) await this.#protection?.removeOwnTokens()
    if (isForGood) await this.#pools.announceFinalLeave()
    await this.#server?.transferLeadership()
    await this.#pools.leave()
    await this.#server?.drainAndRemove()
    await this.#nodeFile.saveLeft()
    this.#departure.resolve()
  }

  /** The leader removes this host's row and devices after the host has left (`leader/network-departures.ts`). */
  async #announceNetworkDeparture(): Promise<void> {
    const { name } = this.identity
    if (!hasPeersOf(this.view.networkPeers().value, name)) return
    await this.write({ type: 'network.host.leave', name, isLeaving: true }, this.acl.ownKey('work')).catch(
      (error: Error) => {
        const remedy = `run "registry force-leave -prune ${name}" on another host ${codeText('leave-incomplete')}`
        this.#io.log('warn', 'agent', `cannot remove this host from the private network: ${error.message}; ${remedy}`)
      },
    )
  }

  async forceLeave(name: NodeName, prune: boolean, onlyWan = false): Promise<'stays' | undefined> {
    this.#expectRunning()
    this.#io.log('info', 'agent', `Force leaving node: ${name}`)
    return this.#forcedLeaves.force(name, prune, onlyWan)
  }

  /** Replaces the services and checks that the configuration defines. @throws BadRequest; then nothing has changed */
  applyDefinitions(definitions: Definitions): Promise<void> {
    return this.#localState.applyDefinitions(definitions)
  }

  /** Replaces the agent's own tokens of the configuration. */
  applyTokens(tokens: AgentTokenSecrets): void {
    this.acl.tokens.configure(tokens)
  }

  leader(): string {
    const { leaderAddress } = this.#replication
    return leaderAddress === undefined ? '' : addressText(leaderAddress)
  }

  peers(): string[] {
    return this.#replication.peers
  }

  wholeCatalog(): CatalogView {
    return this.view.catalogSnapshot()
  }

  statistics(): Record<string, Record<string, string>> {
    return statistics({
      options: this.#options,
      local: this.#localState,
      replication: this.#replication,
      replica: this.#server?.replica,
      lan: this.#pools.lan,
      wan: this.#pools.wan,
      channels: this.#pools.channels,
      datacenters: this.#pools.datacenters().length,
    })
  }

  /** The metrics of this node as they are now. */
  readings(): Iterable<Metric> {
    return agentMetrics({
      replication: this.#replication,
      forward: this.#forward,
      memberCounts: this.#memberCounts,
      rpc: this.#rpc,
      pools: this.#pools,
      store: this.#store,
      reads: this.#readCount,
      parked: this.#parkedQueries,
      leaderLoop: this.#server?.leaderLoop,
      replica: this.#server?.replica,
      sessions: this.#server?.sessions,
    })
  }

  configuration(): Record<string, unknown> {
    return this.#options.configuration
  }

  /** Gossip is encrypted, with a configured or a stored key. */
  get encrypted(): boolean {
    return this.#pools.channels.lan.keyring !== undefined
  }

  requiresGossipKey(pool: Pool): boolean {
    return this.#pools.channels[pool]?.requiresKey === true
  }

  memberAddresses(): MemberAddresses {
    return memberAddresses([...this.members('lan'), ...this.members('wan')], this.peers(), this.#nodeFile)
  }

  /** How many members this agent knew before it was stopped; 0 for a fresh one. */
  get formerMemberCount(): number {
    return this.#pools.knownBefore
  }

  /** Tries to join the members known before the restart until one answers, or other members were found. */
  rejoin(): Promise<void> {
    return this.#pools.rejoin()
  }

  /** The first attempt to join has ended: from now on this server may begin a cluster, if its configuration says so. */
  allowBootstrap(): void {
    this.#server?.allowBootstrap()
  }

  /** No client may wait for a change any more. */
  get isStopping(): boolean {
    return this.#clientDeadlines.stopped
  }

  /**
   * To be called before the listeners close: another server takes over the leadership, clients that wait for a change
   * get the current state, and requests that wait for a leader end soon. Everything else goes on until `stop`.
   */
  async prepareStop(): Promise<void> {
    await this.#server?.transferLeadership()
    this.#clientDeadlines.stop()
    this.#forward.endRetries()
  }

  /** Everything is on the disk when this resolves. Does not leave the pools. */
  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.#clientDeadlines.stop()
    this.#rpc.stop()
    this.#observer?.stop()
    this.#pools.stop()
    this.keys.stop()
    this.events.stop()
    this.coordinates.stop()
    const stopping = [this.#antiEntropy.stop(), this.#protection?.stop(), this.#server?.stop()]
    this.#deadlines.stop()
    await Promise.all(stopping)
    await Promise.all([this.#nodeFile.flush(), this.#localState.flush(), this.containers.stop()])
  }

  #onGossip(pool: Pool, event: GossipEvent): void {
    this.schedule.noteChange()
    this.#memberCounts.record(pool, event, this.#io.clock.now())
    if (pool === 'lan') this.suspects.onGossip(event)
    if (pool === 'lan' && event.type === 'userEvent') this.events.receive(event.event)
    if (event.type === 'stays') this.#forcedLeaves.stays(event.name)
    if (pool === 'lan' && 'member' in event) this.#server?.onMember(event)
    if (pool === 'lan' && event.type === 'suspect') this.#server?.leaderLoop.onSuspicion(event)
  }

  #expectRunning(): void {
    if (this.#stopped) throw new Stopped()
  }
}

/** The state on the disk when the agent started. */
interface OpenedState {
  nodeFile: NodeFile
  store: Store
  localState: LocalState
  keyrings: Keyrings
  tokens: AgentTokens
  /** The replica; on servers only. */
  replica: Replica | undefined
  lastLeaderAt: Millis
}

/** On a non-server agent, clients need the permissions that the servers demand, whatever its own configuration says. */
function openAccessControl(
  io: Io,
  { name, datacenter, acl }: AgentOptions,
  {
    replication,
    store,
    ...parts
  }: Pick<AccessControlOptions, 'tokens' | 'refusal' | 'catchUp'> & { replication: Replication; store: Store },
): AccessControl {
  const own: AclSettings = { enabled: false, defaultPolicy: 'allow', ...acl, datacenter }
  const observer = replication instanceof Observer ? replication : undefined
  const settings = (): AclSettings => {
    const demanded = observer?.accessPolicy
    if (demanded === undefined || (own.enabled && own.defaultPolicy === 'deny')) return own
    return { ...own, enabled: true, defaultPolicy: demanded }
  }
  const lastContact = () => observer?.lastContact ?? 0
  // A server that has just started may have the newest tokens in its log, but applies them only once there is a leader.
  const isCurrent = () => observer !== undefined || replication.leader !== ''
  const { clock, cipher } = io
  const state = { view: () => store.acl, isNewCluster: () => store.autopilot() === undefined }
  return new AccessControl({ ...parts, ...state, settings, node: name, clock, cipher, lastContact, isCurrent })
}

async function openTokens(io: Io, { acl, tokens: configured, server }: AgentOptions): Promise<AgentTokens> {
  const options = { configured, management: server ? (acl?.initialManagement ?? '') : '' }
  return acl?.tokenPersistence === true ? AgentTokens.open(io, options) : AgentTokens.inMemory(io.log, options)
}

async function openServerLog(io: Io, options: AgentOptions, nodeFile: NodeFile, store: Store): Promise<Replica> {
  await setAbandonedLogAside(io, nodeFile)
  await recoverFromPeersFile(io, nodeFile, new Store())
  const address = addressText(options.advertise.rpc)
  const replica = await openReplica(io, store, nodeFile, { address, snapshotInterval, ...options.raft })
  expectMatchingLog(nodeFile, replica.status)
  await writePeersInfo(io)
  return replica
}

/** This node as anti-entropy registers it in the catalog. */
function nodeDefinition(options: AgentOptions, id: NodeId): NodeDefinition {
  const { name, datacenter, advertise } = options
  const lan = advertise.lan.host
  const wan = advertise.wan.host
  const family = (host: string) => (host.includes(':') ? 'ipv6' : 'ipv4')
  return {
    id,
    name,
    address: lan,
    datacenter,
    taggedAddresses: { lan, [`lan_${family(lan)}`]: lan, wan, [`wan_${family(wan)}`]: wan },
    meta: nodeMeta(options),
  }
}

function nodeMeta({ nodeMeta, version }: AgentOptions): Record<string, string> {
  return { 'consul-network-segment': '', [versionMetaKey]: version, ...nodeMeta }
}

/** Returns undefined if the process cannot make certificates. */
function openClusterSecurity(agent: AgentOptions, parts: AgentParts): ClusterSecuritySetup | undefined {
  const { protection, name, datacenter, server, domain, advertise } = agent
  const addresses = [...new Set(Object.values(advertise).map(({ host }) => host))]
  const self = { node: name, datacenter, server, domain: domain.replace(/\.$/, ''), addresses }
  return protection && new ClusterSecuritySetup({ ...parts, ...protection, ...self })
}
