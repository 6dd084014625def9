/** When the next round of a mirror begins, and which loss the owner publishes. Pure. All times are from a monotonic clock. */
import type { Millis } from 'registry/model'
import type { MirrorBacklog } from 'registry/ownership'
import { timing } from 'rollcall-core/model/failover/ownership-machine'

interface RoundLimits {
  lossMax: Millis
  /** Replaces the budgets. */
  mirrorInterval: Millis | undefined
}

interface MeasuredRound {
  duration: Millis
  pause: Millis
  /** The processor time. */
  cost: Millis
  /** The processor time of each unit on this host, including this unit. */
  hostCosts: readonly Millis[]
}

const usualInterval: Millis = 10_000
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
  { duration, pause, cost, hostCosts }: MeasuredRound,
): Millis {
  // With these intervals, the shares of all units add up to `coreShare`, and the sum of the intervals is as low as possible.
  const processorInterval = (Math.sqrt(cost) * hostCosts.reduce((sum, each) => sum + Math.sqrt(each), 0)) / coreShare
  const wanted = mirrorInterval ?? Math.max(usualInterval, pause / pauseShare, processorInterval)
  // The owner counts as writing until its last promise ends. A quarter is left for a round that takes longer than the last round.
  const allowed = (lossMax - timing.promise.exclusive - standbyInterval) * 0.75 - duration
  // The services get at least half of the time.
  return Math.max(Math.min(wanted, allowed), 2 * pause)
}

/** The budgets hold on average, so that one slow round does not multiply the age of the mirror. The sum of the results approaches the sum of the values. */
export const smoothed = (average: Millis | undefined, value: Millis): Millis =>
  average === undefined ? value : average + (value - average) / smoothedRounds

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
const publicationDelay: Millis = 2000

/** Measures the greatest age that the mirror has reached lately. */
export class LossMeter {
  #confirmedAt: Millis | undefined
  #peaks: { at: Millis; age: Millis }[] = []
  #published: Millis = 0

  /** @param moment the time of the round's data @param nextAge the age that this round will probably reach */
  confirm(moment: Millis, nextAge: Millis, now: Millis, followsFailure: boolean): void {
    const reached = followsFailure ? 0 : now - (this.#confirmedAt ?? now)
    const age = Math.max(reached, nextAge)
    // A low peak matters only when the higher peaks before it have expired.
    this.#peaks = [...this.#peaks.filter((peak) => now - peak.at < memory && peak.age > age), { at: now, age }]
    this.#confirmedAt = moment
  }

  /** Changes rarely: rises in steps, and falls only by a third or more. 0 until a round is confirmed. */
  loss(now: Millis): Millis {
    if (this.#confirmedAt === undefined) return 0
    const loss = roundedUp(Math.max(now - this.#confirmedAt, this.#peaks[0]?.age ?? 0) + publicationDelay)
    if (loss > this.#published || loss <= (this.#published * 2) / 3) this.#published = loss
    return this.#published
  }
}

function roundedUp(loss: Millis): Millis {
  const step = loss <= 60_000 ? 5000 : 15_000 * 2 ** Math.floor(Math.log2(loss / 60_000))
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
