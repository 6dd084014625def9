/** Services of multi-host projects that have a fault (`projects/service-faults.ts`), and hosts whose containers are not known. */
import { dataPerHostLabel } from '../../api/container-reports.ts'
import { count, listed, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { NodeName } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address, hostAddress, projectAddress } from '../links.ts'
import { code, type Phrase, phrase, time } from '../phrase.ts'
import {
  type ContainerState,
  conditionSentence,
  containerName,
  hasFailed,
  isData,
  isRecovering,
  isServing,
} from '../projects/container-conditions.ts'
import { isPresent, type ProjectService, projectServices, runsOn } from '../projects/project-state.ts'
import { type ServiceFault, splitData } from '../projects/service-faults.ts'
import { collapseAbove, type Problem } from './problem.ts'

export function projectProblems(state: ClusterState): Problem[] {
  const services = projectServices(state.projects)
  const faulty = services.filter(({ fault, cause }) => fault !== undefined && cause === undefined)
  // The problem of a stopped copy mentions the data.
  const split = services.filter(
    (each) => hostsOf(splitData(each).filter((copy) => each.fault === undefined || isUp(copy))).length > 1,
  )
  return [
    ...outdatedHosts(state, services),
    ...collapseAbove(faulty, (each) => faultProblem(each, services), many('project-faults', 'need attention')),
    ...collapseAbove(split, splitDataProblem, many('project-data', 'have data on several hosts')),
  ]
}

const hostsOf = (containers: readonly ContainerState[]): NodeName[] => [...new Set(containers.map(({ host }) => host))]
const isUp = ({ state, condition }: ContainerState): boolean => state === 'running' || condition === 'looping'

export const faultId = ({ project, name }: ProjectService): string => `project/${projectAddress(project)}:${name}`

function about(service: ProjectService, command: string, on?: NodeName) {
  const { project, qualifiedName } = service
  const next = { address: projectAddress(project), label: 'View project', command, ...(on !== undefined && { on }) }
  return { topic: 'services', project, service: qualifiedName, next } as const
}

function faultProblem(service: ProjectService, services: readonly ProjectService[]): Problem {
  const { kind, tone, containers } = service.fault as ServiceFault
  const [first] = containers as [ContainerState]
  const name = service.qualifiedName
  if (kind === 'moving')
    return {
      ...about(service, `registry projects ${service.project}`),
      id: faultId(service),
      tone,
      title: `${name} is moving`,
      detail: `The service is stopped while "docker rollcall move" copies its data between ${listed(hostsOf(containers))}. ${affectedText([service], services)}`,
    }
  const serving = service.containers.filter(isServing)
  const titles: Record<typeof kind, string> = {
    down: service.isJob
      ? `${name} has failed`
      : containers.every(isRecovering)
        ? `${name} is not ready yet`
        : `${name} is down`,
    hiding: `${containerName(first)} hides ${name} on ${shortened(hostsOf(serving))}`,
    degraded: `${containers.length} of ${count(service.containers.length, 'container')} of ${name} ${containers.length === 1 ? 'is' : 'are'} down`,
    suspect: `${name} is stopped`,
  }
  const effects: Record<typeof kind, Phrase> = {
    down: dependentsText(service),
    hiding: `Containers on ${first.host} always use the local ${service.name}, so they cannot reach ${shortened(serving.map(containerName))}. `,
    degraded: `${shortened(serving.map(containerName))} ${serving.length === 1 ? 'is' : 'are'} still running. `,
    suspect: `A container that publishes a port may forward requests to ${service.name}. `,
  }
  // The time of a container that is up is that of its start.
  const hasTime = containers.length === 1 && !['unhealthy', 'looping', 'paused'].includes(first.condition)
  const since = first.since > 0 && hasTime ? first.since : undefined
  const isNeeded = kind === 'down' && service.dependents.length > 0
  const isSplit = splitData(service).length > 0
  return {
    ...about(service, commandFor(first, kind === 'hiding' || isSplit), first.host),
    id: faultId(service),
    tone,
    since,
    title: titles[kind],
    host: hostsOf(containers).length === 1 ? first.host : undefined,
    ...(first.condition === 'booting' && { continues: silentId(first.host) }),
    detail: [
      phrase`${shortened(containers.map(conditionSentence))}${since !== undefined && phrase` (${time(since, 'ago')})`}. `,
      effects[kind],
      affectedText([service], services),
      isSplit &&
        !isUp(first) &&
        `${listed(hostsOf(splitData(service)))} have separate data for ${service.name}. Find out which copy is current before you start a container. `,
      first.condition === 'interrupted' &&
        service.ownership === undefined &&
        phrase`To start it automatically, add ${code('restart: unless-stopped')} to the service. `,
      first.state === 'exited' &&
        !isNeeded &&
        phrase`If you no longer need the container, run ${code(`docker rm ${shellWord(first.name)}`)} on ${first.host}, which keeps its named volumes and bind mounts.`,
    ],
  }
}

function commandFor(container: ContainerState, isInTheWay: boolean): string {
  const name = shellWord(container.name)
  if (container.condition === 'unhealthy') return `docker inspect --format '{{json .State.Health}}' ${name}`
  if ((hasFailed(container) && container.condition !== 'interrupted') || isRecovering(container))
    return `docker logs --tail 20 ${name}`
  // Starting the container could skip a migration, or bring up a second database.
  if (isInTheWay || container.state === 'created') return `docker compose -p ${container.project} ps -a`
  return `docker ${container.condition === 'paused' ? 'unpause' : 'start'} ${name}`
}

function dependentsText({ dependents, name }: ProjectService): string {
  const names = [...new Set(dependents.map(({ service }) => service))].sort()
  return names.length === 0 ? '' : `${shortened(names)} ${names.length === 1 ? 'depends' : 'depend'} on ${name}. `
}

/** The faults that follow from the outage of `causes`. */
function affectedText(causes: readonly ProjectService[], services: readonly ProjectService[]): string {
  const affected = services.flatMap(({ cause, fault }) => (cause && causes.includes(cause) && fault?.containers) || [])
  return affected.length === 0 ? '' : `Probably as a result, ${shortened(affected.map(conditionSentence))}. `
}

function splitDataProblem(service: ProjectService): Problem {
  const containers = splitData(service)
  const sources = [...new Set(containers.flatMap(({ mounts }) => mounts.filter(isData).map(({ source }) => source)))]
  return {
    ...about(service, `registry projects ${service.project}`),
    id: `data-${faultId(service)}`,
    tone: 'bad',
    title: `${service.qualifiedName} has separate data on ${shortened(hostsOf(containers))}`,
    detail: phrase`Each host has a separate copy of ${shortened(sources)}, and clients may write to any copy. Check which copy is current, then run ${code(`docker compose -p ${service.project} rm -sf ${shellWord(service.name)}`)} on the other host, which keeps named volumes and bind mounts. If the copies are intended, add the label ${code(`${dataPerHostLabel.key}=${dataPerHostLabel.value}`)} to the service, or make the mounts read-only.`,
  }
}

export const silentId = (host: NodeName): string => `silent/${hostAddress(host)}`

/** The hosts that are reachable, but whose report of containers is outdated. */
export function hostsWithoutReport({ projects, hasLeader }: ClusterState): NodeName[] {
  const hosts = hasLeader ? projects.flatMap((project) => project.hosts) : []
  return [...new Set(hosts.filter(({ report }) => report === 'outdated').map(({ name }) => name))]
}

function outdatedHosts(state: ClusterState, services: readonly ProjectService[]): Problem[] {
  return hostsWithoutReport(state).map((host) => ({
    id: `unreported/${hostAddress(host)}`,
    continues: silentId(host),
    topic: 'docker',
    tone: 'bad',
    host,
    title: `The state of the project containers on ${host} is unknown`,
    detail: `The host has just started, or Docker or the network container is not running there. ${lossText([host], services)}`,
    next: { address: hostAddress(host), label: 'View host', command: 'docker ps -a --filter name=network', on: host },
  }))
}

export const restoreAdvice = (host: NodeName): Phrase =>
  phrase`Start ${host} again. If it has failed permanently, run ${code(`docker rollcall abandon ${host}`)}, which offers to restore its backups, and then run ${code('docker rollcall compose up -d')} in each project's directory (docs/guides/replace-host.md).`

const namedMax = 12

/** The project services that ran on hosts whose state is not known, in sentences. */
export function lossText(hosts: readonly NodeName[], services: readonly ProjectService[]): string {
  const affected = services.filter((each) => runsOn(each, hosts))
  const lost = affected.filter((each) => !isPresent(each))
  const others = affected.filter((each) => !lost.includes(each))
  const names = (some: readonly ProjectService[]) =>
    shortened(
      some.map(({ qualifiedName }) => qualifiedName),
      namedMax,
    )
  return [
    lost.length > 0 ? `No other host runs ${names(lost)}. ` : '',
    others.length > 0 ? `${names(others)} ${others.length === 1 ? 'is' : 'are'} still running on other hosts. ` : '',
    sideEffects(hosts, services),
  ]
    .join('')
    .trim()
}

/** The faults on other hosts that follow from the loss of these hosts. */
export function sideEffects(hosts: readonly NodeName[], services: readonly ProjectService[]): string {
  const lost = services.filter((each) => runsOn(each, hosts) && !isPresent(each))
  return affectedText(lost, services).trim()
}

const many =
  (id: string, text: string) =>
  (services: readonly ProjectService[]): Problem => ({
    id,
    topic: 'services',
    tone: services.every(({ fault }) => fault?.tone === 'warn') ? 'warn' : 'bad',
    title: `${count(services.length, 'project service')} ${text}`,
    detail: `${listed(services.map(({ qualifiedName }) => qualifiedName))}.`,
    next: { address: address('projects'), label: 'View projects', command: 'registry projects' },
  })
