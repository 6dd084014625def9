/**
 * The data that a changed Compose file leaves behind. `up` finds and records that data, and `status` names it while it exists and nothing
 * mounts it. Only the check of a path starts a helper.
 */

import { shellWord } from 'registry/shell-word'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { dataKindOf } from 'rollcall-core/model/data-kinds'
import { deviceOf, isSystemPath } from 'rollcall-core/model/data-places'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf, type HostContainer, isAnonymousVolume, namedVolumesOf } from 'rollcall-core/model/observed-record'
import { dataMountsOf, mountsOf } from 'rollcall-core/model/placement/project-data'
import type { FormerData } from 'rollcall-core/model/project-record'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from './project-planner.ts'
import { containersOf, type ProjectState } from './project-state.ts'

type ServiceFormerData = FormerData & { service: string }

/** Updates the record. @param before the project's containers before `up` @returns the data that this `up` has left behind */
export async function recordFormerData(
  resources: Resources,
  state: ProjectState,
  { project, directory }: ProjectModel,
  before: readonly HostContainer[],
): Promise<ServiceFormerData[]> {
  const mounts = mountsOf(project, directory)
  const dataMounts = dataMountsOf(project, directory)
  const isUndeclared = ({ host, source }: FormerData): boolean =>
    !mounts.some(({ key }) => overlaps(source, sourceOf(state, key, host)))
  const mountedKeys = new Map<string, string[]>()
  const dropped = droppedAnonymousVolumes(before, containersOf(state))
  for (const [service, { dataKeys, volumes, paths }] of Object.entries(state.record.services)) {
    if (
      state.record.containers.some((each) => serviceOf(each) === service && state.unobservedHosts.includes(each.host))
    )
      continue
    const declared = dataMounts.flatMap((each) => (each.service === service ? each.key : []))
    const current = union(declared, keysOf(containersOf(state), service))
    mountedKeys.set(service, current)
    // Until an `up` has recorded `dataKeys`, the record has only these lists, which include the mounts of `run --volume`.
    const known = dataKeys ?? (before.length > 0 ? [] : [...volumes.map(volumeKey), ...Object.keys(paths)])
    for (const key of union(known, keysOf(before, service)).filter((each) => !current.includes(each)))
      for (const host of paths[key] ?? (await hostsOfVolume(resources, key)))
        dropped.push({ service, host, source: sourceOf(state, key, host) })
  }
  const recorded = formerDataOf(state).filter(isUndeclared)
  const added = dropped.filter((each) => isUndeclared(each) && !isSystemPath(each.source))
  const remaining = added.length > 0 ? await unusedData(resources, state, [...added, ...recorded]) : recorded
  for (const [name, record] of Object.entries(state.record.services)) {
    const own = remaining.flatMap(({ service, ...data }) => (service === name ? data : []))
    record.formerData = own.length > 0 ? own : undefined
    record.dataKeys = mountedKeys.get(name) ?? record.dataKeys
  }
  return remaining.filter((each) => added.includes(each))
}

export const formerDataOf = ({ record }: Pick<ProjectState, 'record'>): ServiceFormerData[] =>
  Object.entries(record.services).flatMap(([service, { formerData = [] }]) =>
    formerData.map((data) => ({ ...data, service })),
  )

/** The candidates that may still exist, and that no container mounts and no other project uses. Each is listed once. */
export async function unusedData(
  resources: Resources,
  state: ProjectState,
  candidates: readonly ServiceFormerData[],
): Promise<ServiceFormerData[]> {
  const others = [...(await resources.records.projects())].filter(([name]) => name !== state.name)
  const containers = [
    ...state.containers,
    ...state.otherContainers.map(({ host, value }) => ({ host: host.name, container: value })),
  ].filter(({ container }) => !container.Labels['rollcall.helper'])
  const found = resources.hosts.all.map(async (host) => {
    const mounted = containers.flatMap((each) => (each.host === host.name && each.container.Mounts) || [])
    const used = others
      .flatMap(([name, record]) =>
        Object.values(record.services)
          .flatMap(({ dataKeys, volumes, paths }) => dataKeys ?? [...volumes.map(volumeKey), ...Object.keys(paths)])
          .map((key) => sourceOf({ name, record }, key, host.name)),
      )
      .concat(mounted.map(({ Name, Source }) => Name || Source))
    const unused = candidates
      .filter((each) => each.host === host.name && !used.some((source) => overlaps(each.source, source)))
      .filter(({ source }, at, all) => all.findIndex((other) => other.source === source) === at)
    if (state.unobservedHosts.includes(host.name)) return unused
    const paths = unused.filter(({ source }) => isPath(source))
    const facts =
      paths.length > 0
        ? await resources.files
            .examine(
              host,
              paths.map(({ source }) => source),
            )
            .catch(() => [])
        : []
    const existing = paths.filter((_, at) => facts[at]?.hasData ?? true)
    for (const each of unused.filter(({ source }) => !isPath(source))) {
      const volume = await host.engine.volumes.find(each.source)
      // The directory behind a volume has its own entry.
      if (volume && !deviceOf(volume) && dataKindOf({ volume }) !== 'memory-volume') existing.push(each)
    }
    return existing
  })
  return (await Promise.all(found)).flat()
}

export function formerDataText({ service, host, source, target }: ServiceFormerData): string {
  const text = (title: string, recovery: string, removal: string): string =>
    `${service} no longer mounts ${title}, whose data stays on ${host}. To get the data back, ${recovery}. If you no longer need it, ${removal}.`
  if (isPath(source)) return text(`the path ${source}`, 'mount the former path again', `delete the path on ${host}`)
  const removal = `volume rm ${shellWord(source)}`
  return target === undefined
    ? text(`the volume ${source}`, 'mount the volume again', `run "docker --context rollcall ${removal}"`)
    : text(
        `the anonymous volume at ${target}`,
        `copy it from the volume ${source}`,
        `run "docker ${removal}" on ${host}`,
      )
}

/** A service that still has an anonymous volume in that place was scaled down, or got a new volume on request. */
function droppedAnonymousVolumes(
  before: readonly HostContainer[],
  after: readonly HostContainer[],
): ServiceFormerData[] {
  const volumesOf = (containers: readonly HostContainer[]): ServiceFormerData[] =>
    containers.flatMap(({ host, container }) =>
      (container.Mounts ?? []).flatMap(({ Name: source = '', Destination: target, RW }) =>
        RW && isAnonymousVolume(source) ? { service: serviceOf(container), host, source, target } : [],
      ),
    )
  const kept = volumesOf(after)
  return volumesOf(before).filter(
    ({ service, target }) => !kept.some((each) => each.service === service && each.target === target),
  )
}

async function hostsOfVolume({ records }: Resources, key: string): Promise<string[]> {
  const [, record] = [...(await records.volumes('consistent'))].find(([name]) => volumeKey(name) === key) ?? []
  return Object.entries(record?.hosts ?? {}).flatMap(([host, state]) => (state === 'created' ? host : []))
}

const keysOf = (containers: readonly HostContainer[], service: string): string[] =>
  containers
    .filter(({ container }) => serviceOf(container) === service)
    .flatMap(({ container }) => [
      ...namedVolumesOf(container).map(volumeKey),
      ...dataPathsOf(container, composeIdentity(container.Labels)?.directory ?? ''),
    ])

/** The name of the volume, or the path on the host. */
function sourceOf({ name: project, record }: Pick<ProjectState, 'name' | 'record'>, key: string, host: string): string {
  const name = key.slice(key.indexOf(':') + 1)
  const place = { project, adoptedDirectory: record.adoptedDirectories[host] }
  return key.startsWith('project:') ? pathOnHost(place, { path: name, isData: true }) : name
}

/** Whether deleting the data would delete something of the mount. A mount of a system path, such as `/`, does not count. */
export const overlaps = (data: string, mount: string): boolean =>
  data === mount ||
  (isPath(data) && isPath(mount) && (isWithin(mount, data) || (isWithin(data, mount) && !isSystemPath(mount))))

const isPath = (source: string): boolean => source.startsWith('/')
const volumeKey = (name: string): string => `volume:${name}`
const serviceOf = ({ Labels }: Pick<ContainerSummary, 'Labels'>): string => composeIdentity(Labels)?.service ?? ''
