/** Events grouped by day, in the reader's time zone. */

import type { TokenLink } from '../../../diagnosis/event-sentence.ts'
import { time } from '../../../diagnosis/phrase.ts'
import type { ClusterEvent } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { eventList } from '../../parts/event-list.ts'
import type { TimeZone } from '../../time-zone.ts'

/** @param moment the moment that was asked for, and how many events come before it in the list */
export function eventDays(
  events: readonly ClusterEvent[],
  { zone, tokenLink, heading = 'h2' }: { zone: TimeZone; tokenLink: TokenLink; heading?: 'h2' | 'h3' },
  moment?: { at: number; place: number },
): Html[] {
  const parts: Html[] = []
  let day = ''
  let rows: ClusterEvent[] = []
  const endList = () => {
    if (rows.length > 0)
      parts.push(eventList(rows, { limit: rows.length, clock: (at) => zone.clockText(at), tokenLink }))
    rows = []
  }
  const beginDay = (at: number) => {
    const next = zone.localText(at).slice(0, 10)
    if (next === day) return
    endList()
    day = next
    parts.push(html`<${heading} id="day-${day}">${zone.dayText(at)}, ${zone.offsetText(at)}</${heading}>`)
  }
  const markMoment = (at: number) => {
    beginDay(at)
    endList()
    parts.push(html`<p class="moment" id="moment">${time(at, 'time')} <span>(selected time)</span></p>`)
  }
  for (const [position, event] of events.entries()) {
    if (position === moment?.place) markMoment(moment.at)
    beginDay(event.at)
    rows.push(event)
  }
  if (moment !== undefined && moment.place >= events.length) markMoment(moment.at)
  endList()
  return parts
}
