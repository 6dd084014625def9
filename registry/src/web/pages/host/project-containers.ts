/** The containers of multi-host projects on one host. */
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { type ContainerRow, containerAddress } from '../projects/container-rows.ts'
import { containerTable, containerTableRow, shownRows } from '../projects/container-table.ts'

export function projectContainers(rows: readonly ContainerRow[]): Html | undefined {
  if (rows.length === 0) return undefined
  const shown = shownRows(rows)
  const title = (row: ContainerRow) => html`<a href="${containerAddress(row)}">${row.service.QualifiedName}</a>`
  return html`<h2>Project containers</h2>${containerTable(html`<tbody>${shown.map((row) => containerTableRow(row, title(row)))}</tbody>`)}
${shown.length < rows.length && html`<p class="soft">Showing ${shown.length} of ${count(rows.length, 'container')}. <a href="projects">Show all projects</a></p>`}`
}
