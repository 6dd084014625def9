/** Copies the data of a backup as it was at one moment, and tells restic where to read each item. */
import fs from 'node:fs'
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { neededSizeText, sizeText } from 'registry/size-text'
import { isWithin } from 'rollcall-core/files/byte-paths'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { type DataItem, hasReliableTimes } from '../data/data-items.ts'
import { removeAllEditedFiles } from '../data/edited-files.ts'
import { Freezer, PauseTooLong } from '../data/freezer.ts'
import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'
import { placeOf } from '../moves/survey.ts'
import { diskUsage } from '../system/programs.ts'
import { isForeign } from '../trees/foreign-entries.ts'
import { BackupViews, type View, type ViewedItem } from './backup-views.ts'
import { CopyAdvice } from './copy-advice.ts'
import { createEmptyCopy } from './empty-copy.ts'
import { KeptCopies, type KeptCopy } from './kept-copies.ts'
import { EditSearch } from './links/edit-search.ts'
import { LinkTrees, linksFolder } from './links/link-trees.ts'
import { StagedWriteOnce } from './links/staged-write-once.ts'
import { type MomentPart, MomentPasses } from './moment-passes.ts'
import type { CopyRules } from './staged-copy.ts'

export class NoRoomForCopy extends Error {}

/** Has no advice yet, because the search for a database must not run in the pause. */
class CopiesDoNotFit extends NoRoomForCopy {
  readonly copies: readonly KeptCopy[]

  constructor(message: string, copies: readonly KeptCopy[]) {
    super(message)
    this.copies = copies
  }
}

/**
 * - `frozen` is copied during the pause.
 * - `unfrozen` is copied outside the pause, unless it is large or the disk lacks room.
 * - `linked` gets a tree of hard links outside the pause, if possible. Its edited files are copied during the pause.
 * - `empty` gets a copy without entries.
 * - With `live`, restic reads the original.
 */
export type StagedSource =
  | { item: DataItem; mode: 'frozen' | 'unfrozen' | 'empty' | 'live' }
  | { item: DataItem; mode: 'linked'; job: BackupJob }

interface StagingRequest {
  project: string
  /** Paths may repeat or nest. */
  sources: readonly StagedSource[]
  /** Paths in this container that are neither copied nor touched. */
  excluded: readonly string[]
  /** The running containers that can change the frozen sources. */
  writers: readonly ContainerDetails[]
  /** The running containers that can change each linked source, by its path. They are frozen if that source has edited files. */
  editors: ReadonlyMap<string, readonly ContainerDetails[]>
  /** The longest pause that the frozen sources allow. */
  limit: Millis
}

/** What one backup holds until its release. The maps are by the path of the original. */
interface StagedParts {
  /** Of the frozen and unfrozen sources. */
  copies: KeptCopy[]
  writeOnce: Map<string, StagedWriteOnce>
  emptyCopies: Map<string, string>
  sizes: Map<string, number>
  views: BackupViews
}

export interface StagedBackup {
  at: Millis
  pause: Millis
  /** Whether the pause has copied files of this source. */
  isFrozen(source: StagedSource): boolean
  sizeOf(source: StagedSource): number
  /** What the user should know about this source, as texts of `BackupNotice`. */
  noticesOf(source: StagedSource): string[]
  /**
   * The directory for one repository's snapshot. A further call for that repository returns the same directory.
   * @param files the text of additional files, by relative path
   */
  view(repository: string, sources: readonly StagedSource[], files: Record<string, string>): View
  /** The copies do not change until this call. Never fails. */
  release(): Promise<void>
}

/** A pause is repeated for an edited file that has appeared just before the pause. */
const pausesMax = 3
const deferredBytesMax = 24e6
const unfrozenSizeMax = 100e6

export class Stagings {
  readonly #context: RecoveryContext
  readonly #copies: KeptCopies
  readonly #links: LinkTrees
  readonly #freezer: Freezer
  /** By the path of the write-once data. */
  readonly #searches = new Map<string, EditSearch>()

  constructor(context: RecoveryContext, freezer = new Freezer(context)) {
    this.#context = context
    this.#freezer = freezer
    this.#copies = new KeptCopies(context)
    this.#links = new LinkTrees(context)
  }

  /** Removes the copies of an earlier process, and takes over its hard links. */
  async start(): Promise<void> {
    await this.#copies.removeAll(linksFolder)
    await this.#links.load()
  }

  /** Removes everything that an earlier process has left. */
  cleanUp(): Promise<void> {
    removeAllEditedFiles(this.#context.files)
    return this.#copies.removeAll()
  }

  /** Drops the idle copies that no backup of these projects needs, or whose disk no longer has plenty of room. */
  trim(projects: readonly string[]): Promise<void> {
    return this.#copies.trim(projects)
  }

  /** Drops the hard links that none of these backups needs. */
  trimLinks(jobs: readonly BackupJob[]): Promise<void> {
    return this.#links.trim(jobs)
  }

  /** Frees as much space as possible. */
  async dropIdle(): Promise<void> {
    await this.#copies.dropIdle()
    await this.#links.freeDeletedFiles()
  }

  /** Calls must not overlap. @throws NoRoomForCopy */
  async stage(request: StagingRequest): Promise<StagedBackup> {
    const { project, sources, excluded } = request
    const views = new BackupViews(this.#context, excluded)
    const writeOnce = this.#writeOnceOf(request)
    const parts: StagedParts = { copies: [], writeOnce, emptyCopies: new Map(), sizes: new Map(), views }
    const { copies, sizes } = parts
    const sizeOf = ({ place }: DataItem): number => sizes.get(place.path) ?? 0
    const advice = new CopyAdvice(this.#context, [...writeOnce.values()])
    try {
      await this.#createEmptyCopies(parts, itemsOf(sources, 'empty'))
      for (const data of writeOnce.values()) await data.prepare()
      // The data may have been ordinary data until now.
      const uncopied = [...writeOnce.keys(), ...parts.emptyCopies.keys()]
      if (uncopied.length > 0) await this.#copies.dropIdle(({ item }) => uncopied.includes(item.place.path))
      await this.#measure(parts, request)
      for (const item of outermost(itemsOf(sources, 'frozen')))
        copies.push(this.#copies.take(project, item, sizeOf(item)))
      const moment = await this.#copyMoment(parts, request)
      for (const item of outermost(itemsOf(sources, 'unfrozen').filter((each) => sizeOf(each) <= unfrozenSizeMax)))
        if (!copies.some((copy) => covers(copy.item, item)))
          copies.push(...(await this.#copyUnfrozen(item, sizeOf(item), request)))
      return await this.#backupOf(parts, moment, advice)
    } catch (error) {
      const isTooLong = error instanceof PauseTooLong
      await this.#release(parts, (copy) => (isTooLong ? this.#copies.keep(copy) : this.#copies.drop(copy)))
      if (isTooLong) throw new Error(await advice.forLongPause(allCopiesOf(parts), error.limit))
      if (error instanceof CopiesDoNotFit)
        throw new NoRoomForCopy(error.message + (await advice.forCostliest(error.copies, ({ size }) => size)))
      if (/no space left|quota exceeded/i.test(messageOf(error)))
        throw new NoRoomForCopy(`a disk of ${this.#context.host} became full during the copy. Free some space`, {
          cause: error,
        })
      throw error
    }
  }

  async #createEmptyCopies({ emptyCopies, views }: StagedParts, items: readonly DataItem[]): Promise<void> {
    for (const path of new Set(items.map(({ place }) => place.path)))
      emptyCopies.set(path, await createEmptyCopy(this.#context.root + path, views.createDirectory('empty')))
  }

  #writeOnceOf({ sources, excluded }: StagingRequest): Map<string, StagedWriteOnce> {
    const linked = sources.filter((source) => source.mode === 'linked')
    const writeOnce = new Map<string, StagedWriteOnce>()
    for (const [path, group] of Map.groupBy(linked, ({ item }) => item.place.path)) {
      const { item } = group[0] as StagedSource
      const jobs = group.map(({ job }) => job)
      if (!this.#searches.has(path)) this.#searches.set(path, new EditSearch(this.#context, path))
      const search = jobs.some(({ pauseMax }) => pauseMax > 0) ? this.#searches.get(path) : undefined
      const settings = { item, jobs, excluded, search, links: this.#links, copies: this.#copies }
      writeOnce.set(path, new StagedWriteOnce(this.#context.root, settings))
    }
    return writeOnce
  }

  async #measure({ sizes }: StagedParts, { sources, excluded }: StagingRequest): Promise<void> {
    for (const { item, mode } of sources) {
      const { path } = item.place
      if (mode !== 'empty' && mode !== 'linked' && !sizes.has(path))
        sizes.set(path, await diskUsage(this.#context.root + path, excluded))
    }
  }

  async #copyMoment(parts: StagedParts, request: StagingRequest): Promise<Pick<StagedBackup, 'at' | 'pause'>> {
    const writeOnce = [...parts.writeOnce.values()]
    for (let count = 1; ; count++) {
      await this.#makeRoom(allCopiesOf(parts))
      const moment = await this.#copyFrozen(parts, request)
      const incomplete: StagedWriteOnce[] = []
      for (const data of writeOnce) if (!(await data.complete())) incomplete.push(data)
      if (incomplete.length === 0 || count === pausesMax) return moment
      for (const data of writeOnce) await data.prepare()
    }
  }

  async #copyFrozen(parts: StagedParts, request: StagingRequest): Promise<Pick<StagedBackup, 'at' | 'pause'>> {
    const { writers, limit } = freezeOf(parts, request)
    const copies = allCopiesOf(parts)
    const trees = [...parts.writeOnce.values()]
    const { now, tracker } = this.#context
    const spareMemory = { bytes: deferredBytesMax }
    const partOf = (copy: KeptCopy): MomentPart => {
      const { place } = copy.item
      const rules = this.#rulesOf(copy, request.excluded, hasReliableTimes(place), spareMemory)
      const selection = trees.find((data) => data.copy === copy)?.selection
      return { content: copy.content, place, rules: { ...rules, selection } }
    }
    let at = now()
    const passes = new MomentPasses({
      parts: copies.map(partOf),
      freezer: this.#freezer,
      tracker,
      writers,
      limit,
      // The earlier passes may have taken long, and a file that is created and deleted from now on may be missing.
      beforeMoment: async () => {
        for (const tree of trees) await tree.update('changes')
      },
      atMoment: async (copy) => {
        at = now()
        await copy()
        for (const tree of trees) tree.noteFreeze()
      },
    })
    const pause = await passes.run()
    for (const tree of trees) await tree.update('additions')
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
    copy: KeptCopy,
    excluded: readonly string[],
    hasReliableTimes: boolean,
    spareMemory = { bytes: 0 },
  ): CopyRules {
    const writers = writersOf(this.#context, [copy.item])
    return {
      excluded,
      hasReliableTimes,
      writers,
      spareMemory,
      requireRoom: (bytes) => this.#requireRoom([copy], bytes),
    }
  }

  /** A pass keeps the outdated files until its end, so even a kept copy may need its whole size again. */
  async #makeRoom(copies: readonly KeptCopy[]): Promise<void> {
    for (const group of Map.groupBy(copies, (copy) => copy.device).values()) {
      const needed = group.reduce((sum, { content, size }) => sum + (content.hasReflinks ? 1 : size), 0)
      await this.#requireRoom(group, needed).catch(async () => {
        for (const { content } of group) await content.clear()
        await this.#requireRoom(group, needed)
      })
    }
  }

  /** Gives up the idle copies on the disk of these copies if necessary. @returns the usable space */
  async #requireRoom(copies: readonly KeptCopy[], needed: number): Promise<number> {
    const { root, host, usableSpace } = this.#context
    const { directory } = copies[0] as KeptCopy
    const { dev } = fs.statSync(directory)
    if (needed > usableSpace(directory)) await this.#copies.dropIdle(({ device }) => device === dev)
    const usable = usableSpace(directory)
    if (needed <= usable) return usable
    throw new CopiesDoNotFit(
      `the temporary copy needs ${neededSizeText(needed)} in ${placeOf(root, directory.slice(root.length)).mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space`,
      copies,
    )
  }

  async #backupOf(
    parts: StagedParts,
    { at, pause }: Pick<StagedBackup, 'at' | 'pause'>,
    advice: CopyAdvice,
  ): Promise<StagedBackup> {
    const { copies, views } = parts
    const crowdings = new Map<string, string | undefined>()
    for (const copy of copies) crowdings.set(copy.item.place.path, await advice.crowdingOf(copy, pause))
    const noticesOf = (source: StagedSource): string[] => {
      const crowding = source.mode === 'frozen' && crowdings.get(source.item.place.path)
      return crowding ? [crowding] : (writeOnceIn(parts, source)?.notices ?? [])
    }
    const isFrozen = (source: StagedSource): boolean =>
      source.mode === 'frozen' || writeOnceIn(parts, source)?.copy !== undefined
    const view: StagedBackup['view'] = (repository, sources, files) => {
      const items = sources.map((source) => viewedItemOf(parts, source))
      return views.viewOf(repository, items, files)
    }
    let released: Promise<void> | undefined
    const release = (): Promise<void> => (released ??= this.#release(parts, (copy) => this.#copies.keep(copy)))
    return { at, pause, isFrozen, sizeOf: (source) => sizeIn(parts, source), noticesOf, view, release }
  }

  async #release(parts: StagedParts, releaseCopy: (copy: KeptCopy) => Promise<void>): Promise<void> {
    for (const data of parts.writeOnce.values()) await data.release()
    await parts.views.remove()
    for (const copy of allCopiesOf(parts)) await releaseCopy(copy)
  }
}

const itemsOf = (sources: readonly StagedSource[], mode: StagedSource['mode']): DataItem[] =>
  sources.flatMap((source) => (source.mode === mode ? source.item : []))

const allCopiesOf = ({ copies, writeOnce }: StagedParts): KeptCopy[] => [
  ...copies,
  ...[...writeOnce.values()].flatMap(({ copy }) => copy ?? []),
]

const writeOnceIn = ({ writeOnce }: StagedParts, { item, mode }: StagedSource): StagedWriteOnce | undefined =>
  mode === 'linked' ? writeOnce.get(item.place.path) : undefined

/** Adds the writers and the limits of the write-once data that has edited files. */
function freezeOf(
  { copies, writeOnce }: StagedParts,
  request: StagingRequest,
): Pick<StagingRequest, 'writers' | 'limit'> {
  const edited = [...writeOnce.values()].filter(({ copy }) => copy)
  const writers = [...request.writers, ...edited.flatMap(({ item }) => request.editors.get(item.place.path) ?? [])]
  const limits = edited.flatMap(({ jobs }) => jobs.map(({ pauseMax }) => pauseMax)).filter((limit) => limit > 0)
  return {
    writers: [...new Map(writers.map((each) => [each.Id, each])).values()],
    limit: Math.min(...limits, copies.length > 0 ? request.limit : Infinity),
  }
}

function sizeIn(parts: StagedParts, source: StagedSource): number {
  if (source.mode === 'empty') return 0
  return writeOnceIn(parts, source)?.size ?? parts.sizes.get(source.item.place.path) ?? 0
}

function viewedItemOf(parts: StagedParts, source: StagedSource): ViewedItem {
  const { copies, emptyCopies } = parts
  const { item, mode } = source
  const { path } = item.place
  if (mode === 'empty') return { item, copy: emptyCopies.get(path), omitted: [] }
  const writeOnce = writeOnceIn(parts, source)
  if (writeOnce) return { ...writeOnce.viewed(), item }
  const copy = mode === 'live' ? undefined : copies.find((each) => covers(each.item, item))
  return { item, copy: copy && pathInCopy(copy, item), omitted: copy?.item.place.path === path ? [] : undefined }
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
