/** Lengths of time in words. */
import { count } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'

const units = [
  [3_600_000, 'hour'],
  [60_000, 'minute'],
  [1_000, 'second'],
] as const

/** `15 seconds`, `90 minutes`: in the largest unit in which it is a whole number. */
export function duration(millis: Millis): string {
  for (const [length, name] of units) if (millis % length === 0) return count(millis / length, name)
  return count(millis, 'millisecond')
}

/** A round-trip time in whole milliseconds, since estimates change all the time. */
export const roundTripText = (millis: Millis) => (millis < 1 ? 'under 1 ms' : `${Math.round(millis)} ms`)
