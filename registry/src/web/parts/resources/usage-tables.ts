/** Tables of the resource use of hosts, containers and volumes. A container's name opens the commands for that container. */
import { type HostResources, type UsageKind, usageKinds } from '../../../api/resources.ts'
import { hostLink } from '../../../diagnosis/links.ts'
import { count, shortened } from '../../../lib/counts.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import type { NodeName } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../copy.ts'
import { hostUsageCells } from './host-usage.ts'
import type { PageResources } from './read-resources.ts'
import { usageChart, usageText } from './usage-chart.ts'

type ContainerRow = HostResources['Containers'][number] & { host: NodeName }

const containersMax = 100
const volumesMax = 30

export function hostUsageTable({ byHost, gaps }: PageResources): Html | false {
  const rows = [...byHost].map(
    ([name, host]) => html`<tr id="usage-${name}"><td>${hostLink(name)}</td>${hostUsageCells(host)}</tr>`,
  )
  return rows.length > 0 && html`<h2>Resources</h2>${usageTable('Host', rows)}${gaps}`
}

/** @param project shows only this project's containers, with their hosts */
export function containerUsageTable({ byHost }: PageResources, project?: string): Html | false {
  const all = [...byHost].flatMap(([host, each]) => containersOf(each, project).map((row) => ({ ...row, host })))
  // Rows are in the order of their names, so that they stay in place while the page is open.
  const rows = all
    .sort((one, other) => (other.Memory ?? 0) - (one.Memory ?? 0))
    .slice(0, containersMax)
    .sort((one, other) =>
      `${one.Name} ${one.host}`.localeCompare(`${other.Name} ${other.host}`, 'en', { numeric: true }),
    )
    .map((row) => containerRow(row, project !== undefined))
  return (
    rows.length > 0 &&
    html`${usageTable('Container', rows)}<p class="soft usage-note">${all.length > rows.length && `Showing the ${rows.length} of ${count(all.length, 'container')} that use the most memory. `}Charts show the last hour. For a container, 100% CPU is one core, and disk use includes logs and volumes. Click a name for commands.</p>`
  )
}

/** @param project shows only the volumes of this project's containers, with their hosts */
export function volumeTable({ byHost }: PageResources, project?: string): Html | false {
  const all = [...byHost].flatMap(([host, resources]) => {
    const mounts = containersOf(resources, project).flatMap(({ Name, Volumes }) =>
      Volumes.map((volume) => ({ Name, volume })),
    )
    const users = Map.groupBy(mounts, ({ volume }) => volume)
    return resources.Volumes.filter(({ Name }) => project === undefined || users.has(Name)).map((each) => ({
      ...each,
      usedBy: `${shortened(users.get(each.Name)?.map(({ Name }) => Name) ?? ['no container'])}${project === undefined ? '' : ` on ${host}`}`,
    }))
  })
  const rows = all
    .sort((one, other) => (other.Size ?? -1) - (one.Size ?? -1))
    .slice(0, volumesMax)
    .map(
      ({ Name, Size, usedBy }) =>
        html`<tr><td><code>${Name}</code></td><td>${usedBy}</td><td class="short">${usageText('Disk', Size)}</td></tr>`,
    )
  return (
    rows.length > 0 &&
    html`<h2>Volumes</h2><table class="volumes"><thead><tr><th scope="col">Name</th><th scope="col">Written by</th><th scope="col">Size</th></tr></thead><tbody>${rows}</tbody></table>
${all.length > rows.length && html`<p class="soft usage-note">Showing the largest ${rows.length} of ${count(all.length, 'volume')}.</p>`}`
  )
}

const containersOf = ({ Containers }: HostResources, project: string | undefined) =>
  Containers.filter(({ Project }) => project === undefined || Project === project)

const usageTable = (subject: string, rows: readonly Html[]): Html =>
  html`<table class="usage"><thead><tr>${[subject, ...usageKinds].map((title) => html`<th scope="col">${title}</th>`)}</tr></thead><tbody>${rows}</tbody></table>`

function containerRow(row: ContainerRow, namesHost: boolean): Html {
  const { Name, Running, History, MemoryLimit, host } = row
  const word = shellWord(Name)
  // A stopped container may be a finished migration, or have a successor on another host, so no command starts it.
  const actions = Running ? [`exec -it ${word} sh`, `restart ${word}`] : []
  const commands = [`logs --tail 100 -f ${word}`, ...actions].map((each) => copyButton(`docker ${each}`))
  const cell = (kind: UsageKind) => {
    const limit = kind === 'Memory' ? MemoryLimit : null
    return html`<td><div class="reading"><span>${usageText(kind, row[kind])}${limit !== null && html`<small>of ${usageText(kind, limit)}</small>`}</span>${usageChart(kind, History, limit)}</div></td>`
  }
  return html`<tr id="usage-${host}/${Name}"><td><details><summary>${Name}<span class="soft">${namesHost && ` on ${host}`}${!Running && ' (not running)'}</span></summary><p class="container"><span>On ${host}:</span> ${commands}</p></details></td>${usageKinds.map(cell)}</tr>`
}
