/** The file of the Unix socket that HTTP listens on, and its permissions. */
import { chmodSync, chownSync, lstatSync, readFileSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import type { AgentConfig } from '../config/agent-config.ts'

/**
 * Removes the socket that a killed agent left behind.
 * @throws Error when a process listens there, or the path is not a socket
 */
export async function removeStaleSocket(path: string): Promise<void> {
  const there = lstatSync(path, { throwIfNoEntry: false })
  if (there === undefined) return
  if (!there.isSocket()) {
    throw new Error(`${path} exists and is not a socket; remove it, or choose a different path with addresses.http`)
  }
  const answered = await new Promise<boolean>((resolve) => {
    const socket = connect(path, () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => resolve(false))
  })
  if (answered)
    throw new Error(
      `another process is listening on ${path}; stop that process, or choose a different path with addresses.http`,
    )
  rmSync(path, { force: true })
}

/** @throws Error for an unknown user or group, or the error of the system */
export function setSocketPermissions(path: string, { user, group, mode }: AgentConfig['sockets']): void {
  // -1: no change.
  const owner = user === undefined ? -1 : idOf('user', user, '/etc/passwd')
  const members = group === undefined ? -1 : idOf('group', group, '/etc/group')
  if (owner !== -1 || members !== -1) chownSync(path, owner, members)
  if (mode !== undefined) chmodSync(path, mode)
}

function idOf(what: 'user' | 'group', given: string, table: string): number {
  if (/^\d+$/.test(given)) return Number(given)
  for (const line of readFileSync(table, 'utf8').split('\n')) {
    const [name, , id] = line.split(':')
    if (name === given) return Number(id)
  }
  throw new Error(`unix_sockets.${what}: expected a numeric ID or a name from ${table}, received "${given}"`)
}
