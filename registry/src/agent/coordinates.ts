/**
 * Network coordinates of one agent. Every agent sends its own to the leader now and then; the leader writes them to the log in
 * batches. Servers also know the coordinates of the servers in other datacenters.
 *
 * Coordinates never stop changing: all drift together, and each follows the latest round trips. Consul writes every coordinate
 * every 15 to 30 seconds. Here an agent sends its coordinate only when the round trips that the catalog's coordinates predict
 * for it have become wrong, so a stable network causes hardly any writes. Ledlie, Gardner and Seltzer ("Network Coordinates in
 * the Wild") separate the published coordinate from the measured one for the same reason.
 */
import { AclNotFound, Busy, DatacenterLost, NotLeader, PermissionDenied } from '../errors.ts'
import { distance } from '../gossip/coordinate.ts'
import type { Gossip } from '../gossip/gossip.ts'
import type { Io } from '../io/io.ts'
import type { Address, Coordinate, Member, Millis, NodeCoordinate, NodeName } from '../model.ts'
import { type Command, encodeCommand } from '../store/command.ts'
import { expectRecord, validateNodeCoordinate } from '../store/command-validation.ts'
import type { StoreView } from '../store/view.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { CoordinatesApi, DatacenterCoordinates } from './agent-api.ts'
import type { Deadlines } from './deadlines.ts'
import { nodeRemedy } from './local/registration-tokens.ts'
import type { Forward } from './rpc/forward.ts'
import type { RpcChannel } from './rpc/rpc-channel.ts'

interface CoordinatesOptions {
  io: Pick<Io, 'clock' | 'random' | 'log'>
  deadlines: Deadlines
  rpc: Pick<RpcChannel, 'register' | 'request'>
  forward: Pick<Forward, 'requestLeader' | 'proposeAsLeader' | 'expectCluster'>
  replication: { readonly isLeader: boolean; readonly leader: string; readonly cluster: string }
  view: StoreView
  node: NodeName
  datacenter: string
  lan: Pick<Gossip, 'coordinate' | 'coordinateOf' | 'members'>
  /** The WAN pool; on servers only. */
  wan: Pick<Gossip, 'coordinate' | 'coordinateOf' | 'members'> | undefined
  acl: Pick<AccessControl, 'ownKey' | 'accessorOf'>
  /** On the leader: whether the token with this key may write the command. @throws PermissionDenied, AclNotFound */
  authorize(command: Command, tokenKey: string): void
  /** RPC addresses of the live servers of this datacenter. */
  servers(): Address[]
  /**
   * On the leader: gossip knows every server of the cluster. One that it does not know may run a release without coordinates,
   * which cannot read these gossip packets either, and which would halt at a log entry that it does not know.
   */
  allServersKnown(): boolean
}

interface UpdateRequest {
  cluster: string
  update: NodeCoordinate
  /** The key of the requesting token; absent for the anonymous one. */
  tokenKey?: string
}

/** Updates per second of all agents of a datacenter together, and the least interval of one agent (as in Consul). */
const updatesPerSecond = 64
const sendIntervalMin: Millis = 15_000
/** The leader writes collected updates at this interval, in at most five entries of at most 128 updates (as in Consul). */
const writeInterval: Millis = 5_000
const batchMax = 128
const pendingMax = 5 * batchMax
/**
 * An update is sent when the mean error of the predicted round trips exceeds this, and their relative error exceeds
 * both `relativeErrorMax` and the coordinate's estimated error.
 */
const errorMax: Millis = 0.5
const relativeErrorMax = 0.3
/** Within this time of the last update, the limits are up to ten times higher: noise must not cause an update every few seconds. */
const dampingPeriod: Millis = 300_000
const dampingMax = 10
/**
 * For this time after the first update, neither damping nor the estimated error raises the limits. That update rests on a few round
 * trips of a host that is busy starting, and can be so wrong that far nodes seem near.
 */
const settlingPeriod: Millis = 120_000
/** A coordinate is always sent if its estimated error is smaller than the catalog's by this factor. */
const improvementMin = 2
const serverTimeout: Millis = 2_000

export class Coordinates implements CoordinatesApi {
  readonly #options: CoordinatesOptions
  /** On the leader: updates that are not written yet; the latest of each node. */
  readonly #pending = new Map<string, NodeCoordinate>()
  #nextSendAt: Millis
  #isSending = false
  #sentAt: Millis = Number.NEGATIVE_INFINITY
  #firstSentAt: Millis | undefined
  #stopped = false

  constructor(options: CoordinatesOptions) {
    this.#options = options
    this.#nextSendAt = options.io.clock.now() + this.#sendInterval()
    if (options.wan === undefined) return
    options.rpc.register('coordinate', async (body) => {
      const { cluster, update, tokenKey = '' } = expectRecord(body, 'request') as unknown as UpdateRequest
      options.forward.expectCluster(String(cluster))
      this.#accept(update, String(tokenKey))
      return true
    })
    options.rpc.register('coordinates', () => this.#datacenterCoordinates())
  }

  get own(): Coordinate {
    return this.#options.lan.coordinate
  }

  async datacenters(): Promise<DatacenterCoordinates[]> {
    const { io, rpc, servers, wan, datacenter } = this.#options
    if (wan !== undefined) return this.#datacenterCoordinates()
    let reason = 'no known servers'
    for (const server of io.random.shuffle(servers())) {
      try {
        return (await rpc.request(server, 'coordinates', {}, serverTimeout)) as DatacenterCoordinates[]
      } catch (error) {
        reason = (error as Error).message
      }
    }
    throw new DatacenterLost(`datacenter ${datacenter} cannot be reached: ${reason}`)
  }

  async update(update: NodeCoordinate, tokenKey = ''): Promise<void> {
    const { forward, replication } = this.#options
    const request: UpdateRequest = { cluster: replication.cluster, update, ...(tokenKey !== '' && { tokenKey }) }
    await forward.requestLeader('coordinate', request, async () => this.#accept(update, tokenKey))
  }

  /** On a server: the median round trip to the servers of a datacenter, as in Consul; undefined if it is unknown. */
  distanceTo(datacenter: string): Millis | undefined {
    const { wan } = this.#options
    if (wan === undefined) return undefined
    const roundTrips = wan.members().flatMap(({ name, tags, status }) => {
      if (tags.dc !== datacenter || status === 'left') return []
      const coordinate = wan.coordinateOf(name)
      return [coordinate === undefined ? Number.POSITIVE_INFINITY : distance(wan.coordinate, coordinate)]
    })
    const median = roundTrips.sort((a, b) => a - b)[Math.floor(roundTrips.length / 2)]
    return median === Number.POSITIVE_INFINITY ? undefined : median
  }

  tick(now: Millis): void {
    if (now < this.#nextSendAt || this.#isSending) return
    this.#nextSendAt = now + this.#sendInterval()
    if (this.#options.replication.leader === '' || !this.#hasMoved(now)) return
    this.#isSending = true
    this.#sentAt = now
    this.#firstSentAt ??= now
    const { node, acl, io } = this.#options
    const tokenKey = acl.ownKey('work')
    this.update({ node, segment: '', coordinate: this.own }, tokenKey)
      .catch((error: Error) => {
        if (error instanceof PermissionDenied || error instanceof AclNotFound) {
          const accessorID = acl.accessorOf(tokenKey)
          io.log('warn', 'agent', 'Coordinate update blocked by ACLs', { accessorID, remedy: nodeRemedy })
        } else io.log('debug', 'consul', `could not send the network coordinate: ${error.message}`)
      })
      .finally(() => {
        this.#isSending = false
      })
  }

  stop(): void {
    this.#stopped = true
  }

  /** The interval is random, and longer in large datacenters, so that all agents together stay within the leader's rate. */
  #sendInterval(): Millis {
    const { io, lan } = this.#options
    const interval = Math.max(sendIntervalMin, (1000 * lan.members().length) / updatesPerSecond)
    return interval + io.random.fraction() * interval
  }

  /** Whether the coordinate in the catalog is missing, or predicts wrong round trips for this node. */
  #hasMoved(now: Millis): boolean {
    const { view, node, lan } = this.#options
    const { own } = this
    const published = view.nodeCoordinates(node).value.find(({ segment }) => segment === '')?.coordinate
    if (published === undefined || own.error * improvementMin < published.error) return true
    let errors = 0
    let roundTrips = 0
    let count = 0
    for (const other of view.coordinates().value) {
      // The other node's coordinate at its last answer, so that a drift which all nodes share does not count.
      const current = other.segment === '' && other.node !== node ? lan.coordinateOf(other.node) : undefined
      if (current === undefined) continue
      const roundTrip = distance(own, current)
      errors += Math.abs(roundTrip - distance(published, other.coordinate))
      roundTrips += roundTrip
      count++
    }
    const limit = Math.max(count * errorMax, relativeErrorMax * roundTrips)
    if (this.#firstSentAt !== undefined && now - this.#firstSentAt < settlingPeriod) return errors > limit
    const damping = Math.min(Math.max(dampingPeriod / (now - this.#sentAt), 1), dampingMax)
    return errors > damping * Math.max(limit, own.error * roundTrips)
  }

  /** On the leader: collects an update to be written. @throws NotLeader, BadRequest, Busy, PermissionDenied, AclNotFound */
  #accept(update: NodeCoordinate, tokenKey: string): void {
    const { deadlines, replication, io, authorize } = this.#options
    if (!replication.isLeader) throw new NotLeader()
    validateNodeCoordinate(expectRecord(update, 'update'))
    authorize({ type: 'coordinates.update', updates: [update] }, tokenKey)
    const { node, segment, coordinate } = update
    const key = JSON.stringify([node.toLowerCase(), segment])
    if (this.#pending.size >= pendingMax && !this.#pending.has(key)) {
      throw new Busy(`${pendingMax} coordinate updates are already queued; try again in ${writeInterval / 1000} s`)
    }
    if (this.#pending.size === 0) {
      // At multiples of the interval, as in Consul, so that a client waits for half of it on average.
      const now = io.clock.now()
      deadlines.at(now + writeInterval - (now % writeInterval), () => void this.#write())
    }
    this.#pending.set(key, { node, segment, coordinate })
  }

  async #write(): Promise<void> {
    const { forward, replication, io, view } = this.#options
    const pending = [...this.#pending.values()]
    this.#pending.clear()
    if (this.#stopped || !replication.isLeader || !this.#options.allServersKnown()) return
    // The store ignores coordinates of unknown nodes: an entry for them would be wasted.
    const updates = pending.filter(({ node }) => view.node(node).value !== undefined)
    for (let first = 0; first < updates.length; first += batchMax) {
      const batch = updates.slice(first, first + batchMax)
      try {
        await forward.proposeAsLeader(encodeCommand({ type: 'coordinates.update', updates: batch }))
      } catch (error) {
        // Agents send their coordinates again while the catalog is wrong.
        io.log('debug', 'consul', `writing ${batch.length} coordinates: ${(error as Error).message}`)
        return
      }
    }
  }

  #datacenterCoordinates(): DatacenterCoordinates[] {
    const { wan, datacenter } = this.#options
    const byDatacenter = new Map<string, NodeCoordinate[]>([[datacenter, []]])
    for (const member of wan?.members() ?? []) {
      const { dc = '' } = member.tags
      if (member.status === 'left' || dc === '') continue
      const coordinate = wan?.coordinateOf(member.name)
      const listed = byDatacenter.get(dc) ?? []
      byDatacenter.set(dc, listed)
      if (coordinate !== undefined) listed.push({ node: nodeOf(member, dc), segment: '', coordinate })
    }
    const names = [...byDatacenter.keys()].sort()
    return names.map((name) => ({ datacenter: name, coordinates: byDatacenter.get(name) ?? [] }))
  }
}

/** Members of the WAN pool are named `node.datacenter`. */
function nodeOf({ name }: Member, datacenter: string): NodeName {
  return name.endsWith(`.${datacenter}`) ? name.slice(0, -datacenter.length - 1) : name
}
