/**
 * When to repeat the order of one certificate. Let's Encrypt allows five failed validations an hour, so only a name that has arrived at
 * an entry host gets quick retries. Pure.
 */
import type { Millis } from 'registry/model'
import type { NameTarget } from './name-target.ts'

const minute: Millis = 60_000
/** The time for a new record to reach all servers of its zone, and to replace the answer that the ACME server has cached. */
const propagationTime: Millis = minute
/** The delays after the first order and after each retry, once the names have arrived. */
const retryDelays: readonly Millis[] = [minute, 3 * minute, 15 * minute, 60 * minute]
/** The delay of all further retries, and of retries for names that may have arrived without this host seeing it. */
const rareDelay: Millis = 240 * minute
/** Addresses that keep changing must not cause quick retries without end. */
const arrivalsMax = 3

export class RetrySchedule {
  #firstAddresses: string | undefined
  readonly #arrivals = new Set<string>()
  #arrivedAt: Millis = 0
  #retries = 0

  /**
   * Call this regularly, and order again whenever the result is true.
   * @param targets of the names that lack a certificate
   * @param orderedAt the time of the last order
   */
  takeRetry(targets: readonly NameTarget[], orderedAt: Millis, now: Millis): boolean {
    const addresses = JSON.stringify(targets.map((each) => each.addresses))
    this.#firstAddresses ??= addresses
    const isConfirmed = targets.every(({ kind }) => kind === 'entry')
    const isLikely = addresses !== this.#firstAddresses && targets.every(({ kind }) => kind !== 'elsewhere')
    if (!isConfirmed && !isLikely) return now - orderedAt >= rareDelay
    const arrival = `${isConfirmed} ${addresses}`
    if (!this.#arrivals.has(arrival) && this.#arrivals.size < arrivalsMax) {
      this.#arrivals.add(arrival)
      this.#arrivedAt = now
      this.#retries = 0
    }
    if (now - this.#arrivedAt < propagationTime || now - orderedAt < (retryDelays[this.#retries] ?? rareDelay))
      return false
    this.#retries++
    return true
  }
}
