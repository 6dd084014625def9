/** The newest events, for the summaries of the cluster. */
import { type ClusterEvent, privateNetworkService } from '../model.ts'
import { eventLog, type LoggedEvent } from '../store/event-log.ts'
import type { StoreView } from '../store/view.ts'

/** Leaves out the private network's changes and warnings, which follow from events of containers and hosts. */
export function recentEvents(view: Pick<StoreView, 'clusterEvents' | 'deployments'>, count: number): LoggedEvent[] {
  const found: LoggedEvent[] = []
  for (const event of eventLog(view)) {
    if (event.service === privateNetworkService && isRoutine(event)) continue
    if (found.push(event) === count) break
  }
  return found
}

const isRoutine = ({ kind, status }: ClusterEvent): boolean =>
  kind === 'service-changed' || (kind === 'check-changed' && (status === 'warning' || status === 'passing'))
