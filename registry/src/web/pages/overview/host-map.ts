/**
 * Where everything runs: each host at its place in the order of names, also while it is silent. A few hosts show their
 * instances, many show a number each. Failing instances are always shown; healthy ones are only counted where there is no room.
 */

import { byService, type ChangeTimes, type HostState, type InstanceState } from '../../../diagnosis/cluster-state.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { unchecked } from '../../../diagnosis/health.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { hostAddress, hostLink, serviceLink } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count } from '../../../lib/counts.ts'
import { type Content, type Html, html } from '../../html.ts'
import { mark, uncheckedMark } from '../../parts/marks.ts'

const cardsMax = 12
const chipsMax = 8
const tilesMax = 200

export function hostMap(hosts: readonly HostState[], times: ChangeTimes): Html {
  if (hosts.length <= cardsMax) return html`<ul class="hosts">${hosts.map((host) => card(host, times))}</ul>`
  const shown = chosen(hosts, tilesMax, toneOfHost)
  return html`<ul class="hosts many">${shown.map((host) => tile(host, times))}</ul>
${hosts.length > shown.length && html`<p class="soft">Showing ${shown.length} of ${count(hosts.length, 'host')}. <a href="hosts">Search all hosts</a></p>`}`
}

/** Up to `max` items, in their order: the unhealthy ones are chosen first, then the first of the others. */
function chosen<Item>(items: readonly Item[], max: number, toneOf: (item: Item) => Tone): readonly Item[] {
  if (items.length <= max) return items
  const unwell = items.filter((item) => toneOf(item) !== 'good').slice(0, max)
  const well = items.filter((item) => toneOf(item) === 'good').slice(0, max - unwell.length)
  const both = new Set([...unwell, ...well])
  return items.filter((item) => both.has(item))
}

function worst(tones: readonly Tone[]): Tone {
  return tones.includes('bad') ? 'bad' : tones.includes('warn') ? 'warn' : 'good'
}

const toneOfHost = ({ isSilent, health, instances }: HostState): Tone =>
  isSilent ? 'bad' : worst([health.tone, ...instances.map((instance) => instance.health.tone)])

function tile(host: HostState, times: ChangeTimes): Html {
  const { node, isSilent, instances } = host
  const out = instances.filter(({ isLeftOut }) => isLeftOut).length
  const all = count(instances.length, 'instance')
  return html`<li class="chip ${toneOfHost(host)}" id="${hostAddress(node.name)}">${mark(toneOfHost(host))}${hostLink(node.name)}<span>${
    isSilent ? silentText(host, times) : out === 0 ? all : `${instances.length - out} of ${all} in DNS`
  }</span></li>`
}

function silentText({ node }: HostState, times: ChangeTimes): Content {
  const at = times.hostLost(node)
  return at === undefined ? 'unreachable' : html`unreachable ${time(at, 'since')}`
}

function card(host: HostState, times: ChangeTimes): Html {
  const { node, isSilent, role, health } = host
  const isPlain = role === 'agent' || role === 'external'
  const text = isSilent
    ? silentText(host, times)
    : health.tone !== 'good'
      ? healthLabel(health.word)
      : isPlain
        ? ''
        : role
  return html`<li class="host ${isSilent && 'gone'}" id="${hostAddress(node.name)}"><h3>${hostLink(node.name)} <small>${text}</small></h3><p>${node.address}</p>${chips(host)}</li>`
}

/** Instances of one service on one host that share a chip. */
type ChipGroup = [InstanceState, ...InstanceState[]]

function chips(host: HostState): Html {
  const instances = host.instances.toSorted(byService)
  if (instances.length === 0) return html`<p class="soft">No instances.</p>`
  const groups: ChipGroup[] = instances.length <= chipsMax ? instances.map((each) => [each]) : groupsOf(instances)
  const shown = chosen(groups, chipsMax, toneOfGroup)
  const hidden = groups.filter((group) => !shown.includes(group))
  const text = hidden.every((group) => toneOfGroup(group) === 'good') ? 'in DNS' : ''
  return html`<ul class="chips">${shown.map((group) => chip(host, group))}${
    hidden.length > 0 &&
    html`<li class="chip" id="${hostAddress(host.node.name)}/more"><span></span><a href="${hostAddress(host.node.name)}">${count(hidden.length, 'more service')} ${text}</a><span>${hidden.flat().length}</span></li>`
  }</ul>`
}

function groupsOf(instances: readonly InstanceState[]): ChipGroup[] {
  const groups = new Map<string, ChipGroup>()
  for (const instance of instances) {
    const group = groups.get(instance.service.name)
    if (group === undefined) groups.set(instance.service.name, [instance])
    else group.push(instance)
  }
  return [...groups.values()]
}

const toneOfGroup = (group: ChipGroup) => worst(group.map(({ health }) => health.tone))

function chip({ node, isSilent }: HostState, group: ChipGroup): Html {
  const [{ service, health }] = group
  const tone = toneOfGroup(group)
  const out = group.filter(({ isLeftOut }) => isLeftOut).length
  const single = tone === 'good' || isSilent ? String(service.port) : healthLabel(health.word)
  const sign = tone === 'good' && group.some((each) => each.health === unchecked) ? uncheckedMark : mark(tone)
  const several = out === 0 || isSilent ? `${group.length} ×` : `${group.length - out} of ${group.length} in DNS`
  return html`<li class="chip ${tone}" id="${hostAddress(node.name)}/${encodeURIComponent(service.id)}">${sign}${serviceLink(service.name)}<span>${group.length === 1 ? single : several}</span></li>`
}
