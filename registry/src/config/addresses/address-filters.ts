/**
 * The filters, sort orders and attributes of address templates, named as in HashiCorp's go-sockaddr. They apply to the
 * addresses of this host, each with its interface and network.
 */
import { BadRequest } from '../../errors.ts'
import { BadPattern, compilePattern } from '../../formats/pattern.ts'
import { formatIp, parseIp } from '../../lib/ip.ts'
import type { HostAddress, InterfaceFlag } from './host-addresses.ts'

/** Special networks by the number of the RFC that reserves them. */
export const networksByRfc: Record<string, string[]> = {
  1122: ['0.0.0.0/8', '127.0.0.0/8'],
  1918: ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'],
  2544: ['198.18.0.0/15'],
  3927: ['169.254.0.0/16'],
  4193: ['fc00::/7'],
  4291: ['::/96', 'fe80::/10', 'fec0::/10', 'ff00::/8'],
  5737: ['192.0.2.0/24', '198.51.100.0/24', '203.0.113.0/24'],
  6598: ['100.64.0.0/10'],
}
/** Networks that routers do not forward. */
const notForwardable = [
  ...networksByRfc['1122']!,
  ...networksByRfc['3927']!,
  ...networksByRfc['5737']!,
  '192.0.0.0/24',
  '240.0.0.0/4',
  '::/127',
  '2001:db8::/32',
  '2001:10::/28',
  'fe80::/10',
]
networksByRfc['6890'] = [
  ...notForwardable,
  ...networksByRfc['1918']!,
  ...networksByRfc['2544']!,
  ...networksByRfc['4193']!,
  ...networksByRfc['6598']!,
  '192.88.99.0/24',
  '64:ff9b::/96',
  '100::/64',
  '2001::/23',
  '2002::/16',
]

type Network = Pick<HostAddress, 'address' | 'bits'>

export const isSpecial = within(networksByRfc['6890']!)
const isNotForwardable = within(notForwardable)
export const isForwardable = (at: Network) => !isNotForwardable(at)
export const isPrivate = (at: Network) => isForwardable(at) && isSpecial(at)

/** Whether an address is in one of the networks; with `whole`, its entire network must be: `10.0.0.2/16` is not in `10.0.0.0/24`. */
export function within(networks: readonly string[], whole?: 'whole'): (at: Network) => boolean {
  const parsed = networks.map((text) => {
    const [address = '', bits] = text.trim().split('/')
    const octets = parseIp(address)
    const most = (octets?.length ?? 0) * 8
    if (octets === undefined || !/^\d{1,3}$/.test(bits ?? '0') || Number(bits ?? 0) > most) {
      throw new BadRequest(`expected a network such as "10.0.0.0/8", received ${JSON.stringify(text)}`)
    }
    return { value: numberIn(octets), width: most, bits: Number(bits ?? most) }
  })
  return ({ address, bits }) => {
    const octets = parseIp(address) ?? []
    const value = numberIn(octets)
    return parsed.some((network) => {
      const free = BigInt(network.width - network.bits)
      return (
        network.width === octets.length * 8 &&
        (whole === undefined || bits >= network.bits) &&
        value >> free === network.value >> free
      )
    })
  }
}

function numberIn(octets: readonly number[]): bigint {
  return octets.reduce((value, octet) => (value << 8n) | BigInt(octet), 0n)
}

function textOf(value: bigint, width: number): string {
  const octets = Array.from({ length: width / 8 }, (_, at) => Number((value >> BigInt(width - 8 - at * 8)) & 255n))
  return formatIp(octets)
}

const interfaceFlags: readonly string[] = [
  'up',
  'broadcast',
  'loopback',
  'point-to-point',
  'multicast',
] satisfies InterfaceFlag[]

/** The predicate of `include` and `exclude`. Several values are separated by `|`. */
export function filterBy(by: string, value: string): (at: HostAddress) => boolean {
  const values = value.toLowerCase().split('|')
  switch (by.toLowerCase()) {
    case 'address': {
      const pattern = patternOf(value)
      return (at) => pattern.matches(cidrOf(at))
    }
    case 'name': {
      const pattern = patternOf(value)
      return (at) => pattern.matches(at.interface)
    }
    case 'network':
      // As in Consul, the whole network must be within.
      return within(values, 'whole')
    case 'rfc':
    case 'rfcs':
      return within(
        values.flatMap((number) => {
          const networks = networksByRfc[number]
          if (networks !== undefined) return networks
          throw new BadRequest(
            `expected one of the RFC numbers ${Object.keys(networksByRfc).join(', ')}, received "${number}"`,
          )
        }),
      )
    case 'size':
      return ({ bits }) => bits === Number(value)
    case 'type':
      oneOf(values, ['ip', 'ipv4', 'ipv6'])
      return ({ address }) => values.includes('ip') || values.includes(address.includes(':') ? 'ipv6' : 'ipv4')
    case 'flag':
    case 'flags': {
      oneOf(values, [...interfaceFlags, 'down', 'forwardable', 'global unicast', 'link-local unicast'])
      const ofInterface = values.filter((flag) => interfaceFlags.includes(flag))
      const isLinkLocal = within(['169.254.0.0/16', 'fe80::/10'])
      const isLoopback = within(['127.0.0.0/8', '::1/128'])
      return (at) =>
        (ofInterface.length > 0 && ofInterface.every((flag) => (at.flags as readonly string[]).includes(flag))) ||
        (values.includes('forwardable') && isForwardable(at)) ||
        (values.includes('loopback') && isLoopback(at)) ||
        (values.includes('link-local unicast') && isLinkLocal(at)) ||
        (values.includes('global unicast') && !isLinkLocal(at) && !isLoopback(at))
    }
    default:
      throw unknown(by, ['address', 'flags', 'name', 'network', 'rfc', 'size', 'type'])
  }
}

function patternOf(text: string) {
  try {
    return compilePattern(text)
  } catch (error) {
    if (error instanceof BadPattern) throw new BadRequest(error.message, { cause: error })
    throw error
  }
}

function oneOf(values: readonly string[], known: readonly string[]): void {
  const strange = values.find((value) => !known.includes(value))
  if (strange !== undefined) throw unknown(strange, known)
}

const unknown = (received: string, known: readonly string[]) =>
  new BadRequest(`expected one of ${known.join(', ')}, received ${JSON.stringify(received)}`)

type Order = (one: HostAddress, other: HostAddress) => number

const isWide = ({ address }: Network) => address.includes(':')
const orders: Record<string, Order> = {
  address: (one, other) =>
    isWide(one) === isWide(other)
      ? Number(numberOf(one) > numberOf(other)) - Number(numberOf(one) < numberOf(other))
      : 0,
  default: (one, other) => Number(other.isDefault) - Number(one.isDefault),
  name: (one, other) => Number(one.interface > other.interface) - Number(one.interface < other.interface),
  private: (one, other) => Number(isSpecial(other)) - Number(isSpecial(one)),
  // The larger network has the shorter prefix.
  size: (one, other) => (isWide(one) === isWide(other) ? one.bits - other.bits : 0),
  type: (one, other) => Number(isWide(one)) - Number(isWide(other)),
}
const numberOf = ({ address }: Network) => numberIn(parseIp(address) ?? [])

/** @param by names separated by commas; a minus before a name reverses its order */
export function sortedBy(by: string, found: readonly HostAddress[]): HostAddress[] {
  const compared = by.split(',').map((clause): Order => {
    const [, sign, name = ''] = /^([+-]?)(.*)$/.exec(clause.trim().toLowerCase()) ?? []
    const order = Object.hasOwn(orders, name) ? orders[name] : undefined
    if (order === undefined) throw unknown(clause, Object.keys(orders))
    return sign === '-' ? (one, other) => order(other, one) : order
  })
  return found.toSorted((one, other) => compared.reduce((so, order) => so || order(one, other), 0))
}

export function isSame(by: string, one: HostAddress, other: HostAddress): boolean {
  oneOf([by.toLowerCase()], ['address', 'name'])
  return by.toLowerCase() === 'name' ? one.interface === other.interface : cidrOf(one) === cidrOf(other)
}

function cidrOf({ address, bits }: Network): string {
  return bits === (address.includes(':') ? 128 : 32) ? address : `${address}/${bits}`
}

/** `first_usable` and `last_usable` leave out the network and broadcast addresses, except in networks of one or two addresses. */
export function attribute(name: string, at: HostAddress): string {
  const width = isWide(at) ? 128 : 32
  const all = (1n << BigInt(width - at.bits)) - 1n
  const first = numberOf(at) & ~all
  const room = width - at.bits > 1 ? 1n : 0n
  const attributes: Record<string, () => string> = {
    address: () => at.address,
    host: () => at.address,
    string: () => cidrOf(at),
    name: () => at.interface,
    network: () => textOf(first, width),
    first_usable: () => textOf(first + room, width),
    last_usable: () => textOf(first + all - (width === 32 ? room : 0n), width),
    broadcast: () => textOf(first + all, width),
    mask_bits: () => String(at.bits),
    size: () => String(all + 1n),
    type: () => (width === 32 ? 'IPv4' : 'IPv6'),
    flags: () => at.flags.join('|'),
  }
  const read = Object.hasOwn(attributes, name.toLowerCase()) ? attributes[name.toLowerCase()] : undefined
  if (read === undefined) throw unknown(name, Object.keys(attributes))
  return read()
}

/** `math`: adds to the address, counts from the start (+) or end (-) of its network, or masks it. */
export function offsetBy(by: string, value: string, at: HostAddress): HostAddress {
  const width = isWide(at) ? 128 : 32
  const free = (bits: number) => (1n << BigInt(width - bits)) - 1n
  const own = numberOf(at)
  if (by.toLowerCase() === 'mask' && /^\d{1,3}$/.test(value) && Number(value) <= width) {
    const bits = Number(value)
    return { ...at, address: textOf(own & ~free(bits), width), bits: Math.min(bits, at.bits) }
  }
  if (!['address', 'network'].includes(by.toLowerCase()) || !/^[+-]\d{1,18}$/.test(value.trim())) {
    throw new BadRequest(
      `expected "address" or "network" with "+1" or "-1", or "mask" with "24", received "${by}" "${value}"`,
    )
  }
  const steps = BigInt(value.trim().replace('+', ''))
  if (by.toLowerCase() === 'address') return { ...at, address: textOf(BigInt.asUintN(width, own + steps), width) }
  const offset = steps >= 0n ? steps : free(at.bits) + 1n + steps
  return { ...at, address: textOf((own & ~free(at.bits)) + (offset & free(at.bits)), width) }
}
