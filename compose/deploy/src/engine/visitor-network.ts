/** The network through which the user's machine reaches websites, as a visitor does. `cli/sites/system-network.ts` is the real network. */
import type { Socket } from 'node:net'
import type { Millis } from 'registry/model'

export interface VisitorNetwork {
  /** Returns the addresses of the A records, and then those of the AAAA records. Rejects if no DNS server answers in time. */
  resolve(name: string): Promise<string[]>
  /** The addresses that /etc/hosts has for a name. */
  localAddressesOf(name: string): string[]
  /** Returns a socket that is still connecting. */
  connect(address: string, port: number): Socket
  /** The limit for one visit, including its redirects. */
  timeout: Millis
  /** Whether the user's programs reach websites through an HTTP proxy, so that direct connections may be blocked. */
  hasHttpProxy: boolean
}
