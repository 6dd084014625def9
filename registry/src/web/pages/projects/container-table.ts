/** Project containers as a table: state, service, image, ports and mounts. On a phone, each row is a block. */
import type { ProjectContainerShape } from '../../../api/project-shapes.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { count } from '../../../lib/counts.ts'
import { type Content, type Html, html } from '../../html.ts'
import { type ContainerRow, containerRowId } from './container-rows.ts'
import { statusClass, statusMark } from './status-marks.ts'

type Mount = ProjectContainerShape['Mounts'][number]

const containerRowsMax = 300
const listedMax = 3

/** @param bodies one or more `<tbody>` */
export function containerTable(bodies: Content): Html {
  return html`<table class="containers"><thead><tr><th scope="col">State</th><th scope="col">Service</th><th scope="col">Image and ports</th><th scope="col">Volumes and mounts</th></tr></thead>${bodies}</table>`
}

/** @param title the name of the container's service @param replicas other containers that share the row */
export function containerTableRow(row: ContainerRow, title: Content, replicas: readonly ContainerRow[] = []): Html {
  const { Name, Status, Text, Restarts, Image, Ports, Mounts, OneOff } = row.shape
  const kind = OneOff ? 'one-off' : row.service.Job && 'job'
  const isShared = replicas.length > 0
  return html`<tr id="${isShared && 'replicas-'}${containerRowId(row)}" class="${statusClass(Status)}"><td>${statusMark(Status, Text)} ${Text}${(!isShared || Status === 'unknown') && stateDetail(row)}${Restarts > 0 && html`<small>${count(Restarts, 'restart')}</small>`}</td>
<td><b>${title}</b>${kind && html` <span class="soft part">(${kind})</span>`}${isShared ? replicaList([row, ...replicas]) : html`<small>${Name}</small>`}</td>
<td>${Image !== '' && html`<code>${Image}</code>`}${folded(Ports.map((port) => html`<small class="mono">${port.replace('->', ' → ')}</small>`))}</td>
<td>${mountList(Mounts)}</td></tr>`
}

function replicaList(rows: readonly ContainerRow[]): Html {
  return html`<details><summary>${count(rows.length, 'container')}</summary>${rows.map((row) => html`<div id="${containerRowId(row)}">${row.shape.Name}${stateDetail(row)}</div>`)}</details>`
}

/** The time is that of the start or exit: Docker does not record when the health changed. */
function stateDetail({ shape: { State, Since }, lastKnown }: ContainerRow): Html | undefined {
  if (State === 'unknown') return html`<small>last report: ${lastKnown}</small>`
  const at = parseRfc3339(Since)
  if (at === undefined) return undefined
  const verb = State === 'created' ? 'created' : State === 'running' || State === 'paused' ? 'started' : 'exited'
  return html`<small>${verb} ${time(at, 'ago')}</small>`
}

/** Leaves out the permit of failover, and folds the long paths of the files that the plugin has copied. */
function mountList(all: readonly Mount[]): Html {
  const mounts = all.filter(({ Source }) => !Source.startsWith('/run/rollcall-permits/'))
  const copies = mounts.filter(({ Source, Writable }) => !Writable && Source.startsWith('/var/lib/rollcall-projects/'))
  const others = mounts.filter((each) => !copies.includes(each))
  return html`${folded(others.map(mount))}${copies.length > 0 && html`<details><summary>${count(copies.length, 'mount')} of project files</summary>${copies.map(mount)}</details>`}`
}

function mount({ Type, Source, Target, Writable }: Mount): Html {
  const source = Type === 'anonymous' ? html`<span>anonymous volume</span>` : html`<code>${Source}</code>`
  return html`<div class="mount">${source}<small>at ${Target}${!Writable && html`, <span class="part">read-only</span>`}</small></div>`
}

function folded(items: readonly Html[]): Content {
  if (items.length <= listedMax) return items
  const rest = items.slice(listedMax - 1)
  return [items.slice(0, listedMax - 1), html`<details><summary>${rest.length} more</summary>${rest}</details>`]
}

/** Up to `containerRowsMax` rows, in their order. Containers that need attention are chosen first. */
export function shownRows(rows: readonly ContainerRow[]): ContainerRow[] {
  const urgency = ({ shape }: ContainerRow) => ['unknown', 'warning', 'critical'].indexOf(shape.Status)
  const chosen = new Set(rows.toSorted((one, other) => urgency(other) - urgency(one)).slice(0, containerRowsMax))
  return rows.filter((row) => chosen.has(row))
}
