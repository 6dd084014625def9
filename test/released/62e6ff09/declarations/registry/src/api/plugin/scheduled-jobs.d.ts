import type { Millis } from '../../model.js'
export declare const jobsPrefix = 'rollcall/deploy/jobs/'
export declare const jobHoldsPrefix = 'rollcall/deploy/jobs/.holds/'
export interface JobName {
  project: string
  service: string
}
export interface JobState {
  plan: string
  schedule: string
  timezone: string
  hosts: string[]
  isPaused: boolean
  since: Millis
  usedTimes: [first: Millis, last: Millis][]
  nextAt: Millis
  requestedRun: string
  runs: JobRun[]
  missing?: Record<string, string> | undefined
}
export interface JobRun {
  id: string
  host: string
  scheduledAt: Millis
  startedAt: Millis
  endedAt: Millis
  result: 'running' | 'succeeded' | 'failed' | 'interrupted'
  reason: string
}
export declare const jobKey: ({ project, service }: JobName) => string
export declare function jobNameIn(key: string): JobName | undefined
export declare const jobText: (state: JobState) => string
export declare const isRunId: (id: string) => boolean
export declare function parseJob(text: string): JobState | undefined
export declare const currentRun: ({ runs }: JobState) => JobRun | undefined
export declare const isOverdue: ({ isPaused, nextAt }: JobState, now: Millis) => boolean
