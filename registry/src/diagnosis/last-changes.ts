/** When instances began to be as they are: registered, or with another health, as far as the log of events goes back. */
import type { ClusterEventKind, Instance } from '../model.ts'
import { folded } from '../store/table.ts'
import type { EventReads } from '../store/view.ts'

const keyOf = (node: string, instance: string) => `${folded(node)}\0${instance}`

/** They leave the health of instances as it is. */
const irrelevant: ReadonlySet<ClusterEventKind> = new Set([
  'service-changed',
  'leader-elected',
  'server-added',
  'server-removed',
  'lock-lost',
  'events-skipped',
])

export class LastChanges {
  /** Of instances, and of hosts under ''. */
  readonly #times = new Map<string, number>()

  constructor(view: EventReads) {
    for (const { kind, node, instance, at } of view.clusterEvents().value) {
      if (irrelevant.has(kind) || node === '') continue
      const key = keyOf(node, instance)
      if (!this.#times.has(key)) this.#times.set(key, at)
    }
  }

  /** Wall clock. */
  of({ node, service }: Pick<Instance, 'node' | 'service'>): number | undefined {
    if (this.#times.size === 0) return undefined
    const own = this.#times.get(keyOf(node.name, service.id))
    const ofHost = this.#times.get(keyOf(node.name, ''))
    return own === undefined || ofHost === undefined ? (own ?? ofHost) : Math.max(own, ofHost)
  }
}
