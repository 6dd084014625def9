/** The page of a service without instances: what became of it, similar names, and how one is registered. */

import { serviceLink } from '../../../diagnosis/links.ts'
import { nearNames } from '../../../diagnosis/near-names.ts'
import { time } from '../../../diagnosis/phrase.ts'
import type { ClusterEvent } from '../../../model.ts'
import type { EventReads } from '../../../store/view.ts'
import { type Html, html } from '../../html.ts'
import type { PageContext } from '../../page.ts'
import { eventList } from '../../parts/event-list.ts'
import { firstService } from '../services/first-service.ts'
import { reasons } from './failure-reasons.ts'

/** @param events the events of the service, the newest first */
export function missingService(
  { name, view, api }: PageContext,
  events: readonly ClusterEvent[],
  history: Html | undefined,
): Html {
  const near = nearNames(name, [...view.services().value.keys()])
  const others =
    near.length === 0
      ? html`<a href="services">Show all services</a>`
      : html`Did you mean ${near.map((each, at) => [at > 0 && ' or ', serviceLink(each)])}?`
  return html`<h1>${events.length > 0 ? `${name} has no instances left` : `There is no service named ${name}`}</h1>
<p class="sub">${end(events, view)}${others}</p>
${reasons(name, [], view.notices)}${history}
${events.length > 0 && html`<h2>Recent events</h2>${eventList(events, { limit: events.length, about: 'service' })}`}
<h2>Register this service</h2>
${firstService(api, name)}`
}

/** How the last instance ended: by itself, or with its host. */
function end([last, ...earlier]: readonly ClusterEvent[], view: EventReads): Html | undefined {
  if (last === undefined) return undefined
  const gone = [last, ...earlier].find(({ kind }) => kind === 'service-deregistered')
  if (last === gone) return html`The last instance was deregistered ${time(gone.at, 'ago')}. `
  for (const { kind, node, at } of view.clusterEvents().value) {
    if (kind === 'member-left' && node === last.node)
      return html`The last instance was deregistered when ${node} left the cluster ${time(at, 'ago')}. `
  }
  return undefined
}
