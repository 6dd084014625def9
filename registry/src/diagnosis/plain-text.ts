/** Renders a phrase for commands and messages. */
import { ageText } from '../lib/age.ts'
import { withVisibleControls } from '../lib/control-characters.ts'
import type { Millis } from '../model.ts'
import { type Moment, momentText, type Phrase } from './phrase.ts'

/** @param now wall clock: times then read as they do in a browser, "for 4 minutes" */
export function plainText(text: Phrase, now?: Millis): string {
  return rendered(text, now === undefined ? momentText : (moment) => momentAge(moment, now))
}

/** The title without its moments: a message has its own time, and a phone little room. */
export function plainTitle(title: Phrase): string {
  return rendered(title, () => '')
    .replace(/ \(\)$/, '')
    .trim()
}

function rendered(text: Phrase, say: (moment: Moment) => string): string {
  if (text === undefined || text === false) return ''
  if (typeof text === 'string') return withVisibleControls(text)
  if (!('span' in text)) return text.map((part) => rendered(part, say)).join('')
  return text.span === 'time' ? say(text) : rendered(text.text, say)
}

function momentAge(moment: Moment, now: Millis): string {
  // The page has moments in whole seconds.
  const age = ageText(now - Math.floor(moment.at / 1000) * 1000)
  return moment.style === 'ago' ? `${age} ago` : moment.style === 'since' ? `for ${age}` : momentText(moment)
}
