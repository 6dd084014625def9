/** Lists and reads the sources of mounts on the user's machine. */
import { createHash } from 'node:crypto'
import { type BigIntStats, createReadStream } from 'node:fs'
import { lstat, readdir, readlink, stat } from 'node:fs/promises'
import { type LocalEntry, type Mount, type Owner, stampOf } from '../protocol/file-sync.ts'
import { isWithin, parentOf, toBuffer } from './byte-paths.ts'

export interface LocalMount extends Mount {
  /** The absolute path on the user's machine, as bytes. */
  source: string
}

export type { Owner }

/** A file that has changed within this many milliseconds can change again without getting a new timestamp. */
const timestampResolution = 2000
/** The number of IDs that userns-remap gives to containers. */
const remappedIds = 65536

/** The owner on the host for a local owner. @param root the host's user and group that a container sees as root */
export function ownerOnHost(local: Owner | BigIntStats, root: Owner): Owner {
  const shifted = (key: keyof Owner): number => Number(local[key]) + (local[key] < remappedIds ? root[key] : 0)
  return { uid: shifted('uid'), gid: shifted('gid') }
}

/** @param root the host's user and group that a container sees as root */
export async function listFiles(
  mounts: readonly LocalMount[],
  root: Owner,
  knownHashes: ReadonlyMap<string, string>,
): Promise<Map<string, LocalEntry>> {
  const entries = new Map<string, LocalEntry>()
  const placeholder = directoryEntry(root)
  const entryOf = (stats: BigIntStats): LocalEntry => ({
    ...placeholder,
    mode: Number(stats.mode) & 0o7777,
    ...ownerOnHost(stats, root),
    modifiedAt: Number(stats.mtimeMs) / 1000,
  })

  async function visit(path: string, source: string): Promise<void> {
    const file = toBuffer(source)
    try {
      // Docker follows the links on the way to a mount's source. The container follows all other links.
      const leadsToMount = mounts.some((mount) => isWithin(mount.path, path))
      const stats = leadsToMount ? await stat(file, { bigint: true }) : await lstat(file, { bigint: true })
      if (stats.isSymbolicLink()) {
        entries.set(path, { ...entryOf(stats), type: 'link', mode: 0o777, content: await readlink(file, 'latin1') })
      } else if (stats.isDirectory()) {
        entries.set(path, entryOf(stats))
        for (const name of await readdir(file, 'latin1')) await visit(`${path}/${name}`, `${source}/${name}`)
      } else if (stats.isFile()) {
        const stamp = stampOf(stats)
        const size = Number(stats.size)
        const isSettled = Date.now() - Number(stats.ctimeMs) > timestampResolution
        const content = knownHashes.get(stamp) ?? (await hashOf(source, size))
        entries.set(path, { ...entryOf(stats), type: 'file', content, size, ...(isSettled && { stamp }) })
      }
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (['EACCES', 'EPERM'].includes(code)) entries.set(path, { ...placeholder, isUnreadable: true })
      else if (!['ENOENT', 'ENOTDIR', 'ELOOP'].includes(code)) throw error
    }
  }

  for (const { path, source } of mounts.toSorted((a, b) => a.path.length - b.path.length))
    if (!entries.has(path)) await visit(path, source)
  return withParents(entries, mounts, root)
}

const directoryEntry = (root: Owner): LocalEntry => ({
  ...root,
  type: 'directory',
  content: '',
  size: 0,
  mode: 0o755,
  modifiedAt: 0,
})

/** Adds a placeholder for each missing mount, and for the directories that lead to the mounts. */
export function withParents(
  entries: Map<string, LocalEntry>,
  mounts: readonly Mount[],
  root: Owner,
): Map<string, LocalEntry> {
  for (const { path } of mounts)
    for (let each = path; each !== ''; each = parentOf(each))
      if (!entries.has(each)) entries.set(each, { ...directoryEntry(root), isPlaceholder: true })
  return entries
}

/** Leaves out what has been appended since the file was listed. */
export async function* contentOf(source: string, size: number): AsyncIterable<Buffer> {
  if (size > 0) yield* createReadStream(toBuffer(source), { end: size - 1 })
}

async function hashOf(source: string, size: number): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of contentOf(source, size)) hash.update(chunk)
  return hash.digest('base64')
}
