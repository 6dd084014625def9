/**
 * The ports that strangers may reach only with the user's consent. The starter and the plugin share these rules. Neither can see a
 * firewall. Pure.
 */
import { isPublicAddress, isWildcard } from '../../lib/ip.ts'
import { defaultDatabasePort, isDatabasePort } from './database-ports.ts'
import { parsePorts, publicLabel, publishLabel } from './port-lists.ts'
import { sitePortsOf } from './site-ports.ts'

export interface HostPort {
  /** The host's address to which the port is bound; '' if the user has named no address. */
  address: string
  /** A number or a range; '' if Docker chooses the port. */
  hostPort: string
  containerPort: number
  protocol: string
}

export interface GuardedPort extends HostPort {
  /**
   * `site`: the published port bypasses Traefik, which reaches the container privately.
   * `relay`: a mail or DNS port that answers on every host, so that strangers appear with a private address.
   */
  kind: 'database' | 'site' | 'relay'
  usesHostNetwork: boolean
  /** Whether the label `rollcall.publish` has the port. */
  isOnEveryHost: boolean
}

/** A container, or a service of a Compose file. */
export interface Program {
  image: string
  command: string
  labels: Readonly<Record<string, string>>
  usesHostNetwork: boolean
  publishedPorts: readonly HostPort[]
  /** Further TCP ports of the container. */
  exposedPorts: readonly number[]
  isInSpanningNetwork: boolean
}

/** Servers at these ports often serve private networks without a password. */
const relayPorts = ['25', '53', '465', '587']

/** Includes the ports with consent. */
export function guardedPortsOf(program: Program): GuardedPort[] {
  const { image, command, labels, usesHostNetwork, publishedPorts, exposedPorts, isInSpanningNetwork } = program
  if (usesHostNetwork) {
    const containerPort = defaultDatabasePort(image, command)
    if (containerPort === undefined) return []
    const port = { address: '', hostPort: `${containerPort}`, containerPort, protocol: 'tcp' }
    return [{ ...port, kind: 'database', usesHostNetwork, isOnEveryHost: false }]
  }
  const targets = publishedPorts.flatMap(({ containerPort, protocol }) => (protocol === 'tcp' ? containerPort : []))
  const sitePorts = isInSpanningNetwork ? sitePortsOf(image, labels, [...targets, ...exposedPorts]) : []
  return publishedPorts.flatMap((port) => {
    const isOnEveryHost = isListed(labels[publishLabel], port)
    const kinds: GuardedPort['kind'][] = []
    if (isDatabasePort(image, port.containerPort)) kinds.push('database')
    else if (port.protocol === 'tcp' && sitePorts.includes(port.containerPort)) kinds.push('site')
    if (isOnEveryHost && relayPorts.includes(port.hostPort)) kinds.push('relay')
    return kinds.map((kind) => ({ ...port, kind, usesHostNetwork, isOnEveryHost }))
  })
}

/** An address says where the port answers, but not that the server distrusts private addresses. */
export const hasConsent = (port: GuardedPort, labels: Program['labels']): boolean =>
  (port.address !== '' && port.kind !== 'relay') || isListed(labels[publicLabel], port)

const isListed = (list: string | undefined, { hostPort, protocol }: HostPort): boolean =>
  parsePorts(list ?? '').ports.some((each) => `${each.port}` === hostPort && each.protocol === protocol)

/**
 * Whether a port that is bound to this address answers at a public address. A server with a public IPv4 address is assumed to have IPv6.
 * @param hostAddresses the addresses at which the host is known to be reachable, also through NAT
 */
export function isPublicPort({ address }: Pick<HostPort, 'address'>, hostAddresses: readonly string[]): boolean {
  if (address !== '' && !isWildcard(address)) return isPublicAddress(address)
  return hostAddresses.some((each) => isPublicAddress(each) && !(address === '0.0.0.0' && each.includes(':')))
}
