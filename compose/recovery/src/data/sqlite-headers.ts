/** Recognizes SQLite databases during repeated walks over one tree. Reads the header of another file again only after a change. */
import fs from 'node:fs'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { Fingerprints, fingerprintOf } from '../trees/fingerprints.ts'
import { quietUntilNow } from '../trees/settled-stamps.ts'
import { inodeOf, openFile } from '../trees/tree.ts'
import type { FoundEntry } from '../trees/walk.ts'
import { isSqlite } from './edited-files.ts'

/** A database consists of whole pages. */
const pageSizeMin = 512n

export class SqliteHeaders {
  /** The files with another header, from the last walk that has ended. */
  #known = new Fingerprints()
  #found = new Fingerprints()
  #isQuiet = quietUntilNow()

  beginWalk(): void {
    this.#found = new Fingerprints()
    this.#isQuiet = quietUntilNow()
  }

  /** Forgets the files that the walk has not visited. */
  endWalk(): void {
    this.#known = this.#found
    this.#found = new Fingerprints()
  }

  isDatabase(found: FoundEntry): boolean {
    const { path, stats } = found
    if (!stats.isFile() || stats.size === 0n || stats.size % pageSizeMin !== 0n) return false
    const fingerprint = fingerprintOf(path, stats)
    const isDatabase = this.#known.has(fingerprint) ? false : readFound(found, isSqlite)
    if (isDatabase === false && this.#isQuiet({ changedAt: Number(stats.ctimeMs) })) this.#found.add(fingerprint)
    return isDatabase === true
  }
}

/** Call during the visit. @param read gets a descriptor @returns undefined if the file cannot be opened now */
export function readFound<T>({ source, stats }: FoundEntry, read: (file: number) => T): T | undefined {
  const file = openFile('', typeof source === 'string' ? toBytes(source) : source.toString('latin1'), inodeOf(stats))
  if (file === undefined) return undefined
  try {
    return read(file)
  } finally {
    fs.closeSync(file)
  }
}
