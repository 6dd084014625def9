/** Problems as rows, each with a link to the page where something can be done about it. */

import { outcomeCells } from '../../api/problem-text.ts'
import type { ProjectOutcomeShape } from '../../api/shapes.ts'
import { projectAddress } from '../../diagnosis/links.ts'
import { link } from '../../diagnosis/phrase.ts'
import type { Problem } from '../../diagnosis/problems/problem.ts'
import { type Html, html } from '../html.ts'
import { copyButton } from './copy.ts'
import { mark } from './marks.ts'

/** @param here the address of the page: a problem that leads to this page shows its command instead of the link */
export function problemList(problems: readonly Problem[], here?: string): Html | undefined {
  if (problems.length === 0) return undefined
  return html`<ul class="problems">${problems.map((each) => row(each, each.next.address === here))}</ul>`
}

function row({ id, tone, title, detail, projects = [], next }: Problem, isHere: boolean): Html {
  // A command for any host would only repeat the page.
  const command =
    isHere &&
    next.command !== undefined &&
    next.on !== undefined &&
    html`<p class="container"><span>On ${next.on}:</span> ${copyButton(next.command)}</p>`
  return html`<li class="${tone}" id="problem/${id}">${mark(tone)}<div><strong>${title}</strong><p>${detail}</p>${projects.length > 0 && projectTable(projects)}${command}</div>${!isHere && html`<a class="go" href="${next.address}">${next.label}</a>`}</li>`
}

function projectTable(projects: readonly ProjectOutcomeShape[]): Html {
  const [heads = [], ...rows] = outcomeCells(projects)
  const row = ([name = '', ...cells]: string[]): Html =>
    html`<tr><td>${link(projectAddress(name), name)}</td>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`
  return html`<table><thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead><tbody>${rows.map(row)}</tbody></table>`
}
