/**
 * Membership of one pool by gossip. SWIM (Das, Gupta, Motivala 2002) finds out which members are alive, Lifeguard
 * (arXiv:1707.00788) avoids false alarms caused by slow members, and Serf's additions distinguish leaving from failing,
 * retry failed members so that a healed partition merges by itself, and describe members by tags. `membership.ts`
 * explains the protocol.
 *
 * No I/O in here: inputs are method calls, and `ready` returns what to send and what happened. Members are identified
 * by name and reached at the address that they advertise. The source address of a packet means nothing (published
 * ports, NAT).
 *
 * Time: `tick` should be called every 100 ms from `dueAt` on. A gap as long as a probe interval is a stall of this process. The
 * internal clock (`#now`) does not count it, so that no timeout expires before the answers that wait in the sockets are
 * handled; and the stall counts against our local health.
 */
import { BadRequest, Refused } from '../errors.ts'
import type { Random } from '../io/random.ts'
import type { Address, Coordinate, Member, Millis, UserEvent } from '../model.ts'
import { Awareness } from './awareness.ts'
import { type GossipConfig, transmitLimit } from './config.ts'
import { Departure } from './departure.ts'
import { DuplicateFilter } from './duplicate-filter.ts'
import { EventQueue, type GossipEvent } from './event-queue.ts'
import { type Isolation, IsolationDetector } from './isolation.ts'
import { isLive, type MemberEntry, sameAddress, sameTags } from './members.ts'
import { Membership } from './membership.ts'
import {
  type DecoderCaches,
  datagramRoom,
  decodePacket,
  encodeMessage,
  Malformed,
  type MemberUpdate,
  type Message,
  packet,
  type StateRecord,
  unfitReason,
} from './message.ts'
import { type Datagram, type Frame, Outbox } from './outbox.ts'
import { isLater, PendingForceLeaves } from './pending-force-leaves.ts'
import { type OutgoingMessage, Prober } from './prober.ts'
import { SourcePorts } from './source-ports.ts'
import { StateExchange } from './state-exchange.ts'
import { StringPool } from './string-pool.ts'
import { UserEvents } from './user-events.ts'
import { Vivaldi } from './vivaldi.ts'

export type { GossipConfig } from './config.ts'
export { lanConfig, localConfig, wanConfig } from './config.ts'
export type { GossipEvent, NameClaim } from './event-queue.ts'

export interface GossipOptions {
  /** The member's name, unique in the pool. */
  name: string
  /** The address that we advertise to others. */
  address: Address
  /** The tag `id` tells processes with the same name apart. */
  tags: Record<string, string>
  config: GossipConfig
  random: Random
  /** The first incarnation. Any value will do: we overrule old news about ourselves as soon as we hear it. Default 1. */
  incarnation?: number
  /** Returns the reason to keep a member out, for example that it belongs to another datacenter. */
  refusalReason?(name: string, tags: Record<string, string>): string | undefined
  /** Returns the reason not to merge this table of another member, for example that its pool contradicts ours. */
  tableRefusalReason?(records: readonly StateRecord[]): string | undefined
  /** Members to start with, without events; used by simulations that begin with a large pool. */
  initialMembers?: readonly MemberEntry[]
  /** A string pool that the members of one simulation share. */
  strings?: StringPool
}

interface GossipReady {
  /** Call `pingSent` when a datagram with a `ping` leaves. */
  datagrams: Datagram[]
  frames: Frame[]
  events: GossipEvent[]
}

const reapInterval: Millis = 60_000
/** A tick may be late by this much without counting as a stall, however short the probe interval. */
const stallMin: Millis = 250
/** A tick is due this long before the gap since the last one would stop the internal clock: it comes within 100 ms, or late. */
const stallMargin: Millis = 175

export class Gossip {
  readonly #config: GossipConfig
  readonly #name: string
  readonly #events = new EventQueue()
  readonly #duplicates = new DuplicateFilter()
  readonly #caches: DecoderCaches
  readonly #awareness: Awareness
  readonly #membership: Membership
  readonly #prober: Prober
  readonly #states: StateExchange
  readonly #outbox = new Outbox()
  readonly #isolation = new IsolationDetector()
  readonly #sourcePorts = new SourcePorts()
  readonly #vivaldi: Vivaldi
  /** The probe whose round trip is being measured, in external time. */
  #measuredPing: { sequence: number; name: string; at: Millis } | undefined
  readonly #userEvents: UserEvents
  readonly #forceLeaves = new PendingForceLeaves()
  /** The sequence number of the last ping before `watchAcks`. */
  #acksAfter: number | undefined
  #departure: Departure | undefined
  #hasLeft = false
  /** The latest time given by the caller, and the internal time, which stands still during stalls. */
  #externalNow: Millis
  #now: Millis
  #lastTick: Millis | undefined
  #nextGossip: Millis
  #nextReap: Millis

  /** @throws BadRequest when name, address or tags cannot be gossiped (empty, control characters, too long) */
  constructor(options: GossipOptions, now: Millis) {
    const { name, address, tags, config, random, incarnation = 1, initialMembers = [] } = options
    const unfit = unfitReason(name, address, tags)
    if (unfit !== undefined) throw new BadRequest(`cannot start gossip: ${unfit}`)
    this.#config = config
    this.#caches = {
      strings: options.strings ?? new StringPool(),
      isDuplicate: (bytes, begin, end) => this.#duplicates.testAndAdd(bytes, begin, end, this.#now),
    }
    this.#name = name
    this.#externalNow = now
    this.#now = now
    const awareness = new Awareness(config.awarenessMax)
    this.#awareness = awareness
    const refusalReason = (other: string, itsTags: Record<string, string>) => options.refusalReason?.(other, itsTags)
    const shared = { config, awareness, events: this.#events, random, refusalReason, duplicates: this.#duplicates }
    this.#membership = new Membership({ name, address, tags, incarnation }, shared, now)
    this.#userEvents = new UserEvents(initialMembers.length > 0)
    for (const entry of initialMembers) if (entry.member.name !== name) this.#membership.members.put(entry)
    const { members } = this.#membership
    this.#prober = new Prober({ config, members, awareness, random, sourcePorts: this.#sourcePorts }, now)
    this.#vivaldi = new Vivaldi(random)
    // A random phase keeps members that started together from acting in step.
    this.#nextGossip = now + random.between(0, config.gossipInterval)
    this.#nextReap = now + reapInterval
    const rooms = { membership: this.#membership, userEvents: this.#userEvents, prober: this.#prober }
    const tableRefusalReason = (records: readonly StateRecord[]) => options.tableRefusalReason?.(records)
    this.#states = new StateExchange({ ...shared, ...rooms, tableRefusalReason, outbox: this.#outbox }, now)
  }

  get self(): Member {
    return this.#membership.own.member
  }

  /** All members but the reaped ones, this one included, by name. The objects are replaced by later changes, never modified. */
  members(): Member[] {
    return this.#membership.members.list().slice()
  }

  get(name: string): Member | undefined {
    const entry = this.#membership.members.entry(name)
    return entry === undefined || entry.standing === 'pruned' ? undefined : entry.member
  }

  /** Whether the member was removed on purpose, and not only forgotten after a long absence. */
  isPruned(name: string): boolean {
    return this.#membership.members.entry(name)?.standing === 'pruned'
  }

  /** Probes of this member were answered over connections or through others, and no datagram has reached it since. */
  losesDatagrams({ address }: Pick<Member, 'address'>): boolean {
    return this.#sourcePorts.isLossy(address)
  }

  /** Members whose name another live process asked for within the last minute, with the address of that one. */
  nameConflicts(): { member: Member; other: Address }[] {
    return this.#membership.nameConflicts()
  }

  /** Lifeguard's local health score: 0 is healthy, awarenessMax - 1 the worst. */
  get health(): number {
    return this.#awareness.score
  }

  /** The number of broadcasts that wait to be sent, user events included. */
  get queuedBroadcasts(): number {
    return this.#membership.queued + this.#userEvents.queued
  }

  /** The number of user events that wait to be sent. */
  get queuedUserEvents(): number {
    return this.#userEvents.queued
  }

  /** Details of this member's isolation; undefined while it reaches some other member. */
  isolation(): Isolation | undefined {
    return this.#isolation.isolation(
      this.members().filter(({ name }) => name !== this.#name),
      this.#now,
    )
  }

  /** Our network coordinate, computed from the round trips of probes. */
  get coordinate(): Coordinate {
    return this.#vivaldi.own
  }

  /** The latest coordinate that a member reported, or our own; undefined when the member never answered a probe of ours. */
  coordinateOf(name: string): Coordinate | undefined {
    return name === this.#name ? this.coordinate : this.#vivaldi.of(name)
  }

  /** The datagram with this ping has left: its round trip begins now, not with the tick that created it. */
  pingSent(ping: number, now: Millis): void {
    if (this.#measuredPing?.sequence === ping) this.#measuredPing.at = now
  }

  /** This process stood still for `gap`: lowers our local health for a while. `tick` detects most stalls by itself. */
  stall(gap: Millis): void {
    this.#awareness.change(Math.max(1, Math.floor(gap / Math.max(this.#config.probeInterval, stallMin))))
  }

  /** Exchanges states with the member at this address. Ends in one event `joined` or `joinFailed` with this attempt. */
  join(attempt: number, address: Address, now: Millis): void {
    this.#advance(now)
    if (this.#departure !== undefined) {
      this.#events.push({ type: 'joinFailed', attempt, address, reason: 'this member has left the pool' })
      return
    }
    this.#states.join(attempt, address, this.#now)
  }

  /**
   * Tells the pool that we leave. The event `left` follows; after it this object cannot join again, but a new process
   * may take the name at any time. Pings are still answered, so the process may end at any time.
   */
  leave(now: Millis): void {
    this.#advance(now)
    if (this.#departure !== undefined) return
    const { name: from, address } = this.self
    const update = this.#membership.leave(this.#now)
    const departure = new Departure(this.#now + this.#config.probeInterval, this.#now + this.#config.leaveTimeout)
    this.#departure = departure
    for (const witness of this.#membership.pick(this.#config.gossipNodes, isLive)) {
      // Sent over a connection, with a ping behind it: the ack proves that the news arrived.
      const sequence = this.#prober.nextSequence()
      departure.addWitness(sequence, witness)
      const ping: Message = { type: 'ping', sequence, target: witness.name, from, address }
      this.#outbox.frame(witness.address, packet([encodeMessage(update), encodeMessage(ping)]))
    }
    this.#tickDeparture()
  }

  /** Adds a member that was known before a restart as failed, unless it is known. Any news that it sends itself overrules this. */
  addFailed({ name, address, tags }: Pick<Member, 'name' | 'address' | 'tags'>, now: Millis): void {
    this.#advance(now)
    if (this.#membership.members.entry(name) !== undefined) return
    const record = { standing: 'failed', name, address, tags, incarnation: 0, from: '', age: 0 } as const
    this.#membership.mergeRecord(record, this.#name, this.#now)
  }

  /** Changes our tags; others see an `update`. @throws BadRequest when the tags do not fit a packet */
  setTags(tags: Record<string, string>, now: Millis): void {
    this.#advance(now)
    const { name, address, tags: old } = this.self
    const unfit = unfitReason(name, address, tags)
    if (unfit !== undefined) throw new BadRequest(`cannot change tags: ${unfit}`)
    if (this.#departure === undefined && !sameTags(old, tags)) this.#membership.setTags(tags)
  }

  /**
   * Makes a suspect or failed member count as left; with `prune` all members forget it, also when it had left before. A
   * member that is in fact alive overrules this. One that counts as alive is pinged first: if it answers it stays a
   * member (event `stays`), otherwise it has left as soon as it is suspected. Returns false for an unknown name.
   */
  forceLeave(name: string, prune: boolean, now: Millis): boolean {
    this.#advance(now)
    const entry = this.#membership.members.entry(name)
    if (entry === undefined || entry.standing === 'pruned') return false
    if (name === this.#name) this.#events.push({ type: 'stays', name })
    else if (entry.standing === 'alive') {
      this.#forceLeaves.add(name, { after: this.#prober.nextSequence(), prune })
      this.#prober.probeNext(name)
      this.ping(entry.member)
    } else this.#completeForceLeave(entry.member, prune)
    return true
  }

  /** While `isOn`, each answer to a ping that is sent after this call causes an event `ack`. */
  watchAcks(isOn: boolean): void {
    this.#acksAfter = isOn ? this.#prober.nextSequence() : undefined
  }

  /** Sends a ping besides those of the prober. A missing answer has no effect on the member's status. */
  ping({ name: target, address: to }: Member, via: OutgoingMessage['via'] = 'datagram'): void {
    const { name: from, address } = this.self
    const message: Message = { type: 'ping', sequence: this.#prober.nextSequence(), target, from, address }
    this.#send({ via, to, message, about: target })
  }

  /**
   * Sends a user event to the pool: one event `userEvent` on each present member, here at once.
   * @returns it with its Lamport time. @throws BadRequest when it cannot be gossiped; Refused after leaving
   */
  fire(event: Omit<UserEvent, 'ltime'>, now: Millis): UserEvent {
    this.#advance(now)
    if (this.#departure !== undefined) throw new Refused('this member has left the pool')
    const fired = this.#userEvents.fire(event)
    this.#events.push({ type: 'userEvent', event: fired })
    return fired
  }

  /** The Lamport time of the next user event. */
  get eventClock(): number {
    return this.#userEvents.clock
  }

  /** Ticks before this time may be left out: they would only begin, or give up, an exchange of states a little earlier. */
  get dueAt(): Millis {
    const { members } = this.#membership
    const hasListeners = members.live + members.count('failed') > 1
    const isSpreading = hasListeners && this.queuedBroadcasts > 0
    if (isSpreading || members.count('suspect') > 0 || this.#departure !== undefined) return Number.NEGATIVE_INFINITY
    const pauseEnd = (this.#lastTick ?? this.#externalNow) + Math.max(this.#config.probeTimeout, stallMin) - stallMargin
    return hasListeners ? Math.min(pauseEnd, this.#prober.dueAt + this.#externalNow - this.#now) : pauseEnd
  }

  /** Handles everything that is due: timeouts, probes, gossip, state exchanges. */
  tick(now: Millis): void {
    // The first tick may be late because the start reads disks: that is no stall.
    const gap = now - (this.#lastTick ?? now)
    this.#lastTick = Math.max(now, this.#lastTick ?? now)
    if (gap > Math.max(this.#config.probeInterval, stallMin)) this.stall(gap)
    this.#advance(now)
    this.#states.expire(this.#now)
    this.#tickDeparture()
    this.#tickSuspicions()
    if (this.#departure === undefined) {
      this.#tickProber()
      this.#states.tick(this.#now)
    }
    for (const { name, prune } of this.#forceLeaves.takeDue((name) => this.get(name))) {
      const member = this.get(name)
      if (member !== undefined) this.#completeForceLeave(member, prune)
    }
    this.#tickGossip()
    this.#events.tick(this.#now)
    if (this.#now >= this.#nextReap) {
      this.#nextReap = this.#now + reapInterval
      this.#membership.reap(this.#now)
      this.#vivaldi.forget((name) => this.get(name) === undefined)
    }
  }

  /**
   * Handles a datagram, or, with `replyTo`, a frame that can be answered. Never throws: malformed input becomes a
   * warning.
   */
  receive(bytes: Uint8Array, now: Millis, replyTo?: unknown): void {
    this.#advance(now)
    let messages: Message[]
    try {
      messages = decodePacket(bytes, this.#caches)
    } catch (error) {
      if (!(error instanceof Malformed)) throw error
      // None of its messages was applied, so none may count as seen.
      this.#duplicates.clear()
      this.#events.warn(`dropped a ${replyTo === undefined ? 'datagram' : 'frame'}: ${error.message}`, this.#now)
      return
    }
    for (const message of messages) this.#receive(message, replyTo)
  }

  /** A frame to that address was lost, or no connection was possible. `reason` goes into `joinFailed`. */
  frameFailed(to: Address, now: Millis, reason = 'could not connect'): void {
    this.#advance(now)
    this.#states.onUnreachable(to, reason, this.#now)
    this.#departure?.onUnreachable(to)
    this.#isolation.onUnreachable(to, reason)
    this.#tickDeparture()
  }

  /** The messages to send and the events since the last call. */
  ready(): GossipReady {
    return { ...this.#outbox.drain(), events: this.#events.drain() }
  }

  #advance(now: Millis): void {
    const passed = Math.max(0, now - this.#externalNow)
    this.#externalNow += passed
    this.#now += Math.min(passed, Math.max(this.#config.probeTimeout, stallMin))
    // The answer may have waited for us during the stall, so its round trip is unknown.
    if (passed > this.#config.probeTimeout) this.#measuredPing = undefined
  }

  #receive(message: Message, replyTo: unknown): void {
    switch (message.type) {
      case 'ping':
        this.#isolation.onPing(this.#now)
        this.#onPing(message, replyTo)
        break
      case 'pingRequest':
        // Relay only for members: a stranger could have us send pings, and answers, to any address.
        if (this.#knows(message.from, message.address)) {
          this.#send(this.#prober.relay(message, this.self, this.#now))
        }
        break
      case 'ack':
        this.#isolation.onAnswer()
        if (message.coordinate !== undefined && replyTo === undefined) this.#measure(message, message.coordinate)
        if (this.#acksAfter !== undefined && isLater(message.sequence, this.#acksAfter)) {
          this.#events.push({ type: 'ack', name: message.from })
        }
        if (this.#forceLeaves.onAck(message.from, message.sequence)) {
          this.#events.push({ type: 'stays', name: message.from })
        }
        if (this.#departure?.onAck(message.sequence)) this.#tickDeparture()
        else {
          // Only direct acks carry a coordinate.
          const isStraight = message.coordinate !== undefined
          this.#send(this.#prober.onAck(message.sequence, message.from, replyTo !== undefined, isStraight))
        }
        break
      case 'nack':
        this.#isolation.onAnswer()
        this.#prober.onNack(message.sequence, message.from)
        break
      case 'alive':
      case 'suspect':
      case 'failed':
      case 'left':
      case 'pruned':
        this.#applyUpdate(message)
        break
      case 'state':
        // Accept states only from frames: a forged datagram must not make us send the whole table to a victim.
        if (replyTo !== undefined) this.#states.receiveState(message, replyTo, this.#now)
        break
      case 'digest':
        if (replyTo !== undefined) this.#states.receiveDigest(message, replyTo, this.#now)
        break
      case 'refusal':
        this.#states.onRefusal(message, this.#now)
        break
      case 'userEvent':
        if (this.#userEvents.isTooOld(message.event)) {
          this.#events.warn('dropped a user event that is too old', this.#now)
        } else if (this.#userEvents.hear(message.event)) this.#events.push(message)
        break
      default:
        message satisfies never
    }
  }

  #onPing(ping: Message & { type: 'ping' }, replyTo: unknown): void {
    // The ping is for a member that used this address before us: an answer would keep a dead member alive.
    if (ping.target !== this.#name) return
    const ack: Message = { type: 'ack', sequence: ping.sequence, from: this.#name }
    if (replyTo !== undefined) {
      const bytes = packet([...this.#membership.buddyUpdate(ping.from), encodeMessage(ack)])
      this.#outbox.answer(replyTo, bytes)
    } else if (this.#knows(ping.from, ping.address)) {
      const message: Message = { ...ack, coordinate: this.coordinate }
      this.#send({ via: 'datagram', to: ping.address, message, about: ping.from })
    } else {
      // Strangers get a bare ack, so that a forged ping cannot make us flood its victim.
      this.#sendDatagram(ping.address, packet([encodeMessage(ack)]))
    }
    if (this.#departure === undefined) this.#states.onStrangerPing(ping.from, ping.address, this.#now)
  }

  #knows(name: string, address: Address): boolean {
    const known = this.#membership.members.entry(name)
    return known !== undefined && sameAddress(known.member.address, address)
  }

  #applyUpdate(update: MemberUpdate): void {
    const arrival = this.#membership.applyUpdate(update, this.#now)
    if (arrival !== undefined) this.#states.onArrival(update.name, arrival, this.#now)
  }

  #tickProber(): void {
    const { send, results } = this.#prober.tick(this.self, this.#now)
    for (const result of results) {
      if (result.type === 'failed') {
        const { name, incarnation } = result
        this.#isolation.onProbeFailed(name, this.#now)
        this.#membership.applyUpdate({ type: 'suspect', name, incarnation, from: this.#name }, this.#now)
      } else if (result.type === 'reachedByDatagram') {
        this.#events.push({ type: 'reachable', name: result.name })
      } else {
        const { name, port, through, again } = result
        const reached = through === 'others' ? 'through other agents, but not directly' : 'over TCP, but not'
        const remedy = again
          ? `changing the source port did not help, so check that firewalls and published ports allow UDP port ${port} in both directions`
          : 'switching to a new source port, because a restart may have left a stale connection tracking entry on that host'
        this.#events.warn(`${name} is reachable ${reached} over UDP; ${remedy}`, this.#now)
      }
    }
    for (const outgoing of send) {
      const { message, via } = outgoing
      if (message.type !== 'ping' || via !== 'datagram' || outgoing.isRepeat) {
        this.#send(outgoing)
        continue
      }
      // The last of them is the probe: measure its round trip.
      this.#measuredPing = { sequence: message.sequence, name: message.target, at: this.#externalNow }
      this.#send(outgoing, message.sequence)
    }
  }

  /** Only direct datagrams count, as in Serf: other answers may have taken any detour. */
  #measure({ sequence, from }: { sequence: number; from: string }, there: Coordinate): void {
    const measured = this.#measuredPing
    if (measured?.sequence !== sequence || measured.name !== from) return
    this.#measuredPing = undefined
    this.#vivaldi.observe(from, there, this.#externalNow - measured.at)
  }

  #tickSuspicions(): void {
    const { joined, ask } = this.#membership.tick(this.#now)
    for (const name of joined) this.#states.onArrival(name, 'joined', this.#now)
    for (const member of ask) this.ping(member)
  }

  #completeForceLeave({ name, incarnation }: Member, prune: boolean): void {
    this.#applyUpdate({ type: prune ? 'pruned' : 'left', name, incarnation, from: this.#name })
  }

  #tickGossip(): void {
    if (this.#now < this.#nextGossip) return
    this.#nextGossip = this.#now + this.#config.gossipInterval
    if (this.queuedBroadcasts === 0) return
    // Recently failed members are included: if they are alive, they hear that they failed, and refute it.
    const since = this.#now - this.#config.gossipToFailed
    const listens = (entry: MemberEntry) => isLive(entry) || (entry.standing === 'failed' && entry.since > since)
    for (const { address } of this.#membership.pick(this.#config.gossipNodes, listens)) {
      const update = this.#takeUpdates(datagramRoom)
      if (update.length > 0) this.#sendDatagram(address, packet(update))
    }
  }

  #tickDeparture(): void {
    if (this.#hasLeft || this.#departure === undefined || !this.#departure.isOver(this.#now)) return
    this.#hasLeft = true
    this.#membership.completeLeave()
  }

  /**
   * A datagram takes as many broadcasts along as fit; a frame only news about its receiver. An address that we know
   * only from another member's request gets the bare message: a forged request must not make us flood its victim.
   */
  #send(outgoing: OutgoingMessage | undefined, ping?: number): void {
    if (outgoing === undefined) return
    const { via, to, message, about } = outgoing
    const hearsay = about !== undefined && !this.#knows(about, to)
    // Bad news goes before the ping: the answer to the ping then brings the refutation along.
    const parts = [
      ...(about === undefined || hearsay ? [] : this.#membership.buddyUpdate(about)),
      encodeMessage(message),
    ]
    if (via === 'frame') {
      this.#outbox.frame(to, packet(parts))
      return
    }
    if (hearsay) {
      this.#sendDatagram(to, packet(parts), ping)
      return
    }
    let room = datagramRoom
    for (const part of parts) room -= part.length
    this.#sendDatagram(to, packet([...parts, ...this.#takeUpdates(room)]), ping)
  }

  #sendDatagram(to: Address, bytes: Uint8Array, ping?: number): void {
    this.#outbox.datagram(to, bytes, this.#sourcePorts.portFor(to), ping)
  }

  /** User events get the room that member news leaves, so that a flood of them cannot delay the news of a failure. */
  #takeUpdates(room: number): Uint8Array[] {
    const update = this.#membership.takeUpdates(room)
    if (this.#userEvents.queued === 0) return update
    const left = update.reduce((rest, { length }) => rest - length, room)
    const limit = transmitLimit(this.#config.retransmitMult, this.#membership.members.live)
    return [...update, ...this.#userEvents.take(left, limit)]
  }
}
