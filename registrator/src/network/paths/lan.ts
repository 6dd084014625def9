/**
 * The addresses of a host on its local networks, as Meta of its entry. Many homes use the same addresses, so each address comes with
 * its MAC address, which another host compares with its ARP table. Pure.
 */
import { parseIpv4 } from 'registry/ip'
import type { Meta } from 'registry/meta-text'
import { contains, parseSubnet, type Subnet } from '../../subnet.ts'
import { isInPools } from '../address-ranges.ts'

export interface LanAddress {
  address: string
  mac: string
}

export interface Link extends LanAddress {
  subnet: Subnet
}

/** The result of `os.networkInterfaces`. */
type Interfaces = Readonly<Record<string, readonly (LanAddress & { cidr: string | null })[] | undefined>>

const addressesMax = 8
/** The interfaces of containers and virtual machines come and go, and lead to no other host. */
const localInterface = /^(docker|br-[\da-f]{12}$|veth|virbr|rollcall)/
/** Loopback and VPN interfaces have this MAC address, and no ARP. */
const noMac = '00:00:00:00:00:00'

export function linksOf(interfaces: Interfaces): Link[] {
  return Object.entries(interfaces)
    .flatMap(([name, addresses = []]) => (localInterface.test(name) ? [] : addresses))
    .flatMap(({ address, mac, cidr }) => {
      const subnet = parseSubnet(cidr ?? '')
      const isLan = subnet !== undefined && subnet.bits < 32 && mac !== noMac && !address.startsWith('169.254.')
      return isLan && !isInPools(parseSubnet(address) as Subnet) ? { address, mac, subnet } : []
    })
}

export function lanAsMeta(links: readonly LanAddress[]): Meta {
  const words = links.slice(0, addressesMax).map(({ address, mac }) => `${address}=${mac}`)
  return words.length === 0 ? {} : { lan: words.join(' ') }
}

/** The addresses in a peer's Meta that lie in one of this host's networks. */
export function addressesOnLinks(meta: Meta | undefined, links: readonly Link[]): LanAddress[] {
  return (meta?.lan ?? '').split(' ', addressesMax).flatMap((word) => {
    const [address = '', mac = ''] = word.split('=')
    const isOnLink = parseIpv4(address) !== undefined && links.some(({ subnet }) => contains(subnet, address))
    return isOnLink && !links.some((link) => link.address === address) ? { address, mac } : []
  })
}

/** The resolved entries of `/proc/net/arp`. */
export function readArpTable(text: string): LanAddress[] {
  return text.split('\n').flatMap((line) => {
    const [address = '', , flags, mac = ''] = line.split(/\s+/)
    return Number(flags) & 2 ? { address, mac } : []
  })
}
