/** The registered instances that belong neither to a project nor to Rollcall itself. */
import { markOf } from '../../api/container-meta.ts'
import { catalogSpelling, qualifiedName } from '../../api/container-reports.ts'
import { isOwnService } from '../../api/entry-point.ts'
import type { ClusterState, HostState, InstanceState } from '../cluster-state.ts'
import { projectServices } from './project-state.ts'

/** All hosts, each with only these instances. */
export function withOtherInstances({ hosts, projects }: ClusterState): HostState[] {
  const containers = projectServices(projects).flatMap((each) => [...each.containers, ...each.oneOffs])
  const ids = new Set<string | undefined>(containers.map(({ id }) => id))
  const names = new Set(containers.map((each) => catalogSpelling(qualifiedName(each))))
  // The instance of a replaced container stays in the catalog while its host is unreachable.
  const isOther = ({ service }: InstanceState): boolean =>
    !isOwnService(service.name) && !names.has(service.name) && !ids.has(markOf(service, 'container')?.slice(0, 12))
  return hosts.map((host) => ({ ...host, instances: host.instances.filter(isOther) }))
}

export const otherServiceCount = (state: ClusterState): number =>
  new Set(withOtherInstances(state).flatMap(({ instances }) => instances.map(({ service }) => service.name))).size
