/**
 * The hit counter, stored in a Redis that is discovered through the registry. Reconnects when Redis moves, and returns the reason
 * when none is available. Among several instances all workers use the first in the order of `findInstances`, so that they share one
 * count; choosing by weight would spread the load and split the count.
 */
import type { Address } from 'registry/model'

/** A connection to one Redis. */
export interface Counter {
  /** Adds one and returns the sum. Rejects at once when there is no connection. */
  increment(): Promise<number>
  close(): void
}

export type Count = { hits: number; redis: string } | { reason: string }

interface HitsOptions {
  find: () => Promise<Address[]>
  connect: (address: Address) => Counter
  log: (line: string) => void
}

export class HitCounter {
  readonly #options: HitsOptions
  #counter: { redis: string; counter: Counter } | undefined
  #reason = 'Redis has not been looked up yet'

  constructor(options: HitsOptions) {
    this.#options = options
  }

  /**
   * Looks up Redis, and connects if its address has changed. Idempotent.
   * @throws when no DNS server answers; an existing connection stays open then.
   */
  async locateRedis(): Promise<void> {
    let address: Address | undefined
    try {
      address = (await this.#options.find())[0]
    } catch (error) {
      this.#reason = `the lookup of Redis failed (${(error as Error).message})`
      throw error
    }
    const redis = address === undefined ? undefined : textOf(address)
    if (redis === this.#counter?.redis) {
      if (redis === undefined) this.#reason = 'no Redis is registered in Consul'
      return
    }
    this.#counter?.counter.close()
    if (address === undefined || redis === undefined) {
      this.#options.log('[redis] no longer registered in Consul')
      this.#reason = 'no Redis is registered in Consul'
      this.#counter = undefined
      return
    }
    this.#options.log(`[redis] found at ${redis}`)
    this.#counter = { redis, counter: this.#options.connect(address) }
  }

  async count(): Promise<Count> {
    const current = this.#counter
    if (current === undefined) return { reason: this.#reason }
    try {
      return { hits: await current.counter.increment(), redis: current.redis }
    } catch (error) {
      return { reason: `Redis at ${current.redis} is not responding (${(error as Error).message})` }
    }
  }

  close(): void {
    this.#counter?.counter.close()
    this.#counter = undefined
    this.#reason = 'the worker is stopping'
  }
}

function textOf({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
