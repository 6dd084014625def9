/** The containers of one project, grouped by host. Every host keeps its place, also while it is unreachable. */
import type { ProjectHostShape } from '../../../api/project-shapes.ts'
import { hostLink, projectAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { mark } from '../../parts/marks.ts'
import type { ContainerRow } from './container-rows.ts'
import { containerTable, containerTableRow, shownRows } from './container-table.ts'
import type { ProjectView } from './project-view.ts'
import { serviceLogsAddress } from './service-states.ts'

/** A project with more containers gets a search field. */
const unfilteredMax = 12
/** More identical containers on one host share a row. */
const replicaRowsMax = 3

const reportTexts: Readonly<Record<ProjectHostShape['Report'], Html | undefined>> = {
  current: undefined,
  basic: html`limited details`,
  outdated: html`${mark('warn')} no current report`,
  unreachable: html`${mark('bad')} unreachable`,
}

/** @param service the service whose logs the page shows, or '' */
export function servicesByHost(
  { shape: { Name, Hosts }, containers }: ProjectView,
  search: string,
  service: string,
): Html {
  const words = search.toLowerCase().match(/\S+/g) ?? []
  const found = containers.filter((row) => words.every((word) => searchedText(row).includes(word)))
  const shown = shownRows(found)
  const byHost = Map.groupBy(shown, ({ shape }) => shape.Host)
  const hosts = Hosts.filter(({ Name }) => shown.length === containers.length || byHost.has(Name))
  const form = html`<form class="filters" data-live method="get" action="${projectAddress(Name)}"><input type="text" name="q" value="${search}" placeholder="Service, host, image or state" aria-label="Search containers by service, name, host, image or state" autocomplete="off" spellcheck="false"><input type="hidden" name="service" value="${service}"></form>`
  return html`${(containers.length > unfilteredMax || search !== '') && form}
${hosts.length > 0 && containerTable(hosts.map((host) => hostBody(host, byHost.get(host.Name) ?? [])))}
${shown.length < containers.length && html`<p class="soft">Showing ${shown.length} of ${count(containers.length, 'container')}. ${words.length > 0 ? html`<a href="${serviceLogsAddress(Name, service)}">Clear the search</a>` : 'Search to see the others.'}</p>`}`
}

function searchedText({ service, shape: { Name, Host, Image, Text } }: ContainerRow): string {
  return [service.Name, Name, Host, Image, Text].join(' ').toLowerCase()
}

function hostBody({ Name, Report }: ProjectHostShape, rows: readonly ContainerRow[]): Html {
  const text = reportTexts[Report] ?? (rows.length === 0 && 'no containers')
  return html`<tbody id="containers-${Name}" class="${Report}"><tr id="host-${Name}"><th scope="rowgroup" colspan="4">${hostLink(Name)} ${text && html`<small>${text}</small>`}</th></tr>${tableRows(rows)}</tbody>`
}

function tableRows(rows: readonly ContainerRow[]): Html[] {
  const groups = Map.groupBy(rows, ({ service, shape, lastKnown }) =>
    JSON.stringify([service.Name, lastKnown, { ...shape, ID: '', Name: '', Since: '', Dependencies: [] }]),
  )
  const title = ({ project, service: { Name } }: ContainerRow): Html =>
    html`<a href="${serviceLogsAddress(project, Name)}" title="Show the logs">${Name}</a>`
  return [...groups.values()].flatMap((group) =>
    group.length > replicaRowsMax
      ? group.slice(0, 1).map((row) => containerTableRow(row, title(row), group.slice(1)))
      : group.map((row) => containerTableRow(row, title(row))),
  )
}
