/**
 * The member list of one gossip pool, and how news changes it: the part of SWIM that spreads what the failure detector
 * finds out.
 *
 * The problem. Every agent needs to know which other agents exist and which of them are alive. There is no central
 * server to ask, and the work for each agent must not grow with the number of agents.
 *
 * The idea. SWIM divides the problem. For failure detection, each member probes one other member per interval
 * (`prober.ts`). The result spreads like a rumour: as short messages that ride on the probes and their answers.
 * This file keeps the member table, judges the messages that arrive, and decides what to pass on.
 *
 * How it works.
 *
 * - A member that does not answer a probe has not failed yet. It becomes a suspect, and the suspicion spreads. The
 *   suspect hears of it and has some seconds to refute it; only then does it count as failed (`suspicion.ts`).
 * - Messages arrive late, repeatedly and in any order. So all news about a member carries its incarnation, a number
 *   that only the member itself raises. It refutes a suspicion by announcing that it is alive with a higher
 *   incarnation. At the same incarnation the worse news wins. `verdict` in `members.ts` is that rule, and `applyUpdate`
 *   applies it to everything that arrives.
 * - News that changed the table is queued and sent to a few members at a time, a number of times that grows with the
 *   logarithm of the pool's size. That reaches all members with high probability. Now and then two members compare
 *   their whole tables and repair what got lost (`state-exchange.ts`); those records arrive here in `mergeRecord`.
 *
 * What it promises. The tables of members that can reach each other become equal soon after the last change; at any
 * given moment they may differ. A member that is alive and reachable refutes every suspicion, and so stays in the pool.
 * Decisions that need agreement, such as writes, are made by Raft and not here.
 *
 * Further reading: Das, Gupta and Motivala, "SWIM" (2002), §4.1 on spreading news and §4.2 on suspicion; Lifeguard
 * (arXiv:1707.00788) on false alarms caused by slow members; docs/development/membership.md for our tests of each claim. Next:
 * `members.ts`, `prober.ts`, and `gossip.ts`, which puts the parts together.
 */
import { parseDuration } from '../formats/duration.ts'
import { addressText } from '../io/address.ts'
import type { Random } from '../io/random.ts'
import type { Address, Member, Millis } from '../model.ts'
import type { Awareness } from './awareness.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import { type GossipConfig, suspicionTimeout, transmitLimit } from './config.ts'
import type { DuplicateFilter } from './duplicate-filter.ts'
import type { EventQueue } from './event-queue.ts'
import { isNewer, overruling } from './incarnation.ts'
import { isLive, type MemberEntry, Members, sameAddress, sameTags, verdict } from './members.ts'
import { encodeMessage, type MemberUpdate, type Standing, type StateRecord } from './message.ts'
import { Suspicion } from './suspicion.ts'

/** joined: a member is new, or comes back after leaving. returned: it comes back after failing. */
export type Arrival = 'joined' | 'returned'

/** A claim on a name that another member still has expires after this long. */
const claimLifetime: Millis = 60_000
/** The most name conflicts remembered. Limits memory when a peer makes up ever new ones. */
const conflictsMax = 100

type AliveUpdate = MemberUpdate & { type: 'alive' }
type DownUpdate = Exclude<MemberUpdate, { type: 'alive' }>

export class Membership {
  readonly members = new Members()
  readonly #broadcasts = new BroadcastQueue()
  readonly #suspicions = new Map<string, Suspicion>()
  /** No suspicion needs attention before this time. */
  #nextDeadline: Millis = Number.POSITIVE_INFINITY
  /** Claims on names that are taken, in case that the present member turns out to be dead. */
  readonly #claims = new Map<string, { news: AliveUpdate; until: Millis }>()
  /** The name conflicts, by name and address of the claiming process. */
  readonly #conflicts = new Map<string, { name: string; other: Address; until: Millis }>()
  readonly #name: string
  readonly #config: GossipConfig
  readonly #awareness: Awareness
  readonly #events: EventQueue
  readonly #random: Random
  readonly #duplicates: DuplicateFilter
  readonly #refusalReason: (name: string, tags: Record<string, string>) => string | undefined
  #leaving = false

  constructor(
    self: { name: string; address: Address; tags: Record<string, string>; incarnation: number },
    options: {
      config: GossipConfig
      awareness: Awareness
      events: EventQueue
      random: Random
      duplicates: DuplicateFilter
      refusalReason: (name: string, tags: Record<string, string>) => string | undefined
    },
    now: Millis,
  ) {
    this.#name = self.name
    this.#config = options.config
    this.#awareness = options.awareness
    this.#events = options.events
    this.#random = options.random
    this.#duplicates = options.duplicates
    this.#refusalReason = options.refusalReason
    const { member } = this.members.set({ ...self, tags: { ...self.tags } }, 'alive', now)
    this.#events.push({ type: 'join', member })
    this.#broadcastSelf()
  }

  get own(): MemberEntry {
    return this.members.entry(this.#name) as MemberEntry
  }

  /** Up to `count` other members at random for which `wanted` returns true. */
  pick(count: number, wanted: (entry: MemberEntry) => boolean): Member[] {
    return this.members.pick(count, (entry) => wanted(entry) && entry.member.name !== this.#name, this.#random)
  }

  /** Members whose name another live process claimed within the last minute, with the address of that one. */
  nameConflicts(): { member: Member; other: Address }[] {
    return [...this.#conflicts.values()].flatMap(({ name, other }) => {
      const known = this.members.entry(name)
      return known === undefined ? [] : [{ member: known.member, other }]
    })
  }

  /** The member that first suspected this one, '' for none. */
  accuser(name: string): string {
    return this.#suspicions.get(name)?.accuser ?? ''
  }

  /** The number of broadcasts that wait to be sent. */
  get queued(): number {
    return this.#broadcasts.size
  }

  /** Returns encoded news of at most `room` bytes, and counts it as sent once. */
  takeUpdates(room: number): Uint8Array[] {
    return this.#broadcasts.take(room, transmitLimit(this.#config.retransmitMult, this.members.live))
  }

  /** Lifeguard's buddy system: every message to a member that is not alive for us tells it so first, so that it can refute. */
  buddyUpdate(name: string): Uint8Array[] {
    const entry = this.members.entry(name)
    if (entry === undefined || entry.standing === 'alive' || name === this.#name) return []
    const from = this.#suspicions.get(name)?.accuser ?? this.#name
    return [encodeMessage({ type: entry.standing, name, incarnation: entry.member.incarnation, from })]
  }

  setTags(tags: Record<string, string>): void {
    const { member, since } = this.own
    const incarnation = overruling(member.incarnation, member.incarnation) as number
    const own = this.members.set({ ...member, tags: { ...tags }, incarnation }, 'alive', since)
    this.#events.push({ type: 'update', member: own.member })
    this.#broadcastSelf()
  }

  /** Announces that we leave; from now on we refute nothing. Returns the news to send. */
  leave(now: Millis): MemberUpdate {
    const { member } = this.own
    this.#leaving = true
    const left = this.members.set(member, 'left', now, 'leaving')
    this.#events.push({ type: 'leave', member: left.member })
    const update: MemberUpdate = { type: 'left', name: this.#name, incarnation: member.incarnation, from: this.#name }
    this.#broadcast(update)
    return update
  }

  completeLeave(): void {
    this.members.set(this.own.member, 'left', this.own.since)
    this.#events.push({ type: 'left' })
  }

  /**
   * Ends the suspicions that were not refuted in time: those members have failed. `joined`: names that a waiting claim
   * took over at once. `ask`: members that are about to fail and should be pinged once more.
   */
  tick(now: Millis): { joined: string[]; ask: Member[] } {
    const joined: string[] = []
    const ask: Member[] = []
    if (now < this.#nextDeadline) return { joined, ask }
    this.#nextDeadline = Number.POSITIVE_INFINITY
    for (const [name, suspicion] of this.#suspicions) {
      const { member } = this.members.entry(name) as MemberEntry
      const due = suspicion.due(now)
      if (due === 'over') {
        const { incarnation } = member
        if (this.applyUpdate({ type: 'failed', name, incarnation, from: this.#name }, now) !== undefined)
          joined.push(name)
        continue
      }
      if (due === 'ask') ask.push(member)
      this.#nextDeadline = Math.min(this.#nextDeadline, suspicion.nextDueAt)
    }
    return { joined, ask }
  }

  /** Removes members that failed or left long ago. */
  reap(now: Millis): void {
    for (const recent of [this.#claims, this.#conflicts]) {
      for (const [key, { until }] of recent) if (now >= until) recent.delete(key)
    }
    for (const { member, standing, since } of [...this.members.entries()]) {
      if (standing === 'alive' || standing === 'suspect' || member.name === this.#name) continue
      if (now - since < this.#reapTimeout(standing, member.tags)) continue
      this.members.remove(member.name)
      this.#duplicates.clear()
      if (standing !== 'pruned') this.#events.push({ type: 'reap', member })
    }
  }

  /** Applies one piece of news from any source. Returns whether a member joined or returned by it. */
  applyUpdate(update: MemberUpdate, now: Millis): Arrival | undefined {
    if (update.name === this.#name) {
      this.#applyUpdateOfSelf(update, now)
      return undefined
    }
    if (update.type === 'alive') {
      const reason = this.#refusalReason(update.name, update.tags)
      if (reason !== undefined) {
        this.#events.warn(`ignored ${update.name} at ${addressText(update.address)}: ${reason}`, now)
        return undefined
      }
    }
    const known = this.members.entry(update.name)
    switch (verdict(known, update)) {
      case 'stale':
        // The same news may be valid next time, so the duplicate filter must not drop it.
        if (known === undefined || isNewer(update.incarnation, known.member.incarnation)) this.#duplicates.clear()
        if (known !== undefined) this.#correctStaleUpdate(known, update)
        return undefined
      case 'conflict':
        this.#duplicates.clear()
        if (update.type === 'alive' && known !== undefined) {
          this.#claims.set(update.name, { news: update, until: now + claimLifetime })
          this.#reportConflict(known.member, update, now)
        }
        return undefined
      case 'confirm':
        if (update.type === 'suspect') this.#confirmSuspicion(update)
        return undefined
      case 'take':
        if (known === undefined && this.#isFull(now)) return undefined
        if (update.type === 'alive') return this.#applyAlive(known, update, now)
        this.#applyDown(known as MemberEntry, update, now)
        return update.type === 'suspect' ? undefined : this.#releaseName(update.name, now)
    }
  }

  /** Applies one record of `from`'s table as news. Returns the same as `applyUpdate`. */
  mergeRecord(record: StateRecord, from: string, now: Millis): Arrival | undefined {
    const { standing, name, incarnation, address, tags } = record
    const known = this.members.entry(name)
    const alive: MemberUpdate = { type: 'alive', name, incarnation, address, tags }
    if (standing === 'alive') return this.applyUpdate(alive, now)
    if (standing === 'suspect') {
      const joined = this.applyUpdate(alive, now)
      this.applyUpdate({ type: 'suspect', name, incarnation, from: record.from === '' ? from : record.from }, now)
      return joined
    }
    if (known === undefined && name !== this.#name) {
      this.#addDeparted(record, now)
    } else if (standing === 'failed' && known !== undefined && isLive(known) && name !== this.#name) {
      // As in memberlist, a failure that we learn from a table is only a suspicion to us: if the member is alive, it
      // gets the time to refute.
      this.applyUpdate(alive, now)
      this.applyUpdate({ type: 'suspect', name, incarnation, from }, now)
    } else {
      return this.applyUpdate({ type: standing, name, incarnation, from }, now)
    }
    return undefined
  }

  /**
   * Adds a member that was gone before we knew it. Failed members are needed to retry them, and because the catalog may
   * still have them. Members that left are needed to correct a peer that missed the leave and reports them as failed.
   * Not in the last tenth of their time, because the others are about to forget them.
   */
  #addDeparted(record: StateRecord, now: Millis): void {
    if (record.age >= 0.9 * this.#reapTimeout(record.standing, record.tags) || this.#isFull(now)) return
    if (this.#refusalReason(record.name, record.tags) !== undefined) return
    const { member } = this.members.set(record, record.standing, now - record.age)
    if (record.standing === 'failed') this.#events.push({ type: 'failed', member })
  }

  #isFull(now: Millis): boolean {
    const { membersMax } = this.#config
    if (this.members.size < membersMax) return false
    this.#duplicates.clear()
    this.#events.warn(`reached the limit of ${membersMax} members; ignoring new members`, now)
    return true
  }

  #applyAlive(known: MemberEntry | undefined, update: AliveUpdate, now: Millis): Arrival | undefined {
    const { name, address, tags, incarnation } = update
    const since = known?.standing === 'alive' ? known.since : now
    const { member } = this.members.set({ name, address, tags, incarnation }, 'alive', since)
    this.#suspicions.delete(name)
    this.#broadcast(update)
    if (known === undefined || !isLive(known)) {
      this.#events.push({ type: 'join', member })
      return known?.standing === 'failed' ? 'returned' : 'joined'
    }
    if (known.standing === 'suspect') this.#events.push({ type: 'refuted', name, incarnation })
    if (!sameTags(known.member.tags, tags) || !sameAddress(known.member.address, address)) {
      this.#events.push({ type: 'update', member })
    }
    return undefined
  }

  /** A name is free again. A recent claim, most likely by the same process at a new address, now takes effect. */
  #releaseName(name: string, now: Millis): Arrival | undefined {
    const claim = this.#claims.get(name)
    this.#claims.delete(name)
    return claim !== undefined && now < claim.until ? this.applyUpdate(claim.news, now) : undefined
  }

  /** A peer that missed a leave would report the member as failed. Our broadcast has expired by then, so queue it again. */
  #correctStaleUpdate(known: MemberEntry, update: MemberUpdate): void {
    const { member, standing } = known
    const { name, address, incarnation, tags } = member
    if (isLive(known) && update.type === 'alive' && !sameTags(update.tags, tags) && !this.#broadcasts.has(name)) {
      // A new process replaced the old one, with a lower incarnation than the old one had. When it hears ours, it
      // overrules it.
      this.#broadcast({ type: 'alive', name, incarnation, address, tags })
    }
    if ((standing !== 'left' && standing !== 'pruned') || update.type === 'left' || update.type === 'pruned') return
    if (isNewer(update.incarnation, incarnation) || this.#broadcasts.has(name)) return
    this.#broadcast({ type: standing, name, incarnation, from: this.#name })
  }

  #applyDown(known: MemberEntry, update: DownUpdate, now: Millis): void {
    const again = known.standing === update.type
    const updated = { ...known.member, incarnation: update.incarnation }
    const { member } = this.members.set(updated, update.type, again ? known.since : now)
    this.#suspicions.delete(update.name)
    this.#broadcast(update)
    if (update.type === 'suspect') {
      this.#beginSuspicion(update, now)
      if (!again) this.#events.push({ type: 'suspect', name: update.name, from: update.from })
    } else if (update.type === 'failed') {
      if (!again) this.#events.push({ type: 'failed', member })
    } else {
      const gone = known.standing === 'left' || known.standing === 'pruned'
      if (!gone) this.#events.push({ type: 'leave', member })
      if (update.type === 'pruned' && !again) this.#events.push({ type: 'reap', member })
    }
  }

  #beginSuspicion(update: DownUpdate, now: Millis): void {
    const live = this.members.live
    const min = suspicionTimeout(this.#config, live)
    const max = min * this.#config.suspicionMaxTimeoutMult
    // Only members other than the suspect and its accuser can confirm. If there are too few of them, there is nothing
    // to wait for (memberlist).
    const wanted = this.#config.suspicionMult - 2
    const { probeInterval, probeTimeout } = this.#config
    const ask = { before: Math.min(3 * probeInterval, min), every: probeTimeout, atLeast: probeInterval }
    const options = { from: update.from, wanted: live - 2 >= wanted ? wanted : 0, min, max, ask }
    const suspicion = new Suspicion(options, now)
    this.#suspicions.set(update.name, suspicion)
    this.#nextDeadline = Math.min(this.#nextDeadline, suspicion.nextDueAt)
  }

  #confirmSuspicion(update: DownUpdate): void {
    const suspicion = this.#suspicions.get(update.name)
    if (suspicion === undefined || !suspicion.confirm(update.from)) return
    this.#nextDeadline = Math.min(this.#nextDeadline, suspicion.nextDueAt)
    this.#broadcast(update)
  }

  /** Only a member itself knows its state: we overrule false news about us with a higher incarnation (SWIM §4.2). */
  #applyUpdateOfSelf(update: MemberUpdate, now: Millis): void {
    if (this.#leaving) return
    const { member } = this.own
    const incarnation = overruling(member.incarnation, update.incarnation)
    if (update.type === 'alive') {
      const elsewhere = !sameAddress(update.address, member.address)
      if (elsewhere && update.tags.id !== member.tags.id) {
        this.#reportConflict(member, update, now)
      } else if (
        incarnation !== undefined &&
        (update.incarnation !== member.incarnation || elsewhere || !sameTags(update.tags, member.tags))
      ) {
        // News of this agent from before its restart: with a higher incarnation, or with the same one and other
        // content.
        this.#refute(incarnation)
      }
    } else if (incarnation !== undefined) {
      // That others could not reach us may be caused by our own slowness (Lifeguard).
      if (update.type === 'suspect' || update.type === 'failed') this.#awareness.change(1)
      this.#refute(incarnation)
      this.#events.push({ type: 'refuted', name: this.#name, incarnation })
    } else if (!this.#broadcasts.has(this.#name)) {
      // The sender does not know our present entry. Our own news may have expired before others could accept it, while
      // the entry of our old address still counted as alive.
      this.#broadcastSelf()
    }
  }

  #refute(incarnation: number): void {
    this.members.set({ ...this.own.member, incarnation }, 'alive', this.own.since)
    this.#broadcastSelf()
  }

  #reapTimeout(standing: Standing, tags: Member['tags']): Millis {
    if (standing !== 'failed') return this.#config.leftReapTimeout
    try {
      // Consul's tag for `advertise_reconnect_timeout`.
      if (tags.rc_tm !== undefined) return parseDuration(tags.rc_tm)
    } catch {
      // A tag of another member must not halt this one.
    }
    return this.#config.failedReapTimeout
  }

  #reportConflict(member: Member, update: AliveUpdate, now: Millis): void {
    const ours = { address: member.address, id: member.tags.id ?? '' }
    const other = { address: update.address, id: update.tags.id ?? '' }
    const key = `conflict ${member.name} ${other.address.host} ${other.address.port} ${other.id}`
    if (this.#conflicts.size < conflictsMax || this.#conflicts.has(key)) {
      this.#conflicts.set(key, { name: member.name, other: update.address, until: now + claimLifetime })
    }
    this.#events.pushOnce(key, { type: 'conflict', name: member.name, ours, other }, now)
  }

  #broadcast(update: MemberUpdate): void {
    this.#broadcasts.queue(update.name, encodeMessage(update))
  }

  #broadcastSelf(): void {
    const { name, address, tags, incarnation } = this.own.member
    this.#broadcast({ type: 'alive', name, address, tags, incarnation })
  }
}
