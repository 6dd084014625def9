/** Slows down clients that guess secrets: after a few wrong ones, each client has one attempt per interval. */
import type { Clock } from '../io/io.ts'
import { BoundedCache } from '../lib/bounded-cache.ts'
import type { Millis } from '../model.ts'

const interval: Millis = 10_000
/** The number of wrong secrets before a client has to wait. */
const burst = 5
const clientsMax = 10_000

export class SecretAttempts {
  readonly #clock: Pick<Clock, 'now'>
  /** The time at which a client's wrong secrets are all forgotten, by address. */
  readonly #forgottenAt = new BoundedCache<string, Millis>(clientsMax)

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  /** How long the client has to wait before the next attempt; 0: not at all. */
  pause(address: string): Millis {
    const forgottenAt = this.#forgottenAt.get(address) ?? 0
    return Math.max(0, forgottenAt - this.#clock.now() - (burst - 1) * interval)
  }

  countWrong(address: string): void {
    const now = this.#clock.now()
    this.#forgottenAt.set(address, Math.max(now, this.#forgottenAt.get(address) ?? now) + interval, 1)
  }
}
