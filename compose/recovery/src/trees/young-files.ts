/** The write-once files that an upload may still be writing to. Each scan examines these files again. Pure. */
import type { Millis } from 'registry/model'
import { parentOf } from 'rollcall-core/files/byte-paths'
import type { CopyTree } from './copy-tree.ts'
import { detached } from './packed-entries.ts'

/** A file is young until it has not changed for this long. */
export const youthDuration: Millis = 60_000
const bytesPerFile = 130

export class YoungFiles {
  /** Whether the entries come from the copy's disk, and no pass has compared all of them with the original. */
  isUncompared = true
  /** Whether a scan has found a new file under the name of a known file. */
  reusesNames = false
  /** When each file was last seen to change, on the monotonic clock. */
  readonly changeTimes = new Map<string, Millis>()
  /** The edited files, which the scans of the last round have left out. */
  #ignored: ReadonlySet<string> = new Set()

  /** An estimate, in bytes. */
  get memory(): number {
    return this.changeTimes.size * bytesPerFile
  }

  get hasEditedFiles(): boolean {
    return this.#ignored.size > 0
  }

  /** Lets the next scan find the files that no longer count as edited. @param paths may grow during the round */
  ignore(tree: CopyTree, paths: ReadonlySet<string>, now: Millis): void {
    for (const path of this.#ignored) {
      if (paths.has(path)) continue
      if (tree.hasDirectory(parentOf(path))) tree.update(parentOf(path), { stamp: '' })
      this.noteChange(path, now)
    }
    this.#ignored = paths
  }

  noteChange(path: string, now: Millis): void {
    this.changeTimes.set(detached(path), now)
  }

  /** The copy has lost the changes of these paths. */
  noteRollback(tree: CopyTree, paths: readonly string[], now: Millis): void {
    for (const path of paths)
      if (tree.hasDirectory(path)) tree.update(path, { stamp: '' })
      else this.noteChange(path, now)
  }

  /** For an unread file that turns out to be edited. The next scan lists the file, and then notes the time of the change. */
  readAgain(tree: CopyTree, path: string): void {
    tree.update(path, { stamp: '', isUnread: false })
    this.noteChange(path, Infinity)
  }

  /** @param examinedAt when a scan has begun whose changes are noted */
  age(tree: CopyTree, examinedAt: Millis): void {
    for (const [path, changedAt] of this.changeTimes)
      if (examinedAt - changedAt >= youthDuration || !tree.has(path) || tree.hasDirectory(path))
        this.changeTimes.delete(path)
  }
}
