/** Parses files like /etc/resolv.conf. Pure. */
import { parseIp } from '../../lib/ip.ts'

/** The addresses of its name servers, in their order and each once. A link-local one keeps its interface: `fe80::1%eth0`. */
export function nameservers(text: string): string[] {
  const listed = [...text.matchAll(/^\s*nameserver[ \t]+([^\s#;]+)/gm)].map(([, address]) => address as string)
  return [...new Set(listed)].filter((address) => parseIp(address.replace(/%.*/, '')) !== undefined)
}

/** The socket at which `registrator/src/starter/dns-relay.ts` takes queries for the servers of this file. */
export const relayOf = (file: string): string => `${file}.sock`
