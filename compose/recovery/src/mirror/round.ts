/**
 * One round: brings the mirror to one moment of the originals.
 *
 * Passes copy while the services run. If a scan then finds every entry as a pass has left it, the time before that scan is the moment,
 * and nothing is frozen. Otherwise a last pass reads the remaining files during a pause. Write-once data has one pass before
 * all of that, and one pass after it.
 *
 * A tracked original needs no scan: it has not changed unless the kernel has sent an event. Its suspects can be read only after a freeze,
 * so a freeze that finds much work ends at once, and a pass reads those suspects while the services run.
 */
import type { Millis } from 'registry/model'
import type { MountCost } from '../data/crowded-mounts.ts'
import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'
import { Clones } from '../trees/clones.ts'
import type { Differences } from '../trees/differences.ts'
import type { Entry, ListedEntry } from '../trees/tree.ts'
import type { ScanExtent } from '../trees/tree-scan.ts'
import type { Original } from './originals.ts'
import { PartCopier, type Transfer } from './part-copier.ts'
import type { PauseRequest } from './round-pauses.ts'
import { TrackedCopier } from './tracked/tracked-copier.ts'
import { WriteOnceCopier } from './write-once-copier.ts'

interface RoundSettings extends Transfer {
  originals: readonly Original[]
  /** Whether a round has just ended, so that the busy files have few changes. */
  followsRound: boolean
  /** Of the first scan of write-once data. */
  extent: ScanExtent
  /**
   * Runs the work while no container writes to the items.
   * @returns false if the work has to be repeated, because a container may have written meanwhile
   */
  whileQuiet(
    pause: Pick<PauseRequest, 'items' | 'isBrief' | 'mayCheckLater'>,
    work: (signal?: AbortSignal) => Promise<void>,
  ): Promise<boolean>
}

interface PauseRules {
  /** The freezes so far whose work has been left to a pass while the services run. */
  postponements: number
  /** Any other pause looks for its writers first, and waits for their health checks. */
  mayBeBrief: boolean
}

/** `postponed`: the tracked originals had too much work for a brief pause. `disturbed`: the data may have changed during the pause. */
type PauseOutcome = { moment: Millis } | 'postponed' | 'disturbed'

/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 2000
const attemptsMax = 3
/** Each pass between two freezes is shorter than the pass before, unless the services write as fast as the round reads. */
const postponementsMax = 5
/** In bytes, as in `TrackedCopier.measure`. Takes a few milliseconds, and doubles with each postponement. */
const briefWork = 300e3
/** A busy file that has grown by more is read before the pause too. */
const postponedGrowthMax = 32e6

export class Round {
  /** What the scans of the last pause have cost. */
  readonly costs: MountCost[] = []
  readonly #context: RecoveryContext
  readonly #settings: RoundSettings
  readonly #copiers: PartCopier[]
  readonly #writeOnce = new Map<PartCopier, WriteOnceCopier>()
  readonly #tracked = new Map<PartCopier, TrackedCopier>()
  #isRepeated = false

  constructor(context: RecoveryContext, settings: RoundSettings) {
    this.#context = context
    this.#settings = settings
    this.#copiers = settings.originals.map((original, part) => new PartCopier(context, settings, part, original))
    for (const [part, copier] of this.#copiers.entries()) {
      const young = settings.baseline.parts[part]?.young
      if (young) this.#writeOnce.set(copier, new WriteOnceCopier(context, settings, copier, young))
      const tracked = settings.baseline.tracking.partAt(part)
      if (tracked) this.#tracked.set(copier, new TrackedCopier(copier, tracked))
    }
  }

  /** Sends the changes. The caller begins and commits the round. @returns the moment, on the monotonic clock */
  async run(): Promise<Millis> {
    const { baseline, connection } = this.#settings
    for (let attempt = 1; ; attempt++) {
      await this.#passWriteOnceEarly()
      await this.#passTracked()
      const moment =
        (await this.#copyWithoutPause()) ?? (await this.#copyInPause().finally(() => this.#conclude(false)))
      const isSafe = await this.#passAfterMoment()
      await baseline.outbox.sendAll(connection)
      if (isSafe || attempt === attemptsMax) return moment
      this.#isRepeated = true
    }
  }

  /** The parts with files that follow the rules for ordinary data. */
  get #ordinary(): PartCopier[] {
    return this.#copiers.filter((copier) => this.#writeOnce.get(copier)?.edited.size !== 0)
  }

  get #frozen(): PartCopier[] {
    return this.#ordinary.filter(({ original }) => original.mayPause)
  }

  /** The mirror may lack a file that is created and deleted between two passes, so a long pass is repeated. */
  async #passWriteOnceEarly(): Promise<void> {
    const { baseline, connection } = this.#settings
    for (let attempt = 1, duration = Infinity; attempt <= attemptsMax && duration > shortPass; attempt++) {
      const extent = attempt === 1 && !this.#isRepeated ? this.#settings.extent : 'changes'
      duration = 0
      for (const copier of this.#writeOnce.values()) duration += await copier.passBeforeMoment(extent)
      const start = performance.now()
      await baseline.outbox.sendAll(connection)
      duration += performance.now() - start
    }
  }

  async #passTracked(): Promise<void> {
    for (const tracked of this.#tracked.values()) await tracked.passLive(this.#settings.connection.signal)
  }

  /** @returns undefined if the originals keep changing */
  async #copyWithoutPause(): Promise<Millis | undefined> {
    const { baseline, connection, followsRound } = this.#settings
    const frozen = this.#frozen
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const at = this.#context.clock()
      const start = performance.now()
      let hasChanges = false
      let isBusy = false
      await this.#findReplacedFiles(connection.signal)
      for (const copier of frozen) {
        const tracked = this.#tracked.get(copier)
        if (tracked?.part.needsPause) hasChanges = isBusy = true
        if (tracked) continue
        const postpones = followsRound && attempt === 1
        const isComparable = copier.original.hasReliableTimes || !postpones
        const differences = isComparable ? await this.#scan(copier, connection.signal) : undefined
        if (differences?.isEmpty) continue
        hasChanges = true
        if (!differences || !(await this.#passLive(copier, differences, postpones))) isBusy = true
      }
      if (!hasChanges) return at
      // The pause would only find more work after a wait for the standby.
      if (frozen.every((copier) => this.#tracked.has(copier))) return undefined
      await baseline.outbox.sendAll(connection)
      if (isBusy && performance.now() - start < shortPass) return undefined
      if (frozen.some(({ original }) => !original.hasReliableTimes)) return undefined
    }
    return undefined
  }

  /** @param postpones whether to leave the content of busy files to the pause @returns whether all entries have been quiet */
  async #passLive(copier: PartCopier, differences: Differences, postpones: boolean): Promise<boolean> {
    const { signal } = this.#settings.connection
    let areQuiet = true
    for await (const slice of copier.slicesOf(differences, true)) {
      const isSettled = await copier.settle(copier.original.hasReliableTimes ? slice.listing : [])
      const isPostponed = (listed: ListedEntry, before: Entry): boolean =>
        postpones && !isSettled(listed) && !before.progress && listed.size - before.size < postponedGrowthMax
      await copier.send(slice, { isSettled, isPostponed, signal })
      areQuiet &&= slice.listing.every(isSettled)
    }
    return areQuiet
  }

  async #copyInPause(): Promise<Millis> {
    let postponements = 0
    for (let disturbances = 0; disturbances < attemptsMax;) {
      const outcome = await this.#pause({ postponements, mayBeBrief: disturbances < attemptsMax - 1 })
      if (typeof outcome === 'object') return outcome.moment
      if (outcome === 'disturbed') disturbances++
      else postponements = this.#needsFullReading ? 0 : postponements + 1
      if (outcome === 'postponed') await this.#passTracked()
      for (const [copier, { part }] of this.#tracked) if (part.obstacle !== '') await this.#stopTracking(copier)
    }
    throw new Error('containers kept starting or stopping during the pause, or a program of the host changes the data')
  }

  #conclude(wereQuiet: boolean): void {
    for (const tracked of this.#tracked.values()) tracked.conclude(wereQuiet)
  }

  get #needsFullReading(): boolean {
    return this.#tracked.values().some(({ part }) => part.extent === 'content')
  }

  /** Keeps the files that have changed since their stamps were settled out of the pause. */
  async #stopTracking(copier: PartCopier): Promise<void> {
    this.#conclude(false)
    this.#tracked.delete(copier)
    await this.#passLive(copier, await this.#scan(copier, this.#settings.connection.signal), true)
  }

  async #pause({ postponements, mayBeBrief }: PauseRules): Promise<PauseOutcome> {
    const { baseline, connection, whileQuiet } = this.#settings
    const frozen = this.#frozen
    const items = frozen.map(({ original }) => original.item)
    const tracked = [...this.#tracked.values()]
    const mayPostpone = postponements < postponementsMax
    const workMax = briefWork * 2 ** postponements
    const isBrief = mayBeBrief && mayPostpone && tracked.length > 0 && tracked.length === frozen.length
    const allClones = new Clones()
    let outcome = 'disturbed' as PauseOutcome
    const read = async (limit?: AbortSignal): Promise<void> => {
      const signal = AbortSignal.any([connection.signal, ...(limit ? [limit] : [])])
      const moment = this.#context.clock()
      for (const each of tracked) each.collect()
      if (this.#needsFullReading || (mayPostpone && !(await this.#hasLittleWork(workMax, signal))))
        outcome = 'postponed'
      else outcome = (await this.#spool(frozen, limit && allClones, signal)) ? { moment } : 'disturbed'
    }
    // The question to Docker takes longer than the usual pass between two freezes.
    const mayCheckLater = (): boolean =>
      isBrief && outcome === 'postponed' && postponements + 1 < postponementsMax && !this.#needsFullReading
    try {
      const wasQuiet = await whileQuiet({ items, isBrief, mayCheckLater }, read)
      if (!wasQuiet || !mayCheckLater()) this.#conclude(wasQuiet)
      if (!isBrief) await baseline.outbox.sendAll(connection)
      await allClones.readAll(writersOf(this.#context, items), () => baseline.outbox.sendMost(connection))
      return wasQuiet ? outcome : 'disturbed'
    } finally {
      for (const each of tracked) each.endFreeze()
      allClones.close()
    }
  }

  async #hasLittleWork(workMax: number, signal: AbortSignal): Promise<boolean> {
    let work = 0
    for (const tracked of this.#tracked.values())
      if (work <= workMax) work += await tracked.measure(workMax - work, signal)
    return work <= workMax
  }

  /** Call during the pause. @returns false if the data has changed meanwhile */
  async #spool(frozen: readonly PartCopier[], allClones: Clones | undefined, signal: AbortSignal): Promise<boolean> {
    let isUndisturbed = true
    this.costs.length = 0
    await this.#findReplacedFiles(signal)
    for (const copier of frozen) {
      const tracked = this.#tracked.get(copier)
      const clones = copier.original.mayHaveReflinks ? allClones : undefined
      const isComplete = tracked
        ? await tracked.spool(signal)
        : (await copier.spool(await this.#scanInPause(copier, signal), { clones, signal })).length === 0
      isUndisturbed &&= isComplete
    }
    return isUndisturbed
  }

  /** @returns false if write-once data needs another moment */
  async #passAfterMoment(): Promise<boolean> {
    const { signal } = this.#settings.connection
    let isSafe = true
    for (const copier of this.#writeOnce.values()) {
      copier.forgetDeletedFiles()
      if (!(await copier.passAfterMoment())) isSafe = false
    }
    for (const copier of this.#ordinary)
      if (!copier.original.mayPause) await this.#passLive(copier, await this.#scan(copier, signal), false)
    return isSafe
  }

  /** Without frozen data, the moment has no rows. */
  async #findReplacedFiles(signal: AbortSignal): Promise<void> {
    if (this.#frozen.length === 0) return
    for (const copier of this.#writeOnce.values()) await copier.findReplacedFiles(this.#isRepeated, signal)
  }

  /** The limit of the pause may end the scan, so the number of files comes from the baseline. */
  async #scanInPause(copier: PartCopier, signal: AbortSignal): Promise<Differences> {
    const { original, tree } = copier
    const start = performance.now()
    return this.#scan(copier, signal).finally(() => {
      const duration = performance.now() - start
      if (original.mode === undefined) this.costs.push({ item: original.item, files: tree.size, duration })
    })
  }

  #scan(copier: PartCopier, signal: AbortSignal): Promise<Differences> {
    const extent = copier.original.mode === 'disposable' ? 'top' : 'exact'
    return this.#writeOnce.get(copier)?.scanEdited(signal) ?? copier.scan({ extent, signal })
  }
}
