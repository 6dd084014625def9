/**
 * One round: brings the mirror to one moment of the originals.
 *
 * Passes copy while the services run. If a listing then finds every entry as a pass has left it, the time before that listing is the moment,
 * and nothing is frozen. Otherwise a last pass reads the remaining files during a pause. Write-once data has one pass before
 * all of that, and one pass after it.
 */
import type { Millis } from 'registry/model'
import type { RecoveryContext } from '../context.ts'
import type { MountCost } from '../crowded-mounts.ts'
import { settleListed } from '../trees/settled-stamps.ts'
import {
  type Entry,
  isKnown,
  isUnchanged,
  type ListedEntry,
  type Listing,
  listTop,
  listTree,
  type Tree,
} from '../trees/tree.ts'
import { type PassSettings, TreePass } from '../trees/tree-pass.ts'
import type { ScanExtent } from '../trees/write-once-scan.ts'
import type { WriteOnceTree } from '../trees/write-once-tree.ts'
import { writersOf } from '../writers.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import { missingOriginal, type Original, requireShortPaths } from './originals.ts'
import { Spool } from './spool.ts'
import { sendWriteOnceChanges } from './write-once-pass.ts'

/** What the mirror has. */
export interface Baseline {
  seed: string
  /** In the order of the originals. */
  trees: Tree[]
  /** By the position of the original. These trees have the entries of `trees`, and all rounds of a baseline share them. */
  writeOnceTrees: Map<number, WriteOnceTree>
}

interface RoundSettings {
  originals: readonly Original[]
  connection: MirrorConnection
  /** Whether a round has just ended, so that the busy files have few changes. */
  followsRound: boolean
  /** Of the first scan of write-once data. */
  extent: ScanExtent
  /** Runs the work while no container writes. @returns the length of the pause, or undefined if a container has started or stopped meanwhile */
  whileQuiet(work: (signal?: AbortSignal) => Promise<void>): Promise<Millis | undefined>
}

/** `at` is on the monotonic clock. */
interface Moment {
  at: Millis
  pause: Millis
}

/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 2000
const attemptsMax = 3
const spooledInMemoryMax = 32e6
/** A busy file that has grown by more is read before the pause too. */
const postponedGrowthMax = 32e6

export class Round {
  /** Follows the changes that were sent. */
  readonly baseline: Baseline
  /** What the listings of the last pause have cost. */
  readonly costs: MountCost[] = []
  readonly #context: RecoveryContext
  readonly #settings: RoundSettings

  constructor(context: RecoveryContext, settings: RoundSettings, baseline: Baseline) {
    this.#context = context
    this.#settings = settings
    this.baseline = { ...baseline, trees: [...baseline.trees] }
  }

  /** Sends the changes. The caller begins and commits the round. */
  async run(): Promise<Moment> {
    const { originals } = this.#settings
    const frozen = [...originals.keys()].filter((part) => originals[part]?.isFrozen)
    await this.#passWriteOnceEarly()
    const moment = (await this.#copyWithoutPause(frozen)) ?? (await this.#copyInPause(frozen))
    // A row of the frozen data may name a file that was written just before the pause.
    for (const [part, { mode, isFrozen }] of originals.entries())
      if (mode === 'write-once') await this.#passWriteOnce(part, false, 'changes')
      else if (!isFrozen) await this.#passLive(part, await this.#list(part), false)
    return moment
  }

  /** The mirror may lack a file that is created and deleted between two passes, so a long pass is repeated. */
  async #passWriteOnceEarly(): Promise<void> {
    const { writeOnceTrees } = this.baseline
    for (const tree of writeOnceTrees.values()) tree.rollBack(this.#context.clock())
    for (let attempt = 1, duration = Infinity; attempt <= attemptsMax && duration > shortPass; attempt++) {
      const extent = attempt === 1 ? this.#settings.extent : 'changes'
      duration = 0
      for (const part of writeOnceTrees.keys()) duration += await this.#passWriteOnce(part, true, extent)
    }
  }

  #passWriteOnce(part: number, isBeforeMoment: boolean, extent: ScanExtent): Promise<Millis> {
    const { connection, originals } = this.#settings
    const { seed, writeOnceTrees } = this.baseline
    const original = originals[part] as Original
    const tree = writeOnceTrees.get(part) as WriteOnceTree
    return sendWriteOnceChanges(this.#context, { connection, part, original, tree, seed, isBeforeMoment, extent })
  }

  /** @returns undefined if the originals keep changing */
  async #copyWithoutPause(parts: readonly number[]): Promise<Moment | undefined> {
    const { originals, followsRound } = this.#settings
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const at = this.#context.clock()
      const start = performance.now()
      let hasChanges = false
      let isBusy = false
      for (const part of parts) {
        const postpones = followsRound && attempt === 1
        const isComparable = (originals[part] as Original).hasReliableTimes || !postpones
        const listing = isComparable ? await this.#list(part) : undefined
        if (listing && isUnchanged(this.#treeOf(part), listing)) continue
        hasChanges = true
        if (!listing || !(await this.#passLive(part, listing, postpones))) isBusy = true
      }
      if (!hasChanges) return { at, pause: 0 }
      if (isBusy && performance.now() - start < shortPass) return undefined
      if (parts.some((part) => !originals[part]?.hasReliableTimes)) return undefined
    }
    return undefined
  }

  /** @param postpones whether to leave the content of busy files to the pause @returns whether all entries have been quiet */
  async #passLive(part: number, listing: Listing, postpones: boolean): Promise<boolean> {
    const { connection, originals } = this.#settings
    const { top, hasReliableTimes, item } = originals[part] as Original
    const changed = listing.filter((listed) => !isKnown(this.#treeOf(part), listed))
    const isSettled = await settleListed(top, hasReliableTimes ? changed : [], writersOf(this.#context, [item]))
    const isPostponed = (listed: ListedEntry, before: Entry): boolean =>
      postpones && !isSettled(listed) && listed.size - before.size < postponedGrowthMax
    const pass = this.#passOf(part, { listing, isSettled, isPostponed, signal: connection.signal })
    await connection.sendChanges(part, (sink) => pass.read(sink).then(() => pass.finish(sink)))
    this.baseline.trees[part] = pass.tree
    return changed.every(isSettled)
  }

  async #copyInPause(parts: readonly number[]): Promise<Moment> {
    const { connection, originals, whileQuiet } = this.#settings
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const spareMemory = { bytes: spooledInMemoryMax }
      const passes: { part: number; pass: TreePass; spool: Spool }[] = []
      let at = 0
      const read = async (limit?: AbortSignal): Promise<void> => {
        const signal = AbortSignal.any([connection.signal, ...(limit ? [limit] : [])])
        at = this.#context.clock()
        this.costs.length = 0
        for (const part of parts) {
          const listing = await this.#listInPause(part, signal)
          const clones = limit !== undefined && (originals[part] as Original).mayHaveReflinks
          const pass = this.#passOf(part, { listing, isSettled: () => false, clones, signal })
          const spool = new Spool(this.#context, spareMemory)
          passes.push({ part, pass, spool })
          await pass.read(spool.add)
        }
      }
      try {
        const pause = await whileQuiet(read)
        for (const { part, pass, spool } of passes) {
          await connection.sendChanges(part, (sink) => spool.drainTo(sink).then(() => pass.finish(sink)))
          this.baseline.trees[part] = pass.tree
        }
        if (pause !== undefined && !passes.some(({ pass }) => pass.isDisturbed)) return { at, pause }
      } finally {
        for (const { pass, spool } of passes) {
          pass.close()
          spool.close()
        }
      }
    }
    throw new Error('containers kept starting or stopping during the pause, or a program of the host changes the data')
  }

  /** The limit of the pause may end the listing, so the number of files comes from the baseline. */
  async #listInPause(part: number, signal: AbortSignal): Promise<Listing> {
    const { item } = this.#settings.originals[part] as Original
    const start = performance.now()
    return this.#list(part, signal).finally(() =>
      this.costs.push({ item, files: this.#treeOf(part).size, duration: performance.now() - start }),
    )
  }

  async #list(part: number, signal = this.#settings.connection.signal): Promise<Listing> {
    const original = this.#settings.originals[part] as Original
    const { top, excluded, mode } = original
    const listing = await (mode === 'disposable' ? listTop(top) : listTree(top, excluded, signal))
    if (listing.length === 0) throw missingOriginal(this.#context, original)
    requireShortPaths(original, listing)
    return listing
  }

  #passOf(part: number, settings: Omit<PassSettings, 'top' | 'before' | 'seed'>): TreePass {
    const { top } = this.#settings.originals[part] as Original
    return new TreePass({ ...settings, top, before: this.#treeOf(part), seed: this.baseline.seed })
  }

  #treeOf(part: number): Tree {
    return this.baseline.trees[part] as Tree
  }
}
