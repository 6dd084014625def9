/** The event log as people and the API read it: the store's events, and the deployments, moves and drains that have ended. */
import { qualifiedName } from '../api/container-reports.ts'
import { deploymentDetails } from '../api/deployment-text.ts'
import { type DeploymentShape, hostsOfChange } from '../api/deployments.ts'
import type { ClusterEvent, Index } from '../model.ts'
import { type DeploymentRow, deploymentTopics } from './deployments.ts'
import { caseFolded } from './table.ts'
import type { StoreView, Topic } from './view.ts'

export interface LoggedEvent extends ClusterEvent {
  /** Such an event has a fractional `id`, between the ids of its neighbours. */
  deployment?: DeploymentShape
}

export const eventLogTopics: readonly Topic[] = [{ kind: 'clusterEvents' }, ...deploymentTopics]

/** Newest first, in the order of their indexes. */
export function eventLog(view: Pick<StoreView, 'clusterEvents' | 'deployments'>): Iterable<LoggedEvent> {
  const events = view.clusterEvents().value
  const rows = view.deployments().filter(({ deployment }) => deployment.Result !== 'running')
  return {
    *[Symbol.iterator]() {
      let next = 0
      const isNext = (index: Index): boolean => next < rows.length && (rows[next] as DeploymentRow).index >= index
      function* deploymentsAfter({ index, id }: Pick<ClusterEvent, 'index' | 'id'>): Generator<LoggedEvent> {
        const first = next
        while (isNext(index)) next++
        for (let at = first; at < next; at++) yield eventOf(rows[at] as DeploymentRow, id + 1 - 1 / (next - at + 1))
      }
      for (const event of events) {
        if (isNext(event.index)) yield* deploymentsAfter(event)
        yield event
      }
      yield* deploymentsAfter({ index: 0, id: 0 })
    },
  }
}

/** The API has only whole numbers. */
export const publicId = ({ id, deployment }: LoggedEvent): number => (deployment === undefined ? id : 0)

/** Whether the event concerns the service and the host. Both are case-folded, and '' matches all. */
export function concerns(event: LoggedEvent, service: string, host: string): boolean {
  const matches = (wanted: string, names: string[]) =>
    wanted === '' || names.some((each) => caseFolded(each) === wanted)
  if (matches(service, [event.service]) && matches(host, [event.node])) return true
  const { Project: project = '', Changes = [] } = event.deployment ?? {}
  return Changes.some(
    (change) =>
      matches(service, [qualifiedName({ project, service: change.Service })]) && matches(host, hostsOfChange(change)),
  )
}

function eventOf({ index, at, deployment }: DeploymentRow, id: number): LoggedEvent {
  const details = deploymentDetails(deployment, 20).join('; ')
  return {
    id,
    index,
    at,
    since: at,
    count: 1,
    kind: `project-${deployment.Action}`,
    status: deployment.Result,
    node: '',
    service: '',
    instance: '',
    check: '',
    checkName: '',
    key: '',
    by: '',
    acl: '',
    aclName: '',
    cause: details.length > 200 ? `${details.slice(0, 199).toWellFormed()}…` : details,
    project: deployment.Project,
    deployment,
  }
}
