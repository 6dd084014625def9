/** The element for one log line. A container's output only ever becomes text nodes. */
import type { LogLine } from './log-buffer.ts'
import { textRuns } from './terminal-text.ts'

const timeFormat = new Intl.DateTimeFormat('en-GB', {
  day: '2-digit',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
})
/** Limits the elements for a search of one letter in a long line. */
const highlightsMax = 20

export function logRow({ source, time, text }: LogLine, pattern: RegExp | undefined): HTMLElement {
  const date = timeFormat.format(Number.parseInt(time, 10) * 1000).replace(',', '')
  const origin = element('span', 'soft', `${date} ${source.host} ${source.name} `)
  origin.title = `Container ${source.id}`
  return element('div', '', origin, element('samp', '', ...styledText(text, pattern)))
}

/** A match can span several colours. */
function styledText(line: string, pattern: RegExp | undefined): HTMLElement[] {
  const runs = textRuns(line)
  const plainText = runs.map(({ text }) => text).join('')
  const matches = pattern ? [...plainText.matchAll(new RegExp(pattern, 'gi'))].slice(0, highlightsMax) : []
  let position = 0
  return runs.map(({ text, className }) => {
    const span = element('span', className)
    const runEnd = position + text.length
    for (const match of matches) {
      const [start, end] = [Math.max(match.index, position), Math.min(match.index + match[0].length, runEnd)]
      if (start >= end) continue
      span.append(plainText.slice(position, start), element('mark', '', plainText.slice(start, end)))
      position = end
    }
    span.append(plainText.slice(position, runEnd))
    position = runEnd
    return span
  })
}

function element(tag: string, className: string, ...children: (Node | string)[]): HTMLElement {
  const created = document.createElement(tag)
  if (className !== '') created.className = className
  created.append(...children)
  return created
}
