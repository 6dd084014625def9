/** Finds the volumes and directories of a restore on the hosts, and sorts them by what happens to each. Changes nothing. */
import type { Host } from 'rollcall-core/engine/hosts'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { type Backup, momentOf, rankBackups } from 'rollcall-core/model/backups/backup-order'
import { type MountList, mountListOf } from 'rollcall-core/model/backups/mount-list'
import { dataKeyOf, directoryNameOf } from 'rollcall-core/model/backups/snapshots'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { dataModesOn } from 'rollcall-core/model/project-record'
import type { DataItem } from 'rollcall-recovery/data/data-items'
import { type DataChoice, isOtherData, type WantedData } from '../../model/backups/backup-choice.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { containersOf } from '../projects/project-state.ts'
import type { RestoreTarget } from './restore-targets.ts'

export interface LocatedData extends WantedData {
  host: Host
  item: DataItem
  services: string[]
  /** By the present settings. */
  isDisposable: boolean
}

export interface RestoredItem extends LocatedData {
  choice: DataChoice
  /** Whether the download of an outer directory brings this data back. */
  isIncluded: boolean
}

/** All data that gets new content. */
export const changedData = (plan: {
  restored: readonly LocatedData[]
  copies: readonly LocatedData[]
}): LocatedData[] => [...plan.restored, ...plan.copies]

/** The chosen backups of a service's data, the newest first. @param keys of further data that the service mounts */
export function backupsOf(
  { restored }: { restored: readonly RestoredItem[] },
  service: string,
  keys: readonly string[] = [],
): Backup[] {
  const own = restored.filter(({ services, key }) => services.includes(service) || keys.includes(key))
  return rankBackups(union(own.map(({ choice }) => choice.backup)), Date.now())
}

/** Includes the mounts that lie inside other mounts, but no shared data. @param plannedVolumes the volumes that a host does not have yet */
export async function locateData(
  { state, recovery }: LockedProject,
  targets: readonly RestoreTarget[],
  plannedVolumes: (host: Host) => InspectedVolume[],
): Promise<LocatedData[]> {
  const found = new Map<string, LocatedData>()
  for (const { service, host, dataHost, mounts: lists, keepsPresentData } of targets) {
    const modes = dataModesOn(state.name, state.record, host.name)
    const locate = async (some: readonly MountList[]): Promise<DataItem[]> => {
      const withModes = some.map((list) => ({ ...list, modes }))
      return (await recovery.call(host, 'locate', withModes, plannedVolumes(host))).items
    }
    const items = await locate(lists)
    for (const mount of lists.flatMap(({ mounts }) => mounts))
      if (mount.RW && mount.Type === 'bind' && !items.some(({ source }) => source === mount.Source))
        items.push(...(await locate([{ number: 1, mounts: [mount] }])))
    for (const item of items.filter(({ place }) => !keepsPresentData || place.type === 'missing')) {
      const where = `${host.name} ${item.place.path}`
      const data = found.get(where) ?? {
        key: dataKeyOf(item),
        title: item.title,
        dataHost,
        host,
        item,
        mounts: [],
        services: [],
        isDisposable: (item.mode ?? modes?.[dataKeyOf(item)]) === 'disposable' && item.place.type !== 'file',
      }
      found.set(where, data)
      if (!data.services.includes(service)) data.services.push(service)
      data.mounts.push({ service, name: item.name })
    }
  }
  for (const data of found.values()) data.mounts.push(...otherMountsOf(state, data))
  return [...found.values()]
}

/** A backup without a counter does not name its data, so only the containers and the record tell which other services may have backed the data up. */
function otherMountsOf(state: ProjectState, { key, host, item, services }: LocatedData): WantedData['mounts'] {
  const sharing = containersOf(state).flatMap(({ host: name, container }) =>
    (container.Mounts ?? []).flatMap(({ Name, Source, Destination }) =>
      name === host.name && (Name ?? Source) === key
        ? { service: serviceOf(container), name: directoryNameOf(Destination) }
        : [],
    ),
  )
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[host.name] }
  const pathOf = (recorded: string): string =>
    recorded.startsWith('project:')
      ? pathOnHost(place, { path: recorded.slice('project:'.length), isData: true })
      : recorded.slice('path:'.length)
  const renamed = Object.entries(state.record.services).flatMap(([service, { volumes, paths }]) =>
    [...volumes, ...Object.keys(paths).map(pathOf)].includes(key) &&
    !state.record.containers.some((each) => serviceOf(each) === service)
      ? { service, name: item.name }
      : [],
  )
  return [...sharing, ...renamed]
    .filter(({ service }) => !services.includes(service))
    .map((mount) => ({ ...mount, isForFormat1: true }))
}

/** Outer directories come first. Adds the data of other services that lies inside a restored directory. */
export async function restoredItemsOf(
  deployment: LockedProject,
  targets: readonly RestoreTarget[],
  wanted: readonly LocatedData[],
  choices: ReadonlyMap<LocatedData, DataChoice>,
): Promise<RestoredItem[]> {
  const hostsWithPaths = new Set([...choices.keys()].flatMap(({ host, item }) => (item.volume ? [] : host)))
  const bystanders = [...hostsWithPaths].flatMap((host) =>
    containersOf(deployment.state).flatMap(({ host: name, container }) =>
      name === host.name ? { service: serviceOf(container), host, dataHost: '', mounts: [mountListOf(container)] } : [],
    ),
  )
  // A recreated service keeps its data, unless an outer directory replaces that data.
  const recreated = targets
    .filter(({ host, keepsPresentData }) => keepsPresentData && hostsWithPaths.has(host))
    .map((target) => ({
      ...target,
      keepsPresentData: false,
      mounts: target.mounts.map((list) => ({ ...list, mounts: list.mounts.filter(({ Type }) => Type === 'bind') })),
    }))
  const others = (await locateData(deployment, [...bystanders, ...recreated], () => [])).filter(
    ({ host, item }) => !wanted.some((each) => each.host === host && each.item.place.path === item.place.path),
  )
  const restored: RestoredItem[] = []
  for (const data of [...wanted, ...others].sort((a, b) => depthOf(a) - depthOf(b))) {
    const outer = restored.findLast(
      ({ host, item }) => host === data.host && isWithin(data.item.place.path, item.place.path),
    )
    const own = choices.get(data)
    if (own) {
      const isIncluded =
        outer !== undefined &&
        momentOf(outer.choice.backup) === momentOf(own.backup) &&
        !isOtherData(data, own) &&
        !isOtherData(outer, outer.choice)
      restored.push({ ...data, choice: own, isIncluded })
    } else if (outer)
      restored.push({ ...data, choice: { ...outer.choice, identity: undefined, later: undefined }, isIncluded: true })
  }
  return restored
}

export const depthOf = ({ item }: LocatedData): number => item.place.path.split('/').length
