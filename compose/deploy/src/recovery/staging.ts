/**
 * The directory from which restic uploads one backup. It has a link for each item, to the directory that holds the item's copy, or the item
 * itself. A copy stays on the file system of its original if possible, so that it can use reflinks.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { removeAcls } from '../helper/moves/archive.ts'
import { placeOf } from '../helper/moves/survey.ts'
import { isWithin } from '../helper/protocol.ts'
import { sizeText } from '../model/data-places.ts'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import type { RecoveryContext } from './context.ts'
import type { DataItem } from './data-items.ts'
import { PauseTooLong, whileFrozen } from './freezer.ts'
import { runProgram } from './programs.ts'
import { foreignEntries, StagedCopy } from './staged-copy.ts'

const copyPrefix = '.rollcall-backup-'
/** On other file systems, a write through mmap may leave the ctime unchanged. */
const precopyFileSystems = ['ext4', 'xfs', 'btrfs']
/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 10_000
const passesMax = 3

export class Staging {
  readonly directory: string
  readonly #context: RecoveryContext
  readonly #name: string

  /** @param name of the repository */
  constructor(context: RecoveryContext, name: string) {
    this.#context = context
    this.#name = name
    this.directory = `${context.files.directory}/staging/${name}`
  }

  /** Removes what a killed process has left. */
  static async removeAll(context: RecoveryContext): Promise<void> {
    const parent = `${context.files.directory}/staging`
    for (const name of fs.existsSync(parent) ? fs.readdirSync(parent) : []) await new Staging(context, name).remove()
  }

  /** Relative to `directory`. */
  static pathOf({ name, place }: DataItem): string {
    return `${name}/${posix.basename(place.path)}`
  }

  /** Lets restic read the originals. */
  link(items: readonly DataItem[]): void {
    for (const item of items) this.#link(item, this.#context.root + posix.dirname(item.place.path))
  }

  /** What restic must leave out of a linked original. restic compares these patterns before it touches a file. */
  excludedPatterns(item: DataItem, networkMounts: readonly string[]): string[] {
    const [original, linked] = [this.#context.root + item.place.path, `${this.directory}/${Staging.pathOf(item)}`]
    const literal = (path: string): string => path.replace(/[*?[\]\\]/g, '\\$&')
    const inner = networkMounts.filter((point) => isWithin(point, original))
    return [
      ...foreignEntries.map((name) => `${literal(linked)}/${name}`),
      ...inner.map((point) => literal(linked + point.slice(original.length))),
    ]
  }

  /**
   * Copies all items as they were at one moment.
   * @param excluded paths in this container
   * @param writers the running containers that can change the items
   * @returns that moment, and the length of the pause
   */
  async copy(
    items: readonly DataItem[],
    excluded: readonly string[],
    sizes: Record<string, number>,
    writers: readonly ContainerDetails[],
    limit: Millis,
  ): Promise<{ at: Millis; pause: Millis }> {
    const { root, now } = this.#context
    const copies = items.map((item) => ({ item, directory: this.#createCopyDirectory(item) }))
    this.#requireSpace(copies, sizes)
    const all = copies.map(({ item, directory }) => new StagedCopy(root + item.place.path, directory, excluded))
    const early = all.filter((_, at) => {
      const { fileSystem, mountsBelow } = (items[at] as DataItem).place
      return writers.length > 0 && precopyFileSystems.includes(fileSystem) && mountsBelow.length === 0
    })
    for (let pass = 1, duration = Infinity; pass <= passesMax && duration > shortPass; pass++) {
      const start = performance.now()
      for (const copy of early) await copy.precopy()
      duration = performance.now() - start
    }
    let at = now()
    const prepare = async (): Promise<void> => {
      for (const copy of early) await copy.dropOutdated()
    }
    const work = async (signal?: AbortSignal): Promise<void> => {
      at = now()
      for (const copy of all) await copy.finalPass(signal)
    }
    const pause =
      writers.length === 0
        ? await work().then(() => 0)
        : await whileFrozen(this.#context, writers, limit, { prepare, work }).catch((error) => {
            throw error instanceof PauseTooLong ? new Error(pauseAdvice(limit)) : error
          })
    for (const copy of all) await copy.complete()
    return { at, pause }
  }

  async remove(): Promise<void> {
    const links = fs.existsSync(this.directory) ? fs.readdirSync(this.directory, { withFileTypes: true }) : []
    const copies = links
      .filter((entry) => entry.isSymbolicLink())
      .map(({ name }) => fs.readlinkSync(`${this.directory}/${name}`))
      .filter((path) => posix.basename(path).startsWith(`${copyPrefix}${this.#name}-`))
    // The links are the only record of the copies, and go last.
    await runProgram(['rm', '--recursive', '--force', '--one-file-system', '--', ...copies, this.directory])
  }

  #link({ name }: DataItem, target: string): void {
    fs.symlinkSync(target, `${this.#context.files.folder(`staging/${this.#name}`)}/${name}`)
  }

  #createCopyDirectory(item: DataItem): string {
    const { root, files } = this.#context
    const { path, mountPoint, device } = item.place
    const own = files.folder(`staging/${this.#name}`)
    // A container must not see the copy.
    const isElsewhere = mountPoint === path || (!item.volume && (mountPoint === '/' || device === fs.statSync(own).dev))
    const parent = isElsewhere ? own : root + (item.volume ? posix.dirname(path) : mountPoint)
    const directory = `${parent}/${copyPrefix}${this.#name}-${item.name}`
    this.#link(item, directory)
    fs.rmSync(directory, { recursive: true, force: true })
    fs.mkdirSync(directory, 0o700)
    removeAcls(directory)
    return directory
  }

  #requireSpace(copies: readonly { item: DataItem; directory: string }[], sizes: Record<string, number>): void {
    const { root, host, usableSpace } = this.#context
    for (const [device, group] of Map.groupBy(copies, ({ directory }) => fs.statSync(directory).dev)) {
      const { directory } = group[0] as (typeof copies)[number]
      const isCloned = ({ place }: DataItem): boolean => place.device === device && hasReflinks(directory)
      const needed = group.reduce((sum, { item }) => sum + (isCloned(item) ? 1 : (sizes[item.name] ?? 0)), 0)
      const usable = usableSpace(directory)
      if (needed > usable)
        throw new Error(
          `the temporary copy needs ${sizeText(needed)} in ${placeOf(root, directory.slice(root.length)).mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space. If the service writes each file only once, set the label rollcall.backup.max-pause to 0, which needs no copy`,
        )
    }
  }
}

const pauseAdvice = (limit: Millis): string =>
  `copying the changed files would pause the service for more than ${formatDuration(limit)}, so the backup was cancelled. Raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs. If the service writes each file only once, set that label to 0`

function hasReflinks(directory: string): boolean {
  const [original, clone] = [`${directory}/.original`, `${directory}/.clone`]
  try {
    fs.writeFileSync(original, 'x')
    fs.copyFileSync(original, clone, fs.constants.COPYFILE_FICLONE_FORCE)
    return true
  } catch {
    return false
  } finally {
    for (const file of [original, clone]) fs.rmSync(file, { force: true })
  }
}
