/** One row for each project, with the columns of `docker rollcall status`. */
import type { ProjectLineShape } from '../../../api/overview.ts'
import { hostsText, projectHeads, standbyText } from '../../../api/overview-text.ts'
import { cloneText } from '../../../api/plugin/clones.ts'
import { projectAddress } from '../../../diagnosis/links.ts'
import { type Content, type Html, html } from '../../html.ts'
import { statusMark } from '../projects/status-marks.ts'
import { ago } from './answers.ts'
import { chosen, urgency } from './urgency.ts'

const rowsMax = 30

export function projectLines(projects: readonly ProjectLineShape[]): Html {
  const shown = chosen(projects, rowsMax, ({ Status }) => urgency(Status))
  return html`<h2 id="project-lines">Projects</h2>
<div class="project-lines" role="region" aria-labelledby="project-lines" tabindex="0"><table>
<thead><tr>${projectHeads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead><tbody>${shown.map(row)}</tbody></table></div>`
}

function row(project: ProjectLineShape): Html {
  const { Name, Status, Text, Hosts, PossibleLoss, BackupAt, Clone } = project
  const cells: Content[] = [
    hostsText(Hosts),
    standbyText(project),
    PossibleLoss,
    BackupAt === '' ? 'none' : ago(BackupAt),
  ]
  return html`<tr id="line-${Name}"><td><a class="go" href="${projectAddress(Name)}">${Name}</a></td><td>${statusMark(Status)} ${Clone ? cloneText(Clone) : Text}</td>${cells.map((cell) => html`<td>${cell || '–'}</td>`)}</tr>`
}
