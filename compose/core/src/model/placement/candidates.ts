/** The hosts that satisfy all requirements of a group, or the explanation of why there are none. Pure. */

import { listOf } from '../lists.ts'
import { type Group, replicaCountOf, type Tie } from './groups.ts'
import type { PlacementInput } from './placement-shapes.ts'
import type { Requirement } from './requirements.ts'

export type Obstacle = Pick<Requirement, 'reason' | 'remedy'>

type Candidates = { hosts: string[] } | { obstacles: Obstacle[] }

export function candidatesOf(input: PlacementInput, group: Group): Candidates {
  const members = input.hosts.map(({ name }) => name)
  const anonymous = group.services.filter((name) => input.anonymousVolumes.includes(name))
  const requirements = [...group.requirements]
  for (const name of anonymous)
    for (const host of previousHostsOf(input, [name])) {
      const pin = anonymousVolumeOf(name, host)
      if (group.ties.length > 0) requirements.push(pin)
      else if (members.includes(host) && !allowedBy(requirements, members).includes(host))
        return { obstacles: fewestOf([...requirements, pin], members) }
    }

  const data = requirements.filter(({ kind }) => kind === 'data')
  const owners = [...group.mounts.map(({ service }) => service), ...anonymous]
  // The copies of the data between which the user has not chosen.
  let copies = data[0] ? allowedBy(data, data[0].hosts) : []
  const chosen = allowedBy(
    requirements.filter(({ kind }) => kind === 'choice'),
    copies,
  )
  if (chosen.length > 0) copies = chosen
  const used = copies.filter((host) => owners.some((name) => Object.values(input.previous[name] ?? {}).includes(host)))
  if (used.length > 0) copies = used

  const lost = [
    ...previousHostsOf(input, owners),
    ...(copies.length === 1 ? copies : data.flatMap(({ hosts }) => (hosts.length === 1 ? hosts : []))),
  ].filter((host) => !members.includes(host))
  if (lost.length > 0) {
    const command = `docker rollcall abandon ${lost[0]}`
    const reason = `the data is on ${listOf(lost)}, which has left the cluster`
    return { obstacles: [{ reason, remedy: `Join the host again. To start without the data, run "${command}".` }] }
  }

  const hosts = allowedBy(requirements, members)
  const places = owners.flatMap((name): [string, string][] => {
    const [host] = [
      ...previousHostsOf(input, [name]),
      ...group.mounts.flatMap(({ service, key }) => (service === name && input.data[key]) || []),
    ]
    return host ? [[name, host]] : []
  })
  if (
    hosts.length === 0 &&
    group.ties.some(({ isUnit }) => isUnit) &&
    places.some(([, host]) => host !== places[0]?.[1])
  )
    return {
      obstacles: [splitDataObstacle(input.project.name, places, places.find(([name]) => !input.existing?.[name])?.[1])],
    }
  if (hosts.length === 0) return { obstacles: [...fewestOf(requirements, members), ...causesOf(input, group)] }
  if (data.length === 0) return { hosts }
  if (copies.length === 1 && hosts.includes(copies[0] as string)) return { hosts: copies }
  const remedy =
    'Set the label rollcall.host to the host with the right data.' +
    (used.length > 1 ? ' If each host should have separate data, add the label rollcall.data=per-host.' : '')
  return { obstacles: data.filter(({ hosts }) => hosts.length > 1).map(({ reason }) => ({ reason, remedy })) }
}

/** Advises the host that has most of the services. @param target has data without a container, which no command can move */
export function splitDataObstacle(
  project: string,
  places: readonly [service: string, host: string][],
  target?: string,
): Obstacle {
  const byHost = [...Map.groupBy(new Map(places), ([, host]) => host)].sort(
    ([one, a], [other, b]) => Number(other === target) - Number(one === target) || b.length - a.length,
  )
  const hosts = byHost.map(([host]) => host)
  const commands = byHost
    .slice(1)
    .flatMap(([, own]) => own.map(([service]) => `docker rollcall move ${project} ${service} ${hosts[0]}`))
  return {
    reason: `the data of a project fails over as one unit, but is on ${listOf(hosts)}`,
    remedy: `Data does not move with a service. Run "${commands.join(' && ')}".`,
  }
}

/** In the order of the container numbers, without the replicas that the services no longer have. */
export function previousHostsOf({ project, previous }: PlacementInput, services: readonly string[]): string[] {
  return [
    ...new Set(
      services.flatMap((name) =>
        Object.values(previous[name] ?? {}).slice(0, Math.max(1, replicaCountOf(project.services[name]))),
      ),
    ),
  ]
}

/** The ties that explain why a group needs a single host: one for each service that they add, and one for each service's replicas. */
export function causesOf({ project }: PlacementInput, { ties }: Group): Tie[] {
  const joined = new Set<string>()
  return ties.filter(({ services }) => {
    const [first = ''] = services
    const keys = services.length > 1 ? services : replicaCountOf(project.services[first]) > 1 ? [`${first}/`] : []
    return keys.filter((key) => !joined.has(key) && joined.add(key)).length > 0
  })
}

const anonymousVolumeOf = (name: string, host: string): Requirement => ({
  kind: 'data',
  hosts: [host],
  reason: `${name} has an anonymous volume on ${host}`,
  remedy: `To discard the anonymous volume, run "docker rollcall compose rm --stop --volumes ${name}".`,
})

const allowedBy = (requirements: readonly Requirement[], hosts: readonly string[]): string[] =>
  hosts.filter((host) => requirements.every((requirement) => requirement.hosts.includes(host)))

/** Drops each requirement without which there would still be no host. */
function fewestOf(requirements: readonly Requirement[], members: readonly string[]): Requirement[] {
  return requirements.reduceRight<Requirement[]>(
    (needed, requirement) => {
      const others = needed.filter((other) => other !== requirement)
      return allowedBy(others, members).length === 0 ? others : needed
    },
    [...requirements],
  )
}
