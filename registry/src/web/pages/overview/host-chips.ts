/** The registered instances of one host, a chip each. Replicas share a chip where there is no room. */
import { byService, type HostState, type InstanceState } from '../../../diagnosis/cluster-state.ts'
import { type Tone, unchecked } from '../../../diagnosis/health.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { hostAddress, serviceLink } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import { privateNetworkService } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { mark, uncheckedMark } from '../../parts/marks.ts'
import { chosen, worst } from './urgency.ts'

const chipsMax = 8

interface Chip {
  tone: Tone
  /** The number of instances. */
  size: number
  html: Html
}

type Group<Item> = [Item, ...Item[]]

export function hostChips(host: HostState): Html {
  const instances = host.instances.filter(({ service }) => service.name !== privateNetworkService).toSorted(byService)
  if (instances.length === 0) return html`<p class="soft">No instances.</p>`
  const groups = Map.groupBy(instances, (each) => (instances.length <= chipsMax ? each : each.service.name))
  const chips = [...groups.values()].map((group) => instanceChip(host, group as Group<InstanceState>))
  const shown = chosen(chips, chipsMax, ({ tone }) => tone)
  const hidden = chips.filter((chip) => !shown.includes(chip))
  const text = hidden.every(({ tone }) => tone === 'good') ? 'in DNS' : ''
  return html`<ul class="chips">${shown.map((chip) => chip.html)}${
    hidden.length > 0 &&
    html`<li class="chip" id="${hostAddress(host.node.name)}/more"><span></span><a href="${hostAddress(host.node.name)}">${count(hidden.length, 'more service')} ${text}</a><span>${hidden.reduce((sum, { size }) => sum + size, 0)}</span></li>`
  }</ul>`
}

function instanceChip({ node, isSilent }: HostState, group: Group<InstanceState>): Chip {
  const [{ service, health }] = group
  const tone = worst(group.map(({ health }) => health.tone))
  const out = group.filter(({ isLeftOut }) => isLeftOut).length
  const single = tone === 'good' || isSilent ? String(service.port) : healthLabel(health.word)
  const sign = tone === 'good' && group.some((each) => each.health === unchecked) ? uncheckedMark : mark(tone)
  const several = out === 0 || isSilent ? `${group.length} ×` : `${group.length - out} of ${group.length} in DNS`
  return {
    tone,
    size: group.length,
    html: html`<li class="chip ${tone}" id="${hostAddress(node.name)}/${encodeURIComponent(service.id)}">${sign}${serviceLink(service.name)}<span>${group.length === 1 ? single : several}</span></li>`,
  }
}
