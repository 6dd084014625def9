/** Shows how far copies are: one bar for all copies on a terminal, and a few lines for each copy elsewhere. */
import { oneLine } from 'registry/one-line'

export interface Terminal {
  isTTY?: boolean
  columns?: number
  write(text: string): unknown
}

interface Copy {
  title: string
  /** An estimate: an engine does not announce the size of its archive. */
  size: number
  bytes: number
}

const barWidth = 20
/** A copy that is smaller and faster gets no lines between the first and the last. */
const largeCopy = 100e6
const slowCopy = 3000

const megabytes = (bytes: number): string => `${Math.ceil(bytes / 1e6)} MB`
const sizeOf = (bytes: number): string => (bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : megabytes(bytes))
const percentOf = (bytes: number, size: number): number => Math.min(99, Math.floor((100 * bytes) / (size || 1)))

export class CopyProgress {
  readonly #copies = new Set<Copy>()
  readonly #terminal: Terminal
  readonly #log: (line: string) => void
  #shown = ''

  constructor(terminal: Terminal, log: (line: string) => void) {
    this.#terminal = terminal
    this.#log = log
  }

  /** @param run makes the copy, and reports the size of each chunk. Its result describes a copy that has left something out */
  async track(title: string, size: number, run: (advance: (bytes: number) => void) => Promise<unknown>): Promise<void> {
    const copy = { title, size, bytes: 0 }
    const start = Date.now()
    const { isTTY } = this.#terminal
    const quarter = () => Math.floor(percentOf(copy.bytes, size) / 25)
    this.#copies.add(copy)
    if (!isTTY) this.#log(`Copying ${title} (about ${megabytes(size)})`)
    try {
      const summary = await run((bytes) => {
        const before = quarter()
        copy.bytes += bytes
        if (isTTY) this.#draw()
        else if ((size >= largeCopy || Date.now() - start > slowCopy) && quarter() > before)
          this.#log(`Copying ${title}: ${quarter() * 25}%`)
      })
      const details = typeof summary === 'string' ? `: ${sizeOf(copy.bytes)}, ${summary}` : ''
      if (!isTTY) this.#log(`Copied ${title}${details}`)
    } finally {
      this.#copies.delete(copy)
      if (isTTY) this.#draw()
    }
  }

  /** Writes no line break, because Compose counts the lines of its own display above the bar. */
  #draw(): void {
    const copies = [...this.#copies]
    const sum = (key: 'bytes' | 'size') => copies.reduce((total, copy) => total + copy[key], 0)
    const percent = percentOf(sum('bytes'), sum('size'))
    const bar = `${'='.repeat((percent * barWidth) / 100)}>`.padEnd(barWidth)
    const titles = copies.map(({ title }) => title).join(', ')
    const line = titles && `[${bar}] ${percent}% ${megabytes(sum('bytes'))} Copying ${oneLine(titles)}`
    if (line === this.#shown) return
    this.#shown = line
    this.#terminal.write(`\r${line.slice(0, (this.#terminal.columns || 80) - 1)}\x1b[K\r`)
  }
}
