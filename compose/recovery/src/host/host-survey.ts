/** Looks at the paths and the sockets of the host for the checks of a standby. Touches no network mount. */
import { closeSync, openSync, readSync } from 'node:fs'
import { endianness } from 'node:os'
import { examinePath } from 'rollcall-core/files/examine'
import { MountTable } from 'rollcall-core/files/mount-table'
import type { PublishedPort } from 'rollcall-core/model/placement/ports'

export interface SurveyRequest {
  paths: string[]
  withListeners: boolean
}

export interface HostSurvey {
  missingPaths: string[]
  /** Includes sockets and devices. */
  emptyPaths: string[]
  /** The TCP ports on which a process listens in the host's network namespace, including Docker itself. */
  listeners: PublishedPort[]
}

const listeningState = '0A'
/** The kernel lists the listening sockets first, and this many bytes hold several hundred. A busy host has megabytes of connections. */
const socketTableMax = 65_536

/** A path that cannot be examined counts as intact. @param root where the host's root directory is mounted */
export function surveyHost(root: string, { paths, withListeners }: SurveyRequest): HostSurvey {
  const listeners = withListeners ? ['tcp', 'tcp6'].flatMap((name) => listenersIn(`${root}/proc/1/net/${name}`)) : []
  const survey: HostSurvey = { missingPaths: [], emptyPaths: [], listeners }
  if (paths.length === 0) return survey
  const table = new MountTable(root)
  for (const path of paths)
    try {
      const resolved = table.resolve(path)
      if (table.isOnNetwork(resolved)) continue
      const { exists, hasData } = examinePath(root, resolved)
      if (!exists) survey.missingPaths.push(path)
      else if (!hasData) survey.emptyPaths.push(path)
    } catch (error) {
      // Docker has permissions that this process lacks.
      if (!['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
  return survey
}

/** The paths that are not on a network mount. The trigger of an automount counts as a network mount. */
export function unmountedShares(root: string, paths: readonly string[]): string[] {
  const table = new MountTable(root)
  return paths.filter((path) => table.shareOf(table.resolve(path)) === undefined)
}

/** Of IPv6, only the sockets for all addresses count. */
function listenersIn(file: string): PublishedPort[] {
  const sockets = startOf(file).matchAll(/^ *\d+: (\w{8}|0{32}):(\w{4}) \S+ (\w\w) /gm)
  return [...sockets].flatMap(([, hex = '', port = '', state]) => {
    if (state !== listeningState) return []
    const bytes = [...Buffer.from(hex, 'hex')]
    const address = hex.length > 8 ? '::' : (endianness() === 'LE' ? bytes.toReversed() : bytes).join('.')
    return { port: Number.parseInt(port, 16), protocol: 'tcp', address, container: '' }
  })
}

/** Empty if the table cannot be read, as on a host without IPv6. */
function startOf(file: string): string {
  let descriptor: number
  try {
    descriptor = openSync(file, 'r')
  } catch {
    return ''
  }
  try {
    const bytes = Buffer.alloc(socketTableMax)
    let length = 0
    for (let count = -1; count !== 0 && length < bytes.length; length += count)
      count = readSync(descriptor, bytes, length, bytes.length - length, null)
    return bytes.toString('latin1', 0, length)
  } finally {
    closeSync(descriptor)
  }
}
