/**
 * The Raft index at which each part of the catalog last changed. It becomes the `X-Consul-Index` of catalog answers.
 *
 * Problem: a client that waits for a change (a blocking query) sends the index of its last answer, and is answered when the
 * data has a higher one. With a single index for the whole catalog, each change of any service would wake every client, and
 * most would receive the same answer again. With thousands of instances that would be most of the load.
 *
 * Idea: one index for each kind of answer. A write sets the indexes of those answers that it can change, and no others.
 *
 * How it works:
 * - `nodes`, `services` and `checks` belong to the lists of all of them, `states` to the lists of passing, warning and
 *   critical checks.
 * - Each service with instances has `ServiceIndexes`: `any` for answers with health, `locations` for answers without it, which
 *   stay the same while checks change, and `checks` for the list of its checks. Each registered node has `NodeIndexes`.
 * - A removed service has no entry of its own, or the table would grow for ever. All services without instances share
 *   `serviceExtinction`, the index at which a service last lost its last instance. It is never below the index that the removed
 *   service had. Nodes have `nodeExtinction`. Consul does the same.
 *
 * What it promises:
 * - An index moves whenever its answer changes, so no client misses a change. It may also move without one, for example when
 *   another service is removed; the client then receives the same answer again.
 * - An index never moves back, except when an operator restores a snapshot.
 * - The method that sets an index also notifies the watchers of that topic, so one cannot happen without the other.
 * - The indexes are part of the replicated state and of snapshots: a client can go on waiting at another server.
 *
 * An index of 0 means "never changed".
 */
import type { Check, Index, Instance, NodeName, ServiceName } from '../../model.ts'
import { caseFolded, sortKey, Table } from '../table.ts'
import type { TaggedName } from '../view.ts'
import { trackedStates, type Watchers } from '../watchers.ts'

/** The indexes of one service name; present while the service has instances. */
export interface ServiceIndexes {
  /** The case-folded service name. */
  service: ServiceName
  /** The last change of anything that an answer with health shows. */
  any: Index
  /** The last change of the instances or their nodes. */
  locations: Index
  /** The last change of the instances' checks, not of their nodes' checks. */
  checks: Index
  /** Created on first use. Not part of the replicated state: each change creates a new `ServiceIndexes` without it. */
  cache?: ServiceCache
}

/**
 * Cached answers about a service, valid until its next change. They are stored here and not in a WeakMap: V8 marks objects that
 * only a WeakMap refers to in a pause, of 30 ms with a hundred thousand instances.
 */
export interface ServiceCache {
  instances?: Instance[]
  /** The tags by name; several entries when names differ only in case. */
  tags?: TaggedName[]
}

/** The indexes of one node; present while it is registered. */
export interface NodeIndexes {
  /** The case-folded node name. */
  node: NodeName
  /** The last change of the node, its services or its checks. */
  any: Index
  checks: Index
}

export interface ChangeIndexesState {
  nodes: Index
  services: Index
  checks: Index
  /** When a service last lost its last instance (Consul's service_last_extinction). */
  serviceExtinction: Index
  nodeExtinction: Index
  /** One index per state in `trackedStates`; any other state shares the index of all checks. */
  states: Index[]
  byService: Table<ServiceIndexes>
  byNode: Table<NodeIndexes>
}

export class ChangeIndexes {
  readonly #watchers: Watchers
  #state: ChangeIndexesState

  constructor(
    watchers: Watchers,
    marks: ChangeIndexesState = {
      nodes: 0,
      services: 0,
      checks: 0,
      serviceExtinction: 0,
      nodeExtinction: 0,
      states: trackedStates.map(() => 0),
      byService: new Table(),
      byNode: new Table(),
    },
  ) {
    this.#watchers = watchers
    this.#state = marks
  }

  /** The state as copy-on-write clones. */
  state(): ChangeIndexesState {
    const { states, byService, byNode, ...rest } = this.#state
    return { ...rest, states: [...states], byService: byService.clone(), byNode: byNode.clone() }
  }

  /** An independent copy; later changes of either do not affect the other. */
  clone(): ChangeIndexes {
    return new ChangeIndexes(this.#watchers, this.state())
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const marks = this.state()
    return () => {
      this.#state = marks
    }
  }

  get nodes(): Index {
    return this.#state.nodes
  }

  get services(): Index {
    return this.#state.services
  }

  /** The number of services with instances. */
  get serviceCount(): number {
    return this.#state.byService.size
  }

  /** Undefined for a service without instances. Each change creates a new object. */
  service(name: ServiceName): ServiceIndexes | undefined {
    return this.#state.byService.get(sortKey(caseFolded(name)))
  }

  /** All services with instances. */
  allServices(): Iterable<ServiceIndexes> {
    return this.#state.byService.rows()
  }

  /** The index of every service without instances. */
  get serviceExtinction(): Index {
    return this.#state.serviceExtinction
  }

  /** Undefined for a node that is not registered. */
  node(name: NodeName): NodeIndexes | undefined {
    return this.#state.byNode.get(sortKey(caseFolded(name)))
  }

  /** The index of every node that is not registered. */
  get nodeExtinction(): Index {
    return this.#state.nodeExtinction
  }

  checksInState(state: string): Index {
    return this.#state.states[trackedStates.indexOf(state)] ?? this.#state.checks
  }

  /** The node's row was created or changed. */
  nodeChanged(index: Index, node: NodeName): void {
    this.#state.nodes = index
    this.#watchers.changed({ kind: 'nodes' })
    this.#markNode(index, node, { checks: false })
  }

  /** The node was removed, after its services and checks. */
  nodeRemoved(index: Index, node: NodeName): void {
    this.#state.nodes = index
    this.#state.nodeExtinction = index
    this.#state.byNode.delete(sortKey(caseFolded(node)))
    this.#watchers.changed({ kind: 'nodes' })
    this.#watchers.changed({ kind: 'node', node })
  }

  /** An instance was created, changed or removed, and the service still has instances. */
  serviceChanged(index: Index, node: NodeName, service: ServiceName): void {
    this.#state.services = index
    this.#watchers.changed({ kind: 'services' })
    this.#markNode(index, node, { checks: false })
    this.locationChanged(index, service)
  }

  /** The last instance of the service was removed. */
  serviceRemoved(index: Index, node: NodeName, service: ServiceName): void {
    this.#state.services = index
    this.#state.serviceExtinction = index
    this.#watchers.changed({ kind: 'services' })
    this.#markNode(index, node, { checks: false })
    this.#state.byService.delete(sortKey(caseFolded(service)))
    this.#watchers.changed({ kind: 'service', service })
    this.#watchers.changed({ kind: 'locations', service })
  }

  /** The row of an instance changed, or the row of its node. */
  locationChanged(index: Index, service: ServiceName): void {
    this.#markService(index, service, { locations: true, checks: false })
    this.#watchers.changed({ kind: 'locations', service })
  }

  /** A check was created (no `before`), changed, or removed (no `after`). */
  checkChanged(index: Index, before: Check | undefined, after: Check | undefined): void {
    this.#state.checks = index
    this.#watchers.changed({ kind: 'checks' })
    for (const [position, state] of trackedStates.entries()) {
      if (before?.status !== state && after?.status !== state) continue
      this.#state.states[position] = index
      this.#watchers.changed({ kind: 'checks', state })
    }
    const node = (after ?? before)?.node
    if (node !== undefined) this.#markNode(index, node, { checks: true })
  }

  /** A check of an instance (`ofInstance`) or of its node changed. */
  healthChanged(index: Index, service: ServiceName, { ofInstance }: { ofInstance: boolean }): void {
    this.#markService(index, service, { locations: false, checks: ofInstance })
  }

  #markService(index: Index, service: ServiceName, what: { locations: boolean; checks: boolean }): void {
    const name = caseFolded(service)
    const before = this.#state.byService.get(sortKey(name))
    this.#state.byService.set(sortKey(name), {
      service: name,
      any: index,
      locations: what.locations ? index : (before?.locations ?? index),
      checks: what.checks ? index : (before?.checks ?? index),
    })
    this.#watchers.changed({ kind: 'service', service })
  }

  #markNode(index: Index, node: NodeName, what: { checks: boolean }): void {
    const name = caseFolded(node)
    const before = this.#state.byNode.get(sortKey(name))
    this.#state.byNode.set(sortKey(name), {
      node: name,
      any: index,
      checks: what.checks ? index : (before?.checks ?? index),
    })
    this.#watchers.changed({ kind: 'node', node })
  }
}
