import type { Millis, ServiceName } from '../model.js'
export interface ContainerReport {
  projects: readonly string[]
  containers: readonly ReportedContainer[]
}
export declare const containerStates: readonly ['created', 'running', 'paused', 'restarting', 'exited']
export declare const containerHealths: readonly ['', 'starting', 'healthy', 'unhealthy']
export declare const containerEnds: readonly [
  '',
  'finished',
  'stopped',
  'interrupted',
  'crashed',
  'killed',
  'out-of-memory',
]
export declare const containerPhases: readonly ['', 'changing', 'stalled', 'looping', 'recovering', 'booting']
export declare const dependencyKinds: readonly ['started', 'healthy', 'completed', 'lookup']
export interface ReportedContainer {
  id: string
  name: string
  project: string
  service: string
  image: string
  state: (typeof containerStates)[number]
  health: (typeof containerHealths)[number]
  end: (typeof containerEnds)[number]
  phase: (typeof containerPhases)[number]
  exitCode: number
  restarts: number
  since: Millis
  isOneOff: boolean
  isJob: boolean
  hasDataPerHost: boolean
  mounts: readonly Mount[]
  ports: readonly string[]
  dependencies: readonly Dependency[]
  urls: readonly string[]
}
export interface Mount {
  type: 'volume' | 'anonymous' | 'bind'
  source: string
  target: string
  isWritable: boolean
}
export interface Dependency {
  service: string
  kind: (typeof dependencyKinds)[number]
}
export declare const dataPerHostLabel: {
  readonly key: 'rollcall.data'
  readonly value: 'per-host'
}
export declare const jobLabel = 'rollcall.job'
export declare const scheduleLabel = 'rollcall.schedule'
export declare const finishedLabel = 'rollcall.finished'
export declare const hasJobLabel: (labels: Record<string, string> | undefined) => boolean
export declare const loopbackPrefix = '127.0.0.1:'
export declare const reportLimits: {
  containers: number
  listItems: number
  text: number
}
export declare const reportLease: Millis
export declare const failedLookupNotice = 'project-lookup'
export declare const qualifiedName: ({
  project,
  service,
}: Pick<ReportedContainer, 'project' | 'service'>) => ServiceName
export declare const catalogSpelling: (name: string) => ServiceName
export declare const isSiteUrl: (url: string) => boolean
