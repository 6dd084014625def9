/** Reads the escape sequences of terminals. Keeps bold text and the basic colours, which the style adapts to the theme, and drops the rest. */
import { withVisibleControls } from '../../../lib/control-characters.ts'

interface TextRun {
  text: string
  className: string
}

/** Colours, other control sequences, titles and links, and character sets (ECMA-48). Captures the parameters of colours. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the sequences consist of these characters
const escapeSequence = /\x1b(?:\[([\d;:]*)m|\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()][0-B])/g
const colors = ['grey', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', '']

export function textRuns(line: string): TextRun[] {
  const runs: TextRun[] = []
  let color = ''
  let isBold = false
  for (const [index, part] of (line.split(escapeSequence) as (string | undefined)[]).entries()) {
    if (index % 2 === 0) {
      const text = withVisibleControls(part ?? '').replaceAll('\r', '␍')
      if (text) runs.push({ text, className: `${color} ${isBold ? 'bold' : ''}`.trim() })
      continue
    }
    const codes = part?.split(';').map(Number) ?? []
    for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
      if (code === 0 || code === 1 || code === 22) isBold = code === 1
      if (code === 0 || code === 39) color = ''
      if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) color = colors[code % 10] ?? ''
      if (code !== 38 && code !== 48 && code !== 58) continue
      // The arguments are `5;INDEX` or `2;RED;GREEN;BLUE`.
      const [mode, value = 0] = codes.splice(0, codes[0] === 5 ? 2 : 4)
      if (code === 38) color = mode === 5 && value < 16 ? (colors[value % 8] ?? '') : ''
    }
  }
  return runs
}

export const withoutEscapes = (line: string): string => line.replace(escapeSequence, '')
