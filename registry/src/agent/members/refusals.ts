/** The agents that did not let this one into a pool at its latest attempt: a join, or a look for a failed member. */
import { addressText } from '../../io/address.ts'
import type { Address, Millis } from '../../model.ts'

export interface Refusal {
  /** `host:port` of the other agent. */
  address: string
  reason: string
  /** The time from the first attempt that ended with this reason to the latest one. */
  duration: Millis
}

/** How long a refusal counts as recent. Automatic joins repeat sooner; an older refusal is from a manual join. */
const recentPeriod: Millis = 120_000

export class Refusals {
  readonly #now: () => Millis
  readonly #latest = new Map<string, { reason: string; since: Millis; at: Millis }>()

  constructor(now: () => Millis) {
    this.#now = now
  }

  add(from: Address, reason: string): void {
    const at = this.#now()
    const before = this.#latest.get(addressText(from))
    this.#latest.set(addressText(from), { reason, at, since: before?.reason === reason ? before.since : at })
  }

  delete(from: Address): void {
    this.#latest.delete(addressText(from))
  }

  /** The reason of the latest refusal from this address, however old. */
  reasonOf(from: Address): string | undefined {
    return this.#latest.get(addressText(from))?.reason
  }

  recent(): Refusal[] {
    return [...this.#latest].flatMap(([address, { reason, since, at }]) =>
      this.#now() - at < recentPeriod ? [{ address, reason, duration: at - since }] : [],
    )
  }
}
