import type { GossipEvent } from '../gossip/gossip.ts'
import { addressText } from '../io/address.ts'
import type { Io } from '../io/io.ts'
import { codeText } from '../lib/message-codes.ts'
import { Reconciler } from '../lib/reconciler.ts'
import { autopilotDefault, type Member, type Millis } from '../model.ts'
import { isVoter } from '../raft/quorum.ts'
import type { Replica } from '../replica/replica.ts'
import type { Store } from '../store/store.ts'
import type { AccessControl } from './acl/access-control.ts'
import { AclBootstrap } from './acl/acl-bootstrap.ts'
import { AclReplication } from './acl/replication.ts'
import type { DatacentersApi, Freshness, ReadResult } from './agent-api.ts'
import type { AgentOptions } from './agent-options.ts'
import type { Deadlines } from './deadlines.ts'
import { LeaderLoop } from './leader/leader-loop.ts'
import { Sessions } from './leader/sessions.ts'
import type { Pools } from './members/pools.ts'
import type { Forward } from './rpc/forward.ts'
import type { Replication } from './rpc/replication.ts'
import type { RpcChannel } from './rpc/rpc-channel.ts'
import { registerServerMethods } from './rpc/server-methods.ts'
import { Bootstrap, BootstrapPromise, serverOf } from './servers/bootstrap.ts'
import { ClusterMerge } from './servers/cluster-merge.ts'
import { OutageRecorder } from './servers/outage-recorder.ts'
import { requestRemoval } from './servers/server-removal.ts'
import { SilentServers } from './servers/silent-servers.ts'
import type { NodeFile } from './storage/node-file.ts'

interface ServerRoleOptions {
  io: Io
  agent: AgentOptions
  deadlines: Deadlines
  rpc: RpcChannel
  nodeFile: NodeFile
  store: Store
  replica: Replica
  replication: Replication
  forward: Forward
  pools: Pools
  acl: AccessControl
  datacenters: Pick<DatacentersApi, 'http'>
  read(freshness: Freshness): Promise<ReadResult>
  /** When this server last had a leader before it was started; 0 if unknown. */
  lastLeaderAt: Millis
  /** Asks the process to restart. */
  restart(): void
}

const bootstrapInterval: Millis = 1_000
/**
 * A server that may bootstrap alone and knows no other agent first listens for this long. If it has lost its disk, the
 * others go on pinging its address, and each ping leads it to their cluster.
 */
const listeningPeriod: Millis = 3_000
const mergeInterval: Millis = 5_000
/** How long a leader that stops or leaves waits until another server leads. */
const transferTimeout: Millis = 2_000
const lastVoterLeaves =
  'this server is the only voter, so the non-voting servers cannot accept writes without it. Start this server again, ' +
  'or run "registry recover -non-voter" on a non-voting server'

export class ServerRole {
  readonly #options: ServerRoleOptions
  readonly replica: Replica
  readonly sessions: Sessions
  readonly aclBootstrap: AclBootstrap
  readonly aclReplication: AclReplication
  readonly leaderLoop: LeaderLoop
  readonly silentServers: SilentServers
  readonly #outages: OutageRecorder
  /** The bootstrap job; undefined: this server waits until another one adds it to a cluster. */
  readonly #bootstrap: Reconciler | undefined
  #mayBootstrap = false
  readonly #merge: Reconciler
  readonly #startedAt: Millis
  /** The log of this server was there when it started. */
  readonly #hadLog: boolean

  constructor(options: ServerRoleOptions) {
    const { io, agent, nodeFile, store, replica, forward } = options
    const self = nodeFile.id
    const promise = new BootstrapPromise()
    const merge = new ClusterMerge({ ...options, view: store, servers: () => options.pools.servers() })
    this.#options = options
    this.#startedAt = io.clock.now()
    this.replica = replica
    this.#hadLog = replica.status.hasState
    this.sessions = new Sessions({ io, store, forward, replica })
    this.aclBootstrap = new AclBootstrap({ io, store, forward, tokensFrom: tokenSource(agent) })
    this.aclReplication = openAclReplication(options)
    this.#outages = new OutageRecorder(options)
    this.silentServers = new SilentServers({ ...options, self })
    registerServerMethods({
      ...options,
      self,
      silentServers: this.silentServers,
      lostLog: () => (nodeFile.damagedId === '' ? undefined : nodeFile),
      sessions: this.sessions,
      aclBootstrap: this.aclBootstrap,
      aclReplication: this.aclReplication,
      promise,
      merge,
      onLeave: async (id) => this.leaderLoop.removeLeaving(id),
    })
    this.leaderLoop = new LeaderLoop({
      ...options,
      view: store,
      self,
      datacenter: agent.datacenter,
      heartbeatInterval: agent.raft.heartbeatInterval,
      autopilot: agent.autopilot ?? autopilotDefault,
      initialManagement: initialManagementSecret(agent),
    })
    this.#merge = new Reconciler({
      work: () => merge.run(),
      every: mergeInterval,
      backOffMin: bootstrapInterval,
      backOffMax: mergeInterval,
      random: io.random,
      onFailure: (error) => io.log('warn', 'consul', `could not join the other cluster: ${(error as Error).message}`),
    })
    this.#bootstrap = agent.bootstrapExpect > 0 || agent.bootstrap ? this.#bootstrapReconciler(promise) : undefined
  }

  tick(now: Millis): void {
    this.#bootstrap?.tick(now)
    this.#merge.tick(now)
    this.sessions.tick(now)
    this.#outages.tick(now)
    this.silentServers.tick(now)
    this.leaderLoop.tick(now)
    this.aclReplication.tick(now)
  }

  /** Neither Raft nor a session needs every tick. */
  get isCalm(): boolean {
    return this.replica.isCalm && !this.sessions.hasTimers
  }

  /** From now on this server may begin a cluster, if its configuration says so. */
  allowBootstrap(): void {
    const { io, agent, deadlines } = this.#options
    const allow = () => {
      this.#mayBootstrap = true
      this.#bootstrap?.wake()
    }
    const listensUntil = this.#startedAt + listeningPeriod
    const isNewCluster = agent.protection?.founding !== undefined
    if (agent.bootstrapExpect !== 1 || isNewCluster || io.clock.now() >= listensUntil) allow()
    else deadlines.at(listensUntil, allow)
  }

  /** A member of the LAN pool joined, changed, failed or left. */
  onMember(event: Extract<GossipEvent, { member: Member }>): void {
    const server = serverOf(event.member, this.#options.agent.datacenter)
    if (server !== undefined && (event.type === 'join' || event.type === 'update')) {
      this.replica.learnAddress(server.id, addressText(server.rpcAddress))
    }
    this.leaderLoop.onMember(event)
    this.#bootstrap?.wake()
    this.#merge.wake()
  }

  onElected(): void {
    const { agent, forward } = this.#options
    for (let count = agent.skippedIndexes ?? 0; count > 0; count--) {
      // It fails only when this server no longer leads.
      forward.proposeOwn({ type: 'tombstones.reap', upTo: 0 }).catch(() => {})
    }
    this.#outages.observe()
    this.leaderLoop.onElected()
  }

  /** Called when the leader changes or is lost. */
  onLeader(): void {
    this.leaderLoop.wake()
    this.#bootstrap?.wake()
  }

  /** Writes to the node file which cluster this server belongs to. */
  saveCluster(): void {
    const { agent, replication, nodeFile } = this.#options
    const { cluster, peers } = replication
    // Only once the log is on the disk: after a crash in between, the next start would report that the log is missing.
    if (cluster !== '' && (this.#hadLog || this.replica.status.walSyncs > 0)) {
      const voters = isVoter(this.replica.status.configuration, nodeFile.id) ? peers.length : 0
      void nodeFile.saveCluster(cluster, voters, agent.build)
    }
  }

  /** Gossip knows every server of the cluster. */
  knowsAllServers(): boolean {
    const known = new Set(this.#options.pools.members('lan').map(({ tags }) => tags.id))
    return this.replica.status.configuration.servers.every(({ id }) => known.has(id))
  }

  /**
   * Before this server stops or leaves: another one takes over, if this one leads. Resolves when the new leader is known here, so
   * that requests under way reach it; at once when no other server answers.
   */
  async transferLeadership(): Promise<void> {
    const { io, deadlines, replication } = this.#options
    if (this.replica.status.role !== 'leader' || replication.peers.length <= 1) return
    const until = io.clock.now() + transferTimeout
    const transfer = async () => {
      // The first successor may have ended a moment ago.
      const done = (await this.replica.transferLeadership()) || (await this.replica.transferLeadership())
      if (!done)
        io.log('warn', 'consul', 'could not transfer leadership; the remaining servers will elect a new leader')
      return done
    }
    const isDone = await Promise.race([transfer().catch(() => false), deadlines.until(until)])
    const isKnown = () => replication.leader !== ''
    if (isDone !== true || isKnown()) return
    await deadlines.untilEvent(until, (onEvent) => replication.subscribe(() => isKnown() && onEvent()))
  }

  /** After this server has left the pools: answers other agents for a while, then leaves the Raft configuration. */
  async drainAndRemove(): Promise<void> {
    const { io, agent, deadlines, nodeFile, replication } = this.#options
    const { leaveDrain = 0 } = agent
    if (leaveDrain > 0) {
      io.log('info', 'consul', 'Waiting to drain RPC traffic', { drain_time: leaveDrain })
      await deadlines.until(io.clock.now() + leaveDrain)
    }
    const { role, configuration } = this.replica.status
    if (role === 'leader' && replication.peers.length === 1 && configuration.servers.length > 1) {
      io.log('warn', 'consul', `${lastVoterLeaves} ${codeText('leave-incomplete')}`)
    }
    if (await requestRemoval({ ...this.#options, self: nodeFile.id })) nodeFile.confirmRemoval()
  }

  async stop(): Promise<void> {
    await Promise.all([
      this.aclReplication.stop(),
      this.leaderLoop.stop(),
      this.#bootstrap?.stop(),
      this.#merge.stop(),
      this.#outages.stop(),
      this.replica.stop(),
    ])
  }

  #bootstrapReconciler(promise: BootstrapPromise): Reconciler {
    const { io, agent, rpc, nodeFile, pools } = this.#options
    const bootstrap = new Bootstrap({
      io,
      rpc,
      self: nodeFile.id,
      expect: agent.bootstrapExpect,
      alone: agent.bootstrap,
      promise,
      servers: () => pools.servers(),
      members: (pool) => pools.members(pool),
      datacenter: agent.datacenter,
      attempts: pools.attempts,
      isAddressedByEncryptedPool: () => pools.channels.lan.isAddressedByEncryptedPool,
      bootstrap: async (configuration) => {
        this.leaderLoop.onBootstrapped()
        await this.replica.bootstrap(configuration)
      },
    })
    return new Reconciler({
      work: async () => {
        // A server that lost its log waits for those that have theirs.
        if (this.#mayBootstrap && !this.replica.status.hasState && nodeFile.damagedId === '') await bootstrap.run()
      },
      every: bootstrapInterval,
      backOffMin: bootstrapInterval,
      backOffMax: bootstrapInterval,
      random: io.random,
      onFailure: (error) => io.log('warn', 'consul', `bootstrap: ${(error as Error).message}`),
    })
  }
}

function openAclReplication({ io, deadlines, agent, store, replica, forward, acl, datacenters }: ServerRoleOptions) {
  return new AclReplication({
    io,
    deadlines,
    datacenter: agent.datacenter,
    node: agent.name,
    primary: agent.acl?.primaryDatacenter ?? '',
    copiesTokens: agent.acl?.tokenReplication === true,
    view: store,
    acl,
    isLeader: () => replica.status.role === 'leader',
    http: (...request) => datacenters.http(...request),
    propose: (command) => forward.proposeOwn(command),
  })
}

/** The datacenter from which tokens are copied; undefined: they are made here. */
function tokenSource({ acl, datacenter }: AgentOptions): string | undefined {
  const { primaryDatacenter = '', tokenReplication = false } = acl ?? {}
  return tokenReplication && primaryDatacenter !== '' && primaryDatacenter !== datacenter
    ? primaryDatacenter
    : undefined
}

/** '' where the cluster needs no such token. Where tokens are copied, it comes from the primary datacenter like all others. */
function initialManagementSecret(agent: AgentOptions): string {
  const { enabled = false, initialManagement = '' } = agent.acl ?? {}
  return enabled && tokenSource(agent) === undefined ? initialManagement : ''
}
