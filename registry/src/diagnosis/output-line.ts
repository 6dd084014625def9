/** A check's output within a sentence, without terminal escape sequences and without secrets. */
import { describeOutput } from '../api/event-causes.ts'
import { shownText, withoutTerminalSequences } from '../api/secrets.ts'

export const plainOutput = (output: string) =>
  shownText(withoutTerminalSequences(describeOutput(output)))
    .replaceAll(/\r\n?/g, '\n')
    .trim()

const lineMax = 160
/** A line break without punctuation on either side. Replacing it with a space would run two sentences together. */
const unpunctuatedLineEnd = /(?<=[^\s.,:;!?…([{>])[^\S\n]*\n\s*(?=[^\s)\]}<])/g

/** The beginning of the output, for a sentence. */
export function outputLine(output: string): string {
  const line = plainOutput(output)
    .slice(0, 8 * lineMax)
    .replaceAll(unpunctuatedLineEnd, '; ')
    .replaceAll(/\s+/g, ' ')
  return line.length > lineMax ? `${[...line].slice(0, lineMax).join('')}…` : line
}

/** The end of a sentence about a check: `: connection refused.`, or a full stop alone. */
export function outputEnd(output: string): string {
  const line = outputLine(output)
  return line === '' ? '.' : `: ${line}${/[.!?…]$/.test(line) ? '' : '.'}`
}
