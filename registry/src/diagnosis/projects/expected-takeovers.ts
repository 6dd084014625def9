/** The services that would fail over after the loss of some hosts. */
import { recoveryService } from '../../api/backup-reports.ts'
import { markOf } from '../../api/container-meta.ts'
import { catalogSpelling } from '../../api/container-reports.ts'
import type { NodeName, ServiceName } from '../../model.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { isPassingOn } from '../sites.ts'
import { type ProjectService, projectServices } from './project-state.ts'

export interface ExpectedTakeover {
  service: ProjectService
  /** Its names in the catalog. */
  names: ServiceName[]
  owner: HostState
  standby: NodeName
}

/** Call only if a quorum would remain. */
export function takeoversWithout({ hosts, projects }: ClusterState, gone: readonly HostState[]): ExpectedTakeover[] {
  return projectServices(projects).flatMap((service) => {
    const { owner, standby = '', isArmed, reason } = service.ownership ?? {}
    const lost = gone.find(({ node }) => node.name === owner)
    const remains = hosts.some((host) => host.node.name === standby && !host.isSilent && !gone.includes(host))
    // An armed standby has a reason only if it refuses to take over.
    if (!isArmed || reason || lost === undefined || !remains) return []
    const registered = lost.instances.filter((each) =>
      service.containers.some(({ id }) => id === markOf(each.service, 'container')?.slice(0, 12)),
    )
    const { qualifiedName } = service
    return {
      service,
      owner: lost,
      standby,
      names: [qualifiedName, catalogSpelling(qualifiedName), ...registered.map((each) => each.service.name)],
    }
  })
}

/** The host that is about to start the service of an unreachable host, without any command. */
export function successorOf(service: ProjectService, lost: HostState, state: ClusterState): NodeName | undefined {
  const { owner, isStarting, reason } = service.ownership ?? {}
  if (owner === undefined || !state.hasLeader || reason) return undefined
  const name = isStarting
    ? owner
    : takeoversWithout(state, [lost]).find((each) => each.service.ownership === service.ownership)?.standby
  return state.hosts.find((host) => host.node.name === name && !host.isSilent && isPassingOn(host, recoveryService))
    ?.node.name
}

/** Whether a standby is about to start any service of an unreachable host. */
export const isTakenOver = (lost: HostState, state: ClusterState): boolean =>
  projectServices(state.projects).some(
    (each) => sourceHost(each) === lost.node.name && successorOf(each, lost, state) !== undefined,
  )

/** The host that the service leaves in its running or next takeover. The roles are swapped before the start. */
export const sourceHost = ({ ownership }: ProjectService): NodeName | undefined =>
  ownership?.isStarting ? ownership.standby : ownership?.owner
