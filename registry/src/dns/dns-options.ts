/** The options of DNS with Consul's defaults, and the same validated and parsed (`dnsSettings`). */
import { BadRequest } from '../errors.ts'
import type { Name } from '../formats/dns/message.ts'
import { parseIp } from '../lib/ip.ts'
import type { Address, Millis } from '../model.ts'
import { nameFrom } from './name.ts'

/** Times to live and the numbers of SOA are seconds, as they are on the wire. */
export interface DnsOptions {
  /** The domain we answer for, with or without the dot at its end. */
  domain: string
  /** A second domain; '' for none. Names in answers are under the domain that was asked for. */
  alternateDomain: string
  datacenter: string
  /** Leave out instances with a warning as well as critical ones. */
  onlyPassing: boolean
  nodeTtl: number
  /** The TTL of service records: one for all, or by service (the exact name, else the longest `prefix*`, else 0). */
  serviceTtl: number | Readonly<Record<string, number>>
  /** The most instances in a UDP answer of 512 octets; 0 for as many as fit. */
  udpAnswerLimit: number
  /** The most addresses in any answer about a service; 0 for no limit. */
  aRecordLimit: number
  /** Set TC also when `udpAnswerLimit` left instances out, so that resolvers retry over TCP. */
  enableTruncate: boolean
  disableCompression: boolean
  soa: { refresh: number; retry: number; expire: number; minttl: number }
  /** When the leader was last heard longer ago than this, it is asked before each answer; negative: always. */
  maxStale: Millis
  /** Give the WAN addresses of nodes and services in other datacenters. */
  translateWanAddresses: boolean
  /** Add a node's meta as TXT to answers about its addresses. */
  nodeMetaTxt: boolean
  /** Servers that are asked for names outside our domain: `1.2.3.4`, `1.2.3.4:53`, `::1`, `[::1]:53`. */
  recursors: readonly string[]
  /** Files like /etc/resolv.conf, followed when they change. Without `recursors`, the servers of the first one that names any are asked. */
  resolvFiles: readonly string[]
  /** Whether recursors are asked in their order, or in random order. */
  recursorStrategy: (typeof recursorStrategies)[number]
  recursorTimeout: Millis
  /** The most UDP queries per second from one address; 0 for no limit. */
  queriesPerClient: number
  /** Answers for containers of the private network: services at their addresses there, also by names without a domain. */
  privateNetwork: boolean
}

const recursorStrategies = ['sequential', 'random'] as const

export function isRecursorStrategy(text: string): text is DnsOptions['recursorStrategy'] {
  return (recursorStrategies as readonly string[]).includes(text)
}

/** Consul's defaults; `domain` and `datacenter` are for the caller to replace. */
export const dnsDefaults: DnsOptions = {
  domain: 'consul',
  alternateDomain: '',
  datacenter: 'dc1',
  onlyPassing: false,
  nodeTtl: 0,
  serviceTtl: 0,
  udpAnswerLimit: 3,
  aRecordLimit: 0,
  enableTruncate: false,
  disableCompression: false,
  soa: { refresh: 3600, retry: 600, expire: 86400, minttl: 0 },
  nodeMetaTxt: true,
  translateWanAddresses: false,
  maxStale: 87_600 * 3_600_000,
  recursors: [],
  resolvFiles: [],
  recursorStrategy: 'sequential',
  recursorTimeout: 2000,
  queriesPerClient: 0,
  privateNetwork: false,
}

/** The options with their texts parsed. */
export interface DnsSettings extends DnsOptions {
  domainName: Name
  /** The domain and, when there is one, the alternate domain. */
  domains: readonly Name[]
  recursorAddresses: readonly Address[]
}

/** @throws BadRequest naming the option, the value and what was expected */
export function dnsSettings(options: DnsOptions): DnsSettings {
  const domainName = readDomain('domain', options.domain)
  const domains = [domainName]
  if (options.alternateDomain !== '') domains.push(readDomain('alt_domain', options.alternateDomain))
  return { ...options, domainName, domains, recursorAddresses: options.recursors.map(parseRecursor) }
}

function readDomain(key: string, text: string): Name {
  const name = nameFrom(text.toLowerCase())
  if (name === undefined || name.length === 0) {
    throw new BadRequest(`expected ${key} to be a domain like "consul", received "${text}"`)
  }
  return name
}

/**
 * Host names are refused: a recursor would be needed to resolve them.
 * @throws BadRequest
 */
function parseRecursor(text: string): Address {
  if (parseIp(text) !== undefined) return { host: text, port: 53 }
  const [, bracketed, plain, digits] = /^(?:\[([^\]]*)\]|([^:]*))(?::([0-9]+))?$/.exec(text) ?? []
  const host = bracketed ?? plain ?? ''
  const port = digits === undefined ? 53 : Number(digits)
  if (parseIp(host) === undefined || host.includes(':') !== (bracketed !== undefined) || port < 1 || port > 65535) {
    throw new BadRequest(`expected a recursor to be an IP address or address:port, received "${text}"`)
  }
  return { host, port }
}
