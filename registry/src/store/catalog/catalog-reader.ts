/** Answers questions about the catalog, each with its index. Frequent answers are cached until they change. */
import { BoundedCache } from '../../lib/bounded-cache.ts'
import type { Check, Index, Instance, Node, NodeName, Service, ServiceName } from '../../model.ts'
import { byBytes, caseFolded } from '../table.ts'
import type { CatalogView, Indexed, Location, TaggedName } from '../view.ts'
import type { Catalog } from './catalog.ts'
import type { NodeIndexes, ServiceCache, ServiceIndexes } from './change-indexes.ts'

/** Every change creates a new `ServiceIndexes`, so its cache is never stale and is freed with it. */
function cacheOf(indexes: ServiceIndexes): ServiceCache {
  indexes.cache ??= {}
  return indexes.cache
}

/** The fewest instances of a service for which reusing the former ones pays. */
const reusableMin = 64
/** The most former instances kept, over all services. */
const reusableMax = 50_000

/** The instances of a service before its last changes. */
interface FormerInstances {
  instances: readonly Instance[]
  /** The indexes of each instance's node. Every change of a node, its services or its checks creates a new object. */
  nodes: readonly (NodeIndexes | undefined)[]
}

export class CatalogReader implements CatalogView {
  readonly #catalog: Pick<Catalog, 'rows' | 'changeIndexes'>
  #services: { changed: Index; value: Map<ServiceName, string[]> } | undefined
  readonly #former = new BoundedCache<ServiceName, FormerInstances>(reusableMax)

  constructor(catalog: Pick<Catalog, 'rows' | 'changeIndexes'>) {
    this.#catalog = catalog
  }

  /** A reader of the catalog as it is now. Both readers share their caches. */
  snapshot(): CatalogReader {
    const { rows, changeIndexes } = this.#catalog
    return new CatalogReader({ rows: rows.clone(), changeIndexes: changeIndexes.clone() })
  }

  nodes(): Indexed<Node[]> {
    return indexed(this.#catalog.changeIndexes.nodes, this.#catalog.rows.nodes())
  }

  node(name: NodeName): Indexed<{ node: Node; services: Service[]; checks: Check[] } | undefined> {
    const { rows } = this.#catalog
    const node = rows.node(name)
    return indexed(this.nodeIndex(name), node && { node, services: rows.servicesOf(name), checks: rows.checksOf(name) })
  }

  nodeIndex(name: NodeName): Index {
    const { changeIndexes } = this.#catalog
    return changeIndexes.node(name)?.any ?? changeIndexes.nodeExtinction
  }

  services(): Indexed<Map<ServiceName, string[]>> {
    const { changeIndexes } = this.#catalog
    const cached = this.#services
    if (cached?.changed === changeIndexes.services) return indexed(cached.changed, cached.value)
    const value = new Map([...this.#tagsOfAllServices()].flat().sort(([a], [b]) => byBytes(a, b)))
    this.#services = { changed: changeIndexes.services, value }
    return indexed(changeIndexes.services, value)
  }

  taggedNames(): Indexed<Iterable<TaggedName[]>> {
    return indexed(this.#catalog.changeIndexes.services, this.#tagsOfAllServices())
  }

  *#tagsOfAllServices(): Generator<TaggedName[]> {
    const { rows, changeIndexes } = this.#catalog
    // Usually one service of thousands has changed since.
    for (const indexes of changeIndexes.allServices()) {
      const answers = cacheOf(indexes)
      answers.tags ??= tagsByName(rows.instancesOf(indexes.service))
      yield answers.tags
    }
  }

  *everyInstance(): Generator<readonly Instance[]> {
    for (const { service } of this.#catalog.changeIndexes.allServices()) yield this.instances(service, []).value
  }

  instances(service: ServiceName, tags: readonly string[] = []): Indexed<Instance[]> {
    const { changeIndexes } = this.#catalog
    const indexes = changeIndexes.service(service)
    if (indexes === undefined) return indexed(changeIndexes.serviceExtinction, [])
    const answers = cacheOf(indexes)
    // Shared by all callers: copy it before sorting.
    answers.instances ??= Object.freeze(this.#join(indexes.service)) as Instance[]
    return indexed(indexes.any, withTags(answers.instances, tags))
  }

  locations(service: ServiceName, tags: readonly string[] = []): Indexed<Location[]> {
    const { changeIndexes } = this.#catalog
    const { value } = this.instances(service, tags)
    return indexed(changeIndexes.service(service)?.locations ?? changeIndexes.serviceExtinction, value)
  }

  serviceChecks(service: ServiceName): Indexed<Check[]> {
    const { rows, changeIndexes } = this.#catalog
    const value = rows.instancesOf(service).flatMap((each) => rows.checksOfService(each.node, each.id))
    return indexed(changeIndexes.service(service)?.checks ?? changeIndexes.serviceExtinction, value)
  }

  nodeChecks(node: NodeName): Indexed<Check[]> {
    const { rows, changeIndexes } = this.#catalog
    return indexed(changeIndexes.node(node)?.checks ?? changeIndexes.nodeExtinction, rows.checksOf(node))
  }

  checksInState(state: string): Indexed<Check[]> {
    const { index, value } = this.eachCheckInState(state)
    return { index, value: [...value] }
  }

  eachCheckInState(state: string): Indexed<Iterable<Check>> {
    const { rows, changeIndexes } = this.#catalog
    return indexed(changeIndexes.checksInState(state), rows.checksInState(state))
  }

  #join(service: ServiceName): Instance[] {
    const rows = this.#catalog.rows.instancesOf(service)
    return rows.length < reusableMin ? rows.map((each) => this.#instance(each)) : this.#joinMany(service, rows)
  }

  /** Reuses former instances: usually only one has changed, and finding the checks of each takes most of the time. */
  #joinMany(service: ServiceName, rows: readonly Service[]): Instance[] {
    const former = this.#former.get(service)
    const positions = new Map(former?.instances.map((each, position) => [each.service, position]))
    const nodes = rows.map(({ node }) => this.#catalog.changeIndexes.node(node))
    const instances = rows.map((each, at) => {
      const position = positions.get(each)
      const isSame = position !== undefined && nodes[at] !== undefined && nodes[at] === former?.nodes[position]
      return (isSame ? former?.instances[position] : undefined) ?? this.#instance(each)
    })
    this.#former.set(service, { instances, nodes }, instances.length)
    return instances
  }

  #instance(service: Service): Instance {
    const { rows } = this.#catalog
    const node = rows.node(service.node)
    // A service is always removed before its node.
    if (node === undefined) throw new Error(`service ${service.id} is on node ${service.node}, which is not registered`)
    return { node, service, checks: rows.checksOfInstance(service) }
  }
}

/** Each name with the union of its instances' tags. */
function tagsByName(instances: readonly Service[]): TaggedName[] {
  const tags = new Map<ServiceName, Set<string>>()
  for (const service of instances) {
    const known = tags.get(service.name)
    if (known === undefined) tags.set(service.name, new Set(service.tags))
    else for (const tag of service.tags) known.add(tag)
  }
  return [...tags].map(([name, union]) => [name, [...union]])
}

/** The index is at least 1: a client that receives index 0 would repeat its query at once, for ever. */
function indexed<T>(index: Index, value: T): Indexed<T> {
  return { index: Math.max(1, index), value }
}

/** Instances that have all the tags, compared case-insensitively. */
function withTags(instances: Instance[], tags: readonly string[]): Instance[] {
  if (tags.length === 0) return instances
  const wanted = [...new Set(tags.map(caseFolded))]
  return instances.filter(({ service }) => {
    const carried = new Set(service.tags.map(caseFolded))
    return wanted.every((tag) => carried.has(tag))
  })
}
