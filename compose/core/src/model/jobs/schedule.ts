/** The times of a cron expression, and which of these times a job has used. Pure. */
import { Cron } from 'croner'
import { rfc3339Time } from 'registry/go-time'
import type { Millis } from 'registry/model'
import type { JobState } from 'registry/scheduled-jobs'

type UsedTimes = JobState['usedTimes']

export const defaultTimezone = 'UTC'
const rangesMax = 16

export class Schedule {
  readonly #cron: Cron
  /** Two consecutive times. Computing in a time zone is slow. */
  #period: [Millis, Millis] = [0, 0]

  /** @throws Error if the expression is invalid */
  constructor(expression: string, timezone: string) {
    // Croner takes a text with a colon for a single date.
    if (expression.includes(':')) throw new Error('a field contains a colon')
    // The tables of time zones cost several megabytes of memory.
    const zone = timezone === defaultTimezone ? { utcOffset: 0 } : { timezone }
    this.#cron = new Cron(expression.trim(), { ...zone, mode: '5-part', fixedTimeRule: 'no-wildcard' })
  }

  /** The first unused time after `now`. @throws Error if the expression matches no date */
  next(now: Millis, usedTimes: UsedTimes = []): Millis {
    const time = this.#cron.nextRun(rfc3339Time(now))?.getTime()
    if (time === undefined) throw new Error('no date matches')
    const range = rangeWith(usedTimes, time)
    return range ? this.next(range[1], usedTimes) : time
  }

  /** Only the latest time can be due, so missed times result in one run. */
  dueTime({ since, usedTimes, isPaused }: JobState, now: Millis): Millis | undefined {
    if (now < this.#period[0] || now >= this.#period[1]) {
      const next = this.next(now)
      this.#period = [this.#cron.previousRuns(1, rfc3339Time(next))[0]?.getTime() ?? 0, next]
    }
    const [time] = this.#period
    return isPaused || time <= since || rangeWith(usedTimes, time) ? undefined : time
  }
}

const rangeWith = (ranges: UsedTimes, time: Millis): UsedTimes[number] | undefined =>
  ranges.find(([first, last]) => first <= time && time <= last)

/**
 * With only the latest time, one clock that was a year ahead would stop the job for a year. The ranges keep such a gap open: they stay few
 * by closing the smallest of the older gaps.
 */
export function withUsedTime(usedTimes: UsedTimes, time: Millis): UsedTimes {
  const ranges = usedTimes.concat([[time, time]]).sort(([a], [b]) => a - b)
  if (ranges.length <= rangesMax) return ranges
  const rangeAt = (at: number): UsedTimes[number] => ranges[at] as UsedTimes[number]
  const gaps = ranges.slice(0, rangesMax / 2).map(([, last], at) => rangeAt(at + 1)[0] - last)
  const at = gaps.indexOf(Math.min(...gaps))
  return ranges.toSpliced(at, 2, [rangeAt(at)[0], rangeAt(at + 1)[1]])
}
