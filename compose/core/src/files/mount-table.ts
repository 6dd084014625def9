/**
 * The mounts of the host, whose root directory is mounted at `root`. Any call on a network mount can wait forever for its server, so
 * this table tells where a path lies without such a call.
 *
 * Later mounts do not always propagate into a container, so the table reads the mounts of this container and the mounts of the
 * host's PID 1. A path counts as a network mount if it is a network mount in either list.
 */
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { isNetworkFileSystem } from '../model/data-kinds.ts'
import type { Share } from '../model/shared-data.ts'
import { isWithin } from './byte-paths.ts'
import { resolveBelow } from './examine.ts'

interface Mount {
  /** A path of the host. */
  point: string
  fileSystem: string
}

interface MountEntry extends Mount {
  /** The device or the server, with the directory that is mounted. */
  source: string
}

export class MountTable {
  readonly #root: string
  readonly #ownView: MountEntry[]
  readonly #hostView: MountEntry[]

  constructor(root: string, mountInfo: string = readFileSync('/proc/self/mountinfo', 'utf8')) {
    this.#root = root
    this.#ownView = entriesOf(mountInfo).flatMap((entry) => {
      if (entry.point === '/' || isWithin(root, entry.point)) return { ...entry, point: '/' }
      return isWithin(entry.point, root) ? { ...entry, point: entry.point.slice(root.length) } : []
    })
    const hostView = entriesOf(hostMountInfo(root))
    this.#hostView = hostView.length > 0 ? hostView : this.#ownView
  }

  /** @param path without symbolic links */
  mountOf(path: string): Mount {
    const { point = '/', fileSystem = '' } = this.#networkEntryOf(path) ?? entryOf(this.#ownView, path) ?? {}
    return { point, fileSystem }
  }

  /** @param path without symbolic links */
  isOnNetwork(path: string): boolean {
    return isNetworkFileSystem(this.mountOf(path).fileSystem)
  }

  /** What a new container would get at this path. Undefined unless that is a network mount. @param path without symbolic links */
  shareOf(path: string): Share | undefined {
    const entry = this.#networkEntryOf(path)
    if (entry === undefined) return undefined
    const { point, fileSystem, source } = entry
    return { fileSystem, source: joined(source, posix.relative(point, path)) }
  }

  /** Follows the symbolic links that are not on a network mount. */
  resolve(path: string): string {
    const { existing, rest } = resolveBelow(this.#root, path, (each) => this.isOnNetwork(each))
    return posix.join(existing, ...rest)
  }

  pointsBelow(path: string): string[] {
    const shares = this.#hostView.filter(({ fileSystem }) => isNetworkFileSystem(fileSystem))
    const points = new Set([...this.#ownView, ...shares].map(({ point }) => point))
    return [...points].filter((point) => point.startsWith(`${path}/`))
  }

  networkPointsBelow(path: string): string[] {
    return this.pointsBelow(path).filter((point) => this.isOnNetwork(point))
  }

  #networkEntryOf(path: string): MountEntry | undefined {
    const entry = entryOf(this.#hostView, path)
    return entry && isNetworkFileSystem(entry.fileSystem) ? entry : undefined
  }
}

const entryOf = (view: readonly MountEntry[], path: string): MountEntry | undefined =>
  view.findLast(({ point }) => point === '/' || isWithin(path, point))

/** Each mount comes after the mounts that it covers. */
function entriesOf(mountInfo: string): MountEntry[] {
  const lines = mountInfo.matchAll(/^\S+ \S+ \S+ (\S+) (\S+) .*? - (\S+) (\S*)/gm)
  return [...lines]
    .map(([, directory = '', point = '', fileSystem = '', source = '']) => ({
      point: unescaped(point),
      fileSystem,
      source: joined(unescaped(source), unescaped(directory).slice(1)),
    }))
    .sort((one, other) => one.point.length - other.point.length)
}

const unescaped = (field: string): string =>
  field.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number(`0o${code}`)))

const joined = (source: string, path: string): string => (path ? `${source.replace(/\/$/, '')}/${path}` : source)

/** Empty if the host hides its processes. */
function hostMountInfo(root: string): string {
  try {
    return readFileSync(`${root}/proc/1/mountinfo`, 'utf8')
  } catch {
    return ''
  }
}
