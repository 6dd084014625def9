/** Ports of this host that are taken, and by which process: from /proc, without a connection to anything. */
import { readdirSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { readableText } from '../../config/readable-text.ts'
import { type ListeningSocket, listeningSocketsIn, socketTables } from '../../formats/socket-table.ts'

export function listeningSockets(read: (path: string) => string = readableText): ListeningSocket[] {
  return socketTables.flatMap(({ path, protocol }) => listeningSocketsIn(read(path), protocol))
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
