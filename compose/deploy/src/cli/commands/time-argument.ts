/** Reads the value of `--at`. */
import type { Millis } from 'registry/model'
import { timeText } from '../../model/backups/backup-choice.ts'
import { durationIn } from '../../model/backups/backup-policy.ts'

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
  const age = /[a-z]/i.test(text) ? durationIn(text.replace(/ ago$/i, ''), [0, now]) : undefined
  return age === undefined ? undefined : now - age
}
