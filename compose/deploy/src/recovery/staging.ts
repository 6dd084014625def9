/**
 * Copies the data of a backup as it was at one moment, and builds the directories from which restic uploads it. Such a directory has a
 * link for each source, to the directory that holds the source's copy, or the source itself.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { placeOf } from '../helper/moves/survey.ts'
import { isWithin } from '../helper/protocol.ts'
import { sizeText } from '../model/data-places.ts'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import { messageOf } from '../model/errors.ts'
import type { RecoveryContext } from './context.ts'
import { type DataItem, hasReliableTimes } from './data-items.ts'
import { Freezer, PauseTooLong } from './freezer.ts'
import { KeptCopies, type KeptCopy } from './kept-copies.ts'
import { diskUsage, removePaths } from './programs.ts'
import type { Upload } from './restic.ts'
import type { CopyRules } from './staged-copy.ts'
import { foreignEntries, isForeign } from './trees/foreign-entries.ts'

export class NoRoomForCopy extends Error {}

export interface StagedSource {
  item: DataItem
  /** `unfrozen` is copied outside the pause, unless it is large or the disk lacks room. With `live`, restic reads the original. */
  mode: 'frozen' | 'unfrozen' | 'live'
}

interface StagingRequest {
  project: string
  /** Paths may repeat or nest. */
  sources: readonly StagedSource[]
  /** Paths in this container that are neither copied nor touched. */
  excluded: readonly string[]
  /** The running containers that can change the frozen sources. */
  writers: readonly ContainerDetails[]
  limit: Millis
}

type View = Pick<Upload, 'cwd' | 'paths' | 'excluded' | 'isLive'>

export interface StagedBackup {
  at: Millis
  pause: Millis
  sizeOf(item: DataItem): number
  /**
   * The directory for one repository's snapshot. A further call for that repository returns the same directory.
   * @param files the text of additional files, by relative path
   */
  view(repository: string, sources: readonly StagedSource[], files: Record<string, string>): View
  /** The copies do not change until this call. Never fails. */
  release(): Promise<void>
}

/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 10_000
const passesMax = 3
const deferredBytesMax = 24e6
const unfrozenSizeMax = 100e6

export class Stagings {
  readonly #context: RecoveryContext
  readonly #copies: KeptCopies
  readonly #freezer: Freezer

  constructor(context: RecoveryContext, freezer = new Freezer(context)) {
    this.#context = context
    this.#freezer = freezer
    this.#copies = new KeptCopies(context)
  }

  /** Removes what an earlier process has left. */
  cleanUp(): Promise<void> {
    return this.#copies.removeAll()
  }

  /** Drops the idle copies that no backup of these projects needs, or whose disk no longer has plenty of room. */
  trim(projects: readonly string[]): Promise<void> {
    return this.#copies.trim(projects)
  }

  dropIdle(): Promise<void> {
    return this.#copies.dropIdle()
  }

  /** Freezes the writers once. Calls must not overlap. @throws NoRoomForCopy */
  async stage(request: StagingRequest): Promise<StagedBackup> {
    const { project, sources, excluded } = request
    const sizes = new Map<string, number>()
    for (const path of new Set(sources.map(({ item }) => item.place.path)))
      sizes.set(path, await diskUsage(this.#context.root + path, excluded))
    const sizeOf = ({ place }: DataItem): number => sizes.get(place.path) ?? 0
    const itemsOf = (mode: StagedSource['mode']): DataItem[] =>
      sources.flatMap((source) => (source.mode === mode ? source.item : []))
    const copies: KeptCopy[] = []
    try {
      for (const item of outermost(itemsOf('frozen'))) copies.push(this.#copies.take(project, item, sizeOf(item)))
      await this.#makeRoom(copies)
      const { at, pause } = await this.#copyFrozen(copies, request)
      for (const item of outermost(itemsOf('unfrozen').filter((each) => sizeOf(each) <= unfrozenSizeMax)))
        if (!copies.some((copy) => covers(copy.item, item)))
          copies.push(...(await this.#copyUnfrozen(item, sizeOf(item), request)))
      return { at, pause, sizeOf, ...this.#viewsOf(copies, excluded) }
    } catch (error) {
      for (const copy of copies)
        await (error instanceof PauseTooLong ? this.#copies.keep(copy) : this.#copies.drop(copy))
      if (/no space left|quota exceeded/i.test(messageOf(error)))
        throw new NoRoomForCopy(`a disk of ${this.#context.host} became full during the copy. Free some space`, {
          cause: error,
        })
      throw error instanceof PauseTooLong ? new Error(pauseAdvice(request.limit)) : error
    }
  }

  async #copyFrozen(
    copies: readonly KeptCopy[],
    { writers, limit, excluded }: StagingRequest,
  ): Promise<Pick<StagedBackup, 'at' | 'pause'>> {
    const { now } = this.#context
    const spareMemory = { bytes: deferredBytesMax }
    for (const copy of copies)
      await copy.content.begin(this.#rulesOf(copy, excluded, hasReliableTimes(copy.item.place), spareMemory))
    const early = writers.length > 0 ? copies.filter(({ item }) => hasReliableTimes(item.place)) : []
    for (let pass = 1, duration = Infinity; pass <= passesMax && duration > shortPass; pass++) {
      const start = performance.now()
      for (const { content } of early) await content.precopy()
      duration = performance.now() - start
    }
    let at = now()
    let pause = 0
    const work = async (signal?: AbortSignal): Promise<void> => {
      at = now()
      for (const { content } of copies) await content.finalPass(signal)
    }
    if (writers.length === 0 || copies.length === 0) await work()
    else pause = await this.#freezer.whileFrozen({ containers: writers, limit }, work)
    for (const { content } of copies) await content.complete()
    return { at, pause }
  }

  /** @returns no copy if restic has to read the original */
  async #copyUnfrozen(item: DataItem, size: number, request: StagingRequest): Promise<KeptCopy[]> {
    let copy: KeptCopy | undefined
    try {
      copy = this.#copies.take(request.project, item, size)
      await this.#makeRoom([copy])
      // To compare these few files is cheaper than to flush their disk.
      await copy.content.begin(this.#rulesOf(copy, request.excluded, false))
      await copy.content.finalPass()
      await copy.content.complete()
      return [copy]
    } catch (error) {
      if (copy) await this.#copies.drop(copy)
      if (!(error instanceof NoRoomForCopy))
        this.#context.log('warn', `cannot copy ${item.title}, so the backup reads it directly: ${messageOf(error)}`)
      return []
    }
  }

  #rulesOf(
    { directory }: KeptCopy,
    excluded: readonly string[],
    hasReliableTimes: boolean,
    spareMemory = { bytes: 0 },
  ): CopyRules {
    return { excluded, hasReliableTimes, spareMemory, requireRoom: (bytes) => this.#requireRoom(directory, bytes) }
  }

  /** A pass keeps the outdated files until its end, so even a kept copy may need its whole size again. */
  async #makeRoom(copies: readonly KeptCopy[]): Promise<void> {
    for (const group of Map.groupBy(copies, (copy) => copy.device).values()) {
      const { directory } = group[0] as KeptCopy
      const needed = group.reduce((sum, { content, size }) => sum + (content.hasReflinks ? 1 : size), 0)
      await this.#requireRoom(directory, needed).catch(async () => {
        for (const { content } of group) await content.clear()
        await this.#requireRoom(directory, needed)
      })
    }
  }

  /** Gives up the idle copies on the disk if necessary. @returns the usable space */
  async #requireRoom(directory: string, needed: number): Promise<number> {
    const { root, host, usableSpace } = this.#context
    const { dev } = fs.statSync(directory)
    if (needed > usableSpace(directory)) await this.#copies.dropIdle(({ device }) => device === dev)
    const usable = usableSpace(directory)
    if (needed <= usable) return usable
    throw new NoRoomForCopy(
      `the temporary copy needs ${sizeText(needed)} in ${placeOf(root, directory.slice(root.length)).mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space. If the service writes each file only once, set the label rollcall.backup.max-pause to 0, which needs no copy`,
    )
  }

  #viewsOf(copies: readonly KeptCopy[], excluded: readonly string[]): Pick<StagedBackup, 'view' | 'release'> {
    const views = new Map<string, View>()
    const directories: string[] = []
    let released: Promise<void> | undefined
    const view: StagedBackup['view'] = (repository, sources, files) => {
      const present = views.get(repository)
      if (present) return present
      const result: View = { cwd: this.#createViewDirectory(repository), paths: [], excluded: [], isLive: false }
      directories.push(result.cwd)
      for (const { item, mode } of sources) this.#link(result, item, mode === 'live' ? [] : copies, excluded)
      for (const [path, text] of Object.entries(files)) {
        fs.mkdirSync(posix.dirname(`${result.cwd}/${path}`), { recursive: true, mode: 0o700 })
        fs.writeFileSync(`${result.cwd}/${path}`, text, { mode: 0o600 })
      }
      result.paths.push(...new Set(Object.keys(files).map((path) => path.replace(/\/.*/, ''))))
      views.set(repository, result)
      return result
    }
    const release = async (): Promise<void> => {
      await removePaths(directories).catch((error) => this.#context.log('warn', messageOf(error)))
      for (const copy of copies) await this.#copies.keep(copy)
    }
    return { view, release: () => (released ??= release()) }
  }

  /** restic finds the previous snapshot by its paths, so the name differs only while another backup uses the usual name. */
  #createViewDirectory(repository: string): string {
    const { files } = this.#context
    let path = `staging/${repository}`
    for (let number = 2; fs.existsSync(`${files.directory}/${path}`); number++) path = `staging/${repository}~${number}`
    return files.folder(path)
  }

  #link(view: View, item: DataItem, copies: readonly KeptCopy[], excluded: readonly string[]): void {
    const original = this.#context.root + item.place.path
    const copy = copies.find((each) => covers(each.item, item))
    const path = `${item.name}/${posix.basename(original)}`
    fs.symlinkSync(posix.dirname(copy ? pathInCopy(copy, item) : original), `${view.cwd}/${item.name}`)
    view.paths.push(path)
    view.isLive ||= copy === undefined
    if (copy?.item.place.path === item.place.path) return
    // restic compares these patterns before it touches a file.
    const literal = (rest: string): string => `${view.cwd}/${path}${rest}`.replace(/[*?[\]\\]/g, '\\$&')
    view.excluded.push(
      ...foreignEntries.map((name) => literal('/') + name),
      ...excluded.filter((point) => isWithin(point, original)).map((point) => literal(point.slice(original.length))),
    )
  }
}

/** Whether a copy of `outer` includes `inner`. */
const covers = ({ place: outer }: DataItem, { place: inner }: DataItem): boolean =>
  isWithin(inner.path, outer.path) && !isForeign(inner.path.slice(outer.path.length).split('/')[1] ?? '')

const outermost = (items: readonly DataItem[]): DataItem[] =>
  items.filter((item, at) => !items.some((other, index) => covers(other, item) && (index < at || !covers(item, other))))

/** A container of the outer item can replace the way to an inner item with a link to the host's files. */
function pathInCopy({ item, directory }: KeptCopy, { place, title }: DataItem): string {
  const path = posix.join(fs.realpathSync(directory), posix.relative(posix.dirname(item.place.path), place.path))
  if (fs.existsSync(path) && fs.realpathSync(path) === path) return path
  throw new Error(`${title} was removed or replaced during the copy. Run "docker rollcall backup now" for the project`)
}

const pauseAdvice = (limit: Millis): string =>
  `copying the changed files would pause the service for more than ${formatDuration(limit)}, so the backup was cancelled. Raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs. If the service writes each file only once, set that label to 0`
