/**
 * The mounts of the host, whose root directory is mounted at `root`. Any call on a network mount can wait forever for its server, so
 * this table tells where a path lies without such a call.
 */
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { isNetworkFileSystem } from '../../model/data-kinds.ts'
import { isWithin } from '../protocol.ts'
import { resolveBelow } from './examine.ts'

interface Mount {
  /** A path of the host. */
  point: string
  fileSystem: string
}

export class MountTable {
  readonly #root: string
  /** Each mount comes after the mounts that it covers. Paths are those of this container. */
  readonly #mounts: Mount[]

  constructor(root: string, mountInfo: string = readFileSync('/proc/self/mountinfo', 'utf8')) {
    this.#root = root
    this.#mounts = mountInfo
      .split('\n')
      .map((line) => ({
        point: (line.split(' ')[4] ?? '\0').replace(/\\(\d{3})/g, (_, code) =>
          String.fromCharCode(Number(`0o${code}`)),
        ),
        fileSystem: / - (\S+)/.exec(line)?.[1] ?? '',
      }))
      .sort((one, other) => one.point.length - other.point.length)
  }

  /** @param path without symbolic links */
  mountOf(path: string): Mount {
    const mount = this.#mounts.findLast(({ point }) => point === '/' || isWithin(this.#root + path, point))
    return { point: mount?.point.slice(this.#root.length) || '/', fileSystem: mount?.fileSystem ?? '' }
  }

  /** @param path without symbolic links */
  isOnNetwork(path: string): boolean {
    return isNetworkFileSystem(this.mountOf(path).fileSystem)
  }

  /** Follows the symbolic links that are not on a network mount. */
  resolve(path: string): string {
    const { existing, rest } = resolveBelow(this.#root, path, (each) => this.isOnNetwork(each))
    return posix.join(existing, ...rest)
  }

  pointsBelow(path: string): string[] {
    const prefix = `${this.#root}${path}/`
    return this.#mounts.flatMap(({ point }) => (point.startsWith(prefix) ? point.slice(this.#root.length) : []))
  }

  networkPointsBelow(path: string): string[] {
    return [...new Set(this.pointsBelow(path))].filter((point) => this.isOnNetwork(point))
  }
}
