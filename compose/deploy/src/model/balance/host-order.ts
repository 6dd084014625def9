/**
 * The order in which a project prefers the hosts as its owner and as its standby. Counts of projects decide before small differences of
 * free memory and disk, so that the order does not change from one sample to the next. Pure.
 */
import {
  type ClusterLoad,
  type HostRoom,
  hasDiskFor,
  hasMemoryFor,
  memoryOf,
  ownedBy,
  standingByOn,
  type Workload,
} from './cluster-load.ts'

type Size = Pick<Workload, 'memory' | 'disk'>

/** A project that has not run yet counts as being of average size. Equal hosts keep their order. */
export function ownerOrder(load: ClusterLoad): string[] {
  const { hosts, projects } = load
  const { memory, disk } = averageSize(load)
  const ordered = sortedBy(hosts, (host) => [
    Number(!hasMemoryFor(host, memory) || !hasDiskFor(host, disk)),
    ownedBy(projects, host.name).length,
    Number(hasFarLessRoom(host, hosts)),
    standingByOn(projects, host.name).length,
  ])
  return ordered.map(({ name }) => name)
}

/** @param load without the project itself */
export function standbyOrder(load: ClusterLoad, owner: string, size: Size = averageSize(load)): string[] {
  const { projects } = load
  const hosts = load.hosts.filter(({ name }) => name !== owner).sort((a, b) => (a.name < b.name ? -1 : 1))
  const ordered = sortedBy(hosts, (host) => [
    Number(!hasRoomAsStandby(load, host, { ...size, owner })),
    standingByOn(projects, host.name).length,
    // The projects of a lost host should not all start on one other host.
    standingByOn(ownedBy(projects, owner), host.name).length,
    ownedBy(projects, host.name).length,
    Number(hasFarLessRoom(host, hosts)),
  ])
  return ordered.map(({ name }) => name)
}

/** @param load without the project itself */
export function hasRoomAsStandby(load: ClusterLoad, host: HostRoom, project: Size & { owner: string }): boolean {
  const others = standingByOn(ownedBy(load.projects, project.owner), host.name)
  return hasMemoryFor(host, memoryOf(others) + project.memory) && hasDiskFor(host, project.disk)
}

function averageSize({ projects }: ClusterLoad): Size {
  const count = Math.max(1, projects.length)
  return { memory: memoryOf(projects) / count, disk: projects.reduce((sum, { disk }) => sum + disk, 0) / count }
}

/** Whether another host has more than twice the free memory or the free disk. Hosts without samples do not count. */
function hasFarLessRoom(host: HostRoom, hosts: readonly HostRoom[]): boolean {
  return (['memoryFree', 'diskFree'] as const).some((kind) =>
    hosts.some((other) => Number.isFinite(other[kind]) && other[kind] > 2 * host[kind]),
  )
}

/** The first number that differs decides, and the lower number comes first. */
export function sortedBy<T>(items: readonly T[], keysOf: (item: T) => number[]): T[] {
  return items
    .map((item) => ({ item, keys: keysOf(item) }))
    .sort((a, b) => a.keys.map((key, at) => key - (b.keys[at] as number)).find((difference) => difference !== 0) ?? 0)
    .map(({ item }) => item)
}
