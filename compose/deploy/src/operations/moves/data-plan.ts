/** Decides what a move does with each mount of its containers, and whether that is safe. Pure. */

import { posix } from 'node:path'
import { isNeverData } from 'registry/data-paths'
import { shellWord } from 'registry/shell-word'
import { neededSizeText, sizeText } from 'registry/size-text'
import { dataKindOf, isLocalFuse, isNetworkFileSystem, updatesCtime } from 'rollcall-core/model/data-kinds'
import type { DataMode } from 'rollcall-core/model/data-modes'
import { deviceOf, hostLogs, sharedWithHost } from 'rollcall-core/model/data-places'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { oldCopyPath, stagingPath } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { contains } from 'rollcall-core/model/placement/project-data'
import type { Content, Place } from 'rollcall-recovery/moves/survey'

/** A path or a volume that the containers mount, as both hosts have it now. */
export interface SurveyedMount {
  title: string
  /** False for a path of the host to which no container of the project writes. */
  isData: boolean
  /** The path on the source, before links are resolved. */
  source: string
  from: Place
  to: Place
  volume?: { from: InspectedVolume; to: InspectedVolume | undefined }
  manifests?: MovedItem['manifests']
  /** Whether the path is in a directory of the user that Rollcall has adopted: `directory` if it is that directory or above it. */
  adopted?: 'directory' | 'below' | undefined
  isProjectDirectory?: boolean
  /** Whether no container of the move writes through this path. */
  isReadOnly?: boolean
  mode?: DataMode | undefined
}

interface DataPlanInput {
  /** Unique for the project and the time. */
  id: string
  source: string
  target: string
  mounts: readonly SurveyedMount[]
  /** Docker's own directory on the source. */
  dockerRoot: string
}

interface DataPlan {
  items: MovedItem[]
  /** What happens to the mounts that are not copied. */
  notes: string[]
  conflicts: string[]
}

export function planData(input: DataPlanInput): DataPlan {
  const plan: DataPlan = { items: [], notes: [], conflicts: [] }
  for (const mount of input.mounts.toSorted((a, b) => a.from.path.length - b.from.path.length)) {
    const { title, from, to } = mount
    const outer = plan.items.find((item) => contains(item.from, from.path))
    if (outer !== undefined) {
      if (posix.relative(outer.from, from.path) === posix.relative(outer.to, to.path))
        outer.inner.push({ to: to.path, isFile: from.type === 'file' })
      else plan.conflicts.push(`${title} is part of ${outer.title} on ${input.source}, but not on ${input.target}.`)
      continue
    }
    const exception = mount.mode === 'shared' ? sharedExceptionOf(input, mount) : exceptionOf(input, mount)
    const conflict = exception ? exception.conflict : copyConflictOf(input, mount)
    if (conflict) plan.conflicts.push(conflict)
    else if (exception) plan.notes.push(exception.note)
    else plan.items.push(itemOf(input, mount, plan.items.length))
  }
  return plan
}

interface Exception {
  note: string
  conflict: string | false
}

/** Shared data is never copied, wherever it lies. */
function sharedExceptionOf(input: DataPlanInput, mount: SurveyedMount): Exception {
  const { source, target } = input
  const { title, from, to, volume } = mount
  const kind = dataKindOf({ volume: volume?.from })
  const ofVolume = kind !== 'local' && exceptionOf(input, mount)
  if (ofVolume) return ofVolume
  const places = [
    { host: source, place: from },
    { host: target, place: to },
  ]
  // Without the share, the service on the source may have written to the local disk.
  const lacking = places.find(({ place }) => !isNetworkFileSystem(place.fileSystem) && (place === to || !place.isEmpty))
  const remedy =
    lacking?.place === to
      ? `Mount the share at ${to.path} on ${target}.`
      : `Mount the share at ${from.path} on ${source}, or remove the setting from x-rollcall.data and run \`up\`.`
  return {
    note: `${title} is shared, and is neither copied nor changed. ${target} has a network mount (${to.fileSystem}) at ${to.mountPoint}.`,
    conflict: lacking
      ? `${title} is shared, but is not on a network mount on ${lacking.host}. ${remedy}`
      : definitionConflictOf(input, mount),
  }
}

function definitionConflictOf({ target }: DataPlanInput, { title, volume }: SurveyedMount): string | false {
  if (volume?.to === undefined) return false
  const [from, to] = [volume.from, volume.to].map((each) => JSON.stringify([each.Driver, each.Options ?? {}]))
  return from !== to && `${title} exists on ${target} with another driver or other options.`
}

/** Undefined if the mount is copied. */
function exceptionOf(input: DataPlanInput, mount: SurveyedMount): Exception | undefined {
  const { source, target, dockerRoot } = input
  const { title, isData, source: path, from, to, volume, manifests } = mount
  const kind = dataKindOf({
    volume: volume?.from,
    paths: [path, from.path],
    fileSystem: from.fileSystem,
    isSpecial: from.type === 'other',
  })
  const exception = (reason: string, result: string, lack: string | false) => ({
    note: `${title} ${reason}, and is not copied. ${result}`,
    conflict: lack && `${title} ${reason}, and is never copied. ${lack}`,
  })
  if (volume !== undefined) {
    const { Driver, Options } = volume.from
    const conflict = definitionConflictOf(input, mount)
    if (conflict) return { note: '', conflict }
    if (kind === 'driver') {
      const lack = !volume.to && `Make the volume available on ${target}.`
      return exception(`has the driver ${Driver}`, `The driver provides it on ${target}.`, lack)
    }
    if (kind === 'memory-volume' || kind === 'network-volume' || kind === 'device-volume') {
      const lack = kind === 'device-volume' && `Its device belongs to ${source}.`
      return exception(`has the type ${Options?.type}`, `${target} gets a volume with the same options.`, lack)
    }
  }
  // One host may export its pool of disks to the other.
  const fileSystems = [from.fileSystem, to.fileSystem]
  const isShare =
    fileSystems.some(isNetworkFileSystem) && fileSystems.every((each) => isNetworkFileSystem(each) || isLocalFuse(each))
  if (kind === 'network-path' || isShare) {
    const lack = !(isShare && to.type === from.type && to.isEmpty === from.isEmpty)
    const result = `${target} must have the same share at ${to.path}.`
    return exception(
      `is on a network mount (${fileSystems.find(isNetworkFileSystem)})`,
      result,
      lack && `Mount the share at ${to.path} on ${target}.`,
    )
  }
  if (volume !== undefined && deviceOf(volume.from) === undefined) return undefined
  const isSystem = kind === 'system-path' || contains(dockerRoot, from.path) || contains(from.path, dockerRoot)
  if (isData && !isSystem) return undefined
  if (isData && (manifests || !(isNeverData(path) || hostLogs.test(path)))) {
    const advice =
      'Keep the data in a directory of its own, or mount the path read-only if it holds no data of the service.'
    return exception('is a system path', '', advice)
  }
  const lack = to.isEmpty && !from.isEmpty && `Provide it on ${target} first.`
  return exception(isSystem ? 'is a system path' : 'is read-only', `The service uses the path of ${target}.`, lack)
}

function copyConflictOf({ source, target, mounts }: DataPlanInput, mount: SurveyedMount): string | undefined {
  const { title, from, to } = mount
  const volume = plainVolumeOf(mount)
  if (from.type === 'missing') return `${title} does not exist on ${source}.`
  for (const [host, place] of [
    [source, from],
    [target, to],
  ] as const) {
    const isUnusual = volume
      ? !place.path.endsWith(`/${volume}/_data`) || place.mountPoint.includes(`/${volume}`)
      : from.type === 'file' && place.mountPoint === place.path
    const [nested = isUnusual ? place.path : undefined] = place.mountsBelow
    if (nested !== undefined)
      return `${title} includes another mount at ${nested} on ${host}, which is never copied or changed. Unmount it first.`
  }
  if (isNetworkFileSystem(to.fileSystem))
    return `${title} would be written to a network mount (${to.fileSystem}) on ${target}.`
  if (to.isEmpty && (to.type === 'missing' || from.type === 'directory')) return undefined
  const canSetAside = to.type === 'directory' && !sharedWithHost.test(to.path) && !mount.isProjectDirectory
  if (canSetAside && copyModeOf(mounts, mount) === 'disposable') return undefined
  const refusal = `${title} exists on ${target} already, and a move never overwrites data.`
  if (sharedWithHost.test(to.path))
    return `${refusal} If the service only reads the path, mount it read-only. Otherwise rename it on ${target}, unless that host needs it.`
  const removal = volume
    ? `docker volume rm ${volume}`
    : to.mountPoint === to.path
      ? `find ${shellWord(to.path)} -mindepth 1 -delete`
      : `rm -r ${shellWord(to.path)}`
  return `${refusal} If you no longer need that data, run \`${removal}\` on ${target}.`
}

const plainVolumeOf = ({ volume }: SurveyedMount): string | undefined =>
  volume && deviceOf(volume.from) === undefined ? volume.from.Name : undefined

function itemOf({ id, mounts }: DataPlanInput, mount: SurveyedMount, number: number): MovedItem {
  const { title, from, to, manifests, adopted } = mount
  const mode = copyModeOf(mounts, mount)
  const volume = plainVolumeOf(mount)
  const oldCopy = oldCopyPath(from.path, from.mountPoint === from.path, id, volume)
  return {
    title,
    from: from.path,
    to: to.path,
    isFile: from.type === 'file',
    staging: stagingPath(to.path, to.mountPoint === to.path, id, number),
    existing: volume ? to.path : to.existing,
    inner: [],
    ...(adopted !== 'directory' && !sharedWithHost.test(from.path) && { oldCopy }),
    ...(volume && { volume }),
    ...(manifests && { manifests }),
    ...(mode && { mode }),
  }
}

/** Undefined if the mount is copied as ordinary data. */
function copyModeOf(mounts: readonly SurveyedMount[], { from, mode }: SurveyedMount): MovedItem['mode'] {
  // Symbolic links can put data of another mode inside a directory.
  const hasOtherData = mounts.some(
    (each) =>
      contains(from.path, each.from.path) && each.from.type !== 'file' && !each.isReadOnly && each.mode !== mode,
  )
  if (from.type !== 'directory' || hasOtherData || mode === 'shared') return undefined
  return mode === 'write-once' && !updatesCtime(from.fileSystem) ? undefined : mode
}

/** The disposable data that the target has already. Each `from` is a path of the target, which the move sets aside. */
export function displacedItems({ id, mounts }: DataPlanInput, items: readonly MovedItem[]): MovedItem[] {
  return items.flatMap((item) => {
    const { to } = mounts.find(({ from }) => from.path === item.from) as SurveyedMount
    const oldCopy = oldCopyPath(to.path, to.mountPoint === to.path, id, item.volume)
    return item.mode === 'disposable' && !to.isEmpty ? { ...item, from: to.path, oldCopy } : []
  })
}

/** The name of the volume that keeps the old copy of a volume. */
export const oldVolumeOf = ({ oldCopy = '' }: MovedItem): string => posix.basename(posix.dirname(oldCopy))

/** The command that deletes the old copy of an item. */
export const removalOf = (item: MovedItem): string =>
  item.volume ? `docker volume rm ${oldVolumeOf(item)}` : `rm -r ${shellWord(item.oldCopy ?? '')}`

/** Where the old copy of an item is, and the command that puts it back. */
export function restoreAdvice(item: MovedItem, isSetAside: boolean): string {
  const { title, volume, from, oldCopy = '' } = item
  const place = shellWord(from)
  const old = shellWord(oldCopy)
  if (volume && isAnonymousVolume(volume))
    return `${title} is in ${isSetAside ? old : place}. If its container is created again, copy the content into the new volume.`
  if (!isSetAside) return `${title} is in place.`
  const command = volume
    ? `docker volume create ${volume} && cp -a ${old}/. ${place}`
    : contains(from, oldCopy)
      ? `find ${old} -mindepth 1 -maxdepth 1 -exec mv -n -t ${place} {} +`
      : `mv -T ${old} ${place}`
  return `${title} is in ${old}. To restore it, run as root: ${command}`
}

/** Leaves room for another block size, and for the service to start. */
export function spaceConflicts(target: string, copies: readonly { to: Place; content: Content }[]): string[] {
  return [...Map.groupBy(copies, ({ to }) => to.device).values()].flatMap((group) => {
    const { mountPoint, freeBytes, freeInodes } = (group[0] as { to: Place }).to
    const needed = (key: 'bytes' | 'inodes') =>
      Math.ceil(1.05 * group.reduce((sum, each) => sum + each.content[key], 0))
    const lack = (need: unknown, free: unknown) => [
      `the data needs ${need} in ${mountPoint} on ${target}, which has ${free} free.`,
    ]
    if (needed('bytes') > freeBytes) return lack(neededSizeText(needed('bytes')), sizeText(freeBytes))
    return needed('inodes') > (freeInodes ?? Infinity) ? lack(`${needed('inodes')} inodes`, freeInodes) : []
  })
}
