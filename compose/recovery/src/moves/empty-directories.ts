/**
 * When Docker creates a container on an empty volume, it gives the volume the owner and the mode of the image's directory. That would undo
 * what the service or a job once set. So a takeover and a restore note both before they create containers, and set them again afterwards.
 */
import fs from 'node:fs'
import { hasEntries } from 'rollcall-core/files/examine'
import { flushPaths } from './renames.ts'

/** Field names are stored; never rename them. */
export interface EmptyDirectory {
  /** A path of the host. */
  path: string
  uid: number
  gid: number
  mode: number
}

export const emptyDirectoriesOf = (root: string, paths: readonly string[]): EmptyDirectory[] =>
  paths.flatMap((path) => {
    const stats = fs.lstatSync(root + path, { throwIfNoEntry: false })
    if (!stats?.isDirectory() || hasEntries(root + path)) return []
    return { path, uid: stats.uid, gid: stats.gid, mode: stats.mode & 0o7777 }
  })

/** Call before any container starts. The image's files keep their own owners. */
export function restoreOwners(root: string, directories: readonly EmptyDirectory[]): void {
  for (const { path, uid, gid, mode } of directories) {
    if (!fs.lstatSync(root + path, { throwIfNoEntry: false })?.isDirectory()) continue
    fs.chownSync(root + path, uid, gid)
    fs.chmodSync(root + path, mode)
    flushPaths(root + path)
  }
}
