/** Decides on which host each container of a project runs. Pure. */

import { followingPortConflicts, nonForwardingHostWarnings } from 'rollcall-core/model/placement/following-ports'
import { groupsOf } from 'rollcall-core/model/placement/groups'
import type { HostFiles, Placement, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { displacementWarnings } from '../sites/traefik-ports.ts'
import { assignHosts } from './assignment.ts'
import { warningsOf } from './warnings.ts'

/** A service stays on an unreachable host if it ran there or has data there; the caller decides whether the command can continue. */
export function placeProject(input: PlacementInput): Placement {
  const placement = placeServices(input)
  const isRefused = ({ service }: HostFiles): boolean =>
    placement.conflicts.some(({ services }) => services.includes(service))
  if (!input.hostFiles?.some(isRefused)) return placement
  // A service that already runs without its files must keep deploying.
  const hostFiles = input.hostFiles.map((each) => (isRefused(each) ? { ...each, mayStay: true } : each))
  return placeServices({ ...input, hostFiles })
}

function placeServices(input: PlacementInput): Placement {
  const groups = groupsOf(input, 'ignore')
  let best = { groups, ...assignHosts(input, groups) }
  if (needsMissingTunnel(input, best.services)) {
    // Either the project avoids the hosts without the private network, or each of its networks stays on one host.
    const [avoiding, tied] = (['avoid', 'tie'] as const).map((policy) => {
      const groups = groupsOf(input, policy)
      return { groups, ...assignHosts(input, groups) }
    }) as [typeof best, typeof best]
    const advantage =
      tied.conflicts.length - avoiding.conflicts.length ||
      tied.moves.length - avoiding.moves.length ||
      (input.hosts[0]?.hasPrivateNetwork ? 1 : -1)
    best = advantage > 0 ? avoiding : tied
  }
  const { services, conflicts, moves } = best
  const portConflicts = followingPortConflicts(input)
  // A port that is taken on every host is also an obstacle to the assignment.
  const isExplained = (name: string): boolean => portConflicts.some((conflict) => conflict.services.includes(name))
  return {
    services,
    conflicts: [...portConflicts, ...conflicts.filter((conflict) => !conflict.services.every(isExplained))],
    warnings: [
      ...moves,
      ...warningsOf(input, best.groups, services),
      ...displacementWarnings(input, best.groups, services),
      ...nonForwardingHostWarnings(input),
    ],
  }
}

/** Whether a new network would have to span a host that has no private network. */
function needsMissingTunnel(input: PlacementInput, services: Placement['services']): boolean {
  return networksOf(input).some((network) => {
    const used = new Set(network.services.flatMap((name) => Object.values(services[name]?.replicas ?? {})))
    return (
      network.isNew &&
      used.size > 1 &&
      input.hosts.some((host) => used.has(host.name) && host.isReachable && !host.hasPrivateNetwork)
    )
  })
}
