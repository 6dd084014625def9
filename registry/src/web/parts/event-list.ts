/** Rows that tell what happened in the cluster, each as a sentence with its cause. */

import { eventSentence, eventTone, type TokenLink } from '../../diagnosis/event-sentence.ts'
import type { Tone } from '../../diagnosis/health.ts'
import { time } from '../../diagnosis/phrase.ts'
import { rfc3339Time } from '../../formats/go-time.ts'
import type { LoggedEvent } from '../../store/event-log.ts'
import { type Html, html } from '../html.ts'
import { mark } from './marks.ts'

interface EventListOptions {
  limit: number
  /** The list is on the page of one service or host, so rows do not repeat its name. */
  about?: 'service' | 'host'
  /** Formats a time without its day, which is in a heading above. */
  clock?: (at: number) => string
  /** Links to tokens, for readers who may know their names. */
  tokenLink?: TokenLink
}

/** @param events the newest first; not read beyond the limit */
export function eventList(events: Iterable<LoggedEvent>, options: EventListOptions): Html {
  const rows: Html[] = []
  for (const event of events) {
    if (rows.length === options.limit) break
    rows.push(row(event, options))
  }
  return html`<ul class="events">${rows}</ul>`
}

function row(event: LoggedEvent, { about, clock, tokenLink }: EventListOptions): Html {
  const { id, at } = event
  return html`<li id="event-${id}">${clock === undefined ? time(at) : html`<time datetime="${rfc3339Time(at)}" data-style="time">${clock(at)}</time>`}${eventMark(eventTone(event))}<span>${eventSentence(event, tokenLink, about)}</span></li>`
}

/** @param tone undefined for an event that is neither good nor bad */
export const eventMark = (tone: Tone | undefined): Html =>
  tone !== undefined ? mark(tone) : html`<span class="mark soft" aria-hidden="true">·</span>`
