/** The registered instances that belong neither to a project nor to Rollcall itself. */
import { markOf } from '../../api/container-meta.ts'
import { catalogSpelling } from '../../api/container-reports.ts'
import { isOwnService } from '../../api/entry-point.ts'
import type { ClusterState, HostState, InstanceState } from '../cluster-state.ts'
import { projectServices } from './project-state.ts'

/** Tests whether an instance belongs to a container of a project. */
export function isProjectInstance({ projects }: ClusterState): (instance: InstanceState) => boolean {
  // The instance of a replaced container stays in the catalog while its host is unreachable.
  const ids = new Set<string | undefined>(projects.flatMap(({ containerIds }) => containerIds))
  const names = new Set(projectServices(projects).map(({ qualifiedName }) => catalogSpelling(qualifiedName)))
  return ({ service }) => names.has(service.name) || ids.has(markOf(service, 'container')?.slice(0, 12))
}

/** All hosts, each with only these instances. */
export function withOtherInstances(state: ClusterState): HostState[] {
  const isDeployed = isProjectInstance(state)
  const isOther = (instance: InstanceState): boolean => !isOwnService(instance.service.name) && !isDeployed(instance)
  return state.hosts.map((host) => ({ ...host, instances: host.instances.filter(isOther) }))
}

export const otherServiceCount = (state: ClusterState): number =>
  new Set(withOtherInstances(state).flatMap(({ instances }) => instances.map(({ service }) => service.name))).size
