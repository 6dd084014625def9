/** The condition of one container of a multi-host project, in one word and as text. */

import { loopbackPrefix, type Mount, type ReportedContainer } from '../../api/container-reports.ts'
import { isNeverData } from '../../api/data-paths.ts'
import type { NodeName } from '../../model.ts'

type ContainerCondition =
  | 'unknown'
  | 'healthy'
  | 'running'
  | 'starting'
  | 'unhealthy'
  | 'created'
  | 'paused'
  | Exclude<ReportedContainer['phase'] | ReportedContainer['end'], ''>

export interface ContainerState extends ReportedContainer {
  host: NodeName
  /** With `unknown`, the other fields are the last that the host reported. */
  condition: ContainerCondition
  /** The host has told only the container's name and whether it runs. */
  isBasic: boolean
  /** The sources of the project's disposable and shared mounts. */
  uncopiedSources?: ReadonlySet<string> | undefined
}

export function conditionOf({ state, health, end, phase, isJob }: ReportedContainer): ContainerCondition {
  if (phase !== '') return phase
  if (state === 'running') return health || 'running'
  if (state === 'restarting' && !isJob) return 'looping'
  return end || (state === 'created' || state === 'paused' ? state : 'stopped')
}

const hasCondition =
  (...conditions: ContainerCondition[]) =>
  ({ condition }: ContainerState): boolean =>
    conditions.includes(condition)

export const isReady = hasCondition('healthy', 'running')
/** A container usually serves long before its first health check. */
export const isServing = hasCondition('healthy', 'running', 'starting')
export const hasFailed = hasCondition('crashed', 'interrupted', 'killed', 'out-of-memory', 'looping', 'unhealthy')
export const isRecovering = hasCondition('recovering', 'booting')
/** The container does not run, and has not failed. */
export const isIdle = hasCondition('stopped', 'finished', 'paused', 'created', 'stalled')
/** The container runs or is meant to, so it needs its dependencies. */
export const isActive = (container: ContainerState): boolean =>
  isServing(container) || hasFailed(container) || isRecovering(container)

export const isEntryPoint = ({ ports, urls }: ReportedContainer): boolean =>
  urls.length > 0 || ports.some((port) => port.includes('->'))

/** Other machines connect to the container through its host's address. */
export const isExposed = ({ ports, urls }: ReportedContainer): boolean =>
  urls.length > 0 || ports.some((port) => port.includes('->') && !port.startsWith(loopbackPrefix))

export const isData = ({ type, source, isWritable }: Mount): boolean =>
  isWritable && (type === 'volume' || (type === 'bind' && !isNeverData(source)))

/** The container without its disposable and shared mounts, whose loss on one host does no harm. */
export const withoutUncopiedMounts = (container: ContainerState): ContainerState => ({
  ...container,
  mounts: container.mounts.filter(({ source }) => !container.uncopiedSources?.has(source.replace(/\/$/, ''))),
})

/** `healthy`, `exited with status 1`. */
export function conditionText(container: ContainerState): string {
  const { condition, exitCode, state } = container
  switch (condition) {
    case 'changing':
      return state === 'restarting'
        ? state
        : conditionText({ ...container, condition: conditionOf({ ...container, phase: '' }) })
    case 'crashed':
      return `exited with status ${exitCode}`
    case 'out-of-memory':
      return 'out of memory'
    case 'looping':
      return 'restart loop'
    case 'stalled':
    case 'created':
      return 'not started'
    case 'recovering':
    case 'booting':
      return 'starting'
    default:
      return condition
  }
}

/** `blog-db-1 on host3` */
export const containerName = ({ name, host }: ContainerState): string => `${name} on ${host}`

const predicates: Partial<Record<ContainerCondition, string>> = {
  unknown: 'is in an unknown state',
  stopped: 'was stopped',
  interrupted: 'was not started again after Docker or the host had stopped',
  killed: 'was killed',
  'out-of-memory': 'ran out of memory',
  looping: 'keeps restarting',
  finished: 'exited with status 0',
  created: 'has not been started',
  stalled: 'was recreated, but has not been started',
  recovering: 'has not passed its health check since its restart',
  booting: 'has not passed its health check since its restart',
}

/** `blog-db-1 on host3 was killed` */
export function conditionSentence(container: ContainerState): string {
  const text = conditionText(container)
  const predicate = predicates[container.condition] ?? (text.startsWith('exited') ? text : `is ${text}`)
  return `${containerName(container)} ${predicate}`
}
