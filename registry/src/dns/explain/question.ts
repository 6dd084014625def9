/** Questions as people type them: `web`, `web.service.consul SRV`, `10.0.0.1`, a URL. */

import { classes, type Question } from '../../formats/dns/message.ts'
import { hostIn } from '../../formats/typed-values.ts'
import { parseIp } from '../../lib/ip.ts'
import { nameFrom } from '../name.ts'
import { typeFrom } from './presentation.ts'

/**
 * A single label is a service; an address becomes a reverse lookup.
 * @param type by default PTR for an address, else A
 * @returns the question, or a string that says what is wrong
 */
export function questionFrom(typed: string, type: string | undefined, domain: string): Question | string {
  const text = hostIn(typed) ?? typed
  const octets = parseIp(text)
  const number = typeFrom(type ?? (octets === undefined ? 'A' : 'PTR'))
  if (number === undefined) return `Expected a type such as A, AAAA, SRV, TXT or PTR, received "${type}"`
  const name = nameFrom(
    octets !== undefined ? reverseName(octets) : text.includes('.') ? text : `${text}.service.${domain}`,
  )
  if (name === undefined) return `Expected a DNS name whose labels are 1 to 63 bytes long, received "${text}"`
  return { name, type: number, class: classes.IN }
}

function reverseName(octets: readonly number[]): string {
  if (octets.length === 4) return `${[...octets].reverse().join('.')}.in-addr.arpa`
  const nibbles = octets.flatMap((octet) => [octet >> 4, octet & 15]).reverse()
  return `${nibbles.map((nibble) => nibble.toString(16)).join('.')}.ip6.arpa`
}
