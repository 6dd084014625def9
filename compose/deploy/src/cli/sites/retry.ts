/** Gives a new route, certificate or floating address a few seconds to appear. */
import type { Millis } from 'registry/model'
import type { Clock } from '../../engine/clock.ts'

/** No attempt begins later. */
const retryPeriod: Millis = 5000
const retryInterval: Millis = 1000

/** Repeats an attempt while its result may improve. @param start the time at which the user began to wait */
export async function retry<Result extends { mayImprove: boolean }>(
  clock: Clock,
  start: Millis,
  attempt: () => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  for (;;) {
    const result = await attempt()
    if (!result.mayImprove || clock.now() + retryInterval > start + retryPeriod) return result
    await clock.pause(retryInterval, signal)
  }
}
