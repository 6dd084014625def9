/** Decides which services of a project have a fault, and which faults only follow from the outage of a dependency. */
import { mapSteps, type Steps } from '../../lib/steps.ts'
import {
  type ContainerState,
  hasFailed,
  isActive,
  isData,
  isEntryPoint,
  isIdle,
  isRecovering,
  isServing,
  withoutUncopiedMounts,
} from './container-conditions.ts'
import { dependencyFinder } from './dependency-graph.ts'
import type { ProjectService } from './project-state.ts'

export interface ServiceFault {
  /**
   * - `down`: no container serves, and one has failed or is needed.
   * - `hiding`: a local container that does not serve keeps the clients on its host from reaching containers on other hosts.
   * - `degraded`: some containers serve, and another has failed or is needed.
   * - `suspect`: the service is stopped, and a proxy may need it. Lookups within a host, or before an upgrade, are not known.
   * - `moving`: a running `docker rollcall move` has created the service's containers on a second host.
   */
  kind: 'down' | 'hiding' | 'degraded' | 'suspect' | 'moving'
  tone: 'warn' | 'bad'
  /** The containers at fault; never empty. */
  containers: ContainerState[]
}

/** Sets `fault` and `cause` of the services of one project. */
export function* withFaults(services: ProjectService[], hasRunningMove = false): Steps<ProjectService[]> {
  const active = services.flatMap(({ containers }) => containers).filter(isActive)
  for (const service of services) {
    const { containers } = service
    const hasCopies = new Set(containers.map(({ name }) => name)).size < containers.length
    const others = active.filter((each) => !containers.includes(each))
    service.fault =
      hasRunningMove && hasCopies ? { kind: 'moving', tone: 'warn', containers } : faultOf(service, others)
    yield
  }
  if (services.some(mayFollow)) yield* setCauses(services)
  return services
}

/** @param others the active containers of the project's other services */
function faultOf(
  { containers, dependents, isJob }: ProjectService,
  others: readonly ContainerState[],
): ServiceFault | undefined {
  const serving = containers.filter(isServing)
  // A job often inherits the health check of a server's image.
  const failed = containers.filter((each) => hasFailed(each) && !(isJob && each.condition === 'unhealthy'))
  const idle = isJob ? [] : containers.filter((each) => isIdle(each) && !each.isBasic)
  const isNeeded = dependents.length > 0
  const found = (kind: ServiceFault['kind'], tone: ServiceFault['tone'], culprits: ContainerState[]) =>
    culprits.length === 0 ? undefined : { kind, tone, containers: culprits }
  if (serving.length === 0 || isJob) {
    const isMissed = (each: ContainerState) =>
      isNeeded ||
      each.condition === 'stalled' ||
      (isEntryPoint(each) && each.condition !== 'created' && others.some(({ state }) => state === 'running'))
    const proxies = others.filter(isEntryPoint)
    const mayBeProxied = (each: ContainerState) =>
      proxies.some(({ host, dependencies }) => host === each.host || dependencies.length === 0)
    const recovering = containers.filter(
      (each) => isRecovering(each) && (isNeeded || isEntryPoint(each) || mayBeProxied(each)),
    )
    const isSuspect = (each: ContainerState) => isStopped(each) && each.ports.length > 0 && mayBeProxied(each)
    return (
      found('down', 'bad', [...failed, ...idle.filter(isMissed), ...recovering]) ??
      found('suspect', 'warn', idle.filter(isSuspect))
    )
  }
  // Docker answers for a name that exists on its host, whatever the state of the container.
  const hiding = [...failed, ...idle].filter((each) => onSameHost(each, serving).length === 0)
  const stopped = idle.filter(isStopped)
  return (
    found(
      'hiding',
      'bad',
      hiding.filter((each) => onSameHost(each, dependents).length > 0),
    ) ??
    found('degraded', 'warn', failed) ??
    found(
      'hiding',
      'warn',
      hiding.filter((each) => isStopped(each) && onSameHost(each, others).length > 0),
    ) ??
    found('degraded', 'warn', isNeeded ? stopped : [])
  )
}

const isStopped = ({ state }: ContainerState): boolean => state !== 'created'

const onSameHost = (container: ContainerState, all: readonly ContainerState[]): ContainerState[] =>
  all.filter(({ host }) => host === container.host)

/** A container can get into these conditions because a dependency is down. */
const mayFollow = ({ fault }: ProjectService): boolean =>
  fault?.kind !== 'moving' &&
  fault?.containers.every(
    (each) => ['unhealthy', 'looping', 'crashed', 'stalled'].includes(each.condition) || isRecovering(each),
  ) === true

/** The cause of a fault is the nearest dependency that is down, neither because of this service nor because of another. */
function* setCauses(services: readonly ProjectService[]): Steps {
  const positions = new Map(services.map(({ name }, at) => [name, at]))
  const direct = services.map(({ dependencies }) =>
    dependencies.map((name) => positions.get(name)).filter((at) => at !== undefined),
  )
  const allDependencies = dependencyFinder(direct)
  const reached = yield* mapSteps(services.entries(), ([at, service]) =>
    mayFollow(service) ? allDependencies(at) : undefined,
  )
  const areOut = services.map(isOut)
  const explains = (dependency: number, at: number): boolean =>
    dependency !== at && areOut[dependency] === true && !reached[dependency]?.has(at)
  const follows: boolean[] = []
  for (const [at, found] of reached.entries()) {
    // Services in one cycle have the same dependencies, so the result for an earlier service of the cycle applies.
    const decides = (each: number): boolean => explains(each, at) || (each < at && reached[each]?.has(at) === true)
    const first = found === undefined ? -1 : services.findIndex((_, each) => found.has(each) && decides(each))
    follows.push(first !== -1 && (explains(first, at) || follows[first] === true))
    yield
  }
  for (const [at, service] of services.entries()) {
    if (!follows[at]) continue
    const cause = reached[at]?.nearest((each) => !follows[each] && explains(each, at))
    if (cause !== undefined) service.cause = services[cause]
    yield
  }
}

function isOut({ fault, containers, isJob }: ProjectService): boolean {
  const isAway = ({ condition, state }: ContainerState) =>
    condition === 'changing' || (condition === 'unknown' && state === 'running')
  return (
    fault?.tone === 'bad' ||
    fault?.kind === 'moving' ||
    (!isJob && !containers.some(isServing) && containers.some(isAway))
  )
}

/** The containers with data, if the service has such containers on several hosts and no label says that this is intended. */
export function splitData({ containers, isJob, fault }: ProjectService): ContainerState[] {
  // The label reaches the hosts one after the other.
  if (isJob || fault?.kind === 'moving' || containers.some(({ hasDataPerHost }) => hasDataPerHost)) return []
  const withData = containers.map(withoutUncopiedMounts).filter(({ mounts }) => mounts.some(isData))
  return new Set(withData.map(({ host }) => host)).size > 1 ? withData : []
}
