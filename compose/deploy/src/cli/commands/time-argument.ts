/** Reads the values of `--at` and of similar options. */
import type { Millis } from 'registry/model'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { ageIn, ambiguousAgeAdvice } from 'rollcall-core/model/backups/keep-backups'
import { UsageError } from '../command-line.ts'

/** A time without a zone is local, and a date alone means the end of that day. Undefined for an invalid text. */
export function parseTime(text: string, now: Millis): Millis | undefined {
  const [, date, time = '23:59:59', zone = ''] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(?:\.\d+)? ?(Z|UTC|[+-]\d\d:?\d\d)?)?$/.exec(
      text.trim().toUpperCase(),
    ) ?? []
  if (date !== undefined) {
    // JavaScript accepts 30 February.
    const isReal = !Number.isNaN(Date.parse(date)) && timeText(Date.parse(date)).startsWith(date)
    return (isReal && Date.parse(`${date}T${time}${zone.replace('UTC', 'Z')}`)) || undefined
  }
  // A number alone could be a year.
  const age = /[a-z]/i.test(text) ? ageIn(withoutAgo(text)) : undefined
  return age === undefined || age > now ? undefined : now - age
}

/** The value of an option. @throws UsageError */
export function timeOption(text: string | undefined, option = 'at'): Millis | undefined {
  const at = text === undefined ? undefined : parseTime(text, Date.now())
  if (text === undefined || at !== undefined) return at
  throw new UsageError(
    `--${option} is ${JSON.stringify(text)}; expected a time such as 2030-01-02T03:04:05Z or "2030-01-02 03:04", or an age such as 2h`,
  )
}

/** Like `timeOption`, for a time that decides a deletion. A restore deletes nothing, so it takes `30m` for minutes. @throws UsageError */
export function deletionTimeOption(text: string | undefined, option: string): Millis | undefined {
  const advice = text && ambiguousAgeAdvice(withoutAgo(text))
  if (advice) throw new UsageError(`--${option} is ${JSON.stringify(text)}; ${advice}`)
  return timeOption(text, option)
}

const withoutAgo = (text: string): string => text.replace(/ ago\s*$/i, '')
