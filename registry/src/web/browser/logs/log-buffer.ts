/** The newest lines of several containers, in the order of their times, within a limit of lines and of characters. */
import { type LogEntry, type LogSource, logLinesMax } from '../../../api/plugin/container-logs.ts'
import { withoutEscapes } from './terminal-text.ts'

export interface LogLine {
  source: LogSource
  time: string
  text: string
  plainText: string
}

const charactersMax = 30_000_000

export class LogBuffer {
  hasDroppedLines = false
  readonly #lines: LogLine[] = []
  #characters = 0

  add(source: LogSource, entries: readonly LogEntry[]): void {
    for (const [time, text] of entries) {
      this.#lines.push({ source, time, text, plainText: withoutEscapes(text) })
      this.#characters += text.length
    }
    // The margin spares a sort for each message.
    if (this.#isFull(this.#lines.length, 1.2)) this.#sortAndTrim()
  }

  get size(): number {
    return this.#lines.length
  }

  /** The lines whose text, container or host matches. */
  find(pattern: RegExp | undefined): readonly LogLine[] {
    this.#sortAndTrim()
    if (pattern === undefined) return this.#lines
    return this.#lines.filter(
      ({ plainText, source }) => pattern.test(plainText) || pattern.test(source.name) || pattern.test(source.host),
    )
  }

  #sortAndTrim(): void {
    this.#lines.sort((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)))
    let dropped = 0
    while (this.#isFull(this.#lines.length - dropped, 1)) this.#characters -= this.#lines[dropped++]?.text.length ?? 0
    this.#lines.splice(0, dropped)
    this.hasDroppedLines ||= dropped > 0
  }

  #isFull(lines: number, margin: number): boolean {
    return lines > logLinesMax * margin || this.#characters > charactersMax * margin
  }
}
