/**
 * The stretches of the wall clock that a host has not seen pass, because the clock has jumped or the process was not running. They do not
 * count towards the age of a backup, so a wrong clock lets nothing expire. Field names are stored; never rename them. Pure.
 */
import type { Millis } from 'registry/model'

/** In ascending order, and without overlaps. */
export type UnseenTime = readonly { from: Millis; until: Millis }[]

/** NTP corrects smaller errors gradually. */
const jumpMin: Millis = 60_000
const stretchesMax = 200

/** Never more than the true age, if the same clock has given the time. Negative for the future. */
export function certainAge(unseen: UnseenTime, time: Millis, now: Millis): Millis {
  const overlaps = unseen.map(({ from, until }) => Math.max(0, Math.min(until, now) - Math.max(from, time)))
  return now - time - overlaps.reduce((sum, each) => sum + each, 0)
}

/** @param expected what the clock would show without a jump */
export function afterReading(unseen: UnseenTime, expected: Millis, now: Millis): UnseenTime {
  if (Math.abs(now - expected) < jumpMin) return unseen
  const end = Math.min(expected, now)
  const earlier = unseen.flatMap(({ from, until }) => (from < end ? { from, until: Math.min(until, end) } : []))
  const all = now > expected ? [...earlier, { from: expected, until: now }] : earlier
  const [first, second, ...rest] = all
  return first && second && all.length > stretchesMax ? [{ from: first.from, until: second.until }, ...rest] : all
}
