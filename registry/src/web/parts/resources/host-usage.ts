/** The resource use of a whole host, as cards for its page and as cells for the list of hosts. */
import { type HostResources, type UsageKind, usageKinds } from '../../../api/resources.ts'
import { count } from '../../../lib/counts.ts'
import { sizeText } from '../../../lib/size-text.ts'
import { type Html, html } from '../../html.ts'
import { percentText, usageChart, usageText } from './usage-chart.ts'

export function hostUsageCards(host: HostResources): Html {
  const card = (kind: UsageKind) =>
    html`<li><h3>${kind}${kind === 'Disk' && host.Disks[0] && html` <code>${host.Disks[0].Path}</code>`}</h3><p><b>${shareText(host, kind)}</b> <span>${capacityText(host, kind)}</span></p>${chart(host, kind)}<p class="axis" aria-hidden="true"><span>1 hour ago</span> <span>now</span></p></li>`
  const otherDisks = host.Disks.slice(1).map(
    ({ Path, Size, Free }) =>
      html`<p class="usage-note">The disk <code>${Path}</code> has ${sizeText(Free)} of ${sizeText(Size)} free.</p>`,
  )
  return html`<ul class="usage-cards">${usageKinds.map(card)}</ul>${otherDisks}`
}

export function hostUsageCells(host: HostResources): Html[] {
  return usageKinds.map(
    (kind) =>
      html`<td><div class="reading"><span>${shareText(host, kind)}<small>${capacityText(host, kind)}</small></span>${chart(host, kind)}</div></td>`,
  )
}

const capacityOf = ({ Cores, MemoryTotal, Disks }: HostResources, kind: UsageKind): number =>
  ({ CPU: Cores, Memory: MemoryTotal, Disk: Disks[0]?.Size ?? 0 })[kind]

const chart = (host: HostResources, kind: UsageKind) => usageChart(kind, host.History, capacityOf(host, kind))

function shareText(host: HostResources, kind: UsageKind): string {
  const capacity = capacityOf(host, kind)
  return host[kind] === null || capacity === 0 ? '–' : percentText(host[kind] / capacity)
}

const capacityText = (host: HostResources, kind: UsageKind): string =>
  `of ${kind === 'CPU' ? count(host.Cores, 'core') : usageText(kind, capacityOf(host, kind))}`
