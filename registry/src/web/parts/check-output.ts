/** The output of a check. */

import { outputLine, plainOutput } from '../../diagnosis/output-line.ts'
import { type Html, html } from '../html.ts'

const linesMax = 12
const lengthMax = 1_500

/** The whole output; a long one opens with a click. */
export function checkOutput(output: string): Html | undefined {
  const text = plainOutput(output)
  if (text === '') return undefined
  const lines = text.split('\n').length
  if (lines <= linesMax && text.length <= lengthMax) return html`<pre>${text}</pre>`
  const size =
    lines > 1 ? `${lines.toLocaleString('en-US')} lines` : `${text.length.toLocaleString('en-US')} characters`
  return html`<details><summary>${outputLine(text.split('\n', 1).join())} · ${size}</summary><pre>${text}</pre></details>`
}
