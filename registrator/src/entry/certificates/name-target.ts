/** Finds out where a site's name leads, as an ACME server would, but without a validation that can fail. */
import { lookup, Resolver } from 'node:dns/promises'
import { text } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import { probe } from '../challenge-relay.ts'
import { requestProxy } from '../proxy-request.ts'

export interface NameTarget {
  /**
   * - `entry`: a challenge reaches an entry host, directly or through a proxy.
   * - `elsewhere`: the name has no address, or another server responds.
   * - `unreachable`: no address responds. Many routers and firewalls keep a host from reaching its own public address.
   */
  kind: 'entry' | 'elsewhere' | 'unreachable'
  /** Sorted. */
  addresses: string[]
}

/** The host's own name service, and the standard ports. */
export interface NameNetwork {
  nameServersOf(zone: string): Promise<string[]>
  addressesOf(name: string): Promise<string[]>
  dnsPort: number
  httpPort: number
}

const resolverOptions = { timeout: 2_000, tries: 1 }
const probeTimeout: Millis = 5_000

export const hostNetwork: NameNetwork = {
  nameServersOf: (zone) => new Resolver(resolverOptions).resolveNs(zone),
  addressesOf: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
  dnsPort: 53,
  httpPort: 80,
}

const orNothing = (answer: Promise<string[]>): Promise<string[]> => answer.catch(() => [])

export async function nameTarget(name: string, network: NameNetwork): Promise<NameTarget> {
  const published = await publishedAddresses(name, network)
  const addresses = (published.length > 0 ? published : await orNothing(network.addressesOf(name))).sort()
  const kinds = await Promise.all(addresses.map((host) => probeAddress(name, host, network.httpPort)))
  if (addresses.length === 0 || kinds.includes('elsewhere')) return { kind: 'elsewhere', addresses }
  return { kind: kinds.includes('entry') ? 'entry' : 'unreachable', addresses }
}

/** Asks the zone's own servers, because the host's resolver may remember a missing or former record for hours. */
async function publishedAddresses(name: string, network: NameNetwork): Promise<string[]> {
  const servers = await zoneServers(name, network)
  if (servers.length === 0) return []
  const resolver = new Resolver(resolverOptions)
  resolver.setServers(
    servers.map((address) => `${address.includes(':') ? `[${address}]` : address}:${network.dnsPort}`),
  )
  const addresses = (await Promise.all([resolver.resolve4(name), resolver.resolve6(name)].map(orNothing))).flat()
  if (addresses.length > 0) return addresses
  const [alias] = await orNothing(resolver.resolveCname(name))
  return alias === undefined ? [] : orNothing(network.addressesOf(alias))
}

/** The addresses of the name servers of the closest zone, other than a top-level domain. */
async function zoneServers(name: string, network: NameNetwork): Promise<string[]> {
  for (let zone = name; zone.includes('.'); zone = zone.slice(zone.indexOf('.') + 1)) {
    const servers = await orNothing(network.nameServersOf(zone))
    if (servers.length > 0)
      return (await Promise.all(servers.map((each) => orNothing(network.addressesOf(each))))).flat()
  }
  return []
}

async function probeAddress(site: string, host: string, port: number): Promise<NameTarget['kind']> {
  try {
    const response = await requestProxy({ host, port, site, path: probe.path, timeout: probeTimeout })
    const isEntry =
      Number(response.headers['content-length']) === probe.answer.length && (await text(response)) === probe.answer
    response.destroy()
    return isEntry ? 'entry' : 'elsewhere'
  } catch {
    return 'unreachable'
  }
}
