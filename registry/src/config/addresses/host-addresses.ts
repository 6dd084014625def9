/** The addresses of this host with their interfaces, for address templates. */
import { networkInterfaces } from 'node:os'
import { canonicalIp } from '../../lib/ip.ts'
import { readableText } from '../readable-text.ts'

export type InterfaceFlag = 'up' | 'broadcast' | 'loopback' | 'point-to-point' | 'multicast'

export interface HostAddress {
  interface: string
  address: string
  /** The length of the network prefix. */
  bits: number
  flags: readonly InterfaceFlag[]
  /** The default route uses this address's interface. */
  isDefault: boolean
  /** A temporary address of IPv6's privacy extensions (RFC 8981): it is replaced within a day. */
  isTemporary?: boolean
}

/** The addresses of all interfaces that are up, including loopback, in the system's order. */
export function hostAddresses(): HostAddress[] {
  const route = defaultRoute()?.[0]
  const temporary = temporaryAddresses(readableText('/proc/net/if_inet6'))
  return Object.entries(networkInterfaces()).flatMap(([name, addresses]) => {
    const flags = flagsOf(name, addresses?.[0]?.internal === true)
    return (addresses ?? []).map(({ address, cidr }) => ({
      interface: name,
      address,
      bits: Number(cidr?.split('/')[1] ?? (address.includes(':') ? 128 : 32)),
      flags,
      isDefault: name === route,
      isTemporary: temporary.includes(canonicalIp(address) ?? address),
    }))
  })
}

/** The next hop of the IPv4 default route. */
export function defaultGateway(): string | undefined {
  const digits = defaultRoute()?.[2]
  if (digits === undefined) return undefined
  // The kernel prints the address as a number in the processor's byte order.
  return new Uint8Array(Uint32Array.of(Number.parseInt(digits, 16)).buffer).join('.')
}

/** The columns of the IPv4 default route with the smallest metric. */
function defaultRoute(): string[] | undefined {
  return readableText('/proc/net/route')
    .split('\n')
    .map((line) => line.split('\t'))
    .filter(([, target, , , , , , mask]) => target === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]))[0]
}

/** The addresses with `IFA_F_TEMPORARY`, from /proc/net/if_inet6. */
export function temporaryAddresses(table: string): string[] {
  return table
    .split('\n')
    .map((line) => line.split(' '))
    .filter(([, , , , flags = '0']) => (Number.parseInt(flags, 16) & 0x1) !== 0)
    .flatMap(([digits = '']) => canonicalIp(digits.replace(/(.{4})(?=.)/g, '$1:')) ?? [])
}

/** `IFF_…` of the kernel. */
const flagBits: Record<InterfaceFlag, number> = {
  up: 0x1,
  broadcast: 0x2,
  loopback: 0x8,
  'point-to-point': 0x10,
  multicast: 0x1000,
}

function flagsOf(name: string, isLoopback: boolean): InterfaceFlag[] {
  const text = readableText(`/sys/class/net/${name}/flags`)
  // In a network namespace /sys may show the interfaces of another one.
  if (text === '') return isLoopback ? ['up', 'loopback'] : ['up', 'broadcast', 'multicast']
  const bits = Number(text)
  return (Object.keys(flagBits) as InterfaceFlag[]).filter((flag) => (bits & flagBits[flag]) !== 0)
}
