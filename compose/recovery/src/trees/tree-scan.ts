/**
 * Finds the differences between an original and its copy, and keeps nothing of the unchanged entries in memory.
 *
 * Write-once data needs no look at each file. A new or deleted file changes its directory, so a scan of the `changes` examines all
 * directories, the files of the changed directories, and the young files.
 */
import fs, { type BigIntStats } from 'node:fs'
import { nameOf, parentOf, toBytes } from 'rollcall-core/files/byte-paths'
import type { CopyTree } from './copy-tree.ts'
import { Differences } from './differences.ts'
import type { IsSettled } from './settled-stamps.ts'
import { type Entry, inodeOf, isReplaced, stampOf } from './tree.ts'
import { type FoundEntry, nativePath, unlessVanished, type VisitEntries, walkTree } from './walk.ts'

/**
 * - `changes`: examines only the files that may have been added or deleted.
 * - `all`: examines every file, and misses only an edit that has kept the size and the mtime of a file that has also got a link.
 * - `exact`: misses no edit.
 * - `top`: examines only the top, as if that directory were empty.
 */
export type ScanExtent = 'changes' | 'all' | 'exact' | 'top'

export interface ScanSettings {
  /** Paths in this container. */
  top: string
  excluded: readonly string[]
  extent: ScanExtent
  /** Only for write-once data. */
  uploads?: UploadRules
  /** Called after many differences. @throws Error to end the scan */
  requireMemory(bytes: number): void
  signal: AbortSignal | undefined
}

interface UploadRules {
  /** The files that an upload may still be writing to. */
  young: ReadonlyMap<string, unknown>
  /** The files that the scan leaves to `scanPaths`. */
  ignored: ReadonlySet<string>
  /** From before the scan. */
  isQuiet: IsSettled
}

/** A file may have been replaced under its name. A scan examines at most this many known files for that reason alone. */
export const knownFilesMax = 25_000
const memoryStep = 1e6

export class TreeScan {
  readonly #tree: CopyTree
  readonly #settings: ScanSettings
  readonly #youngByParent: Map<string, string[]>
  readonly #differences: Differences
  /** The known names in the present directory that the walk has yet to find. */
  #expected = new Set([''])
  #spareFiles = knownFilesMax
  #grantedMemory = memoryStep

  constructor(tree: CopyTree, settings: ScanSettings) {
    const young = [...(settings.uploads?.young.keys() ?? [])]
    this.#tree = tree
    this.#settings = settings
    this.#differences = new Differences(tree)
    this.#youngByParent = Map.groupBy(
      young.filter((path) => tree.has(path)),
      parentOf,
    )
  }

  /** Undefined if the original does not exist. */
  async run(): Promise<Differences | undefined> {
    await walkTree(
      { ...this.#settings, isStrict: false },
      {
        skips: (path, stats) => this.#skips(path, stats),
        directory: (found, visitEntries) => this.#visitDirectory(found, visitEntries),
        other: (found) => this.#visitOther(found),
      },
    )
    if (this.#expected.has('')) return undefined
    this.#differences.joinNames((path, inode) => this.#stillHas(path, inode))
    return this.#differences
  }

  /** Most directories have only files, and need not be opened. */
  #skips(path: string, stats: BigIntStats): boolean {
    const isSkipped =
      this.#settings.extent === 'changes' &&
      this.#tree.subdirectoryCountOf(path) === 0 &&
      !this.#youngByParent.has(path) &&
      this.#tree.hasStamp(path, stampOf(stats))
    if (isSkipped) this.#expected.delete(nameOf(path))
    return isSkipped
  }

  async #visitDirectory(found: FoundEntry, visitEntries: VisitEntries): Promise<void> {
    const { path, stats } = found
    const { extent } = this.#settings
    const hasChanged = !this.#tree.hasStamp(path, stampOf(stats))
    const outer = this.#expected
    outer.delete(nameOf(path))
    if (hasChanged) this.#add(found)
    const youngNames = this.#youngByParent.get(path)?.map(nameOf) ?? []
    const expected = new Set([...this.#tree.subdirectoryNamesOf(path), ...youngNames])
    this.#expected = expected
    if (extent !== 'changes' || (hasChanged && this.#examinesFilesOf(found))) {
      for (const name of this.#tree.fileNamesOf(path)) expected.add(name)
      if (extent !== 'top') await visitEntries()
    } else if (hasChanged) await visitEntries((readNames) => this.#withoutKnownFiles(path, readNames()))
    else await visitEntries(() => [...expected])
    for (const name of expected) this.#differences.addDeleted(`${path}/${name}`)
    this.#expected = outer
  }

  #examinesFilesOf({ path, stats }: FoundEntry): boolean {
    const count = this.#tree.fileCountOf(path)
    if (this.#tree.get(path)?.inode !== inodeOf(stats)) return true
    if (count <= this.#spareFiles) {
      this.#spareFiles -= count
      return true
    }
    if (count <= knownFilesMax) this.#differences.unfinished.add(path)
    return false
  }

  /** Compares only the names of the known files. */
  #withoutKnownFiles(directory: string, names: readonly string[]): string[] {
    const present = new Set(names)
    for (const name of this.#tree.fileNamesOf(directory)) {
      const isYoung = this.#expected.has(name)
      if (!isYoung && !present.delete(name)) this.#expected.add(name)
    }
    return [...present]
  }

  #visitOther(found: FoundEntry): undefined {
    const { path, stats } = found
    const { extent, uploads } = this.#settings
    const tree = this.#tree
    this.#expected.delete(nameOf(path))
    if (uploads?.ignored.has(path)) return
    if (uploads && extent === 'exact' && tree.get(path)?.isUnread) tree.update(path, { stamp: '', isUnread: false })
    if (tree.hasStamp(path, stampOf(stats))) return
    const known = uploads && tree.get(path)
    if (known && isReplaced(known, stats)) this.#differences.hasReusedName = true
    const mayStayUnread = known && extent !== 'exact' && !uploads.young.has(path)
    if (mayStayUnread && hasOnlyOtherLinks(known, stats) && uploads.isQuiet({ changedAt: Number(stats.ctimeMs) }))
      tree.update(path, { stamp: stampOf(stats), links: Number(stats.nlink), isUnread: true })
    else this.#add(found)
  }

  #add(found: FoundEntry): void {
    this.#differences.add(found)
    if (this.#differences.memory < this.#grantedMemory) return
    this.#grantedMemory = this.#differences.memory + memoryStep
    this.#settings.requireMemory(this.#grantedMemory)
  }

  #stillHas(path: string, inode: string): boolean {
    const { top, extent, uploads } = this.#settings
    if (uploads?.ignored.has(path)) return false
    // Such a scan has just found the known stamp at this path.
    if (extent !== 'changes') return true
    const source = toBytes(top) + path
    const stats = unlessVanished(source, () => fs.lstatSync(nativePath(source), { bigint: true }))
    return stats !== undefined && inodeOf(stats) === inode
  }
}

/** A backup links each file once, which changes its ctime. That must not cause a reading of all data. */
const hasOnlyOtherLinks = (known: Entry, stats: BigIntStats): boolean =>
  known.stamp !== '' &&
  known.links !== Number(stats.nlink) &&
  known.inode === inodeOf(stats) &&
  known.mtime === `${stats.mtimeNs}` &&
  (['size', 'mode', 'uid', 'gid'] as const).every((key) => known[key] === Number(stats[key]))
