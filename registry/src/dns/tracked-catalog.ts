/** A view of the store that records which topics were read: an answer made from it is valid until one of them changes. */

import { unconfirmedOutput } from '../api/container-meta.ts'
import type { Check, Instance, NodeName } from '../model.ts'
import type { StoreView, Topic } from '../store/view.ts'

/** The part of a store's view that DNS reads. */
export type CatalogReader = Pick<
  StoreView,
  'index' | 'node' | 'nodes' | 'hasNodeBelow' | 'nodeByAddress' | 'serviceByAddress' | 'instances'
> & {
  /** The hosts whose instances are avoided; absent: none. */
  readonly suspectedHosts?: ReadonlySet<NodeName> | undefined
}

/** Whether the address of an instance may be another container's by now (`agent/local/container-guard.ts`). */
export type UnconfirmedFilter = (instance: Instance) => boolean

/** The instance as it will be once the store has caught up. */
function unconfirmed(instance: Instance): Instance {
  const mark = { status: 'critical', output: unconfirmedOutput } as Check
  return { ...instance, checks: [...instance.checks, mark] }
}

export class TrackedCatalog implements CatalogReader {
  readonly #view: CatalogReader
  readonly #unconfirmed: UnconfirmedFilter | undefined
  readonly topics: Topic[] = []
  /** Not a topic: a change clears the whole cache (`stages/answering-stage.ts`). */
  readonly suspectedHosts: ReadonlySet<NodeName> | undefined

  constructor(view: CatalogReader, unconfirmedFilter?: UnconfirmedFilter, suspectedHosts?: ReadonlySet<NodeName>) {
    this.suspectedHosts = suspectedHosts
    this.#view = view
    this.#unconfirmed = unconfirmedFilter
  }

  /** Not a topic: it moves with every change, and shows only as the serial of SOA records, where an old one does no harm. */
  get index(): number {
    return this.#view.index
  }

  readonly node: CatalogReader['node'] = (node) => {
    this.topics.push({ kind: 'node', node })
    return this.#view.node(node)
  }

  readonly nodes: CatalogReader['nodes'] = () => {
    this.topics.push({ kind: 'nodes' })
    return this.#view.nodes()
  }

  readonly hasNodeBelow: CatalogReader['hasNodeBelow'] = (name) => {
    this.topics.push({ kind: 'nodes' })
    return this.#view.hasNodeBelow(name)
  }

  readonly nodeByAddress: CatalogReader['nodeByAddress'] = (address) => {
    this.topics.push({ kind: 'nodes' })
    return this.#view.nodeByAddress(address)
  }

  readonly serviceByAddress: CatalogReader['serviceByAddress'] = (address) => {
    this.topics.push({ kind: 'services' })
    return this.#view.serviceByAddress(address)
  }

  readonly instances: CatalogReader['instances'] = (service, tags) => {
    this.topics.push({ kind: 'service', service })
    const found = this.#view.instances(service, tags)
    const unconfirmedFilter = this.#unconfirmed
    return unconfirmedFilter
      ? { ...found, value: found.value.map((each) => (unconfirmedFilter(each) ? unconfirmed(each) : each)) }
      : found
  }
}
