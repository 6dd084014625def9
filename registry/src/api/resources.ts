/**
 * The CPU, memory and disk use of a host and its containers. The starter sends samples to its agent, which keeps them in memory and
 * gives them to other agents on request. Field names are sent between releases: never rename them. Sizes are in bytes.
 */
import type { Millis, ServiceName } from '../model.ts'
import { qualifiedName } from './container-reports.ts'

/** Null if the value has not been measured. */
export type Reading = number | null

export const usageKinds = ['CPU', 'Memory', 'Disk'] as const
export type UsageKind = (typeof usageKinds)[number]

/** `CPU` is a number of cores. A host's `Disk` is the used space of the disk with Docker's data. */
export type Usage = Record<UsageKind, Reading>

export interface ResourceSample extends Usage {
  Cores: number
  MemoryTotal: number
  /** The disk with Docker's data comes first. */
  Disks: DiskUsage[]
  Containers: ContainerUsage[]
  Volumes: VolumeUsage[]
}

export interface DiskUsage {
  /** The mount point. */
  Path: string
  Size: number
  /** Without the blocks that are reserved for root. */
  Free: number
}

/** `Disk` is the sum of the writable layer, the logs and `Volumes`. */
export interface ContainerUsage extends Usage {
  Name: string
  /** '' outside Compose, like `Service`. */
  Project: string
  Service: string
  Running: boolean
  MemoryLimit: Reading
  /** The names of the writable volumes and data directories. */
  Volumes: string[]
}

export interface VolumeUsage {
  /** The name of a volume, or the path of a data directory. */
  Name: string
  Size: Reading
}

/** The highest reading of each minute. The current minute comes last. */
export type UsageHistory = Record<UsageKind, Reading[]>

export interface HostResources extends ResourceSample {
  History: UsageHistory
  Containers: (ContainerUsage & { History: UsageHistory })[]
}

export const historyMinutes = 60
/** A sample counts for this time. */
export const sampleLease: Millis = 60_000
export const sampleLimits = { containers: 500, volumes: 500, disks: 32, containerVolumes: 64, text: 4_096 }

/** The service that a token must be able to read to see the container. */
export const guardingService = (of: Pick<ContainerUsage, 'Name' | 'Project' | 'Service'>): ServiceName =>
  of.Project === '' ? of.Name : qualifiedName({ project: of.Project, service: of.Service })

export const resourceNotices = {
  /** The subject is a mount point. Facts: `shortage`, and `size` with three significant digits. */
  disk: 'disk-shortage',
  /** The notice's service has data on a disk with a shortage. Facts: `disk` and `project`. */
  data: 'data-on-short-disk',
  /** The subject is a container. Facts: `project`, `at` in milliseconds, and `limit` if the container has a memory limit. */
  memory: 'memory-kill',
} as const

export type DiskShortage = 'full' | 'nearly-full' | 'inodes' | 'filling'

/** The free bytes below which a disk has the shortage. On a small disk, the free share counts rather than the bytes. */
export const freeSpaceMin = (shortage: 'full' | 'nearly-full', size: number): number =>
  shortage === 'full' ? Math.min(size / 50, 0.25e9) : Math.min(size / 10, 5e9)

/** A disk is `filling` if its growth would fill it within this number of hours. */
export const fillingHours = 6
