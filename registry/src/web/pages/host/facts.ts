/** Facts about a host besides its health: its role, registrator, metadata, distances and sessions. */

import { roundTripsFrom } from '../../../agent/queries/sort-by-round-trip.ts'
import { withoutSecrets } from '../../../api/secrets.ts'
import type { ChangeTimes, HostState } from '../../../diagnosis/cluster-state.ts'
import { failedRegistratorCheck, isHeartbeat } from '../../../diagnosis/health.ts'
import { address, hostLink, sessionAddress } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count } from '../../../lib/counts.ts'
import { versionMetaKey } from '../../../model.ts'
import type { SessionReads, StoreView } from '../../../store/view.ts'
import { type Content, type Html, html } from '../../html.ts'
import { roundTripText } from '../../parts/durations.ts'

const roleText = {
  leader: 'server (leader)',
  server: 'server',
  agent: 'client agent',
  external: 'no agent: registered through the API',
} satisfies Record<HostState['role'], string>

export function facts(host: HostState, times: ChangeTimes): Html {
  const { node, role, build } = host
  const rows: [name: string, value: Content][] = [
    ['Role', host.isWitness ? `${roleText[role]}, a witness that only votes` : roleText[role]],
    ['Rollcall', build || 'unknown'],
    ['Registrator', registrator(host, times)],
    ...(node.id === '' ? [] : [['ID', html`<code>${node.id}</code>`] as [string, Content]]),
    ...Object.entries(withoutSecrets({ tags: [], meta: node.meta }).meta ?? {}).filter(
      ([key, value]) => value !== '' && key !== versionMetaKey,
    ),
  ]
  return html`<dl class="facts">${rows.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`
}

/** The metadata key that marks each service that a registrator has registered. */
const ownerKey = 'registrator-id'

function registrator({ instances }: HostState, times: ChangeTimes): Content {
  const silent = failedRegistratorCheck(instances)
  if (silent !== undefined) {
    const at = times.checkTurned(silent)
    return html`has not reported${at !== undefined && html` ${time(at, 'since')}`}`
  }
  if (instances.some(({ checks }) => checks.some(isHeartbeat))) return 'running'
  const own = instances.filter(({ service }) => service.meta?.[ownerKey] !== undefined)
  if (own.length === 0) return 'has not registered any instances on this host'
  return html`has registered ${count(own.length, 'instance')}. To monitor the registrator itself, start it with <code>-ttl 30 -ttl-refresh 10</code>.`
}

const neighboursMax = 12

/** The distances to other hosts; undefined while none is known. */
export function distances(view: StoreView, { node }: HostState): Html | undefined {
  const roundTripTo = roundTripsFrom(view, node.name)
  const others = view
    .nodes()
    .value.filter(({ name }) => name !== node.name)
    .flatMap(({ name }) => {
      const roundTrip = roundTripTo?.(name)
      return roundTrip === undefined ? [] : { name, roundTrip }
    })
    .sort((one, other) => one.roundTrip - other.roundTrip)
  if (others.length === 0) return undefined
  const shown = others.slice(0, neighboursMax)
  return html`<h2>Round-trip times</h2><dl class="facts">${shown.map(({ name, roundTrip }) => html`<dt>${roundTripText(roundTrip)}</dt><dd>${hostLink(name)}</dd>`)}</dl>
${others.length > shown.length && html`<p class="soft">Showing the nearest ${shown.length} of ${count(others.length, 'host')}.</p>`}`
}

const sessionsMax = 10

/** The host's sessions; undefined without any. */
export function sessions(view: SessionReads, { node }: HostState): Html | undefined {
  const all = view.nodeSessions(node.name).value
  if (all.length === 0) return undefined
  const row = ({ id, name }: (typeof all)[number]) => {
    const locks = view.lockedKeys(id).length
    return html`<li id="session-${id}"><a href="${sessionAddress(id)}">${name || id}</a> holds ${locks === 0 ? 'no locks' : count(locks, 'lock')}</li>`
  }
  return html`<h2>Sessions</h2><ul class="prose">${all.slice(0, sessionsMax).map(row)}</ul>
${all.length > sessionsMax && html`<p><a href="${address('sessions', { q: node.name })}">All ${all.length} sessions</a></p>`}`
}
