/** A clock that jumps to the end of the earliest pause whenever the process has nothing else to do. */
import type { Clock } from '../deploy/src/engine/clock.ts'

export class SimulatedClock implements Clock {
  #now = 0
  readonly #timers: { at: number; fire: () => void }[] = []

  now(): number {
    return this.#now
  }

  async pause(duration: number, signal?: AbortSignal): Promise<void> {
    let hasEnded = false
    this.after(duration, () => {
      hasEnded = true
    })
    while (!hasEnded) {
      await new Promise(setImmediate)
      signal?.throwIfAborted()
      if (hasEnded) return
      const { at, fire } = this.#timers.shift()!
      this.#now = at
      fire()
    }
  }

  /** Unlike a pause, this timer does not move the clock. */
  after(duration: number, fire: () => void): void {
    this.#timers.push({ at: this.#now + duration, fire })
    this.#timers.sort((a, b) => a.at - b.at)
  }
}
