/** The form that filters events by service, host, start time, moment and kind. */
import type { ClusterEvent } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import type { TimeZone } from '../../time-zone.ts'
import { addressOf, type EventGroupName, type EventSelection, eventGroups } from './event-selection.ts'

const periods: readonly [since: string, words: string][] = [
  ['', 'Any time'],
  ['1h', 'Last hour'],
  ['8h', 'Last 8 hours'],
  ['24h', 'Last 24 hours'],
  ['168h', 'Last 7 days'],
]

export function eventFilters(selection: EventSelection, log: readonly ClusterEvent[], zone: TimeZone): Html {
  const { service, host, what, since, at } = selection
  const own = periods.some(([each]) => each === since) ? [] : [[since, `Since ${since}`] as const]
  const option = ([value, label]: readonly [string, string]) =>
    html`<option value="${value}" ${value === since && 'selected'}>${label}</option>`
  return html`<form class="filters" data-live method="get" action="events">${what !== '' && html`<input type="hidden" name="what" value="${what}">`}
<input type="text" name="service" value="${service}" placeholder="Service" aria-label="Service" list="event-services" autocomplete="off" spellcheck="false">
<input type="text" name="host" value="${host}" placeholder="Host" aria-label="Host" list="event-hosts" autocomplete="off" spellcheck="false">
<select name="since" aria-label="Period">${[...periods, ...own].map(option)}</select>
<label>Go to <input type="datetime-local" name="at" value="${at !== undefined && zone.localText(at)}"></label>
<noscript><button>Show</button></noscript></form>
${names('event-services', log, ({ service }) => service)}${names('event-hosts', log, ({ node }) => node)}
<ul class="filter" aria-label="Event types">${Object.entries(eventGroups).map(
    ([name, { title }]) =>
      html`<li><a href="${addressOf({ ...selection, what: name as EventGroupName, before: undefined })}" ${name === what && html`aria-current="true"`}>${title}</a></li>`,
  )}</ul>`
}

const namesMax = 100

/** Suggestions for a field: the names with the latest events. */
function names(id: string, log: readonly ClusterEvent[], nameOf: (event: ClusterEvent) => string): Html {
  const all = new Set<string>()
  for (const event of log) {
    if (nameOf(event) !== '') all.add(nameOf(event))
    if (all.size === namesMax) break
  }
  return html`<datalist id="${id}">${[...all].sort().map((name) => html`<option value="${name}">`)}</datalist>`
}
