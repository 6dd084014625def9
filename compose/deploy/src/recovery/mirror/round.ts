/**
 * One round: brings the mirror to one moment of the originals.
 *
 * Passes copy while the services run. If a listing then finds every entry as a pass has left it, the time before that listing is the moment,
 * and nothing is frozen. Otherwise a last pass reads the remaining files during a pause.
 */
import type { Millis } from 'registry/model'
import { toBuffer } from '../../helper/protocol.ts'
import type { RecoveryContext } from '../context.ts'
import { settleListed } from '../trees/settled-stamps.ts'
import { type Entry, isKnown, isUnchanged, type ListedEntry, type Listing, listTree, type Tree } from '../trees/tree.ts'
import { type PassSettings, TreePass } from '../trees/tree-pass.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import { Spool } from './spool.ts'

/** A volume or path on the owner. */
export interface Original {
  title: string
  /** Paths in this container. */
  top: string
  excluded: readonly string[]
  /** Whether each write after a flush updates the ctime. Otherwise each round reads all files. */
  hasReliableTimes: boolean
  mayHaveReflinks: boolean
  /** False if the user has turned the pause off. */
  isFrozen: boolean
}

/** What the mirror has. */
export interface Baseline {
  seed: string
  /** In the order of the originals. */
  trees: Tree[]
}

interface RoundSettings {
  originals: readonly Original[]
  connection: MirrorConnection
  /** Whether a round has just ended, so that the busy files have few changes. */
  followsRound: boolean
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
/** In bytes. Linux allows 4,095, which must include the directory of the mirror. */
const pathLengthMax = 3800

export class Round {
  /** Follows the changes that were sent. */
  readonly baseline: Baseline
  readonly #context: RecoveryContext
  readonly #settings: RoundSettings

  constructor(context: RecoveryContext, settings: RoundSettings, { seed, trees }: Baseline) {
    this.#context = context
    this.#settings = settings
    this.baseline = { seed, trees: [...trees] }
  }

  /** Sends the changes. The caller begins and commits the round. */
  async run(): Promise<Moment> {
    const { originals } = this.#settings
    const frozen = [...originals.keys()].filter((part) => originals[part]?.isFrozen)
    const moment = (await this.#copyWithoutPause(frozen)) ?? (await this.#copyInPause(frozen))
    // A row of the frozen data may name a file that was written just before the pause.
    for (const part of originals.keys())
      if (!frozen.includes(part)) await this.#passLive(part, await this.#list(part), false)
    return moment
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
    const { top, hasReliableTimes } = originals[part] as Original
    const changed = listing.filter((listed) => !isKnown(this.#treeOf(part), listed))
    const isSettled = await settleListed(top, hasReliableTimes ? changed : [])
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
        for (const part of parts) {
          const listing = await this.#list(part, signal)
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

  async #list(part: number, signal = this.#settings.connection.signal): Promise<Listing> {
    const { top, excluded, title } = this.#settings.originals[part] as Original
    const listing = await listTree(top, excluded, signal)
    if (listing.length === 0) throw new Error(`${title} does not exist on ${this.#context.host}`)
    // The standby would fail only after it has confirmed the round.
    const long = listing.flatMap(({ paths }) => paths).find((path) => path.length > pathLengthMax)
    if (long !== undefined)
      throw new Error(
        `a path in ${title} is too long for the mirror: ${toBuffer(long.slice(0, 100))}… has ${long.length} bytes; expected at most ${pathLengthMax}. Shorten the path`,
      )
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
