/** The newest events, for the summaries of the cluster. */
import { type ClusterEvent, privateNetworkService } from '../model.ts'
import type { EventReads } from '../store/view.ts'

/** Leaves out changes of the private network's entries and checks, which follow from events of containers and hosts. */
export function recentEvents(view: EventReads, count: number): ClusterEvent[] {
  const found: ClusterEvent[] = []
  for (const event of view.clusterEvents().value) {
    if (['service-changed', 'check-changed'].includes(event.kind) && event.service === privateNetworkService) continue
    if (found.push(event) === count) break
  }
  return found
}
