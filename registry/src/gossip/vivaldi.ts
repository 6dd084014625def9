/**
 * Computes our network coordinate. Every ack has the coordinate of its sender; together with the measured round trip it
 * moves our own coordinate a little towards a place that explains the distance. Vivaldi, with Serf's additions: a
 * filter against atypical round trips, an adjustment for what no place can explain (Lee et al. 2010), and gravity
 * against drifting away together.
 */
import type { Random } from '../io/random.ts'
import type { Coordinate, Millis } from '../model.ts'
import { applyForce, distance, errorMax, isCredible, origin, rawDistance, roundTripMax } from './coordinate.ts'
import { LatencyFilter } from './latency-filter.ts'

/** How much one measurement can change our error and our place (c_e and c_c in Dabek et al.). */
const errorTuning = 0.25
const coordinateTuning = 0.25
/** The adjustment is an average over this many measurements. */
const adjustmentWindow = 20
/** The distance from the origin, in seconds, at which gravity pulls by one second. The pull grows with its square. */
const gravityRadius = 150
/** The lower limit of a measured round trip, in seconds. */
const roundTripMin = 1e-6
/** The lower limit for the sum of two errors, which is a divisor. */
const errorsMin = 1e-6

export class Vivaldi {
  readonly #random: Random
  readonly #latency = new LatencyFilter()
  /** The coordinates of other members, from their last acks. */
  readonly #others = new Map<string, Coordinate>()
  #own: Coordinate = origin()
  /** The differences between the last measurements and our estimates, in seconds; missing ones count as 0. */
  #residuals: number[] = []

  constructor(random: Random) {
    this.#random = random
  }

  /** Our coordinate. The object is replaced by later measurements, never modified. */
  get own(): Coordinate {
    return this.#own
  }

  /** The coordinate in a member's last ack; undefined without any. */
  of(member: string): Coordinate | undefined {
    return this.#others.get(member)
  }

  /**
   * Learns from an ack of `member`, whose coordinate is `there`, after a round trip of `roundTrip`. Returns false, and
   * changes nothing, when one of the two is invalid.
   */
  observe(member: string, there: Coordinate, roundTrip: Millis): boolean {
    if (!isCredible(there) || !(roundTrip >= 0 && roundTrip <= 1000 * roundTripMax)) return false
    const seconds = Math.max(this.#latency.add(member, roundTrip / 1000), roundTripMin)
    this.#others.set(member, there)
    this.#move(there, seconds)
    this.#adjust(there, seconds)
    this.#gravitate()
    // Others would reject this coordinate. False measurements or rounding errors have led us astray, so start over.
    if (!isCredible(this.#own)) {
      this.#own = origin()
      this.#residuals = []
    }
    return true
  }

  /** Removes the data of members for which `gone` returns true. */
  forget(gone: (member: string) => boolean): void {
    this.#latency.forget(gone)
    for (const member of this.#others.keys()) if (gone(member)) this.#others.delete(member)
  }

  /** Dabek 2004, figure 3: a node with a small error moves little, and it moves more towards nodes with small errors. */
  #move(there: Coordinate, seconds: number): void {
    const expected = distance(this.#own, there) / 1000
    const weight = this.#own.error / Math.max(this.#own.error + there.error, errorsMin)
    const miss = Math.abs(expected - seconds) / seconds
    const error = Math.min(miss * errorTuning * weight + this.#own.error * (1 - errorTuning * weight), errorMax)
    const moved = applyForce(this.#own, there, coordinateTuning * weight * (seconds - expected), this.#random)
    this.#own = { ...moved, error }
  }

  #adjust(there: Coordinate, seconds: number): void {
    this.#residuals = [...this.#residuals, seconds - rawDistance(this.#own, there)].slice(-adjustmentWindow)
    const sum = this.#residuals.reduce((total, miss) => total + miss, 0)
    this.#own = { ...this.#own, adjustment: sum / (2 * adjustmentWindow) }
  }

  #gravitate(): void {
    const out = distance(origin(), this.#own) / 1000
    this.#own = applyForce(this.#own, origin(), -((out / gravityRadius) ** 2), this.#random)
  }
}
