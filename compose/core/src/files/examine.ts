/** Looks at a path of the host, whose root directory is mounted elsewhere in this container. */
import { type BigIntStats, lstatSync, opendirSync, readlinkSync } from 'node:fs'
import { posix } from 'node:path'
import { type HostPath, identityOf } from '../protocol/file-sync.ts'

/** As in Linux. */
const linksMax = 40

export function examinePath(root: string, path: string): Omit<HostPath, 'network'> {
  const { existing, rest } = resolveBelow(root, path)
  if (rest.length > 0) return { exists: false, hasData: false }
  const stats = lstatSync(root + existing, { bigint: true })
  // What a move has left in a mount point is not the service's data.
  const hasData = stats.isDirectory() ? hasEntries(root + existing, /^\.rollcall-moved?-/) : stats.isFile()
  return { exists: true, hasData, identity: identityOf(stats) }
}

/**
 * The kernel would resolve an absolute link from the container's root. `rest` has the parts of the path that do not exist.
 * @param isUntouched names the paths that count as directories without a look at them
 */
export function resolveBelow(
  root: string,
  path: string,
  isUntouched: (path: string) => boolean = () => false,
): { existing: string; rest: string[] } {
  const parts = path.split('/')
  let resolved = '/'
  let links = 0
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const next = posix.join(resolved, part)
    if (isUntouched(next)) {
      resolved = next
      continue
    }
    const stats = statsOf(`${root}${next}`)
    if (stats === undefined || links > linksMax) return { existing: resolved, rest: [part, ...parts.filter(Boolean)] }
    if (stats.isSymbolicLink()) {
      const target = readlinkSync(`${root}${next}`)
      links++
      parts.unshift(...target.split('/'))
      if (target.startsWith('/')) resolved = '/'
    } else resolved = next
  }
  return { existing: resolved, rest: [] }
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
export function hasEntries(path: string, ignored?: RegExp): boolean {
  using directory = opendirSync(path)
  for (let entry = directory.readSync(); entry !== null; entry = directory.readSync())
    if (entry.name !== 'lost+found' && !ignored?.test(entry.name)) return true
  return false
}
