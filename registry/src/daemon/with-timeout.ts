/** Waits for a promise, with a timeout. */
import { timerDelay } from '../io/timer-delay.ts'
import type { Millis } from '../model.ts'

/** Resolves with `act`, or calls `onTimeout` and resolves after `limit`. */
export async function withTimeout(limit: Millis, act: Promise<unknown>, onTimeout: () => void): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  const expired = new Promise<void>((resolve) => {
    timer = setTimeout(() => {
      onTimeout()
      resolve()
    }, timerDelay(limit))
  })
  await Promise.race([act, expired])
  clearTimeout(timer)
}
