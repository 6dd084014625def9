/**
 * Which session holds which key, and which keys are under a lock-delay. A key has at most one holder. When a session ends, its
 * keys cannot be acquired until their lock-delay is over, because the former holder may still believe that it holds them. The
 * leader measures that time; here a delay is a row that one command creates and another one removes.
 */
import type { Index, SessionId } from '../../model.ts'
import { separator, sortKey, Table } from '../table.ts'

/** The longest effective lock-delay, in nanoseconds: one minute (Consul's MaxLockDelay). */
export const lockDelayMax = 60e9
/**
 * The leader ends a delay up to this length (in nanoseconds) at once, so it lasts one round through the log. Clients
 * that set so short a delay want none, and try to lock as soon as they see the key free.
 */
const lockDelayBrief = 10e6

/** `session` holds `key`. */
export interface Hold {
  key: string
  session: SessionId
}

/** `key` cannot be acquired since its holder ended at `index`. */
export interface LockDelay {
  key: string
  index: Index
  /** The length of the delay in nanoseconds, above 0. */
  lasts: number
}

/** The state of locks, for a snapshot. */
export interface LocksState {
  holds: Table<Hold>
  delays: Table<LockDelay>
}

export class Locks {
  /** The held locks by key. */
  #holds: Table<Hold>
  /** The held locks by session, then key. */
  #bySession = new Table<Hold>()
  /** The lock-delays by key. */
  #delays: Table<LockDelay>
  /** The brief delays, by key. */
  #brief: Map<string, LockDelay>

  constructor(state: LocksState = { holds: new Table(), delays: new Table() }) {
    this.#holds = state.holds
    this.#delays = state.delays
    this.#brief = new Map(this.delays().flatMap((delay) => (isBrief(delay) ? [[delay.key, delay]] : [])))
    for (const hold of state.holds.rows()) this.#bySession.set(holdKey(hold), hold)
  }

  /** The state as copy-on-write clones. */
  state(): LocksState {
    return { holds: this.#holds.clone(), delays: this.#delays.clone() }
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const { holds, delays } = this.state()
    const bySession = this.#bySession.clone()
    const brief = new Map(this.#brief)
    return () => {
      this.#holds = holds
      this.#bySession = bySession
      this.#delays = delays
      this.#brief = brief
    }
  }

  /** Undefined when the key is free. Costs nothing while no key is held. */
  holder(key: string): SessionId | undefined {
    return this.#holds.size === 0 ? undefined : this.#holds.get(sortKey(key))?.session
  }

  hold(key: string, session: SessionId): void {
    const hold = { key, session }
    this.#holds.set(sortKey(key), hold)
    this.#bySession.set(holdKey(hold), hold)
  }

  release(key: string): void {
    if (this.#holds.size === 0) return
    const hold = this.#holds.get(sortKey(key))
    if (hold === undefined) return
    this.#holds.delete(sortKey(key))
    this.#bySession.delete(holdKey(hold))
  }

  /** The keys that the session holds, in key order. */
  keysOf(session: SessionId): string[] {
    return this.#bySession.withPrefix(session + separator).map(({ key }) => key)
  }

  isDelayed(key: string): boolean {
    return this.#delays.size > 0 && this.#delays.get(sortKey(key)) !== undefined
  }

  delay(delay: LockDelay): void {
    this.#delays.set(sortKey(delay.key), delay)
    if (isBrief(delay)) this.#brief.set(delay.key, delay)
    else this.#brief.delete(delay.key)
  }

  /** Keeps a delay that started again after `index`. */
  endDelay(key: string, index: Index): void {
    if (this.#delays.get(sortKey(key))?.index !== index) return
    this.#delays.delete(sortKey(key))
    this.#brief.delete(key)
  }

  /** All lock-delays, in key order. */
  delays(): LockDelay[] {
    return [...this.#delays.rows()]
  }

  briefDelays(): LockDelay[] {
    return [...this.#brief.values()]
  }

  /** Every hold, in key order. */
  holds(): Hold[] {
    return [...this.#holds.rows()]
  }
}

const isBrief = ({ lasts }: LockDelay) => lasts <= lockDelayBrief

/** A session id contains no separator and sorts as it is; the key comes last and may contain anything. */
function holdKey({ key, session }: Hold): string {
  return session + separator + sortKey(key)
}
