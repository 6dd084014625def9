/**
 * Provides one directory of write-once data for one backup. restic reads a tree of hard links, in which each edited file is a copy from the
 * pause. restic cannot put a directory together from two places, so without a tree the edited files need a copy of the whole directory.
 *
 * An uploaded database that nobody uses must not cause that copy. restic then reads the original, and the upload fails if the database changes.
 */
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { DataItem } from '../../data/data-items.ts'
import { diskUsage } from '../../system/programs.ts'
import { selectionOf, visitFiles } from '../../trees/selection.ts'
import { type FoundEntry, type Selection, walkTree } from '../../trees/walk.ts'
import type { ViewedItem } from '../backup-views.ts'
import type { KeptCopies, KeptCopy } from '../kept-copies.ts'
import type { EditSearch } from './edit-search.ts'
import type { PassExtent } from './link-tree.ts'
import type { LinkedData, LinkTrees } from './link-trees.ts'

interface WriteOnceSettings {
  item: DataItem
  /** The backups that include the item. */
  jobs: readonly BackupJob[]
  /** Paths in this container that are not touched. */
  excluded: readonly string[]
  links: LinkTrees
  copies: KeptCopies
  /** Undefined if none of these backups may pause its service. */
  search: EditSearch | undefined
}

/** An edited file counts as unused after this time. The next attempt of a failed backup comes sooner. */
const idleTimeMin: Millis = 600_000

export class StagedWriteOnce {
  readonly item: DataItem
  readonly jobs: readonly BackupJob[]
  /** The space on disk of the original. */
  size = 0
  /** To be updated in the pause. The caller keeps or drops this copy after `release`. */
  copy: KeptCopy | undefined
  readonly #settings: WriteOnceSettings
  readonly #top: string
  /** A text explains why the item has no tree. */
  #links: LinkedData | string = ''
  /** The paths of the edited files, as `prepare` has found them. */
  #edited = new Set<string>()
  /** The path of an edited file that exists. */
  #example = ''
  /** Set if `copy` has only the edited files. */
  #selection: Selection | undefined
  /** The state of the edited files before the pause, if restic reads these files directly. */
  #idleStamps: Map<string, string> | undefined

  /** @param root where the host's root directory is mounted */
  constructor(root: string, settings: WriteOnceSettings) {
    this.item = settings.item
    this.jobs = settings.jobs
    this.#settings = settings
    this.#top = root + settings.item.place.path
  }

  get selection(): Selection | undefined {
    return this.#selection
  }

  /** Why `copy` has all files, as a clause in lower case; '' unless it has. */
  get wholeCopyReason(): string {
    if (this.copy === undefined || this.#selection) return ''
    return `the backup copies all of ${this.item.title} like data without a mode, because ${quoted(this.#example)} is edited in place, and ${this.#obstacle}`
  }

  get notices(): string[] {
    if (this.#tree) return []
    const direct = `the backup reads ${this.item.title} directly, and may lack files that are deleted or renamed meanwhile: ${this.#obstacle}`
    return [this.wholeCopyReason || direct]
  }

  /** Examines every file, and decides what the pause has to copy. Call before each pause. */
  async prepare(): Promise<void> {
    const { search, excluded } = this.#settings
    // The backup before this one tells whether this backup needs a tree of its own.
    const expectsEdits = search !== undefined && search.present.size > 0
    await this.#link(expectsEdits)
    if (!expectsEdits && this.#tree && search?.present.size) await this.#link(true)
    const tree = this.#tree
    if (tree === undefined) await search?.searchAll(() => this.#walkOriginal())
    const present = [...(search?.present.values() ?? [])]
    const editedSize = present.reduce((sum, { blocks }) => sum + Number(blocks) * 512, 0)
    const isIdle = present.every(({ mtimeMs }) => Number(mtimeMs) < Date.now() - idleTimeMin)
    this.#edited = search?.paths ?? new Set()
    this.#example = search?.present.keys().next().value ?? ''
    this.size = tree ? tree.reading.bytes + editedSize : await diskUsage(this.#top, excluded)
    this.#selection = tree && selectionOf(this.#edited)
    this.#idleStamps = tree === undefined && isIdle ? await this.#readStamps() : undefined
    if (this.copy) await this.#settings.copies.keep(this.copy)
    this.copy = undefined
    if (present.length === 0 || this.#idleStamps) return
    const { project } = this.jobs[0] as BackupJob
    // A hard link leads to no other mount.
    const parent = tree && posix.dirname(tree.directory)
    this.copy = this.#settings.copies.take(project, this.item, tree ? editedSize : this.size, parent)
  }

  /** Never fails. */
  async update(extent: PassExtent): Promise<void> {
    await this.#tree?.update(extent, (found) => this.#isEdited(found))
  }

  /** Call during the pause. Never fails. */
  noteFreeze(): void {
    this.#tree?.noteFreeze()
  }

  /** Call when `copy` is complete. @returns false if the pause has missed an edited file */
  async complete(): Promise<boolean> {
    const { search, excluded } = this.#settings
    await search?.searchRecent(excluded)
    if (this.copy) await this.#tree?.insert(`${this.copy.directory}/${posix.basename(this.#top)}`, this.#edited)
    if (this.wholeCopyReason) return true
    return !this.#hasLostCopies && (search === undefined || search.paths.isSubsetOf(this.#edited))
  }

  viewed(): ViewedItem {
    const { item, copy } = this
    const tree = this.#tree
    if (tree) return { item, copy: tree.top, omitted: [...tree.reading.omitted].map((each) => `${toBuffer(each)}`) }
    if (this.#hasLostCopies) throw new Error(`cannot link the edited files of ${item.title}: ${this.#obstacle}`)
    if (copy) return { item, copy: `${copy.directory}/${posix.basename(this.#top)}`, omitted: [] }
    return { item, copy: undefined, requireUnchanged: () => this.#requireIdle() }
  }

  /** Never fails. */
  async release(): Promise<void> {
    if (typeof this.#links !== 'string') await this.#links.release()
  }

  /** Undefined unless the tree is complete. */
  get #tree(): LinkedData | undefined {
    return typeof this.#links !== 'string' && this.#links.reading.obstacle === '' ? this.#links : undefined
  }

  get #obstacle(): string {
    return typeof this.#links === 'string' ? this.#links : this.#links.reading.obstacle
  }

  /** Whether the tree for the copies of the edited files has become unusable since `prepare`. */
  get #hasLostCopies(): boolean {
    return this.copy !== undefined && this.#selection !== undefined && this.#tree === undefined
  }

  #isEdited(found: FoundEntry): boolean {
    return this.#settings.search?.isEdited(found) === true
  }

  async #link(isExclusive: boolean): Promise<void> {
    const { links, search, excluded } = this.#settings
    await this.release()
    this.#links = await links.open(this.item, this.jobs, { excluded, isExclusive })
    const walk = (): Promise<boolean> => this.update('all').then(() => this.#tree !== undefined)
    if (this.#tree) await (search ? search.searchAll(walk) : walk())
  }

  async #walkOriginal(): Promise<true> {
    await walkTree(
      { top: this.#top, excluded: this.#settings.excluded, isStrict: false, signal: undefined },
      { directory: (_found, visitEntries) => visitEntries(), other: (found) => void this.#isEdited(found) },
    )
    return true
  }

  /** A reader of an SQLite database creates an empty log and writes to `-shm`, and the links of another backup change the ctimes. */
  async #readStamps(): Promise<Map<string, string>> {
    const stamps = new Map<string, string>()
    await visitFiles({ top: this.#top, excluded: this.#settings.excluded }, this.#edited, ({ path, stats }) => {
      if (stats.size > 0n && !path.endsWith('-shm')) stamps.set(path, `${stats.ino} ${stats.size} ${stats.mtimeNs}`)
    })
    return stamps
  }

  async #requireIdle(): Promise<void> {
    if (this.#edited.size === 0) return
    const stamps = await this.#readStamps()
    const changed = [...this.#edited].find((path) => stamps.get(path) !== this.#idleStamps?.get(path))
    if (changed === undefined) return
    throw new Error(
      `${quoted(changed)} in ${this.item.title} was edited during the upload, so the backup could have a damaged file. The next backup copies the file during the pause`,
    )
  }
}

const quoted = (path: string): string => JSON.stringify(`${toBuffer(path.slice(1))}`)
