/** Ports of this host that are taken, and by which process: from /proc, without a connection to anything. */
import { readdirSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { readableText } from '../../config/readable-text.ts'
import { formatIp } from '../../lib/ip.ts'
import type { Address } from '../../model.ts'

export interface ListeningSocket extends Address {
  protocol: 'tcp' | 'udp'
  inode: string
}

/** The kernel's socket states: `0A` listens, `07` is a datagram socket that is bound and not connected. */
const listeningStates = { tcp: '0A', udp: '07' } as const

export function listeningSockets(read: (path: string) => string = readableText): ListeningSocket[] {
  return (['tcp', 'udp'] as const).flatMap((protocol) =>
    ['', '6'].flatMap((family) =>
      read(`/proc/net/${protocol}${family}`)
        .split('\n')
        .slice(1)
        .map((line) => line.trim().split(/\s+/))
        .filter(([, , , state]) => state === listeningStates[protocol])
        .map(([, local = '', , , , , , , , inode = '']) => ({ protocol, inode, ...addressOf(local) })),
    ),
  )
}

/** `0100007F:1F90`: words of four bytes, each with its last byte first. */
function addressOf(text: string): Address {
  const [digits = '', port = ''] = text.split(':')
  const words = digits.match(/.{8}/g) ?? []
  const octets = words.flatMap((word) => (word.match(/../g) ?? []).reverse().map((byte) => Number.parseInt(byte, 16)))
  return { host: formatIp(octets), port: Number.parseInt(port, 16) }
}

export interface SocketOwner {
  pid: number
  /** The name of the owner's program. */
  name: string
}

/** Undefined when the process belongs to another user and this one is not root, or to another container. */
export function ownerOf(inode: string): SocketOwner | undefined {
  const target = `socket:[${inode}]`
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    if (!descriptorsOf(pid).includes(target)) continue
    return { pid: Number(pid), name: programOf(pid) }
  }
  return undefined
}

/** Threads may have renamed what `comm` says. */
function programOf(pid: string): string {
  const [program = ''] = readableText(`/proc/${pid}/cmdline`).split('\0')
  return program === '' ? readableText(`/proc/${pid}/comm`).trim() : basename(program)
}

function descriptorsOf(pid: string): string[] {
  const folder = `/proc/${pid}/fd`
  try {
    return readdirSync(folder).map((name) => {
      try {
        return readlinkSync(`${folder}/${name}`)
      } catch {
        return ''
      }
    })
  } catch {
    // The process has ended, or belongs to another user.
    return []
  }
}
