/**
 * A local copy of a file or directory that is brought up to date in passes, so that the last pass, during the freeze, copies little.
 *
 * A pass keeps a copied file only if the original's ctime is older than the previous pass. Sizes and mtimes would miss writes. Each pass
 * while the service runs begins with a flush, after which even a write through mmap updates the ctime. A renamed directory leaves the ctimes
 * of its files alone, so the passes also compare the inodes of directories. Paths are strings of bytes.
 */
import fs, { type BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import { setImmediate as yieldToEvents } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { tarOptions } from '../helper/moves/archive.ts'
import { toBuffer, toBytes } from '../helper/protocol.ts'
import { ProgramFailure, runProgram } from './programs.ts'

/** At the top of a mount point: the file system's own directory, and what a move, a restore or a backup has put there. */
export const foreignEntries = ['lost+found', '.rollcall-*']
export const isForeign = (name: string): boolean => name === 'lost+found' || name.startsWith('.rollcall-')

/** Some file systems round their times. */
const timeSlack: Millis = 2000
const clockStepMax: Millis = 500
const entriesPerTurn = 500

interface Pass {
  isFinal: boolean
  signal: AbortSignal | undefined
  /** Files with an earlier ctime have not changed since they were copied. In nanoseconds. */
  unchangedBefore: bigint
  directories: Map<string, bigint>
  /** The names of each file that has several. */
  links: Map<string, string[]>
  entryCount: number
}

export class StagedCopy {
  readonly #parent: string
  readonly #name: string
  readonly #staging: string
  readonly #excluded: ReadonlySet<string>
  /** The inode of each directory, by path. */
  #directories = new Map<string, bigint>()
  #links: string[][] = []
  #mark: { wall: Millis; monotonic: Millis } | undefined

  /**
   * @param staging a directory that only this object changes. The copy gets the name of the original
   * @param excluded paths inside the original that are neither copied nor touched
   */
  constructor(original: string, staging: string, excluded: readonly string[] = []) {
    this.#excluded = new Set(excluded.map(toBytes))
    this.#parent = posix.dirname(original)
    this.#name = toBytes(posix.basename(original))
    this.#staging = staging
  }

  /** Copies while the service runs. Call only on file systems on which a flush makes the next write update the ctime. */
  async precopy(signal?: AbortSignal): Promise<void> {
    const mark = { wall: Date.now(), monotonic: performance.now() }
    await runProgram(['sync', '--file-system', toBuffer(this.#originalOf(this.#name)).toString()], { signal })
    const pass = this.#begin(false, signal)
    await this.#copy(pass).catch((error) => {
      // Files vanish while they are copied. The final pass reports any lasting error.
      if (!(error instanceof ProgramFailure) || /No space left|quota/.test(error.message)) throw error
    })
    this.#mark = mark
    this.#directories = pass.directories
  }

  /** Removes the copies that are outdated already, which would take time during the freeze. */
  async dropOutdated(signal?: AbortSignal): Promise<void> {
    const pass = this.#begin(false, signal)
    for await (const _ of this.#visit(pass, this.#name));
    this.#directories = pass.directories
  }

  /** Call while nothing writes to the original. */
  async finalPass(signal?: AbortSignal): Promise<void> {
    const pass = this.#begin(true, signal)
    await this.#copy(pass)
    this.#links = [...pass.links.values()]
    const input = [...pass.directories.keys()].map((path) => toBuffer(`./${path}\0`))
    const options = ['--create', '--format=posix', '--no-recursion', '--null', '--files-from=-']
    await runProgram([...this.#tar, ...options], { cwd: this.#parent, input, signal })
  }

  /** Call after the freeze. Joins the hard links that separate passes have copied, and gives the directories their attributes. */
  async complete(): Promise<void> {
    for (const [first, ...others] of this.#links.map((names) => names.map((path) => toBuffer(this.#copyOf(path)))))
      for (const other of others) {
        fs.unlinkSync(other)
        fs.linkSync(first as Buffer, other)
      }
    await runProgram([...this.#tar, '--extract', '--same-owner', '--same-permissions'], { cwd: this.#staging })
  }

  /** The archive has the attributes of the directories. */
  get #tar(): string[] {
    return ['tar', ...tarOptions, `--file=${this.#staging}/.rollcall-directories.tar`]
  }

  #begin(isFinal: boolean, signal: AbortSignal | undefined): Pass {
    const { wall = 0, monotonic = 0 } = this.#mark ?? {}
    const hasStepped = Date.now() - wall - (performance.now() - monotonic) < -clockStepMax
    const unchangedBefore = BigInt(hasStepped ? 0 : Math.max(0, wall - timeSlack)) * 1_000_000n
    return { isFinal, signal, unchangedBefore, directories: new Map(), links: new Map(), entryCount: 0 }
  }

  async #copy(pass: Pass): Promise<void> {
    const cp = ['cp', '--archive', '--reflink=auto', '--parents', `--target-directory=${this.#staging}`, '--']
    const input = this.#visit(pass, this.#name)
    await runProgram(['xargs', '--null', '--no-run-if-empty', ...cp], { cwd: this.#parent, input, signal: pass.signal })
  }

  /** Creates the directories, and removes what is outdated. @yields each other entry that must be copied */
  async *#visit(pass: Pass, path: string): AsyncIterable<Buffer> {
    const original = this.#unlessVanished(pass, () => statsOf(this.#originalOf(path)))
    if (!original?.isDirectory()) return yield* this.#visitFile(pass, path, original)
    const copy = toBuffer(this.#copyOf(path))
    if (this.#directories.get(path) !== original.ino || !statsOf(this.#copyOf(path))?.isDirectory()) {
      await fs.promises.rm(copy, { recursive: true, force: true })
      fs.mkdirSync(copy, 0o700)
    }
    pass.directories.set(path, original.ino)
    const entries = this.#unlessVanished(pass, () => fs.readdirSync(toBuffer(this.#originalOf(path)), 'latin1')) ?? []
    const isExcluded = (name: string): boolean =>
      (path === this.#name && isForeign(name)) || this.#excluded.has(this.#originalOf(`${path}/${name}`))
    const names = new Set(entries.filter((name) => !isExcluded(name)))
    for (const name of fs.readdirSync(copy, 'latin1').filter((each) => !names.has(each)))
      await fs.promises.rm(toBuffer(this.#copyOf(`${path}/${name}`)), { recursive: true })
    for (const name of names) {
      if (++pass.entryCount % entriesPerTurn === 0) await yieldToEvents()
      pass.signal?.throwIfAborted()
      const stats = this.#unlessVanished(pass, () => statsOf(this.#originalOf(`${path}/${name}`)))
      if (stats?.isDirectory()) yield* this.#visit(pass, `${path}/${name}`)
      else for (const entry of this.#visitFile(pass, `${path}/${name}`, stats)) yield entry
    }
  }

  #visitFile(pass: Pass, path: string, original: BigIntStats | undefined): Buffer[] {
    const copy = statsOf(this.#copyOf(path))
    const isWanted = original !== undefined && !original.isSocket()
    if (isWanted && pass.isFinal && original.nlink > 1) {
      const key = `${original.dev} ${original.ino}`
      pass.links.set(key, [...(pass.links.get(key) ?? []), path])
    }
    const isCurrent =
      isWanted &&
      original.ctimeNs < pass.unchangedBefore &&
      (['mode', 'size', 'mtimeNs'] as const).every((field) => copy?.[field] === original[field])
    if (isCurrent) return []
    if (copy !== undefined) fs.rmSync(toBuffer(this.#copyOf(path)), { recursive: true })
    return isWanted ? [toBuffer(`${path}\0`)] : []
  }

  #unlessVanished<T>(pass: Pass, read: () => T): T | undefined {
    try {
      return read()
    } catch (error) {
      if (pass.isFinal || !['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      return undefined
    }
  }

  #originalOf(path: string): string {
    return `${toBytes(this.#parent)}/${path}`
  }

  #copyOf(path: string): string {
    return `${toBytes(this.#staging)}/${path}`
  }
}

const statsOf = (path: string): BigIntStats | undefined =>
  fs.lstatSync(toBuffer(path), { bigint: true, throwIfNoEntry: false })
