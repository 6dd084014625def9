/**
 * Domain names: texts to labels and back, and what a name in our domain is about (`subjectOf`). Knows the forms of Consul 1.8,
 * and nothing of the catalog.
 */
import type { Name } from '../formats/dns/message.ts'
import { parseHexLabel, parseReverse } from './address-names.ts'

/** The longest name in octets, with its length octets but without the root's. */
const nameOctetsMax = 254
const labelOctetsMax = 63

/**
 * The labels of a dotted text, with or without the dot at its end; '' and '.' are the root. Undefined when the text
 * cannot be a name on the wire: an empty label, one above 63 octets, or more than 254 together.
 */
export function nameFrom(text: string): Name | undefined {
  const dotted = text.endsWith('.') ? text.slice(0, -1) : text
  if (dotted === '') return []
  const labels = toOctets(dotted).split('.')
  let length = 0
  for (const label of labels) {
    if (label.length === 0 || label.length > labelOctetsMax) return undefined
    length += label.length + 1
  }
  return length > nameOctetsMax ? undefined : labels
}

/** The text of a name with the dot at its end, for logs and for comparing with texts of the catalog. */
export function textOf(name: Name): string {
  return name.length === 0 ? '.' : `${fromOctets(name.join('.'))}.`
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: all of ASCII is meant, and is its own octets.
const ascii = /^[\x00-\x7f]*$/

/** The octets of a text in UTF-8. */
export function toOctets(text: string): string {
  return ascii.test(text) ? text : Buffer.from(text, 'utf8').toString('latin1')
}

function fromOctets(octets: string): string {
  return ascii.test(octets) ? octets : Buffer.from(octets, 'latin1').toString('utf8')
}

/** Whether two names are the same name: ASCII letters without regard to case (RFC 4343). */
export function sameName(one: Name, other: Name): boolean {
  return one.length === other.length && isUnder(one, other)
}

/** A label in lower case. ASCII only: the other octets are parts of characters. */
export function foldCase(octets: string): string {
  return /[A-Z]/.test(octets) ? octets.replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : octets
}

/** Whether `name` is `parent` or lies below it. */
export function isUnder(name: Name, parent: Name): boolean {
  const above = name.length - parent.length
  return above >= 0 && parent.every((label, at) => isSame(name[above + at] as string, label))
}

function isSame(one: string, other: string): boolean {
  return one === other || (one.length === other.length && foldCase(one) === foldCase(other))
}

/** The subject of a name. Texts are in lower case. */
export type Subject =
  /** `onlySrv`: without the `service` label, `_web._tcp.consul`: such a name has SRV records, and no others. `tag` may name a port (`port-names.ts`). */
  | { kind: 'service'; service: string; tag: string | undefined; datacenter?: string; onlySrv?: true }
  /** `datacenter`, in all kinds: another one than ours, which may not exist. */
  | { kind: 'node'; node: string; datacenter?: string }
  /** A prepared query or its template; the name may have dots. */
  | { kind: 'query'; query: string; datacenter?: string }
  /** `0a000001.addr.consul`; undefined: its digits are too few or too many for an address. */
  | { kind: 'address'; octets: number[] | undefined }
  /** A full name under in-addr.arpa or ip6.arpa. */
  | { kind: 'reverse'; octets: number[] }
  /** A name without records that has others below it (RFC 8499): `service.consul`, `dc1.consul`, the domain. */
  | { kind: 'emptyNonTerminal'; datacenter?: string }
  /** In our domain, and of no form that exists. */
  | { kind: 'unknown' }
  /** Not in our domain. */
  | { kind: 'outside' }

export interface NameOptions {
  /** `consul`, and the second one when `alt_domain` is set. */
  domains: readonly Name[]
  datacenter: string
}

/**
 * Reads a name as Consul does: the rightmost of its kind labels (`service`, `node`, …) decides. Right of it is at most one datacenter,
 * alone or, as in later versions, followed by `dc`; the labels left of it are read by kind. Connect and ingress are not supported.
 */
export function subjectOf(name: Name, options: NameOptions): Subject {
  const reverse = parseReverse(name)
  if (reverse !== undefined) return { kind: 'reverse', octets: reverse }
  const zone = zoneOf(name, options.domains)
  if (zone === undefined) return { kind: 'outside' }
  const labels = name.slice(0, name.length - zone.length).map((label) => fromOctets(foldCase(label)).toLowerCase())

  const { kind, parts, suffixes } = findKind(labels)
  // Consul ignores the datacenter of an address, so that SRV targets of other datacenters resolve here, too.
  if (kind === 'addr' && parts.length > 0) return addressSubject(parts)
  const [datacenter, ...more] = suffixes
  if (more.length > 1 || (more.length === 1 && more[0] !== 'dc')) return { kind: 'unknown' }
  // `dc.consul` has all datacenters below it.
  const isOurs = datacenter === undefined || datacenter === options.datacenter.toLowerCase()
  const there = isOurs || (kind === '' && datacenter === 'dc' && more.length === 0) ? {} : { datacenter }
  if (kind === 'connect' || kind === 'ingress') return { kind: 'unknown' }
  if (parts.length === 0) return { kind: 'emptyNonTerminal', ...there }
  switch (kind) {
    case 'service':
      return { ...serviceSubject(parts), ...there }
    case 'srv':
      return { ...serviceSubject(parts), ...there, onlySrv: true }
    case 'node':
      // A node's name may have dots.
      return { kind: 'node', node: parts.join('.'), ...there }
    case 'query':
      return { ...querySubject(parts), ...there }
    default:
      return { kind: 'unknown' }
  }
}

/** The domain a name lies in, the longest when one of ours lies in another. */
export function zoneOf(name: Name, domains: readonly Name[]): Name | undefined {
  let best: Name | undefined
  for (const domain of domains) {
    if (isUnder(name, domain) && (best === undefined || domain.length > best.length)) best = domain
  }
  return best
}

const kinds = new Set(['service', 'node', 'addr', 'query', 'connect', 'ingress'])

/** `''`: there is no kind label, and all labels stand where the datacenter does. `srv`: the last label with an underscore decides. */
function findKind(labels: readonly string[]): { kind: string; parts: string[]; suffixes: string[] } {
  for (let at = labels.length - 1; at >= 0; at--) {
    const label = labels[at] as string
    if (kinds.has(label)) return { kind: label, parts: labels.slice(0, at), suffixes: labels.slice(at + 1) }
    if (label.startsWith('_')) return { kind: 'srv', parts: labels.slice(0, at + 1), suffixes: labels.slice(at + 1) }
  }
  return { kind: '', parts: [], suffixes: [...labels] }
}

function serviceSubject(parts: readonly string[]): Subject & { kind: 'service' } {
  const [first, second] = parts as [string, string?]
  if (parts.length === 2 && first.startsWith('_') && second?.startsWith('_')) {
    // RFC 2782 has the protocol here; Consul reads a tag, and `_tcp` as no tag.
    return { kind: 'service', service: first.slice(1), tag: second === '_tcp' ? undefined : second.slice(1) }
  }
  const tag = parts.length === 1 ? undefined : parts.slice(0, -1).join('.')
  return { kind: 'service', service: parts.at(-1) as string, tag }
}

/** `_NAME._tcp` is the form of RFC 2782. A query chooses its tags itself, so no other protocol stands for one. */
function querySubject(parts: readonly string[]): Subject & { kind: 'query' | 'emptyNonTerminal' } {
  const name = parts.join('.')
  return name === '_tcp'
    ? { kind: 'emptyNonTerminal' }
    : { kind: 'query', query: /^_(.+)\._tcp$/.exec(name)?.[1] ?? name }
}

function addressSubject(parts: readonly string[]): Subject {
  const [label] = parts
  if (parts.length !== 1 || label === undefined) return { kind: 'unknown' }
  const digits = label.length === 8 || label.length === 32
  const octets = parseHexLabel(label)
  return digits && octets === undefined ? { kind: 'unknown' } : { kind: 'address', octets }
}
