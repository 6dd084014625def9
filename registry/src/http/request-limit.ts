/**
 * Limits the requests of one client in a second (`limits.request_limits`). A client is a token where the request has a valid one, or
 * else an address: all containers of a host may have the same. Consul counts the requests of all clients together, so that one which
 * asks too much slows the others.
 */
import { TooManyRequests } from '../errors.ts'
import type { Clock, Log } from '../io/io.ts'

export interface RequestRates {
  /** `permissive`: excess requests are only logged. */
  mode: 'disabled' | 'permissive' | 'enforcing'
  /** Limit of a client's reads per second; infinite: no limit. */
  readRate: number
  writeRate: number
}

/** At most this many clients are counted in a second; further ones are not limited. */
const clientsMax = 100_000

export class RequestLimit {
  readonly #rates: RequestRates
  readonly #clock: Clock
  readonly #log: Log
  readonly #counts = new Map<string, number>()
  #second = 0

  constructor(rates: RequestRates, clock: Clock, log: Log) {
    this.#rates = rates
    this.#clock = clock
    this.#log = log
  }

  /** @param client the accessor of its token, or its address. @throws TooManyRequests */
  count(client: string, method: string): void {
    const { mode, readRate, writeRate } = this.#rates
    const isRead = method === 'GET'
    const rate = isRead ? readRate : writeRate
    if (mode === 'disabled' || rate === Number.POSITIVE_INFINITY) return
    const second = Math.floor(this.#clock.now() / 1000)
    if (second !== this.#second) {
      this.#second = second
      this.#counts.clear()
    }
    const key = `${isRead ? 'r' : 'w'} ${client}`
    const count = (this.#counts.get(key) ?? 0) + 1
    if (count === 1 && this.#counts.size >= clientsMax) return
    this.#counts.set(key, count)
    if (count <= rate) return
    // One line a second for each client.
    if (count === Math.floor(rate) + 1) {
      const limit = isRead ? 'limits.request_limits.read_rate' : 'limits.request_limits.write_rate'
      this.#log('warn', 'http', 'a client exceeded the request rate limit', { client, [limit]: rate, mode })
    }
    if (mode === 'enforcing') throw new TooManyRequests()
  }
}
