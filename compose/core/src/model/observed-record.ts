/** Brings a project's record up to date with its containers. This also adopts a project that was started without the plugin. Pure. */

import { wholeProject } from './backups/backup-records.ts'
import type { ContainerSummary } from './docker-shapes.ts'
import { runStateOf } from './jobs/finished-jobs.ts'
import { composeIdentity, pathsLabel } from './labels.ts'
import { union } from './lists.ts'
import { dataOf, noDirectory } from './placement/project-data.ts'
import type { ProjectRecord, ServiceRecord } from './project-record.ts'
import { protectionLabelsIn } from './protection-labels.ts'
import { jsonLabel } from './stored-json.ts'

export interface HostContainer {
  host: string
  container: ContainerSummary
}

export const isAnonymousVolume = (name: string): boolean => /^[0-9a-f]{64}$/.test(name)

export const namedVolumesOf = ({ Mounts }: ContainerSummary): string[] =>
  (Mounts ?? []).flatMap(({ Type, Name = '' }) => (Type === 'volume' && !isAnonymousVolume(Name) ? [Name] : []))

export function serviceRecordIn(record: ProjectRecord, service: string): ServiceRecord {
  if (!Object.hasOwn(record.services, service)) record.services[service] = { replicas: {}, volumes: [], paths: {} }
  return record.services[service] as ServiceRecord
}

/**
 * @param containers the project's containers on the reachable hosts
 * @param unreachable the hosts whose recorded containers may still exist
 */
export function observedRecord(
  previous: ProjectRecord,
  containers: readonly HostContainer[],
  unreachable: readonly string[],
): ProjectRecord {
  // Both hosts of an unfinished move have containers, and only the move knows which of them count.
  if (previous.move !== undefined) return previous
  const record = structuredClone(previous)
  record.containers = record.containers.filter(({ host }) => unreachable.includes(host))
  const observed = new Map<string, Record<number, string>>()
  for (const { host, container } of containers.toSorted((a, b) => a.container.Created - b.container.Created)) {
    const identity = composeIdentity(container.Labels)
    if (identity === undefined) continue
    const service = serviceRecordIn(record, identity.service)
    service.volumes = union(service.volumes, namedVolumesOf(container))
    // Docker creates a missing directory only when the container starts.
    for (const key of container.State === 'created' ? [] : dataPathsOf(container, identity.directory)) {
      service.paths[key] = union(service.paths[key], [host])
      const isAdopted = key.startsWith('project:') && container.Labels[pathsLabel] === undefined
      // A host has one directory for the project's data, and another directory would hide the recorded data.
      if (isAdopted && projectPathsOn(previous, host).length === 0) {
        record.adoptedDirectories[host] ??= identity.directory
      }
    }
    if (identity.isOneOff) continue
    for (const name of [wholeProject, identity.service]) delete record.discardedBackups?.[name]
    delete service.isLostWithBackups
    service.directory ??= identity.directory
    service.protectionLabels = protectionLabelsIn(container.Labels)
    if (container.State === 'running') delete service.isStopped
    const ports = (container.Ports ?? []).flatMap(({ PublicPort, Type }) => (PublicPort ? `${PublicPort}/${Type}` : []))
    if (ports.length > 0) service.ports = union(ports).sort()
    if (ambiguityOf({ host, container }, containers, previous) === undefined) {
      observed.set(identity.service, { ...observed.get(identity.service), [identity.number]: host })
    }
    const { Id, Names, Image, Created } = container
    // Other labels can hold passwords.
    const labels = Object.entries(container.Labels).filter(([name]) => name.startsWith('com.docker.compose.'))
    record.containers.push({ host, Id, Names, Image, Created, Labels: Object.fromEntries(labels) })
  }
  for (const [service, replicas] of observed) Object.assign(serviceRecordIn(record, service).replicas, replicas)
  noteFinishedServices(record, containers)
  return record
}

function noteFinishedServices(record: ProjectRecord, containers: readonly HostContainer[]): void {
  for (const [name, service] of Object.entries(record.services)) {
    const own = containers.flatMap(({ container }) => {
      const identity = composeIdentity(container.Labels)
      return identity?.service === name && !identity.isOneOff ? container : []
    })
    if (own.length === 0) continue
    if (runStateOf(own) === 'finished' && !service.isStopped) service.isFinished = true
    else delete service.isFinished
  }
}

/** Why the container does not tell where its service belongs, and what to do. Plain Compose on the wrong host leaves such containers. */
export function ambiguityOf(
  { host, container }: HostContainer,
  all: readonly HostContainer[],
  record: ProjectRecord,
): string | undefined {
  const { project, service = '', number = 0, isOneOff = true } = composeIdentity(container.Labels) ?? {}
  if (isOneOff) return undefined
  const [name = ''] = container.Names
  const hosts = all.filter((other) => other.container.Names.includes(name)).map((other) => other.host)
  if (hosts.length > 1) {
    return `${hosts.sort().join(' and ')} each have a container ${name.slice(1)}, and Compose would keep only one. If these are separate installations, use plain Compose on each host. Otherwise, run \`docker rm -f ${name.slice(1)}\` on all of these hosts but one. To run ${service} on several hosts, give it replicas.`
  }
  const { replicas = {}, volumes = [], paths = {} } = record.services[service] ?? {}
  const recorded = replicas[number] ?? host
  const hasData = volumes.length + Object.keys(paths).length > 0
  if (recorded === host || !hasData || container.Labels[pathsLabel] !== undefined) return undefined
  return `${service} has its data on ${recorded}, but ${name.slice(1)} was started directly on ${host}. Run \`docker rm -f ${name.slice(1)}\` on ${host}. If you have moved the data there, run \`docker rollcall forget ${project} ${service}\`.`
}

/** The recorded data paths that are relative to the project's directory on this host. */
export const projectPathsOn = ({ services }: ProjectRecord, host: string): string[] =>
  Object.values(services)
    .flatMap(({ paths }) => Object.entries(paths))
    .flatMap(([key, hosts]) =>
      key.startsWith('project:') && hosts.includes(host) ? [key.slice('project:'.length)] : [],
    )

/** The keys of a container's data paths. */
export function dataPathsOf({ Labels, Mounts }: ContainerSummary, directory: string): string[] {
  const labelled = jsonLabel<string[]>(Labels, pathsLabel)
  if (labelled !== undefined) return labelled
  const volumes = (Mounts ?? [])
    .filter(({ Type, RW }) => Type === 'bind' && RW)
    .map(({ Source, Destination }) => ({ type: 'bind', source: Source, target: Destination }))
  return dataOf({ name: '', services: { container: { volumes } } }, directory || noDirectory).map(({ key }) => key)
}
