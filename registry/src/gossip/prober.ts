/**
 * The failure detector: probe rounds (SWIM §3.1, §4.3) with Lifeguard's local health (LHA-Probe), and the pings on
 * behalf of other members. `Gossip` decides what a failed probe means.
 *
 * A probe begins with a direct ping. Without an answer after probeTimeout follow: requests to a few other members to
 * ping the target; a ping over a connection, because some networks lose all datagrams, and so does stale connection
 * tracking; and the direct ping again, twice in each further probeTimeout, which helps most where
 * datagrams are lost at random. Without any answer by the end of the interval the probe has failed. An ack is matched
 * by its sequence number and the name of the member, never by its source address.
 */
import type { Random } from '../io/random.ts'
import type { Address, Member, Millis } from '../model.ts'
import type { Awareness } from './awareness.ts'
import type { GossipConfig } from './config.ts'
import { isLive, type MemberEntry, type Members } from './members.ts'
import type { Message } from './message.ts'
import type { SourcePorts } from './source-ports.ts'

/** A message to send. `about`: if this member is not alive for us, news of that goes along, so that it can refute. */
export interface OutgoingMessage {
  via: 'datagram' | 'frame'
  to: Address
  message: Message
  about?: string
  /** A repeated ping. */
  isRepeat?: boolean
}

/** The outcome of a probe. */
type ProbeResult =
  | { type: 'failed'; name: string; incarnation: number }
  /**
   * Several probes in a row were answered only over a connection, or only through others: datagrams are lost on the
   * way, and leave from another port now. `again`: the last change of port did not help.
   */
  | { type: 'datagramsLost'; name: string; port: number; through: 'connections' | 'others'; again: boolean }
  /** Datagrams reach the member again. */
  | { type: 'reachedByDatagram'; name: string }

interface Probe {
  name: string
  incarnation: number
  address: Address
  sequence: number
  indirectAt: Millis
  deadline: Millis
  /** Ping requests and the ping over a connection have been sent. */
  indirect: boolean
  /** The sequence number of repeated pings. It differs from the first, so that a late answer to that one is told apart. */
  repeatSequence: number | undefined
  repeatAt: Millis
  /** The members asked to ping that have not sent a nack. */
  silent: Set<string>
  asked: number
  /** An ack came over the connection; one by datagram may still follow. */
  isAckedByFrame: boolean
}

/** A ping on behalf of the member at `to`. */
interface Relay {
  target: string
  to: Address
  sequence: number
  nackAt: Millis
  nacked: boolean
  until: Millis
}

/** Datagrams count as lost after this many probes in a row were answered only over the connection. */
const framesOnlyMin = 3
/** Datagrams count as lost after this many probes in a row answered only through others. At 20 % loss, one in three is. */
const detoursMin = 10
/** The most pings pending for other members: a misconfigured or hostile member would make us flood others. */
const relaysMax = 1_000

export class Prober {
  readonly #config: GossipConfig
  readonly #members: Members
  readonly #awareness: Awareness
  readonly #random: Random
  readonly #sourcePorts: SourcePorts
  #order: string[] = []
  /** The members that are still to be probed in this round. */
  readonly #unprobed = new Set<string>()
  #next = 0
  #nextRound: Millis
  #probe: Probe | undefined
  readonly #relays = new Map<number, Relay>()
  /** The number of probes in a row, per member, that were answered over the connection only. */
  readonly #frameOnlyStreaks = new Map<string, number>()
  /** The number of probes in a row, per member, without a direct answer by datagram. */
  readonly #detourStreaks = new Map<string, number>()
  /** The members that answered by datagram again since the last tick. */
  #reachableAgain: string[] = []
  #sequence: number

  constructor(
    options: { config: GossipConfig; members: Members; awareness: Awareness; random: Random; sourcePorts: SourcePorts },
    now: Millis,
  ) {
    this.#config = options.config
    this.#members = options.members
    this.#awareness = options.awareness
    this.#random = options.random
    this.#sourcePorts = options.sourcePorts
    // The random start keeps late acks from before a restart from matching. The random phase keeps members that started
    // together from probing in step.
    this.#sequence = options.random.word()
    this.#nextRound = now + options.random.between(0, options.config.probeInterval)
  }

  /** A tick before this time does nothing. */
  get dueAt(): Millis {
    const isBusy = this.#probe?.indirect === true || this.#relays.size > 0 || this.#reachableAgain.length > 0
    return isBusy ? Number.NEGATIVE_INFINITY : (this.#probe?.indirectAt ?? this.#nextRound)
  }

  nextSequence(): number {
    this.#sequence = (this.#sequence + 1) >>> 0
    return this.#sequence
  }

  /** Inserts a new member at a random position: the time until its first probe is bounded, and short on average (§4.3). */
  addMember(name: string): void {
    if (this.#unprobed.has(name)) return
    const position = this.#random.between(0, this.#order.length)
    this.#order.splice(position, 0, name)
    if (position < this.#next) this.#next++
    else this.#unprobed.add(name)
  }

  probeNext(name: string): void {
    this.#order.splice(this.#next, 0, name)
  }

  /** @param self our name and address, for the pings */
  tick(self: { name: string; address: Address }, now: Millis): { send: OutgoingMessage[]; results: ProbeResult[] } {
    const send: OutgoingMessage[] = []
    const results: ProbeResult[] = this.#reachableAgain.map((name) => ({ type: 'reachedByDatagram', name }))
    this.#reachableAgain = []
    this.#tickRelays(self.name, now, send)
    const probe = this.#probe
    if (probe !== undefined && now >= probe.deadline) {
      this.#probe = undefined
      results.push(...this.#concludeProbe(probe, now))
    } else if (probe !== undefined && !probe.indirect && now >= probe.indirectAt) {
      this.#probeIndirectly(probe, self, send)
      this.#repeatPing(probe, self, now, send)
    } else if (probe?.repeatSequence !== undefined && now >= probe.repeatAt) {
      this.#repeatPing(probe, self, now, send)
    }
    if (this.#probe === undefined && now >= this.#nextRound) results.push(...this.#beginProbe(self, now, send))
    return { send, results }
  }

  /** Handles another member's request to ping. Returns the ping. */
  relay(
    request: Message & { type: 'pingRequest' },
    self: { name: string; address: Address },
    now: Millis,
  ): OutgoingMessage | undefined {
    if (this.#relays.size >= relaysMax) return undefined
    const sequence = this.nextSequence()
    // The nack must arrive before the requester's interval ends, including ticks and travel time. Lifeguard sends it at
    // 80 % of the timeout; with ticks of a fifth of it, that becomes 60 %.
    const timeout = Math.min(this.#config.probeTimeout, this.#config.probeInterval - this.#config.probeTimeout)
    this.#relays.set(sequence, {
      target: request.target,
      to: request.address,
      sequence: request.sequence,
      nackAt: now + 0.6 * timeout,
      nacked: false,
      until: now + this.#config.probeInterval,
    })
    return {
      via: 'datagram',
      to: request.targetAddress,
      message: { type: 'ping', sequence, target: request.target, from: self.name, address: self.address },
      about: request.target,
    }
  }

  /**
   * @param viaFrame the ack came over a connection
   * @param isStraight the ack certainly came from the member itself
   * @returns the ack to pass on, if the ping was made on behalf of another member
   */
  onAck(sequence: number, from: string, viaFrame: boolean, isStraight: boolean): OutgoingMessage | undefined {
    const probe = this.#probe
    if (probe !== undefined && (probe.sequence === sequence || probe.repeatSequence === sequence)) {
      if (probe.name !== from) return undefined
      // An ack over a connection before we pinged over one: our datagram arrived, and the other side is of a release that
      // answers so after a loss.
      if (viaFrame && probe.indirect) {
        // The probe goes on until its deadline, to find out whether datagrams get through as well.
        probe.isAckedByFrame = true
        return undefined
      }
      this.#probe = undefined
      this.#frameOnlyStreaks.delete(from)
      if (!probe.indirect || isStraight || sequence === probe.repeatSequence) {
        this.#detourStreaks.delete(from)
        if (this.#sourcePorts.onArrival(probe.address)) this.#reachableAgain.push(from)
      } else this.#countDetour(from)
      this.#awareness.change(-1)
      return undefined
    }
    const relay = this.#relays.get(sequence)
    if (relay === undefined || relay.target !== from) return undefined
    this.#relays.delete(sequence)
    return { via: 'datagram', to: relay.to, message: { type: 'ack', sequence: relay.sequence, from } }
  }

  onNack(sequence: number, from: string): void {
    if (this.#probe?.sequence === sequence) this.#probe.silent.delete(from)
  }

  #beginProbe(self: { name: string; address: Address }, now: Millis, send: OutgoingMessage[]): ProbeResult[] {
    this.#pingFailedMember(self, send)
    const target = this.#nextTarget(self.name)
    this.#nextRound = now + this.#awareness.scale(this.#config.probeInterval)
    if (target === undefined) {
      // Without other members there is nothing to be slow at.
      this.#awareness.change(-1)
      return []
    }
    const isAstray = (this.#detourStreaks.get(target.name) ?? 0) >= detoursMin
    const results = isAstray ? this.#changePort(target, 'others', now) : []
    const sequence = this.nextSequence()
    this.#probe = {
      name: target.name,
      incarnation: target.incarnation,
      address: target.address,
      sequence,
      // Not scaled by health: waiting longer does not bring a lost datagram back. The time is better spent on the other
      // ways.
      indirectAt: now + this.#config.probeTimeout,
      deadline: this.#nextRound,
      indirect: false,
      repeatSequence: undefined,
      repeatAt: 0,
      silent: new Set(),
      asked: 0,
      isAckedByFrame: false,
    }
    const message: Message = { type: 'ping', sequence, target: target.name, from: self.name, address: self.address }
    send.push({ via: 'datagram', to: target.address, message, about: target.name })
    return results
  }

  /**
   * Pings a failed member and tells it that it counts as failed. If it is reachable again it refutes that in its
   * answer, so a healed partition merges within seconds. The probability keeps the pool's total at about one such ping
   * per failed member and interval. Members that no datagram reaches are left to the less frequent reconnects over
   * connections.
   */
  #pingFailedMember(self: { name: string; address: Address }, send: OutgoingMessage[]): void {
    if (!this.#random.chance(this.#members.count('failed') / this.#members.live)) return
    const [target] = this.#members.pick(1, ({ standing }) => standing === 'failed', this.#random)
    if (target === undefined) return
    const { name: from, address } = self
    const message: Message = { type: 'ping', sequence: this.nextSequence(), target: target.name, from, address }
    send.push({ via: 'datagram', to: target.address, message, about: target.name })
  }

  /** Round robin over a shuffled list: each member is probed once per round, so the detection time is bounded (SWIM §4.3). */
  #nextTarget(self: string) {
    for (let wrapped = 0; wrapped < 2; wrapped++) {
      while (this.#next < this.#order.length) {
        const name = this.#order[this.#next++] as string
        this.#unprobed.delete(name)
        const entry = this.#members.entry(name)
        if (entry !== undefined && isLive(entry) && entry.member.name !== self) return entry.member
      }
      const names: string[] = []
      for (const entry of this.#members.entries()) {
        if (isLive(entry) && entry.member.name !== self) names.push(entry.member.name)
      }
      this.#order = this.#random.shuffle(names)
      for (const name of names) this.#unprobed.add(name)
      this.#next = 0
    }
    return undefined
  }

  #probeIndirectly(probe: Probe, self: { name: string; address: Address }, send: OutgoingMessage[]): void {
    probe.indirect = true
    const { sequence, name: target, address: targetAddress } = probe
    const able = ({ member, standing }: MemberEntry) => {
      return standing === 'alive' && member.name !== self.name && member.name !== target
    }
    for (const other of this.#members.pick(this.#config.indirectProbes, able, this.#random)) {
      probe.silent.add(other.name)
      probe.asked++
      const { name: from, address } = self
      const message: Message = { type: 'pingRequest', sequence, target, targetAddress, from, address }
      send.push({ via: 'datagram', to: other.address, message })
    }
    const message: Message = { type: 'ping', sequence, target, from: self.name, address: self.address }
    send.push({ via: 'frame', to: targetAddress, message, about: target })
  }

  #repeatPing(probe: Probe, self: { name: string; address: Address }, now: Millis, send: OutgoingMessage[]): void {
    probe.repeatSequence ??= this.nextSequence()
    probe.repeatAt = now + this.#config.probeTimeout / 2
    const { name: target, address: to, repeatSequence: sequence } = probe
    const message: Message = { type: 'ping', sequence, target, from: self.name, address: self.address }
    send.push({ via: 'datagram', to, message, about: target, isRepeat: true })
  }

  #concludeProbe(probe: Probe, now: Millis): ProbeResult[] {
    if (probe.isAckedByFrame) {
      this.#awareness.change(-1)
      const times = (this.#frameOnlyStreaks.get(probe.name) ?? 0) + 1
      this.#frameOnlyStreaks.set(probe.name, times)
      this.#countDetour(probe.name)
      return times < framesOnlyMin ? [] : this.#changePort(probe, 'connections', now)
    }
    this.#frameOnlyStreaks.delete(probe.name)
    this.#detourStreaks.delete(probe.name)
    // Lifeguard: healthy members that we asked send a nack. Their silence means that our own messages do not get
    // through. With no member to ask, a failed probe lowers our health a little.
    this.#awareness.change(probe.asked > 0 ? probe.silent.size : 1)
    return [{ type: 'failed', name: probe.name, incarnation: probe.incarnation }]
  }

  #countDetour(name: string): void {
    this.#detourStreaks.set(name, (this.#detourStreaks.get(name) ?? 0) + 1)
  }

  #changePort(
    { name, address }: Pick<Member, 'name' | 'address'>,
    through: 'connections' | 'others',
    now: Millis,
  ): ProbeResult[] {
    const change = this.#sourcePorts.onLoss(address, now)
    if (change === undefined) return []
    return [{ type: 'datagramsLost', name, port: address.port, through, again: change === 'again' }]
  }

  #tickRelays(self: string, now: Millis, send: OutgoingMessage[]): void {
    for (const [sequence, relay] of this.#relays) {
      if (now >= relay.until) this.#relays.delete(sequence)
      else if (!relay.nacked && now >= relay.nackAt) {
        relay.nacked = true
        const message: Message = { type: 'nack', sequence: relay.sequence, from: self }
        send.push({ via: 'datagram', to: relay.to, message })
      }
    }
  }
}
