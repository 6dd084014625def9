/** Tells the user of a terminal what a silent command waits for. The line has no line break, and any other output replaces it. */
import { oneLine } from 'registry/one-line'
import { activities, display, loans } from 'rollcall-core/engine/activities'
import type { Terminal } from '../resources/copy-progress.ts'

const quietTime = 1000
const refreshInterval = 250

/** @param others further streams that reach the terminal @returns the function that ends the display */
export function showStatus(terminal: Terminal, others: Terminal[]): () => void {
  const write = terminal.write.bind(terminal)
  let writtenAt = Date.now()
  let isShown = false
  const clear = (): void => {
    if (isShown) write('\r\x1b[K')
    isShown = false
  }
  const draw = (): void => {
    const [activity] = activities
    const { title = 'Working', since = writtenAt } = activity ?? {}
    const isDue = loans.length === 0 || (!loans.includes('exclusive') && activity && Date.now() - since >= quietTime)
    if (loans.includes('exclusive')) writtenAt = Date.now()
    if (!isDue || Date.now() - writtenAt < quietTime) return void clear()
    const line = `[${Math.round((Date.now() - since) / 1000)} s] ${typeof title === 'string' ? title : title()}`
    write(`\r${oneLine(line).slice(0, (terminal.columns || 80) - 1)}\x1b[K\r`)
    isShown = true
  }
  const originals = [terminal, ...others].map((stream) => ({ stream, original: stream.write }))
  for (const { stream, original } of originals)
    stream.write = (...args) => {
      clear()
      writtenAt = Date.now()
      return original.apply(stream, args)
    }
  display.onEnd = () => void (isShown && loans.length > 0 && draw())
  const timer = setInterval(draw, refreshInterval).unref()
  return () => {
    clear()
    clearInterval(timer)
    display.onEnd = undefined
    for (const { stream, original } of originals) stream.write = original
  }
}
