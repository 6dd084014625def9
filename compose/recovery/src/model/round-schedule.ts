/** When the next round of a mirror begins, and which loss the owner publishes. Pure. All times are from a monotonic clock. */
import type { Millis } from 'registry/model'
import type { MirrorBacklog } from 'registry/ownership'
import { timing } from 'rollcall-core/model/failover/ownership-machine'

interface RoundLimits {
  lossMax: Millis
  /** Replaces the budgets. */
  mirrorInterval: Millis | undefined
}

export interface MeasuredRound {
  /** Whether the kernel names the changes. */
  isTracked?: boolean
  duration: Millis
  pause: Millis
  /** The processor time. */
  cost: Millis
  /** The processor time of each unit on this host, including this unit. */
  hostCosts: readonly Millis[]
}

const usualIntervals = { reading: 10_000, tracking: 1000 }
/** Even without changes, a round carries the continuous comparison, and renews the time of the mirror on the standby. */
export const idleInterval: Millis = 10_000
const pauseShare = 0.02
const coreShare = 0.2
/** Of the time, for transfers that the standby discards. */
const wasteShare = 0.1
/** The cause may be gone on the owner, which only another transfer shows. */
const wasteDelayMax: Millis = 6 * 3_600_000
/** The standby looks at its mirror this often. */
export const standbyInterval: Millis = 5000
const smoothedRounds = 8
const retryDelayMax: Millis = 60_000

/** From the beginning of a successful round to the beginning of the next round. */
export function roundInterval(
  { lossMax, mirrorInterval }: RoundLimits,
  { isTracked, duration, pause, cost, hostCosts }: MeasuredRound,
): Millis {
  // With these intervals, the shares of all units add up to `coreShare`, and the sum of the intervals is as low as possible.
  const processorInterval = (Math.sqrt(cost) * hostCosts.reduce((sum, each) => sum + Math.sqrt(each), 0)) / coreShare
  const usualInterval = isTracked ? usualIntervals.tracking : usualIntervals.reading
  const wanted = mirrorInterval ?? Math.max(usualInterval, pause / pauseShare, processorInterval)
  // The owner counts as writing until its last promise ends. A quarter is left for a round that takes longer than the last round.
  const allowed = (lossMax - timing.promise.exclusive - standbyInterval) * 0.75 - duration
  // The services get at least half of the time.
  return Math.max(Math.min(wanted, allowed), 2 * pause)
}

/** The budgets hold on average, so that one slow round does not multiply the age of the mirror. The sum of the results approaches the sum of the values. */
export const smoothed = (average: Millis | undefined, value: Millis): Millis =>
  average === undefined ? value : average + (value - average) / smoothedRounds

export interface EndedRound {
  duration: Millis
  pause: Millis
  /** The processor time. Undefined for a round that had to catch up. */
  cost: Millis | undefined
}

interface RoundLoad {
  pause: Millis
  /** The processor time. */
  cost: Millis
}

const trackedRoundsMax = 20
/** Further rounds that have to catch up are the rule, and must keep the budgets. */
const exceptionalCatchUpsMax = 2

/**
 * What the recent tracked rounds have cost. A single round can cost a thousand times as much as the others, so `smoothed` would
 * lengthen the intervals for minutes.
 */
export class TrackedLoad {
  #rounds: (RoundLoad & { isCatchUp: boolean })[] = []

  /** Leaves out the highest value. */
  get average(): RoundLoad {
    const averageOf = (field: keyof RoundLoad): Millis => {
      const values = this.#rounds.map((round) => round[field])
      return (values.reduce((sum, each) => sum + each, 0) - Math.max(0, ...values)) / (trackedRoundsMax - 1)
    }
    return { pause: averageOf('pause'), cost: averageOf('cost') }
  }

  /** @returns whether the round counts */
  note({ duration, pause, cost }: EndedRound): boolean {
    const isCatchUp = cost === undefined
    const counts = !isCatchUp || this.#rounds.filter((round) => round.isCatchUp).length >= exceptionalCatchUpsMax
    const load = counts ? { pause, cost: cost ?? duration } : { pause: 0, cost: 0 }
    this.#rounds = [...this.#rounds, { ...load, isCatchUp }].slice(-trackedRoundsMax)
    return counts
  }
}

/**
 * From the end of a failed round. A pause and a reading without a result keep their budgets.
 * @param failures in a row, without progress
 * @param cost the processor time that the next round would spend again
 */
export function retryDelay(failures: number, pause: Millis, cost: Millis = 0): Millis {
  // The first failure may follow hours of useful work.
  const processorDelay = failures > 1 ? cost / coreShare : 0
  return Math.max(Math.min(retryDelayMax, 1000 * 2 ** (failures - 1)), pause / pauseShare, processorDelay)
}

/** How long a transfer that the standby has discarded is not repeated, unless the standby gets the room for it. */
export const wasteDelay = (duration: Millis): Millis => Math.min(wasteDelayMax, duration / wasteShare - duration)

/** How long a high age counts. Long enough to include a database's checkpoints. */
const memory: Millis = 900_000
/** The key needs time to change. */
const publicationDelay: Millis = 1000
/** The published loss falls by less than a third only after this time. */
const smallFallDelay: Millis = 60_000
/** After a catch-up, the ages count again when an age is above this share of the age before it. */
const settledShare = 0.75

/** Measures the greatest age that the mirror has reached lately. */
export class LossMeter {
  #confirmedAt: Millis | undefined
  #nextAge: Millis = 0
  #peaks: { at: Millis; age: Millis }[] = []
  /** A lower age still belongs to the last catch-up, because each round sends what has changed during the round before it. */
  #settledAge: Millis = 0
  #published: Millis = 0
  /** When the measured loss was last as high as the published loss. */
  #justifiedAt: Millis = 0

  /**
   * @param moment when the mirror was equal to the data
   * @param nextAge the age that this round will probably reach
   * @param isCatchUp whether the round was an exception, such as a first copy, whose age says nothing about later rounds
   */
  confirm(moment: Millis, nextAge: Millis, now: Millis, isCatchUp: boolean): void {
    const reached = now - (this.#confirmedAt ?? now)
    const isSettling = isCatchUp || reached < this.#settledAge
    const age = isSettling ? 0 : Math.max(reached, nextAge)
    // A low peak matters only when the higher peaks before it have expired.
    this.#peaks = [...this.#peaks.filter((peak) => now - peak.at < memory && peak.age > age), { at: now, age }]
    this.#settledAge = isCatchUp ? Infinity : isSettling ? reached * settledShare : 0
    this.#confirmedAt = moment
    this.#nextAge = nextAge
  }

  /** Changes rarely, because each change is a write to the key. 0 until a round is confirmed. */
  loss(now: Millis): Millis {
    if (this.#confirmedAt === undefined) return 0
    const age = Math.max(now - this.#confirmedAt, this.#nextAge, this.#peaks[0]?.age ?? 0)
    const loss = roundedUp(age + publicationDelay)
    const mayFall = loss <= (this.#published * 2) / 3 || now - this.#justifiedAt >= smallFallDelay
    if (loss >= this.#published || mayFall) {
      this.#published = loss
      this.#justifiedAt = now
    }
    return this.#published
  }
}

function roundedUp(loss: Millis): Millis {
  const step = loss <= 10_000 ? 1000 : loss <= 60_000 ? 5000 : 15_000 * 2 ** Math.floor(Math.log2(loss / 60_000))
  return Math.ceil(loss / step) * step
}

/** In bytes. */
export interface TransferProgress {
  waiting: number
  /** Only the growth of this number has a meaning. */
  delivered: number
}

/** A round that is shorter has no backlog. The owner asks for the progress this often. */
export const backlogInterval: Millis = 10_000
const rateMemory: Millis = 300_000
const backlogMin = 1e6

/** Estimates when the data that waits will have arrived, at the rate of the last minutes including their interruptions. */
export class BacklogMeter {
  /** Has two significant digits, and changes only by a fifth or more, because each change is a write to the key. */
  backlog: MirrorBacklog | undefined
  #samples: { at: Millis; delivered: number }[] = []

  note({ waiting, delivered }: TransferProgress, now: Millis): void {
    const earlier = this.#samples.filter((sample) => now - sample.at <= rateMemory && sample.delivered <= delivered)
    this.#samples = [...earlier, { at: now, delivered }]
    const [first] = earlier
    const rate = first ? (delivered - first.delivered) / (now - first.at) : 0
    const duration = rate > 0 ? Math.ceil(roughly(waiting / rate)) : undefined
    const isNear = (value: number | undefined, published: number | undefined): boolean =>
      value === undefined || published === undefined ? value === published : Math.abs(value - published) < published / 5
    if (waiting < backlogMin) this.backlog = undefined
    else if (!isNear(waiting, this.backlog?.bytes) || !isNear(duration, this.backlog?.duration))
      this.backlog = { bytes: roughly(waiting), duration }
  }
}

const roughly = (value: number): number => Number(value.toPrecision(2))
