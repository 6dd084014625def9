/**
 * Finds the write-once files that other files have replaced under their names. If such a file is deleted just after a moment, a later scan
 * cannot tell that the copy has the file of an earlier row. The search therefore runs at the moment itself, and reads only stamps.
 */
import { parentOf } from 'rollcall-core/files/byte-paths'
import type { CopyTree } from './copy-tree.ts'
import { isReplaced, stampOf } from './tree.ts'
import { knownFilesMax } from './tree-scan.ts'
import { type FoundEntry, type VisitEntries, type WalkSettings, walkTree } from './walk.ts'

interface SearchSettings extends Omit<WalkSettings, 'isStrict'> {
  ignored: ReadonlySet<string>
  /** How many entries the search may examine. */
  budget: number
}

export class ReplacedFiles {
  readonly paths: string[] = []
  readonly #tree: CopyTree
  readonly #settings: SearchSettings
  /** The directories whose files or subdirectories have exceeded the budget. */
  readonly #unexamined = new Set<string>()
  readonly #aboveUnexamined = new Set<string>()
  #budget: number

  constructor(tree: CopyTree, settings: SearchSettings) {
    this.#tree = tree
    this.#settings = settings
    this.#budget = settings.budget
  }

  search(): Promise<void> {
    const tree = this.#tree
    return walkTree(
      { ...this.#settings, isStrict: false },
      {
        skips: (path, stats) => tree.subdirectoryCountOf(path) === 0 && tree.hasStamp(path, stampOf(stats)),
        directory: (found, visitEntries) => this.#visitDirectory(found, visitEntries),
        other: (found) => this.#visitOther(found),
      },
    )
  }

  /** Whether the search would have found a replacement of this path, or of any path below it. */
  covers(path: string): boolean {
    for (let each = path; each !== ''; each = parentOf(each)) if (this.#unexamined.has(parentOf(each))) return false
    return !this.#unexamined.has(path) && !this.#aboveUnexamined.has(path)
  }

  async #visitDirectory({ path, stats }: FoundEntry, visitEntries: VisitEntries): Promise<void> {
    const tree = this.#tree
    // In a larger directory, a replacement counts as an edit.
    const examinesFiles = !tree.hasStamp(path, stampOf(stats)) && tree.fileCountOf(path) <= knownFilesMax
    const count = tree.subdirectoryCountOf(path) + (examinesFiles ? tree.fileCountOf(path) : 0)
    if (count > this.#budget) return this.#leaveOut(path)
    this.#budget -= count
    await visitEntries(() => [...(examinesFiles ? tree.fileNamesOf(path) : []), ...tree.subdirectoryNamesOf(path)])
  }

  #visitOther({ path, stats }: FoundEntry): undefined {
    const entry = this.#tree.get(path)
    if (entry && path !== '' && !this.#settings.ignored.has(path) && isReplaced(entry, stats)) this.paths.push(path)
  }

  #leaveOut(directory: string): void {
    this.#unexamined.add(directory)
    for (let each = directory; each !== ''; each = parentOf(each)) this.#aboveUnexamined.add(parentOf(each))
  }
}
