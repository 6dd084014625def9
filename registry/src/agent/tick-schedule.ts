/**
 * Decides which ticks an agent may leave out. A tick is possible every 100 ms. After each one the parts of the agent report their
 * next deadline; between two ticks, an input can bring the next one forward. A deadline that nobody reports is met at most
 * three ticks late.
 *
 * There is no timer here: `daemon/tick-timer.ts` and the simulator tick at the first possible moment at or after `dueAt`.
 */
import type { Millis } from '../model.ts'

/** The least time between two ticks. Every pause is a multiple of it. */
export const tickInterval: Millis = 100
/** As a deadline: no tick may be left out. */
export const nextTick: Millis = Number.NEGATIVE_INFINITY
/**
 * Makes every fourth tick due, also if it comes a little early. Raft, gossip and sessions take a gap of more than 500 ms between two
 * ticks for a stall of the process.
 */
const pauseMax: Millis = 3.5 * tickInterval
/** The number of ticks after a change that are not left out: retries, and delayed writes of files, happen within them. */
const ticksAfterChange = 20

export class TickSchedule {
  /** Called between ticks, when `dueAt` has moved to an earlier time. */
  onEarlier = () => {}
  #dueAt = nextTick
  #busyTicks = ticksAfterChange

  /** Ticks before this time may be left out. */
  get dueAt(): Millis {
    return this.#dueAt
  }

  /** Asks for the first tick at or after `when`. The request lasts until the next tick, whenever that is. */
  request(when: Millis): void {
    if (when >= this.#dueAt) return
    this.#dueAt = when
    this.onEarlier()
  }

  /** The state of the cluster has changed, and any part may have work: no tick is left out for a while. */
  noteChange(): void {
    this.#busyTicks = ticksAfterChange
    this.request(nextTick)
  }

  /** Runs a tick. @param advance advances all parts, and returns the earliest of their deadlines */
  tick(now: Millis, advance: () => Millis): void {
    this.#dueAt = nextTick
    const deadline = advance()
    if (this.#busyTicks > 0) this.#busyTicks--
    else this.#dueAt = Math.min(deadline, now + pauseMax)
  }
}
