/**
 * Finds the differences between write-once data and its copy, without looking at each file. A new or deleted file changes its directory, so
 * a scan examines all directories, the files of the changed directories, and the young files.
 */
import fs, { type BigIntStats } from 'node:fs'
import { nameOf, parentOf, toBytes } from '../../helper/protocol.ts'
import type { IsSettled } from './settled-stamps.ts'
import { type Entry, inodeOf, isDirectory, type ListedEntry, type Listing, ListingBuilder, stampOf } from './tree.ts'
import { type FoundEntry, nativePath, unlessVanished, type VisitEntries, walkTree } from './walk.ts'
import type { WriteOnceTree } from './write-once-tree.ts'

/**
 * - `changes`: examines only the files that may have been added or deleted.
 * - `all`: examines every file, and misses only an edit that has kept the size and the mtime of a file that has also got a link.
 * - `exact`: misses no edit.
 */
export type ScanExtent = 'changes' | 'all' | 'exact'

interface ScanSettings {
  /** Paths in this container. */
  top: string
  excluded: readonly string[]
  extent: ScanExtent
  /** From before the scan. */
  isQuiet: IsSettled
  signal: AbortSignal | undefined
}

interface Differences {
  /** The entries that are new or may have changed, each with all of its known names. */
  listing: Listing
  /** The paths that only the copy has, without the paths below them. */
  deleted: string[]
  /** The changed directories whose files the scan has left to a later scan. */
  unfinished: Set<string>
}

/** A file may have been replaced under its name. A scan examines at most this many known files for that reason alone. */
const knownFilesMax = 25_000

export class WriteOnceScan {
  readonly #tree: WriteOnceTree
  readonly #settings: ScanSettings
  readonly #youngByParent: Map<string, string[]>
  readonly #builder = new ListingBuilder()
  readonly #deleted: string[] = []
  readonly #unfinished = new Set<string>()
  /** The known paths in the present directory that the walk has yet to find. */
  #expected = new Set([''])
  #spareFiles = knownFilesMax

  constructor(tree: WriteOnceTree, settings: ScanSettings) {
    this.#tree = tree
    this.#settings = settings
    this.#youngByParent = Map.groupBy(tree.youngPaths, parentOf)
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
    this.#addOtherNames()
    return { listing: this.#builder.listing, deleted: this.#deleted, unfinished: this.#unfinished }
  }

  /** Most directories have only files, and need not be opened. */
  #skips(path: string, stats: BigIntStats): boolean {
    const isSkipped =
      this.#settings.extent === 'changes' &&
      this.#tree.subdirectoriesOf(path).size === 0 &&
      !this.#youngByParent.has(path) &&
      this.#tree.entries.get(path)?.stamp === stampOf(stats)
    if (isSkipped) this.#expected.delete(path)
    return isSkipped
  }

  async #visitDirectory(found: FoundEntry, visitEntries: VisitEntries): Promise<void> {
    const { path, stats } = found
    const known = this.#tree.entries.get(path)
    const hasChanged = known?.stamp !== stampOf(stats)
    const outer = this.#expected
    outer.delete(path)
    if (hasChanged) this.#builder.add(found)
    const expected = new Set([...this.#tree.subdirectoriesOf(path), ...(this.#youngByParent.get(path) ?? [])])
    this.#expected = expected
    if (this.#settings.extent !== 'changes' || (hasChanged && this.#examinesFilesOf(found, known))) {
      for (const file of this.#tree.filesOf(path)) expected.add(file)
      await visitEntries()
    } else if (hasChanged) await visitEntries((readNames) => this.#withoutKnownFiles(path, readNames()))
    else await visitEntries(() => [...expected].map(nameOf))
    for (const missing of expected) this.#deleted.push(missing)
    this.#expected = outer
  }

  #examinesFilesOf({ path, stats }: FoundEntry, known: Entry | undefined): boolean {
    const count = this.#tree.filesOf(path).size
    if (known?.inode !== inodeOf(stats)) return true
    if (count <= this.#spareFiles) {
      this.#spareFiles -= count
      return true
    }
    if (count <= knownFilesMax) this.#unfinished.add(path)
    return false
  }

  /** Compares only the names of the known files. */
  #withoutKnownFiles(directory: string, names: readonly string[]): string[] {
    const files = this.#tree.filesOf(directory)
    const present = new Set(names)
    for (const file of files) {
      const isYoung = this.#expected.has(file)
      if (!isYoung && !present.delete(nameOf(file))) this.#expected.add(file)
    }
    return [...present]
  }

  #visitOther(found: FoundEntry): undefined {
    const { path, stats } = found
    const known = this.#tree.entries.get(path)
    const { extent, isQuiet } = this.#settings
    this.#expected.delete(path)
    if (known && extent === 'exact' && this.#tree.unread.delete(known)) known.stamp = ''
    if (known?.stamp === stampOf(stats)) return
    const isUnread = known && extent !== 'exact' && !this.#tree.isYoung(path) && hasOnlyOtherLinks(known, stats)
    if (!isUnread || !isQuiet({ changedAt: Number(stats.ctimeMs) })) return this.#builder.add(found)
    Object.assign(known, { stamp: stampOf(stats), links: Number(stats.nlink) })
    this.#tree.unread.add(known)
  }

  /** The other names of a changed file may lie in directories that have not changed. */
  #addOtherNames(): void {
    const linked = new Map<string, ListedEntry>()
    for (const listed of this.#builder.listing)
      if (listed.links > listed.paths.length && !isDirectory(listed)) linked.set(listed.inode, listed)
    if (linked.size === 0) return
    const prefix = toBytes(this.#settings.top)
    const listedPaths = new Set(this.#builder.listing.flatMap(({ paths }) => paths))
    const gone = new Set([...this.#deleted, ...this.#builder.listing.flatMap(pathsUnlessDirectory)])
    const remains = (path: string): boolean => path === '' || (!gone.has(path) && remains(parentOf(path)))
    for (const [path, { inode }] of this.#tree.entries) {
      const listed = linked.get(inode)
      if (listed === undefined || listedPaths.has(path) || !remains(path)) continue
      const stats = unlessVanished(prefix + path, () => fs.lstatSync(nativePath(prefix + path), { bigint: true }))
      if (stats && inodeOf(stats) === inode) listed.paths.push(path)
    }
  }
}

const pathsUnlessDirectory = (listed: ListedEntry): string[] => (isDirectory(listed) ? [] : listed.paths)

/** A backup links each file once, which changes its ctime. That must not cause a reading of all data. */
const hasOnlyOtherLinks = (known: Entry, stats: BigIntStats): boolean =>
  known.stamp !== '' &&
  known.links !== Number(stats.nlink) &&
  known.inode === inodeOf(stats) &&
  known.mtime === `${stats.mtimeNs}` &&
  (['size', 'mode', 'uid', 'gid'] as const).every((key) => known[key] === Number(stats[key]))
