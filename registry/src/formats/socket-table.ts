/** The kernel's tables of sockets in /proc/net. Pure. */
import { formatIp } from '../lib/ip.ts'
import type { Address } from '../model.ts'

export interface ListeningSocket extends Address {
  protocol: 'tcp' | 'udp'
  inode: string
}

export const socketTables = [
  { path: '/proc/net/tcp', protocol: 'tcp' },
  { path: '/proc/net/tcp6', protocol: 'tcp' },
  { path: '/proc/net/udp', protocol: 'udp' },
  { path: '/proc/net/udp6', protocol: 'udp' },
] as const

/** The kernel's socket states: `0A` listens, `07` is a datagram socket that is bound and not connected. */
const listeningStates = { tcp: '0A', udp: '07' } as const

export function listeningSocketsIn(table: string, protocol: ListeningSocket['protocol']): ListeningSocket[] {
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter(([, , , state]) => state === listeningStates[protocol])
    .map(([, local = '', , , , , , , , inode = '']) => ({ protocol, inode, ...addressOf(local) }))
}

/** `0100007F:1F90`: words of four bytes, each with its last byte first. */
function addressOf(text: string): Address {
  const [digits = '', port = ''] = text.split(':')
  const words = digits.match(/.{8}/g) ?? []
  const octets = words.flatMap((word) => (word.match(/../g) ?? []).reverse().map((byte) => Number.parseInt(byte, 16)))
  return { host: formatIp(octets), port: Number.parseInt(port, 16) }
}
