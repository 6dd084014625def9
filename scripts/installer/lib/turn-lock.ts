/** The lock that lets only one server of a cluster be upgraded, rebooted or removed at a time. The lock expires if its holder is killed. */
import type { Ask, LockPurpose } from './questions.ts'

export interface LockRequest {
  /** The host that will be unavailable. */
  host: string
  purpose: LockPurpose
  /** How long the lock lasts at least, unless it is released. At most a day. */
  seconds: number
}

export class TurnLock {
  readonly #ask: Ask
  readonly #request: LockRequest
  /** Known before the session has the lock, so that an interruption at any time releases the lock. */
  #session: string | undefined

  constructor(ask: Ask, request: LockRequest) {
    this.#ask = ask
    this.#request = request
  }

  /** Tries once. The holder may call this method again, to confirm that it still has the lock. */
  async acquire(): Promise<boolean> {
    const { host, purpose } = this.#request
    if (this.#session === undefined) {
      const creation = await this.#ask('create-session', this.#request)
      if (!creation?.ok) return false
      this.#session = creation.session
    }
    if (await this.#ask('lock', { host, purpose, session: this.#session })) return true
    await this.release()
    return false
  }

  /** @param ask reaches another member, if the host that was asked for the lock is down */
  async release(ask: Ask = this.#ask): Promise<void> {
    if (this.#session !== undefined) await ask('destroy-session', { session: this.#session })
    this.#session = undefined
  }
}
