/** Checks with their output, those that do not pass first. Those that pass are folded. */

import { isStarting } from '../../api/container-meta.ts'
import { toneOf } from '../../diagnosis/health.ts'
import { outputLine, plainOutput } from '../../diagnosis/output-line.ts'
import { count } from '../../lib/counts.ts'
import type { Check } from '../../model.ts'
import { type Content, type Html, html } from '../html.ts'
import { mark } from './marks.ts'

const checksMax = 100

interface CheckListOptions {
  /** The subject of the check, beside its name. */
  placeOf(check: Check): Content
  /** When the check's status changed, if that is known. */
  sinceOf?(check: Check): Content
  /** The page has already explained the failures, so several failing checks are folded, too. */
  isExplained?: boolean
}

export function checkList(checks: readonly Check[], options: CheckListOptions): Html {
  const failing = checks.filter(({ status }) => status !== 'passing')
  const passing = checks.filter(({ status }) => status === 'passing')
  const collapsed =
    options.isExplained &&
    failing.length > 1 &&
    html`<details id="failing-checks"><summary>${count(failing.length, 'check')} not passing</summary>${list(failing, options)}</details>`
  return html`${collapsed || (failing.length > 0 && list(failing, options))}
${passing.length > 0 && html`<details id="passing-checks"><summary>${count(passing.length, 'check')} passing</summary>${list(passing, options)}</details>`}`
}

function list(checks: readonly Check[], options: CheckListOptions): Html {
  return html`<ul class="checks">${checks.slice(0, checksMax).map((check) => item(check, options))}</ul>
${checks.length > checksMax && html`<p class="soft">Showing ${checksMax} of ${count(checks.length, 'check')}.</p>`}`
}

function item(check: Check, { placeOf, sinceOf }: CheckListOptions): Html {
  const { id, name, node, notes, output } = check
  const status = isStarting(check) ? 'starting' : check.status
  const since = status === 'passing' ? undefined : sinceOf?.(check)
  return html`<li id="check-${node}/${id}">${mark(toneOf(status))}<div><b>${name || id}</b> ${status}${since !== undefined && [' ', since]} <span class="soft">· ${placeOf(check)}</span>
${notes !== '' && html`<p>${plainOutput(notes)}</p>`}${checkOutput(output)}</div></li>`
}

const linesMax = 12
const lengthMax = 1_500

/** The whole output; a long one opens with a click. */
function checkOutput(output: string): Html | undefined {
  const text = plainOutput(output)
  if (text === '') return undefined
  const lines = text.split('\n').length
  if (lines <= linesMax && text.length <= lengthMax) return html`<pre>${text}</pre>`
  const size =
    lines > 1 ? `${lines.toLocaleString('en-US')} lines` : `${text.length.toLocaleString('en-US')} characters`
  return html`<details><summary>${outputLine(text.split('\n', 1).join())} · ${size}</summary><pre>${text}</pre></details>`
}
