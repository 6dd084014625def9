/**
 * The history of a service as a bar, from the oldest event on the left to the present on the right. The thickness of the line tells the
 * conditions apart, also without colours. The bar has whole cells, so that a page stays the same until the next cell begins.
 */
import type { Condition, Period } from '../../diagnosis/service-history.ts'
import { count, listed } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { type Html, html } from '../html.ts'

/** Where a cell has several conditions, the one listed later shows: a short failure is seen in a month's bar. */
const conditionLabels = {
  answered: 'healthy',
  unknown: 'unknown',
  absent: 'not running',
  partly: 'degraded',
  failed: 'down',
} satisfies Record<Condition, string>
const conditions = Object.keys(conditionLabels) as Condition[]

const cellMin: Millis = 8_000

/** The time axis of the bar; wall clock. */
export interface TimeScale {
  from: Millis
  /** The end of the cell that contains the present. */
  to: Millis
  cell: Millis
}

/** @param since undefined: nothing is known of the past */
export function timeScale(since: Millis | undefined, now: Millis, cellsMax: number): TimeScale {
  const from = Math.min(since ?? now, now)
  const cell = cellMin * 2 ** Math.max(0, Math.ceil(Math.log2((now - from + 1) / cellsMax / cellMin)))
  return { from, to: from + (Math.floor((now - from) / cell) + 1) * cell, cell }
}

export function historyBar(periods: readonly Period[], { from, to, cell }: TimeScale): Html {
  const number = (to - from) / cell
  const cells = new Array<Condition | undefined>(number).fill(undefined)
  const offset = (at: Millis) => Math.min(Math.max((at - from) / cell, 0), number)
  const began = beginning(periods)
  for (const [at, { from: start, condition, isOutage }] of periods.entries()) {
    const [left, right] = [offset(start), offset(periods[at + 1]?.from ?? Infinity)]
    // Uneventful periods get only the cells of which they cover the greater part.
    const isQuiet = (condition === 'unknown' && !isOutage) || at < began
    const [first, end] = isQuiet ? [Math.round(left), Math.round(right)] : [Math.floor(left), Math.ceil(right)]
    for (let each = first; each < end; each++) {
      if (conditions.indexOf(condition) > conditions.indexOf(cells[each] as Condition)) cells[each] = condition
    }
  }
  // The right end is the present alone.
  cells.push(periods.at(-1)?.condition)
  const lines = cells.flatMap((condition, at) => {
    if (at > 0 && condition === cells[at - 1]) return []
    const end = cells.findIndex((other, each) => each > at && other !== condition)
    return line(condition ?? 'unknown', at, end < 0 ? cells.length : end)
  })
  return html`<svg class="history" viewBox="0 0 ${cells.length} 2" preserveAspectRatio="none" role="img" aria-label="${historyText(periods)}">${lines}</svg>`
}

const line = (condition: Condition, from: number, to: number) => html`<path class="${condition}" d="M${from} 1H${to}"/>`

/** The legend for the conditions of these periods; without periods, for all conditions. */
export function legend(periods?: readonly Period[]): Html[] {
  const shown = conditions.filter((each) => periods?.some(({ condition }) => condition === each) ?? true)
  return shown.map((each) => html` <span>${conditionSample(each)}</span>`)
}

/** A piece of the bar with its word. */
export function conditionSample(condition: Condition): Html {
  return html`<svg class="history" viewBox="0 0 2 2" preserveAspectRatio="none" aria-hidden="true">${line(condition, 0, 2)}</svg> ${conditionLabels[condition]}`
}

/** The index of the first period in which the service is known to have had an instance; -1 without one. */
const beginning = (periods: readonly Period[]) =>
  periods.findIndex(({ condition }) => condition !== 'absent' && condition !== 'unknown')

/** Instances fail and recover one by one: periods of failure that follow each other become one, with the worst condition. */
export function incidents(periods: readonly Period[]): Period[] {
  const all: Period[] = []
  for (const period of periods) {
    const last = all.at(-1)
    if (last === undefined || !isFailure(last) || !isFailure(period)) all.push({ ...period })
    else last.condition = 'failed'
  }
  return all
}

export const isFailure = ({ condition }: Period) => condition === 'failed' || condition === 'partly'

/** `down twice and not running once`. */
export function historyText(periods: readonly Period[]): string {
  const began = beginning(periods)
  if (began < 0) return 'no record of a healthy instance'
  const own = incidents(periods.slice(began))
  const isGone = own.at(-1)?.condition === 'absent' && own.pop() !== undefined
  const times = (['failed', 'partly', 'absent'] as const).flatMap((wanted) => {
    const number = own.filter(({ condition }) => condition === wanted).length
    return number === 0 ? [] : `${conditionLabels[wanted]} ${['once', 'twice'][number - 1] ?? count(number, 'time')}`
  })
  const hasGaps = periods.slice(1).some(({ condition }) => condition === 'unknown')
  return `${listed(times) || 'no failures'}${hasGaps ? ', as far as the event log shows' : ''}${isGone ? '; not running now' : ''}`
}
