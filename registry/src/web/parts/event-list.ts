/** Rows that tell what happened in the cluster, each as a sentence with its cause. */

import { eventSentence, eventTone, type TokenLink } from '../../diagnosis/event-sentence.ts'
import { time } from '../../diagnosis/phrase.ts'
import { rfc3339Time } from '../../formats/go-time.ts'
import type { ClusterEvent } from '../../model.ts'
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
export function eventList(events: Iterable<ClusterEvent>, options: EventListOptions): Html {
  const rows: Html[] = []
  for (const event of events) {
    if (rows.length === options.limit) break
    rows.push(row(event, options))
  }
  return html`<ul class="events">${rows}</ul>`
}

function row(event: ClusterEvent, { about, clock, tokenLink }: EventListOptions): Html {
  const { id, at } = event
  const tone = eventTone(event)
  return html`<li id="event-${id}">${clock === undefined ? time(at) : html`<time datetime="${rfc3339Time(at)}" data-style="time">${clock(at)}</time>`}${tone === undefined ? neutral : mark(tone)}<span>${eventSentence(event, tokenLink, about)}</span></li>`
}

/** The mark of events that are neither good nor bad. */
const neutral = html`<span class="mark soft" aria-hidden="true">·</span>`
