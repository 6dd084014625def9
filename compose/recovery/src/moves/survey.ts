/** Describes paths of the host, whose root directory is mounted at `root`. Changes nothing. */
import { createHash } from 'node:crypto'
import fs, { type BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { hasEntries, resolveBelow } from 'rollcall-core/files/examine'
import { isSource } from 'rollcall-core/files/file-groups'
import { MountTable } from 'rollcall-core/files/mount-table'

export interface Place {
  /** Without symbolic links. */
  path: string
  type: 'file' | 'directory' | 'other' | 'missing'
  /** Whether the path is missing or an empty directory. */
  isEmpty: boolean
  /** The deepest part of the path that exists. */
  existing: string
  mountPoint: string
  fileSystem: string
  mountsBelow: string[]
  /** Tells whether two places share their free space. */
  device: number
  freeBytes: number
  /** Null if the file system has no limit. */
  freeInodes: number | null
}

export interface Content {
  /** The space on disk. */
  bytes: number
  inodes: number
  /** Whether all files are programs, settings or documents, judging by their names. */
  isSource: boolean
  /** Covers the names, types, sizes, owners, modes, times and links of all entries. */
  digest: string
}

/** Touches the path, and so waits for the server of a network mount. */
export function placeOf(root: string, requested: string, mounts: MountTable = new MountTable(root)): Place {
  const { existing, rest } = resolveBelow(root, requested)
  const path = posix.join(existing, ...rest)
  const stats = fs.lstatSync(root + existing)
  const type = rest.length > 0 ? 'missing' : stats.isDirectory() ? 'directory' : stats.isFile() ? 'file' : 'other'
  const { bavail, bsize, files, ffree } = fs.statfsSync(root + existing)
  const { point, fileSystem } = mounts.mountOf(path)
  return {
    path,
    type,
    isEmpty: type === 'missing' || (type === 'directory' && !hasEntries(root + path)),
    existing,
    mountPoint: point,
    fileSystem,
    mountsBelow: mounts.pointsBelow(path),
    device: stats.dev,
    freeBytes: bavail * bsize,
    freeInodes: files === 0 ? null : ffree,
  }
}

/** Like `placeOf`, but knows a path on a network mount only from the mount table, and takes it for a directory with content. */
export function untouchedPlaceOf(root: string, requested: string): Place {
  const mounts = new MountTable(root)
  const path = mounts.resolve(requested)
  if (!mounts.isOnNetwork(path)) return placeOf(root, path, mounts)
  const { point: mountPoint, fileSystem } = mounts.mountOf(path)
  const space = { device: 0, freeBytes: 0, freeInodes: null }
  return { path, type: 'directory', isEmpty: false, existing: path, mountPoint, fileSystem, mountsBelow: [], ...space }
}

/**
 * Skips sockets, which tar does not copy, and the files that a running service removes in the meantime.
 * @param only the entries to visit, as byte strings that start with `.`, with their parents
 */
export function contentAt(top: string, only?: readonly string[]): Content {
  const content = { bytes: 0, inodes: 0, isSource: true }
  const hash = createHash('sha256')
  const firstNames = new Map<bigint, string>()
  function visit(path: string): void {
    const file = toBuffer(toBytes(top) + path)
    try {
      const stats: BigIntStats = fs.lstatSync(file, { bigint: true })
      if (stats.isSocket()) return
      const { mode, uid, gid, mtimeNs, size, rdev, ino, nlink, blocks } = stats
      const firstName = firstNames.get(ino)
      // tar gives each name of a device or a pipe its own inode.
      if (nlink > 1 && (stats.isFile() || stats.isSymbolicLink())) firstNames.set(ino, firstName ?? path)
      const detail = stats.isSymbolicLink() ? fs.readlinkSync(file, 'latin1') : stats.isFile() ? size : rdev
      hash.update(`${[path, mode, uid, gid, mtimeNs / 1_000_000_000n, detail, firstName].join('\0')}\0`)
      if (firstName !== undefined) return
      content.bytes += Number(blocks) * 512
      content.inodes++
      if (!stats.isDirectory()) content.isSource &&= isSource(top + path)
      else if (!only) for (const name of fs.readdirSync(file, 'latin1').sort()) visit(`${path}/${name}`)
    } catch (error) {
      if (path === '' || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
  for (const name of only ?? ['.']) visit(name.slice(1))
  return { ...content, digest: hash.digest('base64') }
}
