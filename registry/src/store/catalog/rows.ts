/**
 * The rows of the catalog, with secondary indexes to find them. It knows nothing of Raft indexes or watchers. Nodes compare by
 * case-folded name. Service and check ids are exact but sort by folded id first. Consul ignores their case altogether; here two
 * ids of one agent that differ only in case do not share a row.
 */
import { canonicalIp } from '../../lib/ip.ts'
import type { Check, CheckId, Node, NodeId, NodeName, Service, ServiceId, ServiceName } from '../../model.ts'
import { caseFolded, separator, sortKey, Table } from '../table.ts'

function key(...parts: string[]): string {
  return sortKey(parts.join(separator))
}

/** The prefix of all keys with these leading parts. */
function keyPrefix(...parts: string[]): string {
  return sortKey(parts.join(separator) + separator)
}

/** The primary tables, which a snapshot contains. */
export interface CatalogTables {
  nodes: Table<Node>
  services: Table<Service>
  checks: Table<Check>
}

export class CatalogRows {
  #nodes: Table<Node>
  /** The services by node, then id. */
  #services: Table<Service>
  /** The checks by node, then id. */
  #checks: Table<Check>
  /** Nodes with an id. */
  #nodesById = new Table<Node>()
  /** The nodes by IP address, then name. */
  #nodesByAddress = new Table<Node>()
  /** Nodes whose names contain dots, by labels from the last to the first. */
  #nodesByLabels = new Table<Node>()
  /** The instances by service name, then node, then id. */
  #instances = new Table<Service>()
  /** Instances with an IP address of their own, by address, then as `#instances`. */
  #instancesByAddress = new Table<Service>()
  /** The checks by node, then service id ('' for the node's own checks, which come first), then check id. */
  #checksByService = new Table<Check>()
  /** Checks that are not passing: usually few. By node, then id. */
  #failing = new Table<Check>()
  /** The number of checks in each state. */
  #checkCounts = new Map<string, number>()

  constructor(tables: CatalogTables = { nodes: new Table(), services: new Table(), checks: new Table() }) {
    this.#nodes = tables.nodes
    this.#services = tables.services
    this.#checks = tables.checks
    for (const node of tables.nodes.rows()) this.#indexNode(node)
    for (const service of tables.services.rows()) this.#indexInstance(service)
    for (const check of tables.checks.rows()) {
      this.#checksByService.set(serviceCheckKey(check), check)
      if (check.status !== 'passing') this.#failing.set(rowKey(check.node, check.id), check)
      this.#countState(check, 1)
    }
  }

  /** The tables as copy-on-write clones. */
  tables(): CatalogTables {
    return { nodes: this.#nodes.clone(), services: this.#services.clone(), checks: this.#checks.clone() }
  }

  /** An independent copy; later changes of either do not affect the other. */
  clone(): CatalogRows {
    const clone = new CatalogRows()
    clone.#copyFrom(this)
    return clone
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const before = this.clone()
    return () => this.#copyFrom(before)
  }

  #copyFrom(other: CatalogRows): void {
    this.#nodes = other.#nodes.clone()
    this.#services = other.#services.clone()
    this.#checks = other.#checks.clone()
    this.#nodesById = other.#nodesById.clone()
    this.#nodesByAddress = other.#nodesByAddress.clone()
    this.#nodesByLabels = other.#nodesByLabels.clone()
    this.#instances = other.#instances.clone()
    this.#instancesByAddress = other.#instancesByAddress.clone()
    this.#checksByService = other.#checksByService.clone()
    this.#failing = other.#failing.clone()
    this.#checkCounts = new Map(other.#checkCounts)
  }

  /** The number of rows; for checks, the number in each state. */
  get sizes(): { nodes: number; instances: number; checks: ReadonlyMap<string, number> } {
    return { nodes: this.#nodes.size, instances: this.#services.size, checks: this.#checkCounts }
  }

  node(name: NodeName): Node | undefined {
    return this.#nodes.get(key(caseFolded(name)))
  }

  nodeById(id: NodeId): Node | undefined {
    return this.#nodesById.get(key(id))
  }

  /** The first node with this address, in the form of `canonicalIp`. */
  nodeByAddress(address: string): Node | undefined {
    return this.#nodesByAddress.firstWithPrefix(keyPrefix(address))
  }

  /** Whether there is a node `x.NAME`. */
  hasNodeBelow(name: NodeName): boolean {
    return this.#nodesByLabels.size > 0 && this.#nodesByLabels.hasPrefix(keyPrefix(...labelsFromLast(name)))
  }

  /** All nodes, in name order. */
  nodes(): Node[] {
    return this.#nodes.withPrefix('')
  }

  putNode(node: Node): void {
    const previous = this.node(node.name)
    if (previous !== undefined) this.#unindexNode(previous)
    this.#nodes.set(key(caseFolded(node.name)), node)
    this.#indexNode(node)
  }

  removeNode(node: Node): void {
    this.#nodes.delete(key(caseFolded(node.name)))
    this.#unindexNode(node)
  }

  service(node: NodeName, id: ServiceId): Service | undefined {
    return this.#services.get(rowKey(node, id))
  }

  /** The services of a node, in id order. */
  servicesOf(node: NodeName): Service[] {
    return this.#services.withPrefix(keyPrefix(caseFolded(node)))
  }

  /** All instances, in node, then id order. */
  services(): Iterable<Service> {
    return this.#services.rows()
  }

  /** The instances of a service, in node, then id order. */
  instancesOf(service: ServiceName): Service[] {
    return this.#instances.withPrefix(keyPrefix(caseFolded(service)))
  }

  hasInstances(service: ServiceName): boolean {
    return this.#instances.hasPrefix(keyPrefix(caseFolded(service)))
  }

  /** The first instance, by service name, with this address of its own, in the form of `canonicalIp`. */
  instanceByAddress(address: string): Service | undefined {
    return this.#instancesByAddress.firstWithPrefix(keyPrefix(address))
  }

  putService(service: Service): void {
    const tableKey = rowKey(service.node, service.id)
    const previous = this.#services.get(tableKey)
    if (previous !== undefined) this.#unindexInstance(previous)
    this.#services.set(tableKey, service)
    this.#indexInstance(service)
  }

  removeService(service: Service): void {
    this.#services.delete(rowKey(service.node, service.id))
    this.#unindexInstance(service)
  }

  check(node: NodeName, id: CheckId): Check | undefined {
    return this.#checks.get(rowKey(node, id))
  }

  /** Checks of the node and of its services, in id order. */
  checksOf(node: NodeName): Check[] {
    return this.#checks.withPrefix(keyPrefix(caseFolded(node)))
  }

  /** Checks of the service, or of the node itself when `service` is ''. In id order. */
  checksOfService(node: NodeName, service: ServiceId): Check[] {
    return this.#checksByService.withPrefix(keyPrefix(caseFolded(node), service))
  }

  /** Checks of the instance's node, then its own, each in id order. */
  checksOfInstance({ node, id }: Service): Check[] {
    const prefix = keyPrefix(caseFolded(node))
    const ofNode = this.#checksByService.withPrefix(prefix + separator)
    // `concat` allocates the exact length; an array that grew by `push` has room for 17.
    return ofNode.concat(this.#checksByService.withPrefix(prefix + keyPrefix(id)))
  }

  /** All checks for `any`. In node, then id order. Iterate over a clone if the rows may change meanwhile. */
  *checksInState(state: string): Generator<Check> {
    const some = state === 'any' || state === 'passing' ? this.#checks : this.#failing
    for (const check of some.rows()) if (state === 'any' || check.status === state) yield check
  }

  putCheck(check: Check): void {
    const tableKey = rowKey(check.node, check.id)
    const previous = this.#checks.get(tableKey)
    if (previous !== undefined) {
      this.#checksByService.delete(serviceCheckKey(previous))
      this.#countState(previous, -1)
    }
    this.#countState(check, 1)
    this.#checks.set(tableKey, check)
    if (check.status !== 'passing') this.#failing.set(tableKey, check)
    else if (previous !== undefined && previous.status !== 'passing') this.#failing.delete(tableKey)
    this.#checksByService.set(serviceCheckKey(check), check)
  }

  removeCheck(check: Check): void {
    this.#countState(check, -1)
    this.#checks.delete(rowKey(check.node, check.id))
    this.#failing.delete(rowKey(check.node, check.id))
    this.#checksByService.delete(serviceCheckKey(check))
  }

  #countState({ status }: Check, more: 1 | -1): void {
    const count = (this.#checkCounts.get(status) ?? 0) + more
    if (count > 0) this.#checkCounts.set(status, count)
    else this.#checkCounts.delete(status)
  }

  #indexNode(node: Node): void {
    if (node.id !== '') this.#nodesById.set(key(node.id), node)
    const address = canonicalIp(node.address)
    if (address !== undefined) this.#nodesByAddress.set(key(address, caseFolded(node.name)), node)
    if (node.name.includes('.')) this.#nodesByLabels.set(key(...labelsFromLast(node.name)), node)
  }

  #unindexNode(node: Node): void {
    if (this.nodeById(node.id) === node) this.#nodesById.delete(key(node.id))
    const address = canonicalIp(node.address)
    if (address !== undefined) this.#nodesByAddress.delete(key(address, caseFolded(node.name)))
    if (node.name.includes('.')) this.#nodesByLabels.delete(key(...labelsFromLast(node.name)))
  }

  #indexInstance(service: Service): void {
    const tableKey = instanceKey(service)
    this.#instances.set(tableKey, service)
    const address = service.address === '' ? undefined : canonicalIp(service.address)
    if (address !== undefined) this.#instancesByAddress.set(keyPrefix(address) + tableKey, service)
  }

  #unindexInstance(service: Service): void {
    const tableKey = instanceKey(service)
    this.#instances.delete(tableKey)
    const address = service.address === '' ? undefined : canonicalIp(service.address)
    if (address !== undefined) this.#instancesByAddress.delete(keyPrefix(address) + tableKey)
  }
}

function labelsFromLast(name: NodeName): string[] {
  return caseFolded(name).split('.').reverse()
}

/** The key of a service or a check in its table. */
export function rowKey(node: NodeName, id: ServiceId | CheckId): string {
  return key(caseFolded(node), caseFolded(id), id)
}

function instanceKey(service: Service): string {
  return key(caseFolded(service.name), caseFolded(service.node), caseFolded(service.id), service.id)
}

function serviceCheckKey(check: Check): string {
  return key(caseFolded(check.node), check.serviceId, caseFolded(check.id), check.id)
}
