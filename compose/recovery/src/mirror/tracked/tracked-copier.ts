/** Copies the suspects of one tracked original, with the steps of `tracking/watch.ts`. One object serves one round. */
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { Suspects } from '../../tracking/suspects.ts'
import { type BlockRange, BlockRanges } from '../../trees/block-ranges.ts'
import { blockSize } from '../../trees/block-sums.ts'
import type { Differences } from '../../trees/differences.ts'
import { unpackListed } from '../../trees/packed-entries.ts'
import { flushListed } from '../../trees/settled-stamps.ts'
import { type Entry, inodeNumberOf, isFile, isOriginalOf, type ListedEntry, type Listing } from '../../trees/tree.ts'
import type { PassTracking } from '../../trees/tree-pass.ts'
import type { PartCopier } from '../part-copier.ts'
import type { TrackedPart } from './tracked-part.ts'

/** Each kind of work counts as the bytes that a pass could read in the same time. */
const workOf = { entry: 60e3, name: 30, deletion: 12e3, range: 12e3, directRange: 100e3 }

/** A program of the host may never stop writing. */
const latePassesMax = 10

class TooManyEntries extends Error {}

export class TrackedCopier {
  readonly copier: PartCopier
  readonly part: TrackedPart
  /** What the freezes since the last `conclude` have collected. */
  #collected: (Suspects | undefined)[] = []
  /** The result of `measure`, which is valid until the freeze ends. */
  #scanned: Differences | undefined
  /** The blocks that the passes have read while they were hot. They stay suspect. */
  readonly #stillHot = new Suspects()
  /** The files that were flushed since the last freeze. */
  readonly #flushed = new Set<number>()

  constructor(copier: PartCopier, part: TrackedPart) {
    this.copier = copier
    this.part = part
  }

  /** Does the work that needs no further freeze, while the services run. */
  async passLive(signal: AbortSignal): Promise<void> {
    const { copier, part } = this
    if (!part.hasWork || part.obstacle !== '') return
    const readsAll = part.extent === 'content'
    if (readsAll) await part.watch.noteMappings(copier.writers)
    const differences = await this.#scan(signal)
    await this.#pass(async () => {
      const vanished: string[] = []
      for await (const slice of copier.slicesOf(differences, true)) {
        // A settled stamp would vouch for the blocks that the pass does not read.
        const isSettled = await copier.settle(readsAll ? slice.listing : [])
        await this.#flushHotFiles(slice.listing.filter((listed) => !isSettled(listed)))
        vanished.push(...(await copier.send(slice, { isSettled, tracking: this.#tracking, signal })))
      }
      return vanished
    })
    this.#keepHotBlocks()
  }

  /** Call first in each freeze. */
  collect(): void {
    this.#flushed.clear()
    this.#collected.push(this.part.collect())
  }

  /** Call while frozen. @returns the work of `spool`, or any number above `workMax` */
  async measure(workMax: number, signal: AbortSignal): Promise<number> {
    const { tree } = this.copier
    const { extent, log, unexamined } = this.part
    let work = unexamined.size * workOf.entry
    for (const [inode, { blocks }] of log.due) {
      const [path = ''] = tree.pathsWith(inode)
      work += workOf.entry + tree.fileCountOf(path) * workOf.name
      if (!blocks.isEmpty) work += this.#workOfBlocks(inode, blocks.below((tree.get(path)?.size ?? 0) / blockSize))
      if (work > workMax) return work
    }
    if (extent !== 'suspects') return Infinity
    try {
      this.#scanned = await this.#scan(signal, (count) => {
        if (count * workOf.entry > workMax) throw new TooManyEntries()
      })
    } catch (error) {
      if (error instanceof TooManyEntries) return Infinity
      throw error
    }
    return this.#workOfDifferences(this.#scanned, workMax)
  }

  #workOfDifferences({ directories, files, deleted }: Differences, workMax: number): number {
    const { tree } = this.copier
    let work = (directories.length + files.length) * workOf.entry
    for (const path of deleted)
      for (const _ of tree.pathsFrom(path)) {
        work += workOf.deletion
        if (work > workMax) return work
      }
    for (const listed of files.map(unpackListed).filter(isFile)) {
      const inode = inodeNumberOf(listed.inode)
      const [former = ''] = tree.pathsWith(inode)
      work += this.#workOfBlocks(
        inode,
        this.#suspectBlocksOf(listed, tree.get(former)) ?? [[0, listed.size / blockSize]],
      )
    }
    return work
  }

  #workOfBlocks(inode: number, ranges: readonly BlockRange[]): number {
    const perRange = this.part.watch.isDirect(inode) ? workOf.directRange : workOf.range
    return ranges.reduce((sum, [first, end]) => sum + perRange + (end - first) * blockSize, 0)
  }

  /** Call while frozen, and never for a full reading. @returns false if the pause has to be repeated */
  async spool(signal: AbortSignal): Promise<boolean> {
    const { copier, part } = this
    for (let count = 1; count <= latePassesMax; count++) {
      const differences = this.#scanned ?? (await this.#scan(signal))
      this.#scanned = undefined
      await this.#pass(() => copier.spool(differences, { tracking: this.#tracking, signal }))
      if (part.unexamined.size > 0) return false
      // The requests that a frozen process has queued go on.
      this.#collected.push(part.collect())
      if (part.extent !== 'suspects') return false
      // Our own listing causes events without blocks, which can wait for the next round.
      if (part.log.due.values().every(({ blocks }) => blocks.isEmpty)) break
    }
    return true
  }

  /** Call at the end of each freeze, also after a failure. */
  endFreeze(): void {
    this.#scanned = undefined
    this.#keepHotBlocks()
  }

  /** @param wereQuiet whether the freezes since the last call have included all writers. Otherwise their suspects need another freeze */
  conclude(wereQuiet: boolean): void {
    for (const collected of this.#collected.splice(0)) if (!wereQuiet) this.part.log.putBack(collected)
  }

  #keepHotBlocks(): void {
    this.part.log.due.addAll(this.#stillHot)
    this.#stillHot.clear()
  }

  #scan(signal: AbortSignal, onEntry?: (count: number) => void): Promise<Differences> {
    const { extent, log, unexamined } = this.part
    const { copier } = this
    if (extent !== 'suspects') return copier.scan({ extent: 'exact', signal })
    const touched = log.due.keys().flatMap((inode) => copier.tree.pathsWith(inode))
    return copier.scanTouched(new Set([...touched, ...unexamined]), signal, onEntry)
  }

  /** @param copy returns the paths that have vanished */
  async #pass(copy: () => Promise<string[]>): Promise<void> {
    const { part } = this
    const { tree } = this.copier
    const { due } = part.log
    let vanished: string[]
    try {
      vanished = await copy()
    } catch (error) {
      // The tree may have a new directory without its files.
      if (part.extent === 'suspects') part.extent = 'names'
      this.#keepHotBlocks()
      throw error
    }
    const unread = new Set(vanished.map((path) => inodeNumberOf(tree.get(path)?.inode ?? '')))
    for (const inode of due.keys()) if (!unread.has(inode)) due.delete(inode)
    for (const inode of part.extent === 'content' ? unread : []) {
      due.of(inode).blocks.add(0, Infinity)
      due.of(inode).hotBlocks.add(0, Infinity)
    }
    part.unexamined.clear()
    for (const path of vanished) part.unexamined.add(path)
    part.extent = 'suspects'
  }

  async #flushHotFiles(listing: Listing): Promise<void> {
    const { tree, original } = this.copier
    const mayBeHot = (listed: ListedEntry): boolean => {
      const inode = inodeNumberOf(listed.inode)
      const isKnown = this.#isVouchedFor(listed, tree.get(listed.paths[0]))
      return this.part.log.due.get(inode)?.hotBlocks.isEmpty === false || (!isKnown && this.part.watch.isMapped(inode))
    }
    const files = listing.filter((listed) => isFile(listed) && mayBeHot(listed))
    for (const { inode } of await flushListed(original.top, files)) this.#flushed.add(inodeNumberOf(inode))
  }

  get #tracking(): PassTracking {
    return {
      isDirect: ({ inode }) => this.part.watch.isDirect(inodeNumberOf(inode)),
      beginReading: (listed, before, isSettled) => this.#beginReading(listed, before, isSettled),
    }
  }

  #beginReading(listed: ListedEntry, before: Entry | undefined, isSettled: boolean): BlockRange[] | undefined {
    const { watch, log, written } = this.part
    const inode = inodeNumberOf(listed.inode)
    const blocks = this.#suspectBlocksOf(listed, before)
    if (blocks) written.add(inode)
    if (isSettled || this.#flushed.has(inode)) return blocks
    const hot = new BlockRanges()
    if (blocks === undefined && watch.isMapped(inode)) hot.add(0, Infinity)
    else if (log.due.has(inode)) hot.addAll(log.due.of(inode).hotBlocks)
    if (hot.isEmpty) return blocks
    this.#stillHot.of(inode).blocks.addAll(hot)
    this.#stillHot.of(inode).hotBlocks.addAll(hot)
    return blocks
  }

  /** @returns undefined for the whole file */
  #suspectBlocksOf(listed: ListedEntry, before: Entry | undefined): BlockRange[] | undefined {
    const { watch, log } = this.part
    const inode = inodeNumberOf(listed.inode)
    if (!watch.seesEndOfDirectWrites && watch.isDirect(inode)) {
      const name = `${toBuffer(listed.paths[0]).toString() || '/'} in ${this.copier.original.item.title}`
      this.part.giveUp(`this kernel does not report the end of a direct write, and ${name} gets such writes`)
    }
    if (!before || !this.#isVouchedFor(listed, before)) return undefined
    const { blocks } = log.due.of(inode)
    if (listed.size !== before.size) {
      const end = Math.ceil(Math.min(listed.size, before.size) / blockSize)
      blocks.add(Math.max(0, end - 1), end)
    }
    return blocks.below(Math.ceil(listed.size / blockSize))
  }

  /** Whether the copy differs from the file only in the suspect blocks. */
  #isVouchedFor(listed: ListedEntry, before: Entry | undefined): boolean {
    const { extent, obstacle } = this.part
    return (
      extent !== 'content' &&
      obstacle === '' &&
      before !== undefined &&
      isOriginalOf(before, listed) &&
      !before.progress
    )
  }
}
