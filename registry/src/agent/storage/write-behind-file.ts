/**
 * A JSON file for data that changes often and may be outdated after a crash: written in the background, at most once a second and
 * without fsync. A file that cannot be read counts as missing.
 */
import { TooNew } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import { checksummedText, loadJson } from './json-file.ts'

const writeInterval: Millis = 1_000

export class WriteBehindFile {
  readonly #io: Pick<Io, 'clock' | 'disk' | 'log'>
  readonly #file: string
  /** A description of the file's content, for log messages. */
  readonly #description: string
  readonly #document: () => unknown
  #changed = false
  #nextWrite: Millis
  #writing: Promise<void> = Promise.resolve()

  /** @param document returns the current content; called for each write */
  constructor(io: Pick<Io, 'clock' | 'disk' | 'log'>, file: string, what: string, document: () => unknown) {
    this.#io = io
    this.#file = file
    this.#description = what
    this.#document = document
    this.#nextWrite = io.clock.now()
  }

  /** Undefined when the file is missing or cannot be read. The latter is logged with its consequence. @throws TooNew */
  static async load(io: Pick<Io, 'disk' | 'log'>, file: string, consequence: string): Promise<unknown> {
    try {
      return await loadJson(io.disk, file)
    } catch (error) {
      if (error instanceof TooNew) throw error
      io.log('warn', 'agent', `${consequence}: ${(error as Error).message}`)
      return undefined
    }
  }

  /** Schedules a write. */
  markChanged(): void {
    this.#changed = true
  }

  tick(now: Millis): void {
    if (!this.#changed || now < this.#nextWrite) return
    this.#nextWrite = now + writeInterval
    void this.flush()
  }

  /** Writes pending changes now. Resolves when the operating system has them. */
  flush(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#write())
    return this.#writing
  }

  async #write(): Promise<void> {
    if (!this.#changed) return
    this.#changed = false
    const { disk, log } = this.#io
    const beside = `${this.#file}.new`
    try {
      await disk.remove(beside)
      await disk.write(beside, 0, [new TextEncoder().encode(checksummedText(this.#document()))])
      await disk.rename(beside, this.#file)
    } catch (error) {
      log('warn', 'agent', `could not save ${this.#description}: ${(error as Error).message}`)
    }
  }
}
