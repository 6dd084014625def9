/** Decides where each volume and directory of a clone gets its content: from a backup of the source, or from data that was set aside. */

import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { type Backup, timeText } from 'rollcall-core/model/backups/backup-order'
import { directoryNameOf } from 'rollcall-core/model/backups/snapshots'
import type { InspectedVolume, MountPoint } from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { timeOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import { dataModesOn, highestEpochOf } from 'rollcall-core/model/project-record'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { isSharedMount } from 'rollcall-core/model/shared-data'
import type { SetAsideData } from 'rollcall-recovery/helper/clone-operations'
import { chooseBackups, type DataChoice } from '../../model/backups/backup-choice.ts'
import type { Resources } from '../../resources/resources.ts'
import { dataOfProject } from '../guards/cloned-data.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { mountsOn } from '../relocation/mounted-paths.ts'
import { type CopiedItem, emptyPlan, type RestorePlan } from '../restores/restore-plan.ts'
import type { RestoreTarget } from '../restores/restore-targets.ts'
import {
  depthOf,
  type LocatedData,
  locateData,
  type RestoredItem,
  restoredItemsOf,
} from '../restores/restored-items.ts'
import type { CloneSource, PastService } from './clone-source.ts'

/** The data that one takeover, restore or move has set aside on one host. */
interface SetAside {
  host: Host
  at: Millis
  names: string[]
}

/** The source at the time that the user has chosen. */
export interface SourceMoment {
  source: CloneSource
  services: ReadonlyMap<string, PastService>
  backups: readonly Backup[]
  /** Undefined for the newest backup. */
  at: Millis | undefined
  setAside: SetAside | undefined
}

/** Each volume and directory gets the time at which its own turn came. */
const settingAsideDuration: Millis = 30_000

/** @param at undefined for the newest data @throws PluginError if the reachable hosts have no such data */
export async function findSetAside(
  resources: Resources,
  source: CloneSource,
  at: Millis | undefined,
  wantedHost: Host | undefined,
): Promise<SetAside> {
  const { name: project, record } = source.state
  const { paths } = await dataOfProject(resources, project, record)
  const hosts = wantedHost ? [wantedHost] : await source.recovery.capable()
  const listOn = async (host: Host): Promise<{ host: Host; name: string; at: Millis }[]> => {
    const search = { project, paths, includesRepositories: false, modes: dataModesOn(project, record, host.name) }
    const names = await source.recovery.call(host, 'listSetAside', search)
    return names.map((name) => ({ host, name, at: timeOfOldCopy(name) ?? 0 }))
  }
  const lists = hosts.map((host) =>
    listOn(host).catch((error) => {
      source.warn(`cannot look for data that was set aside: ${messageOf(error)}`)
      return []
    }),
  )
  const all = (await Promise.all(lists)).flat().sort((one, other) => other.at - one.at)
  const newest = all.find((each) => each.at <= (at ?? Infinity))
  if (newest === undefined)
    throw new PluginError(
      404,
      `${wantedHost?.name ?? 'no reachable host'} has ${wantedHost ? 'no ' : ''}data of ${project} that was set aside${at === undefined ? '' : ` by ${timeText(at)}`}. A lost host sets its data aside when it returns. To list such data, run "docker rollcall prune --dry-run ${project}".`,
    )
  const together = all.filter(
    (each) => each.host === newest.host && Math.abs(each.at - newest.at) < settingAsideDuration,
  )
  const distance = (each: { at: Millis }): Millis => Math.abs(each.at - newest.at)
  const names = together.sort((one, other) => distance(one) - distance(other)).map(({ name }) => name)
  return { host: newest.host, at: newest.at, names }
}

/** The part of a restore's plan that concerns data. The clone's mounts get what the source had behind the same mounts. */
export async function planClonedData(
  deployment: LockedProject,
  moment: SourceMoment,
  targets: readonly RestoreTarget[],
  plannedVolumes: InspectedVolume[],
): Promise<RestorePlan> {
  const { source, backups, at } = moment
  const located = await locateData(deployment, targets, () => plannedVolumes)
  const origins = new Map(located.map((data) => [data, originOf(moment, data)]))
  const shared = located.filter((data) => origins.get(data)?.isShared)
  const ordinary = located.filter((data) => !shared.includes(data))
  const { copies, covered } = await planCopies(moment, ordinary, origins)
  const wanted = ordinary.flatMap((data) => (covered.includes(data) ? [] : { ...data, ...origins.get(data)?.wanted }))
  const choices = chooseBackups(wanted, { backups, at, now: Date.now(), mountedKeys: [], command: undefined })
  const restored = withSeparateData(await restoredItemsOf(deployment, targets, wanted, choices), choices).map(
    (each) => ({
      ...each,
      key: located.find(({ item }) => item === each.item)?.key ?? each.key,
    }),
  )
  const isFilled = ({ item }: LocatedData): boolean => [...restored, ...copies].some((each) => each.item === item)
  const lacked = located.filter((data) => !isFilled(data))
  const fateOf = ({ item }: LocatedData): string => (item.place.isEmpty ? 'starts empty' : 'stays as it is')
  const notes = lacked.flatMap((data) => {
    if (shared.includes(data))
      return `${source.state.name} has a share in place of ${data.title}, which ${fateOf(data)}.`
    return covered.includes(data) ? [] : `No backup has ${data.title}, which ${fateOf(data)}.`
  })
  for (const { title, choice } of restored.filter(({ choice }) => choice.backup.dataHost !== ''))
    notes.push(
      `${source.state.name} has separate data on each host, and ${title} gets the data of ${choice.backup.dataHost}.`,
    )
  return {
    ...emptyPlan(at),
    cloneOf: source.state.name,
    restored,
    copies,
    lacked,
    shared: shared.map(({ title }) => title),
    notes,
    highestEpoch: highestEpochOf(deployment.state.record),
  }
}

/** A clone keeps absolute paths in its own directory, so they can lie inside a mount whose backup does not have them. */
function withSeparateData(
  restored: readonly RestoredItem[],
  choices: ReadonlyMap<LocatedData, DataChoice>,
): RestoredItem[] {
  return restored.flatMap((each, at) => {
    const { item, host, key, isIncluded } = each
    const outer = restored
      .slice(0, at)
      .findLast((other) => other.host === host && isWithin(item.place.path, other.item.place.path))
    if (!isIncluded || outer === undefined || isWithin(key, outer.key)) return each
    if ([...choices.values()].includes(each.choice)) return { ...each, isIncluded: false }
    return item.place.isEmpty ? [] : each
  })
}

interface Origin {
  wanted: Pick<LocatedData, 'key' | 'dataHost' | 'mounts'>
  isShared: boolean
}

/** Undefined if the source had no such mount. */
function originOf({ source, services, backups, at, setAside }: SourceMoment, data: LocatedData): Origin | undefined {
  const { name: project, record } = source.state
  const ofServices = backups.filter((each) => data.services.includes(each.service) && each.at <= (at ?? Infinity))
  // A service can have separate data on each host.
  const backup = ofServices.find(({ dataHost }) => ['', data.host.name].includes(dataHost)) ?? ofServices[0]
  const host = { name: setAside?.host.name ?? (backup ?? backups[0])?.host ?? '' }
  const keyOf = ({ Name, Source }: MountPoint): string => Name ?? Source
  const all = [...services].flatMap(([service, { versions }]) =>
    mountsOn(source, host, versions[0]?.revision.containers[0] as ContainerSpecification, true).mounts.map((mount) => ({
      service,
      name: directoryNameOf(mount.Destination),
      mount,
    })),
  )
  const same = all.find((each) =>
    data.mounts.some(({ service, name }) => each.service === service && each.name === name),
  )
  if (same === undefined) return undefined
  const key = keyOf(same.mount)
  const mounts = all.filter(({ mount }) => keyOf(mount) === key).map(({ service, name }) => ({ service, name }))
  return {
    wanted: { key, mounts, dataHost: backup?.dataHost ?? '' },
    isShared: isSharedMount(dataModesOn(project, record, host.name), same.mount),
  }
}

/** @returns also the data inside the copied directories */
async function planCopies(
  { source, setAside }: SourceMoment,
  located: readonly LocatedData[],
  origins: ReadonlyMap<LocatedData, Origin | undefined>,
): Promise<{ copies: CopiedItem[]; covered: LocatedData[] }> {
  if (setAside === undefined) return { copies: [], covered: [] }
  const { host, names } = setAside
  if (located.length > 0 && !located.some((data) => data.host === host))
    throw new Refusal(
      `the data was set aside on ${host.name}, but the clone is on another host. Leave out --replace, and choose a new name.`,
    )
  const onHost = located.filter((data) => data.host === host && origins.get(data))
  const keys = onHost.map((data) => origins.get(data)?.wanted.key ?? '')
  const found = await source.recovery.call(host, 'matchSetAside', names, keys)
  const all = onHost.flatMap((data, at) => (found[at] ? { ...data, setAside: found[at] as SetAsideData } : []))
  const includes = (outer: CopiedItem, inner: CopiedItem): boolean =>
    outer.setAside.name === inner.setAside.name && isWithin(inner.item.place.path, outer.item.place.path)
  const copies = all
    .filter((each) => !all.some((other) => other !== each && includes(other, each)))
    .sort((one, other) => depthOf(one) - depthOf(other))
  if (copies.length === 0)
    throw new PluginError(
      404,
      `the services of the clone mount none of the data that ${host.name} set aside at ${timeText(setAside.at)}: ${union(names).join(', ')}. Name other services, or choose other data with --at.`,
    )
  return { copies, covered: onHost.filter((_data, at) => found[at]) }
}
