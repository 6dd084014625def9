/** The instances of a service: health with the check that decides it, address, host, container and tags. */

import { portsText } from '../../../api/port-names.ts'
import { instanceHealth } from '../../../diagnosis/health.ts'
import { instanceName } from '../../../diagnosis/instance-names.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import type { LastChanges } from '../../../diagnosis/last-changes.ts'
import { hostLink } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count } from '../../../lib/counts.ts'
import { type Instance, type Service, serfHealthId } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { healthMark } from '../../parts/marks.ts'
import { instanceTitle } from './container-commands.ts'

const rowsMax = 200

/** @param instances those that need attention first */
export function instanceTable(instances: readonly Instance[], changes: LastChanges): Html {
  const rows = instances.slice(0, rowsMax).map((each) => row(each, changes.of(each)))
  return html`<table><thead><tr><th scope="col">Health</th><th scope="col">Address</th><th scope="col">Host</th><th scope="col" class="wide">Instance</th><th scope="col" class="wide">Since</th></tr></thead>
<tbody>${rows}</tbody></table>
${instances.length > rowsMax && html`<p class="soft">Showing ${rowsMax} of ${count(instances.length, 'instance')}, unhealthy instances first.</p>`}`
}

function row({ node, service, checks }: Instance, since: number | undefined): Html {
  const health = instanceHealth({ service, checks })
  const { word, cause } = health
  const { title, details } = descriptionOf(service)
  return html`<tr id="instance-${node.name}-${service.id}"><td class="health">${healthMark(health)} ${healthLabel(word)}${cause && cause.id !== serfHealthId && html`<small>${cause.name || cause.id}</small>`}</td>
<td class="address"><code>${addressOf({ node, service })}</code>${service.ports && html`<small>${portsText(service.ports)}</small>`}</td><td>${hostLink(node.name)}</td>
<td class="wide instance">${instanceTitle(title, service, node.name)}${details !== '' && html`<small>${details}</small>`}</td><td class="wide short">${since !== undefined && time(since)}</td></tr>`
}

const addressOf = ({ node, service }: Pick<Instance, 'node' | 'service'>) =>
  service.port === 0 && service.socketPath ? service.socketPath : endpointOf({ node, service })

export function endpointOf({ node, service }: Pick<Instance, 'node' | 'service'>): string {
  const address = service.address || node.address
  return `${address.includes(':') ? `[${address}]` : address}${service.port > 0 ? `:${service.port}` : ''}`
}

function descriptionOf(service: Service): { title: string; details: string } {
  const { tags, meta } = service
  const image = meta?.image ?? meta?.['registrator-image'] ?? ''
  const tagged = tags.length === 0 ? '' : `${tags.length === 1 ? 'tag' : 'tags'} ${tags.join(', ')}`
  return {
    title: instanceName(service.id),
    details: [image, tagged].filter((text) => text !== '').join(', '),
  }
}
