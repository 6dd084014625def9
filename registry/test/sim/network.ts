/**
 * A network in memory. Datagrams are lost, repeated, late and out of order. Frames keep their order on a connection. A
 * connection breaks when its ends are cut off, when a node crashes, and at random. Frames on the way are then lost, and
 * the sender may not learn of it. Links are cut in one direction at a time.
 *
 * When only a process ends, its host closes its connections and refuses new ones, which `onDisconnect` reports. A host that is
 * down reports nothing. `reject` makes a running node look like an ended process.
 */
import { addressText } from '../../src/io/address.ts'
import type { Channel, DisconnectReceiver, Network, Reply } from '../../src/io/io.ts'
import type { Random } from '../../src/io/random.ts'
import type { Address, Millis } from '../../src/model.ts'

export interface NetworkFaults {
  /** The loss of datagrams. Frames break their connection with a hundredth of this probability. */
  loss: number
  duplicate: number
  delayMin: Millis
  delayMax: Millis
  /** The probability that a datagram or a frame takes up to `tailMax` instead. */
  tail: number
  tailMax: Millis
}

export const calm: NetworkFaults = { loss: 0, duplicate: 0, delayMin: 0.2, delayMax: 2, tail: 0, tailMax: 0 }

type FrameReceiver = (bytes: Uint8Array, reply: Reply) => void
type DatagramReceiver = (bytes: Uint8Array) => void
type LostReceiver = (to: Address, reason: Error) => void

/** The key of an address, computed once. */
interface Route {
  text: string
  /** The key of the connection to it. */
  key: string
}

interface Station {
  node: string
  routes: Map<Channel, WeakMap<Address, Route>>
  /** Counts the starts of the node. Connections from before the last start are broken. */
  life: number
  alive: boolean
  isHostUp: boolean
  frames: Map<Channel, FrameReceiver>
  datagrams: Map<Channel, DatagramReceiver>
  lost: Map<Channel, LostReceiver>
  disconnected: Map<Channel, DisconnectReceiver>
}

interface Connection {
  channel: Channel
  address: Address
  from: string
  to: string
  fromLife: number
  toLife: number
  /** The arrival of the last frame in each direction: the next one does not overtake it. */
  readyAt: { there: Millis; back: Millis }
  broken: boolean
}

export interface Wires {
  now(): Millis
  at(time: Millis, run: () => void): void
  random: Random
}

export class SimulatedNetwork {
  faults: NetworkFaults = calm
  /** An additional delay from one node to another. */
  way: (from: string, to: string) => Millis = () => 0
  delivered = 0
  lost = 0

  readonly #wires: Wires
  readonly #stations = new Map<string, Station>()
  readonly #owners = new Map<string, string>()
  readonly #connections = new Map<string, Connection>()
  readonly #cuts = new Set<string>()
  readonly #rejections = new Set<string>()
  readonly #clogs = new Map<string, Millis>()
  /** Whether the frames of a node on a channel find no connection, as behind a firewall. */
  isBlocked: (from: string, channel: Channel) => boolean = () => false
  /** Called for every frame that a node sends, even if it is lost. */
  onFrameSent: ((bytes: Uint8Array) => void) | undefined

  constructor(wires: Wires) {
    this.#wires = wires
  }

  /** The network for one run of a node. `addresses`: where it listens. */
  open(node: string, addresses: Partial<Record<Channel, Address>>): Network {
    const life = (this.#stations.get(node)?.life ?? 0) + 1
    const station: Station = {
      node,
      life,
      alive: true,
      isHostUp: true,
      routes: new Map(),
      frames: new Map(),
      datagrams: new Map(),
      lost: new Map(),
      disconnected: new Map(),
    }
    this.#stations.set(node, station)
    // The node may have moved, and left nothing at its old address.
    for (const [address, owner] of this.#owners) if (owner === node) this.#owners.delete(address)
    for (const [channel, address] of Object.entries(addresses)) {
      this.#owners.set(`${channel} ${addressText(address)}`, node)
    }
    return {
      datagram: (channel, to, bytes) => this.#datagram(station, channel, to, bytes),
      frame: (channel, to, bytes, onFailed) => this.#frame(station, channel, to, bytes, onFailed),
      onDatagram: (channel, receive) => station.datagrams.set(channel, receive),
      onFrame: (channel, receive) => station.frames.set(channel, receive),
      onLost: (channel, lost) => station.lost.set(channel, lost),
      onDisconnect: (channel, disconnected) => station.disconnected.set(channel, disconnected),
    }
  }

  /** The node is gone: messages to it are lost, and its connections break. */
  close(node: string, isHostUp = false): void {
    const station = this.#stations.get(node)
    if (station !== undefined) Object.assign(station, { alive: false, isHostUp })
    for (const connection of this.#connections.values()) {
      if (connection.to === node && isHostUp) this.#reset(connection)
      else if (connection.from === node || connection.to === node) this.#break(connection)
    }
  }

  /** A firewall resets and refuses the connections that `from` makes to `to`, until `heal`. `to` notices nothing. */
  reject(from: string, to: string): void {
    this.#rejections.add(`${from} ${to}`)
    for (const connection of this.#connections.values()) {
      if (connection.from === from && connection.to === to) this.#reset(connection)
    }
  }

  cut(from: string, to: string): void {
    this.#cuts.add(`${from} ${to}`)
  }

  /** Cuts all links between different groups, in both directions. `rejects`: a firewall also refuses their connections. */
  partition(groups: readonly (readonly string[])[], rejects = false): void {
    for (const one of groups) {
      for (const b of groups.filter((other) => other !== one).flat()) {
        for (const a of one) {
          this.cut(a, b)
          if (rejects) this.reject(a, b)
        }
      }
    }
  }

  /** Holds back everything on this link until `until`; then it arrives at once. */
  clog(from: string, to: string, until: Millis): void {
    this.#clogs.set(`${from} ${to}`, until)
  }

  heal(): void {
    this.#cuts.clear()
    this.#rejections.clear()
    this.#clogs.clear()
  }

  breakConnections(chance: number): void {
    for (const connection of this.#connections.values()) {
      if (this.#wires.random.chance(chance)) this.#break(connection)
    }
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(`${from} ${to}`)
  }

  #arrival(from: string, to: string): Millis {
    const at = this.#wires.now() + this.#delay() + this.way(from, to)
    return this.#clogs.size === 0 ? at : Math.max(at, this.#clogs.get(`${from} ${to}`) ?? 0)
  }

  #delay(): Millis {
    const { random } = this.#wires
    const { delayMin, delayMax, tail, tailMax } = this.faults
    if (tail > 0 && random.chance(tail)) return delayMin + random.fraction() * tailMax
    return delayMin + random.fraction() * (delayMax - delayMin)
  }

  #datagram(from: Station, channel: Channel, to: Address, bytes: Uint8Array): void {
    const { random } = this.#wires
    const owner = this.#owners.get(`${channel} ${addressText(to)}`)
    if (!this.#isCurrent(from) || owner === undefined) return
    const copies = random.chance(this.faults.loss) ? 0 : random.chance(this.faults.duplicate) ? 2 : 1
    if (copies === 0) this.lost++
    // The sender may reuse its buffer.
    const copy = copyOf(bytes)
    for (let sent = 0; sent < copies; sent++) {
      this.#wires.at(this.#arrival(from.node, owner), () => {
        const station = this.#stations.get(owner)
        if (this.isCut(from.node, owner) || station === undefined || !station.alive) {
          this.lost++
          return
        }
        this.delivered++
        station.datagrams.get(channel)?.(copy)
      })
    }
  }

  #frame(from: Station, channel: Channel, to: Address, bytes: Uint8Array, onFailed?: (reason: Error) => void): void {
    if (!this.#isCurrent(from)) return
    this.onFrameSent?.(bytes)
    const { random } = this.#wires
    const { text, key } = this.#route(from, channel, to)
    const owner = this.#owners.get(text)
    const target = owner === undefined ? undefined : this.#stations.get(owner)
    const fail = (reason: string, code?: string) => {
      this.lost++
      if (onFailed === undefined) return
      const error = Object.assign(new Error(reason), code === undefined ? {} : { code })
      this.#wires.at(this.#wires.now() + this.#delay(), () => {
        if (this.#isCurrent(from)) onFailed(error)
      })
    }
    const isRejected = this.#rejections.size > 0 && this.#rejections.has(`${from.node} ${owner}`)
    if (owner === undefined || target === undefined || !target.alive || isRejected) {
      if (target?.isHostUp)
        this.#reportDisconnect({ from: from.node, to: target.node, channel, address: to }, 'refused')
      fail(`no connection to ${addressText(to)}: refused`, 'ECONNREFUSED')
      return
    }
    if (this.isCut(from.node, owner) || this.isCut(owner, from.node) || this.isBlocked(from.node, channel)) {
      fail(`i/o timeout: cannot connect to ${addressText(to)}`, 'ETIMEDOUT')
      return
    }
    let connection = this.#connections.get(key)
    const isCurrent = (one: Connection) => !one.broken && one.fromLife === from.life && one.toLife === target.life
    if (connection !== undefined && !isCurrent(connection)) {
      this.#connections.delete(key)
      // The sender notices the break when it loses this frame.
      if (random.chance(0.5)) {
        fail(`the connection to ${addressText(to)} was lost`)
        return
      }
      connection = undefined
    }
    if (connection === undefined) {
      connection = {
        channel,
        address: to,
        from: from.node,
        to: owner,
        fromLife: from.life,
        toLife: target.life,
        readyAt: { there: 0, back: 0 },
        broken: false,
      }
      this.#connections.set(key, connection)
    }
    if (random.chance(this.faults.loss / 100)) this.#break(connection)
    this.#carry(connection, 'there', channel, copyOf(bytes), fail)
  }

  #carry(
    connection: Connection,
    way: 'there' | 'back',
    channel: Channel,
    bytes: Uint8Array,
    fail: (reason: string) => void,
  ): void {
    const { random } = this.#wires
    const [from, to] = way === 'there' ? [connection.from, connection.to] : [connection.to, connection.from]
    const at = Math.max(this.#arrival(from, to), connection.readyAt[way])
    connection.readyAt[way] = at
    this.#wires.at(at, () => {
      const station = this.#stations.get(to)
      const life = way === 'there' ? connection.toLife : connection.fromLife
      if (
        connection.broken ||
        this.isCut(from, to) ||
        station === undefined ||
        !station.alive ||
        station.life !== life
      ) {
        this.#break(connection)
        // The sender learns of it at random, because the kernel had accepted the bytes.
        if (random.chance(0.5)) fail('the connection was lost')
        else this.lost++
        return
      }
      this.delivered++
      const reply: Reply = (answer) => {
        if (connection.broken) return
        this.#carry(connection, way === 'there' ? 'back' : 'there', channel, copyOf(answer), () => {})
      }
      if (bytes.length > 0) station.frames.get(channel)?.(bytes, reply)
    })
  }

  #reset(connection: Connection): void {
    if (!connection.broken) this.#reportDisconnect(connection, 'closed')
    this.#break(connection)
  }

  /** A close takes one way to arrive, and a refusal a round trip. Only a firewall's answer passes a cut link. */
  #reportDisconnect(
    { from, to, channel, address }: Pick<Connection, 'from' | 'to' | 'channel' | 'address'>,
    kind: 'closed' | 'refused',
  ): void {
    const station = this.#stations.get(from)
    const disconnected = station?.disconnected.get(channel)
    if (station === undefined || disconnected === undefined) return
    if ((this.isCut(from, to) || this.isCut(to, from)) && !this.#rejections.has(`${from} ${to}`)) return
    const delay = (this.faults.delayMax + this.way(to, from)) * (kind === 'closed' ? 1 : 2)
    this.#wires.at(this.#wires.now() + delay, () => {
      if (this.#isCurrent(station)) disconnected(address, kind)
    })
  }

  /** The other end may learn of it or not: a machine that is gone sends nothing. Not while it is cut off. */
  #break(connection: Connection): void {
    if (connection.broken) return
    connection.broken = true
    const { random } = this.#wires
    if (random.chance(0.3)) return
    const { from, to, fromLife, channel, address } = connection
    this.#wires.at(this.#arrival(to, from), () => {
      const station = this.#stations.get(from)
      if (station === undefined || station.life !== fromLife || !this.#isCurrent(station) || this.isCut(to, from))
        return
      station.lost.get(channel)?.(address, new Error('the connection was lost'))
    })
  }

  #route(from: Station, channel: Channel, to: Address): Route {
    let routes = from.routes.get(channel)
    if (routes === undefined) {
      routes = new WeakMap()
      from.routes.set(channel, routes)
    }
    let route = routes.get(to)
    if (route === undefined) {
      const text = `${channel} ${addressText(to)}`
      route = { text, key: `${from.node} ${text}` }
      routes.set(to, route)
    }
    return route
  }

  #isCurrent(station: Station): boolean {
    return station.alive && this.#stations.get(station.node) === station
  }
}

/** A buffer of its own, as a socket returns it. */
function copyOf(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafe(bytes.length)
  copy.set(bytes)
  return copy
}
