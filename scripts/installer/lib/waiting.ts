/** Timeouts and retries. All durations are in seconds. */
import { setTimeout } from 'node:timers/promises'
import { throwIfInterrupted } from './interruption.ts'

/** @returns a function that tells the whole seconds since this call */
export function stopwatch(): () => number {
  const start = performance.now()
  return () => Math.floor((performance.now() - start) / 1000)
}

export async function pause(seconds: number): Promise<void> {
  await setTimeout(seconds * 1000)
  throwIfInterrupted()
}

/** Whether the condition comes true in time. */
export async function within(
  seconds: number,
  holds: () => boolean | Promise<boolean>,
  interval = 0.3,
): Promise<boolean> {
  for (const elapsed = stopwatch(); !(await holds()); await pause(interval)) if (elapsed() >= seconds) return false
  return true
}

/** Like `Promise.all`, but a failure waits for the other work, so that nothing runs during the cleanup. */
export async function inParallel<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results = items.map(work)
  await Promise.allSettled(results)
  return Promise.all(results)
}
