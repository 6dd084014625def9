/** Chooses a host for each container among the candidates of its group. Pure. */
import { listOf, union } from 'rollcall-core/model/lists'
import { candidatesOf, causesOf, type Obstacle, previousHostsOf } from 'rollcall-core/model/placement/candidates'
import { anchorOf, drainObstacleOf, isDrained, usesHardware } from 'rollcall-core/model/placement/drained-hosts'
import { type Group, replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { Anchor, Placement, PlacementInput, ReplicaHosts } from 'rollcall-core/model/placement/placement-shapes'
import { clashOf, fixedPortsOf, type PublishedPort } from 'rollcall-core/model/placement/ports'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { isHeldByTraefik, traefikPortRemedy } from '../sites/traefik-ports.ts'

interface Assignment extends Omit<Placement, 'warnings'> {
  /** A warning for each service that leaves a host. */
  moves: string[]
}

/** Containers that go to one host: a whole group with ties, or one replica of a service without ties. */
interface Unit {
  containers: { service: string; number: number }[]
  previous: string[]
}

/** The containers of the project on each host, as the names of their services. */
type Occupancy = Map<string, string[]>

export function assignHosts(input: PlacementInput, groups: readonly Group[]): Assignment {
  const assignment: Assignment = { services: {}, conflicts: [], moves: [] }
  const refuse = ({ services }: Group, obstacles: Obstacle[]) => {
    const reasons = [...new Set(obstacles.map(({ reason }) => reason))].join('; ')
    const remedies = [...new Set(obstacles.map(({ remedy }) => remedy))].filter(Boolean)
    assignment.conflicts.push({
      services,
      message: [`Cannot place ${listOf(services)}: ${reasons}.`, ...remedies].join('\n  - '),
    })
  }
  const ranking = rankingOf(input, groups)
  const pending = groups.flatMap((group) => {
    const candidates = candidatesOf(input, group)
    if ('obstacles' in candidates) return refuse(group, candidates.obstacles) ?? []
    const hosts = ranking.filter((host) => candidates.hosts.includes(host))
    const stays = previousHostsOf(input, group.services).some((host) => hosts.includes(host))
    return [{ group, hosts, freedom: stays ? 0 : hosts.length }]
  })
  let occupancy: Occupancy = new Map()
  // The groups with the least freedom get their ports first.
  for (const { group, hosts } of pending.sort((a, b) => a.freedom - b.freedom)) {
    const attempt = new Map(occupancy)
    const result = placeGroup(input, group, hosts, attempt)
    if (Array.isArray(result)) {
      refuse(group, result)
      continue
    }
    occupancy = attempt
    for (const name of group.services) {
      const replicas = result.replicas[name] ?? {}
      const current = [...new Set(Object.values(replicas))]
      const host = current[0] ?? result.host
      const drained = current.filter((each) => isDrained(input, each))
      const anchor = drained.length > 0 ? (anchorOf(input, group, name) ?? result.anchor) : undefined
      const cause = anchor?.reason ?? reasonOf(input, group, name, current.length > 0 ? current : [host])
      const reason = drained.length > 0 ? `${cause} (drained: ${listOf(drained)})` : cause
      assignment.services[name] = { replicas, host, reason, ...(anchor && { anchor }) }
      const left = previousHostsOf(input, [name]).filter((previous) => !current.includes(previous))
      // Compose leaves an unchanged container where it is.
      const remains = Object.values(input.existing?.[name] ?? {}).some(
        (each) => left.includes(each) && isReachable(input, each),
      )
      const when = remains ? `When Compose recreates ${name}, it` : name
      if (left.length > 0 && current.length > 0)
        assignment.moves.push(`${when} leaves ${listOf(left)} and runs on ${listOf(current)}, because ${reason}.`)
    }
  }
  const order = Object.keys(input.project.services)
  const entries = Object.entries(assignment.services).sort(([a], [b]) => order.indexOf(a) - order.indexOf(b))
  return { ...assignment, services: Object.fromEntries(entries) }
}

/** The hosts in the order in which services prefer them. The first host is where unconstrained services stay together. */
function rankingOf(input: PlacementInput, groups: readonly Group[]): string[] {
  const free = groups.filter(({ requirements }) => requirements.every(({ kind }) => kind !== 'choice'))
  const scores = input.hosts.map(({ name, usedPorts }) => {
    const ranOnlyHere = ({ services }: Group) =>
      services.some((service) => Object.values(input.previous[service] ?? {}).join() === name)
    const fits = ({ services, requirements }: Group) =>
      requirements.every(({ hosts }) => hosts.includes(name)) &&
      services.every((service) => !clashOf(fixedPortsOf(input.project.services[service], service), usedPorts))
    const counts = [
      isDrained(input, name) ? [] : [name],
      free.filter(ranOnlyHere),
      groups.filter(({ services }) => previousHostsOf(input, services).includes(name)),
      free.filter(fits),
    ]
    return { name, score: counts.reduce((score, { length }) => score * (groups.length + 1) + length, 0) }
  })
  const order = union(
    input.roomiestHosts,
    input.hosts.map(({ name }) => name),
  )
  return scores
    .sort((a, b) => b.score - a.score || order.indexOf(a.name) - order.indexOf(b.name))
    .map(({ name }) => name)
}

/** @param occupancy receives the group's containers */
function placeGroup(
  input: PlacementInput,
  group: Group,
  candidates: readonly string[],
  occupancy: Occupancy,
): { replicas: Record<string, ReplicaHosts>; host: string; anchor: Anchor | undefined } | Obstacle[] {
  const replicas: Record<string, ReplicaHosts> = {}
  const obstacleOn = (host: string, unit: Unit) => obstacleOf(input, host, occupancy.get(host) ?? [], unit)
  const put = (host: string, { containers }: Unit) => {
    for (const { service, number } of containers) {
      replicas[service] = { ...replicas[service], [number]: host }
      occupancy.set(host, [...(occupancy.get(host) ?? []), service])
    }
  }
  const homeless: Unit[] = []
  for (const unit of unitsOf(input, group)) {
    const host = candidates.find((host) => unit.previous.includes(host))
    if (host !== undefined && leavesDrainedHost(input, group, unit, host)) {
      homeless.push(unit)
      continue
    }
    const obstacle = host === undefined ? undefined : obstacleOn(host, unit)
    // A service does not move because another service has taken its port: DNS records point to its host.
    if (obstacle && (!obstacle.isOwn || group.services.some((name) => input.anonymousVolumes.includes(name))))
      return [obstacle, ...causesOf(input, group)]
    if (host === undefined || obstacle) homeless.push(unit)
    else put(host, unit)
  }

  const hosts = hostsForNewContainers(input, group, candidates)
  const isChosen = group.requirements.some(({ kind }) => kind === 'choice')
  const hasLocalNetwork = networksOf(input).some(
    ({ services, existing }) =>
      existing?.spansHosts === false && services.some((name) => group.services.includes(name)),
  )
  const load = (host: string) => occupancy.get(host)?.filter((name) => group.services.includes(name)).length ?? 0
  const hasData = (host: string) => Number(group.mounts.some(({ key }) => input.data[key]?.includes(host)))
  // Replicas on another host could not reach the rest of a network that does not span hosts.
  const direction = hasLocalNetwork && !isChosen ? -1 : 1
  const followsData = group.requirements.some(({ kind }) => kind === 'data')
  let anchor: Anchor | undefined
  for (const unit of homeless) {
    const obstacleFor = (host: string) =>
      obstacleOn(host, unit) ?? (followsData ? undefined : drainObstacleOf(input, host))
    const obstacles = (tried: readonly string[]): Obstacle[] => [
      ...tried.flatMap((host) => obstacleFor(host) ?? []),
      ...candidates
        .filter((host) => !isReachable(input, host) && !hosts.includes(host))
        .map((host) => ({ reason: `${host} is unreachable`, remedy: '' })),
      ...group.requirements.filter(({ hosts }) => hosts.length < input.hosts.length),
      ...causesOf(input, group),
    ]
    const [best] = hosts
      .filter((host) => !obstacleFor(host))
      .sort((a, b) => direction * (load(a) - load(b)) || hasData(b) - hasData(a))
    const host = best ?? hosts.find((host) => unit.previous.includes(host) && !obstacleOn(host, unit))
    if (host === undefined) return obstacles(hosts)
    if (best === undefined) {
      const causes = obstacles(hosts.filter((other) => other !== host))
      const joined = (texts: string[], separator: string) => [...new Set(texts)].filter(Boolean).join(separator)
      const reason =
        joined(
          causes.map(({ reason }) => reason),
          '; ',
        ) || 'the cluster has no other host'
      anchor = {
        reason,
        remedy: joined(
          causes.map(({ remedy }) => remedy),
          ' ',
        ),
      }
    }
    put(host, unit)
  }
  const [used] = Object.values(replicas).flatMap((hosts) => Object.values(hosts))
  const previous = previousHostsOf(input, group.services).find((host) => candidates.includes(host))
  return { replicas, host: used ?? previous ?? (hosts[0] as string), anchor }
}

/** Whether containers that are created anew look for another host than their previous host. */
const leavesDrainedHost = (input: PlacementInput, group: Group, { containers }: Unit, host: string): boolean =>
  isDrained(input, host) &&
  !containers.some(({ service, number }) => input.existing?.[service]?.[number] === host) &&
  anchorOf(input, group, group.services[0] as string) === undefined

function unitsOf(input: PlacementInput, { services, ties }: Group): Unit[] {
  const containers = services.flatMap((service) =>
    Array.from({ length: replicaCountOf(input.project.services[service]) }, (_, index) => ({
      service,
      number: input.project.containerNumbers?.[service]?.[index] ?? index + 1,
    })),
  )
  if (ties.length > 0) return [{ containers, previous: previousHostsOf(input, services) }]
  const previous = input.previous[services[0] as string] ?? {}
  // After containers were removed, the remaining numbers can have gaps.
  const renumbered = Object.entries(previous).flatMap(([number, host]) =>
    containers.some((each) => each.number === +number) ? [] : [host],
  )
  return containers.map((container) => {
    const host = previous[container.number] ?? renumbered.shift()
    return { containers: [container], previous: host === undefined ? [] : [host] }
  })
}

function hostsForNewContainers(input: PlacementInput, group: Group, candidates: readonly string[]): readonly string[] {
  if (isBoundToHardware(input, group)) {
    const preferred = [...previousHostsOf(input, group.services), input.hosts[0]?.name]
    const host = preferred.find((host) => host !== undefined && candidates.includes(host))
    if (host !== undefined) return [host]
  }
  const reachable = candidates.filter((host) => isReachable(input, host))
  return reachable.length > 0 ? reachable : candidates
}

/** Whether the group uses devices or the host's network, and the user has not said of which host. */
function isBoundToHardware({ project }: PlacementInput, { services, requirements }: Group): boolean {
  return (
    requirements.every(({ kind }) => kind !== 'choice') && services.some((name) => usesHardware(project.services[name]))
  )
}

/** What prevents a unit from joining the residents of a host. `isOwn` if it is another replica of the same service. */
export function obstacleOf(
  input: PlacementInput,
  host: string,
  residents: readonly string[],
  { containers }: { containers: readonly { service: string }[] },
): (Obstacle & { isOwn: boolean }) | undefined {
  const { project, hosts } = input
  const portsOf = (name: string): PublishedPort[] => fixedPortsOf(project.services[name], name)
  const foreign = hosts.find(({ name }) => name === host)?.usedPorts ?? []
  const present = [...residents]
  for (const { service } of containers) {
    const limit = project.services[service]?.deploy?.placement?.max_replicas_per_node
    if (limit && present.filter((name) => name === service).length >= limit)
      return { reason: `max_replicas_per_node of ${service} is ${limit}`, remedy: 'Use fewer replicas.', isOwn: true }
    const clash = clashOf(portsOf(service), [...foreign, ...present.flatMap(portsOf)])
    if (clash) {
      const port = `port ${clash.port}/${clash.protocol}`
      if (clash.isFollowing)
        return {
          reason: `${clash.container} publishes ${port} on every host`,
          remedy: 'Publish another port.',
          isOwn: false,
        }
      if (isHeldByTraefik(clash))
        return { reason: `Traefik uses ${port} on ${host}`, remedy: traefikPortRemedy(input, service), isOwn: false }
      const isOwn = clash.container === service && !foreign.includes(clash)
      const [reason, remedy] = isOwn
        ? [
            `each replica of ${service} needs ${port} of another host`,
            'Use fewer replicas, or publish a range of ports.',
          ]
        : [
            `${clash.container} publishes ${port} on ${host}`,
            'Publish another port, or choose another host with the label rollcall.host.',
          ]
      return { reason, remedy, isOwn }
    }
    present.push(service)
  }
  return undefined
}

function reasonOf(input: PlacementInput, group: Group, name: string, hosts: readonly string[]): string {
  const narrowing = group.requirements.filter(
    ({ kind, hosts }) => kind !== 'other' || hosts.length < input.hosts.length,
  )
  const requirement = narrowing.sort((a, b) => a.hosts.length - b.hosts.length)[0]
  const tie = causesOf(input, group).find(({ services }) => services.includes(name))
  const because = (reason: string) => (tie ? `${reason}, and ${tie.reason}` : reason)
  const previous = previousHostsOf(input, group.services)
  if (requirement && requirement.hosts.length <= hosts.length) return because(requirement.reason)
  const vacated = previous.find((host) => isDrained(input, host) && !hosts.includes(host))
  if (vacated !== undefined) return `${vacated} is drained`
  if (hosts.length > 1) return 'its replicas are spread over the hosts'
  const preference = input.preferences?.[name]
  if (preference && input.previous[name]?.[1] === hosts[0]) return because(preference)
  if (previous.includes(hosts[0] as string))
    return because(
      previousHostsOf(input, [name]).includes(hosts[0] as string)
        ? 'it ran there before'
        : 'the rest of the project runs there',
    )
  if (requirement) return because(requirement.reason)
  const isRoomiest = input.roomiestHosts?.includes(hosts[0] as string) && input.roomiestHosts.length > 1
  if (isRoomiest) return because('that host has the most room for a new project with failover')
  const [connected] = input.hosts
  if (isBoundToHardware(input, group))
    return because('it uses devices or the network of the host that you connected to')
  const clash = clashOf(fixedPortsOf(input.project.services[name], name), connected?.usedPorts ?? [])
  if (clash) return because(`${clash.container} publishes port ${clash.port} on ${connected?.name}`)
  if (hosts[0] === connected?.name) return because('you connected to that host')
  const others = previousHostsOf(input, Object.keys(input.project.services))
  return because(
    others.includes(hosts[0] as string)
      ? 'the rest of the project runs there'
      : `${connected?.name} is ${connected?.isDrained ? 'drained' : 'unreachable or does not suit the project'}`,
  )
}

const isReachable = ({ hosts }: PlacementInput, name: string): boolean =>
  hosts.some((host) => host.name === name && host.isReachable)
