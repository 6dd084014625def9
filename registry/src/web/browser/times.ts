/** Writes the times of a page as people say them, by the agent's clock. The exact moment shows under the pointer. */

import { ageText } from '../../lib/age.ts'
import { timeZoneCookie } from '../live/page-update.ts'

const exact = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' })
const clock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' })
const day = new Intl.DateTimeFormat('en-GB', { weekday: 'short', hour: '2-digit', minute: '2-digit' })
const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' })

function clockText(at: Date, now: Date): string {
  const age = now.getTime() - at.getTime()
  if (at.toDateString() === now.toDateString()) return clock.format(at)
  return (age < 6 * 86_400_000 ? day : date).format(at).replace(',', '')
}

/** Tells the server the user's time zone, so that it groups events by the user's days. */
export function sendTimeZone(): void {
  const { timeZone } = exact.resolvedOptions()
  document.getElementById('zone')?.append(`Times are shown in your browser's time zone: ${timeZone}.`)
  const path = new URL(document.baseURI).pathname
  // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API needs HTTPS
  document.cookie = `${timeZoneCookie}=${encodeURIComponent(timeZone)};path=${path};samesite=strict;max-age=31536000`
}

/** @param offset how far the agent's clock is ahead of this one */
export function writeTimes(offset: number): void {
  const now = new Date(Date.now() + offset)
  for (const element of document.querySelectorAll('time')) {
    const at = new Date(element.dateTime)
    const { style } = element.dataset
    const age = now.getTime() - at.getTime()
    const text =
      style === 'time'
        ? clock.format(at)
        : style === 'clock'
          ? clockText(at, now)
          : style === 'ago'
            ? `${ageText(age)} ago`
            : `for ${ageText(age)}`
    if (element.textContent !== text) element.textContent = text
    if (element.title === '') element.title = `${exact.format(at)} · ${element.dateTime}`
  }
}
