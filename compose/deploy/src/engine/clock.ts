/** The time in which the plugin waits for containers. Tests supply a simulated clock. */
import { setTimeout } from 'node:timers/promises'
import type { Millis } from 'registry/model'

export interface Clock {
  now(): Millis
  /** Rejects when the signal is aborted. */
  pause(duration: Millis, signal?: AbortSignal): Promise<void>
}

export const systemClock: Clock = {
  now: () => Date.now(),
  pause: (duration, signal) => setTimeout(duration, undefined, { signal }),
}
