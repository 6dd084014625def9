/** Dates and times as the person who reads sees them, in the time zone of `PageContext`. */
import { parseRfc3339 } from '../go-time.ts'

export class TimeZone {
  readonly #name: string
  readonly #clock: Intl.DateTimeFormat

  /** @param name of the IANA database, checked */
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

  /** The moment of a local time, or of one in RFC 3339. Undefined: the text is neither. */
  parse(text: string): number | undefined {
    const moment = parseRfc3339(text.replace(/^(.{16})Z$/, '$1:00Z'))
    if (moment !== undefined) return moment
    const asUtc = parseRfc3339(`${text.length === 16 ? `${text}:00` : text}Z`)
    if (asUtc === undefined) return undefined
    // The second step counts where the clock changes between the two.
    const near = asUtc - this.#offset(asUtc)
    return asUtc - this.#offset(near)
  }

  /** What the local clock is ahead of UTC at that moment, in milliseconds. */
  #offset(at: number): number {
    const local = parseRfc3339(`${this.#clock.format(at)}Z`) as number
    return local - Math.floor(at / 1000) * 1000
  }
}
