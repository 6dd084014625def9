/** The events of a gossip pool, and a rate limit for those that would repeat. */
import type { Address, Member, Millis, UserEvent } from '../model.ts'

/** A process that uses a member name. `id` is its node id from the tags, '' without one. */
export interface NameClaim {
  address: Address
  id: string
}

export type GossipEvent =
  /**
   * Serf's member events, our own included (`join` at the start, `leave` when we begin to leave). `failed` also comes
   * for a member that had failed before we heard of it. `reap`: the member was forgotten, and is no longer among
   * `members()`.
   */
  | { type: 'join' | 'leave' | 'failed' | 'update' | 'reap'; member: Member }
  /** The outcome of `join`. `members`: the number of alive and suspect members, as far as we know now. */
  | { type: 'joined'; attempt: number; address: Address; members: number }
  /** `refused`: a member answered, and does not let us in. */
  | { type: 'joinFailed'; attempt: number; address: Address; reason: string; refused?: true }
  /** Reported once for each event fired in this pool since we joined, our own included. */
  | { type: 'userEvent'; event: UserEvent }
  /** Our own leave is complete: acknowledged by others, or there are none, or the leave timed out. */
  | { type: 'left' }
  /**
   * A second live process claims `name` from another address; the first keeps it as long as it answers. At most once a
   * minute for the same claim. `name` may be our own: then `ours` is this process. With the same id on both it is most
   * likely one process that moved, which gets the name as soon as the old address stops answering.
   */
  | { type: 'conflict'; name: string; ours: NameClaim; other: NameClaim }
  /** A member is suspected. Used for logs only. */
  | { type: 'suspect'; name: string; from: string }
  /** A suspect, or this member itself, refuted the suspicion with this incarnation. */
  | { type: 'refuted'; name: string; incarnation: number }
  /** Datagrams reach this member again. */
  | { type: 'reachable'; name: string }
  /** A member answered a ping; see `Gossip.watchAcks`. */
  | { type: 'ack'; name: string }
  /** A member that was forced to leave answered: it is alive and stays a member. */
  | { type: 'stays'; name: string }
  /** Something an operator should know. The same text at most once a minute, then with the number of suppressed repeats. */
  | { type: 'warning'; reason: string }

/** The same event is not reported again for this long. */
const repeatInterval: Millis = 60_000
/** The most events remembered. Limits memory and log lines when a peer floods us with ever new nonsense. */
const recentMax = 1_000

interface RecentEvent {
  until: Millis
  /** The text of a warning; undefined for other events. */
  reason: string | undefined
  held: number
}

export class EventQueue {
  #events: GossipEvent[] = []
  /** Events that may not be repeated yet, by key; oldest first. */
  readonly #recent = new Map<string, RecentEvent>()

  push(event: GossipEvent): void {
    this.#events.push(event)
  }

  /** Reports the event unless one with this `key` was reported within the last minute. */
  pushOnce(key: string, event: GossipEvent, now: Millis): void {
    this.tick(now)
    const said = this.#recent.get(key)
    if (said !== undefined) said.held++
    if (said !== undefined || this.#recent.size >= recentMax) return
    const reason = event.type === 'warning' ? event.reason : undefined
    this.#recent.set(key, { until: now + repeatInterval, reason, held: 0 })
    this.#events.push(event)
  }

  warn(reason: string, now: Millis): void {
    this.pushOnce(reason, { type: 'warning', reason }, now)
  }

  /** Reports the number of suppressed repeats of a warning once its minute is over. */
  tick(now: Millis): void {
    for (const [key, { until, reason, held }] of this.#recent) {
      if (now < until) return
      this.#recent.delete(key)
      if (reason === undefined || held === 0) continue
      // This line counts as a report, too: a permanent fault causes one line a minute.
      this.#recent.set(key, { until: now + repeatInterval, reason, held: 0 })
      this.#events.push({ type: 'warning', reason: `${reason}: ${held} more within ${repeatInterval / 1000} s` })
    }
  }

  drain(): GossipEvent[] {
    const events = this.#events
    this.#events = []
    return events
  }
}
