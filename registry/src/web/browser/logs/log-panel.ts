/** The controls and rows of a log. The document has only one page of the lines, and that page stays unchanged unless the user follows the log. */
import type { LogLine } from './log-buffer.ts'
import { LogConnection } from './log-connection.ts'
import { logRow } from './log-row.ts'

const renderDelay = 150
const pageLinesMax = 300
const pageCharactersMax = 100_000

const markup = `<div class="filters"><input type="text" placeholder="Search the logs" aria-label="Search the logs" maxlength="256" autocomplete="off" spellcheck="false">
<select aria-label="Past lines of each container"><option value="1000">Last 1,000 lines<option value="10000">Last 10,000 lines<option value="100000">Last 100,000 lines</select>
<label><input type="checkbox" checked> Follow</label></div>
<p class="log-warnings" role="status"></p>
<div class="log-lines" role="log" aria-live="off" aria-label="Log lines" tabindex="0"></div>
<div class="log-pages"><span class="soft"></span><button name="earlier">Earlier</button><button name="later">Later</button></div>`

export class LogPanel {
  readonly #root: HTMLElement
  readonly #list: HTMLElement
  readonly #follow: HTMLInputElement
  #connection: LogConnection
  #rows = new Map<LogLine, HTMLElement>()
  #pattern: RegExp | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  #scrollTop = 0

  constructor(root: HTMLElement) {
    root.innerHTML = markup
    this.#root = root
    this.#list = this.#part('.log-lines')
    this.#follow = this.#part('[type=checkbox]')
    this.#connection = this.#newConnection()
    const search = this.#part<HTMLInputElement>('[type=text]')
    search.oninput = () => {
      this.#pattern = search.value ? new RegExp(search.value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i') : undefined
      this.#showNewest()
    }
    this.#part('select').onchange = () => {
      this.suspend()
      this.#connection = this.#newConnection()
      this.resume()
      this.#showNewest()
    }
    this.#follow.onchange = () => this.#render()
    this.#part('[name=earlier]').onclick = () => this.#turnPage(-1)
    this.#part('[name=later]').onclick = () => this.#turnPage(1)
    this.#list.onscroll = () => this.#noteScrolling()
    this.#list.onselectstart = () => {
      this.#follow.checked = false
    }
    new ResizeObserver(() => this.#follow.checked && this.#scrollTo(this.#list.scrollHeight)).observe(this.#list)
    this.#render()
  }

  resume(): void {
    // An element that a live update has moved loses its position.
    this.#scrollTo(this.#scrollTop)
    void this.#connection.open()
  }

  suspend(): void {
    this.#connection.close()
  }

  #newConnection(): LogConnection {
    const { project = '', service = '' } = this.#root.dataset
    const tail = this.#part<HTMLSelectElement>('select').value
    return new LogConnection({ project, service, tail }, () => this.#renderSoon())
  }

  #showNewest(): void {
    this.#rows.clear()
    this.#follow.checked = true
    this.#renderSoon()
  }

  #renderSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#noteScrolling()
      this.#render()
    }, renderDelay)
  }

  #render(): void {
    const { buffer, warnings } = this.#connection
    const lines = buffer.find(this.#pattern)
    if (this.#follow.checked || this.#rows.size === 0) this.#showPage(lines, lines.length - 1, -1)
    const { first, last } = this.#shownRange(lines)
    this.#part<HTMLButtonElement>('[name=earlier]').disabled = first <= 0
    this.#part<HTMLButtonElement>('[name=later]').disabled = last === lines.length - 1
    const matches = this.#pattern ? `${lines.length.toLocaleString('en')} of ` : ''
    const total = `${buffer.size.toLocaleString('en')} ${buffer.size === 1 ? 'line' : 'lines'}`
    this.#write('.log-pages span', `${matches}${total}${buffer.hasDroppedLines ? '; older lines were dropped' : ''}`)
    this.#write('.log-warnings', [...warnings.values()].join('\n'))
  }

  #turnPage(direction: 1 | -1): void {
    const lines = this.#connection.buffer.find(this.#pattern)
    const { first, last } = this.#shownRange(lines)
    this.#follow.checked = false
    this.#showPage(lines, direction > 0 ? last + 1 : Math.max(first - 1, 0), direction)
    this.#render()
  }

  /** An index is -1 if the buffer has dropped that line. */
  #shownRange(lines: readonly LogLine[]): { first: number; last: number } {
    const shown = [...this.#rows.keys()]
    return { first: lines.lastIndexOf(shown[0] as LogLine), last: lines.lastIndexOf(shown.at(-1) as LogLine) }
  }

  /** Fills the page from the line at `start` in the direction, and scrolls to that line. */
  #showPage(lines: readonly LogLine[], start: number, direction: 1 | -1): void {
    const page: LogLine[] = []
    for (let characters = 0; page.length < pageLinesMax && characters < pageCharactersMax;) {
      const line = lines[start + direction * page.length]
      if (line === undefined) break
      page.push(line)
      characters += line.text.length
    }
    if (direction < 0) page.reverse()
    this.#rows = new Map(page.map((line) => [line, this.#rows.get(line) ?? logRow(line, this.#pattern)]))
    // The rows that remain keep their layout.
    const rows = new Set<Element>(this.#rows.values())
    for (const row of [...this.#list.children]) if (!rows.has(row)) row.remove()
    let next = this.#list.firstElementChild
    for (const row of rows) {
      if (row === next) next = row.nextElementSibling
      else this.#list.insertBefore(row, next)
    }
    this.#scrollTo(direction > 0 ? 0 : this.#list.scrollHeight)
  }

  #scrollTo(top: number): void {
    this.#list.scrollTop = top
    this.#scrollTop = this.#list.scrollTop
  }

  /** Stops following when the user scrolls up. */
  #noteScrolling(): void {
    const { scrollTop, scrollHeight, clientHeight } = this.#list
    if (scrollTop < this.#scrollTop && scrollTop + clientHeight < scrollHeight - 2) this.#follow.checked = false
    this.#scrollTop = scrollTop
  }

  /** Screen readers would repeat an unchanged text. */
  #write(selector: string, text: string): void {
    if (this.#part(selector).textContent !== text) this.#part(selector).textContent = text
  }

  #part<Part extends HTMLElement = HTMLElement>(selector: string): Part {
    return this.#root.querySelector(selector) as Part
  }
}
