/**
 * Docker keeps the source of an IPv4 connection from another host. A container network has no IPv6, so a port that is published on IPv6
 * goes through Docker's userland proxy, and every client appears with the private address of the network's gateway.
 */
import type { HostAddress } from '../../config/addresses/host-addresses.ts'
import { isPublicAddress } from '../../lib/ip.ts'

export interface DockerProxy {
  /** The source address of proxied connections; undefined if the agent's ports are not published by Docker. */
  address: string | undefined
  /** Whether the internet may be behind that address on the ports of the HTTP API. */
  hidesClients: boolean
  /** Whether the internet may be behind that address on the cluster ports. */
  hidesPeers: boolean
}

/**
 * @param httpBind where Docker publishes the HTTP API; undefined outside a container network
 * @param advertise where Docker publishes the cluster ports
 */
export function dockerProxy(httpBind: string | undefined, advertise: string, gateway: string | undefined): DockerProxy {
  if (httpBind === undefined) return { address: undefined, hidesClients: false, hidesPeers: false }
  return { address: gateway, hidesClients: facesIpv6Internet(httpBind), hidesPeers: facesIpv6Internet(advertise) }
}

/**
 * `scripts/installer/join/traefik-ports.ts` creates this network after the agent's start. An agent in a container network sees Traefik
 * with the address of its own gateway.
 */
const traefikNetwork = '192.88.99.248/29'

/**
 * The networks from which this host's containers connect. Docker's address pools may be outside the private ranges.
 * @param httpBind as for `dockerProxy`
 */
export function dockerNetworks(httpBind: string | undefined, addresses: readonly HostAddress[]): string[] {
  const present = addresses
    .filter(({ interface: name }) => httpBind !== undefined || /^(docker0|br-[\da-f]{12})$/.test(name))
    .map(({ address, bits }) => `${address}/${bits}`)
  return httpBind === undefined ? [...present, traefikNetwork] : present
}

function facesIpv6Internet(bind: string): boolean {
  const address = bind.replace(/^\[(.*)\]$/, '$1')
  return address.includes(':') && (/^[0:]+$/.test(address) || isPublicAddress(address))
}
