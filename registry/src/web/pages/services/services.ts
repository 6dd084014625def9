/** All services, a line each, those that fail first: whether they answer, and whether they did. */

import { dnsFacts } from '../../../agent/dns-facts.ts'
import { byName } from '../../../diagnosis/cluster-state.ts'
import { LastChanges } from '../../../diagnosis/last-changes.ts'
import { address, serviceAddress, serviceLink } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { leaderLostAt, ServiceHistories } from '../../../diagnosis/service-history.ts'
import { count, listed, spelled } from '../../../lib/counts.ts'
import { compareText } from '../../../lib/values.ts'
import { consulServiceId } from '../../../model.ts'
import { caseFolded } from '../../../store/table.ts'
import type { CatalogReads, StoreView } from '../../../store/view.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { type ColumnHead, columnHeads } from '../../parts/column-heads.ts'
import { historyBar, legend, type TimeScale, timeScale } from '../../parts/history-bar.ts'
import { mark, uncheckedMark } from '../../parts/marks.ts'
import { nothingToSee } from '../../parts/no-visible-rows.ts'
import { isCrashNotice } from '../service/failure-reasons.ts'
import { firstService } from './first-service.ts'
import { instanceFilter } from './service-search.ts'
import { type ServiceState, type ServiceSummary, serviceSummary, states } from './service-summary.ts'
import { unknownServices } from './unknown-services.ts'

export const servicesPage: PageDefinition = { path: 'services', section: 'Services', render: services }

const rowsMax = 200
const tagsMax = 8
const historyCellsMax = 48

interface Column extends ColumnHead {
  order(one: ServiceSummary, other: ServiceSummary): number
}
const columns = {
  health: { title: 'Health', order: (one, other) => urgency(other) - urgency(one) },
  service: { title: 'Service', order: (one, other) => byName(one.name, other.name) },
  instances: {
    title: 'In DNS',
    isDescending: true,
    order: (one, other) => other.answering - one.answering || other.instances.length - one.instances.length,
  },
  hosts: { title: 'Hosts', isDescending: true, isWide: true, order: (one, other) => other.hosts - one.hosts },
  history: { title: 'History', isWide: true, isFixed: true, order: () => 0 },
  since: {
    title: 'Since',
    isDescending: true,
    isWide: true,
    order: (one, other) => (other.since ?? 0) - (one.since ?? 0),
  },
  tags: { title: 'Tags', isWide: true, order: (one, other) => compareText(one.tags.join(), other.tags.join()) },
} satisfies Record<string, Column>
type ColumnName = keyof typeof columns

/** Healthy services are sorted by name together, with checks or without. */
const urgency = ({ state }: ServiceSummary) => Math.max(0, states.indexOf('unchecked') - states.indexOf(state))

/** How each state shows: in a row, and after a number of services. */
const stateTexts = {
  down: { mark: mark('bad'), word: 'down', ofServices: 'down' },
  partly: { mark: mark('warn'), word: 'degraded', ofServices: 'degraded' },
  warning: { mark: mark('warn'), word: 'warning', ofServices: 'with a warning' },
  starting: { mark: uncheckedMark, word: 'starting', ofServices: 'starting' },
  unchecked: { mark: uncheckedMark, word: 'no health check', ofServices: 'without a health check' },
  passing: { mark: mark('good'), word: 'healthy', ofServices: 'healthy' },
} satisfies Record<ServiceState, { mark: Html; word: string; ofServices: string }>

/** The selection in the page's address. */
interface Selection {
  search: string
  state: ServiceState | undefined
  sort: ColumnName
}

interface Catalog {
  services: ServiceSummary[]
  /** The service `consul`, of the servers themselves; absent on an agent that never saw a leader. */
  servers: ServiceSummary | undefined
  /** The services that match the search. */
  found: ServiceSummary[]
}

interface Past {
  histories: ServiceHistories
  scale: TimeScale
}

function services({ view, query, api, access, services: { clock } }: PageContext): Page {
  if (view.index === 0) return unknownServices
  const selection = selectionOf(query)
  const { onlyPassing } = dnsFacts(api.configuration())
  const catalog = readCatalog(view, selection.search, onlyPassing)
  const histories = new ServiceHistories(view, onlyPassing, leaderLostAt(api.readNow('stale'), clock.wall()))
  const scale = timeScale(histories.since, clock.wall(), historyCellsMax)
  const isEmpty = catalog.services.length === 0
  if (isEmpty && access.extent !== 'everything') return nothingToSee('Services')
  return {
    title: 'Services',
    content: html`<h1>${headline(catalog.services)}</h1>
${isEmpty ? firstService(api) : [html`<p class="sub">${totals(catalog.services, view)}</p>`, list(catalog, selection, { histories, scale })]}
${catalog.servers && serversLine(catalog.servers)}`,
    topics: [
      { kind: 'nodes' },
      { kind: 'services' },
      { kind: 'checks' },
      { kind: 'clusterEvents' },
      { kind: 'notices' },
    ],
    outdatedAt: scale.to,
  }
}

function selectionOf(query: URLSearchParams): Selection {
  const [health, sort] = [query.get('health'), query.get('sort') ?? '']
  return {
    search: query.get('q') ?? '',
    state: states.find((state) => state === health),
    sort: Object.hasOwn(columns, sort) ? (sort as ColumnName) : 'health',
  }
}

function readCatalog(view: StoreView, search: string, onlyPassing: boolean): Catalog {
  const catalog: Catalog = { services: [], servers: undefined, found: [] }
  const isFound = instanceFilter(search)
  const changes = new LastChanges(view)
  for (const instances of view.catalogSnapshot().everyInstance()) {
    const summary = serviceSummary(instances, onlyPassing, changes)
    if (summary.name === consulServiceId) {
      catalog.servers = summary
      continue
    }
    catalog.services.push(summary)
    if (isFound === undefined || instances.some(isFound)) catalog.found.push(summary)
  }
  for (const summary of crashedServices(view)) {
    catalog.services.push(summary)
    if (summary.name.toLowerCase().includes(search.trim().toLowerCase())) catalog.found.push(summary)
  }
  return catalog
}

/** Services whose last container has crashed, so that the catalog does not have them. */
function crashedServices(view: StoreView): ServiceSummary[] {
  const crashes = view.notices.flatMap(({ notices }) => notices.filter(isCrashNotice))
  const last = new Map(
    crashes.sort((one, other) => one.since - other.since).map((each) => [caseFolded(each.service), each]),
  )
  return [...last.values()]
    .filter(({ service }) => view.instances(service).value.length === 0)
    .map(({ service, since }) => ({
      name: service,
      state: 'down',
      instances: [],
      answering: 0,
      hosts: 0,
      tags: [],
      since,
    }))
}

/** The headline: what is wrong, the worst first. */
function headline(all: readonly ServiceSummary[]): string {
  if (all.length === 0) return 'No services are registered yet'
  const down = all.filter(({ state }) => state === 'down')
  const partly = all.filter(({ state }) => state === 'partly')
  const names = listed(down.map(({ name }) => name))
  if (down.length > 0 && down.length <= 2 && names.length <= 60) {
    return `${names} ${down.length === 1 ? 'is' : 'are'} down`
  }
  if (down.length > 0) return `${spelled(down.length)} services are down`
  const [one] = partly
  const word = all.some(({ state }) => state === 'unchecked' || state === 'starting') ? 'running' : 'healthy'
  if (one === undefined)
    return all.length === 1 ? `The only service is ${word}` : `All ${count(all.length, 'service')} are ${word}`
  if (partly.length === 1)
    return `${one.answering} of ${count(one.instances.length, 'instance')} of ${one.name} ${one.answering === 1 ? 'is' : 'are'} healthy`
  return `${spelled(partly.length)} services are degraded`
}

function totals(all: readonly ServiceSummary[], view: CatalogReads): string {
  const sum = (of: (summary: ServiceSummary) => number) => all.reduce((total, each) => total + of(each), 0)
  const [instances, answering] = [sum((each) => each.instances.length), sum((each) => each.answering)]
  const rest = answering === instances ? 'all in DNS' : `${count(instances - answering, 'instance')} excluded from DNS`
  return `${count(all.length, 'service')} with ${count(instances, 'instance')} on ${count(view.nodes().value.length, 'host')}, ${rest}.`
}

function list({ found }: Catalog, selection: Selection, past: Past): Html {
  const { search, state, sort } = selection
  const chosen = found.filter((each) => state === undefined || each.state === state)
  const sorted = chosen.toSorted(columns.service.order).toSorted(columns[sort].order)
  const shown = sorted.slice(0, rowsMax)
  return html`<form class="filters" data-live method="get" action="services">
<input type="text" name="q" value="${search}" placeholder="Name, tag, tag:v1, host:host1" aria-label="Search services" autocomplete="off" spellcheck="false">
${state && html`<input type="hidden" name="health" value="${state}">`}${sort !== 'health' && html`<input type="hidden" name="sort" value="${sort}">`}
</form>
${healthFilter(found, selection)}
${shown.length === 0 ? nothingFound(selection) : table(shown, selection, past)}
${sorted.length > rowsMax && html`<p class="soft">Showing ${rowsMax} of ${count(sorted.length, 'service')}. Search for part of a name, a tag or a host to see others.</p>`}`
}

/** Links with the number of matching services in each state. */
function healthFilter(found: readonly ServiceSummary[], selection: Selection): Html {
  const link = (state: ServiceState | undefined, label: Html | string) =>
    html`<li><a href="${addressOf({ ...selection, state })}" ${state === selection.state && html`aria-current="true"`}>${label}</a></li>`
  const present = states.flatMap((state) => {
    const number = found.filter((each) => each.state === state).length
    return number === 0 && state !== selection.state
      ? []
      : link(state, html`${stateTexts[state].mark} ${number.toLocaleString('en-US')} ${stateTexts[state].ofServices}`)
  })
  return html`<ul class="filter" aria-label="Filter by health">${link(undefined, count(found.length, 'service'))}${present}</ul>`
}

function addressOf({ search, state, sort }: Selection): string {
  return address('services', { q: search, health: state, sort: sort === 'health' ? undefined : sort })
}

function nothingFound({ search, state }: Selection): Html {
  return html`<p>No service ${state === undefined ? 'matches' : 'in this state matches'} <code>${search}</code>. <a href="services">Show all services</a></p>
<p class="soft">Search terms match names and tags. <code>tag:v1</code>, <code>host:host1</code> and <code>meta.color:blue</code> match exactly, <code>tag:v*</code> matches a prefix, and <code>a|b</code> matches either term.</p>`
}

function table(shown: readonly ServiceSummary[], selection: Selection, past: Past): Html {
  const head = columnHeads(columns, selection.sort, (sort) => addressOf({ ...selection, sort }))
  return html`<table class="services">${head}<tbody>${shown.map((each) => row(each, past))}</tbody></table>
<p class="legend wide"><span>History from ${time(past.scale.from)} until now:</span>${legend()}</p>`
}

function row(summary: ServiceSummary, { histories, scale }: Past): Html {
  const { name, state, instances, answering, hosts, tags, since } = summary
  const tagText = `${tags.slice(0, tagsMax).join(', ')}${tags.length > tagsMax ? ` and ${tags.length - tagsMax} more` : ''}`
  return html`<tr id="service-${name}"><td class="health">${stateTexts[state].mark} ${instances.length === 0 ? 'crashed' : stateTexts[state].word}</td><td><a href="${serviceAddress(name)}" title="${name}">${name}</a></td>
<td class="short">${answering}/${instances.length}</td><td class="wide short">${hosts}</td><td class="wide">${historyBar(histories.of(name, instances), scale)}</td>
<td class="wide short">${since !== undefined && time(since)}</td><td class="wide soft" title="${tagText}">${tagText}</td></tr>`
}

function serversLine({ instances: { length }, answering }: ServiceSummary): Html {
  const health = answering === length ? 'all healthy' : `${answering} healthy`
  return html`<p class="soft">The cluster's servers are registered as the service ${serviceLink(consulServiceId)}: ${count(length, 'instance')}, ${health}.</p>`
}
