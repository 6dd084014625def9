/** Brings a project's record up to date with its containers. This also adopts a project that was started without the plugin. Pure. */
import { posix } from 'node:path'
import type { ContainerSummary } from '../engines/docker-shapes.ts'
import { composeIdentity, pathsLabel } from '../engines/labels.ts'
import type { ProjectRecord, ServiceRecord } from './records.ts'

export interface HostContainer {
  host: string
  container: ContainerSummary
}

export const isAnonymousVolume = (name: string): boolean => /^[0-9a-f]{64}$/.test(name)

export const namedVolumesOf = ({ Mounts }: ContainerSummary): string[] =>
  (Mounts ?? []).flatMap(({ Type, Name = '' }) => (Type === 'volume' && !isAnonymousVolume(Name) ? [Name] : []))

export const union = <T>(...lists: (readonly T[] | undefined)[]): T[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
]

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
      if (key.startsWith('project:') && container.Labels[pathsLabel] === undefined) {
        record.adoptedDirectories[host] ??= identity.directory
      }
    }
    if (identity.isOneOff) continue
    observed.set(identity.service, { ...observed.get(identity.service), [identity.number]: host })
    const { Id, Names, Image, Created } = container
    // Other labels can hold passwords.
    const labels = Object.entries(container.Labels).filter(([name]) => name.startsWith('com.docker.compose.'))
    record.containers.push({ host, Id, Names, Image, Created, Labels: Object.fromEntries(labels) })
  }
  for (const [service, replicas] of observed) Object.assign(serviceRecordIn(record, service).replicas, replicas)
  return record
}

function dataPathsOf({ Labels, Mounts }: ContainerSummary, directory: string): string[] {
  const labelled = Labels[pathsLabel]
  if (labelled !== undefined) return JSON.parse(labelled)
  return (Mounts ?? [])
    .filter(({ Type, RW }) => Type === 'bind' && RW)
    .map(({ Source }) => {
      const path = posix.relative(directory, Source)
      return directory === '' || /^\.\.(\/|$)/.test(path) ? `path:${Source}` : `project:${path || '.'}`
    })
}
