/** Limits the connections of each client over all HTTP listeners of the agent (`limits.http_max_conns_per_client`). */
import type { Log } from '../../io/io.ts'

export class ConnectionLimit {
  readonly #max: number
  readonly #log: Log
  readonly #open = new Map<string, number>()
  /** Clients whose refusal was logged. Removed when they have closed half of their connections: one line is enough until then. */
  readonly #logged = new Set<string>()

  /** @param max for each client's address; 0: no limit */
  constructor(max: number, log: Log) {
    this.#max = max
    this.#log = log
  }

  /** Open connections of all clients. */
  get size(): number {
    let size = 0
    for (const open of this.#open.values()) size += open
    return size
  }

  /** @returns false when the limit is reached: the connection is not counted and must be closed */
  open(address: string): boolean {
    const open = this.#open.get(address) ?? 0
    if (this.#max > 0 && open >= this.#max) {
      if (!this.#logged.has(address)) {
        this.#logged.add(address)
        this.#log('warn', 'http', 'a client reached its connection limit; closing its additional connections', {
          client: address,
          http_max_conns_per_client: this.#max,
        })
      }
      return false
    }
    this.#open.set(address, open + 1)
    return true
  }

  close(address: string): void {
    const open = (this.#open.get(address) ?? 0) - 1
    if (open > 0) this.#open.set(address, open)
    else this.#open.delete(address)
    if (open <= this.#max / 2) this.#logged.delete(address)
  }
}
