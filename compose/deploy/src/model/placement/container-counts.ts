/** Which containers Compose will create for each service. Both functions change the project's model. Pure. */

import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { requirementsOf } from 'rollcall-core/model/placement/requirements'
import { setReplicaCount } from 'rollcall-core/model/requested-project'

/**
 * `deploy.mode: global` means one container on each matching host. Compose ignores the key, so the plugin must tell Compose the count.
 * A drained or unreachable host is included only if it already has a container of the service.
 */
export function countGlobalServices(input: PlacementInput): void {
  const { project, hosts, existing = {} } = input
  for (const [name, service] of Object.entries(project.services)) {
    const { deploy } = service
    if (deploy?.mode !== 'global' || (service.scale ?? deploy.replicas) !== undefined) continue
    const requirements = requirementsOf(input, name, [], 'avoid')
    const matching = hosts.filter(
      (host) =>
        requirements.every((each) => each.hosts.includes(host.name)) &&
        ((host.isReachable && !host.isDrained) || Object.values(existing[name] ?? {}).includes(host.name)),
    )
    // Without any host, the placement explains why.
    setReplicaCount(service, Math.max(1, matching.length))
    deploy.placement = { ...deploy.placement, max_replicas_per_node: 1 }
  }
}

/**
 * Compose does not fill the gap that a lost container leaves, but continues after the highest number. Without this prediction, the gap would
 * take the best host. When Compose scales down, it prefers to remove outdated containers, so the remaining numbers are not known.
 * @param existing the numbers of each service's containers
 */
export function predictContainerNumbers(project: ComposeProject, existing: Record<string, number[]>): void {
  for (const [name, service] of Object.entries(project.services)) {
    const count = replicaCountOf(service)
    const all = [...new Set(existing[name])].sort((one, other) => one - other)
    if (all.length > count && service.deploy?.mode !== 'global') continue
    const numbers = all.slice(0, count)
    while (numbers.length < count) numbers.push((numbers.at(-1) ?? 0) + 1)
    if (numbers.some((number) => number > count))
      project.containerNumbers = { ...project.containerNumbers, [name]: numbers }
  }
}
