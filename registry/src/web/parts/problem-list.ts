/** Problems as rows, each with a link to the page where something can be done about it. */

import type { Problem } from '../../diagnosis/problems/problem.ts'
import { type Html, html } from '../html.ts'
import { mark } from './marks.ts'

export function problemList(problems: readonly Problem[]): Html | undefined {
  if (problems.length === 0) return undefined
  return html`<ul class="problems">${problems.map(
    ({ id, tone, title, detail, next }) =>
      html`<li class="${tone}" id="problem/${id}">${mark(tone)}<div><strong>${title}</strong><p>${detail}</p></div><a class="go" href="${next.address}">${next.label}</a></li>`,
  )}</ul>`
}
