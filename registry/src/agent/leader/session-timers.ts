/**
 * The leader's timers for session TTLs and lock-delays. They are in memory only and restart with every term that this server
 * leads, because it does not know which sessions were renewed with another leader: a change of leader makes sessions last
 * longer, never shorter. `sessions.ts` writes the expiries to the log.
 *
 * Time counts only while this process runs. After a stall, the renewals in its inbox must be handled before their sessions
 * expire, so a long gap between two ticks counts as a short one.
 */
import type { Index, Millis, Session, SessionId, Term } from '../../model.ts'
import type { LockDelay } from '../../store/kv/locks.ts'

/** A session expires after this multiple of its TTL, as in Consul: a client may renew one TTL late. */
const ttlMultiplier = 2
/** The most that a gap between two ticks counts for. */
const stepMax: Millis = 500
/** The pause before an expiry is retried after a failed write. */
const retryPause: Millis = 1_000
/** The most expiries that are written at the same time. */
const expiringMax = 256

interface Timer {
  lasts: Millis
  /** The deadline, on the `#awake` clock. */
  end: Millis
}

interface Delay {
  index: Index
  end: Millis
}

interface SessionRows {
  sessions: readonly Session[]
  lockDelays: readonly LockDelay[]
}

interface Expired {
  sessions: SessionId[]
  delays: { key: string; index: Index }[]
}

export class SessionTimers {
  /** How long this process has run, without stalls. */
  #awake: Millis = 0
  #lastTick: Millis | undefined
  #term: Term | undefined
  #rowsChanged = true
  /** When the rows changed last since the last tick. */
  #changedAt: Millis | undefined
  #timers = new Map<SessionId, Timer>()
  /** The lock-delays by key. */
  #delays = new Map<string, Delay>()
  /** Sessions whose expiry is being written. */
  readonly #expiring = new Set<SessionId>()

  /** How many sessions have a TTL. */
  get size(): number {
    return this.#timers.size
  }

  /** No TTL and no lock-delay is running. */
  get isEmpty(): boolean {
    return this.#timers.size === 0 && this.#delays.size === 0
  }

  /** Sessions or lock-delays were added or removed. @param now when; undefined: new lock-delays begin with the next tick */
  changed(now?: Millis): void {
    this.#rowsChanged = true
    this.#changedAt = now
  }

  /**
   * The sessions and lock-delays that have expired. Must be called often, also while this server is not the leader.
   * @param term the term that this server leads; undefined when it is not the leader
   * @param rows the current rows; called only when they may have changed
   */
  tick(now: Millis, term: Term | undefined, rows: () => SessionRows): Expired {
    this.#awake += Math.min(stepMax, Math.max(0, now - (this.#lastTick ?? now)))
    this.#lastTick = now
    if (term !== this.#term) this.#reset(term)
    const due: Expired = { sessions: [], delays: [] }
    if (term === undefined) return due
    if (this.#rowsChanged) {
      this.#update(rows(), Math.min(stepMax, Math.max(0, now - (this.#changedAt ?? now))))
      this.#rowsChanged = false
      this.#changedAt = undefined
    }
    for (const [id, { end }] of this.#timers) {
      if (end > this.#awake || this.#expiring.has(id)) continue
      if (this.#expiring.size >= expiringMax) break
      this.#expiring.add(id)
      due.sessions.push(id)
    }
    for (const [key, delay] of this.#delays) {
      if (delay.end > this.#awake) continue
      due.delays.push({ key, index: delay.index })
      // Removed with its row; if the row stays, it is due again.
      delay.end = this.#awake + retryPause
    }
    return due
  }

  /** Restarts the session's timer. */
  renew(id: SessionId): void {
    const timer = this.#timers.get(id)
    if (timer !== undefined) timer.end = this.#awake + timer.lasts
  }

  /** The write of its expiry has ended. If it failed, the session is due again after a pause. */
  expiryWritten(id: SessionId): void {
    this.#expiring.delete(id)
    const timer = this.#timers.get(id)
    if (timer !== undefined) timer.end = Math.max(timer.end, this.#awake + retryPause)
  }

  #reset(term: Term | undefined): void {
    this.#term = term
    this.#timers.clear()
    this.#delays.clear()
    this.#rowsChanged = true
    this.#changedAt = undefined
  }

  /**
   * Starts timers for new rows and drops those of removed ones; the others go on.
   * @param since how long ago the rows changed last: a new lock-delay began no later
   */
  #update({ sessions, lockDelays }: SessionRows, since: Millis): void {
    const timers = new Map<SessionId, Timer>()
    for (const { id, lasts: ttl } of sessions) {
      if (ttl === 0) continue
      const lasts = ttl * ttlMultiplier
      timers.set(id, this.#timers.get(id) ?? { lasts, end: this.#awake + lasts })
    }
    this.#timers = timers
    const delays = new Map<string, Delay>()
    for (const { key, index, lasts } of lockDelays) {
      const known = this.#delays.get(key)
      delays.set(key, known?.index === index ? known : { index, end: this.#awake - since + lasts / 1e6 })
    }
    this.#delays = delays
  }
}
