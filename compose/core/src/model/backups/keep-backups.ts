/**
 * The ages of backups, and the values of `x-rollcall.keep-backups` and `test-backups`. These values are rounded up to whole days, so that
 * the backups reach back far enough. Pure.
 */
import type { Millis } from 'registry/model'
import { typedText, typedTruth } from 'registry/typed-values'
import { durationIn, intervalText } from './backup-policy.ts'

const day: Millis = 86_400_000
const daysInYear = 365.25
const daysInMonth = daysInYear / 12
const yearsMax = 10
const ambiguity = '"m" could mean minutes or months'
const units: readonly [spelling: RegExp, days: number][] = [
  [/^(h|hrs?|hours?)$/, 1 / 24],
  [/^(d|days?)$/, 1],
  [/^(w|wks?|weeks?)$/, 7],
  [/^(mos?|mons?|months?)$/, daysInMonth],
  [/^(y|yrs?|years?)$/, daysInYear],
]

function partsOf(text: string): { number: number; unit: string | undefined } {
  const [, number, unit] = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/.exec(typedText(text).toLowerCase()) ?? []
  return { number: Number(number), unit }
}

/** NaN unless the text has one of the `units`. */
function daysIn(text: string): number {
  const { number, unit = '' } = partsOf(text)
  return number * (units.find(([spelling]) => spelling.test(unit))?.[1] ?? Number.NaN)
}

/** The age of a backup: any value of `keep-backups`, without rounding to days, or a shorter duration. Undefined for an invalid text. */
export function ageIn(text: string): Millis | undefined {
  const days = daysIn(text)
  return Number.isNaN(days) ? durationIn(text, [0, Infinity]) : Math.round(days * day)
}

/** Undefined unless the unit is `m`, which means minutes in Docker and months in restic. */
export function ambiguousAgeAdvice(text: string): string | undefined {
  const { number, unit } = partsOf(text)
  return unit === 'm' ? `${ambiguity}. Write ${number}min or ${number}mo` : undefined
}

/** Undefined for an invalid text. */
export function keepForIn(text: string): Millis | undefined {
  const days = daysIn(text)
  return days >= 1 && Math.ceil(days) <= Math.ceil(yearsMax * daysInYear) ? Math.ceil(days) * day : undefined
}

/** What to write in place of an invalid text. */
export function keepForAdvice(text: string): string {
  const { number, unit } = partsOf(text)
  const range = `expected a duration from 1d to ${yearsMax}y, such as 90d, 12w, 6 months or 1y`
  if (unit === 'm' && keepForIn(monthsText(number))) return `${ambiguity}. Write "${monthsText(number)}"`
  if (unit === '' && keepForIn(`${number}d`))
    return `expected a duration with a unit, such as ${number}d, and not a number of backups`
  return range
}

/** Undefined for an invalid text. */
export const testIntervalIn = (text: string): Millis | 'off' | undefined =>
  typedTruth(text).value === false ? 'off' : keepForIn(text)

export const testIntervalAdvice = (text: string): string =>
  partsOf(text).unit === 'm' && keepForIn(monthsText(partsOf(text).number))
    ? keepForAdvice(text)
    : `expected a duration from 1d to ${yearsMax}y, such as 1w or 1 month, or off`

/** Such as `90d`, `6 months` or `1y`. */
export function keepForText(keepFor: Millis): string {
  const months = Math.round(keepFor / day / daysInMonth)
  if (keepForIn(monthsText(months)) !== keepFor) return intervalText(keepFor)
  return months % 12 === 0 ? `${months / 12}y` : monthsText(months)
}

const monthsText = (number: number): string => `${number} ${number === 1 ? 'month' : 'months'}`
