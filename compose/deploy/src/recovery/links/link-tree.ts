/**
 * A tree of hard links from which restic reads write-once data, so that a file stays in a backup although the service deletes or renames
 * it during the upload.
 *
 * A backup applies the additions and deletions before the freeze, and only the additions after it. The tree then has each file that existed
 * during the freeze, unless the file was created and deleted between these two passes.
 *
 * Several backups can read the tree at once. An entry is removed only if each earlier backup omits it. Otherwise the later backup omits the entry.
 */
import { isUtf8 } from 'node:buffer'
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBuffer } from '../../helper/protocol.ts'
import { messageOf } from '../../model/errors.ts'
import { Fingerprints } from '../fingerprints.ts'
import { removePaths } from '../programs.ts'
import { LinkPass } from './link-pass.ts'

/** One backup's use of a tree. */
export interface TreeReading {
  /** Paths in this container that are not touched. */
  readonly excluded: readonly string[]
  /** The deleted entries that only an earlier backup needs. Paths are as in `trees/tree.ts`. */
  readonly omitted: Set<string>
  /** The space on disk of the original. */
  bytes: number
  /** Why restic has to read the original instead; '' if the tree is complete. */
  obstacle: string
}

/** `all` visits every file. The others visit only the directories that have changed, and `additions` removes nothing. */
export type PassExtent = 'all' | 'changes' | 'additions'

/** restic compares each file with each omitted path. Further deleted files stay in the backup, which loses nothing. */
const omittedMax = 500

export class LinkTree {
  /** Has the name of the original. */
  readonly top: string
  readonly #original: string
  readonly #directory: string
  readonly #requireRoom: () => void
  readonly #readings = new Set<TreeReading>()
  #known = new Fingerprints()

  /** @param directory only this object changes it @param requireRoom fails if the disk is full */
  constructor(original: string, directory: string, requireRoom: () => void) {
    this.#original = original
    this.#directory = directory
    this.#requireRoom = requireRoom
    this.top = `${directory}/tree/${posix.basename(original)}`
  }

  get isIdle(): boolean {
    return this.#readings.size === 0
  }

  /** Pass the result to `close` afterwards. */
  open(excluded: readonly string[]): TreeReading {
    const reading: TreeReading = { excluded, omitted: new Set(), bytes: 0, obstacle: '' }
    this.#readings.add(reading)
    return reading
  }

  close(reading: TreeReading): void {
    this.#readings.delete(reading)
  }

  /** Begin with one pass over `all`. Calls must not overlap. Never fails, but notes an obstacle in the reading. */
  async update(reading: TreeReading, extent: PassExtent): Promise<void> {
    try {
      const { fingerprints, bytes, obstacle } = await this.#runPass(reading, extent)
      this.#known = fingerprints
      reading.bytes += bytes
      reading.obstacle ||= obstacle
    } catch (error) {
      this.#known = new Fingerprints()
      reading.obstacle ||= `its hard links cannot be updated (${messageOf(error)})`
    }
  }

  async #runPass(reading: TreeReading, extent: PassExtent): Promise<LinkPass> {
    const others = [...this.#readings].filter((each) => each !== reading)
    const { excluded, omitted } = reading
    const scratch = `${this.#directory}/scratch`
    const held = `${this.#directory}/held`
    const mayRemove = (path: string): boolean => {
      if (extent === 'additions') return false
      if (others.every((other) => other.omitted.has(path))) return true
      if (omitted.size < omittedMax && isUtf8(toBuffer(path))) omitted.add(path)
      return false
    }
    await removeContent(others.length > 0 ? [scratch] : [scratch, held])
    for (const path of [posix.dirname(this.top), scratch, held]) fs.mkdirSync(path, { recursive: true, mode: 0o700 })
    const pass = new LinkPass({
      top: this.#original,
      tree: this.top,
      scratch,
      held: others.length > 0 ? held : undefined,
      excluded,
      known: this.#known,
      isQuick: extent !== 'all',
      mayRemove,
      onFound: (path) => omitted.delete(path),
      requireRoom: this.#requireRoom,
    })
    await pass.run()
    await removeContent([scratch])
    return pass
  }
}

/** Starts no program for empty directories. */
const removeContent = (directories: readonly string[]): Promise<void> =>
  removePaths(directories.filter((path) => fs.existsSync(path) && fs.readdirSync(path).length > 0))
