/**
 * The host's file systems: which disk holds a path, how full the disk is, and how large a directory is. Reads no file's content.
 * A call to a network file system can hang forever and block a thread, so at most one such call runs, and nothing waits for it.
 */
import { readFileSync, type StatsFs } from 'node:fs'
import { lstat, opendir, readlink, statfs } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'

interface FileSystem {
  /** The shortest mount point of the device. */
  path: string
  isRemote: boolean
}

export interface Place {
  /** The path without symbolic links. */
  path: string
  disk: FileSystem
}

const remoteTypes = /^(nfs|cifs|smb|ceph|9p|afs|lustre|virtiofs|autofs|fuse$|fuse\.)/
const linksMax = 40

export class HostFiles {
  readonly #root: string
  /** By mount point. */
  #mounts = new Map<string, FileSystem>()
  #remoteSpace = new Map<string, StatsFs | undefined>()
  #isAskingRemote = false

  /** @param root where the host's root directory is mounted */
  constructor(root: string) {
    this.#root = root
  }

  readMounts(): void {
    const visible = new Map<string, { device: string; isRemote: boolean }>()
    for (const line of readFileSync(`${this.#root}/proc/self/mountinfo`, 'utf8').split('\n')) {
      const [, device = '', escaped = '', type = ''] = /^\S+ \S+ (\S+) \S+ (\S+) .*? - (\S+)/.exec(line) ?? []
      const point = escaped.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)))
      if (`${point}/`.startsWith(`${this.#root}/`))
        visible.set(point.slice(this.#root.length) || '/', { device, isRemote: remoteTypes.test(type) })
    }
    const devices = new Map<string, FileSystem>()
    this.#mounts = new Map()
    for (const [path, { device, isRemote }] of [...visible].sort(([one], [other]) => one.length - other.length)) {
      const disk = devices.get(device) ?? { path, isRemote }
      devices.set(device, disk)
      this.#mounts.set(path, disk)
    }
  }

  /** Follows links as the host would: an absolute link must not lead into this container. */
  async locate(hostPath: string): Promise<Place> {
    const parts = hostPath.split('/').filter(Boolean)
    let path = '/'
    for (let links = 0; parts.length > 0;) {
      const next = resolve(path, parts.shift() as string)
      const mayFollow = links < linksMax && !this.#diskOf(next).isRemote
      const target = mayFollow ? await readlink(this.#root + next).catch(() => undefined) : undefined
      if (target === undefined) path = next
      else {
        links++
        parts.unshift(...target.split('/'))
        if (target.startsWith('/')) path = '/'
      }
    }
    return { path, disk: this.#diskOf(path) }
  }

  /** The space by mount point. For a network file system, that is the last answer. */
  async space(disks: readonly FileSystem[]): Promise<Map<string, StatsFs | undefined>> {
    const ask = async (wantsRemote: boolean) => {
      const space = new Map<string, StatsFs | undefined>()
      for (const { path, isRemote } of disks)
        if (isRemote === wantsRemote) space.set(path, await statfs(this.#root + path).catch(() => undefined))
      return space
    }
    if (!this.#isAskingRemote) {
      this.#isAskingRemote = true
      void ask(true).then((space) => {
        this.#remoteSpace = space
        this.#isAskingRemote = false
      })
    }
    return new Map([...(await ask(false)), ...this.#remoteSpace])
  }

  /** The allocated bytes, as by `du -x`. @throws Error if the path cannot be read */
  async size(path: string): Promise<number> {
    // Latin-1 keeps the bytes of names that are not UTF-8.
    const latin1 = (hostPath: string): string => Buffer.from(this.#root + hostPath).toString('latin1')
    const mountPoints = new Set([...this.#mounts.keys()].filter((each) => each.startsWith(path)).map(latin1))
    const sizeOf = async (name: string): Promise<number> => {
      const file = Buffer.from(name, 'latin1')
      const stats = await lstat(file)
      let size = stats.blocks * 512
      if (!stats.isDirectory()) return size / (stats.nlink || 1)
      // Files vanish during the walk.
      for await (const entry of await opendir(file, { encoding: 'latin1' }))
        if (!mountPoints.has(`${name}/${entry.name}`)) size += await sizeOf(`${name}/${entry.name}`).catch(() => 0)
      return size
    }
    return Math.round(await sizeOf(latin1(path)))
  }

  #diskOf(path: string): FileSystem {
    return this.#mounts.get(path) ?? (path === '/' ? { path, isRemote: false } : this.#diskOf(dirname(path)))
  }
}
