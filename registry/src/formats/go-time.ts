/** Times in the formats that Go writes. */
import type { Millis } from '../model.ts'

const dayLasts: Millis = 86_400_000

/** RFC 3339 in UTC, to the second: `2026-11-22T10:05:39Z`. @param wall milliseconds since 1970 */
export function rfc3339Time(wall: Millis): string {
  const day = Math.floor(wall / dayLasts)
  const seconds = Math.floor((wall - day * dayLasts) / 1000)
  const two = (number: number) => String(number).padStart(2, '0')
  const clock = [seconds / 3600, (seconds / 60) % 60, seconds % 60].map((part) => two(Math.floor(part))).join(':')
  return `${dateText(day)}T${clock}Z`
}

/** Reads RFC 3339, with any offset. Undefined: the text is no such time. */
export function parseRfc3339(text: string): Millis | undefined {
  const found = /^(\d{4})-(\d\d)-(\d\d)[Tt ](\d\d):(\d\d):(\d\d)(\.\d+)?(?:[Zz]|([+-]\d\d):(\d\d))$/.exec(text)
  if (found === null) return undefined
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = found.slice(1, 7).map(Number)
  const [fraction = '0', hours = '0', minutes = '0'] = found.slice(7)
  const midnight = dayNumber(year, month, day) * dayLasts
  const isThere = rfc3339Time(midnight).startsWith(text.slice(0, 10)) && hour < 24 && minute < 60 && second <= 60
  if (!isThere) return undefined
  const offset = Number(hours) * 60 + Number(`${hours.charAt(0)}${minutes}`)
  return midnight + ((hour * 60 + minute - offset) * 60 + second) * 1000 + Math.floor(Number(fraction) * 1000)
}

/** The format of Go's `Time.String`: `2026-11-22 10:05:39 +0000 UTC`. */
export function goTimeString(wall: Millis): string {
  return rfc3339Time(wall).replace('T', ' ').replace('Z', ' +0000 UTC')
}

/** The inverse of `dateText`. */
function dayNumber(year: number, month: number, day: number): number {
  const shifted = month <= 2 ? year - 1 : year
  const era = Math.floor(shifted / 400)
  const ofEra = shifted - era * 400
  const ofYear = Math.floor((153 * (month > 2 ? month - 3 : month + 9) + 2) / 5) + day - 1
  return era * 146_097 + ofEra * 365 + Math.floor(ofEra / 4) - Math.floor(ofEra / 100) + ofYear - 719_468
}

/**
 * The date of a day counted from 1970-01-01, by eras of 400 years that begin in March (Hinnant, "chrono-compatible
 * low-level date algorithms").
 */
function dateText(day: number): string {
  const shifted = day + 719_468
  const era = Math.floor(shifted / 146_097)
  const ofEra = shifted - era * 146_097
  const yearOfEra = Math.floor(
    (ofEra - Math.floor(ofEra / 1460) + Math.floor(ofEra / 36_524) - Math.floor(ofEra / 146_096)) / 365,
  )
  const ofYear = ofEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100))
  const fromMarch = Math.floor((5 * ofYear + 2) / 153)
  const dayOfMonth = ofYear - Math.floor((153 * fromMarch + 2) / 5) + 1
  const month = fromMarch < 10 ? fromMarch + 3 : fromMarch - 9
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
  return [String(year).padStart(4, '0'), String(month).padStart(2, '0'), String(dayOfMonth).padStart(2, '0')].join('-')
}
