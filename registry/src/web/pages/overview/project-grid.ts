/** Projects by host: a column for each host, also while it is unreachable, and a row for each service. */
import { lossAnswer, type OverviewShape, survivalAdvice } from '../../../api/overview.ts'
import type { ProjectServiceShape } from '../../../api/project-shapes.ts'
import type { ChangeTimes, ClusterState } from '../../../diagnosis/cluster-state.ts'
import { hostLink, projectAddress } from '../../../diagnosis/links.ts'
import { entryHosts } from '../../../diagnosis/sites.ts'
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import type { ProjectView } from '../projects/project-view.ts'
import { statusMark } from '../projects/status-marks.ts'
import { type Column, legend, proxyCell, serviceCell } from './grid-cells.ts'
import { hostCaption, pathLine } from './host-map.ts'
import { chosen, urgency } from './urgency.ts'

const shownMax = { projects: 12, services: 12, hosts: 20 }
/** With more hosts, cells have only their marks. */
const wordedMax = 5

export function projectGrid(
  state: ClusterState,
  projects: readonly ProjectView[],
  overview: OverviewShape,
  times: ChangeTimes,
): Html {
  const all = columnsOf(state, projects, overview)
  const unwell = new Set(
    projects.flatMap(({ containers }) =>
      containers.flatMap(({ shape }) => (urgency(shape.Status) === 'bad' ? shape.Host : [])),
    ),
  )
  const columns = chosen(all, shownMax.hosts, ({ host, loss }) =>
    host.isSilent || unwell.has(host.node.name) ? 'bad' : urgency(loss ? lossAnswer(loss).Status : ''),
  )
  const shown = chosen(projects, shownMax.projects, ({ shape }) => urgency(shape.Status))
  const head = ({ host }: Column): Html =>
    html`<th scope="col" class="${host.isSilent && 'gone'}">${hostLink(host.node.name)} <small>${hostCaption(host, times)}</small>${pathLine(host, state)}</th>`
  const advice = survivalAdvice(overview)
  return html`<h2 id="by-host">Projects by host</h2>
<div class="grid ${columns.length > wordedMax && 'dense'}" role="region" aria-labelledby="by-host" tabindex="0"><table>
<thead><tr><th scope="col">Service</th>${columns.map(head)}</tr></thead>
${entryHosts(state).length > 0 && html`<tbody><tr id="proxies"><th scope="row">Traefik</th>${columns.map((column) => proxyCell(column, state.hasLeader))}</tr></tbody>`}
${shown.map((project) => projectRows(project, columns))}</table></div>
<div class="grid-notes">${legend}
${advice.length > 0 && html`<p>To survive the loss of any host:</p><ul>${advice.map((each) => html`<li>${each}</li>`)}</ul>`}
${shown.length < projects.length && html`<p><a href="projects">All ${projects.length} projects</a></p>`}
${columns.length < state.hosts.length && html`<p>Showing ${columns.length} of ${count(state.hosts.length, 'host')}. <a href="hosts">All hosts</a></p>`}</div>`
}

/** In a large cluster, only the hosts that the projects use. */
function columnsOf(state: ClusterState, projects: readonly ProjectView[], { HostLosses }: OverviewShape): Column[] {
  const losses = new Map(HostLosses.map((loss) => [loss.Host, loss]))
  const used = new Set([
    ...entryHosts(state).map(({ node }) => node.name),
    ...projects.flatMap(({ containers }) =>
      containers.flatMap(({ shape, service }) => [shape.Host, service.Failover?.Standby]),
    ),
  ])
  return state.hosts
    .filter(({ node, role }) => used.has(node.name) || (role !== 'external' && state.hosts.length <= shownMax.hosts))
    .map((host) => ({ host, loss: losses.get(host.node.name) }))
}

function projectRows(project: ProjectView, columns: readonly Column[]): Html {
  const { Name, Status, Summary, Services } = project.shape
  const address = projectAddress(Name)
  const shown = chosen(Services, shownMax.services, (each) => urgency(each.Status))
  const row = (service: ProjectServiceShape): Html =>
    html`<tr id="${address}/${encodeURIComponent(service.Name)}"><th scope="row">${service.Name}</th>${columns.map((column) => serviceCell(column, project, service))}</tr>`
  return html`<tbody><tr id="project-${Name}"><th scope="rowgroup" colspan="${columns.length + 1}"><a class="go" href="${address}">${Name}</a> <small>${statusMark(Status)} ${Summary}</small></th></tr>
${shown.map(row)}
${shown.length < Services.length && html`<tr><th scope="row" colspan="${columns.length + 1}"><a class="go" href="${address}">${count(Services.length - shown.length, 'more service')}</a></th></tr>`}</tbody>`
}
