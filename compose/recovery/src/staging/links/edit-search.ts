/**
 * Finds the edited files of one directory of write-once data while a backup walks over that directory, and keeps `EditedFiles` up to date.
 * A project may have no mirror, so the backups recognize these files themselves. Serves one backup at a time.
 */
import type { BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { EditedFiles, sqliteFilesOf } from '../../data/edited-files.ts'
import { SqliteHeaders } from '../../data/sqlite-headers.ts'
import type { RecoveryContext } from '../../host/context.ts'
import { visitFiles } from '../../trees/selection.ts'
import type { FoundEntry } from '../../trees/walk.ts'
import { Overwrites } from './overwrites.ts'

export class EditSearch {
  /** The edited files that the walks of this backup have seen, by their paths. */
  readonly present = new Map<string, BigIntStats>()
  readonly #context: RecoveryContext
  readonly #path: string
  readonly #list: EditedFiles
  readonly #headers = new SqliteHeaders()
  readonly #overwrites = new Overwrites()
  #listed = new Set<string>()
  readonly #unsaved = new Set<string>()

  /** @param path of the data, on the host */
  constructor(context: RecoveryContext, path: string) {
    this.#context = context
    this.#path = path
    this.#list = new EditedFiles(context.files, path)
  }

  /** The paths to copy in the pause, whether or not they exist. Empty while none of these paths exists. */
  get paths(): Set<string> {
    return new Set(this.present.size > 0 ? this.#listed : [])
  }

  /** @param walk passes each entry to `isEdited`, and tells whether it has reached all entries */
  async searchAll(walk: () => Promise<boolean>): Promise<void> {
    const stored = this.#list.read()
    this.#listed = stored.union(this.#listedAbove())
    this.present.clear()
    this.#headers.beginWalk()
    this.#overwrites.beginWalk()
    const isComplete = await walk()
    this.#save()
    if (!isComplete) return
    this.#headers.endWalk()
    this.#list.forget(stored.difference(this.present))
  }

  /** Looks again at the files that were being written. A database is empty until its first transaction. */
  async searchRecent(excluded: readonly string[]): Promise<void> {
    const top = this.#context.root + this.#path
    await visitFiles({ top, excluded }, new Set(this.#overwrites.recentPaths), (found) => this.isEdited(found))
    this.#save()
  }

  isEdited(found: FoundEntry): boolean {
    const { path, stats } = found
    if (!stats.isFile()) return false
    if (this.#headers.isDatabase(found)) this.#add(sqliteFilesOf(path))
    else if (!this.#listed.has(path) && this.#overwrites.isOverwritten(found)) this.#add([path])
    if (!this.#listed.has(path)) return false
    this.present.set(path, stats)
    return true
  }

  #add(paths: readonly string[]): void {
    for (const path of paths) {
      this.#listed.add(path)
      this.#unsaved.add(path)
    }
  }

  #save(): void {
    this.#list.add(this.#unsaved)
    this.#unsaved.clear()
  }

  /** A service may mount a directory within the data of another service, and the mirror lists the files only for the outer directory. */
  #listedAbove(): Set<string> {
    const listed = new Set<string>()
    for (let outer = posix.dirname(this.#path); outer !== '/'; outer = posix.dirname(outer)) {
      const prefix = toBytes(this.#path.slice(outer.length))
      for (const path of new EditedFiles(this.#context.files, outer).read())
        if (path.startsWith(`${prefix}/`)) listed.add(path.slice(prefix.length))
    }
    return listed
  }
}
