/**
 * Writes the changes that one slice of the differences needs in a copy, and notes them in the copy's tree. The tree describes exactly what
 * the copy has after these changes, also if the original changes meanwhile.
 *
 * The names come first, in one pass. The content follows in as many passes as it needs, and a later slice can continue a large file.
 */
import fs from 'node:fs'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { BlockRange } from './block-ranges.ts'
import { readRegions, regionSize } from './block-sums.ts'
import { changedBlocksOf } from './clone-changes.ts'
import type { Clones, ReadClone } from './clones.ts'
import type { CopyTree } from './copy-tree.ts'
import { type PassTarget, PassWriter } from './pass-writer.ts'
import { planSlice, type Slice, type Step } from './slice-plan.ts'
import {
  type Entry,
  hasSameMetadata,
  isDirectory,
  isFile,
  type ListedEntry,
  type Metadata,
  metadataOf,
  openFile,
  readAttributes,
} from './tree.ts'

export interface PassSettings {
  /** The path of the original in this container. */
  top: string
  tree: CopyTree
  target: PassTarget
  seed: string
  /** As in `FileReading`. */
  isCoarse?: boolean
  /** Whether a directory gets its inode and its stamp. Otherwise the caller sets them when the copy has all files of the directory. */
  stampsDirectories: boolean
  /** Whether any later change will give the entry another stamp. */
  isSettled(listed: ListedEntry): boolean
  /** Whether to leave the content of a changed file to a later pass. */
  isPostponed?(listed: ListedEntry, before: Entry): boolean
  /** Only for a tracked original. */
  tracking?: PassTracking
  /** Called after the reading of each file. */
  onRead?(reading: ReadFile): Promise<void>
  /** Takes the large files, instead of a reading. */
  clones?: Clones | undefined
  signal: AbortSignal | undefined
}

export interface PassTracking {
  isDirect(listed: ListedEntry): boolean
  /** Called just before the reading. @returns the only blocks that can differ from the copy; undefined for the whole file */
  beginReading(listed: ListedEntry, before: Entry | undefined, isSettled: boolean): BlockRange[] | undefined
}

export interface ReadFile {
  listed: ListedEntry
  file: number
  before: Entry | undefined
  /** The first changed region in which the copy had data. */
  overwrittenRegion: number | undefined
}

export class TreePass {
  /** The listed paths that have vanished before their reading. The copy keeps what it has there. */
  readonly vanished: string[] = []
  readonly #settings: PassSettings
  readonly #writer: PassWriter

  constructor(settings: PassSettings) {
    this.#settings = settings
    this.#writer = new PassWriter(settings.tree, settings.target)
  }

  async run(slice: Slice): Promise<void> {
    const { tree, signal } = this.#settings
    const writer = this.#writer
    const { steps, held, removed } = planSlice(tree, slice)
    const changed = await this.#entriesOf(steps.filter(({ listed, before }) => before?.stamp !== listed.stamp))
    if (held.length > 0) writer.hold(held)
    for (const path of removed) writer.remove(path)
    for (const [step, entry] of changed) if (isDirectory(entry)) this.#putWithoutContent(step, entry)
    for (const step of steps) this.#rename(step)
    for (const [step, entry] of changed) {
      if (isTurnOver()) await nextTurn()
      if (writer.isFull || signal?.aborted) await this.#cut()
      if (isFile(entry)) await this.#putFile(step, entry)
      else if (!isDirectory(entry)) this.#putWithoutContent(step, entry)
    }
    await this.#cut()
  }

  /** @returns what the copy gets for each step, without the checksums */
  async #entriesOf(steps: readonly Step[]): Promise<[Step, Entry][]> {
    const { top, isSettled, stampsDirectories, signal } = this.#settings
    const listing = steps.map(({ listed }) => listed)
    const allAttributes = await readAttributes(top, listing, signal)
    return steps.map((step, at) => {
      const { listed } = step
      const attributes = allAttributes[at]
      if (attributes === undefined) this.vanished.push(...listed.paths)
      const inode = stampsDirectories || !isDirectory(listed) ? listed.inode : ''
      const stamp = inode !== '' && attributes !== undefined && isSettled(listed) ? listed.stamp : ''
      const metadata = metadataOf({ ...listed, attributes: attributes ?? '' })
      return [step, { ...metadata, sums: {}, inode, birth: listed.birth, stamp, links: listed.links }]
    })
  }

  /** Gives an entry of the copy its new names. */
  #rename({ listed, before, path, source, newNames }: Step): void {
    if (before === undefined || (source === 'kept' && newNames.length === 0)) return
    if (source !== 'kept') this.#writer.put(path, before, source)
    for (const name of newNames) this.#writer.link(name, path)
    this.#writer.set(listed.paths, before)
  }

  #create({ path, newNames }: Step, metadata: Metadata): void {
    this.#writer.put(path, metadata, 'new')
    for (const name of newNames) this.#writer.link(name, path)
  }

  #putWithoutContent(step: Step, entry: Entry): void {
    const { listed, before, path } = step
    if (before === undefined) this.#create(step, entry)
    else if (!hasSameMetadata(before, entry)) this.#writer.put(path, entry, 'kept')
    this.#writer.set(listed.paths, entry)
  }

  async #putFile(step: Step, entry: Entry): Promise<void> {
    const { top, seed, isPostponed, clones, tracking } = this.#settings
    const { listed, before, path } = step
    if (before && isPostponed?.(listed, before)) return
    const tracked = tracking && { isDirect: tracking.isDirect(listed) }
    const file = openFile(top, path, listed.inode, tracked) ?? this.#openOtherName(listed)
    if (file === undefined) return
    const readClone: ReadClone = async (clone, original, ready) => {
      const target = { ...this.#settings.target, ready }
      // The limit of the pause no longer applies.
      const pass = new TreePass({ ...this.#settings, target, signal: undefined })
      const changed =
        before && original !== undefined
          ? await changedBlocksOf(seed, { clone, original, size: entry.size }, before.sums)
          : undefined
      await pass.#putContent(step, entry, clone, changed)
      await pass.#cut()
    }
    try {
      const isCloned = await clones?.add(toBytes(top) + path, file, listed, readClone)
      if (!isCloned) await this.#putContent(step, entry, file)
    } finally {
      fs.closeSync(file)
    }
  }

  /** A file that has lost one of its names must still reach the copy under its other names. */
  #openOtherName({ paths, inode }: ListedEntry): number | undefined {
    this.vanished.push(...paths)
    for (const path of paths) {
      const file = openFile(this.#settings.top, path, inode)
      if (file !== undefined) return file
    }
    return undefined
  }

  /** @param changed the only blocks that can differ from the copy */
  async #putContent(step: Step, entry: Entry, file: number, changed?: BlockRange[]): Promise<void> {
    const { seed, isCoarse, tracking, onRead, signal } = this.#settings
    const { listed, before, path } = step
    const writer = this.#writer
    const end = Math.ceil(entry.size / regionSize)
    const first = before?.progress?.stamp === listed.stamp ? before.progress.region : 0
    const sums = { ...before?.sums }
    // The file shrinks only at the end, so that the checksums of the unread regions stay true.
    const unfinished = { ...entry, size: Math.max(entry.size, before?.size ?? 0), stamp: '' }
    let present = before ?? unfinished
    let overwrittenRegion: number | undefined
    if (before === undefined) this.#create(step, unfinished)
    const blocks = tracking?.beginReading(listed, before, entry.stamp !== '') ?? changed
    const reading = { file, size: entry.size, regions: [first, end] as const, blocks, isCoarse }
    for await (const { region, sum, changes } of readRegions(seed, reading, before?.sums ?? {})) {
      for (const change of changes) writer.write(path, unfinished, change)
      if (changes.length > 0) present = unfinished
      if (changes.length > 0 && region in sums) overwrittenRegion ??= region
      if (sum === undefined) delete sums[region]
      else sums[region] = sum
      if (region + 1 === end || !(writer.isFull || signal?.aborted)) continue
      if (present !== unfinished) writer.put(path, unfinished, 'kept')
      present = unfinished
      writer.set(listed.paths, {
        ...unfinished,
        sums: { ...sums },
        // The blocks stay suspect until the pass has ended.
        progress: blocks ? undefined : { stamp: entry.stamp, region: region + 1 },
      })
      await this.#cut()
    }
    if (!hasSameMetadata(present, entry)) writer.put(path, entry, 'kept')
    if (unfinished.size > entry.size) for (const region in sums) if (Number(region) >= end) delete sums[region]
    writer.set(listed.paths, { ...entry, sums })
    await onRead?.({ listed, file, before, overwrittenRegion })
  }

  /** A signal takes effect only here, so that the work so far is kept. */
  async #cut(): Promise<void> {
    await this.#writer.cut()
    this.#settings.signal?.throwIfAborted()
  }
}
