/**
 * The state of a scheduled job. `docker rollcall` and the job's hosts change the key only with check-and-set, and agents only read the key.
 * Field names are stored; never rename them. Pure.
 */
import { parseJsonText } from '../../formats/json-text.ts'
import type { Millis } from '../../model.ts'

export const jobsPrefix = 'rollcall/deploy/jobs/'
/** While a key `HOST/ID` exists here, no run begins on that host. No project has such a name. */
export const jobHoldsPrefix = `${jobsPrefix}.holds/`
const jobFormat = 1

export interface JobName {
  project: string
  service: string
}

export interface JobState {
  /** Names the files that the plugin has given the hosts. A host with another plan starts no run. */
  plan: string
  /** Like `timezone`, only for display. The hosts follow their plans. */
  schedule: string
  timezone: string
  /** The hosts that have the plan, the usual host first. */
  hosts: string[]
  /** Whether a user has stopped the service. */
  isPaused: boolean
  /** When the schedule began or was resumed. No earlier time is due. */
  since: Millis
  /** Sorted ranges that include each scheduled time that has been started. */
  usedTimes: [first: Millis, last: Millis][]
  nextAt: Millis
  /** The ID of the run that a user is waiting for, or ''. */
  requestedRun: string
  /** Newest first. */
  runs: JobRun[]
  /** By host: what a run would lack there, such as "the volume shop_rows". */
  missing?: Record<string, string> | undefined
}

export interface JobRun {
  id: string
  host: string
  /** 0 for a run that a user has requested. */
  scheduledAt: Millis
  startedAt: Millis
  /** 0 if unknown. */
  endedAt: Millis
  result: 'running' | 'succeeded' | 'failed' | 'interrupted'
  /** Why the run has not succeeded, such as "exit status 1". */
  reason: string
}

export const jobKey = ({ project, service }: JobName): string => `${jobsPrefix}${project}/${service}`

export function jobNameIn(key: string): JobName | undefined {
  const [, project, service] = /^([a-z0-9][\w-]{0,199})\/([\w.-]{1,200})$/.exec(key.slice(jobsPrefix.length)) ?? []
  return project && service ? { project, service } : undefined
}

export const jobText = (state: JobState): string => JSON.stringify({ format: jobFormat, ...state })

/** IDs become names of files and containers. */
export const isRunId = (id: string): boolean => typeof id === 'string' && /^[0-9a-f]{12}$/.test(id)

/** Undefined if the value is damaged or has a newer format. */
export function parseJob(text: string): JobState | undefined {
  try {
    const { format, ...state } = parseJsonText(text) as JobState & { format: unknown }
    const { plan, schedule, timezone, hosts, since, usedTimes, nextAt, requestedRun, runs } = state
    const texts = [plan, schedule, timezone, ...hosts.values(), ...runs.flatMap(({ host, reason }) => [host, reason])]
    texts.push(...Object.values(state.missing ?? {}))
    const times = [
      ...usedTimes.flat(),
      ...runs.flatMap(({ scheduledAt, startedAt, endedAt }) => [scheduledAt, startedAt, endedAt]),
    ]
    const isValid =
      texts.every((each) => typeof each === 'string') &&
      [since, nextAt, ...times].every((each) => typeof each === 'number' && Math.abs(each) < 1e14) &&
      usedTimes.every(({ length }) => length === 2) &&
      (requestedRun === '' || isRunId(requestedRun)) &&
      runs.every(({ id, result }) => isRunId(id) && ['running', 'succeeded', 'failed', 'interrupted'].includes(result))
    return format === jobFormat && isValid ? state : undefined
  } catch {
    return undefined
  }
}

export const currentRun = ({ runs }: JobState): JobRun | undefined => runs.find(({ result }) => result === 'running')

/** Allows for a deployment, a reboot or a takeover. */
const overdueAfter: Millis = 600_000

export const isOverdue = ({ isPaused, nextAt }: JobState, now: Millis): boolean =>
  !isPaused && now - nextAt > overdueAfter
