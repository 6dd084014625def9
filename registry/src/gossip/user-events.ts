/**
 * The user events of one pool, as in Serf. Each event is broadcast a limited number of times, and state exchanges carry
 * it to members that missed all of those. Each member reports it once.
 *
 * Events are ordered by Lamport time: the time of an event is above that of every event that its sender knew. Events
 * whose senders did not know of each other's may have the same time, and arrive in any order.
 *
 * A member remembers the events of the last `window` times, and reports none of them twice. Older events are dropped
 * when they arrive. All memory is bounded, whatever others send.
 */
import { BadRequest, Refused } from '../errors.ts'
import type { UserEvent } from '../model.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import { type Digest, emptyDigest, hashOf, xorDigests } from './digest.ts'
import { encodeMessage } from './message.ts'
import { lamportMax, type UserEventState, unfitEventReason } from './user-event-codec.ts'

/** Serf's event buffer in Consul: 512 Lamport times. */
const window = 512
/** The most events remembered (at most 1 MB). Several may have the same time, so there can be more than `window`. */
const rememberedMax = 1_024
/** Limits broadcasts when events are fired faster than gossip spreads them. State exchanges still carry the dropped ones. */
const queuedMax = 512

/** The events of one Lamport time. */
interface Moment {
  ltime: number
  events: UserEvent[]
}

export class UserEvents {
  readonly #broadcasts = new BroadcastQueue(queuedMax)
  /** The events of time t are in slot t % window. */
  readonly #moments: (Moment | undefined)[] = new Array(window)
  #remembered = 0
  /** The time of the next event fired here. */
  #clock = 1
  /** Events before this time were dropped early, because there were too many. */
  #forgottenBefore = 0
  /** Another member has sent us the events from before we joined. */
  #hasJoined: boolean

  /** @param introduced whether this member takes part already, and reports the events of the first state that it gets */
  constructor(introduced = false) {
    this.#hasJoined = introduced
  }

  get clock(): number {
    return this.#clock
  }

  /** The number of events that wait to be sent. */
  get queued(): number {
    return this.#broadcasts.size
  }

  /** @throws BadRequest when it cannot be gossiped; Refused when the clock has reached its end, which takes a forged event */
  fire(fired: Omit<UserEvent, 'ltime'>): UserEvent {
    const event = { ...fired, ltime: this.#clock }
    const unfit = unfitEventReason(event)
    if (unfit !== undefined) throw new BadRequest(`cannot fire the event: ${unfit}`)
    if (event.ltime > lamportMax)
      throw new Refused('the user event counter has reached its maximum; restart all agents')
    this.hear(event)
    return event
  }

  /** Too old for us to know whether it was reported. */
  isTooOld({ ltime }: UserEvent): boolean {
    return ltime < this.#oldest
  }

  /** Returns true when the event is new and should be reported. */
  hear(event: UserEvent): boolean {
    if (!this.#remember(event)) return false
    this.#broadcasts.queue(`${event.ltime} ${event.id}`, encodeMessage({ type: 'userEvent', event }))
    return true
  }

  /** Returns encoded events of at most `room` bytes, and counts them as sent once. */
  take(room: number, limit: number): Uint8Array[] {
    return this.#broadcasts.take(room, limit)
  }

  /** The events for a state exchange, ordered by time. */
  state(): UserEventState {
    const moments = this.#moments.filter((moment) => moment !== undefined && moment.ltime >= this.#oldest)
    const sorted = (moments as Moment[]).sort((a, b) => a.ltime - b.ltime)
    return { clock: this.#clock, events: sorted.flatMap(({ events }) => events) }
  }

  /** The digest of what `state` returns. */
  digest(): Digest {
    let digest = emptyDigest
    for (const moment of this.#moments) {
      if (moment === undefined || moment.ltime < this.#oldest) continue
      for (const { id } of moment.events) digest = xorDigests(digest, hashOf([moment.ltime, id]))
    }
    return digest
  }

  /**
   * Merges another member's events. A member that has just joined remembers the earlier events but reports none: they
   * were not meant for it, and a restarted process has reported them before.
   *
   * @param stranger the sender belongs to a pool that we were not part of
   * @returns the events to report, ordered by time
   */
  merge({ clock, events }: UserEventState, stranger: boolean): UserEvent[] {
    const before = stranger || !this.#hasJoined
    this.#hasJoined = true
    this.#clock = Math.max(this.#clock, clock)
    const reported: UserEvent[] = []
    for (const event of [...events].sort((a, b) => a.ltime - b.ltime)) {
      if (before) this.#remember(event)
      else if (this.hear(event)) reported.push(event)
    }
    return reported
  }

  get #oldest(): number {
    return Math.max(this.#forgottenBefore, this.#clock - window)
  }

  /** Returns false when the event is known, or too old. */
  #remember(event: UserEvent): boolean {
    const { ltime, id } = event
    this.#clock = Math.max(this.#clock, ltime + 1)
    if (ltime < this.#oldest) return false
    const slot = ltime % window
    const there = this.#moments[slot]
    if (there?.ltime === ltime) {
      if (there.events.some((known) => known.id === id)) return false
      there.events.push(event)
    } else {
      this.#remembered -= there?.events.length ?? 0
      this.#moments[slot] = { ltime, events: [event] }
    }
    this.#remembered++
    while (this.#remembered > rememberedMax) this.#forgetOldest()
    return true
  }

  #forgetOldest(): void {
    let oldest: Moment | undefined
    for (const moment of this.#moments) {
      if (moment !== undefined && (oldest === undefined || moment.ltime < oldest.ltime)) oldest = moment
    }
    if (oldest === undefined) return
    this.#moments[oldest.ltime % window] = undefined
    this.#remembered -= oldest.events.length
    this.#forgottenBefore = Math.max(this.#forgottenBefore, oldest.ltime + 1)
  }
}
