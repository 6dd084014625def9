/**
 * What a copy has of write-once data. The tree may have millions of entries, so it changes in place, and can return to its confirmed state.
 *
 * A directory with a stamp has exactly the names that the original had at that stamp. An upload may still be writing to a young file.
 */
import type { Millis } from 'registry/model'
import { parentOf } from '../../helper/protocol.ts'
import { type Entry, isDirectory, type Tree } from './tree.ts'

/** A file is young until it has not changed for this long. */
export const youthDuration: Millis = 60_000

const noPaths: ReadonlySet<string> = new Set()

export class WriteOnceTree {
  /** Whether the entries come from the copy's disk, and no pass has compared them with the original. */
  isUncompared = true
  /** The files that have got a new stamp without a reading, because only their number of links had changed. */
  readonly unread = new WeakSet<Entry>()
  readonly #entries = new Map<string, Entry>()
  /** The paths in each directory. */
  readonly #subdirectories = new Map<string, Set<string>>()
  readonly #files = new Map<string, Set<string>>()
  /** When each young file was last seen to change, on the monotonic clock. */
  readonly #young = new Map<string, Millis>()
  /** The confirmed entry of each path that has changed since. Undefined until the first confirmation. */
  #confirmed: Map<string, Entry | undefined> | undefined

  constructor(entries: Tree) {
    for (const [path, entry] of entries) this.#store(path, entry)
  }

  get entries(): Tree {
    return this.#entries
  }

  get youngPaths(): Iterable<string> {
    return this.#young.keys()
  }

  isYoung(path: string): boolean {
    return this.#young.has(path)
  }

  subdirectoriesOf(path: string): ReadonlySet<string> {
    return this.#subdirectories.get(path) ?? noPaths
  }

  /** Includes links and special files. */
  filesOf(path: string): ReadonlySet<string> {
    return this.#files.get(path) ?? noPaths
  }

  *descendantsOf(path: string): Iterable<string> {
    yield* this.filesOf(path)
    for (const directory of this.subdirectoriesOf(path)) {
      yield directory
      yield* this.descendantsOf(directory)
    }
  }

  /** @param entry undefined removes the path, but not the paths below it */
  set(path: string, entry: Entry | undefined): void {
    if (this.#confirmed && !this.#confirmed.has(path)) this.#confirmed.set(path, this.#entries.get(path))
    this.#store(path, entry)
  }

  noteChange(path: string, now: Millis): void {
    this.#young.set(path, now)
  }

  /** For an unread file that turns out to be edited. The next scan lists the file, and then notes the time of the change. */
  readAgain(path: string): void {
    const entry = this.#entries.get(path) as Entry
    entry.stamp = ''
    this.#young.set(path, Infinity)
  }

  /** @param examinedAt when a scan has begun whose changes are noted */
  ageFiles(examinedAt: Millis): void {
    for (const [path, changedAt] of this.#young) if (examinedAt - changedAt >= youthDuration) this.#young.delete(path)
  }

  /** Call when the copy has all changes so far. */
  confirm(): void {
    this.#confirmed = new Map()
  }

  /** Takes back the changes since the last confirmation. */
  rollBack(now: Millis): void {
    for (const [path, entry] of this.#confirmed ?? []) {
      this.#store(path, entry)
      if (entry && !isDirectory(entry)) this.noteChange(path, now)
    }
    this.#confirmed?.clear()
  }

  #store(path: string, entry: Entry | undefined): void {
    const former = this.#entries.get(path)
    const parent = parentOf(path)
    if (entry) this.#entries.set(path, entry)
    else this.#entries.delete(path)
    if (!entry || isDirectory(entry)) this.#young.delete(path)
    const formerIndex = former && this.#indexOf(former)
    const index = entry && this.#indexOf(entry)
    if (path === '' || index === formerIndex) return
    formerIndex?.get(parent)?.delete(path)
    if (formerIndex?.get(parent)?.size === 0) formerIndex.delete(parent)
    index?.set(parent, (index.get(parent) ?? new Set<string>()).add(path))
  }

  #indexOf(entry: Entry): Map<string, Set<string>> {
    return isDirectory(entry) ? this.#subdirectories : this.#files
  }
}
