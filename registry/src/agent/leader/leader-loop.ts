/**
 * The leader's work beyond Raft. Runs the duties (`leader-duties.ts`) when something changes and at least once a
 * minute, checks the health of the servers, removes servers on request, reaps tombstones, and drops abandoned restores
 * and expired tokens. Everything that it measures begins anew when the server is elected.
 */
import { secretHash } from '../../acl/secret-hash.ts'
import { abandonedPrefix } from '../../api/abandoned-hosts.ts'
import { replacedPrefix } from '../../api/replaced-containers.ts'
import { LeadershipLost, NotLeader, Refused } from '../../errors.ts'
import type { FormatVersion } from '../../format-versions.ts'
import type { GossipEvent } from '../../gossip/gossip.ts'
import type { Io } from '../../io/io.ts'
import { Reconciler } from '../../lib/reconciler.ts'
import {
  type AutopilotConfiguration,
  isReadReplica,
  isWitness,
  type Member,
  type Millis,
  type NodeId,
  type NodeName,
} from '../../model.ts'
import { majority } from '../../raft/quorum.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import type { AgentFormat, Freshness, HealthReport, ReadResult } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { agentFormats, blocker, commonFormat } from '../format-versions/agent-formats.ts'
import { FormatUpgrade } from '../format-versions/format-upgrade.ts'
import { AbsenceTimeouts, serverAbsenceTimeout, unheardTimeout } from '../members/absence-timeouts.ts'
import type { Pools } from '../members/pools.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import { cutOffMembers, syncProblemDelay } from '../members/sync-problems.ts'
import type { Forward } from '../rpc/forward.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { ServerHealths } from '../servers/autopilot.ts'
import { serverOf } from '../servers/bootstrap.ts'
import { removeServer } from '../servers/server-removal.ts'
import { pendingServers, requestStatuses } from '../servers/server-status.ts'
import { AbandonedRestores } from '../storage/snapshots.ts'
import { initialManagementToken } from './initial-management.ts'
import { LeaderDuties, type Situation } from './leader-duties.ts'
import { LeaderEvents } from './leader-events.ts'
import { NetworkDepartures } from './network-departures.ts'
import { TokenExpiry } from './token-expiry.ts'
import { Tombstones } from './tombstones.ts'

/** The duties run at least this often. */
const dutiesInterval: Millis = 60_000
/** The interval of the duties while a server awaits promotion. Grows to a tenth of the wait, up to the maximum. */
const promotionIntervalMin: Millis = 500
const promotionIntervalMax: Millis = 5_000
/** How long a server that leaves is not added again. */
const leavingTimeout: Millis = 30_000
/** A server that an operator removed is added again after about this time, if it is alive. */
const readmissionDelay: Millis = 10_000
const healthInterval: Millis = 1_000
/** The interval between checks for old tombstones, abandoned restores, expired tokens and missing hosts. */
const removalInterval: Millis = 500
/** How long an operator's request to raise the level may take. */
const formatUpgradeTimeout: Millis = 5_000
/** A gap between two ticks from which this process counts as stalled. Replies that arrived meanwhile are not handled yet. */
const stallMin: Millis = 300
/** For this time after the bootstrap, servers that join vote as soon as they have caught up. */
const bootstrapPeriod: Millis = 60_000

interface LeaderLoopOptions {
  io: Io
  deadlines: Deadlines
  rpc: RpcChannel
  pools: Pools
  replica: Replica
  forward: Forward
  view: StoreView
  self: NodeId
  datacenter: string
  heartbeatInterval: Millis
  /** The initial autopilot configuration, used until one is set. */
  autopilot: AutopilotConfiguration
  /** Secret of `acl.tokens.initial_management`; '' where the cluster needs none. */
  initialManagement: string
  read(freshness: Freshness): Promise<ReadResult>
}

export class LeaderLoop {
  readonly #options: LeaderLoopOptions
  readonly #reconciler: Reconciler
  readonly #tombstones = new Tombstones()
  readonly #absences = new AbsenceTimeouts()
  readonly #serverAbsences = new AbsenceTimeouts(serverAbsenceTimeout)
  readonly #unheard = new AbsenceTimeouts(unheardTimeout)
  readonly #cutOff = new AbsenceTimeouts(syncProblemDelay)
  /** Servers that leave or that an operator removed, and until when they are not added again. */
  readonly #leaving = new Map<NodeId, Millis>()
  readonly #healths = new ServerHealths()
  readonly #abandonedRestores = new AbandonedRestores()
  readonly #tokenExpiry = new TokenExpiry()
  readonly #networkDepartures = new NetworkDepartures()
  readonly #formatUpgrade = new FormatUpgrade()
  readonly #events = new LeaderEvents()
  /** For each suspected member, the member that suspected it first. */
  readonly #accusers = new Map<NodeName, NodeName>()
  #healthCheckedAt: Millis = Number.NEGATIVE_INFINITY
  #tickedAt: Millis = Number.NEGATIVE_INFINITY
  /** When the next check for outdated rows is due. */
  #nextRemoval: Millis = Number.NEGATIVE_INFINITY
  /** When this process bootstrapped the cluster, if it did. */
  #bootstrappedAt: Millis = Number.NEGATIVE_INFINITY
  /** The last change of a member or of the Raft configuration. */
  #changedAt: Millis = Number.NEGATIVE_INFINITY
  /** The time of an additional scheduled run of the duties. */
  #nextRunAt: Millis = Number.POSITIVE_INFINITY

  constructor(options: LeaderLoopOptions) {
    this.#options = options
    const { io, replica, forward } = options
    const duties = new LeaderDuties({
      io,
      situation: () => this.#situation(),
      write: (command) => forward.proposeOwn(command),
      change: (change) => replica.changeServers(change),
      forceLeave: (name) => void options.pools.forceLeave(name, false),
      transferLeadership: (to) => replica.transferLeadership(to),
    })
    this.#reconciler = new Reconciler({
      work: async () => {
        if (!this.#isLeader) return
        await this.#reportEvents()
        const changed = await duties.run()
        await this.#reportEvents()
        if (changed) {
          this.#changedAt = io.clock.now()
          this.wake()
        } else if (this.#hasPendingServers() || this.#awaitsSuccessor()) this.#runAgainSoon()
      },
      every: dutiesInterval,
      backOffMin: 200,
      backOffMax: 5_000,
      random: io.random,
      onFailure: (error) => {
        if (error instanceof NotLeader) return
        io.log('warn', 'consul', `the leader's background tasks are delayed: ${(error as Error).message}`)
      },
    })
  }

  /** From now on, runs the duties when the state was replaced by a restored one, or has the node of a member that left. */
  watchCatalog(): void {
    const { view, pools } = this.#options
    view.watch({ kind: 'replacement' }, () => this.wake())
    for (const prefix of [abandonedPrefix, replacedPrefix]) view.watch({ kind: 'prefix', prefix }, () => this.wake())
    // The last write of an agent may arrive after its node was deregistered.
    view.watch({ kind: 'nodes' }, () => {
      if (!this.#isLeader) return
      const isBack = ({ name, status }: Member) => status === 'left' && view.node(name).value !== undefined
      if (pools.members('lan').some(isBack)) this.wake()
    })
  }

  /** Runs the duties soon. */
  wake(): void {
    this.#reconciler.wake()
  }

  tick(now: Millis): void {
    // A leader without followers leaves ticks out, and waits for no replies.
    const stalled = now - this.#tickedAt >= stallMin && !this.#options.replica.isCalm
    this.#tickedAt = now
    if (this.#isLeader) {
      if (!stalled && now - this.#healthCheckedAt >= healthInterval) {
        if (this.#nextFormat(this.health()) !== undefined) this.wake()
      }
      this.#reconciler.tick(now)
      if (now >= this.#nextRemoval) {
        this.#nextRemoval = now + removalInterval
        this.#reapTombstones(now)
        this.#dropAbandonedRestore(now)
        this.#removeExpiredTokens()
        this.#failUnheardHosts(now)
        this.#removeDepartedPeers(now)
      }
    }
    for (const [id, until] of this.#leaving) if (now >= until) this.#leaving.delete(id)
  }

  /** This server was just elected. Times measured in an earlier term do not count. */
  onElected(): void {
    this.#changedAt = this.#options.io.clock.now()
    this.#tombstones.reset()
    this.#absences.reset()
    this.#serverAbsences.reset()
    this.#unheard.reset()
    this.#cutOff.reset()
    this.#healths.reset()
    this.#abandonedRestores.reset()
    this.#networkDepartures.reset()
    this.#formatUpgrade.reset()
  }

  /** This server has just bootstrapped the cluster. */
  onBootstrapped(): void {
    this.#bootstrappedAt = this.#options.io.clock.now()
  }

  /** As the leader: the health of every server in the Raft configuration. */
  health(): HealthReport {
    const { io, pools, replica, self, heartbeatInterval } = this.#options
    const now = io.clock.now()
    this.#healthCheckedAt = now
    const gossip = withoutStaleNames(pools.members('lan')).flatMap(({ name, status, tags }) => {
      const version = (tags.build ?? '').replace(/:.*$/, '')
      return tags.id === undefined
        ? []
        : [[tags.id, { name, status, version, readReplica: isReadReplica(tags) }] as const]
    })
    return this.#healths.check({
      servers: replica.servers(),
      self,
      lastIndex: replica.status.lastIndex,
      lastTerm: replica.status.lastTerm,
      gossip: new Map(gossip),
      configuration: this.#autopilot,
      heartbeatInterval,
      now,
      wall: io.clock.wall(),
    })
  }

  /** As the leader: removes a server for an operator. @throws as `Replica.changeServers` */
  async remove(id: NodeId): Promise<void> {
    const { io, deadlines, replica } = this.#options
    await removeServer(id, { io, deadlines, replica })
    // A living server is added again, but not at once: the operator may want to stop it first.
    const until = io.clock.now() + readmissionDelay
    this.#leaving.set(id, until)
    deadlines.at(until, () => this.wake())
  }

  /**
   * As the leader: raises the level of the cluster, if all agents know a higher one.
   * @throws NotLeader; Refused when it stays; LeadershipLost when it may rise later
   */
  async raiseLevel(): Promise<void> {
    const { io, deadlines, view } = this.#options
    if (!this.#isLeader) throw new NotLeader()
    const before = view.level
    // The requesting agent has not seen the rise yet, or is retrying after a lost answer.
    const agents = this.#agentFormats()
    if (agents.every(({ level }) => level <= before)) return
    const next = Math.max(commonFormat(agents), before + 1)
    const blockers = agents.flatMap((agent) => blocker(agent, next) ?? [])
    if (blockers.length > 0)
      throw new Refused(`the cluster remains at data format level ${before}: ${blockers.join('; ')}`)
    this.#formatUpgrade.request()
    this.wake()
    const until = io.clock.now() + formatUpgradeTimeout
    while (view.level === before) {
      // The command may be in the log already.
      if (!this.#isLeader || deadlines.stopped || io.clock.now() >= until) {
        throw new LeadershipLost(`the cluster is still at data format level ${before}`)
      }
      await deadlines.until(io.clock.now() + 1)
    }
  }

  onSuspicion({ name, from }: { name: NodeName; from: NodeName }): void {
    this.#accusers.set(name, from)
  }

  onMember(event: GossipEvent & { type: 'join' | 'leave' | 'failed' | 'update' | 'reap' }): void {
    const { member } = event
    const server = serverOf(member, this.#options.datacenter)
    this.#changedAt = this.#options.io.clock.now()
    // The server left and came back.
    if (event.type === 'join' && server !== undefined) this.#leaving.delete(server.id)
    if (event.type === 'join' || event.type === 'reap') this.#accusers.delete(member.name)
    if (event.type === 'reap') {
      this.#absences.expire(member.name)
      const { io, pools } = this.#options
      // The reaped member may be a stale name of a server that is still there.
      const isThere = pools.members('lan').some(({ tags }) => tags.id === server?.id)
      if (server !== undefined && !isThere) this.#leaving.set(server.id, io.clock.now() + leavingTimeout)
    }
    this.wake()
  }

  /** As the leader: removes a server that leaves, at its request. @throws NotLeader */
  async removeLeaving(id: NodeId): Promise<void> {
    const { io, deadlines, replica } = this.#options
    if (!this.#isLeader) throw new NotLeader()
    this.#leaving.set(id, io.clock.now() + leavingTimeout)
    const isCancelled = () => !this.#leaving.has(id)
    await removeServer(id, { io, deadlines, replica, waitForMajority: true, isCancelled })
    // The server may be back already.
    this.wake()
  }

  stop(): Promise<void> {
    return this.#reconciler.stop()
  }

  get #autopilot(): AutopilotConfiguration {
    return this.#options.view.autopilot() ?? this.#options.autopilot
  }

  get #isLeader(): boolean {
    return this.#options.replica.status.role === 'leader'
  }

  async #reportEvents(): Promise<void> {
    const { forward, pools, replica, self, view } = this.#options
    const { term, electedBy, predecessor, configuration } = replica.status
    const members = pools.members('lan')
    await this.#events.report({ term, self, electedBy, predecessor, configuration, members, view }, (command) =>
      forward.proposeOwn(command),
    )
  }

  async #situation(): Promise<Situation> {
    const { io, deadlines, rpc, pools, replica, view, self, datacenter, read } = this.#options
    await read('consistent')
    const statuses = await requestStatuses(rpc, pools.servers(), replica.status.configuration)
    const members = pools.members('lan')
    const names = new Set(members.map(({ name }) => name.toLowerCase()))
    const nodes = view.nodes().value.map(({ name }) => name)
    const now = io.clock.now()
    const { configuration, predecessor } = replica.status
    const ids = configuration.servers.map(({ id }) => id)
    const known = new Set(members.flatMap(({ tags, status }) => (status === 'failed' ? [] : [tags.id ?? ''])))
    const dead = this.#serverAbsences.update(ids, known, now)
    if (ids.some((id) => !known.has(id) && !dead(id))) deadlines.at(now + serverAbsenceTimeout, () => this.wake())
    const cutOff = cutOffMembers(members).map(({ name }) => name)
    const isCutOff = this.#cutOff.update(cutOff, new Set(), now)
    if (!cutOff.every(isCutOff)) deadlines.at(now + syncProblemDelay, () => this.wake())
    const health = this.health()
    const autopilot = this.#autopilot
    const stabilization = now - this.#bootstrappedAt < bootstrapPeriod ? 0 : autopilot.serverStabilizationTime
    return {
      datacenter,
      self,
      members,
      view,
      configuration,
      leaving: new Set(this.#leaving.keys()),
      statuses,
      autopilot,
      initial: this.#options.autopilot,
      nextFormat: this.#nextFormat(health),
      managementToken: this.#managementToken(),
      heard: (id) => replica.hasRecentContact(id),
      stable: (id) => this.#healths.isStable(id, stabilization, now),
      caughtUp: (id) => this.#healths.isStable(id, 0, now),
      predecessor: predecessor?.handedOver ? predecessor.id : undefined,
      gone: this.#absences.update(nodes, names, now),
      isCutOff,
      accuser: (name) => this.#accusers.get(name) ?? '',
      dead,
    }
  }

  #managementToken(): Command | undefined {
    const { io, view, initialManagement: secret } = this.#options
    if (secret === '') return undefined
    const uuid = () => io.random.uuid()
    return initialManagementToken({
      secret,
      hash: secretHash(io.cipher.sha256, secret),
      acl: view.acl,
      uuid,
      wall: io.clock.wall(),
    })
  }

  #nextFormat({ servers }: HealthReport): FormatVersion | undefined {
    const { io, replica, view } = this.#options
    return this.#formatUpgrade.due({
      now: io.clock.now(),
      level: view.level,
      agents: this.#agentFormats(),
      isNew: view.autopilot() === undefined,
      isHealthy: servers.every(({ healthy }) => healthy),
      hasRemovedFollowers: replica.hasRemovedFollowers,
    })
  }

  #agentFormats(): AgentFormat[] {
    const { pools, replica } = this.#options
    return agentFormats(pools.members('lan'), replica.status.configuration)
  }

  /** A living server is not in the configuration as it should be: it is catching up, did not answer yet, or has just left. */
  #hasPendingServers(): boolean {
    const { pools, replica, self } = this.#options
    const pending = pendingServers(pools.servers(), replica.status.configuration)
    // A read replica that leads waits for a successor.
    return pending.some(({ id, readReplica }) => id !== self || readReplica)
  }

  #awaitsSuccessor(): boolean {
    const { pools, self } = this.#options
    return this.#isLeader && pools.members('lan').some(({ tags }) => tags.id === self && isWitness(tags))
  }

  #runAgainSoon(): void {
    const { io, deadlines } = this.#options
    const now = io.clock.now()
    const at = now + Math.min(promotionIntervalMax, Math.max(promotionIntervalMin, (now - this.#changedAt) / 10))
    if (at >= this.#nextRunAt) return
    this.#nextRunAt = at
    deadlines.at(at, () => {
      // An earlier run was scheduled meanwhile.
      if (this.#nextRunAt !== at) return
      this.#nextRunAt = Number.POSITIVE_INFINITY
      this.wake()
    })
  }

  /** Hosts of the catalog that have not come back with this server have failed, as if gossip had seen them go. */
  #failUnheardHosts(now: Millis): void {
    const { pools, replica, view } = this.#options
    const hosts = pools.unheard().filter(({ name, tags }) => view.node(name).value?.node.id === tags.id)
    if (hosts.length === 0) return
    // Otherwise this server's own gossip is at fault, and the others may know better.
    const voters = replica.status.configuration.servers.filter(({ voter }) => voter)
    const heard = pools.servers().filter(({ id }) => voters.some((voter) => voter.id === id))
    const names = heard.length >= majority(voters.length) ? hosts.map(({ name }) => name) : []
    const isOver = this.#unheard.update(names, new Set(), now)
    const failed = hosts.filter(({ name }) => isOver(name))
    if (failed.length > 0) pools.declareFailed(failed)
  }

  #removeDepartedPeers(now: Millis): void {
    const { io, forward, pools, replica, view } = this.#options
    const { Leaving } = view.networkPeers().value
    const commands = this.#networkDepartures.due(now, Leaving, () => pools.members('lan'), replica.status.configuration)
    if (commands.length > 0) this.#networkDepartures.reset()
    for (const command of commands) {
      forward.proposeOwn(command).catch((error: Error) => {
        io.log('debug', 'consul', `could not update the table of network peers: ${error.message}`)
      })
    }
  }

  #reapTombstones(now: Millis): void {
    const { io, forward, replica } = this.#options
    const upTo = this.#tombstones.due(now, replica.status.applied)
    if (upTo === undefined) return
    forward.proposeOwn({ type: 'tombstones.reap', upTo }).then(
      ({ index }) => this.#tombstones.reaped(index),
      (error: Error) => io.log('debug', 'consul', `could not remove old tombstones: ${error.message}`),
    )
  }

  #removeExpiredTokens(): void {
    const { io, forward, view } = this.#options
    const upTo = Math.round(io.clock.wall())
    if (!this.#tokenExpiry.isDue(upTo, view.acl)) return
    forward.proposeOwn({ type: 'acl.token.expire', upTo }).catch((error: Error) => {
      io.log('debug', 'acl', `could not remove expired tokens: ${error.message}`)
    })
  }

  #dropAbandonedRestore(now: Millis): void {
    const { io, forward, view } = this.#options
    const id = this.#abandonedRestores.due(now, view.replacement())
    if (id === undefined) return
    io.log('warn', 'consul', 'discarding an incomplete snapshot restore; the cluster state is unchanged', { id })
    forward.proposeOwn({ type: 'replacement.drop', id }).catch((error: Error) => {
      io.log('debug', 'consul', `could not discard an incomplete snapshot restore: ${error.message}`)
    })
  }
}
