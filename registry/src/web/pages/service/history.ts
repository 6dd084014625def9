/** The history of one service: the bar with its times, and the same as a list. */
import { time } from '../../../diagnosis/phrase.ts'
import type { Period } from '../../../diagnosis/service-history.ts'
import { ageText } from '../../../lib/age.ts'
import { capitalized, count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import {
  conditionSample,
  historyBar,
  historyText,
  incidents,
  isFailure,
  legend,
  type TimeScale,
} from '../../parts/history-bar.ts'

export const historyCellsMax = 240
const rowsMax = 50

export function history(periods: readonly Period[], scale: TimeScale): Html {
  const rows = withLengths(periods)
  const failure = withLengths(incidents(periods)).find(isFailure)
  const row = ({ condition, from, length = 'until now' }: (typeof rows)[number]) =>
    html`<li><span>${conditionSample(condition)}</span> ${time(from)} <span>${length}</span></li>`
  return html`<section class="past"><h2>History</h2>
<p>${capitalized(historyText(periods))}.${failure && html` The last failure started ${time(failure.from, 'ago')}${failure.length && ` and lasted ${failure.length}`}.`}</p>
${historyBar(periods, scale)}
<p class="axis"><span>${time(scale.from)} (start of the event log)</span> <span>now</span></p>
<p class="legend" aria-hidden="true">${legend([...rows, ...periods.slice(-1)])}</p>
<details id="periods"><summary>${rows.length > rowsMax && `The last ${rowsMax} of `}${count(rows.length, 'period')}</summary><ul>${rows.slice(0, rowsMax).map(row)}</ul>
<p class="soft">Degraded: some instances were unhealthy, or an instance was flapping. Not running: there were no instances, or all were starting, stopping or in maintenance mode. Unknown: the event log has no data for the period.</p></details></section>`
}

/** The periods with a known beginning, the newest first; without a length where no end is known. */
function withLengths(periods: readonly Period[]): (Period & { length: string | undefined })[] {
  return periods
    .map((period, at) => {
      const length = (periods[at + 1]?.from ?? Infinity) - period.from
      return { ...period, length: Number.isFinite(length) ? ageText(length) : undefined }
    })
    .filter(({ from }) => Number.isFinite(from))
    .reverse()
}
