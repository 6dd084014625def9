/** One client for each host, for helpers with the same program and privileges. */
import type { Host } from '../engine/hosts.ts'

export class HostSessions<Client extends { close(): Promise<void> }, Args extends unknown[] = []> {
  readonly #open: (host: Host, ...args: Args) => Client
  readonly #clients = new Map<Host, Client>()

  constructor(open: (host: Host, ...args: Args) => Client) {
    this.#open = open
  }

  of(host: Host, ...args: Args): Client {
    const client = this.#clients.get(host) ?? this.#open(host, ...args)
    this.#clients.set(host, client)
    return client
  }

  /** Never fails. */
  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()))
  }
}
