/**
 * Puts a copy in its place, and sets an original aside. Each function can be repeated after an interruption. Outside of a staging directory,
 * these functions remove only empty directories and empty files, and never replace anything else.
 */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { posix } from 'node:path'
import { isWithin, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { hasEntries } from 'rollcall-core/files/examine'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { removeAcls, stagedPathOf, tarOptions } from './archive.ts'
import { addManifestPart } from './manifest-part.ts'
import { placeOf } from './survey.ts'

/** The file system's own directory, staging directories and old copies. */
const staysAtMountPoint = /^(lost\+found$|\.rollcall-)/

/** Docker creates no container whose mounts are missing. @param rootGroup the host's group that a container sees as root */
export function reserve(root: string, item: MovedItem, rootGroup: number): void {
  // The user may have taken a long time to confirm the plan.
  const { isEmpty, mountPoint } = placeOf(root, item.to)
  const hasOnlyOldCopies =
    item.mode === 'disposable' && mountPoint === item.to && !hasEntries(root + item.to, staysAtMountPoint)
  if (!isEmpty && !hasOnlyOldCopies) throw new Error(`${item.to} is no longer empty`)
  if (item.manifests) {
    const project = posix.dirname(root + item.manifests.to.file)
    fs.mkdirSync(project, { recursive: true })
    fs.chownSync(project, -1, rootGroup || -1)
    fs.chmodSync(project, rootGroup === 0 ? 0o700 : 0o710)
  }
  for (const { to, isFile } of [item, ...item.inner]) {
    fs.mkdirSync(root + (isFile ? posix.dirname(to) : to), { recursive: true })
    if (isFile) fs.appendFileSync(root + to, '')
  }
  // Keeps Docker from filling a volume before the commit point.
  if (item.mode === 'disposable') fs.mkdirSync(`${root}${item.to}/rollcall-placeholder`, { recursive: true })
}

/** Each call gives a disposable directory the attributes of its original again. @returns false, before any change, if a copy has vanished */
export function publish(root: string, items: readonly MovedItem[]): boolean {
  if (!items.every(({ staging }) => fs.existsSync(`${root}${staging}/verified`))) return false
  for (const item of items) {
    const staged = root + stagedPathOf(item)
    const to = root + item.to
    const staging = root + item.staging
    const manifest = JSON.parse(fs.readFileSync(`${staging}/verified`, 'utf8'))
    if (item.manifests) addManifestPart(root, item.manifests.to, manifest)
    if (!fs.existsSync(staged)) continue
    const keepsDirectory = isWithin(staging, to) || item.mode === 'disposable'
    // Once entries have been renamed into the directory, its empty files are data.
    if (!fs.existsSync(`${staging}/attributes`) && !vacate(root, item)) {
      throw new Error(`${item.to} is no longer empty. Move its content elsewhere, and run the command again`)
    }
    if (keepsDirectory) {
      const tar = (cwd: string, ...args: string[]) =>
        execFileSync('tar', [...tarOptions, `--file=${staging}/attributes`, ...args], { cwd })
      if (!fs.statSync(`${staging}/attributes`, { throwIfNoEntry: false })?.size)
        tar(staged, '--create', '--format=posix', '--no-recursion', '.')
      flushPaths(`${staging}/attributes`, staging)
      renameEntries(staged, to)
      removeAcls(to)
      tar(to, '--extract', '--same-owner', '--same-permissions')
    } else fs.renameSync(staged, to)
  }
  // Includes the renames of an interrupted attempt.
  for (const { to, staging, manifests } of items) {
    flushPaths(root + posix.dirname(staging), root + staging, `${root}${staging}/data`, root + to)
    if (manifests) flushPaths(root + posix.dirname(manifests.to.file), root + posix.join(manifests.to.file, '../..'))
  }
  return true
}

export function removeStaging(root: string, { staging }: MovedItem): void {
  fs.rmSync(root + staging, { recursive: true, force: true })
}

/** Undoes `reserve` and the transfer. @returns whether the item's place holds nothing */
export function discard(root: string, item: MovedItem): boolean {
  removeStaging(root, item)
  if (!vacate(root, item)) return false
  for (let path = item.to; path.length > item.existing.length; path = posix.dirname(path)) {
    if (!fs.existsSync(root + path)) continue
    if (fs.readdirSync(root + path).length > 0) break
    fs.rmdirSync(root + path)
  }
  return true
}

/** `oldCopy` is a new name, an empty volume, or a directory within a mount point. @returns whether the item's place holds nothing now */
export function setAside(root: string, item: MovedItem): boolean {
  const from = root + item.from
  const oldCopy = root + (item.oldCopy as string)
  const holdsData = (path: string) => fs.existsSync(path) && (item.isFile || hasEntries(path))
  const flushRenames = (): true => {
    flushPaths(oldCopy, posix.dirname(oldCopy), posix.join(oldCopy, item.volume ? '../..' : '..'), posix.dirname(from))
    return true
  }
  if (!holdsData(from)) return flushRenames()
  if (isWithin(oldCopy, from)) {
    fs.mkdirSync(oldCopy, { recursive: true, mode: 0o700 })
    renameEntries(from, oldCopy, staysAtMountPoint)
  } else if (holdsData(oldCopy)) return false
  else {
    fs.renameSync(from, oldCopy)
    // Docker expects the directory of a volume.
    if (item.volume) fs.mkdirSync(from)
  }
  return flushRenames()
}

/** Removes the placeholders, and the mount points that Docker has created in them, or else nothing. Keeps a directory `to` itself. */
function vacate(root: string, { to, isFile, staging }: MovedItem): boolean {
  const top = toBytes(root + to)
  if (!fs.existsSync(root + to)) return true
  const isKept = (path: string): boolean => isWithin(staging, to) && staysAtMountPoint.test(posix.basename(path))
  const paths = isFile ? [top] : entriesOf(top).filter((path) => !isKept(path))
  if (!paths.every(holdsNothing)) return false
  for (const path of paths) fs.rmSync(toBuffer(path), { recursive: true })
  return true
}

const entriesOf = (directory: string): string[] =>
  fs.readdirSync(toBuffer(directory), 'latin1').map((name) => `${directory}/${name}`)

function holdsNothing(path: string): boolean {
  const stats = fs.lstatSync(toBuffer(path))
  return stats.isDirectory() ? entriesOf(path).every(holdsNothing) : stats.isFile() && stats.size === 0
}

function renameEntries(from: string, to: string, except?: RegExp): void {
  for (const name of fs.readdirSync(from, 'latin1').filter((name) => !except?.test(name))) {
    const [before, after] = [from, to].map((each) => toBuffer(`${toBytes(each)}/${name}`)) as [Buffer, Buffer]
    // Renaming replaces a file, but only an empty directory.
    if (fs.lstatSync(after, { throwIfNoEntry: false })?.isDirectory() === false) throw new Error(`${after} exists`)
    fs.renameSync(before, after)
  }
}

export function flushPaths(...paths: string[]): void {
  for (const path of new Set(paths.filter((each) => fs.existsSync(each)))) {
    const descriptor = fs.openSync(path, 'r')
    fs.fsyncSync(descriptor)
    fs.closeSync(descriptor)
  }
}
