/**
 * Shows the progress of long work in one line of standard error, which is overwritten and finally removed. Only at a
 * terminal, and only when the work takes more than a second.
 */
import { ageText } from '../lib/age.ts'
import { oneLine } from '../lib/one-line.ts'
import { sizeText } from '../lib/size-text.ts'
import type { Millis } from '../model.ts'

/** The functions by which the work reports its progress. */
interface Progress {
  add: (count: number) => void
  /** Passes a stream on, and counts its bytes. */
  counted: (pieces: AsyncIterable<Uint8Array>) => AsyncGenerator<Uint8Array>
}

interface Amount {
  /** The unit that is counted, in the plural: `keys`. Default: bytes. */
  unit?: string
  /** The total amount; without it there is neither a percentage nor a remaining time. */
  total?: number | undefined
}

/**
 * Runs the work and shows how far it is: `Importing: 41,000 of 100,000 keys, 41%, 12 s left`.
 * @param title a participle: `Importing`
 */
export type ShowProgress = <T>(title: string, amount: Amount, work: (progress: Progress) => Promise<T>) => Promise<T>

/** Standard error, where it is a terminal. */
export interface Terminal {
  columns: () => number
  write: (text: string) => void
}

export interface Ticker {
  now: () => Millis
  /** @returns a function that stops the timer */
  every: (interval: Millis, tick: () => void) => () => void
}

const systemTicker: Ticker = {
  // `performance.now` would load nine modules of Node for each command.
  now: () => process.uptime() * 1_000,
  every(interval, tick) {
    const timer = setInterval(tick, interval).unref()
    return () => clearInterval(timer)
  },
}

const gracePeriod: Millis = 1_000
const redrawInterval: Millis = 200

export class ProgressLine {
  readonly #terminal: Terminal | undefined
  readonly #ticker: Ticker
  /** The line that is shown; '' for none. */
  #shown = ''
  /** Work is under way; nested work counts as a part of it. */
  #isBusy = false
  /** Other output has not ended its line, which must not be written over. */
  #isLineTaken = false

  /** @param terminal without one nothing is ever shown */
  constructor(terminal: Terminal | undefined, ticker = systemTicker) {
    this.#terminal = terminal
    this.#ticker = ticker
  }

  show: ShowProgress = async (title, { unit = 'bytes', total }, work) => {
    const isPart = this.#isBusy
    this.#isBusy = true
    let done = 0
    const add = (count: number) => {
      done += count
    }
    async function* counted(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        add(piece.length)
        yield piece
      }
    }
    const begun = this.#ticker.now()
    const stop = this.#ticker.every(redrawInterval, () => {
      const elapsed = this.#ticker.now() - begun
      if (!isPart && elapsed >= gracePeriod) this.#draw(`${title}: ${amountText({ done, total, unit, elapsed })}`)
    })
    try {
      return await work({ add, counted })
    } finally {
      stop()
      if (!isPart) {
        this.#isBusy = false
        this.makeWay()
      }
    }
  }

  /** Clears the line for other output to the terminal. @param endsLine whether the next output may begin a line */
  makeWay(endsLine = !this.#isLineTaken): void {
    if (this.#shown !== '') this.#terminal?.write('\r\u001b[K')
    this.#shown = ''
    this.#isLineTaken = !endsLine
  }

  #draw(text: string): void {
    if (this.#terminal === undefined || this.#isLineTaken) return
    // A line that wraps could not be removed.
    const line = oneLine(text).slice(0, this.#terminal.columns() - 1)
    if (line !== this.#shown) this.#terminal.write(`\r${line}\u001b[K`)
    this.#shown = line
  }
}

function amountText({ done, total, unit, elapsed }: Amount & { done: number; unit: string; elapsed: Millis }): string {
  if (done === 0) return ageText(elapsed)
  const size = (number: number) => (unit === 'bytes' ? sizeText(number) : number.toLocaleString('en-US'))
  const noun = unit === 'bytes' ? '' : ` ${unit}`
  if (total === undefined || done >= total) return `${size(done)}${noun}, ${ageText(elapsed)}`
  const left = (elapsed / done) * (total - done)
  return `${size(done)} of ${size(total)}${noun}, ${Math.floor((done / total) * 100)}%, ${ageText(Math.max(1000, left))} left`
}
