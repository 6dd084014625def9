import type { Millis, ServiceName } from '../model.js'
export type Reading = number | null
export declare const usageKinds: readonly ['CPU', 'Memory', 'Disk']
export type UsageKind = (typeof usageKinds)[number]
export type Usage = Record<UsageKind, Reading>
export interface ResourceSample extends Usage {
  Cores: number
  MemoryTotal: number
  Disks: DiskUsage[]
  Containers: ContainerUsage[]
  Volumes: VolumeUsage[]
}
export interface DiskUsage {
  Path: string
  Size: number
  Free: number
}
export interface ContainerUsage extends Usage {
  Name: string
  Project: string
  Service: string
  Running: boolean
  MemoryLimit: Reading
  Volumes: string[]
}
export interface VolumeUsage {
  Name: string
  Size: Reading
}
export type UsageHistory = Record<UsageKind, Reading[]>
export interface HostResources extends ResourceSample {
  History: UsageHistory
  Containers: (ContainerUsage & {
    History: UsageHistory
  })[]
}
export declare const historyMinutes = 60
export declare const sampleLease: Millis
export declare const sampleLimits: {
  containers: number
  volumes: number
  disks: number
  containerVolumes: number
  text: number
}
export declare const guardingService: (of: Pick<ContainerUsage, 'Name' | 'Project' | 'Service'>) => ServiceName
export declare const resourceNotices: {
  readonly disk: 'disk-shortage'
  readonly data: 'data-on-short-disk'
  readonly memory: 'memory-kill'
}
export type DiskShortage = 'full' | 'nearly-full' | 'inodes' | 'filling'
export declare const freeSpaceMin: (shortage: 'full' | 'nearly-full', size: number) => number
export declare const fillingHours = 6
