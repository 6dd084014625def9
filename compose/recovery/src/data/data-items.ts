/** Finds the data of containers on this host, and the containers that use it. Touches no network mount. */

import { posix } from 'node:path'
import { splitPhase } from 'registry/replacements'
import { containerRootOf } from 'rollcall-core/engine/container-root'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import type { MountList } from 'rollcall-core/model/backups/mount-list'
import { directoryNameOf } from 'rollcall-core/model/backups/snapshots'
import { type DataKind, dataKindOf, updatesCtime } from 'rollcall-core/model/data-kinds'
import { type DataMode, modeOfMount } from 'rollcall-core/model/data-modes'
import { deviceOf, isSystemPath } from 'rollcall-core/model/data-places'
import type { ContainerSummary, InspectedVolume, MountPoint } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import type { RecoveryContext } from '../host/context.ts'
import { type Place, placeOf } from '../moves/survey.ts'

export interface DataItem {
  /** The directory in a snapshot. */
  name: string
  /** Such as "the volume shop_data". */
  title: string
  place: Place
  /** Set for a volume in Docker's own directory. */
  volume?: string | undefined
  /** How Docker lists a mount of this item. */
  source: string
  /** Undefined for ordinary data, and for a single file. */
  mode?: Exclude<DataMode, 'shared'> | undefined
}

/** `skipped` explains each writable mount that may hold data, but belongs to the host or to another system. Shared data is in neither list. */
export async function dataItemsOf(
  { root, engine }: RecoveryContext,
  containers: readonly MountList[],
  plannedVolumes: readonly InspectedVolume[] = [],
  table: MountTable = new MountTable(root),
): Promise<{ items: DataItem[]; skipped: string[] }> {
  const found: DataItem[] = []
  const skipped = new Set<string>()
  for (const { number, mounts, modes } of containers.toSorted((one, other) => one.number - other.number))
    for (const mount of mounts.toSorted(byDestination)) {
      const { Type, Name = '', Source, Destination, RW } = mount
      const mode = modeOfMount(modes, mount)
      if (!RW || (Type !== 'volume' && Type !== 'bind') || mode === 'shared') continue
      const title =
        Type === 'bind'
          ? `the path ${Source}`
          : isAnonymousVolume(Name)
            ? `the anonymous volume at ${Destination}`
            : `the volume ${Name}`
      if (Type === 'volume' && isRemoteVolume(table, mount)) {
        skipped.add(`${title} is not on this host's disk`)
        continue
      }
      const volume =
        Type === 'volume'
          ? (plannedVolumes.find((each) => each.Name === Name) ?? (await engine.volumes.inspect(Name)))
          : undefined
      const path = volume ? deviceOf(volume) : Source
      const { kind, place } = survey(root, table, volume, path ?? volume?.Mountpoint ?? '')
      if (kind === 'driver' || kind === 'network-volume') skipped.add(`${title} is not on this host's disk`)
      else if (kind === 'device-volume')
        skipped.add(
          `${title} is on the device ${volume?.Options?.device}, which Docker mounts only for running containers`,
        )
      else if (kind === 'network-path') skipped.add(`${title} is on a network mount`)
      else if (kind === 'system-path' && place?.type === 'directory') skipped.add(`${title} is a system path`)
      else if (kind === 'local' && place) {
        const isTaken = found.some(({ name }) => name === directoryNameOf(Destination))
        const name = directoryNameOf(Destination, isTaken ? number : 1)
        found.push({
          name,
          title,
          place,
          volume: path === undefined ? Name : undefined,
          source: volume?.Mountpoint ?? Source,
          ...(mode && place.type !== 'file' && { mode }),
        })
      }
    }
  const isInside = ({ place: { path } }: DataItem, at: number): boolean =>
    found.some(({ place }, other) => (place.path === path ? other < at : isWithin(path, place.path)))
  // Symbolic links can put mounts with different modes inside each other.
  const withCommonMode = ({ mode, ...item }: DataItem): DataItem =>
    mode && found.every((other) => other.mode === mode || !isWithin(other.place.path, item.place.path))
      ? { ...item, mode }
      : item
  return { items: found.filter((item, at) => !isInside(item, at)).map(withCommonMode), skipped: [...skipped] }
}

/** Touches the path only if it is on a disk of the host. */
function survey(
  root: string,
  table: MountTable,
  volume: InspectedVolume | undefined,
  path: string,
): { kind: DataKind; place?: Place } {
  const resolved = table.resolve(path)
  const kind = dataKindOf({ volume, fileSystem: table.mountOf(resolved).fileSystem })
  if (kind !== 'local') return { kind }
  const place = placeOf(root, resolved, table)
  return { kind: dataKindOf({ volume, paths: [path, place.path], isSpecial: place.type === 'other' }), place }
}

/** To inspect such a volume, Docker may wait for its driver or its server. */
const isRemoteVolume = (table: MountTable, { Driver, Source }: MountPoint): boolean =>
  (Driver || 'local') !== 'local' || (Source !== '' && table.isOnNetwork(Source))

const byDestination = (one: MountPoint, other: MountPoint): number => (one.Destination < other.Destination ? -1 : 1)

/** Includes stopped containers. A container that mounts a system path, such as `/`, does not count. */
export async function usersOf(
  { root, engine }: RecoveryContext,
  all: readonly ContainerSummary[],
  items: readonly DataItem[],
  { writersOnly = false } = {},
): Promise<ContainerSummary[]> {
  const table = new MountTable(root)
  const paths = items.flatMap(({ place, source }) => [place.path, source])
  const overlaps = (path: string): boolean =>
    paths.some(
      (each) =>
        isWithin(path, each) || (isWithin(each, path) && !isSystemPath(path) && !/\/docker(\/volumes)?$/.test(path)),
    )
  const leadsToItem = (path: string): boolean =>
    posix.isAbsolute(path) && path !== '/' && (overlaps(path) || (!isSystemPath(path) && overlaps(table.resolve(path))))
  const isUse = async (mount: MountPoint): Promise<boolean> => {
    if (leadsToItem(mount.Source)) return true
    if (mount.Type !== 'volume' || isRemoteVolume(table, mount)) return false
    const volume = await engine.volumes.find(mount.Name ?? '')
    return volume !== undefined && [volume.Mountpoint ?? '', deviceOf(volume) ?? ''].some(leadsToItem)
  }
  const users: ContainerSummary[] = []
  for (const container of all.filter(({ Labels }) => !Labels['rollcall.helper'])) {
    const mounts = (container.Mounts ?? []).filter(({ RW }) => RW || !writersOnly)
    if ((await Promise.all(mounts.map(isUse))).includes(true)) users.push(container)
  }
  return users
}

/** The name of a container that could change the items now. */
export async function runningUserOf(context: RecoveryContext, items: readonly DataItem[]): Promise<string | undefined> {
  const users = await usersOf(context, await context.engine.containers.list({}), items)
  return users.find(({ State }) => /^(running|paused|restarting)$/.test(State))?.Names[0]?.slice(1)
}

export const hasReliableTimes = ({ fileSystem, mountsBelow }: Place): boolean =>
  updatesCtime(fileSystem) && mountsBelow.length === 0

/** Without one-off containers, and without a successor that has not started. */
export const containersOfService = (
  all: readonly ContainerSummary[],
  project: string,
  service: string,
): ContainerSummary[] =>
  all.filter(({ Labels, Names, State }) => {
    const identity = composeIdentity(Labels)
    const isWaiting = State === 'created' && splitPhase(Names[0] ?? '').phase !== undefined
    return identity?.project === project && identity.service === service && !identity.isOneOff && !isWaiting
  })

/** The host's `UID.GID` that containers see as root. */
export async function rootOwnerOf({ engine }: RecoveryContext): Promise<string> {
  const { uid, gid } = await containerRootOf({ engine })
  return `${uid}.${gid}`
}
