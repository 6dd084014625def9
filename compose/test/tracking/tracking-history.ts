/**
 * A random history of a tracked mirror. The writer runs all the time, and only the real freezer stops it. At the end of each freeze, the
 * history remembers the whole original and advances the hosts' clocks. The time of a round or a backup therefore names the one state that
 * the copy must equal. The seed chooses the operations and the faults, but timing makes two runs of a seed differ.
 *
 * Each round has only a few kinds of operations, because the events of one kind can hide a missing event of another kind.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import type { RoundOutcome, RoundRequest } from 'rollcall-recovery/mirror/mirror-sender'
import type { Watch } from 'rollcall-recovery/tracking/watch'
import { Random } from '../../../registry/src/io/random.ts'
import { type History, runHistory } from '../mirrors/history-runner.ts'
import { type Fault, MirrorFaults } from '../mirrors/mirror-faults.ts'
import { cachedOperations, directOperations, type Operation } from './concurrent-writer.ts'
import type { RuleChanges } from './observed-tracker.ts'
import { type DiskKind, TrackedSite } from './tracked-site.ts'

export interface TrackingSettings extends RuleChanges {
  /** `completeRounds` cover each operation and each occasion. */
  rounds: number
  /** On a kernel that does not report their end, direct writes end the tracking. */
  hasDirectWrites: boolean
  /** On a kernel that names no inode for them, repeated changes of extended attributes end the tracking. */
  hasAttributes?: boolean
  /** False leaves out the occasions, and sends one round at a time. Under emulation, each round takes thirty times as long. */
  hasOccasions?: boolean
  /** Takes the place of the seed's choice for the first round. */
  opening?: Opening
  /** Receives each line of the history at once. */
  report?(line: string): void
}

export interface Opening {
  operations: readonly Operation[]
  occasion?: Occasion
}

/** What the product has made of a miss, once the writer had halted. */
export type Aftermath = 'gone after a round' | 'repaired and reported' | 'unnoticed'

/** The `cause` of a failed history, if the mirror has differed from its moment. */
export class MissedChange extends Error {
  readonly aftermath: Aftermath

  constructor(at: Millis, differences: readonly string[], aftermath: Aftermath) {
    super(`the mirror differs from time ${at} (${aftermath}): ${differences.join('\n')}`)
    this.aftermath = aftermath
  }
}

const faults = [
  'owner stops',
  'standby stops',
  'broken connection',
  'lost reply',
  'standby is full',
  'container restarts',
] as const satisfies Fault[]
const occasions = [
  ...faults,
  'overflow',
  'slow disk',
  'backup',
  'backup',
  'late write',
  'calm',
  'calm',
  'calm',
] as const
type Occasion = (typeof occasions)[number]

export const completeRounds = occasions.length
const operationsPerRound = 3
const lateSize = 1e6
const slowWritesPerSecond = 100
/** Of the 22 MB of tables. */
const cheapRoundBytesMax = 2e6

export const runTrackingHistory = (seed: number, settings: TrackingSettings): Promise<void> =>
  runHistory(seed, (base) => new TrackingHistory(base, seed, settings))

class TrackingHistory implements History {
  readonly events: string[] = []
  readonly #base: string
  readonly #seed: number
  readonly #settings: TrackingSettings
  readonly #random: Random
  readonly #parts = new AsyncDisposableStack()
  #site!: TrackedSite
  #faults!: MirrorFaults
  /** While nothing changes, the clocks stand still. */
  #isHalted = true
  /** The time of the newest round that the owner has reported. */
  #confirmedAt: Millis = 0

  constructor(base: string, seed: number, settings: TrackingSettings) {
    this.#base = base
    this.#seed = seed
    this.#settings = settings
    this.#random = new Random(seed)
  }

  get logs(): string[] {
    return this.#site ? [...this.#site.pair.standby.logs, ...this.#site.pair.owner.logs] : []
  }

  async run(): Promise<void> {
    const { rounds, hasDirectWrites, hasAttributes = true, hasOccasions = true } = this.#settings
    const cached = cachedOperations.filter((name) => hasAttributes || !/^change_(files|attributes)$/.test(name))
    const operations = this.#deal<Operation>([...cached, ...(hasDirectWrites ? directOperations : [])])
    const plannedOccasions = this.#deal(occasions)
    this.#createSite()
    await this.#site.pair.standBy()
    this.#begin(['write', 'store'])
    await this.#round('no fault')
    await this.#checkMirror()
    await this.#requireCheapRound()
    for (let round = 1; round <= rounds; round++) {
      const opening = round === 1 ? this.#settings.opening : undefined
      const occasion = opening || !hasOccasions ? (opening?.occasion ?? 'calm') : plannedOccasions.next().value
      this.#note(`round ${round}: ${occasion}`)
      this.#begin(opening?.operations ?? Array.from({ length: operationsPerRound }, () => operations.next().value))
      await this.#play(occasion)
    }
    await this.#quietRound()
    await this.#checkMirror()
    assert.deepEqual(this.logs, [], 'a host has logged a problem')
  }

  close(): Promise<void> {
    return this.#parts.disposeAsync()
  }

  #createSite(): void {
    const kind: DiskKind = { folios: this.#seed % 3 === 0 ? 'large' : 'small', delaysAllocation: this.#seed % 4 !== 2 }
    this.#note(
      `the disk has ${kind.folios} folios, and ${kind.delaysAllocation ? 'delays' : 'does not delay'} allocation`,
    )
    this.#site = new TrackedSite(this.#base, this.#seed, kind, this.#settings, this.#parts)
    const { pair, moments } = this.#site
    this.#faults = new MirrorFaults(pair, this.#random, this.events)
    fs.writeFileSync(this.#latePath, randomBytes(lateSize))
    pair.onPause = () => {
      if (!this.#isHalted) pair.time++
    }
    pair.beforeThaw = () => {
      if (!this.#isHalted) moments.remember(pair.time)
    }
  }

  async #play(occasion: Occasion): Promise<void> {
    if (occasion === 'overflow' && this.#mustTrack) return this.#overflow()
    if (occasion === 'slow disk') return this.#slowDown()
    if (occasion === 'backup') await this.#backUp()
    if (occasion === 'late write') this.#writeLateInEachFreeze()
    const fault = faults.find((each) => each === occasion)
    if (fault) await this.#roundWithFault(fault)
    // A miss of the first round may need the second round to show.
    for (let count = fault || this.#settings.hasOccasions === false ? 1 : 2; count > 0; count--) {
      await this.#round('no fault')
      await this.#checkMirror()
    }
    this.#site.tracker.afterTake = () => {}
  }

  async #roundWithFault(fault: Fault): Promise<void> {
    const { pair, tracker, writer } = this.#site
    const { process } = pair.owner
    await this.#round(fault)
    if (fault === 'owner stops') pair.stop(pair.owner)
    await this.#faults.recoverFrom(fault, () => this.#round('no fault'))
    if (pair.owner.process !== process) tracker.restart(() => writer.advance(10))
    await this.#checkMirror()
  }

  /** Loses events before one round, and in the middle of another round. */
  async #overflow(): Promise<void> {
    const { tracker, writer } = this.#site
    const loseEvents = (): void =>
      tracker.withSmallBuffers(() => {
        writer.advance(10)
        writer.flood(3000)
      })
    const { losses } = tracker
    loseEvents()
    await this.#round('no fault')
    await this.#checkMirror()
    assert.ok(tracker.losses > losses, 'no watch has reported the overflow')
    let operations = this.#random.between(1, 60)
    await this.#round('no fault', () => {
      if (--operations === 0) loseEvents()
    })
    await this.#checkMirror()
  }

  /** Direct writes stay in flight through a whole round. */
  async #slowDown(): Promise<void> {
    const { cgroup, disk, moments, writer } = this.#site
    const { hasDirectWrites } = this.#settings
    const { writesInFlight } = moments
    await this.#round('no fault')
    await this.#checkMirror()
    this.#begin(hasDirectWrites ? ['write_with_aio', 'write_directly_with_ring'] : ['write', 'flush'], 2)
    cgroup.limitWrites(disk.device, slowWritesPerSecond)
    if (hasDirectWrites) writer.perform(Array(20).fill('write_with_aio'))
    for (let count = 0; count < 2; count++) {
      await this.#round('no fault', () => {})
      await this.#checkMirror()
    }
    cgroup.limitWrites(disk.device, 'max')
    if (hasDirectWrites) assert.ok(moments.writesInFlight > writesInFlight, 'no write was in flight during a pause')
    await this.#quietRound()
    await this.#checkMirror()
  }

  /** Stands for a request that the frozen writer has queued, and that begins just after the round has collected the events. */
  #writeLateInEachFreeze(): void {
    const { pair, tracker } = this.#site
    const freezes = new Map<Watch, number>()
    tracker.afterTake = (watch) => {
      if (!pair.isFrozen || this.#isHalted || !this.#mustTrack || freezes.get(watch) === pair.pauses) return
      freezes.set(watch, pair.pauses)
      const file = fs.openSync(this.#latePath, 'r+')
      fs.writeSync(file, randomBytes(8), 0, 8, this.#random.between(0, lateSize - 8))
      fs.closeSync(file)
    }
  }

  async #backUp(): Promise<void> {
    const { pair, moments } = this.#site
    const start = pair.time
    pair.owner.process.onOperation = () => this.#writeSometimes()
    const { at, placeOf, release } = await pair.backUp()
    pair.owner.process.onOperation = () => {}
    assert.ok(at >= start, 'the backup is older than its start')
    assert.ok(moments.knows(at), 'the backup has had no pause')
    const differences = moments.differences(at, placeOf)
    await release()
    assert.ok(differences.length === 0, `the backup differs from time ${at}: ${differences.join('\n')}`)
  }

  /** Proves that the rounds rest on the events. The count includes the standby's reading. */
  async #requireCheapRound(): Promise<void> {
    // The hot blocks of a pause take another round.
    await this.#quietRound()
    await this.#quietRound()
    this.#site.writer.perform(Array(10).fill('write_archive'))
    this.#halt()
    const before = bytesRead()
    await this.#round('no fault', () => {}, {})
    const bytes = bytesRead() - before
    this.#note(`ten small writes have cost ${bytes} bytes of reading`)
    assert.ok(bytes < cheapRoundBytesMax, `a round has read ${bytes} bytes after ten small writes`)
    await this.#checkMirror()
  }

  /** @param whileThawed runs before each file operation of the owner outside a pause */
  async #round(
    fault: Fault,
    whileThawed = (): void => this.#writeSometimes(),
    request: Partial<RoundRequest> = this.#anyComparison(),
  ): Promise<RoundOutcome> {
    const { pair, cgroup } = this.#site
    const start = pair.time
    const onOperation = (): void => {
      if (!pair.isFrozen && cgroup.isThawed) whileThawed()
    }
    const services = { onOperation, onRestart: () => {}, onDelay: () => {} }
    const outcome = await this.#faults.round(fault, 'fast', services, () => pair.round(request))
    pair.owner.process.onOperation = () => {}
    const { confirmed, method } = outcome
    this.#settings.report?.(this.events.at(-1) ?? '')
    if (confirmed === undefined) return outcome
    this.#confirmedAt = pair.answeredAt - confirmed.age
    assert.ok(this.#confirmedAt >= start, 'the round is older than its start')
    if (method?.kind === 'reading') this.#note(`  without tracking, because ${method.reason}`)
    if (this.#mustTrack && fault !== 'lasting fault')
      assert.deepEqual(method, { kind: 'tracking' }, `a round was not tracked: ${JSON.stringify(method)}`)
    return outcome
  }

  /** The comparison must report no miss, whatever the writer does meanwhile. */
  #anyComparison(): Partial<RoundRequest> {
    return this.#isHalted ? {} : { mayCheck: this.#random.chance(0.5), comparesAll: this.#random.chance(0.1) }
  }

  async #quietRound(): Promise<void> {
    this.#halt()
    await this.#round('no fault')
  }

  /** A round has no pause if the writer happens to rest, or if the round has failed. Such a round names no remembered moment. */
  async #checkMirror(): Promise<void> {
    const { pair, moments } = this.#site
    const at = (await pair.standBy()).moment?.at
    assert.ok(at !== undefined && at >= this.#confirmedAt, `the mirror has time ${at}, not ${this.#confirmedAt}`)
    if (!moments.knows(at)) {
      assert.ok(!this.#isHalted, `the mirror has time ${at}, which is not the time of the halted writer`)
      this.#note('  the round has had no pause')
      return this.#quietRound().then(() => this.#checkMirror())
    }
    moments.forgetBefore(at)
    const differences = this.#differencesFrom(at)
    if (differences.length > 0) throw new MissedChange(at, differences, await this.#findAftermath())
  }

  #differencesFrom(at: Millis): string[] {
    const { pair, moments } = this.#site
    return moments.differences(at, (path) => `${pair.copyDirectory(path)}/tree`)
  }

  async #findAftermath(): Promise<Aftermath> {
    const { pair, tracker, cgroup, disk } = this.#site
    cgroup.limitWrites(disk.device, 'max')
    this.#halt()
    let outcome = await this.#round('lasting fault')
    if (this.#differencesFrom(pair.time).length === 0 && !outcome.problem) return 'gone after a round'
    // The comparison gives a direct write a minute to end.
    for (let attempt = 0; attempt < 2 && !outcome.problem; attempt++) {
      pair.time += attempt * 61_000
      do outcome = await this.#round('lasting fault', () => {}, { comparesAll: true })
      while (outcome.isComparing)
    }
    this.#halt()
    await pair.standBy()
    const isRepaired = this.#differencesFrom(pair.time).length === 0
    return isRepaired && outcome.problem?.kind === 'repaired' && tracker.isDistrusted
      ? 'repaired and reported'
      : 'unnoticed'
  }

  #begin(operations: readonly Operation[], rest = this.#random.pick([1, 5, 5, 20]) as Millis): void {
    const { pair, writer } = this.#site
    this.#note(`  ${operations.join(', ')}, every ${rest} ms`)
    this.#isHalted = false
    pair.time += this.#random.between(1000, 30_000)
    writer.begin(operations, rest)
    writer.advance(this.#random.between(10, 30))
  }

  #halt(): void {
    const { pair, writer, moments } = this.#site
    writer.halt()
    this.#isHalted = true
    moments.remember(++pair.time)
  }

  /** A busy machine may never run the writer between two steps of the owner. */
  #writeSometimes(): void {
    const { pair, cgroup, writer } = this.#site
    if (!this.#isHalted && this.#random.chance(0.02) && !pair.isFrozen && cgroup.isThawed) writer.advance(3)
  }

  get #mustTrack(): boolean {
    return this.#site.tracker.seesEndOfDirectWrites || !this.#settings.hasDirectWrites
  }

  get #latePath(): string {
    return `${this.#site.pair.owner.root}/srv/tables/late`
  }

  /** Yields each card once, in a random order, and then begins again. Timing has no influence on that order. */
  #deal<Card>(cards: readonly Card[]): Generator<Card, never> {
    const random = new Random(this.#random.between(1, 2 ** 30))
    return (function* () {
      for (;;) yield* random.shuffle([...cards])
    })()
  }

  #note(line: string): void {
    this.events.push(line)
    this.#settings.report?.(line)
  }
}

/** By this process, and by its children that have ended. */
const bytesRead = (): number => Number(/^rchar: (\d+)/m.exec(fs.readFileSync('/proc/self/io', 'utf8'))?.[1])
