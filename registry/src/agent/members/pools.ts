/**
 * The gossip pools of one agent: `lan` with all agents of its datacenter, and on servers `wan` with the servers of all
 * datacenters. Lists members, joins and leaves, and saves the members, so that a restarted agent finds them again, or misses them.
 */

import { tunnelAddressOf } from '../../api/network-peers.ts'
import { Refused } from '../../errors.ts'
import { newestFormat } from '../../format-versions.ts'
import { formatDuration } from '../../formats/duration.ts'
import { Gossip, type GossipEvent, lanConfig, wanConfig } from '../../gossip/gossip.ts'
import type { StateRecord } from '../../gossip/message.ts'
import { addressText } from '../../io/address.ts'
import type { Io, Network } from '../../io/io.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import { codeText } from '../../lib/message-codes.ts'
import { isLive, type Member, type Millis, type NodeName } from '../../model.ts'
import { majority } from '../../raft/quorum.ts'
import type { StoreView } from '../../store/view.ts'
import type { Pool, PoolState } from '../agent-api.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { Deadlines } from '../deadlines.ts'
import { EncryptedChannel } from '../encryption/encrypted-channel.ts'
import { GossipEncryption } from '../encryption/gossip-encryption.ts'
import type { Keyrings } from '../encryption/keyring-file.ts'
import { formatRefusal, levelTags } from '../format-versions/agent-formats.ts'
import type { Replication } from '../rpc/replication.ts'
import { rotationRefusal, rotationTag } from '../security/rotation-steps.ts'
import { type ServerMember, serverOf } from '../servers/bootstrap.ts'
import { JoinAttempts } from '../servers/join-attempts.ts'
import type { KnownHost, NodeFile } from '../storage/node-file.ts'
import { provesCopy, takeNewId } from './copied-id.ts'
import { GossipLog } from './gossip-log.ts'
import { GossipPool } from './gossip-pool.ts'
import { joinTargets } from './join-targets.ts'
import { clusterTag, namesakeRefusal } from './namesakes.ts'
import { ServerRejoin } from './server-rejoin.ts'
import { WanJoins } from './wan-joins.ts'

interface PoolsOptions {
  io: Io
  deadlines: Deadlines
  nodeFile: NodeFile
  keyrings: Keyrings
  agent: AgentOptions
  store: Pick<StoreView, 'level' | 'networkPeers' | 'security'>
  replication: Pick<Replication, 'cluster' | 'leader' | 'peers'>
  /** Asks the process to restart. */
  restart(): void
  /** Called after the event was logged. */
  onEvent(pool: Pool, event: GossipEvent): void
}

const savedMembersMax = 64
const savedHostsMax = 1_000
/** The pause before members are saved, so that a hundred joins at once are one write to the disk. */
const savePause: Millis = 5_000
const finalLeaveTag = 'final_leave'
/** How long a rejoin is retried. By then gossip has declared a dead member as failed, even with few to confirm it. */
const rejoinPeriod: Millis = 120_000
const rejoinInterval: Millis = 5_000
const tunnelRejoinInterval: Millis = 10_000
/** While there is a leader, shorter TLS refusals are not reported: certificates are being replaced. */
const tlsGracePeriod: Millis = 10_000
/** A member that is refused asks again within this time, if its agent still runs. */
const retryPeriod: Millis = 120_000

export class Pools {
  readonly #options: PoolsOptions
  readonly attempts: JoinAttempts
  readonly #log: GossipLog
  readonly lan: GossipPool
  /** The WAN pool; on servers only. */
  readonly wan: GossipPool | undefined
  /** The network channels of the pools. */
  readonly channels: { readonly lan: EncryptedChannel; readonly wan: EncryptedChannel | undefined }
  readonly protection: GossipEncryption
  readonly #wanJoins: WanJoins | undefined
  readonly #serverRejoin: ServerRejoin
  /** Members from before this start of which gossip has said nothing since. */
  readonly #unheard: Map<NodeName, KnownHost>
  /** Known members of the LAN pool that this agent has refused. */
  readonly #refused = new Map<NodeName, { reason: string; at: Millis }>()
  #nextTunnelRejoin: Millis = 0
  #isTakingNewId = false
  #left = false
  #stopped = false
  #saveScheduled = false

  constructor(options: PoolsOptions) {
    this.#options = options
    this.#unheard = new Map(options.nodeFile.hosts.map((host) => [host.name, host]))
    this.attempts = new JoinAttempts(() => options.io.clock.now())
    this.#log = new GossipLog(options.io, options.agent)
    const { verifyIncoming = true, verifyOutgoing = true } = options.agent.encrypt ?? {}
    const channel = (pool: Pool) =>
      new EncryptedChannel(options.io, pool, options.keyrings[pool]?.keyring, { verifyIncoming, verifyOutgoing })
    this.channels = { lan: channel('lan'), wan: options.agent.server ? channel('wan') : undefined }
    this.protection = new GossipEncryption(options.io, options.agent, options.keyrings, this.channels)
    const open = (pool: Pool, network: Network) =>
      new GossipPool({ ...options.io, network }, pool, this.#gossip(pool), (event) => {
        this.#log.event(pool, event)
        if ('member' in event) this.#rememberAddress(pool, event.member)
        if (pool === 'lan' && 'member' in event) {
          this.#unheard.delete(event.member.name)
          if (event.type !== 'failed') this.#refused.delete(event.member.name)
          this.#saveMembers()
          this.#serverRejoin.wake()
        }
        if ('member' in event && pool === 'wan') this.#wanJoins?.onWanChange()
        else if ('member' in event) this.#wanJoins?.wake()
        options.onEvent(pool, event)
      })
    this.lan = open('lan', this.channels.lan)
    this.wan = this.channels.wan && open('wan', this.channels.wan)
    const { io, deadlines, nodeFile, agent } = options
    this.#serverRejoin = new ServerRejoin({
      io,
      deadlines,
      hasServer: () => this.#left || this.#stopped || (agent.server ? !this.#lacksVoters : this.servers().length > 0),
      formerServers: () => this.#formerServers(),
      join: (addresses) => this.join(addresses, 'lan'),
    })
    this.#wanJoins =
      this.wan &&
      new WanJoins({
        io,
        deadlines,
        datacenter: agent.datacenter,
        self: agent.name,
        wan: this.wan,
        lan: () => this.members('lan'),
        join: (address) => this.join([address], 'wan'),
        saved: nodeFile.wan,
        save: (known) => {
          if (!this.#left) void nodeFile.saveWan(known)
        },
      })
  }

  /** Reports the events of this agent's own join. */
  start(): void {
    this.lan.start()
    this.wan?.start()
  }

  tick(): void {
    this.#log.tick()
    this.channels.lan.tick()
    this.channels.wan?.tick()
    this.lan.tick()
    this.wan?.tick()
    if (!this.#left) this.wan?.setTag('cluster', clusterTag(this.#options.replication.cluster))
    if (!this.#left) this.#rejoinTunnelHosts()
  }

  /**
   * Gossip retries a failed member only until `reconnect_timeout`. After a longer outage of the connection, both sides have forgotten
   * each other, and only the table of network peers still names the other side.
   */
  #rejoinTunnelHosts(): void {
    const { io, agent, store } = this.#options
    if (io.clock.now() < this.#nextTunnelRejoin) return
    this.#nextTunnelRejoin = io.clock.now() + tunnelRejoinInterval
    for (const host of store.networkPeers().value.Hosts) {
      if (this.lan.gossip.get(host.Name) !== undefined) continue
      this.lan.join({ host: tunnelAddressOf(host), port: agent.advertise.lan.port }).catch(() => {})
    }
  }

  members(pool: Pool): Member[] {
    return (pool === 'lan' ? this.lan : this.wan)?.members() ?? []
  }

  /** Live servers of this datacenter, by name. */
  servers(): ServerMember[] {
    return this.members('lan').flatMap((member) => {
      const server = serverOf(member, this.#options.agent.datacenter)
      return server !== undefined && isLive(member) ? [server] : []
    })
  }

  /** Live members of this datacenter except this one. */
  others(): Member[] {
    return this.members('lan').filter((member) => member.name !== this.#options.agent.name && isLive(member))
  }

  /** All known datacenters, this one included, by name. */
  datacenters(): string[] {
    const others = this.members('wan').flatMap(({ tags, status }) => (status === 'left' ? [] : [tags.dc ?? '']))
    return [...new Set([this.#options.agent.datacenter, ...others.filter((dc) => dc !== '')])].sort()
  }

  /** Targets are `host`, `host:port` or `[v6]:port`. Resolves to how many answered. @throws AggregateError when none did */
  async join(addresses: readonly string[], pool: Pool): Promise<number> {
    const membership = pool === 'lan' ? this.lan : this.wan
    if (membership === undefined) throw new Refused('Must be a server to join WAN cluster')
    const port = this.#options.agent.advertise[pool].port
    const attempt = this.attempts.begin(pool, addresses)
    const resolving = joinTargets(addresses, port, this.#options.agent.resolve)
    const { targets, failures: unknown } = await attempt.resolved(resolving)
    const outcomes = await Promise.allSettled(targets.map((target) => attempt.joining(target, membership.join(target))))
    const refused = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as Error] : []))
    const failures = [...unknown, ...refused]
    const joined = outcomes.length - refused.length
    if (pool === 'lan') this.#replaceCopiedId()
    if (joined === 0 && failures.length > 0) {
      const count = failures.length === 1 ? '1 error' : `${failures.length} errors`
      const list = failures.map(({ message }) => `\t* ${message}\n`).join('')
      throw new AggregateError(failures, `${count} occurred:\n${list}\n`)
    }
    return joined
  }

  /** The agents that keep this one out of its cluster, by gossip or by TLS. Within a cluster, a gossip refusal is their fault. */
  refusals(): PoolState['refusals'] {
    const { io, replication } = this.#options
    const { leader, peers } = replication
    const tls = (io.network.tlsRefusals?.() ?? [])
      .filter(({ duration }) => leader === '' || duration >= tlsGracePeriod)
      .map((each) => ({ ...each, channel: 'rpc' as const }))
    const recent = this.lan.refusals.recent()
    if (recent.length === 0) return tls
    const others = this.others()
    const hasCluster = peers.length > 0 && this.#liveVoters() >= majority(peers.length)
    if (hasCluster && others.length > 0) return tls
    const present = new Set(others.map(({ address }) => addressText(address)))
    const absent = recent.filter(({ address }) => !present.has(address))
    return [...absent.map((each) => ({ ...each, channel: 'lan' as const })), ...tls]
  }

  /** The first refusal in words, for the error of a request. */
  refusalText(): string | undefined {
    const [first] = this.refusals()
    return first && `this agent was rejected by the agent at ${first.address}: ${first.reason}`
  }

  /** Why this failed member does not come back, if its agent runs. */
  refusalOf({ name, address }: Member): string | undefined {
    const refused = this.#refused.get(name)
    const isRecent = refused !== undefined && this.#options.io.clock.now() - refused.at < retryPeriod
    return isRecent ? refused.reason : this.lan.refusals.reasonOf(address)
  }

  namesakes(): [Member, Member][] {
    return this.#wanJoins?.namesakes() ?? []
  }

  /** The number of live servers that vote, or will vote. */
  #liveVoters(): number {
    const { peers } = this.#options.replication
    return this.servers().filter(
      ({ readReplica, rpcAddress }) => !readReplica || peers.includes(addressText(rpcAddress)),
    ).length
  }

  /** This agent is a read replica, and is cut off from all voters. */
  get #lacksVoters(): boolean {
    return this.#options.agent.readReplica === true && this.#liveVoters() === 0
  }

  #formerServers(): string[] {
    const { server, datacenter } = this.#options.agent
    const addressOf = ({ address }: Member) => addressText(address)
    const present = new Set(this.others().map(addressOf))
    if (server) return this.#savedAddresses().filter((address) => !present.has(address))
    return this.members('lan')
      .filter((each) => serverOf(each, datacenter) !== undefined && !isLive(each))
      .map(addressOf)
  }

  #replaceCopiedId(): void {
    const { io, agent, nodeFile, replication, restart } = this.#options
    const refusal = this.lan.refusals.recent().find(provesCopy)
    if (refusal === undefined || this.#isTakingNewId || this.#stopped || this.others().length > 0) return
    const hasHistory = nodeFile.cluster !== '' || nodeFile.damagedId !== '' || replication.cluster !== ''
    if (hasHistory || nodeFile.isIdGiven || agent.canRestart !== true) return
    this.#isTakingNewId = true
    void takeNewId(nodeFile, refusal, io.log, restart)
  }

  /** How many members this agent knew before it was stopped; 0 on its first start. */
  get knownBefore(): number {
    return this.#savedAddresses().length
  }

  /**
   * Joins the members known before the restart. Does not stop at the first success: a member that still believes this agent to be
   * alive at its former address refuses it until that one has failed, and may have no other way back into the pool.
   */
  async rejoin(): Promise<void> {
    void this.#wanJoins?.rejoin()
    const { io, deadlines } = this.#options
    const known = this.#savedAddresses()
    const until = io.clock.now() + rejoinPeriod
    let missing = known
    let isLogged = false
    while (missing.length > 0 && !this.#stopped && !this.#left) {
      const joined = await this.join(missing, 'lan').catch(() => 0)
      const found = new Set(this.others().map(({ address }) => addressText(address)))
      missing = missing.filter((address) => !found.has(address))
      if (joined > 0 || found.size > 0) {
        if (!isLogged) {
          io.log('info', 'serf', `Re-joined to previously known nodes: ${joined} of ${known.length} responded`)
        }
        isLogged = true
        if (io.clock.now() >= until) return
      }
      await deadlines.until(io.clock.now() + rejoinInterval)
    }
  }

  /** On a server: members from before this start that gossip does not know, as after a power cut of all hosts. */
  unheard(): KnownHost[] {
    return [...this.#unheard.values()].filter(({ name }) => this.lan.gossip.get(name) === undefined)
  }

  /** Adds these hosts as failed members. Other agents learn of them only by a state exchange. */
  declareFailed(hosts: readonly KnownHost[]): void {
    for (const host of hosts) {
      this.#unheard.delete(host.name)
      this.lan.addFailed(host)
    }
    for (const { address } of this.others().slice(0, savedMembersMax)) this.lan.join(address).catch(() => {})
  }

  /**
   * Lets the members forget this agent's public address once the agent has left. The status cannot tell them, because an agent that only
   * stops may count as left too. The leave would replace a broadcast of the tag, so each member gets the tag by a state exchange.
   */
  async announceFinalLeave(): Promise<void> {
    const exchanges = [this.lan, this.wan].flatMap((pool) => {
      if (pool === undefined || !isPublicAddress(pool.gossip.self.address.host)) return []
      pool.setTag(finalLeaveTag, '1')
      const others = pool.members().filter((member) => isLive(member) && member.name !== pool.gossip.self.name)
      return others.map(({ address }) => pool.join(address))
    })
    await Promise.allSettled(exchanges)
  }

  /** Leaves both pools and saves no more addresses. Resolves when the leave was broadcast. */
  async leave(): Promise<void> {
    this.#left = true
    this.#wanJoins?.stop()
    await Promise.all([this.wan?.leave(), this.lan.leave()])
  }

  /** Returns false when there is no such member. */
  forceLeave(name: NodeName, prune: boolean, onlyWan = false): boolean {
    if (onlyWan) return this.wan?.forceLeave(name, prune) === true
    const known = this.lan.forceLeave(name, prune)
    this.wan?.forceLeave(`${name}.${this.#options.agent.datacenter}`, prune)
    // For a server of another datacenter, the name includes the datacenter.
    return this.wan?.forceLeave(name, prune) === true || known
  }

  stop(): void {
    this.#stopped = true
    this.#wanJoins?.stop()
  }

  #gossip(pool: Pool): Gossip {
    const { name, datacenter, advertise, gossip } = this.#options.agent
    const { io } = this.#options
    return new Gossip(
      {
        name: pool === 'lan' ? name : `${name}.${datacenter}`,
        address: advertise[pool],
        tags: this.#tags(pool),
        config: { ...(pool === 'lan' ? lanConfig : wanConfig), ...gossip?.[pool] },
        random: io.random,
        refusalReason: (member, tags) =>
          pool === 'lan' ? this.#lanRefusal(member, tags) : joinRefusal(pool, datacenter, member, tags),
        tableRefusalReason: (records) => (pool === 'wan' ? this.#wanRefusal(records) : undefined),
      },
      io.clock.now(),
    )
  }

  #lanRefusal(name: NodeName, tags: Member['tags']): string | undefined {
    const { io, agent, store } = this.#options
    const reason =
      joinRefusal('lan', agent.datacenter, name, tags) ??
      formatRefusal(name, tags, store.level, agent.build) ??
      rotationRefusal(name, tags, store.security.security?.rotation)
    const isKnown = reason !== undefined && this.lan.gossip.get(name)?.tags.id === tags.id
    if (isKnown) this.#refused.set(name, { reason, at: io.clock.now() })
    return reason
  }

  #wanRefusal(records: readonly StateRecord[]): string | undefined {
    // Two clusters in one LAN pool are meant to be one: `servers/cluster-merge.ts`.
    if (this.servers().some(({ id }) => id === records[0]?.tags.id)) return undefined
    return namesakeRefusal(
      this.members('wan'),
      records.map((record) => ({ ...record, status: record.standing })),
    )
  }

  #tags(pool: Pool): Record<string, string> {
    const { server, datacenter, bootstrap, bootstrapExpect, advertise, version, build, formatMax, acl } =
      this.#options.agent
    const { id } = this.#options.nodeFile
    const cluster = pool === 'wan' ? clusterTag(this.#options.replication.cluster) : undefined
    const step = pool === 'lan' ? this.#options.agent.protection?.identity?.rotationStep : undefined
    const common = {
      acls: acl?.enabled === true ? '1' : '0',
      dc: datacenter,
      id,
      build: `${version}:`,
      vsn: '2',
      vsn_min: '2',
      vsn_max: '3',
      ...levelTags(build, formatMax ?? newestFormat),
      ...(step && { [rotationTag]: String(step) }),
    }
    const { advertiseReconnectTimeout: timeout } = this.#options.agent
    if (!server) return { ...common, role: 'node', segment: '', ...(timeout && { rc_tm: formatDuration(timeout) }) }
    return {
      ...common,
      role: 'consul',
      segment: '',
      raft_vsn: '3',
      port: String(advertise.rpc.port),
      ...(pool === 'lan' ? { wan_join_port: String(advertise.wan.port) } : {}),
      ...(cluster !== undefined && { cluster }),
      ...(bootstrap ? { bootstrap: '1' } : {}),
      ...(bootstrapExpect > 0 ? { expect: String(bootstrapExpect) } : {}),
      // Consul sets both tags.
      ...(this.#options.agent.readReplica === true && { read_replica: '1', nonvoter: '1' }),
      ...(pool === 'lan' && { witness: this.#options.agent.witness === true ? '1' : '0' }),
    }
  }

  /** The saved addresses but this agent's own, which may have been another's: a self-join would count as success. */
  #savedAddresses(): string[] {
    const { nodeFile, agent } = this.#options
    return nodeFile.members.filter((address) => address !== addressText(agent.advertise.lan))
  }

  /** Gossip forgets a member after three days. An agent that checks sources must still know the address when that member returns. */
  #rememberAddress(pool: Pool, { name, address, tags, status }: Member): void {
    const { nodeFile } = this.#options
    if (this.#left || tags.id === nodeFile.id) return
    const isGone = this[pool]?.gossip.isPruned(name) || (status === 'left' && finalLeaveTag in tags)
    const isKept = isPublicAddress(address.host) && !isGone
    void nodeFile.savePublicAddress(`${pool}/${name}`, isKept ? address.host : undefined)
  }

  /** Saves the first members at once, and later changes after a pause. */
  #saveMembers(): void {
    const { io, deadlines, nodeFile } = this.#options
    if (nodeFile.members.length === 0) this.#saveMembersNow()
    else if (!this.#saveScheduled) {
      this.#saveScheduled = true
      deadlines.at(io.clock.now() + savePause, () => {
        this.#saveScheduled = false
        this.#saveMembersNow()
      })
    }
  }

  #saveMembersNow(): void {
    if (this.#left) return
    const others = this.others()
    // When no member or no voter is alive, this agent is probably partitioned: keep the addresses saved before.
    if (others.length === 0 || (this.#lacksVoters && this.knownBefore > 0)) return
    // Servers first, since they change least.
    const rank = (member: Member) => Number(serverOf(member, this.#options.agent.datacenter) === undefined)
    const saved = others.sort((a, b) => rank(a) - rank(b)).slice(0, savedMembersMax)
    // Also this agent's own address: when all hosts get new addresses, another member may have it then.
    const addresses = [...saved.map(({ address }) => address), this.#options.agent.advertise.lan]
    void this.#options.nodeFile.saveMembers(addresses.map(addressText), this.#knownHosts())
  }

  #knownHosts(): KnownHost[] {
    const { server, name: self } = this.#options.agent
    if (!server) return []
    const members = this.members('lan').filter(({ name, status }) => name !== self && status !== 'left')
    const hosts = [...members, ...this.unheard()].slice(0, savedHostsMax)
    return hosts.map(({ name, address, tags }) => ({ name, address, tags }))
  }
}

/** Why a member must not join the pool; undefined when it may. Both sides log it. */
function joinRefusal(pool: Pool, datacenter: string, name: string, tags: Record<string, string>): string | undefined {
  // Servers have the tag with their WAN port in the LAN pool only.
  const ofLan = tags.role !== 'consul' || tags.wan_join_port !== undefined
  if (pool === 'wan') {
    if (!ofLan) return undefined
    return `"${name}" is in a LAN pool, but this is a WAN port; join the LAN gossip port (8301), or use -wan on a server`
  }
  if (!ofLan) return `"${name}" is in the WAN pool, but this is a LAN port; join a server's WAN port (8302)`
  if (tags.dc === datacenter) return undefined
  return `it is of datacenter "${tags.dc}", not "${datacenter}"; start the joining agent with -datacenter=${datacenter}, or connect the servers with -join-wan ${codeText('other-datacenter')}`
}
