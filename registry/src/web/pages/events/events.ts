/** The page Events, the newest first: for "when did it last fail?", and for "what was at three in the night?". */

import { eventSentence, type TokenLink } from '../../../diagnosis/event-sentence.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count } from '../../../lib/counts.ts'
import { eventLog, eventLogTopics, type LoggedEvent } from '../../../store/event-log.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { tokenLinks } from '../../parts/token-names.ts'
import { TimeZone } from '../../time-zone.ts'
import { eventDays } from './event-days.ts'
import { eventFilters } from './event-filters.ts'
import {
  addressOf,
  apiAddress,
  commandOf,
  type EventSelection,
  isFailure,
  matcherOf,
  selectionOf,
} from './event-selection.ts'

export const eventsPage: PageDefinition = { path: 'events', section: 'Events', render: events }

const rowsMax = 200
/** At most this many rows are shown above the moment that was asked for. */
const laterMax = 10

async function events({
  view,
  api,
  access,
  query,
  timeZone,
  services: { clock },
  inSlices,
}: PageContext): Promise<Page> {
  const zone = new TimeZone(timeZone)
  const selection = selectionOf(query, zone)
  await inSlices(view.parseHistory())
  const log = [...eventLog(view)]
  const found = log.filter(matcherOf(selection, clock.wall()))
  const about = log.filter(matcherOf({ ...selection, what: '', since: '' }, 0))
  return {
    title: 'Events',
    content: html`${selection.at === undefined ? latestHeadline(about, selection) : momentHeadline(about, selection.at)}
${log.length === 0 ? nothingYet : [eventFilters(selection, log, zone), list(found, selection, { zone, tokenLink: tokenLinks({ access, view }) }), footer(log, selection, api.acl.enabled)]}`,
    topics: eventLogTopics,
  }
}

function latestHeadline(about: readonly LoggedEvent[], { service, host }: EventSelection): Html {
  const oldest = about.at(-1)
  const subject = service === '' ? host : host === '' ? service : `${service} on ${host}`
  if (oldest === undefined) return html`<h1>No events${subject !== '' && ` for ${subject}`} yet</h1>`
  const failure = about.find(isFailure)
  if (failure === undefined) {
    const text = subject === '' ? 'No failures' : `${subject} has had no failures`
    return html`<h1>${text} ${time(oldest.since, 'since')}</h1><p class="sub">Latest event: ${eventSentence(about[0] as LoggedEvent)}</p>`
  }
  const text = subject === '' ? 'The last failure was' : `${subject} last failed`
  return html`<h1>${text} ${time(failure.at, 'ago')}</h1><p class="sub">${eventSentence(failure)}</p>`
}

const nearby = 60 * 60_000

/** The headline for the moment of an alarm: the nearest failure. */
function momentHeadline(about: readonly LoggedEvent[], at: number): Html {
  const distance = (event: LoggedEvent) => Math.abs(event.at - at)
  const failures = about.filter((event) => isFailure(event) && distance(event) <= nearby)
  const [nearest] = failures.sort((one, other) => distance(one) - distance(other))
  const answer: Content =
    nearest === undefined
      ? 'There were no failures within an hour of this time.'
      : html`The closest failure was at ${time(nearest.at)}: ${eventSentence(nearest)}`
  return html`<h1>Events around ${time(at)}</h1><p class="sub">${answer}</p>`
}

const nothingYet = html`<p>Host failures, service registrations and health check changes will appear here, with their causes.</p>`

function list(
  found: readonly LoggedEvent[],
  selection: EventSelection,
  { zone, tokenLink }: { zone: TimeZone; tokenLink: TokenLink },
): Html {
  const { at, before } = selection
  if (found.length === 0) return html`<p>No matching events. <a href="events">Show all events</a></p>`
  const isPast = (event: LoggedEvent) => (before !== undefined ? event.id < before : at === undefined || event.at <= at)
  const first = found.findIndex(isPast)
  const past = first < 0 ? found.length : first
  const start = at === undefined || before !== undefined ? past : Math.max(0, past - laterMax)
  const shown = found.slice(start, start + rowsMax)
  const [newest, oldest] = [shown[0], shown.at(-1)]
  const later = start > 0 && newest !== undefined && addressOf({ ...selection, at: newest.at, before: undefined })
  const isMore = start + rowsMax < found.length && oldest !== undefined
  const moment = at === undefined || before !== undefined ? undefined : { at, place: past - start }
  return html`${later && html`<p class="pages"><a href="${later}">${count(start, 'later event')}</a> · <a href="${addressOf({ ...selection, at: undefined, before: undefined })}">Jump to latest</a></p>`}
<div class="log">${eventDays(shown, { zone, tokenLink }, moment)}</div>
${isMore && html`<p class="pages"><a href="${addressOf({ ...selection, at: undefined, before: oldest.id })}">${count(found.length - start - rowsMax, 'earlier event')}</a></p>`}`
}

/** @param isGuarded the API needs a token, which a link does not have */
function footer(log: readonly LoggedEvent[], selection: EventSelection, isGuarded: boolean): Html {
  const oldest = log.at(-1) as LoggedEvent
  return html`<h2>Event log</h2><p>${count(log.length, 'event')} since ${time(oldest.since)}. The latest 10,000 are kept. ${!isGuarded && html`<a href="${apiAddress(selection)}" download="events.json">Download the matching events as JSON</a>`}</p>
<p>To list the matching events, run this on any host: ${copyButton(commandOf(selection))}</p>`
}
