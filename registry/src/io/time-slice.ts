/**
 * Cooperative yielding. Long work on the event loop is done in time slices; between two slices the loop handles the requests
 * and messages that arrived. The work itself decides where it can be interrupted: nothing is preempted.
 */
import type { Steps } from '../lib/steps.ts'
import type { Millis } from '../model.ts'
import type { Clock } from './io.ts'

interface TimeSliceOptions {
  clock: Pick<Clock, 'now'>
  /** Resolves when the event loop has handled what arrived: `Io.turn`, or a queue in front of it. */
  turn(): Promise<void>
}

/** The longest time for which the work for one request delays other requests. */
export const requestSliceLength: Millis = 4

export class TimeSlice {
  readonly #options: TimeSliceOptions
  readonly #length: Millis
  #end: Millis

  /** The first slice begins now. */
  constructor(options: TimeSliceOptions, length: Millis) {
    this.#options = options
    this.#length = length
    this.#end = options.clock.now() + length
  }

  get isOver(): boolean {
    return this.#options.clock.now() >= this.#end
  }

  /** Waits for a turn of the event loop, then begins the next slice. */
  async yield(): Promise<void> {
    await this.#options.turn()
    this.#end = this.#options.clock.now() + this.#length
  }

  /** Runs the steps, and yields whenever a slice is over. */
  async run<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      const { done, value } = steps.next()
      if (done === true) return value
      if (this.isOver) await this.yield()
    }
  }
}
