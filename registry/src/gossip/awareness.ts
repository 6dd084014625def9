/**
 * Lifeguard's local health score (arXiv:1707.00788 §IV-A): 0 is healthy. Signs that *this* member is slow raise it,
 * timely answers to its probes lower it. A member with a high score waits longer before it suspects others.
 */
import type { Millis } from '../model.ts'

export class Awareness {
  #score = 0
  readonly #max: number

  /** @param max the exclusive upper limit of the score */
  constructor(max: number) {
    this.#max = max
  }

  get score(): number {
    return this.#score
  }

  /** @param by negative: healthier */
  change(by: number): void {
    this.#score = Math.min(Math.max(this.#score + by, 0), this.#max - 1)
  }

  /** LHA-Probe: a timeout, made longer by a bad health score. */
  scale(timeout: Millis): Millis {
    return timeout * (this.#score + 1)
  }
}
