/**
 * State exchanges: two members send each other their whole tables over a connection (memberlist's push/pull). This
 * happens when a member joins, periodically to repair what gossip lost, and to find out whether failed members are
 * back. This file decides when to exchange and with which member, whether to let the other side in, and what an answer
 * or a timeout means.
 *
 * `now` is the internal time of `Gossip`, which stands still during stalls.
 */
import { addressText } from '../io/address.ts'
import type { Random } from '../io/random.ts'
import { codeText, truncateKeepingCode } from '../lib/message-codes.ts'
import type { Address, Millis } from '../model.ts'
import { type GossipConfig, pushPullScaled } from './config.ts'
import { type Digest, xorDigests } from './digest.ts'
import type { EventQueue } from './event-queue.ts'
import { textLengthMax } from './fields.ts'
import { isLive, sameAddress } from './members.ts'
import type { Arrival, Membership } from './membership.ts'
import { encodeMessage, type Message, packet, type StateRecord } from './message.ts'
import type { Outbox } from './outbox.ts'
import { type Exchange, type ExchangePurpose, PendingExchanges, stateFrames } from './pending-exchanges.ts'
import type { Prober } from './prober.ts'
import type { UserEvents } from './user-events.ts'

type State = Message & { type: 'state' }

/** When a member returns, about this many others ask it for its state. */
const reunionExchanges = 3

interface StateExchangeOptions {
  config: GossipConfig
  random: Random
  membership: Membership
  userEvents: UserEvents
  prober: Prober
  events: EventQueue
  outbox: Outbox
  /** Returns the reason to keep a member out. */
  refusalReason(name: string, tags: Record<string, string>): string | undefined
  tableRefusalReason(records: readonly StateRecord[]): string | undefined
}

export class StateExchange {
  readonly #config: GossipConfig
  readonly #random: Random
  readonly #membership: Membership
  readonly #userEvents: UserEvents
  readonly #prober: Prober
  readonly #events: EventQueue
  readonly #outbox: Outbox
  readonly #refusalReason: StateExchangeOptions['refusalReason']
  readonly #tableRefusalReason: StateExchangeOptions['tableRefusalReason']
  readonly #exchanges = new PendingExchanges()
  #nextPushPull: Millis
  #nextReconnect: Millis
  /** No other stranger is asked for its state before this time. */
  #nextMeeting: Millis
  /** No other returned member is asked for its state before this time. */
  #nextReunion: Millis

  constructor(parts: StateExchangeOptions, now: Millis) {
    this.#config = parts.config
    this.#random = parts.random
    this.#membership = parts.membership
    this.#userEvents = parts.userEvents
    this.#prober = parts.prober
    this.#events = parts.events
    this.#outbox = parts.outbox
    this.#refusalReason = parts.refusalReason
    this.#tableRefusalReason = parts.tableRefusalReason
    // Random phases keep members that started together from acting in step.
    this.#nextPushPull = now + this.#random.between(0, this.#pushPullInterval())
    this.#nextReconnect = now + this.#random.between(0, this.#config.reconnectInterval)
    this.#nextMeeting = now
    this.#nextReunion = now
  }

  /** Ends in one event `joined` or `joinFailed` with this attempt. */
  join(attempt: number, address: Address, now: Millis): void {
    this.#sendState({ type: 'join', attempt }, address, now)
  }

  /**
   * An unknown process pinged us by name, so it believes us to be a member. Most likely our process is new and replaced
   * an old one. We ask for the stranger's state, and so take part again even if our own attempts to join failed.
   */
  onStrangerPing(name: string, address: Address, now: Millis): void {
    if (now < this.#nextMeeting || this.#membership.members.entry(name) !== undefined) return
    this.#nextMeeting = now + this.#config.exchangeTimeout
    this.#sendDigest({ type: 'reconnect' }, address, now)
  }

  /** A member joined or returned: it will be probed. */
  onArrival(name: string, arrival: Arrival, now: Millis): void {
    this.#prober.addMember(name)
    // A returned member may come with its whole side of a healed partition. The members there know each other, so their
    // news may have expired before it could reach us: ask for the table. The probability keeps many members from asking
    // a single one at once; the interval keeps us from asking many.
    if (arrival !== 'returned' || now < this.#nextReunion) return
    const { members } = this.#membership
    const entry = members.entry(name)
    if (entry === undefined || !this.#random.chance(reunionExchanges / members.live)) return
    this.#nextReunion = now + this.#config.exchangeTimeout
    this.#sendState({ type: 'sync' }, entry.member.address, now)
  }

  /** Ends exchanges that timed out. */
  expire(now: Millis): void {
    for (const exchange of this.#exchanges.expire(now)) {
      this.#reportFailure(exchange, `no response within ${this.#config.exchangeTimeout / 1000} s`, now)
    }
  }

  /** The connection to that address was lost, or could not be made. */
  onUnreachable(address: Address, reason: string, now: Millis): void {
    for (const exchange of this.#exchanges.removeAllTo(address)) this.#reportFailure(exchange, reason, now)
  }

  /** Starts the exchanges that are due. */
  tick(now: Millis): void {
    this.#tickPushPull(now)
    this.#tickReconnect(now)
  }

  receiveState(state: State, replyTo: unknown, now: Millis): void {
    if (state.reply && this.#exchanges.get(state.sequence) === undefined) return
    const reason = this.#stateRefusalReason(state, now)
    if (reason !== undefined) {
      this.#refuse(state, reason, replyTo, now)
      return
    }
    if (state.userEvents !== undefined) {
      // An unknown member that answers belongs to a pool that existed before we joined it.
      const stranger = state.reply && this.#membership.members.entry(state.from) === undefined
      for (const event of this.#userEvents.merge(state.userEvents, stranger)) {
        this.#events.push({ type: 'userEvent', event })
      }
    }
    for (const record of state.records) {
      // Always 'joined': an exchange because of a return is already going on.
      if (this.#membership.mergeRecord(record, state.from, now) !== undefined)
        this.onArrival(record.name, 'joined', now)
      if (state.reply && this.#isRival(record)) this.#exchanges.setRival(state.sequence, record.address)
    }
    if (state.more) return
    if (!state.reply) {
      // Only after merging: a member that we took for failed has refuted that by now, and the other side sees it at
      // once.
      for (const bytes of this.#stateFrames(state.sequence, true, now)) this.#outbox.answer(replyTo, bytes)
      return
    }
    const exchange = this.#exchanges.remove(state.sequence)
    if (exchange?.purpose.type === 'claim') this.#reportJoined(exchange.purpose.attempt, exchange.purpose.via)
    if (exchange?.purpose.type !== 'join') return
    const { attempt } = exchange.purpose
    if (exchange.rival === undefined) this.#reportJoined(attempt, exchange.address)
    else this.#sendState({ type: 'claim', attempt, via: exchange.address }, exchange.rival, now)
  }

  receiveDigest(message: Message & { type: 'digest' }, replyTo: unknown, now: Millis): void {
    const { sequence, reply, digest: theirs } = message
    if (!reply) {
      this.#outbox.answer(replyTo, this.#digestFrame(sequence, true))
      return
    }
    const exchange = this.#exchanges.get(sequence)
    if (exchange?.purpose.type !== 'sync' && exchange?.purpose.type !== 'reconnect') return
    const ours = this.#digest
    if (ours[0] === theirs[0] && ours[1] === theirs[1]) this.#exchanges.remove(sequence)
    else for (const bytes of this.#stateFrames(sequence, false, now)) this.#outbox.frame(exchange.address, bytes)
  }

  /** The other side does not let us in. */
  onRefusal({ sequence, reason }: Message & { type: 'refusal' }, now: Millis): void {
    const exchange = this.#exchanges.remove(sequence)
    if (exchange !== undefined) this.#reportFailure(exchange, reason, now, true)
  }

  #tickPushPull(now: Millis): void {
    if (now < this.#nextPushPull) return
    this.#nextPushPull = now + this.#pushPullInterval()
    const [partner] = this.#membership.pick(1, (entry) => entry.standing === 'alive')
    if (partner === undefined) return
    // Nearly always both tables are equal, and comparing the digests is enough.
    this.#sendDigest({ type: 'sync' }, partner.address, now)
  }

  /** Lets healed partitions merge, as in Serf. The probability keeps a large pool from flooding its few failed members. */
  #tickReconnect(now: Millis): void {
    if (now < this.#nextReconnect) return
    this.#nextReconnect = now + this.#config.reconnectInterval
    const { members } = this.#membership
    if (!this.#random.chance(members.count('failed') / members.live)) return
    const [target] = this.#membership.pick(1, (entry) => entry.standing === 'failed')
    if (target !== undefined) this.#sendDigest({ type: 'reconnect' }, target.address, now)
  }

  #pushPullInterval(): Millis {
    return pushPullScaled(this.#config.pushPullInterval, this.#membership.members.live)
  }

  /**
   * Sends only a digest first. At an address of a failed member, or one that a stranger gave us, any program may be
   * listening: it gets a few bytes, and the table only when it answers like a member.
   */
  #sendDigest(purpose: ExchangePurpose, address: Address, now: Millis): void {
    this.#outbox.frame(address, this.#digestFrame(this.#beginExchange(purpose, address, now), false))
  }

  #sendState(purpose: ExchangePurpose, address: Address, now: Millis): void {
    const sequence = this.#beginExchange(purpose, address, now)
    for (const bytes of this.#stateFrames(sequence, false, now)) this.#outbox.frame(address, bytes)
  }

  /** Returns the sequence number of the exchange. */
  #beginExchange(purpose: ExchangePurpose, address: Address, now: Millis): number {
    const sequence = this.#prober.nextSequence()
    this.#exchanges.add(sequence, { purpose, address, until: now + this.#config.exchangeTimeout })
    return sequence
  }

  #reportJoined(attempt: number, address: Address): void {
    this.#events.push({ type: 'joined', attempt, address, members: this.#membership.members.live })
  }

  /** @param refused the other side answered and does not let us in */
  #reportFailure({ purpose, address }: Exchange, reason: string, now: Millis, refused = false): void {
    const said = refused ? ({ reason, refused } as const) : { reason }
    if (purpose.type === 'join') {
      this.#events.push({ type: 'joinFailed', attempt: purpose.attempt, address, ...said })
    } else if (purpose.type === 'claim') {
      // No answer: the other process with our name is dead, or will have to claim the name itself. The name is ours
      // once the others have noticed.
      if (!refused) this.#reportJoined(purpose.attempt, purpose.via)
      else this.#events.push({ type: 'joinFailed', attempt: purpose.attempt, address: purpose.via, ...said })
    } else if (purpose.type === 'sync') {
      this.#events.warn(`state exchange with ${addressText(address)} failed: ${reason}`, now)
    }
    // A failed reconnect is not reported: the member is known to have failed.
  }

  /** The reason to refuse this state; undefined: accept it. The first record is the sender's own. */
  #stateRefusalReason(state: State, now: Millis): string | undefined {
    const [first] = state.records
    if (first?.name !== state.from) return undefined
    if (first.name === this.#own.name) return this.#nameTakenReason(first, now)
    return (
      this.#refusalReason(first.name, first.tags) ??
      this.#tableRefusalReason(state.records) ??
      (state.reply ? undefined : this.#duplicateIdReason(first))
    )
  }

  /**
   * The reason to keep out a second process with our name; undefined: the sender is this process. In Serf the pool
   * votes and the loser goes silent; here the second process is refused before it takes part.
   */
  #nameTakenReason({ name, incarnation, address, tags }: StateRecord, now: Millis): string | undefined {
    if (sameAddress(address, this.#own.address)) return undefined
    // This also reports the conflict, with both addresses, in our own log.
    this.#membership.applyUpdate({ type: 'alive', name, incarnation, address, tags }, now)
    const here = addressText(this.#own.address)
    return tags.id === this.#own.tags.id
      ? `the running agent "${name}" at ${here} has the same node id; check for a copied data directory ${codeText('same-node-id')}`
      : `the name "${name}" is taken: ${here} has it; give ${addressText(address)} a unique name with -node ${codeText('name-taken', here)}`
  }

  /**
   * The reason to keep out a member with another member's node id. Ids are generated once and kept on disk, so one of
   * the two runs on a copied data directory, and as servers they would vote under one id. At the same address it is the
   * same agent with a new name.
   */
  #duplicateIdReason({ name, address, tags }: StateRecord): string | undefined {
    const { id = '' } = tags
    if (id === '') return undefined
    for (const entry of this.#membership.members.entries()) {
      const { member } = entry
      if (!isLive(entry) || member.tags.id !== id || member.name === name || sameAddress(member.address, address))
        continue
      return `"${name}" has the node id of "${member.name}" at ${addressText(member.address)}, which lives in this cluster; check for a copied data directory ${codeText('duplicate-node-id', addressText(member.address))}`
    }
    return undefined
  }

  /** Whether this record shows another live process with our name. */
  #isRival({ name, standing, address }: StateRecord): boolean {
    const live = standing === 'alive' || standing === 'suspect'
    return name === this.#own.name && live && !sameAddress(address, this.#own.address)
  }

  #refuse(state: State, reason: string, replyTo: unknown, now: Millis): void {
    if (state.reply) {
      const exchange = this.#exchanges.remove(state.sequence)
      if (exchange !== undefined) this.#reportFailure(exchange, reason, now, true)
      return
    }
    this.#events.warn(`rejected ${state.from}: ${reason}`, now)
    const text = truncateKeepingCode(reason, textLengthMax)
    const refusal: Message = { type: 'refusal', sequence: state.sequence, reason: text }
    this.#outbox.answer(replyTo, packet([encodeMessage(refusal)]))
  }

  get #own() {
    return this.#membership.own.member
  }

  /** The digest of everything that a state message contains. */
  get #digest(): Digest {
    return xorDigests(this.#membership.members.digest, this.#userEvents.digest())
  }

  #digestFrame(sequence: number, reply: boolean): Uint8Array {
    return packet([encodeMessage({ type: 'digest', sequence, reply, from: this.#own.name, digest: this.#digest })])
  }

  #stateFrames(sequence: number, reply: boolean, now: Millis): Uint8Array[] {
    const { own, members } = this.#membership
    const accuser = (name: string) => this.#membership.accuser(name)
    return stateFrames(own, members.entries(), accuser, this.#userEvents.state(), { sequence, reply }, now)
  }
}
