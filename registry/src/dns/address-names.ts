/** IP addresses in names: `0a000201.addr.consul` and `1.2.0.10.in-addr.arpa`. */
import { parseIpv4 } from '../lib/ip.ts'

/** The label of Consul's `.addr` names: 8 or 32 hexadecimal digits. */
export function hexLabel(octets: readonly number[]): string {
  return octets.map((octet) => octet.toString(16).padStart(2, '0')).join('')
}

/** The octets of the label of an `.addr` name; undefined when it is neither 8 nor 32 hexadecimal digits. */
export function parseHexLabel(label: string): number[] | undefined {
  if (!/^([0-9a-f]{8}|[0-9a-f]{32})$/i.test(label)) return undefined
  const octets: number[] = []
  for (let at = 0; at < label.length; at += 2) octets.push(Number.parseInt(label.slice(at, at + 2), 16))
  return octets
}

/**
 * The octets of a reverse name (RFC 1035 §3.5, RFC 3596 §2.5): `1.2.0.10.in-addr.arpa`, or 32 nibbles under `ip6.arpa`. Undefined for
 * every other name, also for a shorter one in these two domains.
 */
export function parseReverse(labels: readonly string[]): number[] | undefined {
  if (labels.at(-1)?.toLowerCase() !== 'arpa') return undefined
  const lower = labels.map((label) => label.toLowerCase())
  const reversed = lower.slice(0, -2).reverse()
  if (lower.at(-2) === 'in-addr') return parseIpv4(reversed.join('.'))
  if (lower.at(-2) !== 'ip6' || reversed.some((nibble) => nibble.length !== 1)) return undefined
  return reversed.length === 32 ? parseHexLabel(reversed.join('')) : undefined
}
