/** Joins the records of the projects with the hosts' samples. Asks only the registry, and needs no quorum. */
import { dataUnit } from 'registry/ownership'
import type { HostResources } from 'registry/resources'
import type { FailoverAssignment } from 'rollcall-core/model/failover/failover-records'
import { union } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { ClusterLoad, HostRoom, ProjectLoad, Workload } from '../model/balance/cluster-load.ts'
import { markedHosts } from '../store/host-records.ts'
import type { Resources } from './resources.ts'

interface MeasuredLoad extends ClusterLoad {
  /** Includes the services with the label `rollcall.failover`. */
  units: Workload[]
  /** Whether each host runs. */
  isComplete: boolean
  /** The bytes that the largest running container of a service uses, by `PROJECT/SERVICE`, if a host has measured them. */
  serviceMemory: ReadonlyMap<string, number>
}

type Samples = ReadonlyMap<string, HostResources | undefined>

const aliveStatus = 1

export async function readClusterLoad({ hosts, records, registry }: Resources): Promise<MeasuredLoad> {
  const [projectRecords, drained, { value: members }] = await Promise.all([
    records.projects(),
    markedHosts(registry, 'drained', 'stale'),
    inRegistry(() => registry.agent.members()),
  ])
  const running = hosts.all
    .filter((host) => !hosts.failureOf(host))
    .map(({ name }) => name)
    .filter((name) => members.some(({ Name, Status }) => Name === name && Status === aliveStatus))
  // A host without the starter has no samples.
  const sampleOf = async (name: string) =>
    [name, await registry.operator.resources(name).catch(() => undefined)] as const
  const samples: Samples = new Map(await Promise.all(running.map(sampleOf)))
  const units: Workload[] = []
  const projects: ProjectLoad[] = []
  for (const [project, { failovers = {} }] of projectRecords) {
    const assigned = Object.entries(failovers).filter(([, { owner }]) => owner !== '')
    const workloadOf = ([unit, assignment]: [string, FailoverAssignment]): Workload =>
      unitWorkload(samples, project, unit, assignment)
    units.push(...assigned.map(workloadOf))
    const own = assigned.filter(([, { members }]) => members).sort(([a], [b]) => unitRank(a) - unitRank(b))
    const assignments = own.map(([, assignment]) => assignment)
    if (own.length > 0) projects.push(projectLoad(own.map(workloadOf), assignments))
  }
  return {
    hosts: running.filter((name) => !drained.has(name)).map((name) => roomOf(name, samples.get(name))),
    projects,
    units,
    isComplete: running.length === hosts.all.length,
    serviceMemory: serviceMemoryIn(samples),
  }
}

function serviceMemoryIn(samples: Samples): Map<string, number> {
  const largest = new Map<string, number>()
  for (const sample of samples.values())
    for (const { Project, Service, Running, Memory } of sample?.Containers ?? []) {
      const key = `${Project}/${Service}`
      if (Running && Memory) largest.set(key, Math.max(Memory, largest.get(key) ?? 0))
    }
  return largest
}

const unitRank = (unit: string): number => (unit === dataUnit ? 0 : 1)

function roomOf(name: string, sample: HostResources | undefined): HostRoom {
  const [disk] = sample?.Disks ?? []
  const memoryUsed = sample?.Memory ?? undefined
  return {
    name,
    memoryTotal: sample?.MemoryTotal ?? 0,
    memoryFree: sample && memoryUsed !== undefined ? sample.MemoryTotal - memoryUsed : Infinity,
    diskSize: disk?.Size ?? 0,
    diskFree: disk?.Free ?? Infinity,
  }
}

function unitWorkload(samples: Samples, project: string, unit: string, assignment: FailoverAssignment): Workload {
  const { owner, standby, members = [unit] } = assignment
  const { Containers = [], Volumes = [] } = samples.get(owner) ?? {}
  const own = Containers.filter(({ Project, Service }) => Project === project && members.includes(Service))
  const volumes = Volumes.filter(({ Name }) => own.some((container) => container.Volumes.includes(Name)))
  return {
    project,
    owner,
    standby,
    memory: sum(own.map(({ Running, Memory }) => (Running ? Memory : 0))),
    disk: sum(volumes.map(({ Size }) => Size)),
  }
}

/** @param units the unit with the data first */
function projectLoad(units: readonly Workload[], assignments: readonly FailoverAssignment[]): ProjectLoad {
  const bindings = assignments.map(({ binding = 'unknown' }) => binding)
  return {
    ...(units[0] as Workload),
    memory: sum(units.map(({ memory }) => memory)),
    disk: sum(units.map(({ disk }) => disk)),
    unsuitableHosts: union(...assignments.map(({ unsuitableHosts }) => unsuitableHosts)),
    binding: (['unknown', 'paths', 'ports'] as const).find((each) => bindings.includes(each)) ?? 'none',
  }
}

const sum = (readings: readonly (number | null)[]): number =>
  readings.reduce<number>((total, each) => total + (each ?? 0), 0)
