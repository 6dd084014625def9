/** Dates and times in the reader's time zone, from `PageContext`. */
import { parseRfc3339 } from '../formats/go-time.ts'

export class TimeZone {
  readonly #name: string
  readonly #clock: Intl.DateTimeFormat

  /** @param name a valid name of the IANA database */
  constructor(name: string) {
    this.#name = name
    // This locale writes `2026-11-22 03:12:07`.
    this.#clock = new Intl.DateTimeFormat('sv-SE', {
      timeZone: name,
      dateStyle: 'short',
      timeStyle: 'medium',
    })
  }

  /** `2026-11-22T03:12`, as the browser's field for a date and a time has it. */
  localText(at: number): string {
    return this.#clock.format(at).replace(' ', 'T').slice(0, 16)
  }

  /** `03:12:07`. */
  clockText(at: number): string {
    return this.#clock.format(at).slice(11)
  }

  /** `Sunday 22 November 2026`. */
  dayText(at: number): string {
    const style = { weekday: 'long', day: 'numeric', month: 'long', year: 'numeric' } as const
    return new Intl.DateTimeFormat('en-GB', { timeZone: this.#name, ...style }).format(at).replace(',', '')
  }

  /** `UTC`, `UTC+1`, `UTC-3:30`, as `registry events` has it. */
  offsetText(at: number): string {
    const text = new Intl.DateTimeFormat('en', { timeZone: this.#name, timeZoneName: 'shortOffset' }).format(at)
    return text.replace(/^.*GMT(\+0$)?/, 'UTC')
  }

  /** Parses a local time, or one in RFC 3339; undefined if the text is neither. */
  parse(text: string): number | undefined {
    const moment = parseRfc3339(text.replace(/^(.{16})Z$/, '$1:00Z'))
    if (moment !== undefined) return moment
    const asUtc = parseRfc3339(`${text.length === 16 ? `${text}:00` : text}Z`)
    if (asUtc === undefined) return undefined
    // The second step matters where the offset changes between the two moments.
    const near = asUtc - this.#offset(asUtc)
    return asUtc - this.#offset(near)
  }

  /** How far the local clock is ahead of UTC at that moment, in milliseconds. */
  #offset(at: number): number {
    const local = parseRfc3339(`${this.#clock.format(at)}Z`) as number
    return local - Math.floor(at / 1000) * 1000
  }
}
