/** Brings the copies of one backup to the same moment: first while the services run, and then in a pause. */
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { Freezer } from '../data/freezer.ts'
import type { Place } from '../moves/survey.ts'
import type { Tracker } from '../tracking/watch.ts'
import type { CopyTracking } from './copy-tracking.ts'
import type { CopyRules, StagedCopy } from './staged-copy.ts'

export interface MomentPart {
  content: StagedCopy
  place: Place
  rules: CopyRules
}

interface MomentSettings {
  parts: readonly MomentPart[]
  freezer: Pick<Freezer, 'whileFrozen'>
  tracker: Tracker | undefined
  writers: readonly ContainerDetails[]
  limit: Millis
  /** Runs before each freeze that may become the moment. */
  beforeMoment(): Promise<void>
  /** Surrounds the last passes. */
  atMoment(copy: () => Promise<void>): Promise<void>
}

/** After a longer pass, another pass copies what has changed meanwhile. */
const shortPass: Millis = 10_000
/** The same with tracking. No event tells the size of the files that were created during the pass. */
const shortTrackedPass: Millis = 500
const passesMax = 3

export class MomentPasses {
  readonly #settings: MomentSettings
  readonly #trackings = new Map<MomentPart, CopyTracking>()
  #longestPause: Millis = 0
  #lastPassDuration: Millis = Infinity

  constructor(settings: MomentSettings) {
    this.#settings = settings
  }

  /** The caller completes the copies. @returns the longest pause */
  async run(): Promise<Millis> {
    const { parts, writers, atMoment } = this.#settings
    if (writers.length === 0 || parts.length === 0) {
      for (const { content, rules } of parts) await content.begin(rules)
      if (writers.length > 0) await this.#settings.beforeMoment()
      await atMoment(() => this.#finalPasses())
      return 0
    }
    try {
      await this.#precopy()
      await this.#reachMoment()
      return this.#longestPause
    } finally {
      for (const tracking of this.#trackings.values()) tracking.close()
    }
  }

  async #precopy(): Promise<void> {
    const { parts, tracker } = this.#settings
    const early = parts.filter(({ rules }) => rules.hasReliableTimes)
    for (const part of early) {
      const watch = await tracker?.watch(part.place)
      if (watch && 'take' in watch) this.#trackings.set(part, part.content.trackingWith(watch))
    }
    await this.#restart([...this.#trackings.keys()])
    for (const part of parts) await part.content.begin(part.rules, this.#trackings.get(part))
    for (let pass = 1, due = early; pass <= passesMax && due.length > 0; pass++) {
      const start = performance.now()
      for (const { content } of due) await content.precopy()
      due =
        performance.now() - start > shortPass
          ? early.filter((part) => this.#trackings.get(part)?.hasObstacle ?? true)
          : []
    }
  }

  /** The empty freeze ends the writes that have begun before the watch, or during a loss. */
  async #restart(parts: readonly MomentPart[]): Promise<void> {
    for (const part of parts) await this.#trackings.get(part)?.restart(part.rules.writers)
    if (parts.length > 0) await this.#freeze(true, async () => {})
    this.#lastPassDuration = Infinity
  }

  /** Only a freeze shows what the pause would have to read, so each freeze can still become a preparation for a further pass. */
  async #reachMoment(): Promise<void> {
    const { parts, beforeMoment, atMoment } = this.#settings
    let passCount = 0
    let hasRestarted = false
    const lostParts = (): MomentPart[] =>
      [...this.#trackings].flatMap(([part, { isComplete, hasObstacle }]) => (isComplete || hasObstacle ? [] : part))
    const nextStep = (): 'restart' | 'catch up' | 'moment' => {
      if (!hasRestarted && lostParts().length > 0) return 'restart'
      return passCount < passesMax && this.#isFarBehind() ? 'catch up' : 'moment'
    }
    const isMomentBrief = (): boolean => parts.every((part) => this.#trackings.get(part)?.allowsBriefPause)
    for (;;) {
      for (const tracking of this.#trackings.values()) tracking.probe()
      await this.#collect()
      let step = nextStep()
      const isPrepared = step === 'moment'
      const isBrief = !isPrepared || isMomentBrief()
      let isReached = false
      if (isPrepared) await beforeMoment()
      if (step !== 'restart')
        await this.#freeze(isBrief, async (signal) => {
          await this.#collect()
          step = nextStep()
          // A long pause has to wait for the health checks.
          isReached = step === 'moment' && isPrepared && (!isBrief || isMomentBrief())
          if (isReached) await atMoment(() => this.#finalPasses(signal))
        })
      if (isReached) return
      if (step === 'catch up') {
        passCount++
        await this.#catchUp()
      } else if (step === 'restart') {
        const lost = lostParts()
        hasRestarted = true
        passCount = 0
        await this.#restart(lost)
        for (const { content } of lost) await content.precopy()
      }
    }
  }

  #isFarBehind(): boolean {
    const wasLong = this.#lastPassDuration > shortTrackedPass
    return this.#trackings
      .values()
      .some(({ isComplete, hasSuspects, hasManySuspects }) => isComplete && (wasLong ? hasSuspects : hasManySuspects))
  }

  async #collect(): Promise<void> {
    for (const tracking of this.#trackings.values()) await tracking.collect()
  }

  async #catchUp(): Promise<void> {
    const start = performance.now()
    for (const [{ content }, { isComplete, hasSuspects }] of this.#trackings)
      if (isComplete && hasSuspects) await content.catchUp()
    this.#lastPassDuration = performance.now() - start
  }

  async #finalPasses(signal?: AbortSignal): Promise<void> {
    for (const { content } of this.#settings.parts) await content.finalPass(signal)
  }

  async #freeze(isBrief: boolean, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { freezer, writers, limit } = this.#settings
    const pause = await freezer.whileFrozen({ containers: writers, limit, isBrief }, work)
    this.#longestPause = Math.max(this.#longestPause, pause)
  }
}
