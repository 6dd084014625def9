/** Finds multi-host projects by name or site, and their services by name, container or image. */

import type { AgentApi } from '../../agent/agent-api.ts'
import { clusterStateSteps } from '../../diagnosis/cluster-state.ts'
import { projectAddress } from '../../diagnosis/links.ts'
import { projectShape } from '../../diagnosis/projects/project-shapes.ts'
import type { ProjectState } from '../../diagnosis/projects/project-state.ts'
import { count, shortened } from '../../lib/counts.ts'
import type { Steps } from '../../lib/steps.ts'
import { privateNetworkService } from '../../model.ts'
import { containerAddress, containerRows } from '../pages/projects/container-rows.ts'
import type { NameMatcher } from './name-matcher.ts'
import { ResultCollector } from './search-group.ts'

/** Does not compute the state of a cluster that cannot have projects. */
export function* searchedProjects(api: AgentApi): Steps<readonly ProjectState[]> {
  const { view } = api
  const hasNone = view.containerReports().value.length + view.locations(privateNetworkService).value.length === 0
  return hasNone ? [] : (yield* clusterStateSteps(api)).allProjects
}

/** @param isRegistered whether the catalog has a service of that name, which then remains the exact match */
export function projectGroup(
  matcher: NameMatcher,
  projects: readonly ProjectState[],
  isRegistered: (name: string) => boolean,
): ResultCollector {
  const group = new ResultCollector('Projects')
  const rankOf = (name: string, others: readonly string[]) => {
    const rank = matcher.rank(name) ?? (others.some((each) => matcher.isIn(each)) ? 'other' : undefined)
    return rank === 'exact' && isRegistered(name) ? 'beginning' : rank
  }
  for (const project of projects) {
    const shape = projectShape(project)
    const { Name, URLs, Summary } = shape
    const rank = rankOf(Name, URLs)
    if (rank !== undefined) group.add(rank, () => ({ address: projectAddress(Name), title: Name, detail: Summary }))
    for (const [service, rows] of Map.groupBy(containerRows(project, shape), (row) => row.service)) {
      const { QualifiedName, Containers } = service
      const [first] = rows
      const rank = rankOf(
        QualifiedName,
        Containers.flatMap(({ Name, Image }) => [Name, Image]),
      )
      if (rank === undefined || first === undefined) continue
      const hosts = shortened([...new Set(Containers.map(({ Host }) => Host))])
      const state = rows.length === 1 ? first.shape.Text : `${service.Ready} of ${count(rows.length, 'container')} up`
      group.add(rank, () => ({
        address: containerAddress(first),
        title: QualifiedName,
        detail: `${state}, on ${hosts}`,
      }))
    }
  }
  return group
}
