/** Copies the data of a backup as it was at one moment, and tells restic where to read each item. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { placeOf } from '../helper/moves/survey.ts'
import { isWithin, toBuffer } from '../helper/protocol.ts'
import type { BackupJob } from '../model/backups/recovery-plan.ts'
import { sizeText } from '../model/data-places.ts'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import { messageOf } from '../model/errors.ts'
import { BackupViews, type View, type ViewedItem } from './backup-views.ts'
import type { RecoveryContext } from './context.ts'
import { crowdedMountOf, writeOnceRemedyOf } from './crowded-mounts.ts'
import { type DataItem, hasReliableTimes } from './data-items.ts'
import { holdsDatabase } from './database-search.ts'
import { createEmptyCopy } from './empty-copy.ts'
import { Freezer, PauseTooLong } from './freezer.ts'
import { KeptCopies, type KeptCopy } from './kept-copies.ts'
import { type LinkedData, LinkTrees, linksFolder } from './links/link-trees.ts'
import { diskUsage } from './programs.ts'
import type { CopyRules } from './staged-copy.ts'
import { isForeign } from './trees/foreign-entries.ts'
import { writersOf } from './writers.ts'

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
 * - `linked` gets a tree of hard links outside the pause, if possible.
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
  limit: Millis
}

/** What one backup holds until its release. The maps are by the path of the original. */
interface StagedParts {
  copies: KeptCopy[]
  /** A text explains why the item has no tree. */
  links: Map<string, LinkedData | string>
  emptyCopies: Map<string, string>
  sizes: Map<string, number>
  views: BackupViews
}

export interface StagedBackup {
  at: Millis
  pause: Millis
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

/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 10_000
const passesMax = 3
const deferredBytesMax = 24e6
const unfrozenSizeMax = 100e6

export class Stagings {
  readonly #context: RecoveryContext
  readonly #copies: KeptCopies
  readonly #links: LinkTrees
  readonly #freezer: Freezer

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

  /** Freezes the writers once. Calls must not overlap. @throws NoRoomForCopy */
  async stage(request: StagingRequest): Promise<StagedBackup> {
    const { project, sources, excluded } = request
    const views = new BackupViews(this.#context, excluded)
    const parts: StagedParts = { copies: [], links: new Map(), emptyCopies: new Map(), sizes: new Map(), views }
    const { copies, sizes } = parts
    const sizeOf = ({ place }: DataItem): number => sizes.get(place.path) ?? 0
    // The data may have been ordinary data until now.
    const uncopied = [...itemsOf(sources, 'linked'), ...itemsOf(sources, 'empty')].map(({ place }) => place.path)
    if (uncopied.length > 0) await this.#copies.dropIdle(({ item }) => uncopied.includes(item.place.path))
    try {
      await this.#createEmptyCopies(parts, itemsOf(sources, 'empty'))
      await this.#link(parts, request)
      await this.#measure(parts, request)
      for (const item of outermost(itemsOf(sources, 'frozen')))
        copies.push(this.#copies.take(project, item, sizeOf(item)))
      await this.#makeRoom(copies)
      const moment = await this.#copyFrozen(parts, request)
      for (const item of outermost(itemsOf(sources, 'unfrozen').filter((each) => sizeOf(each) <= unfrozenSizeMax)))
        if (!copies.some((copy) => covers(copy.item, item)))
          copies.push(...(await this.#copyUnfrozen(item, sizeOf(item), request)))
      return await this.#backupOf(parts, moment)
    } catch (error) {
      const advice = error instanceof PauseTooLong ? await this.#pauseAdvice(copies, request) : undefined
      await this.#release(parts, (copy) => (advice ? this.#copies.keep(copy) : this.#copies.drop(copy)))
      if (error instanceof CopiesDoNotFit)
        throw new NoRoomForCopy(error.message + (await this.#writeOnceAdvice(error.copies, ({ size }) => size)))
      if (/no space left|quota exceeded/i.test(messageOf(error)))
        throw new NoRoomForCopy(`a disk of ${this.#context.host} became full during the copy. Free some space`, {
          cause: error,
        })
      throw advice ? new Error(advice) : error
    }
  }

  async #createEmptyCopies({ emptyCopies, views }: StagedParts, items: readonly DataItem[]): Promise<void> {
    for (const path of new Set(items.map(({ place }) => place.path)))
      emptyCopies.set(path, await createEmptyCopy(this.#context.root + path, views.createDirectory('empty')))
  }

  async #link({ links }: StagedParts, { sources, excluded }: StagingRequest): Promise<void> {
    const linked = sources.filter((source) => source.mode === 'linked')
    for (const [path, group] of Map.groupBy(linked, ({ item }) => item.place.path)) {
      const jobs = group.map(({ job }) => job)
      const data = await this.#links.open((group[0] as StagedSource).item, jobs, excluded)
      links.set(path, data)
      if (typeof data !== 'string') await data.update('all')
    }
  }

  /** The pass over a tree of hard links has counted its data already. */
  async #measure({ links, sizes }: StagedParts, { sources, excluded }: StagingRequest): Promise<void> {
    for (const { item, mode } of sources) {
      const { path } = item.place
      if (mode === 'empty' || sizes.has(path) || (mode === 'linked' && completeTreeOf(links.get(path)))) continue
      sizes.set(path, await diskUsage(this.#context.root + path, excluded))
    }
  }

  async #copyFrozen(
    { copies, links }: StagedParts,
    { writers, limit, excluded }: StagingRequest,
  ): Promise<Pick<StagedBackup, 'at' | 'pause'>> {
    const trees = [...links.values()].flatMap((data) => completeTreeOf(data) ?? [])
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
    // The earlier passes may have taken long, and a file that is created and deleted from now on may be missing.
    if (writers.length > 0) for (const tree of trees) await tree.update('changes')
    let at = now()
    let pause = 0
    const work = async (signal?: AbortSignal): Promise<void> => {
      at = now()
      for (const { content } of copies) await content.finalPass(signal)
    }
    if (writers.length === 0 || copies.length === 0) await work()
    else pause = await this.#freezer.whileFrozen({ containers: writers, limit }, work)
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
      `the temporary copy needs ${sizeText(needed)} in ${placeOf(root, directory.slice(root.length)).mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space`,
      copies,
    )
  }

  async #pauseAdvice(copies: readonly KeptCopy[], { limit }: StagingRequest): Promise<string> {
    const failure = `copying the changed files would pause the service for more than ${formatDuration(limit)}, so the backup was cancelled`
    const remedy = 'the label rollcall.backup.max-pause, or keep the data on XFS or btrfs'
    const crowding = (await Promise.all(copies.map((copy) => this.#crowdingOf(copy, limit)))).find(Boolean)
    return crowding
      ? `${failure}: ${crowding}. Otherwise raise ${remedy}`
      : `${failure}. Raise ${remedy}${await this.#writeOnceAdvice(copies, ({ content }) => content.cost.duration)}`
  }

  /** A further sentence about the copy with the highest cost; '' for a database or a single file. */
  async #writeOnceAdvice(copies: readonly KeptCopy[], costOf: (copy: KeptCopy) => number): Promise<string> {
    const { item, project } = copies.reduce((one, other) => (costOf(other) > costOf(one) ? other : one))
    if (item.place.type !== 'directory' || (await holdsDatabase(this.#context, item))) return ''
    return `. If the files in ${item.title} are added and deleted, but not edited, ${writeOnceRemedyOf(this.#context, project, item)}`
  }

  #crowdingOf({ item, project, content }: KeptCopy, pause: Millis): Promise<string | undefined> {
    return crowdedMountOf(this.#context, project, [{ item, ...content.cost }], pause)
  }

  async #backupOf(parts: StagedParts, { at, pause }: Pick<StagedBackup, 'at' | 'pause'>): Promise<StagedBackup> {
    const { copies, links, views } = parts
    const crowdings = new Map<string, string | undefined>()
    for (const copy of copies) crowdings.set(copy.item.place.path, await this.#crowdingOf(copy, pause))
    const noticesOf = ({ item, mode }: StagedSource): string[] => {
      if (mode === 'linked') return unlinkedNotices(item, links.get(item.place.path))
      const crowding = mode === 'frozen' && crowdings.get(item.place.path)
      return crowding ? [crowding] : []
    }
    const view: StagedBackup['view'] = (repository, sources, files) => {
      const items = sources.map((source) => viewedItemOf(parts, source))
      return views.viewOf(repository, items, files)
    }
    let released: Promise<void> | undefined
    const release = (): Promise<void> => (released ??= this.#release(parts, (copy) => this.#copies.keep(copy)))
    return { at, pause, sizeOf: (source) => sizeIn(parts, source), noticesOf, view, release }
  }

  async #release({ copies, links, views }: StagedParts, releaseCopy: (copy: KeptCopy) => Promise<void>): Promise<void> {
    for (const data of links.values()) if (typeof data !== 'string') data.release()
    await views.remove()
    for (const copy of copies) await releaseCopy(copy)
  }
}

const itemsOf = (sources: readonly StagedSource[], mode: StagedSource['mode']): DataItem[] =>
  sources.flatMap((source) => (source.mode === mode ? source.item : []))

const completeTreeOf = (data: LinkedData | string | undefined): LinkedData | undefined =>
  typeof data === 'object' && data.reading.obstacle === '' ? data : undefined

function sizeIn({ links, sizes }: StagedParts, { item: { place }, mode }: StagedSource): number {
  if (mode === 'empty') return 0
  const data = links.get(place.path)
  return sizes.get(place.path) ?? (typeof data === 'object' ? data.reading.bytes : 0)
}

function viewedItemOf({ copies, links, emptyCopies }: StagedParts, { item, mode }: StagedSource): ViewedItem {
  const { path } = item.place
  if (mode === 'empty') return { item, copy: emptyCopies.get(path), omitted: [] }
  if (mode === 'linked') {
    const tree = completeTreeOf(links.get(path))
    const omitted = tree && [...tree.reading.omitted].map((each) => `${toBuffer(each)}`)
    return { item, copy: tree?.top, omitted }
  }
  const copy = mode === 'live' ? undefined : copies.find((each) => covers(each.item, item))
  return { item, copy: copy && pathInCopy(copy, item), omitted: copy?.item.place.path === path ? [] : undefined }
}

function unlinkedNotices({ title }: DataItem, data: LinkedData | string | undefined): string[] {
  const obstacle = typeof data === 'object' ? data.reading.obstacle : data
  if (!obstacle) return []
  return [`the backup reads ${title} directly, and may lack files that are deleted or renamed meanwhile: ${obstacle}`]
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
