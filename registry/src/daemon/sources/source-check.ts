/**
 * Keeps the internet out of an agent with `allow_from`. Judges by the source address of the socket, because 1:1 NAT hides from a host
 * that the host is public, and anybody can write a header.
 *
 * Private addresses, members and the allowed networks pass. A cluster port that demands a certificate or the gossip key is left to that
 * demand. Without such a demand the address is all that identifies a member, so join addresses and former members pass too: otherwise a
 * member that was away for days could not return.
 */
import type { MemberAddresses } from '../../agent/members/member-addresses.ts'
import { networkFilter } from '../../config/allowed-sources.ts'
import type { ClientCheck } from '../../http/server/strangers.ts'
import type { Channel, Log } from '../../io/io.ts'
import type { PeerCheck } from '../../io/node-network.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'
import { canonicalIp, isPublicAddress } from '../../lib/ip.ts'
import type { Millis } from '../../model.ts'
import type { DockerProxy } from './docker-proxy.ts'

interface SourceCheckOptions {
  networks: readonly string[]
  joinAddresses: readonly string[]
  /** The cluster ports on which this agent listens. */
  channels: readonly Channel[]
  proxy: DockerProxy
  /** Whether the port refuses agents without a certificate or the gossip key. */
  authenticates(channel: Channel): boolean
  /** Undefined until the agent has read its data directory. */
  members(): MemberAddresses | undefined
  log: Log
  now(): Millis
}

const loggedSourcesMax = 10_000
/** Scanners and forged datagrams must not fill the log. A source beyond this limit is logged when it tries again later. */
const linesPerMinuteMax = 20

export class SourceCheck {
  readonly #options: SourceCheckOptions
  readonly #isAllowed: (address: string) => boolean
  readonly #logged = new BoundedCache<string, true>(loggedSourcesMax)
  #minute = 0
  #linesInMinute = 0

  constructor(options: SourceCheckOptions) {
    this.#options = options
    this.#isAllowed = networkFilter(options.networks)
  }

  /** For the cluster ports. While the agent starts, an unknown peer may be a member, and is dropped without a reason. */
  readonly peers: PeerCheck = {
    admits: (channel, address) =>
      this.#options.authenticates(channel) || this.#admits(address, this.#options.proxy.hidesPeers),
    refuse: (address) => this.#options.members() && this.#refuse(address),
  }

  /** For the HTTP API and the web UI. Docker publishes the port of the command line only on loopback, so its proxy hides nobody there. */
  clients(port: 'api' | 'command line'): ClientCheck {
    return {
      admits: (address) => this.#admits(address, port === 'api' && this.#options.proxy.hidesClients),
      refuse: (address) => this.#refuse(address),
    }
  }

  #admits(source: string, mayBeHidden: boolean): boolean {
    const { proxy, joinAddresses, channels, authenticates, members } = this.#options
    const address = canonicalIp(source) ?? source
    if (mayBeHidden && address === proxy.address) return false
    if (!isPublicAddress(address) || this.#isAllowed(address)) return true
    const isSource = (each: string) => canonicalIp(each) === address
    const { current = [], former = [] } = members() ?? {}
    if (current.some(isSource)) return true
    return !channels.every(authenticates) && [...former, ...joinAddresses].some(isSource)
  }

  /** Logs the source once. @returns the reason for the other side, which tells nothing about the cluster */
  #refuse(source: string): string {
    const address = canonicalIp(source) ?? source
    const reason =
      address === this.#options.proxy.address
        ? `Docker's proxy shows every IPv6 client as ${address}; publish the port on an IPv4 address, or use host-network.yml`
        : `the address ${address} is not allowed; add it to ALLOW_FROM in compose/.env on the agent's host, or to the agent's -allow-from`
    if (this.#logged.get(address) === undefined && this.#takeLine()) {
      this.#logged.set(address, true, 1)
      this.#options.log('warn', 'agent', `refused a connection: ${reason}`)
    }
    return reason
  }

  #takeLine(): boolean {
    const minute = Math.floor(this.#options.now() / 60_000)
    if (minute !== this.#minute) this.#linesInMinute = 0
    this.#minute = minute
    return ++this.#linesInMinute <= linesPerMinuteMax
  }
}
