/**
 * Reads what has changed in the original of a staged copy. A pass may run during the freeze, so it leaves all other work to `applyPass`:
 * it writes the differing blocks of large files into the copy, and collects the rest in the directory `incoming`.
 *
 * A container can replace any directory with a link to the host's files, so the pass opens each entry through the descriptor of its
 * directory. Paths are strings of bytes, and begin with the name of the original.
 */
import fs, { type BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import { toBuffer, toBytes } from '../helper/protocol.ts'
import { archiveAttributes, copyAttributes } from './file-attributes.ts'
import { updateBlocks } from './file-blocks.ts'
import { Fingerprints, fingerprintOf } from './fingerprints.ts'
import { ProgramFailure, runProgram } from './programs.ts'
import { isForeign, keptCopyPrefix } from './trees/foreign-entries.ts'
import { isTurnOver, nextTurn } from './turns.ts'

export interface CopyRules {
  /** Paths inside the original that are neither copied nor touched. */
  excluded: readonly string[]
  /** Whether each write after a flush updates the ctime. Otherwise a pass compares the content of all files. */
  hasReliableTimes: boolean
  /** For blocks that are written after the freeze. The copies of one freeze share it. */
  spareMemory: { bytes: number }
  /** Fails unless the disk can spare these bytes. @returns how many it can spare */
  requireRoom(bytes: number): Promise<number>
}

interface PassSettings extends CopyRules {
  original: string
  /** Holds the copy. */
  directory: string
  /** An empty directory on the same file system. */
  scratch: string
  /** Where a clone may succeed. Empty without reflinks. */
  clonePaths: readonly string[]
  known: Fingerprints
  /** Whether any further change will give the file another ctime. */
  isSettled(stats: BigIntStats): boolean
  /** Whether nothing writes to the original. */
  isFinal: boolean
  signal: AbortSignal | undefined
}

type Outcome = 'kept' | 'changed' | 'vanished'

const { O_RDONLY, O_RDWR, O_NOFOLLOW, O_NONBLOCK, O_DIRECTORY, COPYFILE_FICLONE_FORCE } = fs.constants
/** To replace such a file is cheaper than to update it. */
const smallFileMax = 16_384
const largeFileMin = 1e6
/** The services write too, so a pass looks at the free space again after this many bytes. */
const allowanceMax = 64e6
const comparedFields = ['mode', 'uid', 'gid', 'mtimeNs'] as const

export class CopyPass {
  readonly settings: PassSettings
  readonly incoming: string
  /** Has the attributes of `changedDirectories`. */
  readonly archive: string
  readonly fingerprints = new Fingerprints()
  /** The entries of the copy that the original no longer has. */
  readonly removed: string[] = []
  /** The files whose blocks were updated. An empty file in `incoming` has the attributes. */
  readonly updated: string[] = []
  readonly deferredWrites: { path: string; blocks: Buffer; position: number }[] = []
  readonly largeClones: string[] = []
  /** The further names of files. */
  readonly links: [first: string, further: string][] = []
  /** Only a final pass lists them. */
  readonly changedDirectories: string[] = []
  readonly #excluded: ReadonlySet<string>
  /** For each original with several names. `inode` is that of the copy, if the copy stays as it is. */
  readonly #firstNames = new Map<string, { path: string; inode: bigint | undefined }>()
  /** Names that share a file in the copy may have become separate files. Only the first name may use the shared file. */
  readonly #usedInodes = new Set<bigint>()
  #allowance = 0
  #lastParent = ''

  constructor(settings: PassSettings) {
    const { scratch, excluded, original } = settings
    this.settings = settings
    this.incoming = `${scratch}/incoming`
    this.archive = `${scratch}/directories.tar`
    this.#excluded = new Set(excluded.map((path) => toBytes(posix.relative(posix.dirname(original), path))))
  }

  async run(): Promise<void> {
    const { original, isFinal, signal } = this.settings
    const parent = posix.dirname(original)
    fs.mkdirSync(this.incoming)
    let failure: unknown
    let isComplete = false
    const top = this.#visit(toBuffer(toBytes(original)), toBytes(posix.basename(original)), true)
    // A failure of cp must not hide an incomplete walk.
    async function* walk(): AsyncIterable<string> {
      try {
        yield* top
        isComplete = true
      } catch (error) {
        failure = error
      }
    }
    await copyAttributes(parent, this.incoming, walk(), signal).catch((error) => {
      // Files vanish while they are copied. The final pass reports any lasting error.
      const isHarmless = error instanceof ProgramFailure && !/No space left|quota/.test(error.message)
      if (isFinal || !isComplete || !isHarmless) failure ??= error
    })
    // Waits for the file that is being read.
    await top.return(false)
    if (failure) throw failure
    if (this.changedDirectories.length > 0)
      await archiveAttributes(parent, this.archive, this.changedDirectories.reverse(), signal)
  }

  /**
   * @param hasParent whether the copy has the entry's directory
   * @yields each entry whose attributes `incoming` needs
   * @returns whether `applyPass` may replace the entry, which changes the mtime of its directory
   */
  async *#visit(source: Buffer, path: string, hasParent: boolean): AsyncGenerator<string, boolean> {
    if (isTurnOver()) await nextTurn()
    this.settings.signal?.throwIfAborted()
    const copy = hasParent ? statsOf(below(this.settings.directory, path)) : undefined
    const stats = this.#unlessVanished(path, () => fs.lstatSync(source, { bigint: true }))
    if (stats?.isDirectory())
      return yield* this.#visitDirectory(source, path, stats, copy?.isDirectory() ? copy : undefined)
    if (stats === undefined || stats.isSocket()) {
      if (copy) this.removed.push(path)
      return copy !== undefined
    }
    const key = stats.nlink > 1 ? `${stats.dev} ${stats.ino}` : ''
    const first = this.#firstNames.get(key)
    if (first) {
      if (copy && copy.ino === first.inode) return false
      this.links.push([first.path, path])
      return true
    }
    const own = copy && !this.#usedInodes.has(copy.ino) ? copy : undefined
    if (own && own.nlink > 1) this.#usedInodes.add(own.ino)
    const fingerprint = this.#fingerprintOf(path, stats)
    const isKnown = this.#isKnown(fingerprint, stats, own) && own?.size === stats.size
    let outcome: Outcome = isKnown ? 'kept' : 'changed'
    if (stats.isFile() && !(isKnown && this.settings.hasReliableTimes))
      outcome = await this.#readFile(source, path, stats, own?.isFile() ? own : undefined, isKnown)
    if (outcome === 'vanished') return true
    if (key) this.#firstNames.set(key, { path, inode: outcome === 'kept' ? own?.ino : undefined })
    if (this.settings.isSettled(stats)) this.fingerprints.add(fingerprint)
    if (outcome === 'kept') return false
    this.#incomingPath(path)
    yield path
    return true
  }

  async *#visitDirectory(
    source: Buffer,
    path: string,
    stats: BigIntStats,
    copy: BigIntStats | undefined,
  ): AsyncGenerator<string, boolean> {
    const { directory, isFinal, isSettled } = this.settings
    const descriptor = this.#unlessVanished(path, () => fs.openSync(source, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
    if (descriptor === undefined) return true
    try {
      const isWanted = (name: string): boolean =>
        !(path.includes('/') ? name.startsWith(keptCopyPrefix) : isForeign(name)) &&
        !this.#excluded.has(`${path}/${name}`)
      const names = new Set(
        this.#unlessVanished(path, () => fs.readdirSync(pathOf(descriptor), 'latin1'))?.filter(isWanted),
      )
      const gone = copy ? fs.readdirSync(below(directory, path), 'latin1').filter((name) => !names.has(name)) : []
      for (const name of gone) this.removed.push(`${path}/${name}`)
      if (!copy) fs.mkdirSync(this.#incomingPath(path), 0o700)
      const fingerprint = this.#fingerprintOf(path, stats)
      let hasChanged = gone.length > 0 || !this.#isKnown(fingerprint, stats, copy)
      for (const name of names)
        if (yield* this.#visit(toBuffer(`${pathOf(descriptor)}/${name}`), `${path}/${name}`, copy !== undefined))
          hasChanged = true
      if (hasChanged && isFinal) this.changedDirectories.push(path)
      if ((isFinal || !hasChanged) && isSettled(stats)) this.fingerprints.add(fingerprint)
      return hasChanged
    } finally {
      fs.closeSync(descriptor)
    }
  }

  /** @param isKnown whether only the content can differ */
  async #readFile(
    source: Buffer,
    path: string,
    stats: BigIntStats,
    copy: BigIntStats | undefined,
    isKnown: boolean,
  ): Promise<Outcome> {
    const { directory, signal, isFinal } = this.settings
    const original = this.#unlessVanished(path, () => fs.openSync(source, O_RDONLY | O_NOFOLLOW | O_NONBLOCK))
    if (original === undefined) return 'vanished'
    let target: number | undefined
    try {
      const opened = fs.fstatSync(original, { bigint: true })
      if (!opened.isFile() || opened.ino !== stats.ino) {
        if (isFinal) throw new Error(`another program has replaced ${toBuffer(path)} during the copy`)
        return 'vanished'
      }
      const size = Number(stats.size)
      const allocated = Number(stats.blocks) * 512
      if ((!isKnown || size >= largeFileMin) && (await this.#clone(original, path, size))) return 'changed'
      if (size > 4 * allocated + 64e6) {
        // Unlike Node, cp can skip holes without reading them.
        await this.#reserve(allocated)
        const sparse = `${this.settings.scratch}/sparse`
        await runProgram(['cp', '--no-preserve=mode', `/proc/${process.pid}/fd/${original}`, sparse], { signal })
        fs.renameSync(sparse, this.#incomingPath(path))
        return 'changed'
      }
      const isUpdate = copy !== undefined && (isKnown || size > smallFileMax) && isWritable(copy)
      await this.#reserve(allocated - (isUpdate ? Number(copy.blocks) * 512 : 0))
      target = isUpdate
        ? fs.openSync(below(directory, path), O_RDWR | O_NOFOLLOW)
        : fs.openSync(this.#incomingPath(path), 'wx', 0o600)
      const defer = (blocks: Buffer, position: number): boolean => isUpdate && this.#defer(path, blocks, position)
      const hasChanged = await updateBlocks(original, target, size, signal, defer)
      if (!isUpdate) return 'changed'
      if (isKnown && !hasChanged) return 'kept'
      fs.writeFileSync(this.#incomingPath(path), '', { flag: 'wx', mode: 0o600 })
      this.updated.push(path)
      return 'changed'
    } finally {
      fs.closeSync(original)
      if (target !== undefined) fs.closeSync(target)
    }
  }

  /** @returns false if this file cannot be cloned */
  async #clone(original: number, path: string, size: number): Promise<boolean> {
    for (const clone of this.settings.clonePaths) {
      try {
        if (size < largeFileMin) fs.copyFileSync(pathOf(original), clone, COPYFILE_FICLONE_FORCE)
        else await fs.promises.copyFile(pathOf(original), clone, COPYFILE_FICLONE_FORCE)
      } catch {
        continue
      }
      fs.chmodSync(clone, 0o600)
      fs.renameSync(clone, this.#incomingPath(path))
      if (size >= largeFileMin) this.largeClones.push(path)
      return true
    }
    return false
  }

  /** A scattered write can wait for the disk, so the final pass holds as many blocks in memory as it may. */
  #defer(path: string, blocks: Buffer, position: number): boolean {
    const { isFinal, spareMemory } = this.settings
    if (!isFinal || blocks.length > spareMemory.bytes) return false
    spareMemory.bytes -= blocks.length
    this.deferredWrites.push({ path, blocks: Buffer.from(blocks), position })
    return true
  }

  async #reserve(bytes: number): Promise<void> {
    if (bytes <= 0) return
    if (bytes > this.#allowance) this.#allowance = Math.min(await this.settings.requireRoom(bytes), allowanceMax)
    this.#allowance -= bytes
  }

  /** Creates the directories above the path. */
  #incomingPath(path: string): Buffer {
    const parent = posix.dirname(path)
    if (parent !== this.#lastParent) fs.mkdirSync(below(this.incoming, parent), { recursive: true, mode: 0o700 })
    this.#lastParent = parent
    return below(this.incoming, path)
  }

  /** What a pass has noted without a flush says nothing about the content. */
  #fingerprintOf(path: string, stats: BigIntStats): bigint {
    return fingerprintOf(`${this.settings.hasReliableTimes} ${path}`, stats)
  }

  /** A copy that a failed pass has written to has another mtime. */
  #isKnown(fingerprint: bigint, stats: BigIntStats, copy: BigIntStats | undefined): boolean {
    return comparedFields.every((field) => copy?.[field] === stats[field]) && this.settings.known.has(fingerprint)
  }

  #unlessVanished<T>(path: string, read: () => T): T | undefined {
    try {
      return read()
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException
      // EAGAIN asks the holder of a lease, such as Samba, to give it up.
      if (!this.settings.isFinal && ['ENOENT', 'ENOTDIR', 'ELOOP', 'ENXIO', 'EAGAIN'].includes(code)) return undefined
      throw new Error(
        `cannot read ${below(posix.dirname(this.settings.original), path)}: ${message.replace(/,.*/s, '')}`,
        { cause: error },
      )
    }
  }
}

const pathOf = (descriptor: number): string => `/proc/self/fd/${descriptor}`
const isWritable = ({ mode }: BigIntStats): boolean => process.getuid?.() === 0 || (mode & 0o200n) !== 0n
export const below = (directory: string, path: string): Buffer => toBuffer(`${toBytes(directory)}/${path}`)
export const statsOf = (path: Buffer): BigIntStats | undefined =>
  fs.lstatSync(path, { bigint: true, throwIfNoEntry: false })
