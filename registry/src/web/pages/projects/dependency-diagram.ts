/** The dependencies between the services of a project: a diagram, or a list if the diagram would be too large to read. */
import type { ProjectServiceShape } from '../../../api/project-shapes.ts'
import { count, listed } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { type Box, boxHeight, diagramLayout, diagramWidth, type Edge } from './diagram-layout.ts'
import { statusClass, statusSign } from './status-marks.ts'

const edgesMax = 20
const openListMax = 12
/** A generous estimate in pixels, because the agent cannot measure text. */
const characterWidth = 7.4

/** Undefined if no service depends on another. */
export function dependencyDiagram(services: readonly ProjectServiceShape[]): Html | undefined {
  const clients = services.filter(({ DependsOn }) => DependsOn.length > 0)
  const edges = clients.flatMap(({ Name, DependsOn }) => DependsOn.map((to) => ({ from: Name, to })))
  if (edges.length === 0) return undefined
  const layout = edges.length > edgesMax ? undefined : diagramLayout(edges)
  if (layout === undefined) {
    return html`<details ${clients.length <= openListMax && 'open'}><summary>${count(edges.length, 'dependency', 'dependencies')}</summary><ul class="why">${clients.map(({ Name, DependsOn }) => html`<li><b>${Name}</b> needs ${listed(DependsOn)}.</li>`)}</ul></details>`
  }
  const byName = new Map(services.map((each) => [each.Name, each]))
  const named = (name: string) => byName.get(name) as ProjectServiceShape
  const isRemote = ({ from, to }: Edge) => hostsOf(named(from)).some((host) => !hostsOf(named(to)).includes(host))
  const sentence = ({ Name, DependsOn }: ProjectServiceShape) =>
    `${Name} needs ${listed(DependsOn.map((name) => `${name} on ${listed(hostsOf(named(name)))}`))}.`
  const undrawn = edges.filter((edge) => !layout.arrows.some(({ from, to }) => from === edge.from && to === edge.to))
  return html`<svg class="diagram" viewBox="0 0 ${diagramWidth} ${layout.height}" role="img" aria-label="${clients.map(sentence).join(' ')}">
<marker id="arrowhead" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><polygon points="0,0 8,4 0,8"/></marker>
${layout.arrows.map((arrow) => html`<path d="${arrow.path}" ${isRemote(arrow) && html`class="remote"`} marker-end="url(#arrowhead)"/>`)}
${layout.boxes.map((each) => box(each, named(each.name)))}</svg>
<p class="caption">${undrawn.map(({ from, to }) => `${from} also needs ${to}. `)}Arrows point to dependencies.${layout.arrows.some(isRemote) && html` <span class="part">Dashed arrows cross hosts.</span>`}</p>`
}

const hostsOf = ({ Containers }: ProjectServiceShape): string[] => [...new Set(Containers.map(({ Host }) => Host))]

function box({ x, y, width }: Box, service: ProjectServiceShape): Html {
  const { Name, Status } = service
  const length = Math.floor((width - 8) / characterWidth)
  const hosts = hostsOf(service)
  const place = hosts.length === 1 || hosts.join(', ').length <= length ? hosts.join(', ') : count(hosts.length, 'host')
  const word = stateWord(service)
  return html`<g class="${statusClass(Status)}" transform="translate(${x} ${y})"><title>${Name} on ${listed(hosts)}</title><rect x="${-width / 2}" width="${width}" height="${boxHeight}" rx="6"/><text class="name" y="19">${clipped(Name, length - 1)}</text><text y="36"><tspan class="mark ${statusClass(Status)}">${statusSign(Status, word)}</tspan> ${word}</text><text class="soft" y="53">${clipped(place, length)}</text></g>`
}

/** The state of a whole service, short enough for a box. */
function stateWord({ Status, Ready, Job, Containers }: ProjectServiceShape): string {
  const containers = Containers.filter(({ OneOff }) => !OneOff)
  if (Ready > 0 && Ready < containers.length) return `${Ready} of ${containers.length} up`
  const isAll = (text: string) => containers.every(({ Text }) => Text === text)
  if (Ready > 0) return Status !== 'passing' ? 'problem' : isAll('healthy') ? 'healthy' : 'running'
  if (Status === 'unknown') return Status
  const shared = ['finished', 'starting', 'unhealthy', 'paused', 'stopped'].find(isAll)
  return shared ?? (Status === 'critical' ? (Job ? 'failed' : 'down') : Job && Status === '' ? 'idle' : 'not ready')
}

function clipped(text: string, length: number): string {
  const characters = [...text]
  return characters.length <= length ? text : `${characters.slice(0, length - 1).join('')}…`
}
