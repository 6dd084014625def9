/** The content of a directory as part of a JSON recording. Supports only files, directories and symbolic links. */
import assert from 'node:assert/strict'
import { isUtf8 } from 'node:buffer'
import fs from 'node:fs'
import { dirname, join } from 'node:path'

/** A directory has none of `text`, `base64`, `omittedBytes` and `link`. */
export interface RecordedFile {
  path: string
  mode: number
  modifiedAt: number
  /** `UID:GID`. Absent for root. */
  owner?: string
  text?: string
  /** The content of a file that is not text. */
  base64?: string
  /** The size of a file whose content is not recorded. */
  omittedBytes?: number
  /** Present if the file has several names. Only comparable with the other files of the host. */
  inode?: number
  /** The target of a symbolic link. */
  link?: string
}

interface Exclusions {
  /** The paths that are left out. */
  skipped?: RegExp
  /** The paths whose content is left out. */
  withoutContent?: RegExp
}

interface Restoration {
  /** Gives the new target of a symbolic link. Without this function, such links are left out, because they lead out of the directory. */
  relocate?: (link: string) => string
  /** The restored path of each recorded inode. Pass the same map for all directories between which files have hard links. */
  inodes?: Map<number, string>
}

/** Leaves out sockets. Empty if the directory does not exist. */
export function recordFiles(directory: string, { skipped, withoutContent }: Exclusions = {}): RecordedFile[] {
  const paths = fs.existsSync(directory) ? fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }) : []
  return paths.sort().flatMap((path): RecordedFile | [] => {
    if (skipped?.test(path)) return []
    const stats = fs.lstatSync(join(directory, path))
    if (stats.isSocket()) return []
    const owner = stats.uid + stats.gid > 0 && { owner: `${stats.uid}:${stats.gid}` }
    const inode = stats.isFile() && stats.nlink > 1 && { inode: stats.ino }
    const entry = { path, mode: stats.mode & 0o7777, modifiedAt: stats.mtimeMs, ...owner, ...inode }
    if (stats.isDirectory()) return entry
    if (stats.isSymbolicLink()) return { ...entry, link: fs.readlinkSync(join(directory, path)) }
    assert.ok(stats.isFile(), `expected a file, a directory or a link at ${join(directory, path)}`)
    if (withoutContent?.test(path)) return { ...entry, omittedBytes: stats.size }
    const content = fs.readFileSync(join(directory, path))
    return isUtf8(content) ? { ...entry, text: content.toString() } : { ...entry, base64: content.toString('base64') }
  })
}

/** The files belong to the current user. A file without recorded content is empty. */
export function restoreFiles(
  directory: string,
  files: readonly RecordedFile[],
  { relocate, inodes = new Map() }: Restoration = {},
): void {
  fs.mkdirSync(directory, { recursive: true })
  for (const { path, text, base64, omittedBytes, inode, link, mode, modifiedAt } of files) {
    const target = join(directory, path)
    if (link !== undefined) {
      if (relocate) fs.symlinkSync(relocate(link), target)
      continue
    }
    const isFile = (text ?? base64 ?? omittedBytes) !== undefined
    fs.mkdirSync(isFile ? dirname(target) : target, { recursive: true })
    const otherName = inode === undefined ? undefined : inodes.get(inode)
    if (otherName !== undefined) fs.linkSync(otherName, target)
    else if (isFile) fs.writeFileSync(target, text ?? Buffer.from(base64 ?? '', 'base64'))
    if (inode !== undefined) inodes.set(inode, target)
    fs.chmodSync(target, mode)
    fs.utimesSync(target, modifiedAt / 1000, modifiedAt / 1000)
  }
}
