/** How the projects with failover fill the hosts, and whether a host has room for one more. Sizes are in bytes. Pure. */
import { freeSpaceMin } from 'registry/resources'
import type { HostBinding } from 'rollcall-core/model/placement/host-binding'

export interface ClusterLoad {
  /** The running hosts that are not drained. */
  hosts: HostRoom[]
  /** The projects with `x-rollcall.failover`. */
  projects: ProjectLoad[]
}

/** A host without samples has `Infinity` free, and the sizes 0. */
export interface HostRoom {
  name: string
  memoryTotal: number
  memoryFree: number
  /** Of the disk with Docker's data. */
  diskSize: number
  diskFree: number
}

/** A unit, or all units of a project. */
export interface Workload {
  project: string
  owner: string
  /** '' without a standby. */
  standby: string
  memory: number
  disk: number
}

/** A project counts for the owner and the standby of the unit with its data. */
export interface ProjectLoad extends Workload {
  unsuitableHosts: readonly string[]
  /** `unknown` until a deployment or `protect` has recorded the binding. */
  binding: HostBinding | 'unknown'
}

/** The share of a host's memory that no choice of a host uses up. */
const memoryReserve = 0.1
/** A standby has the mirror and the backups. */
export const standbyCopies = 2

export const hasMemoryFor = ({ memoryFree, memoryTotal }: HostRoom, memory: number): boolean =>
  memoryFree - memory >= memoryReserve * memoryTotal

export const hasDiskFor = ({ diskFree, diskSize }: HostRoom, disk: number): boolean =>
  diskFree - standbyCopies * disk >= freeSpaceMin('nearly-full', diskSize)

export const ownedBy = <T extends Workload>(workloads: readonly T[], host: string): T[] =>
  workloads.filter(({ owner }) => owner === host)

export const standingByOn = <T extends Workload>(workloads: readonly T[], host: string): T[] =>
  workloads.filter(({ standby }) => standby === host)

export const memoryOf = (workloads: readonly Workload[]): number =>
  workloads.reduce((sum, { memory }) => sum + memory, 0)

/** A standby that lacks the memory for what it would take over from one host. */
export interface TakeoverShortage {
  owner: string
  standby: string
  projects: string[]
  memory: number
  memoryFree: number
}

/** Only one host fails at a time, so the workloads of different owners do not add up. */
export function takeoverShortages(hosts: readonly HostRoom[], workloads: readonly Workload[]): TakeoverShortage[] {
  return hosts.flatMap(({ name: standby, memoryFree }) =>
    [...Map.groupBy(standingByOn(workloads, standby), ({ owner }) => owner)].flatMap(([owner, taken]) => {
      const memory = memoryOf(taken)
      const projects = [...new Set(taken.map(({ project }) => project))]
      return memory > memoryFree ? { owner, standby, projects, memory, memoryFree } : []
    }),
  )
}
