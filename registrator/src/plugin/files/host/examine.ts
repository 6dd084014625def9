/** Looks at a path of the host, whose root directory is mounted elsewhere in this container. */
import { type BigIntStats, lstatSync, opendirSync, readlinkSync } from 'node:fs'
import { posix } from 'node:path'
import { type HostPath, identityOf } from '../protocol.ts'

/** As in Linux. */
const linksMax = 40

export function examinePath(root: string, path: string): HostPath {
  const file = resolveBelow(root, path)
  if (file === undefined) return { exists: false, hasData: false }
  const stats = lstatSync(file, { bigint: true })
  return { exists: true, hasData: stats.isDirectory() ? hasEntries(file) : stats.isFile(), identity: identityOf(stats) }
}

/** The kernel would resolve an absolute link from the container's root. */
function resolveBelow(root: string, path: string): string | undefined {
  const parts = path.split('/')
  let resolved = '/'
  let links = 0
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const next = posix.join(resolved, part)
    const stats = statsOf(`${root}${next}`)
    if (stats === undefined || links > linksMax) return undefined
    if (stats.isSymbolicLink()) {
      const target = readlinkSync(`${root}${next}`)
      links++
      parts.unshift(...target.split('/'))
      if (target.startsWith('/')) resolved = '/'
    } else resolved = next
  }
  return `${root}${resolved}`
}

/** Any other error must not pass for missing data. */
function statsOf(file: string): BigIntStats | undefined {
  try {
    return lstatSync(file, { bigint: true })
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}

/** The root of an empty file system has `lost+found`. */
function hasEntries(path: string): boolean {
  const directory = opendirSync(path)
  try {
    const first = directory.readSync()
    return (first?.name === 'lost+found' ? directory.readSync() : first) !== null
  } finally {
    directory.closeSync()
  }
}
