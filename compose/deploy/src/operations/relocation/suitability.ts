/** Asks ordinary placement about the containers that a project has now. */
import { composeIdentity } from 'rollcall-core/model/labels'
import { drainObstacleOf } from 'rollcall-core/model/placement/drained-hosts'
import { groupsOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { type DataItem, dataOf } from 'rollcall-core/model/placement/project-data'
import { obstacleOf } from '../../model/placement/assignment.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectModel } from '../projects/project-planner.ts'

interface MoveCheck {
  /** The services that must move together. */
  services: string[]
  /** Without anonymous volumes. */
  data: DataItem[]
  /** Why the target does not suit the services. */
  conflicts: string[]
  /** The labels and constraints that exclude the target, each with its remedy. */
  pins: string[]
}

/** Checks a move of the service's containers on one host. @param absent the containers that no reachable host has */
export async function checkMove(
  deployment: LockedProject,
  model: ProjectModel,
  service: string,
  from: string,
  to: string,
  absent: PlacementInput['previous'] = {},
): Promise<MoveCheck> {
  const current = await currentInput(deployment, model)
  const input = { ...current, previous: { ...absent, ...current.previous } }
  const group = groupsOf(input, 'ignore').find(({ services }) => services.includes(service))
  const { services = [], requirements = [] } = group ?? {}
  const residentsOf = (host: string): string[] =>
    Object.entries(input.previous).flatMap(([name, replicas]) =>
      Object.values(replicas).flatMap((each) => (each === host ? [name] : [])),
    )
  const containers = residentsOf(from).flatMap((name) => (services.includes(name) ? [{ service: name }] : []))
  const unmet = (kind: string) => requirements.filter((each) => each.kind === kind && !each.hosts.includes(to))
  const obstacles = [
    ...unmet('other'),
    obstacleOf(input, to, residentsOf(to), { containers }),
    drainObstacleOf(input, to),
  ]
  return {
    services,
    data: dataOf(model.project, model.directory).filter((item) =>
      item.services.some((name) => services.includes(name)),
    ),
    conflicts: obstacles.flatMap((each) => (each ? `${each.reason}. ${each.remedy}`.trim() : [])),
    pins: unmet('choice').map(({ reason, remedy }) => `${reason}. ${remedy}`),
  }
}

/** Numbers the containers of each service from 1 without gaps, in the order of `inspectProject`. */
export async function currentInput({ planner, state }: LockedProject, model: ProjectModel): Promise<PlacementInput> {
  const containers = state.containers
    .flatMap(({ host, container }) => {
      const identity = composeIdentity(container.Labels)
      return identity?.isOneOff === false ? [{ host, ...identity }] : []
    })
    .sort((a, b) => a.number - b.number)
  const previous = Object.fromEntries(
    [...Map.groupBy(containers, ({ service }) => service)].map(([service, replicas]) => [
      service,
      Object.fromEntries(replicas.map(({ host }, at) => [at + 1, host])),
    ]),
  )
  return { ...(await planner.inputOf(model)), previous, existing: previous }
}
