/** Decides which originals of a unit are tracked, and runs their continuous comparison within its budget. Lasts as long as the baseline. */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { writersOf } from '../../data/writers.ts'
import type { RecoveryContext } from '../../host/context.ts'
import type { CopyTree } from '../../trees/copy-tree.ts'
import { inodeOf } from '../../trees/tree.ts'
import type { YoungFiles } from '../../trees/young-files.ts'
import type { Original } from '../originals.ts'
import { type Steps, Sweep } from './continuous-comparison.ts'
import { TrackedPart } from './tracked-part.ts'

export type RoundMethod = { kind: 'tracking' } | { kind: 'reading'; reason: string }

/** What the baseline has for one original. */
interface KnownPart {
  tree: CopyTree
  young: YoungFiles | undefined
}

interface Watched {
  /** Changes if the watch may belong to another file system. */
  key: string
  part: TrackedPart
}

/** The budget of the comparison, for the time since its last step. */
const bytesPerMillisecond = 20e3
const timeShare = 0.05
const stepMax: Millis = 200
/** A complete comparison lets a round follow this often. */
const fullStep: Millis = 1000
/** From the beginning of one sweep to the next. */
const sweepInterval: Millis = 60_000

export class UnitTracking {
  readonly #context: RecoveryContext
  readonly #seed: string
  readonly #known: readonly KnownPart[]
  /** By the position of the original. */
  readonly #watched = new Map<number, Watched>()
  #originals: readonly Original[] = []
  /** Why an original has no watch, or ''. */
  #obstacle = ''
  #sweep: { steps: Steps; isComplete: boolean } | undefined
  #sweptAt: Millis = -Infinity
  #comparedAt: Millis = -Infinity
  /** Whether the sweep of a complete comparison has ended. */
  #hasComparedAll = false
  #isClosed = false

  constructor(context: RecoveryContext, seed: string, known: readonly KnownPart[]) {
    this.#context = context
    this.#seed = seed
    this.#known = known
  }

  get method(): RoundMethod {
    const edited = this.#originals.find((_, at) => this.#known[at]?.young?.hasEditedFiles)
    const reason =
      this.#obstacle ||
      this.#watched.values().find(({ part }) => part.obstacle !== '')?.part.obstacle ||
      (edited && `${edited.item.title} is marked as write-once, but has files that are edited`)
    return reason ? { kind: 'reading', reason } : { kind: 'tracking' }
  }

  /** Call between confirmed rounds. In write-once data, only the directories and the young files count. */
  get mayHaveChanges(): boolean {
    if (this.method.kind !== 'tracking' || this.#known.some(({ young }) => young?.changeTimes.size)) return true
    return this.#watched.values().some(({ part }) => part.needsPause)
  }

  /** The paths at which the comparison has found a change without an event, by the position of the original. */
  takeMisses(): [part: number, path: string][] {
    const misses: [number, string][] = []
    for (const [at, { part }] of this.#watched) {
      for (const path of part.doubts.missed) misses.push([at, path])
      part.doubts.missed.clear()
    }
    return misses
  }

  /** Undefined unless the rounds copy only the suspects of this original. */
  partAt(position: number): TrackedPart | undefined {
    const part = this.#watched.get(position)?.part
    return part?.obstacle === '' && this.#originals[position]?.mode === undefined ? part : undefined
  }

  /** Call before each round. */
  async beginRound(originals: readonly Original[]): Promise<void> {
    this.#originals = originals
    this.#obstacle = ''
    for (const [at, original] of originals.entries()) {
      const part = original.mode === 'disposable' ? undefined : await this.#watch(at, original)
      part?.beginRound()
      // The round scans write-once data anyway. Its events only tell when the next round is due.
      if (original.mode === 'write-once') part?.log.collect(() => false)
    }
  }

  /** Call after a confirmed round. */
  endRound(): void {
    for (const { part } of this.#watched.values()) part.endRound()
  }

  /** For trees that have changed without an event. */
  lose(): void {
    for (const { part } of this.#watched.values()) part.lose()
  }

  close(): void {
    this.#isClosed = true
    for (const { part } of this.#watched.values()) part.watch.close()
    this.#watched.clear()
  }

  /** Call after a confirmed round. Takes a step within the budget. */
  async compareSome(): Promise<void> {
    const now = this.#context.clock()
    const elapsed = now - this.#comparedAt
    this.#comparedAt = now
    this.#hasComparedAll = false
    if (this.#sweep) this.#sweep.isComplete = false
    else if (now - this.#sweptAt >= sweepInterval) this.#beginSweep(false)
    await this.#continueSweep(Math.min(stepMax, elapsed * timeShare), elapsed * bytesPerMillisecond)
  }

  /** Call after each confirmed round, until the result is false. The mirror then has every change from before the first call. */
  async compareAll(): Promise<boolean> {
    if (this.#hasComparedAll) {
      this.#hasComparedAll = false
      return false
    }
    if (!this.#sweep?.isComplete) this.#beginSweep(true)
    await this.#continueSweep(fullStep, Infinity)
    if (this.#sweep) return true
    this.#hasComparedAll = this.#watched.values().some(({ part }) => part.doubts.areOpen)
    return this.#hasComparedAll
  }

  async #watch(position: number, original: Original): Promise<TrackedPart | undefined> {
    const { tracker, clock } = this.#context
    const { item, top, mode, mayPause } = original
    const { tree } = this.#known[position] as KnownPart
    const stats = fs.lstatSync(top, { bigint: true, throwIfNoEntry: false })
    const key = JSON.stringify([stats && inodeOf(stats), item.place.mountsBelow, mayPause])
    const present = this.#watched.get(position)
    if (present?.key === key && (present.part.obstacle === '' || present.part.hasGivenUp)) return present.part
    this.#watched.delete(position)
    const watch =
      tracker === undefined
        ? { obstacle: 'this process has no access to trace events' }
        : mayPause || mode === 'write-once'
          ? await tracker.watch(item.place)
          : { obstacle: `the pause is turned off for ${item.title}` }
    present?.part.watch.close()
    if (!('take' in watch)) {
      this.#obstacle ||= watch.obstacle
      return undefined
    }
    if (this.#isClosed) watch.close()
    tree.indexInodes(mode === undefined)
    const part = new TrackedPart(watch, tree, clock)
    this.#watched.set(position, { key, part })
    this.#sweep = undefined
    return part
  }

  #beginSweep(isComplete: boolean): void {
    this.#sweptAt = this.#context.clock()
    this.#sweep = { steps: this.#stepsOfSweep(), isComplete }
  }

  async *#stepsOfSweep(): Steps {
    for (const [at, { top, item }] of this.#originals.entries()) {
      const part = this.partAt(at)
      const { tree } = this.#known[at] as KnownPart
      if (part === undefined) continue
      const writers = writersOf(this.#context, [item])
      for await (const work of new Sweep({ top, tree, seed: this.#seed, part, writers }).steps()) {
        yield work
        if (this.partAt(at) !== part) break
      }
    }
  }

  /** Takes at least one step. */
  async #continueSweep(durationMax: Millis, bytesMax: number): Promise<void> {
    const start = performance.now()
    for (let bytes = 0; this.#sweep;) {
      const { done, value } = await this.#sweep.steps.next().catch((error) => {
        this.#sweep = undefined
        throw error
      })
      if (done) this.#sweep = undefined
      bytes += value ?? 0
      if (bytes >= bytesMax || performance.now() - start >= durationMax) return
    }
  }
}
