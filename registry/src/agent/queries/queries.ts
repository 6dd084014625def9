/**
 * Executes prepared queries: finds the query by name, its instances in this node's store, and, if there are none, in other
 * datacenters. Only the last takes time. Another datacenter that is asked never forwards the query, so it cannot travel in
 * circles. The rules are those of Consul 1.8.
 */

import { Refused } from '../../errors.ts'
import type { Clock, Log } from '../../io/io.ts'
import type { Random } from '../../io/random.ts'
import type {
  Instance,
  Millis,
  NodeName,
  PreparedQuery,
  PreparedQueryDefinition,
  PreparedQueryService,
} from '../../model.ts'
import { isTemplate, parseQueryId } from '../../store/prepared-queries.ts'
import type { CatalogReads, StoreView } from '../../store/view.ts'
import type { DatacentersApi, QueriesApi, QueryParameters, QueryResult, QueryRights } from '../agent-api.ts'
import { QueryTemplate } from './query-template.ts'
import { sortByRoundTrip } from './sort-by-round-trip.ts'

interface QueriesOptions {
  view(): StoreView
  io: { random: Random; clock: Clock; log: Log }
  datacenter: string
  datacenters: Pick<DatacentersApi, 'names' | 'executeQuery'>
  /** The client's rights; absent: everything may be found. */
  rights?: QueryRights
}

/** The most instances to send to another datacenter. */
const sentInstancesMax = 2000

export class Queries implements QueriesApi {
  readonly #options: QueriesOptions
  /** A cache of parsed templates. Rows are never modified, only replaced. */
  readonly #templates = new WeakMap<PreparedQuery, QueryTemplate<PreparedQuery>>()

  constructor(options: QueriesOptions) {
    this.#options = options
  }

  resolve(name: string): PreparedQuery | undefined {
    const view = this.#options.view()
    if (name === '') throw new Refused('Missing Query ID')
    const id = parseQueryId(name)
    const byId = id === undefined ? undefined : view.query(id).value
    if (byId !== undefined) {
      if (!isTemplate(byId)) return byId
      throw new Refused('prepared query templates can only be resolved up by name, not by ID')
    }
    const query = view.resolveQuery(name)
    if (query === undefined || !isTemplate(query)) return query
    let template = this.#templates.get(query)
    if (template === undefined) {
      template = new QueryTemplate(query)
      this.#templates.set(query, template)
    }
    return template.render(name)
  }

  restrictedTo(rights: QueryRights): Queries {
    return new Queries({ ...this.#options, rights })
  }

  executeLocally(query: PreparedQuery, parameters: QueryParameters): QueryResult {
    const { service, dns } = query
    const view = this.#options.view()
    const near = parameters.near || service.near
    const chosen = this.#options.io.random.shuffle(this.#allowed(query, instancesOf(view, service, parameters.connect)))
    const self = referenceNode(view, near, parameters)
    const sorted = self === '' ? chosen : nodeFirst(self, sortByRoundTrip(view, self, chosen, nodeOf))
    return {
      service: service.service,
      instances: limited(sorted, parameters.limit),
      ttl: dns.ttl,
      datacenter: this.#options.datacenter,
      failovers: 0,
      ordered: near !== '',
    }
  }

  hasFailover({ service: { failover } }: PreparedQuery): boolean {
    return failover.nearest > 0 || (failover.datacenters ?? []).length > 0
  }

  async failOver(
    query: PreparedQuery,
    parameters: QueryParameters,
    local: QueryResult,
    timeout: Millis,
  ): Promise<QueryResult> {
    const { clock, log } = this.#options.io
    const deadline = clock.now() + timeout
    const { service } = query
    const { tokenKey } = this.#options.rights?.(query) ?? {}
    const asked = { service, limit: parameters.limit, connect: parameters.connect }
    const forwarded = tokenKey === undefined ? asked : { ...asked, tokenKey }
    const result = { ...local }
    const candidates = await this.#candidates(service)
    for (const [position, datacenter] of candidates.entries()) {
      const left = deadline - clock.now()
      if (left <= 0) break
      result.failovers++
      try {
        // Leaves time for the next datacenter if this one does not answer.
        const isLast = position === candidates.length - 1
        const found = await this.#options.datacenters.executeQuery(datacenter, forwarded, isLast ? left : left / 2)
        if (found === undefined) continue
        result.instances = found.instances
        result.datacenter = found.datacenter
        if (result.instances.length > 0) break
      } catch (error) {
        const fields = { datacenter, service: service.service, error: (error as Error).message }
        log('warn', 'prepared_query', 'Failed querying for service in datacenter', fields)
      }
    }
    return result
  }

  #allowed(query: Pick<PreparedQuery, 'token' | 'tokenHash'>, instances: Instance[]): Instance[] {
    const rights = this.#options.rights?.(query)
    return rights === undefined ? instances : instances.filter((instance) => rights.mayFind(instance))
  }

  async execute(name: string, parameters: QueryParameters, timeout: Millis): Promise<QueryResult | undefined> {
    const query = this.resolve(name)
    if (query === undefined) return undefined
    const local = this.executeLocally(query, parameters)
    if (local.instances.length > 0 || !this.hasFailover(query)) return local
    return this.failOver(query, parameters, local, timeout)
  }

  /** Serves the failover of another datacenter's query: returns the instances of this one, in random order. */
  executeForFailover(service: PreparedQueryService, limit: number, connect: boolean): QueryResult {
    const { io, view, datacenter } = this.#options
    const chosen = io.random.shuffle(this.#allowed({ token: '' }, instancesOf(view(), service, connect)))
    const most = limit > 0 ? Math.min(limit, sentInstancesMax) : sentInstancesMax
    return {
      service: service.service,
      instances: limited(chosen, most),
      ttl: '',
      datacenter,
      failovers: 0,
      ordered: false,
    }
  }

  /** The nearest datacenters, then those that the query names, if they exist. None if no server of this datacenter answers. */
  async #candidates({ failover }: PreparedQueryService): Promise<string[]> {
    const { datacenters, datacenter, io } = this.#options
    const known = await datacenters.names().catch((error: Error) => {
      io.log('warn', 'prepared_query', 'could not list the other datacenters', { error: error.message })
      return []
    })
    const others = known.filter((name) => name !== datacenter)
    const nearest = others.slice(0, Math.max(0, failover.nearest))
    const named = (failover.datacenters ?? []).filter((name) => others.includes(name) && !nearest.includes(name))
    return [...nearest, ...named]
  }
}

/** Parses the templates of a query. Name and session are checked when it is written to the state. @throws Refused */
export function validateTemplate(query: PreparedQueryDefinition): void {
  if (!isTemplate(query)) return
  try {
    new QueryTemplate(query)
  } catch (error) {
    if (!(error instanceof Refused)) throw error
    throw new Refused(`failed compiling template: ${error.message}`, { cause: error })
  }
}

const nodeOf = ({ node }: Instance): NodeName => node.name

/** Healthy instances that match the query, in the catalog's order. */
function instancesOf(view: CatalogReads, wanted: PreparedQueryService, connect: boolean): Instance[] {
  if (connect || wanted.connect) return []
  const tags = [...new Set(wanted.tags?.map((tag) => tag.toLowerCase()))]
  const required = tags.filter((tag) => !tag.startsWith('!'))
  const excluded = new Set(tags.filter((tag) => tag.startsWith('!')).map((tag) => tag.slice(1)))
  const [nodeMeta, serviceMeta] = [Object.entries(wanted.nodeMeta ?? {}), Object.entries(wanted.serviceMeta ?? {})]
  const ignored = new Set(wanted.ignoreCheckIds)
  return view.instances(wanted.service).value.filter(({ node, service, checks }) => {
    for (const { id, status } of checks) {
      if (ignored.has(id)) continue
      if (status === 'critical' || (wanted.onlyPassing && status !== 'passing')) return false
    }
    if (!has(node.meta, nodeMeta) || !has(service.meta, serviceMeta)) return false
    if (tags.length === 0) return true
    const own = new Set(service.tags.map((tag) => tag.toLowerCase()))
    return required.every((tag) => own.has(tag)) && ![...own].some((tag) => excluded.has(tag))
  })
}

function has(meta: Readonly<Record<string, string>> | null, wanted: readonly [string, string][]): boolean {
  return wanted.every(([key, value]) => meta !== null && Object.hasOwn(meta, key) && meta[key] === value)
}

/** The node from which distances are measured; '' for none. */
function referenceNode(view: CatalogReads, near: string, { agent, ip }: QueryParameters): NodeName {
  if (near === '_agent') return agent
  if (near !== '_ip') return near
  return ip === '' ? '' : (view.nodes().value.find(({ address }) => address === ip)?.name ?? '')
}

/** Puts an instance on the node itself first, even if no distances are known. */
function nodeFirst(self: NodeName, instances: Instance[]): Instance[] {
  const own = instances.findIndex(({ node }) => node.name === self)
  if (own <= 0) return instances
  const [first] = instances.splice(own, 1)
  return [first as Instance, ...instances]
}

function limited(instances: Instance[], limit: number): Instance[] {
  return limit > 0 ? instances.slice(0, limit) : instances
}
