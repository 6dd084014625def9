/**
 * The multi-host Compose projects, with their services and containers. Status, what-if, wait, metrics and the web UI all read this model.
 * Containers come from the hosts' reports. For a host without a report, the Meta of the private network has
 * the names of its containers and whether they run.
 */

import { abandonedCheckId } from '../../api/abandoned-hosts.ts'
import { type ContainerReport, qualifiedName, type ReportedContainer } from '../../api/container-reports.ts'
import type { DeploymentShape } from '../../api/deployments.ts'
import type { Ownership } from '../../api/ownership.ts'
import type { JobName, JobState } from '../../api/plugin/scheduled-jobs.ts'
import type { ProjectHostShape } from '../../api/project-shapes.ts'
import { oneOffServiceOf, serviceOf, setupNotes } from '../../api/project-text.ts'
import { type HostProjects, type ProjectContainer, readProjects } from '../../api/projects.ts'
import { mapSteps, type Steps } from '../../lib/steps.ts'
import { type NodeName, privateNetworkService, type ServiceName } from '../../model.ts'
import { type HostReport, isReportCurrent, reportOf } from '../../store/container-reports.ts'
import type { RecordedProject } from '../../store/recorded-projects.ts'
import type { UncopiedMounts } from '../../store/uncopied-mounts.ts'
import type { HostState } from '../cluster-state.ts'
import { type ContainerState, conditionOf, isActive, isServing } from './container-conditions.ts'
import { memberOwnerships, type UnitOwnership } from './failover-units.ts'
import { backupsOf, currentBackups, type HostBackup } from './service-backups.ts'
import { type ServiceFault, withFaults } from './service-faults.ts'

export interface ProjectState extends RecordedProject {
  name: string
  hosts: { name: NodeName; report: ProjectHostShape['Report'] }[]
  services: ProjectService[]
  /** Also has the containers that a takeover or a restore has replaced, and the containers of abandoned hosts. */
  containerIds: string[]
  notes: string[]
  /** The first host of each job whose schedule is active. */
  scheduledHosts: NodeName[]
  /** The newest entry of the project's history. */
  lastCommand?: DeploymentShape | undefined
}

export interface ProjectService {
  project: string
  name: string
  qualifiedName: ServiceName
  /** Without the containers of `docker compose run`, which are never a problem. */
  containers: ContainerState[]
  oneOffs: ContainerState[]
  /** The service is meant to exit. */
  isJob: boolean
  dependencies: string[]
  /** The containers of other services that need this service now. */
  dependents: ContainerState[]
  /** The current uploads and verifications. */
  backups: HostBackup[]
  /** The repositories with earlier backups that their hosts have yet to pass on. */
  histories: HostBackup[]
  /** Set for a service with failover. */
  ownership?: UnitOwnership | undefined
  fault?: ServiceFault | undefined
  /** The service whose outage explains the fault. */
  cause?: ProjectService | undefined
}

interface HostContainers {
  name: NodeName
  report: ProjectHostShape['Report']
  projects: readonly string[]
  containers: ContainerState[]
}

const collator = new Intl.Collator('en', { numeric: true })
const byName = (one: { name: string }, other: { name: string }): number => collator.compare(one.name, other.name)

interface ProjectFacts {
  hasLeader: boolean
  hidesHosts: boolean
  /** The commands of all projects, newest first. */
  history?: readonly DeploymentShape[]
  /** The IDs of the containers that a restore has replaced. */
  replaced?: ReadonlySet<string>
  /** By `PROJECT/UNIT`. */
  ownerships?: ReadonlyMap<string, Ownership>
  uncopied?: UncopiedMounts
  recorded?: ReadonlyMap<string, RecordedProject>
  scheduledJobs?: readonly (JobName & JobState)[]
}

/** The projects, sorted by name. @param hosts sorted by name */
export function* projectStateSteps(
  hosts: readonly HostState[],
  reports: readonly HostReport[],
  { hasLeader, hidesHosts, history = [], replaced, ownerships, uncopied, recorded, scheduledJobs = [] }: ProjectFacts,
): Steps<ProjectState[]> {
  const announced = hosts.flatMap(({ node, instances }) => {
    const network = instances.find(({ service }) => service.name === privateNetworkService)
    return network === undefined ? [] : readProjects(node.name, network.service.meta)
  })
  // No client reaches the containers of an abandoned host.
  const included = hosts.filter(({ checks }) => !checks.some(({ id }) => id === abandonedCheckId))
  const all = yield* mapSteps(included, (host) => {
    const listed = announced.find((each) => each.host === host.node.name)
    return hostContainers(host, reportOf(reports, host.node.name), listed, hasLeader)
  })
  const backups = backupsOf(included)
  const byMember = memberOwnerships(ownerships)
  const ownershipOf = ({ project, service }: ContainerState): UnitOwnership | undefined =>
    byMember.get(`${project}/${service}`)
  const hasSuccessor = (container: ContainerState): boolean => {
    const { owner = container.host, isStarting, isSuspended } = ownershipOf(container) ?? {}
    if (owner === container.host || container.isOneOff || isSuspended) return false
    const isSuccessor = ({ project, service, isOneOff }: ContainerState): boolean =>
      project === container.project && service === container.service && !isOneOff
    return !isStarting || all.some(({ name, containers }) => name === owner && containers.some(isSuccessor))
  }
  const reported = Map.groupBy(
    reports.flatMap(({ containers }) => containers),
    ({ project }) => project,
  )
  const states: ProjectState[] = []
  // After a prune, a project with only jobs has no containers between the runs.
  const activeJobs = Map.groupBy(
    scheduledJobs.filter(({ isPaused }) => !isPaused),
    ({ project }) => project,
  )
  // A clone without containers can still have data.
  const clones = [...(recorded ?? [])].flatMap(([name, { clone }]) => (clone ? name : []))
  const names = new Set([...all.flatMap(({ projects }) => projects), ...activeJobs.keys(), ...clones])
  for (const name of [...names].sort(collator.compare)) {
    const { clone, backupTests } = recorded?.get(name) ?? {}
    const members = all.filter((host) => host.projects.includes(name) || host.name === clone?.host)
    const uncopiedSources = uncopied?.get(name)
    const containers = members
      .flatMap((host) =>
        host.containers.filter((each) => each.project === name && !replaced?.has(each.id) && !hasSuccessor(each)),
      )
      .map((each) => (uncopiedSources?.size ? { ...each, uncopiedSources } : each))
    const listing = announced
      .filter(({ projects }) => projects.includes(name))
      .map(({ host, containers }) => ({ host, containers: containers.filter(({ project }) => project === name) }))
    const commands = history.filter(({ Project }) => Project === name)
    const services = yield* servicesOf(containers, backups, ownershipOf)
    const hasRunningMove = commands.some(({ Action, Result }) => Action === 'move' && Result === 'running')
    states.push({
      name,
      clone,
      backupTests,
      hosts: members.map(({ name, report }) => ({ name, report })),
      services: clone ? services : yield* withFaults(services, hasRunningMove),
      containerIds: [...containers, ...(reported.get(name) ?? [])].map(({ id }) => id),
      lastCommand: commands[0],
      scheduledHosts: activeJobs.get(name)?.flatMap((job) => job.hosts.slice(0, 1)) ?? [],
      notes: setupNotes(listing, hidesHosts),
    })
    yield
  }
  return states
}

function hostContainers(
  { node, isSilent, role, checks }: HostState,
  stored: HostReport | undefined,
  announced: HostProjects | undefined,
  hasLeader: boolean,
): HostContainers {
  // Without a leader, no change reaches the store. Gossip has not heard of an `external` host since this agent started.
  const isOutdated = !hasLeader || role === 'external' || (stored !== undefined && !isReportCurrent(stored, checks))
  const isBasic = stored === undefined
  const { projects, containers }: ContainerReport = stored ?? {
    projects: announced?.projects ?? [],
    containers: announced?.containers.map(basicContainer) ?? [],
  }
  return {
    name: node.name,
    report: isSilent ? 'unreachable' : isOutdated ? 'outdated' : isBasic ? 'basic' : 'current',
    projects,
    containers: containers.toSorted(byName).map((each) => ({
      ...each,
      host: node.name,
      isBasic,
      condition: isSilent || isOutdated ? 'unknown' : conditionOf(each),
    })),
  }
}

function basicContainer(container: ProjectContainer): ReportedContainer {
  const { id = '', name, project, isRunning } = container
  const oneOffService = oneOffServiceOf(container)
  return {
    id,
    name,
    project,
    service: oneOffService ?? (serviceOf(container) || name),
    state: isRunning ? 'running' : 'exited',
    isOneOff: oneOffService !== undefined,
    image: '',
    health: '',
    end: '',
    phase: '',
    exitCode: 0,
    restarts: 0,
    since: 0,
    isJob: false,
    hasDataPerHost: false,
    mounts: [],
    ports: [],
    dependencies: [],
    urls: [],
  }
}

/** Names from DNS are in lower case. */
export const isSameService = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase()

function* servicesOf(
  all: readonly ContainerState[],
  backups: readonly HostBackup[],
  ownershipOf: (container: ContainerState) => UnitOwnership | undefined,
): Steps<ProjectService[]> {
  const groups = [...Map.groupBy(all, ({ service }) => service.toLowerCase()).values()]
  const names = new Map(
    groups.map(([first]) => (first as ContainerState).service).map((name) => [name.toLowerCase(), name]),
  )
  const needs = yield* mapSteps(all, (client) =>
    client.isOneOff ? [] : client.dependencies.map(({ service, kind }) => ({ service, kind, client })),
  )
  const needsOf = Map.groupBy(needs.flat(), ({ service }) => service.toLowerCase())
  const services = yield* mapSteps(groups, (group): ProjectService => {
    const { project, service: name } = group[0] as ContainerState
    const containers = group.filter(({ isOneOff }) => !isOneOff)
    const uses = needsOf.get(name.toLowerCase())?.filter(({ client }) => !isSameService(client.service, name)) ?? []
    // `depends_on` without a condition is common for jobs, so it does not show that a service must keep running.
    const isServer = uses.some(({ kind }) => kind === 'healthy' || kind === 'lookup')
    const isJob =
      containers.some((each) => each.isJob) ||
      uses.some(({ kind }) => kind === 'completed') ||
      (!isServer && containers.every(({ state, end }) => state === 'exited' && end === 'finished'))
    const needed = containers.flatMap(({ dependencies }) =>
      dependencies.map(({ service }) => names.get(service.toLowerCase()) ?? name),
    )
    const ownership = containers[0] && ownershipOf(containers[0])
    const reports = backups.filter((each) => each.project === project && each.service === name)
    return {
      project,
      name,
      qualifiedName: qualifiedName({ project, service: name }),
      containers,
      isJob,
      backups: currentBackups(
        reports.filter(({ kind }) => kind !== 'history'),
        ownership,
      ),
      histories: reports.filter(({ kind }) => kind === 'history'),
      ownership,
      oneOffs: group.filter(({ isOneOff }) => isOneOff),
      dependencies: [...new Set(needed)].filter((each) => each !== name).sort(),
      dependents: isJob ? [] : [...new Set(uses.map(({ client }) => client))].filter(isActive),
    }
  })
  return services.sort(byName)
}

export const projectServices = (projects: readonly ProjectState[]): ProjectService[] =>
  projects.flatMap(({ services }) => services)

/** Whether a reachable host runs the service. A container that waits for a dependency counts. */
export const isPresent = ({ containers, cause }: ProjectService): boolean =>
  cause !== undefined || containers.some((each) => isServing(each) || each.condition === 'unhealthy')

/** Whether the service has a container on one of the hosts that runs, or is meant to run. */
export function runsOn({ containers, isJob, fault }: ProjectService, hosts: readonly NodeName[]): boolean {
  const isWanted = ({ state, end, phase }: ContainerState) =>
    fault !== undefined ||
    phase !== '' ||
    (state !== 'created' && (state !== 'exited' || !['', 'stopped', 'finished'].includes(end)))
  return !isJob && containers.some((each) => hosts.includes(each.host) && isWanted(each))
}
