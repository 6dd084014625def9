/**
 * Searches everything that has a name: projects, services with their tags, hosts, instances, checks, sessions, keys and pages. Each search
 * reads the rows anew: that takes milliseconds, and an index would cost every agent memory for a page that nobody looks at.
 */

import type { AgentApi, SelfApi, StateApi } from '../../agent/agent-api.ts'
import { withoutSecrets } from '../../api/secrets.ts'
import type { Tone } from '../../diagnosis/health.ts'
import { healthOf } from '../../diagnosis/health.ts'
import { instanceName } from '../../diagnosis/instance-names.ts'
import { healthLabel } from '../../diagnosis/labels.ts'
import { address, hostAddress, keyAddress, serviceAddress, sessionAddress } from '../../diagnosis/links.ts'
import { isHealthy } from '../../health/worst-status.ts'
import { count } from '../../lib/counts.ts'
import { nearestWord } from '../../lib/nearest-word.ts'
import type { Steps } from '../../lib/steps.ts'
import {
  type Check,
  consulServiceId,
  type Instance,
  type Service,
  type ServiceName,
  type Session,
  serfHealthId,
} from '../../model.ts'
import type { CatalogReads, CatalogView, StoreView } from '../../store/view.ts'
import { findKeys } from '../pages/keys/key-search.ts'
import { instanceFilter } from '../pages/services/service-search.ts'
import { NameMatcher, type Rank, ranks } from './name-matcher.ts'
import { projectGroup, searchedProjects } from './project-group.ts'
import { ResultCollector, resultsMax, type SearchGroup, type SearchResult } from './search-group.ts'

/** The groups with the best matches first; none without words. */
export function* searchSteps(api: AgentApi, words: string): Steps<SearchGroup[]> {
  const { view } = api
  const matcher = new NameMatcher(words)
  if (matcher.isEmpty) return []
  const projects = yield* searchedProjects(api)
  const catalog = view.catalogSnapshot()
  const services = new Map<ServiceName, Set<string>>()
  const instances = new ResultCollector('Instances')
  const isSelected = instanceFilter(words)
  const selected = new Set<ServiceName>()
  for (const instance of everyInstance(catalog)) {
    const service = withoutSecrets(instance.service)
    if (service.id === consulServiceId) continue
    const tags = services.getOrInsertComputed(service.name, () => new Set())
    for (const tag of service.tags) tags.add(tag)
    if (!selected.has(service.name) && isSelected?.({ ...instance, service })) selected.add(service.name)
    const found = matchInstance(matcher, service)
    if (found !== undefined) instances.add(found.rank, () => instanceResult(service, found))
  }
  const groups = [
    serviceGroup(matcher, services, selected, api),
    projectGroup(matcher, projects, (name) => services.has(name)),
    hostGroup(matcher, view),
    instances,
    keyGroup(view, matcher),
    checkGroup(matcher, catalog.eachCheckInState('any').value),
    sessionGroup(matcher, view.sessions().value),
    pageGroup(matcher, api.identity.domain),
  ]
  return groups
    .filter((group) => group.count > 0)
    .map((group) => group.result())
    .sort((one, other) => bestRank(one) - bestRank(other))
}

function* everyInstance(catalog: CatalogView): Generator<Instance> {
  for (const instances of catalog.everyInstance()) yield* instances
}

const bestRank = ({ results }: SearchGroup) => ranks.indexOf(results[0]?.rank ?? 'other')

/** The one exact match, or the only result. */
export function onlyMatch(groups: readonly SearchGroup[]): SearchResult | undefined {
  const all = groups.flatMap(({ results }) => results)
  const exact = all.filter(({ rank }) => rank === 'exact')
  const [found, ...others] = exact.length > 0 ? exact : all
  return others.length === 0 && groups.every(({ isPartial }) => !isPartial || exact.length > 0) ? found : undefined
}

/** The name that was probably meant. */
export function* nearestNameSteps(api: AgentApi, words: string): Steps<string | undefined> {
  const { view } = api
  const names = [
    ...view.services().value.keys(),
    ...[...view.nodes().value, ...(yield* searchedProjects(api))].map(({ name }) => name),
  ]
  return nearestWord(words.trim().toLowerCase(), names)
}

/** @param services with their tags @param selected by the filter of the page Services, which knows `tag:v1` and `a|b` */
function serviceGroup(
  matcher: NameMatcher,
  services: ReadonlyMap<ServiceName, ReadonlySet<string>>,
  selected: ReadonlySet<ServiceName>,
  api: SelfApi & StateApi,
): ResultCollector {
  const group = new ResultCollector('Services', address('services', { q: matcher.text }))
  const onlyPassing = api.configuration().DNSOnlyPassing === true
  for (const [name, tags] of services) {
    const rank = matcher.rank(name) ?? (selected.has(name) ? 'other' : undefined)
    if (rank === undefined) continue
    group.add(rank, () => {
      const { tone, words } = answers(api.view.instances(name).value, onlyPassing)
      return { address: serviceAddress(name), title: name, detail: [words, ...[...tags].slice(0, 5)].join(', '), tone }
    })
  }
  return group
}

/** Whether DNS answers with these instances. */
function answers(instances: readonly Instance[], onlyPassing: boolean): { tone: Tone; words: string } {
  const { length } = instances
  const answering = instances.filter((instance) => isHealthy(instance, onlyPassing)).length
  if (answering === 0) return { tone: 'bad', words: 'no healthy instances' }
  if (answering === length) return { tone: 'good', words: count(length, 'instance') }
  return { tone: 'warn', words: `${answering} of ${length} instances healthy` }
}

function hostGroup(matcher: NameMatcher, view: CatalogReads): ResultCollector {
  const group = new ResultCollector('Hosts', address('hosts', { q: matcher.text }))
  for (const { name, address } of view.nodes().value) {
    const rank = matcher.rank(name) ?? matcher.rank(address)
    if (rank === undefined) continue
    group.add(rank, () => {
      const { tone, word } = healthOf(view.nodeChecks(name).value.filter(({ serviceId }) => serviceId === ''))
      return {
        address: hostAddress(name),
        title: name,
        detail: tone === 'good' ? address : `${address}, ${healthLabel(word)}`,
        tone,
      }
    })
  }
  return group
}

interface InstanceMatch {
  rank: Rank
  /** A setting that matches. */
  setting?: string
}

/** Undefined also if the service's name matches: the service is found then, and leads to its instances. */
function matchInstance(matcher: NameMatcher, service: Service): InstanceMatch | undefined {
  const { id, name, address, port, meta } = service
  const own = instanceName(id)
  const ofName = own === name ? undefined : matcher.rank(own)
  if (ofName !== 'exact' && matcher.isIn(name)) return undefined
  const rank =
    ofName ??
    matcher.rank(id) ??
    (address === '' ? undefined : (matcher.rank(address) ?? matcher.rank(`${address}:${port}`)))
  if (rank !== undefined) return { rank }
  for (const [key, value] of Object.entries(meta ?? {}))
    if (matcher.isIn(value)) return { rank: 'other', setting: `${key} ${value}` }
  return undefined
}

function instanceResult({ id, name, node, address, port }: Service, { setting }: InstanceMatch) {
  const location = `${name} on ${node}, ${address === '' ? 'port ' : `${address}:`}${port}`
  return {
    address: `${serviceAddress(name)}#instance-${encodeURIComponent(`${node}-${id}`)}`,
    title: instanceName(id),
    detail: setting === undefined ? location : `${location}, ${setting}`,
  }
}

/** Limit of matching keys, of which the best are shown. */
const keysMax = 1_000

function keyGroup(view: StoreView, matcher: NameMatcher): ResultCollector {
  const { text } = matcher
  const group = new ResultCollector('Keys', address('keys', { q: text }))
  const beginning: string[] = []
  // Keys with this prefix are adjacent, so they are found however many keys there are.
  for (const key of view.keysFrom(text)) {
    if (!key.startsWith(text) || beginning.length === resultsMax) break
    beginning.push(key)
  }
  const { keys, next } = findKeys(view, text, { limit: keysMax })
  const found = new Set([...beginning, ...keys])
  for (const key of found)
    group.add(matcher.rank(key) ?? 'other', () => ({ address: keyAddress(key), title: key, detail: '' }))
  group.isPartial = next !== undefined
  return group
}

function checkGroup(matcher: NameMatcher, checks: Iterable<Check>): ResultCollector {
  const group = new ResultCollector('Checks')
  const seen = new Set<string>()
  for (const { id, name, node, serviceName } of checks) {
    if (id === serfHealthId || !(matcher.isIn(name) || matcher.isIn(id)) || matcher.isIn(serviceName)) continue
    const title = name || id
    const owner = serviceName === '' ? node : serviceName
    const key = `${title}\0${serviceName === '' ? '' : 's'}${owner}`
    if (seen.has(key)) continue
    seen.add(key)
    // Many things have a check of the same name, so none is an exact match.
    group.add('other', () => ({
      address: serviceName === '' ? hostAddress(node) : serviceAddress(serviceName),
      title,
      detail: `check on ${owner}`,
    }))
  }
  return group
}

function sessionGroup(matcher: NameMatcher, sessions: readonly Session[]): ResultCollector {
  const group = new ResultCollector('Sessions', address('sessions', { q: matcher.text }))
  for (const { id, name, node } of sessions) {
    const rank = matcher.rank(name) ?? matcher.rank(id)
    if (rank !== undefined)
      group.add(rank, () => ({ address: sessionAddress(id), title: name || id, detail: `on ${node}` }))
  }
  return group
}

/** Pages by their names, and by words for what is on them. */
const pageWords: readonly [path: string, title: string, detail: string][] = [
  ['./', 'Overview', 'problems and what runs where'],
  ['projects', 'Projects', 'compose, stacks, applications, containers'],
  ['services', 'Services', 'names, tags, instances'],
  ['hosts', 'Hosts', 'nodes, agents, members'],
  ['keys', 'Keys', 'settings, key/value store, key-value, kv'],
  ['dns', 'DNS', 'test a query, resolve a name'],
  ['events', 'Events', 'history, log, failures'],
  ['cluster', 'Cluster', 'servers, leader, raft, backup, snapshot, versions, upgrade, datacenters'],
  ['sessions', 'Sessions', 'locks'],
  ['access', 'Access', 'acl, tokens, policies, roles, permissions'],
]

function pageGroup(matcher: NameMatcher, domain: string): ResultCollector {
  const group = new ResultCollector('Pages')
  const { text } = matcher
  const wordRank = (words: string): Rank | undefined => {
    const rank = matcher.rank(words)
    // Part of a word says nothing here.
    return rank === 'part' ? undefined : rank
  }
  if (text.toLowerCase().replace(/\.$/, '').endsWith(`.${domain}`))
    group.add('exact', () => ({ address: address('dns', { name: text }), title: text, detail: 'test this DNS query' }))
  for (const [path, title, detail] of pageWords) {
    const rank = wordRank(title) ?? (text.length > 2 && wordRank(detail) !== undefined ? 'other' : undefined)
    if (rank !== undefined) group.add(rank, () => ({ address: path, title, detail }))
  }
  return group
}
