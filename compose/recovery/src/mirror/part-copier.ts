/** Scans one original, and turns its differences into passes for the mirror. One object serves one round. */

import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'
import { blockSize } from '../trees/block-sums.ts'
import type { CopyTree } from '../trees/copy-tree.ts'
import type { Differences } from '../trees/differences.ts'
import type { Writers } from '../trees/direct-writes.ts'
import { estimateGrowth } from '../trees/growth.ts'
import { ListingSlices, sliceSize } from '../trees/listing-slices.ts'
import { type PassTarget, passSize } from '../trees/pass-writer.ts'
import { settleListed } from '../trees/settled-stamps.ts'
import type { Slice } from '../trees/slice-plan.ts'
import { scanTouched } from '../trees/touched-scan.ts'
import type { ListedEntry, Listing } from '../trees/tree.ts'
import { type PassSettings, TreePass } from '../trees/tree-pass.ts'
import { type ScanSettings, TreeScan } from '../trees/tree-scan.ts'
import type { Baseline, PartBaseline } from './baseline.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import { missingOriginal, type Original, requireShortPaths } from './originals.ts'

/** What the parts of a round share. */
export interface Transfer {
  connection: MirrorConnection
  baseline: Baseline
  /** @param bytes beside those of the baseline @throws NoMemoryForFiles */
  requireMemory(bytes: number): void
}

type SliceSettings = Omit<PassSettings, 'top' | 'tree' | 'target' | 'seed' | 'stampsDirectories'>

export class PartCopier {
  readonly original: Original
  readonly tree: CopyTree
  readonly #context: RecoveryContext
  readonly #transfer: Transfer
  readonly #part: number
  readonly #known: PartBaseline

  constructor(context: RecoveryContext, transfer: Transfer, part: number, original: Original) {
    this.original = original
    this.#known = transfer.baseline.parts[part] as PartBaseline
    this.tree = this.#known.tree
    this.#context = context
    this.#transfer = transfer
    this.#part = part
  }

  get writers(): Writers {
    return writersOf(this.#context, [this.original.item])
  }

  async scan(settings: Pick<ScanSettings, 'extent' | 'uploads' | 'signal'>): Promise<Differences> {
    const { top, excluded } = this.original
    const { requireMemory } = this.#transfer
    const differences = await new TreeScan(this.tree, { ...settings, top, excluded, requireMemory }).run()
    if (differences === undefined) throw missingOriginal(this.#context, this.original)
    return differences
  }

  /** @param onEntry gets the number of the entries so far, and may end the scan with an error */
  async scanTouched(
    touched: ReadonlySet<string>,
    signal: AbortSignal,
    onEntry?: (count: number) => void,
  ): Promise<Differences> {
    const { top, excluded } = this.original
    const onDifference = ({ directories, files, memory }: Differences): void => {
      const count = directories.length + files.length
      if (count % sliceSize === 0) this.#transfer.requireMemory(memory)
      onEntry?.(count)
    }
    const differences = await scanTouched(this.tree, { top, excluded, touched, onDifference, signal })
    if (differences === undefined) throw missingOriginal(this.#context, this.original)
    return differences
  }

  /** Call while the services run. Asks the standby for room first. @param deletes whether to remove the deleted paths */
  async *slicesOf(differences: Differences, deletes: boolean): AsyncIterable<Slice> {
    const { connection, baseline } = this.#transfer
    const slices = await ListingSlices.of(this.tree, differences, deletes)
    const growth = await estimateGrowth(this.original.top, this.tree, differences, slices)
    this.#known.unreadBytes = growth.bytes
    if (growth.bytes + growth.entries * blockSize > passSize)
      await baseline.outbox.requireRoom(connection, this.#part, growth)
    yield* slices.take()
    this.#known.unreadBytes = 0
  }

  /** Call outside of the pause, before `send`. */
  settle(listing: Listing): Promise<(listed: ListedEntry) => boolean> {
    const { top } = this.original
    // The flush would fail for such a path, with a worse message.
    requireShortPaths(this.original, listing)
    return settleListed(top, listing, this.writers)
  }

  /** Returns when most of the passes have arrived. @returns the paths that have vanished */
  send(slice: Slice, settings: SliceSettings): Promise<string[]> {
    const { connection, baseline } = this.#transfer
    return this.#run(slice, settings, () => baseline.outbox.sendMost(connection))
  }

  /** Call during the pause. Leaves the passes in the outbox. @returns the paths that have vanished */
  async spool(
    differences: Differences,
    settings: Pick<SliceSettings, 'clones' | 'tracking' | 'signal'>,
  ): Promise<string[]> {
    const rules = { ...settings, isSettled: () => false }
    const vanished: string[] = []
    for await (const slice of (await ListingSlices.of(this.tree, differences, true)).take())
      vanished.push(...(await this.#run(slice, rules, async () => {})))
    return vanished
  }

  async #run(slice: Slice, settings: SliceSettings, ready: PassTarget['ready']): Promise<string[]> {
    const { baseline, requireMemory } = this.#transfer
    const add: PassTarget['add'] = (changes, need) => {
      requireMemory(0)
      baseline.outbox.add(this.#part, changes, need)
      this.#known.unreadBytes = Math.max(0, this.#known.unreadBytes - need.bytes)
    }
    const { top, mode } = this.original
    const { tree } = this
    const stampsDirectories = mode !== 'write-once'
    requireShortPaths(this.original, slice.listing)
    const pass = new TreePass({
      ...settings,
      top,
      tree,
      seed: baseline.seed,
      stampsDirectories,
      target: { add, ready },
    })
    await pass.run(slice)
    return pass.vanished
  }
}
