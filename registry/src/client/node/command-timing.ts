/** Support for long-running commands: a clock, interruption by signals, and flags with durations. */
import { setTimeout as pause } from 'node:timers/promises'
import { parseDuration } from '../../formats/duration.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import type { Millis } from '../../model.ts'
import type { Timing } from '../renewed-session.ts'

export const timing: Timing = {
  now: () => performance.now(),
  pause: (wait, signal) => pause(timerDelay(wait), undefined, signal === undefined ? {} : { signal }),
}

/** Aborts at SIGINT, SIGTERM, SIGHUP and SIGQUIT, which then no longer end the process. */
export function interruptSignal(): AbortSignal {
  const interrupted = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.on(name, () => interrupted.abort())
  return interrupted.signal
}

/** The value of a flag, or an error message. */
export function durationFlag<Name extends string>(flags: Record<NoInfer<Name>, string>, name: Name): Millis | string {
  const text = flags[name]
  try {
    const duration = parseDuration(text)
    if (duration >= 0) return duration
  } catch {
    // Reported below.
  }
  return `-${name}: expected a duration such as "2s", received "${text}"`
}
