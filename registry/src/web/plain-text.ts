/** HTML of ours as plain text, for commands and messages. Expects what `html` returns; markup of strangers is escaped in it. */
import { parseRfc3339 } from '../go-time.ts'
import { ageText } from '../words/age.ts'
import { type Content, html } from './html.ts'

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" }

/** @param now wall clock: times then read as they do in a browser, "for 4 minutes" */
export function plainText(content: Content, now?: number): string {
  const markup = String(html`${content}`)
  return textOf(now === undefined ? markup : withAges(markup, now))
}

/** Without the moments in it: a message has its own time, and a phone little room. */
export function plainTitle(content: Content): string {
  return textOf(String(html`${content}`).replace(/\s*<time [^>]*>[^<]*<\/time>/g, ''))
}

function textOf(markup: string): string {
  return markup
    .replace(/<[^>]*>/g, '')
    .replace(/&(amp|lt|gt|quot|#39);/g, (whole, name: string) => entities[name] ?? whole)
}

/** Those of `parts/times.ts` within sentences. */
const timeElement = /<time datetime="([^"]*)" data-style="(ago|since)">[^<]*<\/time>/g

function withAges(markup: string, now: number): string {
  return markup.replace(timeElement, (_, iso: string, style: string) => {
    const age = ageText(now - (parseRfc3339(iso) ?? now))
    return style === 'ago' ? `${age} ago` : `for ${age}`
  })
}
