/** All hosts: whether they answer, what runs on them, and how far away they are. */

import { roundTripsFrom } from '../../../agent/queries/sort-by-round-trip.ts'
import { ChangeTimes, type ClusterState, clusterStateSteps, type HostState } from '../../../diagnosis/cluster-state.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { healthLabel, roleLabel, serversText, toleranceText, voterNoun } from '../../../diagnosis/labels.ts'
import { address, hostLink } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { hostIn } from '../../../formats/typed-values.ts'
import { allOf, capitalized, count, listed, shortened, spelled } from '../../../lib/counts.ts'
import type { Millis } from '../../../model.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { type ColumnHead, columnHeads } from '../../parts/column-heads.ts'
import { roundTripText } from '../../parts/durations.ts'
import { mark } from '../../parts/marks.ts'
import { readResources } from '../../parts/resources/read-resources.ts'
import { hostUsageTable } from '../../parts/resources/usage-tables.ts'
import { networkWays } from './host-reachability.ts'

export const hostsPage: PageDefinition = { path: 'hosts', section: 'Hosts', render: hosts }

const rowsMax = 200

interface HostRow {
  host: HostState
  state: StateName
  /** The number of instances that DNS leaves out. */
  out: number
  /** The round-trip time from this agent; undefined while it is unknown. */
  roundTrip: Millis | undefined
}

/** The states of hosts, the most urgent first. */
const states = {
  silent: { tone: 'bad', words: 'unreachable' },
  unwell: { tone: 'warn', words: 'with problems' },
  well: { tone: 'good', words: 'healthy' },
} satisfies Record<string, { tone: Tone; words: string }>
type StateName = keyof typeof states
const stateNames = Object.keys(states) as StateName[]

const roles: readonly HostState['role'][] = ['leader', 'server', 'agent', 'external']

interface Column extends ColumnHead {
  order(one: HostRow, other: HostRow): number
}
const columns = {
  health: { title: 'Health', order: (one, other) => stateNames.indexOf(one.state) - stateNames.indexOf(other.state) },
  host: { title: 'Host', order: () => 0 },
  role: {
    title: 'Role',
    isWide: true,
    order: (one, other) => roles.indexOf(one.host.role) - roles.indexOf(other.host.role),
  },
  instances: {
    title: 'Instances',
    isDescending: true,
    order: (one, other) => other.host.instances.length - one.host.instances.length,
  },
  version: {
    title: 'Rollcall',
    isWide: true,
    order: (one, other) => one.host.build.localeCompare(other.host.build, 'en', { numeric: true }),
  },
  distance: { title: 'Round trip', isWide: true, order: (one, other) => far(one) - far(other) },
} satisfies Record<string, Column>
type ColumnName = keyof typeof columns

const far = ({ roundTrip }: HostRow) => roundTrip ?? Number.MAX_VALUE

/** The selection in the page's address. */
interface Selection {
  search: string
  state: StateName | undefined
  sort: ColumnName
}

async function hosts({ view, api, query, inSlices }: PageContext): Promise<Page> {
  const state = await inSlices(clusterStateSteps(api))
  const times = new ChangeTimes(view)
  const roundTripTo = roundTripsFrom(view, api.identity.name)
  const rows = state.hosts.map((host): HostRow => {
    const out = host.instances.filter(({ isLeftOut }) => isLeftOut).length
    return { host, state: stateOf(host), out, roundTrip: roundTripTo?.(host.node.name) }
  })
  const sampled = state.hosts.filter(({ role, isOwn }) => isOwn || role === 'leader' || role === 'server')
  const resources = await readResources(
    api,
    sampled.map(({ node }) => node.name),
  )
  return {
    title: 'Hosts',
    content: html`<h1>${headline(rows)}</h1><p class="sub">${summary(state)}</p>
${list(rows, selectionOf(query), times, api.identity.name)}
${hostUsageTable(resources)}
${networkWays(state)}`,
    topics: [
      { kind: 'nodes' },
      { kind: 'services' },
      { kind: 'checks' },
      { kind: 'coordinates' },
      { kind: 'containerReports' },
      { kind: 'networkPeers' },
    ],
    polled: true,
    isIncomplete: resources.isIncomplete,
  }
}

function selectionOf(query: URLSearchParams): Selection {
  const [health, sort] = [query.get('health'), query.get('sort') ?? '']
  return {
    search: query.get('q') ?? '',
    state: stateNames.find((state) => state === health),
    sort: Object.hasOwn(columns, sort) ? (sort as ColumnName) : 'host',
  }
}

/** The state of the host itself: its instances have a column of their own. */
function stateOf({ isSilent, health }: HostState): StateName {
  if (isSilent) return 'silent'
  return health.tone === 'good' ? 'well' : 'unwell'
}

function headline(rows: readonly HostRow[]): string {
  const unheard = rows.filter(({ state }) => state === 'silent').map(({ host }) => host)
  const silent = unheard.filter(({ isOwn }) => !isOwn).map(({ node }) => node.name)
  if (silent.length === 0 && unheard[0] !== undefined) return `Other agents cannot reach ${unheard[0].node.name}`
  if (silent.length === 0) {
    const all = capitalized(allOf(rows.length, 'host', ['is reachable', 'are reachable']))
    const unwell = rows.filter(({ state }) => state === 'unwell').map(({ host }) => host.node.name)
    return unwell.length === 0
      ? all
      : `${all}, but ${shortened(unwell)} ${unwell.length === 1 ? 'needs' : 'need'} attention`
  }
  if (silent.length > 2) return `${spelled(silent.length)} of ${count(rows.length, 'host')} are unreachable`
  return `${listed(silent)} ${silent.length === 1 ? 'is' : 'are'} unreachable`
}

function summary({ hosts, servers: { voters, answering, spare, nonVoting } }: ClusterState): string {
  const instances = hosts.reduce((sum, host) => sum + host.instances.length, 0)
  const total = `${count(instances, 'instance')} on ${count(hosts.length, 'host')}`
  if (voters < 3) return `${total}.`
  const reserve =
    spare < 0
      ? `Only ${count(answering, `${voterNoun(nonVoting)} is`, `${voterNoun(nonVoting)}s are`)} reachable, which is not a quorum, so writes fail`
      : `The cluster ${toleranceText(spare)}`
  return `${total}, including ${serversText(voters, nonVoting)}. ${reserve}.`
}

function list(rows: readonly HostRow[], selection: Selection, times: ChangeTimes, agent: string): Html {
  const { search, state, sort } = selection
  const found = rows.filter((row) => isFound(row, search.trim().toLowerCase()))
  const chosen = found.filter((row) => state === undefined || row.state === state)
  const sorted = sort === 'host' ? chosen : chosen.toSorted(columns[sort].order)
  const shown = sorted.slice(0, rowsMax)
  const addressOf = (change: Partial<Selection>) => {
    const { search, state, sort } = { ...selection, ...change }
    return address('hosts', { q: search, health: state, sort: sort === 'host' ? undefined : sort })
  }
  const filter = (state: StateName | undefined, label: Content) =>
    html`<li><a href="${addressOf({ state })}" ${state === selection.state && html`aria-current="true"`}>${label}</a></li>`
  const filters = stateNames.flatMap((name) => {
    const number = found.filter((row) => row.state === name).length
    return number === 0 && name !== state
      ? []
      : filter(name, [mark(states[name].tone), ` ${number} ${states[name].words}`])
  })
  return html`<form class="filters" data-live method="get" action="hosts">
<input type="text" name="q" value="${search}" placeholder="Name, address or service" aria-label="Search hosts by name, address or service" autocomplete="off" spellcheck="false">
${state && html`<input type="hidden" name="health" value="${state}">`}${sort !== 'host' && html`<input type="hidden" name="sort" value="${sort}">`}
</form>
<ul class="filter" aria-label="Filter by health">${filter(undefined, count(found.length, 'host'))}${filters}</ul>
${shown.length === 0 ? html`<p>No host ${state === undefined ? 'matches' : 'in this state matches'} <code>${search}</code>. <a href="hosts">Show all hosts</a></p>` : html`<table>${columnHeads(columns, sort, (column) => addressOf({ sort: column }))}<tbody>${shown.map((row) => tableRow(row, times, agent))}</tbody></table>`}
${sorted.length > shown.length && html`<p class="soft">Showing ${shown.length} of ${count(sorted.length, 'host')}. Search for part of a name, an address or a service to see others.</p>`}`
}

function isFound({ host: { node, instances } }: HostRow, search: string): boolean {
  const isIn = (text: string) => text.toLowerCase().includes(search)
  const isAt = isIn(node.address) || hostIn(search) === node.address
  return search === '' || isIn(node.name) || isAt || instances.some(({ service }) => isIn(service.name))
}

function tableRow(row: HostRow, times: ChangeTimes, agent: string): Html {
  const { host, state, out, roundTrip } = row
  const { node, role, instances, build } = host
  const distance = node.name === agent ? 'this agent' : roundTrip === undefined ? '' : roundTripText(roundTrip)
  return html`<tr id="host-${node.name}"><td class="health">${mark(states[state].tone)} ${healthText(row, times)}</td>
<td>${hostLink(node.name)}<small class="mono">${node.address}</small></td><td class="wide">${role === 'external' ? 'no agent' : roleLabel(role, host.isWitness)}</td>
<td class="short">${instances.length}${out > 0 && html`<small>${state === 'well' && [mark('warn'), ' ']}${out === instances.length ? 'none' : `${out} not`} in DNS</small>`}</td>
<td class="wide">${build}</td><td class="wide">${distance}</td></tr>`
}

function healthText({ host, state }: HostRow, times: ChangeTimes): Content {
  const { node, health, role, checks } = host
  if (state === 'silent') {
    const at = times.hostLost(node)
    return html`unreachable${at !== undefined && html`<small>${time(at, 'since')}</small>`}`
  }
  if (health.word === 'joining') return 'joining'
  if (role === 'external' && checks.length === 0) return 'no health check'
  if (state === 'well') return 'healthy'
  return html`${healthLabel(health.word)}<small>${health.cause?.name || health.cause?.id}</small>`
}
