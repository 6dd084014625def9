/**
 * Visits a file or a directory with all its entries, except sockets and foreign entries. Paths are as in `tree.ts`.
 *
 * A container can replace any directory with a link to the host's files, so the walk reaches each entry through the descriptor of its directory.
 */
import fs, { type BigIntStats } from 'node:fs'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { isData } from './foreign-entries.ts'

export interface WalkSettings {
  /** A path in this container. */
  top: string
  /** Paths in this container that are not touched. */
  excluded: readonly string[]
  /** Whether an entry that vanishes is an error. Otherwise the walk leaves the entry out. */
  isStrict: boolean
  signal: AbortSignal | undefined
  /** Limits the walk. A selected entry may be missing, even in a strict walk. */
  selection?: Selection | undefined
}

/** The names to visit, by the path of their directory. */
export type Selection = ReadonlyMap<string, ReadonlySet<string>>

export interface FoundEntry {
  path: string
  /** Leads to the entry only during the visit. */
  source: string | Buffer
  stats: BigIntStats
  /** Of a symbolic link; otherwise ''. */
  target: string
}

/** @param chooseNames gives the names to visit. Default: all names in the directory */
export type VisitEntries = (chooseNames?: (readNames: () => string[]) => readonly string[]) => Promise<void>

interface Visitor {
  /** Whether to pass over a directory without opening it. */
  skips?(path: string, stats: BigIntStats): boolean
  directory(found: FoundEntry, visitEntries: VisitEntries): Promise<void>
  other(found: FoundEntry): Promise<void> | undefined
}

const { O_RDONLY, O_NOFOLLOW, O_DIRECTORY, S_IFMT, S_IFDIR, S_IFLNK, S_IFSOCK } = fs.constants
/** EAGAIN asks the holder of a lease, such as Samba, to give the lease up. */
const passingErrors = ['ENOENT', 'ENOTDIR', 'ELOOP', 'EINVAL', 'ENXIO', 'EAGAIN']

export async function walkTree(settings: WalkSettings, visitor: Visitor): Promise<void> {
  const { top, excluded, isStrict, signal, selection } = settings
  const prefix = toBytes(top)
  const skipped = new Set(excluded.map(toBytes))
  const attempt = <T>(path: string, read: () => T): T | undefined => unlessVanished(prefix + path, read, isStrict)
  const isWanted = (parent: string, name: string): boolean =>
    isData(parent, name) && !(skipped.size > 0 && skipped.has(`${prefix}${parent}/${name}`))
  /** Is not `async`, because a promise for each file would be slow. */
  function visit(source: string | Buffer, path: string): Promise<void> | undefined {
    signal?.throwIfAborted()
    const mustExist = isStrict && (selection === undefined || path === '')
    const stats = unlessVanished(prefix + path, () => fs.lstatSync(source, { bigint: true }), mustExist)
    const type = Number(stats?.mode) & S_IFMT
    if (stats === undefined || type === S_IFSOCK) return undefined
    if (type === S_IFDIR) return visitor.skips?.(path, stats) ? undefined : visitDirectory(source, path)
    const target = type === S_IFLNK ? attempt(path, () => fs.readlinkSync(source, 'latin1')) : ''
    return target === undefined ? undefined : visitor.other({ path, source, stats, target })
  }
  async function visitDirectory(source: string | Buffer, path: string): Promise<void> {
    const directory = attempt(path, () => fs.openSync(source, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
    if (directory === undefined) return
    try {
      const opened = pathOfDescriptor(directory)
      const stats = fs.fstatSync(directory, { bigint: true })
      const readNames = (): string[] =>
        selection ? [...(selection.get(path) ?? [])] : (attempt(path, () => fs.readdirSync(opened, 'latin1')) ?? [])
      await visitor.directory({ path, source, stats, target: '' }, async (chooseNames = readNames) => {
        // A name that is removed and created meanwhile can appear twice.
        for (const name of new Set(chooseNames(readNames))) {
          if (isTurnOver()) await nextTurn()
          const visiting = isWanted(path, name) && visit(nativePath(`${opened}/${name}`), [path, name].join('/'))
          if (visiting) await visiting
        }
      })
    } finally {
      fs.closeSync(directory)
    }
  }
  await visit(nativePath(prefix), '')
}

export const pathOfDescriptor = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}`

/** Node encodes a string as UTF-8, so only a path in ASCII can do without a buffer. */
export const nativePath = (bytes: string): string | Buffer => (/[\x80-\xff]/.test(bytes) ? toBuffer(bytes) : bytes)

/** @param isStrict whether to fail even if the entry has vanished */
export function unlessVanished<T>(path: string, read: () => T, isStrict = false): T | undefined {
  try {
    return read()
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    if (!isStrict && passingErrors.includes(code)) return undefined
    throw new Error(`cannot read ${toBuffer(path)}: ${message.replace(/,.*/s, '')}`, { cause: error })
  }
}
