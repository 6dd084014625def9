/** IP addresses as text and as octets. Text with a zone (`fe80::1%eth0`) is not accepted. */

/**
 * Four or sixteen numbers from 0 to 255, or undefined when the text is not an IP address. An IPv4 address written as
 * IPv6 (`::ffff:10.0.0.1`) is an IPv4 address, as it is for Consul.
 */
export function parseIp(text: string): number[] | undefined {
  if (!text.includes(':')) return parseIpv4(text)
  const octets = parseIpv6(text)
  const mapped = octets?.every((octet, at) => at >= 12 || octet === (at < 10 ? 0 : 255))
  return mapped ? octets?.slice(12) : octets
}

/** As `parseIp`, for IPv4 only. */
export function parseIpv4(text: string): number[] | undefined {
  const parts = text.split('.')
  if (parts.length !== 4) return undefined
  const octets: number[] = []
  for (const part of parts) {
    if (!/^(0|[1-9][0-9]{0,2})$/.test(part)) return undefined
    const octet = Number(part)
    if (octet > 255) return undefined
    octets.push(octet)
  }
  return octets
}

function parseIpv6(text: string): number[] | undefined {
  const halves = text.split('::')
  if (halves.length > 2) return undefined
  const [head, tail] = halves.map((half, at) => parseGroups(half, at === halves.length - 1))
  if (head === undefined) return undefined
  if (halves.length === 1) return head.length === 16 ? head : undefined
  if (tail === undefined) return undefined
  const missing = 16 - head.length - tail.length
  // `::` stands for at least one group (RFC 4291 §2.2).
  if (missing < 2) return undefined
  return [...head, ...new Array<number>(missing).fill(0), ...tail]
}

/** Octets of colon-separated groups. The last group of the whole address may be a dotted IPv4 address; '' has no groups. */
function parseGroups(text: string, isEnd: boolean): number[] | undefined {
  if (text === '') return []
  const octets: number[] = []
  const groups = text.split(':')
  for (const [at, group] of groups.entries()) {
    if (/^[0-9a-f]{1,4}$/i.test(group)) {
      const value = Number.parseInt(group, 16)
      octets.push(value >> 8, value & 255)
      continue
    }
    const dotted = isEnd && at === groups.length - 1 ? parseIpv4(group) : undefined
    if (dotted === undefined) return undefined
    octets.push(...dotted)
  }
  return octets
}

/** The text of 4 octets, or of 16 in the form of RFC 5952. */
export function formatIp(octets: readonly number[]): string {
  if (octets.length === 4) return octets.join('.')
  const groups: number[] = []
  for (let at = 0; at < 16; at += 2) groups.push(((octets[at] as number) << 8) | (octets[at + 1] as number))
  const zeros = longestZeros(groups)
  const hex = (from: number, to: number) =>
    groups
      .slice(from, to)
      .map((group) => group.toString(16))
      .join(':')
  if (zeros.length < 2) return hex(0, 8)
  return `${hex(0, zeros.from)}::${hex(zeros.from + zeros.length, 8)}`
}

/** The first of the longest runs of zero groups. */
function longestZeros(groups: readonly number[]): { from: number; length: number } {
  let best = { from: 0, length: 0 }
  let from = 0
  for (const [at, group] of groups.entries()) {
    if (group !== 0) from = at + 1
    else if (at + 1 - from > best.length) best = { from, length: at + 1 - from }
  }
  return best
}

/** The canonical text of an address that can be written in several ways; undefined when the text is not an address. */
export function canonicalIp(text: string): string | undefined {
  const octets = parseIp(text)
  return octets && formatIp(octets)
}

export const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1'
export const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::'

/**
 * Whether the internet may route to the address: it is not private (RFC 1918, RFC 4193), shared by carrier-grade NAT and Tailscale
 * (RFC 6598), link-local, loopback or unspecified. The installer's `isInternetAddress` is the same.
 */
export function isPublicAddress(address: string): boolean {
  const octets = parseIp(address)
  if (octets === undefined) return false
  const [first = 0, second = 0] = octets
  const startsWith = (one: number, from: number, to = from) => first === one && second >= from && second <= to
  if (octets.length === 16)
    return !(first === 0xfc || first === 0xfd || startsWith(0xfe, 0x80, 0xbf) || /^::1?$/.test(formatIp(octets)))
  const isPrivate = first === 10 || startsWith(172, 16, 31) || startsWith(192, 168) || startsWith(100, 64, 127)
  return !(isPrivate || first === 0 || first === 127 || startsWith(169, 254))
}
