/** The addresses at which visitors reach the entry point, and thus the addresses that belong into DNS records. */
import { isIP, isIPv4 } from 'node:net'
import { listOf } from 'rollcall-core/model/lists'
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import { isTunnelAddress } from '../access/members.ts'

export interface EntryHost {
  name: string
  /** Undefined if only the address inside the tunnel is known. */
  address: string | undefined
}

export interface EntryPoint {
  hosts: EntryHost[]
  /** The floating address, or the provider's floating IP. Empty without such an address. */
  sharedAddress: string
  /** Whether an entry hook leads the visitors to one of the hosts. */
  hasHook: boolean
  hasHttps: boolean
}

/** Where a visitor's connection should arrive. */
export const addressesOf = ({ sharedAddress, hosts }: EntryPoint): string[] =>
  sharedAddress ? [sharedAddress] : hosts.flatMap(({ address }) => address ?? [])

/**
 * Prefers an internet address, because the user may log in through a VPN, and because a host behind 1:1 NAT has only a private address.
 * @param candidates the addresses of the user's login first, and then the host's own addresses
 */
export function visitorAddress(candidates: readonly string[]): string | undefined {
  const usable = candidates.filter((each) => isIP(each) && !/^(127\.|::1$|fe80:)/i.test(each) && !isTunnelAddress(each))
  const onInternet = usable.filter(isInternetAddress)
  return onInternet.find(isIPv4) ?? onInternet[0] ?? usable[0]
}

/** @param destination the name or address that ssh connects to @returns an empty list if the lookup fails */
export async function loginAddresses(network: VisitorNetwork, destination: string): Promise<string[]> {
  if (isIP(destination)) return [destination]
  const local = network.localAddressesOf(destination)
  return local.length > 0 ? local : network.resolve(destination).catch(() => [])
}

/** Such as "203.0.113.1 (host1)". */
const describeHost = ({ name, address }: EntryHost): string =>
  address ? `${address} (${name})` : `the public address of ${name}`

/** Completes "Point the name to". */
export function recordTarget(entry: EntryPoint): string {
  const { sharedAddress, hosts, hasHook } = entry
  const list = listOf(hosts.map(describeHost))
  if (!sharedAddress && hosts.length > 1)
    return hasHook ? `the active entry host among ${list}` : `your load balancer for ${list}`
  const [address] = addressesOf(entry)
  const forwarding = address && !isInternetAddress(address) ? ', or to a public address that is forwarded there' : ''
  return `${sharedAddress || list}${forwarding}`
}
