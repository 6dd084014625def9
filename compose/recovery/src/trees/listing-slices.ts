/** Divides the differences of a large tree into slices, because a pass takes much more memory for an entry than a scan does. */
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { regionSize } from './block-sums.ts'
import type { CopyTree } from './copy-tree.ts'
import type { Differences } from './differences.ts'
import { detached, unpackListed } from './packed-entries.ts'
import { type Slice, versionOf } from './slice-plan.ts'
import { type Entry, isFile, type ListedEntry } from './tree.ts'

export const sliceSize = 4000

export class ListingSlices {
  readonly #tree: CopyTree
  readonly #differences: Differences
  readonly #deleted: readonly string[]
  /** The files that are gone from their paths, by their inodes or their versions. */
  readonly #formerPaths = new Map<string, string>()

  /** @param deleted the paths that the slices remove */
  private constructor(tree: CopyTree, differences: Differences, deleted: readonly string[]) {
    this.#tree = tree
    this.#differences = differences
    this.#deleted = deleted
  }

  /** @param deletes whether the slices remove the deleted paths */
  static async of(tree: CopyTree, differences: Differences, deletes: boolean): Promise<ListingSlices> {
    const slices = new ListingSlices(tree, differences, deletes ? differences.deleted : [])
    if (differences.files.length > 0) await slices.#findFormerPaths()
    return slices
  }

  /** The entry of the copy that a pass will probably compare this entry with. */
  predecessorOf(listed: ListedEntry): Entry | undefined {
    return this.#tree.get(this.#formerPathOf(listed) ?? listed.paths[0])
  }

  /**
   * Empties the differences. Finish each slice before you take the next. The directories and the renamed files come before the deletions,
   * and the deletions make room for the other files.
   */
  async *take(): AsyncIterable<Slice> {
    const { directories, files } = this.#differences
    const deleted = [...this.#deleted]
    if (directories.length + files.length + deleted.length <= sliceSize)
      return yield this.#sliceOf([...directories.splice(0), ...files.splice(0)], deleted)
    const renamed = await this.#takeRenamed()
    for (const list of [directories, renamed])
      while (list.length > 0) yield this.#sliceOf(list.splice(0, sliceSize), [])
    this.#formerPaths.clear()
    while (deleted.length > 0) yield this.#sliceOf([], deleted.splice(0, sliceSize))
    while (files.length > 0) yield this.#sliceOf(files.splice(0, sliceSize), [])
  }

  async #findFormerPaths(): Promise<void> {
    for (const top of [...this.#deleted, ...this.#differences.replacedDirectories])
      for (const path of this.#tree.pathsFrom(top)) {
        if (isTurnOver()) await nextTurn()
        const entry = this.#tree.get(path) as Entry
        if (!isFile(entry)) continue
        // The version also finds a file that was copied to its new path, which is worth the memory only for a large file.
        if (entry.inode !== '') this.#formerPaths.set(detached(entry.inode), detached(path))
        if (entry.inode === '' || entry.size > regionSize) this.#formerPaths.set(versionOf(entry), detached(path))
      }
  }

  async #takeRenamed(): Promise<string[]> {
    const { files } = this.#differences
    const renamed: string[] = []
    if (this.#formerPaths.size === 0) return renamed
    for (const packed of files.splice(0)) {
      if (isTurnOver()) await nextTurn()
      if (this.#formerPathOf(unpackListed(packed)) === undefined) files.push(packed)
      else renamed.push(packed)
    }
    return renamed
  }

  #sliceOf(entries: readonly string[], deleted: readonly string[]): Slice {
    const listing = entries.map(unpackListed)
    const formerPaths = listing.flatMap((listed) => this.#formerPathOf(listed) ?? [])
    for (const { inode } of listing) this.#formerPaths.delete(inode)
    return { listing, deleted: [...new Set([...deleted, ...formerPaths])] }
  }

  #formerPathOf(listed: ListedEntry): string | undefined {
    if (!isFile(listed)) return undefined
    return this.#formerPaths.get(listed.inode) ?? this.#formerPaths.get(versionOf(listed))
  }
}
