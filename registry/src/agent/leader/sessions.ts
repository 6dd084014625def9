/**
 * Renews and expires sessions on the leader. A renewal is an RPC and never in the log; an expiry is a command that only the
 * leader proposes. A renewal succeeds only while this server is certainly the leader and the expiry is not being written yet.
 */
import type { Io } from '../../io/io.ts'
import type { Index, Millis, Session, SessionId } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Store } from '../../store/store.ts'
import type { Forward } from '../rpc/forward.ts'
import { SessionTimers } from './session-timers.ts'

/** A request to the leader to renew a session. */
export interface RenewRequest {
  cluster: string
  id: SessionId
}
/** The leader's reply; its session is null when it does not exist. */
export interface RenewReply {
  session: Session | null
}

interface SessionsOptions {
  io: Io
  store: Store
  forward: Forward
  replica: Replica
}

export class Sessions {
  readonly #options: SessionsOptions
  readonly #timers = new SessionTimers()
  /** Expiries that are being written. */
  readonly #expiring = new Map<SessionId, Promise<void>>()
  /** The ends of brief lock-delays up to this index were proposed. */
  #briefEnded: Index = 0

  constructor(options: SessionsOptions) {
    this.#options = options
    options.store.watch({ kind: 'sessions' }, () => {
      this.#timers.changed(options.io.clock.now())
      if (options.store.briefLockDelays().length > 0) queueMicrotask(() => this.#endBriefDelays())
    })
  }

  /** As the leader: how many sessions have a TTL. */
  get ttlCount(): number {
    return this.#timers.size
  }

  /** As the leader: a TTL or a lock-delay is running. */
  get hasTimers(): boolean {
    return !this.#timers.isEmpty
  }

  tick(now: Millis): void {
    const { replica, store } = this.#options
    const { role, term } = replica.status
    const due = this.#timers.tick(now, role === 'leader' ? term : undefined, () => ({
      sessions: store.sessions().value,
      lockDelays: store.lockDelays(),
    }))
    for (const id of due.sessions) this.#expire(id)
    if (due.delays.length > 0) this.#endDelays(due.delays)
  }

  /**
   * As the leader: renews a session for this agent or for another one. Undefined when it does not exist. @throws NotLeader
   */
  async renew(id: SessionId): Promise<Session | undefined> {
    const { forward, replica, store } = this.#options
    for (;;) {
      const index = await forward.readIndexAsLeader(false)
      await replica.waitApplied(index)
      const ending = this.#expiring.get(id)
      if (ending !== undefined) {
        await ending
        continue
      }
      const session = store.session(id).value
      if (session !== undefined) this.#timers.renew(id)
      return session
    }
  }

  #expire(id: SessionId): void {
    const { io, forward } = this.#options
    const end = forward.proposeOwn({ type: 'session.expire', id }).then(
      () => io.log('debug', 'consul', `session ${id} expired because it was not renewed in time`),
      (error: Error) => io.log('warn', 'consul', `could not destroy expired session ${id}: ${error.message}`),
    )
    this.#expiring.set(
      id,
      end.finally(() => {
        this.#expiring.delete(id)
        this.#timers.expiryWritten(id)
      }),
    )
  }

  /**
   * Ends brief lock-delays before any client can learn that the key is free, so that its attempt to lock comes later in
   * the log. If the write fails, the timers end them.
   */
  #endBriefDelays(): void {
    const { replica, store } = this.#options
    if (replica.status.role !== 'leader') return
    const marks = store.briefLockDelays().filter(({ index }) => index > this.#briefEnded)
    if (marks.length === 0) return
    this.#briefEnded = Math.max(...marks.map(({ index }) => index))
    this.#endDelays(marks.map(({ key, index }) => ({ key, index })))
  }

  #endDelays(marks: { key: string; index: number }[]): void {
    const { io, forward } = this.#options
    forward.proposeOwn({ type: 'locks.undelay', marks }).then(
      () => {
        // Lock-delays were removed, which no watch on sessions reports.
        this.#timers.changed()
      },
      (error: Error) => io.log('debug', 'consul', `could not clear expired lock delays: ${error.message}`),
    )
  }
}
