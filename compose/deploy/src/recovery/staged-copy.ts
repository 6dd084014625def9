/**
 * A local copy of a file or directory that is brought up to date in passes, so that each pass costs only what has changed.
 *
 * A pass skips a file whose inode and ctime are those that the previous pass has noted. Sizes and mtimes would miss writes. A pass notes
 * only ctimes that are older than the last flush, after which even a write through mmap updates the ctime. Later passes compare for
 * equality, so a step of the clock between backups does no harm.
 */
import fs, { type BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { applyPass } from './apply-pass.ts'
import { below, CopyPass, type CopyRules } from './copy-pass.ts'
import { Fingerprints } from './fingerprints.ts'
import { removePaths, runProgram } from './programs.ts'

/** Some file systems round their times. */
const timeSlack: Millis = 2000
const btrfsType = 0x9123683e

export class StagedCopy {
  /** Even so, a single file may refuse to be cloned. */
  readonly hasReflinks: boolean
  readonly #original: string
  readonly #directory: string
  readonly #scratch: string
  #rules!: CopyRules
  #clonePaths: string[] | undefined
  #known = new Fingerprints()
  #flush = { wall: 0, monotonic: 0 }
  #precopyCount = 0
  #finalPass: CopyPass | undefined

  /** @param directory only this object changes it. The copy gets the name of the original */
  constructor(original: string, directory: string) {
    this.#original = original
    this.#directory = directory
    this.#scratch = `${directory}/.rollcall-pass`
    this.hasReflinks = fs.lstatSync(original).dev === fs.statSync(directory).dev && hasReflinks(directory)
  }

  /** Call before the passes of each backup. */
  async begin(rules: CopyRules): Promise<void> {
    this.#rules = rules
    this.#precopyCount = 0
    this.#clonePaths ??= await this.#createClonePaths()
    await this.#flushOriginal()
  }

  /** Copies while the service runs. */
  async precopy(): Promise<void> {
    if (this.#precopyCount++ > 0) await this.#flushOriginal()
    await this.#apply(await this.#read(false))
  }

  /** Call while nothing writes to the original. */
  async finalPass(signal?: AbortSignal): Promise<void> {
    this.#finalPass = await this.#read(true, signal)
  }

  /** Call after the freeze. */
  async complete(): Promise<void> {
    await this.#apply(this.#finalPass as CopyPass)
  }

  /** Call between backups. Removes the clones of busy files, because each write to a shared block fragments the original. */
  async rest(): Promise<void> {
    const pass = this.#finalPass
    this.#finalPass = undefined
    if (fs.existsSync(this.#scratch)) await removePaths([this.#scratch])
    else if (pass && this.#precopyCount > 0)
      for (const path of pass.largeClones) await fs.promises.unlink(below(this.#directory, path))
  }

  /** Frees the space of the copy. */
  clear(): Promise<void> {
    return removePaths([`${this.#directory}/${posix.basename(this.#original)}`])
  }

  async #flushOriginal(): Promise<void> {
    const flush = { wall: Date.now(), monotonic: performance.now() }
    if (this.#rules.hasReliableTimes) await runProgram(['sync', '--file-system', this.#original])
    this.#flush = flush
  }

  async #read(isFinal: boolean, signal?: AbortSignal): Promise<CopyPass> {
    const flush = this.#flush
    const isSettled = ({ ctimeMs }: BigIntStats): boolean => {
      // The clock may have been set back since the flush.
      flush.wall = Math.min(flush.wall, Date.now() - (performance.now() - flush.monotonic))
      return ctimeMs < flush.wall - timeSlack
    }
    fs.mkdirSync(this.#scratch, 0o700)
    const pass = new CopyPass({
      ...this.#rules,
      original: this.#original,
      directory: this.#directory,
      scratch: this.#scratch,
      clonePaths: this.#clonePaths ?? [],
      known: this.#known,
      isSettled,
      isFinal,
      signal,
    })
    await pass.run()
    return pass
  }

  async #apply(pass: CopyPass): Promise<void> {
    this.#known = new Fingerprints()
    await applyPass(pass)
    this.#known = pass.fingerprints
  }

  /**
   * btrfs clones only between files that agree in the attribute C, which a new file inherits from its directory. Its subvolumes have
   * device numbers of their own, so a clone is always worth a try. Without chattr, the files with the other attribute are copied.
   */
  async #createClonePaths(): Promise<string[]> {
    if (fs.statfsSync(this.#directory).type !== btrfsType) return this.hasReflinks ? [`${this.#scratch}/clone`] : []
    const paths: string[] = []
    for (const attribute of ['-C', '+C']) {
      const directory = `${this.#directory}/.rollcall-clones${attribute}`
      fs.mkdirSync(directory, 0o700)
      await runProgram(['chattr', attribute, directory]).catch(() => {})
      paths.push(`${directory}/clone`)
    }
    return paths
  }
}

function hasReflinks(directory: string): boolean {
  const original = `${directory}/.original`
  const clone = `${directory}/.clone`
  try {
    fs.writeFileSync(original, 'x')
    fs.copyFileSync(original, clone, fs.constants.COPYFILE_FICLONE_FORCE)
    return true
  } catch {
    return false
  } finally {
    for (const file of [original, clone]) fs.rmSync(file, { force: true })
  }
}
