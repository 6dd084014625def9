/** Decides whether a unit can fail over, and to which hosts. Pure. */

import { votersMin } from 'rollcall-core/model/failover/failover-policy'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { union } from 'rollcall-core/model/lists'
import { drainObstacleOf } from 'rollcall-core/model/placement/drained-hosts'
import { groupsOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { localMountsOf } from 'rollcall-core/model/placement/project-data'
import { boundPathOf, declaredVolume } from 'rollcall-core/model/shared-data'
import { obstacleOf } from '../placement/assignment.ts'
import type { UnitDescription } from './unit-description.ts'
import { inherentObstacles, type UnitObstacle } from './unit-obstacles.ts'

export interface StandbyQuestion {
  /** `previous` has the hosts on which the services run, or will run. */
  input: PlacementInput
  unit: UnitDescription
  voters: number
  /** The hosts that can run the recovery process, or that are down. */
  capable: readonly string[]
  /** The hosts of the previous release. */
  outdatedHosts?: readonly string[]
  /** The host that the user has named as the standby. */
  target?: string | undefined
}

export interface StandbyChoice {
  /** In the order of `input.hosts`. Empty if there is an obstacle. */
  hosts: string[]
  obstacles: UnitObstacle[]
  /** Whether the obstacles are part of the services' definitions. */
  isInherent: boolean
  /** Whether the protection begins only when more hosts have joined. */
  awaitsHosts: boolean
}

export function chooseStandbys(question: StandbyQuestion): StandbyChoice {
  const { input, unit, voters, capable } = question
  const { members } = unit
  const groups = groupsOf(input, 'ignore').filter(({ services }) => services.some((name) => members.includes(name)))
  const awaitsHosts = unit.mayAwaitHosts && voters < votersMin
  const choice: StandbyChoice = { hosts: [], obstacles: [], isInherent: false, awaitsHosts }
  const refusal = (reason: string): StandbyChoice => ({
    ...choice,
    obstacles: [{ subject: unitTitle(members), reason }],
  })
  const obstacles = inherentObstacles(question, groups)
  if (obstacles.length > 0) return { ...choice, obstacles, isInherent: true }
  const containers = Object.entries(input.previous).flatMap(([name, replicas]) =>
    Object.values(replicas).map((host) => ({ service: name, host })),
  )
  const own = containers.filter((each) => members.includes(each.service))
  const owner = own[0]?.host
  // Placement has reported a conflict.
  if (owner === undefined) return choice
  if (voters < votersMin && !awaitsHosts)
    return refusal(
      `the cluster has ${voters} voting server${voters === 1 ? '' : 's'}, and a takeover needs ${votersMin}. Add hosts`,
    )
  // The previous release would keep the mirror of such a volume where no takeover finds the mirror.
  const bound = localMountsOf(input.project, input.directory).find(
    ({ service, kind, name }) =>
      members.includes(service) && kind === 'volume' && boundPathOf(declaredVolume(input.project, name)),
  )
  const [outdated] = question.outdatedHosts ?? []
  if (bound && outdated)
    return refusal(
      `the volume ${bound.name} binds a directory, which the release on ${outdated} cannot mirror. Run "docker rollcall host upgrade ${outdated}"`,
    )
  const requirements = groups.flatMap((group) => group.requirements)
  const obstacleOn = (host: string): string | undefined => {
    if (!capable.includes(host)) return `${host} lacks the private network`
    const residents = containers.flatMap((each) => (each.host === host && !own.includes(each) ? each.service : []))
    const unmet = requirements.find(({ kind, hosts }) => kind !== 'data' && kind !== 'files' && !hosts.includes(host))
    return (unmet ?? obstacleOf(input, host, residents, { containers: own }) ?? drainObstacleOf(input, host))?.reason
  }
  if (!capable.includes(owner)) return refusal(`${obstacleOn(owner)}. Run scripts/join.sh --network there`)
  const others = input.hosts.map(({ name }) => name).filter((name) => name !== owner)
  const hosts = others.filter((host) => obstacleOn(host) === undefined)
  const hasFiles = (host: string): boolean =>
    requirements.every(({ kind, hosts }) => kind !== 'files' || hosts.includes(host))
  // Keep a host without the owner's files if the user has named that host, or if no host has the files. `prepareHosts` then names the missing paths.
  if (hasFiles(owner) && hosts.some(hasFiles))
    return { ...choice, hosts: hosts.filter((host) => hasFiles(host) || host === question.target) }
  if (hosts.length > 0 || awaitsHosts) return { ...choice, hosts }
  return refusal(
    `no second host suits it: ${union(others.map(obstacleOn)).join('; ')}. Add, undrain or allow another host`,
  )
}
