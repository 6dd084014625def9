/**
 * A tree of hard links from which restic reads write-once data, so that a file stays in a backup although the service deletes or renames
 * it during the upload.
 *
 * A backup applies the additions and deletions before the freeze, and only the additions after it. The tree then has each file that existed
 * during the freeze, unless the file was created and deleted between these two passes. The second pass also removes a file that was deleted
 * before the freeze, because a row of the backup may name a later file with the same name.
 *
 * Several backups can read the tree at once. An entry is removed only if each earlier backup omits it. Otherwise the later backup omits the entry.
 * A backup that inserts its copies of the edited files has the tree for itself, because each backup needs the copies from its own pause.
 */
import assert from 'node:assert/strict'
import { isUtf8 } from 'node:buffer'
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { messageOf } from 'rollcall-core/model/errors'
import { removePaths } from '../../system/programs.ts'
import { Fingerprints } from '../../trees/fingerprints.ts'
import { visitFiles } from '../../trees/selection.ts'
import { LinkPass, type LinkPassSettings } from './link-pass.ts'

export interface ReadingRules {
  /** Paths in this container that are not touched. */
  readonly excluded: readonly string[]
  /** Whether no other backup may read the tree meanwhile. */
  readonly isExclusive: boolean
}

/** Tells the files that get no link. */
export type IsEdited = LinkPassSettings['isLeftOut']

/** One backup's use of a tree. */
export interface TreeReading extends ReadingRules {
  /** The deleted entries that only an earlier backup needs. Paths are as in `trees/tree.ts`. */
  readonly omitted: Set<string>
  /** The space on disk of the original. */
  bytes: number
  /** Why restic has to read the original instead; '' if the tree is complete. */
  obstacle: string
  /** The time of the freeze in nanoseconds, by the clock that sets the ctimes. */
  frozenAt?: bigint
}

/** `all` visits every file. The others visit only the directories that have changed, and `additions` removes nothing that the freeze had. */
export type PassExtent = 'all' | 'changes' | 'additions'

/** restic compares each file with each omitted path. Further deleted files stay in the backup, which loses nothing. */
const omittedMax = 500

export class LinkTree {
  /** Has the name of the original. */
  readonly top: string
  readonly #original: string
  readonly #directory: string
  readonly #held: string
  readonly #requireRoom: () => void
  readonly #readings = new Set<TreeReading>()
  #known = new Fingerprints()
  /** The paths of the edited files of the exclusive reading. */
  #inserted: ReadonlySet<string> = new Set()

  /** @param directory only this object changes it @param requireRoom fails if the disk is full */
  constructor(original: string, directory: string, requireRoom: () => void) {
    this.#original = original
    this.#directory = directory
    this.#held = `${directory}/held`
    this.#requireRoom = requireRoom
    this.top = `${directory}/tree/${posix.basename(original)}`
  }

  get isIdle(): boolean {
    return this.#readings.size === 0
  }

  admits({ isExclusive }: ReadingRules): boolean {
    return [...this.#readings].every((other) => !isExclusive && !other.isExclusive)
  }

  /** Pass the result to `close` afterwards. */
  open(rules: ReadingRules): TreeReading {
    assert(this.admits(rules))
    const reading: TreeReading = { ...rules, omitted: new Set(), bytes: 0, obstacle: '' }
    this.#readings.add(reading)
    return reading
  }

  /** Never fails. The next pass over `all` removes any copy that remains. */
  async close(reading: TreeReading): Promise<void> {
    if (!this.#readings.has(reading)) return
    // The links would keep the room of copies that are given up.
    await this.#removeInserted().catch(() => {})
    this.#inserted = new Set()
    this.#readings.delete(reading)
  }

  /**
   * Ends the passes of an exclusive reading. Never fails, but notes an obstacle in the reading.
   * @param copy a directory on the mount of the tree, with the edited files at their paths
   * @param paths of the edited files. The tree afterwards lacks the files that the copy lacks
   */
  async insert(reading: TreeReading, copy: string, paths: ReadonlySet<string>): Promise<void> {
    assert(reading.isExclusive)
    this.#inserted = paths
    try {
      await this.#removeInserted()
      const pass = await this.#run({
        top: copy,
        held: undefined,
        excluded: [],
        known: new Fingerprints(),
        isQuick: false,
        isLeftOut: () => false,
        mayRemove: () => false,
        onFound: () => {},
      })
      reading.obstacle ||= pass.obstacle
    } catch (error) {
      this.#noteFailure(reading, error)
    }
  }

  /** Begin with one pass over `all`. Calls must not overlap. Never fails, but notes an obstacle in the reading. */
  async update(reading: TreeReading, extent: PassExtent, isEdited: IsEdited): Promise<void> {
    try {
      const { fingerprints, bytes, obstacle } = await this.#followOriginal(reading, extent, isEdited)
      this.#known = fingerprints
      reading.bytes += bytes
      reading.obstacle ||= obstacle
    } catch (error) {
      this.#noteFailure(reading, error)
    }
  }

  /** Call during the freeze. Never fails, but notes an obstacle in the reading. */
  noteFreeze(reading: TreeReading): void {
    try {
      fs.utimesSync(this.#directory, new Date(), new Date())
      reading.frozenAt = fs.statSync(this.#directory, { bigint: true }).ctimeNs
    } catch (error) {
      this.#noteFailure(reading, error)
    }
  }

  /** If only the tree has a name for a file, the file's ctime is the time of its deletion. */
  #wasDeletedBeforeFreeze({ frozenAt = 0n }: TreeReading, path: string): boolean {
    const stats = fs.lstatSync(toBuffer(toBytes(this.top) + path), { bigint: true })
    return stats.isFile() && stats.nlink === 1n && stats.ctimeNs < frozenAt
  }

  #noteFailure(reading: TreeReading, error: unknown): void {
    this.#known = new Fingerprints()
    reading.obstacle ||= `its hard links cannot be updated (${messageOf(error)})`
  }

  #followOriginal(reading: TreeReading, extent: PassExtent, isEdited: IsEdited): Promise<LinkPass> {
    const others = [...this.#readings].filter((each) => each !== reading)
    const { excluded, omitted } = reading
    const mayRemove = (path: string): boolean => {
      if (extent === 'additions' && !this.#wasDeletedBeforeFreeze(reading, path)) return false
      if (others.every((other) => other.omitted.has(path))) return true
      if (omitted.size < omittedMax && isUtf8(toBuffer(path))) omitted.add(path)
      return false
    }
    return this.#run({
      top: this.#original,
      held: others.length > 0 ? this.#held : undefined,
      excluded,
      known: this.#known,
      isQuick: extent !== 'all',
      isLeftOut: isEdited,
      mayRemove,
      onFound: (path) => omitted.delete(path),
    })
  }

  async #run(settings: Omit<LinkPassSettings, 'tree' | 'scratch' | 'requireRoom'>): Promise<LinkPass> {
    const scratch = `${this.#directory}/scratch`
    await removeContent(settings.held ? [scratch] : [scratch, this.#held])
    for (const path of [posix.dirname(this.top), scratch, this.#held])
      fs.mkdirSync(path, { recursive: true, mode: 0o700 })
    const pass = new LinkPass({ ...settings, tree: this.top, scratch, requireRoom: this.#requireRoom })
    await pass.run()
    await removeContent([scratch])
    return pass
  }

  #removeInserted(): Promise<void> {
    return visitFiles({ top: this.top, excluded: [] }, this.#inserted, ({ source }) => fs.unlinkSync(source))
  }
}

/** Starts no program for empty directories. */
const removeContent = (directories: readonly string[]): Promise<void> =>
  removePaths(directories.filter((path) => fs.existsSync(path) && fs.readdirSync(path).length > 0))
