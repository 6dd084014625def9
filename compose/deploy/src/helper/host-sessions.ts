/** One client for each host, for helpers with the same program and privileges. */
import type { Host } from 'rollcall-core/engine/hosts'

export class HostSessions<Client extends { close(): Promise<void> }, Args extends unknown[] = []> {
  readonly #open: (host: Host, ...args: Args) => Client
  readonly #clients = new Map<Host, Client>()

  constructor(open: (host: Host, ...args: Args) => Client) {
    this.#open = open
  }

  of(host: Host, ...args: Args): Client {
    return this.#clients.getOrInsertComputed(host, () => this.#open(host, ...args))
  }

  /** Never fails. */
  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()))
  }
}
