/**
 * Lets a move copy a directory while the service runs, and only the differences after the stop. The early copy may be inconsistent, so
 * the target keeps only the regular files that have had the same path, inode and ctime from before that copy until after the stop,
 * and whose writes had ended before that copy.
 * Names are byte strings that start with `.`.
 */
import { execFile } from 'node:child_process'
import fs, { type BigIntStats } from 'node:fs'
import { promisify } from 'node:util'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { awaitWrites, suggestsDirectWrites, type WrittenFile } from '../system/pending-writes.ts'

/** A write within the same tick of the file system's clock leaves the ctime unchanged. In milliseconds. */
const settlingTime = 2000
/** The wait for direct writes could disturb an upload, so a newer file that needs this wait is copied after the stop. */
const uploadTime = 60_000
const sliceSize = 2000

interface QuietFile extends WrittenFile {
  name: string
  stamp: string
}

const stampOf = ({ ino, ctimeNs }: BigIntStats): string => `${ino} ${ctimeNs}`

/** The source's side. Lives as long as the helper. */
export class EarlyCopies {
  /** By the directory, and by the name of the file. */
  readonly #stamps = new Map<string, Map<string, string>>()

  /** Call before the early copy. */
  async note(top: string): Promise<void> {
    const stamps = new Map<string, string>()
    const slice: QuietFile[] = []
    const endSlice = async (): Promise<void> => {
      const outcomes = await awaitWrites(slice)
      for (const [at, { name, stamp }] of slice.splice(0).entries())
        if (outcomes[at] === 'ended') stamps.set(name, stamp)
    }
    for (const file of quietFilesOf(top)) if (slice.push(file) === sliceSize) await endSlice()
    await endSlice()
    // A write through mmap changes the ctime only if the page has been flushed since the previous write.
    await promisify(execFile)('sync', ['--file-system', top])
    this.#stamps.set(top, stamps)
  }

  /** Call after the stop. `others` has all directories, each before its entries. */
  compare(top: string): { unchanged: string[]; others: string[] } {
    const stamps = this.#stamps.get(top)
    this.#stamps.delete(top)
    const entries = Array.from(entriesOf(top), ([name, stats]) => ({
      name,
      inode: stats.ino,
      isChanged: stamps?.get(name) !== stampOf(stats),
    }))
    // tar links only the names that are in the same archive.
    const changed = new Set(entries.filter(({ isChanged }) => isChanged).map(({ inode }) => inode))
    return {
      unchanged: entries.filter(({ inode }) => !changed.has(inode)).map(({ name }) => name),
      others: entries.filter(({ inode }) => changed.has(inode)).map(({ name }) => name),
    }
  }
}

/** Leaves no symbolic link through which the second archive could be written. @returns the remaining directories */
export function keepOnly(top: string, files: readonly string[]): string[] {
  const keptFiles = new Set(files)
  const keptDirectories = new Set(['.'])
  for (const name of files)
    for (let end = name.lastIndexOf('/'); end > 0; end = name.lastIndexOf('/', end - 1))
      keptDirectories.add(name.slice(0, end))
  const remaining: string[] = []
  for (const [name, stats] of entriesOf(top)) {
    if (stats.isDirectory() && keptDirectories.has(name)) remaining.push(name)
    else if (!(stats.isFile() && keptFiles.has(name))) fs.rmSync(pathOf(top, name), { recursive: true })
  }
  return remaining
}

const pathOf = (top: string, name: string): Buffer => toBuffer(`${toBytes(top)}/${name}`)

/** The files that get another ctime with any write that begins from now on. */
function* quietFilesOf(top: string): Iterable<QuietFile> {
  const now = Date.now()
  for (const [name, stats] of entriesOf(top)) {
    const isDirect = suggestsDirectWrites(Number(stats.size))
    if (!stats.isFile() || stats.ctimeMs >= now - (isDirect ? uploadTime : settlingTime)) continue
    yield { name, stamp: stampOf(stats), path: `${toBytes(top)}/${name}`, inode: `${stats.dev} ${stats.ino}`, isDirect }
  }
}

/** Skips the entries that vanish during the walk. */
function* entriesOf(top: string, name = '.'): Iterable<[name: string, stats: BigIntStats]> {
  try {
    const stats = fs.lstatSync(pathOf(top, name), { bigint: true })
    yield [name, stats]
    if (!stats.isDirectory()) return
    for (const entry of fs.readdirSync(pathOf(top, name), 'latin1')) yield* entriesOf(top, `${name}/${entry}`)
  } catch (error) {
    if (name === '.' || !['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}
