/** The newest events, for the summaries of the cluster. */
import { type ClusterEvent, privateNetworkService } from '../model.ts'
import type { EventReads } from '../store/view.ts'

/** Leaves out changes of the private network's entries, which follow every start and stop of a container. */
export function recentEvents(view: EventReads, count: number): ClusterEvent[] {
  const found: ClusterEvent[] = []
  for (const event of view.clusterEvents().value) {
    if (event.kind === 'service-changed' && event.service === privateNetworkService) continue
    if (found.push(event) === count) break
  }
  return found
}
