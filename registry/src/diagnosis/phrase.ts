/**
 * Sentences as data: text with moments, links and code in it. `plain-text.ts` renders them for terminals and messages, and
 * `web/html.ts` for the page, so that all of them say the same.
 */
import { rfc3339Time } from '../formats/go-time.ts'
import type { Millis } from '../model.ts'

/** `undefined` and `false` stand for nothing. */
export type Phrase = string | Span | undefined | false | readonly Phrase[]

export type Span = Moment | Link | { span: 'code' | 'aside'; text: Phrase }

export interface Link {
  span: 'link'
  /** The address of a page, relative to the root of the web page (`links.ts`). */
  address: string
  text: string
}

export interface Moment {
  span: 'time'
  /** Wall clock. */
  at: Millis
  style: MomentStyle
}

type MomentStyle =
  /** `14:02:11` always: for rows below the heading of their day. */
  | 'time'
  /** `14:02:11`, with the day if it is not today's: for tables and lists. */
  | 'clock'
  /** "4 minutes ago", within a sentence. */
  | 'ago'
  /** "for 4 minutes", within a sentence. */
  | 'since'

/** A template whose values stay data. */
export function phrase(texts: TemplateStringsArray, ...values: Phrase[]): Phrase {
  return texts.flatMap((text, at) => [text, values[at]])
}

export const time = (at: Millis, style: MomentStyle = 'clock'): Moment => ({ span: 'time', at, style })
export const link = (address: string, text: string): Link => ({ span: 'link', address, text })
export const code = (text: string): Span => ({ span: 'code', text })

const prepositions: Readonly<Record<MomentStyle, string>> = { time: '', clock: '', ago: 'at ', since: 'since ' }

/** An absolute time, for readers who do not know the current one: `since 2026-01-31 03:12:07 UTC`. */
export function momentText({ at, style }: Moment): string {
  return `${prepositions[style]}${rfc3339Time(at).replace('T', ' ').replace('Z', ' UTC')}`
}
