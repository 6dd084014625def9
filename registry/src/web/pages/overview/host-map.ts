/**
 * Where everything runs: each host at its place in the order of names, also while it is silent. A few hosts show their
 * instances, many show a number each. Failing instances are always shown; healthy ones are only counted where there is no room.
 */

import { pathText } from '../../../api/network-paths.ts'
import type { ChangeTimes, ClusterState, HostState } from '../../../diagnosis/cluster-state.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { hostAddress, hostLink } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count } from '../../../lib/counts.ts'
import { privateNetworkService } from '../../../model.ts'
import { type Content, type Html, html } from '../../html.ts'
import { mark } from '../../parts/marks.ts'
import { hostChips } from './host-chips.ts'
import { chosen, worst } from './urgency.ts'

const cardsMax = 12
const tilesMax = 200

export function hostMap(state: ClusterState, times: ChangeTimes): Html {
  const { hosts } = state
  if (hosts.length <= cardsMax) return html`<ul class="hosts">${hosts.map((host) => card(host, state, times))}</ul>`
  const shown = chosen(hosts, tilesMax, toneOfHost)
  return html`<ul class="hosts many">${shown.map((host) => tile(host, times))}</ul>
${hosts.length > shown.length && html`<p class="soft">Showing ${shown.length} of ${count(hosts.length, 'host')}. <a href="hosts">Search all hosts</a></p>`}`
}

const toneOfHost = ({ isSilent, health, instances }: HostState): Tone =>
  isSilent ? 'bad' : worst([health.tone, ...instances.map((instance) => instance.health.tone)])

function tile(host: HostState, times: ChangeTimes): Html {
  const { node, isSilent } = host
  return html`<li class="chip ${toneOfHost(host)}" id="${hostAddress(node.name)}">${mark(toneOfHost(host))}${hostLink(node.name)}<span>${isSilent ? silentText(host, times) : tileText(host)}</span></li>`
}

function tileText({ instances }: HostState): string {
  const out = instances.filter(({ isLeftOut }) => isLeftOut).length
  const all = count(instances.length, 'instance')
  return out > 0 ? `${instances.length - out} of ${all} in DNS` : all
}

function silentText({ node }: HostState, times: ChangeTimes): Content {
  const at = times.hostLost(node)
  return at === undefined ? 'unreachable' : html`unreachable ${time(at, 'since')}`
}

export function hostCaption(host: HostState, times: ChangeTimes): Content {
  const { isSilent, role, health } = host
  if (isSilent) return silentText(host, times)
  if (health.tone !== 'good') return healthLabel(health.word)
  if (host.isWitness) return 'witness'
  return role === 'agent' || role === 'external' ? '' : role
}

function card(host: HostState, state: ClusterState, times: ChangeTimes): Html {
  const { node, isSilent } = host
  const isHostMissing = state.hosts.some((each) => each.isSilent)
  return html`<li class="host ${isSilent && 'gone'}" id="${hostAddress(node.name)}"><h3>${hostLink(node.name)} <small>${hostCaption(host, times)}</small></h3><p>${node.address}</p>${pathLine(host, state)}${hostChips(host)}${networkLine(host, isHostMissing)}</li>`
}

/** The path is the one from the host of this agent. */
export function pathLine({ node, tunnel, isSilent }: HostState, { network }: ClusterState): Html | undefined {
  const path = network.own?.paths.get(node.name)
  const place = tunnel && (tunnel.Endpoint === '' ? 'Behind NAT' : 'Public endpoint')
  const facts = [place, path && !isSilent && `path: ${pathText(path)}`].filter(Boolean)
  return facts.length === 0 ? undefined : html`<p class="network-path">${facts.join(', ')}</p>`
}

/** Mentions the private network only if it has a fault of its own: every host warns about a host that is down. */
function networkLine({ instances, isSilent }: HostState, isHostMissing: boolean): Html | undefined {
  const { health } = instances.find(({ service }) => service.name === privateNetworkService) ?? {}
  if (health === undefined || isSilent || health.tone === 'good' || (health.tone === 'warn' && isHostMissing))
    return undefined
  return html`<p class="network">${mark(health.tone)} <a href="hosts#network">Private network</a>: ${healthLabel(health.word)}</p>`
}
