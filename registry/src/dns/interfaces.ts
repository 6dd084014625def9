/**
 * This machine's own addresses, parsed from files in /proc/net. Node's `networkInterfaces` leaves out interfaces without a
 * carrier, such as `docker0` until its first container runs, which then sends queries at once.
 */
import { formatIp, parseIp } from '../lib/ip.ts'
import { parseHexLabel } from './address-names.ts'

interface InterfaceAddress {
  /** Name of the interface; '' when it is not known. */
  interface: string
  address: string
}

/**
 * The IPv4 addresses in `/proc/net/fib_trie`: local entries of 32 bits. An address belongs to the interface with the narrowest
 * network around it in `/proc/net/route`, if there is one.
 */
export function ipv4Addresses(fibTrie: string, routes: string): InterfaceAddress[] {
  const networks = routes.split('\n').flatMap((line) => {
    const [name = '', destination = '', gateway, , , , , mask = ''] = line.trim().split(/\s+/)
    const isNetwork = gateway === '00000000' && mask !== '00000000'
    return isNetwork ? [{ name, network: Number.parseInt(destination, 16), mask: Number.parseInt(mask, 16) }] : []
  })
  // The narrowest first, as the kernel routes; a longer mask is a larger number in this order of octets, too.
  networks.sort((one, other) => other.mask - one.mask)
  const interfaceOf = (address: string) => {
    // The kernel prints these numbers in the order of memory: the last octet first.
    const number = (parseIp(address) ?? []).reduceRight((sum, octet) => sum * 256 + octet, 0)
    return networks.find(({ network, mask }) => (number & mask) === (network | 0))?.name ?? ''
  }
  const found = new Set<string>()
  let candidate = ''
  for (const line of fibTrie.split('\n')) {
    const [mark, text = '', ...rest] = line.trim().split(/\s+/)
    if (mark === '|--') candidate = text
    else if (mark === '/32' && rest[0] === 'LOCAL' && parseIp(candidate)?.length === 4) found.add(candidate)
  }
  return [...found].map((address) => ({ interface: interfaceOf(address), address }))
}

/** The IPv6 addresses in `/proc/net/if_inet6`. */
export function ipv6Addresses(ifInet6: string): InterfaceAddress[] {
  return ifInet6.split('\n').flatMap((line) => {
    const words = line.trim().split(/\s+/)
    const octets = parseHexLabel(words[0] as string)
    return octets?.length === 16 ? [{ interface: words.at(-1) as string, address: formatIp(octets) }] : []
  })
}

/**
 * Whether a configured wildcard or interface name includes this address: `0.0.0.0` all of IPv4, `::` all, `eth0` its own. Never
 * link-local addresses: they are valid on one link only.
 */
export function covers(named: string, at: InterfaceAddress): boolean {
  if (isLinkLocal(at.address)) return false
  return named === '::' || (named === '0.0.0.0' ? !at.address.includes(':') : named === at.interface)
}

/** Whether the address is in fe80::/10. */
function isLinkLocal(address: string): boolean {
  return /^fe[89ab][0-9a-f]:/i.test(address)
}
