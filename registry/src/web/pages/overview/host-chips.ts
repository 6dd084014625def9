/** What runs on one host, a chip each: project containers first, then registered instances. Replicas share a chip where there is no room. */
import { markOf } from '../../../api/container-meta.ts'
import { byService, type HostState, type InstanceState } from '../../../diagnosis/cluster-state.ts'
import { type Tone, unchecked } from '../../../diagnosis/health.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { hostAddress, serviceLink } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import { privateNetworkService } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { mark, uncheckedMark } from '../../parts/marks.ts'
import { type ContainerRow, containerAddress } from '../projects/container-rows.ts'
import { statusClass, statusMark, statusTone } from '../projects/status-marks.ts'
import { chosen, worst } from './urgency.ts'

const chipsMax = 8

interface Chip {
  tone: Tone
  /** The number of containers or instances. */
  size: number
  html: Html
}

type Group<Item> = [Item, ...Item[]]

export function hostChips(host: HostState, containers: readonly ContainerRow[]): Html {
  const instances = host.instances.filter((each) => !isRedundant(each, containers)).toSorted(byService)
  if (instances.length + containers.length === 0) return html`<p class="soft">No instances.</p>`
  const hasRoom = instances.length + containers.length <= chipsMax
  const groups = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown) =>
    [...Map.groupBy(items, (item) => (hasRoom ? item : keyOf(item))).values()] as Group<Item>[]
  const chips = [
    ...groups(containers, ({ service }) => service).map(containerChip),
    ...groups(instances, ({ service }) => service.name).map((group) => instanceChip(host, group)),
  ]
  const shown = chosen(chips, chipsMax, ({ tone }) => tone)
  const hidden = chips.filter((chip) => !shown.includes(chip))
  const text = containers.length === 0 && hidden.every(({ tone }) => tone === 'good') ? 'in DNS' : ''
  return html`<ul class="chips">${shown.map((chip) => chip.html)}${
    hidden.length > 0 &&
    html`<li class="chip" id="${hostAddress(host.node.name)}/more"><span></span><a href="${hostAddress(host.node.name)}">${count(hidden.length, 'more service')} ${text}</a><span>${hidden.reduce((sum, { size }) => sum + size, 0)}</span></li>`
  }</ul>`
}

/** The private network is part of Rollcall. The instance of a project container shows only if it fails while the container looks well. */
function isRedundant({ service, health }: InstanceState, containers: readonly ContainerRow[]): boolean {
  if (service.name === privateNetworkService) return true
  const id = markOf(service, 'container')?.slice(0, 12)
  return containers.some(({ shape }) => shape.ID === id && (health.tone === 'good' || shape.Status !== 'passing'))
}

export const containerTone = ({ shape: { Status } }: ContainerRow): Tone =>
  statusTone(Status) ?? (Status === 'unknown' ? 'warn' : 'good')

function containerChip(group: Group<ContainerRow>): Chip {
  const tone = worst(group.map(containerTone))
  const row = group.find((each) => containerTone(each) === tone) ?? group[0]
  const { Host, Name, Status, Text } = row.shape
  const alike = group.filter(({ shape }) => shape.Text === Text).length
  const text = group.length === 1 ? Text : `${alike}${alike < group.length ? ` of ${group.length}` : ''} ${Text}`
  return {
    ...{ tone, size: group.length },
    html: html`<li class="chip ${statusClass(Status)}" id="${hostAddress(Host)}/containers/${encodeURIComponent(Name)}">${statusMark(Status, Text)}<a href="${containerAddress(row)}">${row.service.QualifiedName}</a><span>${text}</span></li>`,
  }
}

function instanceChip({ node, isSilent }: HostState, group: Group<InstanceState>): Chip {
  const [{ service, health }] = group
  const tone = worst(group.map(({ health }) => health.tone))
  const out = group.filter(({ isLeftOut }) => isLeftOut).length
  const single = tone === 'good' || isSilent ? String(service.port) : healthLabel(health.word)
  const sign = tone === 'good' && group.some((each) => each.health === unchecked) ? uncheckedMark : mark(tone)
  const several = out === 0 || isSilent ? `${group.length} ×` : `${group.length - out} of ${group.length} in DNS`
  return {
    ...{ tone, size: group.length },
    html: html`<li class="chip ${tone}" id="${hostAddress(node.name)}/${encodeURIComponent(service.id)}">${sign}${serviceLink(service.name)}<span>${group.length === 1 ? single : several}</span></li>`,
  }
}
