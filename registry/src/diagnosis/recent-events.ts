/** The newest events, for the summaries of the cluster. */
import { type ClusterEvent, privateNetworkService } from '../model.ts'
import type { EventReads } from '../store/view.ts'

/** Leaves out the private network's changes and warnings, which follow from events of containers and hosts. */
export function recentEvents(view: EventReads, count: number): ClusterEvent[] {
  const found: ClusterEvent[] = []
  for (const event of view.clusterEvents().value) {
    if (event.service === privateNetworkService && isRoutine(event)) continue
    if (found.push(event) === count) break
  }
  return found
}

const isRoutine = ({ kind, status }: ClusterEvent): boolean =>
  kind === 'service-changed' || (kind === 'check-changed' && (status === 'warning' || status === 'passing'))
