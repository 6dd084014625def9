/**
 * Log files with rotation by size and age, named as in Consul: `consul-<nanoseconds since 1970>.log`. Lines are written
 * synchronously, so that the last ones before a halt are not lost. A file that was moved, as by logrotate, or deleted is opened anew
 * at the next line.
 */
import { closeSync, fstatSync, openSync, readdirSync, rmSync, statSync, writeSync } from 'node:fs'
import { join, parse } from 'node:path'
import type { Millis } from '../model.ts'

interface LogFileOptions {
  /** A folder, ending in `/`, or a file whose name gets a timestamp. */
  path: string
  /** The size at which a new file begins; 0: no limit. */
  bytes: number
  /** The age at which a new file begins. */
  every: Millis
  /** How many old files to keep; 0: all, below 0: none. */
  keep: number
  /** The wall clock, in milliseconds since 1970. */
  wall: () => number
}

export class LogFile {
  readonly #options: LogFileOptions
  readonly #folder: string
  readonly #name: string
  readonly #extension: string
  #file: number | undefined
  #stamp = 0n
  #begun = 0
  #written = 0

  /** @throws Error when the first file cannot be created */
  constructor(options: LogFileOptions) {
    this.#options = options
    const { path } = options
    const { dir, name, ext } = path.endsWith('/') ? { dir: path, name: 'consul', ext: '.log' } : parse(path)
    this.#folder = dir === '' ? '.' : dir
    this.#name = name
    this.#extension = ext || '.log'
    this.#rotate()
  }

  /** Ignores errors such as a full disk: standard output has the line, too. */
  write(line: string): void {
    const { bytes, every, wall } = this.#options
    try {
      if ((bytes > 0 && this.#written >= bytes) || Math.abs(wall() - this.#begun) >= every) this.#rotate()
      else if (!this.#isInPlace()) this.#open(this.#stamp)
    } catch {
      // Continue with the current file.
    }
    try {
      this.#written += writeSync(this.#file!, `${line}\n`)
    } catch {
      // There is no place to report it.
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file)
    this.#file = undefined
  }

  #nameOf(stamp: bigint): string {
    // Padding keeps names in order even with a clock in 1970.
    return `${this.#name}-${String(stamp).padStart(19, '0')}${this.#extension}`
  }

  #isInPlace(): boolean {
    const named = statSync(join(this.#folder, this.#nameOf(this.#stamp)), { throwIfNoEntry: false })
    return named?.ino === fstatSync(this.#file!).ino
  }

  #open(stamp: bigint): void {
    const file = openSync(join(this.#folder, this.#nameOf(stamp)), 'a', 0o640)
    this.close()
    this.#file = file
    this.#stamp = stamp
    this.#written = 0
  }

  #rotate(): void {
    const now = this.#options.wall()
    const nanos = BigInt(Math.trunc(now)) * 1_000_000n
    // Names must increase, even within a millisecond or after the clock was set back.
    this.#open(nanos > this.#stamp ? nanos : this.#stamp + 1n)
    this.#begun = now
    this.#prune()
  }

  #prune(): void {
    const { keep } = this.#options
    if (keep === 0) return
    const named = (file: string) => file.startsWith(`${this.#name}-`) && file.endsWith(this.#extension)
    const isOurs = (file: string) =>
      named(file) && /^\d{19}$/.test(file.slice(this.#name.length + 1, file.length - this.#extension.length))
    const ours = readdirSync(this.#folder).filter(isOurs).sort()
    const current = this.#nameOf(this.#stamp)
    // Files of a clock that was ahead count as the oldest.
    const former = [...ours.filter((file) => file > current), ...ours.filter((file) => file < current)]
    for (const file of former.slice(0, keep < 0 ? undefined : -keep)) rmSync(join(this.#folder, file), { force: true })
  }
}
