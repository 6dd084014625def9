/** When each instance was registered or last changed its health, as far as the log of events goes back. */
import type { ClusterEventKind, Instance } from '../model.ts'
import { caseFolded } from '../store/table.ts'
import type { EventReads } from '../store/view.ts'

const keyOf = (node: string, instance: string) => `${caseFolded(node)}\0${instance}`

/** Kinds of events that do not change the health of instances. */
const irrelevant: ReadonlySet<ClusterEventKind> = new Set([
  'service-changed',
  'leader-elected',
  'server-added',
  'server-removed',
  'lock-lost',
  'events-skipped',
])

export class LastChanges {
  /** The last change by node and instance; the instance is '' for the node itself. */
  readonly #times = new Map<string, number>()

  constructor(view: EventReads) {
    for (const { kind, node, instance, at } of view.clusterEvents().value) {
      if (irrelevant.has(kind) || node === '') continue
      const key = keyOf(node, instance)
      if (!this.#times.has(key)) this.#times.set(key, at)
    }
  }

  /** When the instance last changed; wall clock. */
  of({ node, service }: Pick<Instance, 'node' | 'service'>): number | undefined {
    if (this.#times.size === 0) return undefined
    const own = this.#times.get(keyOf(node.name, service.id))
    const ofHost = this.#times.get(keyOf(node.name, ''))
    return own === undefined || ofHost === undefined ? (own ?? ofHost) : Math.max(own, ofHost)
  }
}
