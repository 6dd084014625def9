/** The state of each service of a project, as links that select the service's logs. */
import type { ProjectServiceShape, ProjectShape } from '../../../api/project-shapes.ts'
import { address, projectAddress } from '../../../diagnosis/links.ts'
import { type Html, html } from '../../html.ts'
import { chosen } from '../overview/urgency.ts'
import { statusClass, statusMark } from './status-marks.ts'

const servicesMax = 24

export const serviceLogsAddress = (project: string, service: string): string =>
  address(projectAddress(project), { service })

/** @param selected '' for all services */
export function serviceStates({ Name: project, Services }: ProjectShape, selected: string): Html {
  const shown = chosen(Services, servicesMax, ({ Name, Problem }) => (Problem || Name === selected ? 'bad' : 'good'))
  const item = (service: string, tone: string, content: Html): Html =>
    html`<li><a class="${tone}" href="${serviceLogsAddress(project, service)}" ${service === selected && html`aria-current="true"`}>${content}</a></li>`
  const items = shown.map((service) => {
    const { Name, Status } = service
    const text = stateText(service)
    return item(Name, statusClass(Status), html`${statusMark(Status, text)} ${Name} <small>${text}</small>`)
  })
  return html`<ul class="service-states" aria-label="Services">${item('', '', html`All services`)}${items}${shown.length < Services.length && html`<li class="soft">and ${Services.length - shown.length} more below</li>`}</ul>`
}

function stateText({ Containers, Ready }: ProjectServiceShape): string {
  const replicas = Containers.filter(({ OneOff }) => !OneOff)
  return replicas.length > 1 ? `${Ready} of ${replicas.length} ready` : ((replicas[0] ?? Containers[0])?.Text ?? '')
}
