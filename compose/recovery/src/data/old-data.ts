/** Takes data out of use without deleting it, under the same names as a move. */

import fs from 'node:fs'
import { posix } from 'node:path'
import { shellWord } from 'registry/shell-word'
import { mountListOf } from 'rollcall-core/model/backups/mount-list'
import type { HostDataModes } from 'rollcall-core/model/data-modes'
import { sharedWithHost } from 'rollcall-core/model/data-places'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { otherUsersOf } from 'rollcall-core/model/failover/failover-plan'
import { isInUnit } from 'rollcall-core/model/failover/failover-policy'
import { composeIdentity } from 'rollcall-core/model/labels'
import { changeId, oldCopyPath } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { isSharedPath, sharedIn } from 'rollcall-core/model/shared-data'
import type { RecoveryContext } from '../host/context.ts'
import { withHostLock } from '../host/host-lock.ts'
import { MirrorRecords } from '../host/mirror-records.ts'
import { setAside } from '../moves/renames.ts'
import { placeOf } from '../moves/survey.ts'
import { type DataItem, dataItemsOf, usersOf } from './data-items.ts'

/** The parts of a move's item that the renames read. */
export function movedItemOf({ title, place, volume }: DataItem, staging = ''): MovedItem {
  const { path, type } = place
  return {
    title,
    from: path,
    to: path,
    isFile: type === 'file',
    staging,
    existing: path,
    inner: [],
    ...(volume && { volume }),
  }
}

interface OldPlace {
  /** A path of the host. */
  oldCopy: string
  /** Set if the place is a new volume. */
  volume: string | undefined
  /** The command that removes the old data. */
  removal: string
}

/** Chooses where the item's old data goes, and creates the volume for that data. */
export async function createOldPlace({ engine }: RecoveryContext, item: DataItem, id: string): Promise<OldPlace> {
  const { path, mountPoint } = item.place
  const volume = path.endsWith(`/${item.volume}/_data`) && mountPoint !== path ? item.volume : undefined
  const oldCopy = oldCopyPath(path, mountPoint === path, id, volume)
  const oldVolume = posix.basename(posix.dirname(oldCopy))
  // Without Compose's labels, `down --volumes` leaves this volume alone.
  if (volume) await engine.volumes.create({ Name: oldVolume })
  return { oldCopy, volume, removal: volume ? `docker volume rm ${oldVolume}` : `rm -r ${shellWord(oldCopy)}` }
}

/** Leaves nothing that could fail between the renames. Undefined if the item holds nothing. */
export async function prepareSettingAside(
  context: RecoveryContext,
  item: DataItem,
  id: string,
): Promise<(OldPlace & { setAside(): void }) | undefined> {
  const { root } = context
  const place = placeOf(root, item.place.path)
  if (place.isEmpty) return undefined
  const oldPlace = await createOldPlace(context, { ...item, place }, id)
  const { oldCopy, volume } = oldPlace
  return {
    ...oldPlace,
    setAside(): void {
      if (!setAside(root, { ...movedItemOf({ ...item, place, volume }), oldCopy }))
        throw new Error(`cannot set ${item.title} aside, because ${oldCopy} exists. Run the command again`)
    },
  }
}

/**
 * Removes containers that a restore has replaced, ends their backups, and sets their data aside. Also finishes an interrupted call, even without `ids`.
 * @param ids at least twelve digits of each. Only the project's containers count
 * @param modes in addition to those in this host's plans
 * @returns the commands that remove the old data
 */
export async function retireContainers(
  context: RecoveryContext,
  project: string,
  ids: readonly string[],
  modes?: HostDataModes,
): Promise<string[]> {
  const { engine, files } = context
  const isReplaced = ({ Id, Labels }: ContainerSummary): boolean =>
    composeIdentity(Labels)?.project === project &&
    [...ids, ...files.retiring(project)].some((id) => id.slice(0, 12) === Id.slice(0, 12))
  const hasWork =
    files.retiring(project).length > 0 || (ids.length > 0 && (await engine.containers.list({})).some(isReplaced))
  // The plugin's helper and the worker may both have learned of the replacement.
  return hasWork
    ? withHostLock(files, () => retire(context, project, isReplaced, modes), `retirement-${project}.lock`)
    : []
}

/** What any plan of this host calls shared. While a share is unmounted, only the plans tell its mount point from local data. */
async function sharedModesOf(
  { files, failoverFiles }: RecoveryContext,
  project: string,
  givenModes: HostDataModes | undefined,
): Promise<HostDataModes> {
  const units = (await failoverFiles.units()).filter((name) => name.startsWith(`${project}.`))
  const plans = await Promise.all(units.map((name) => failoverFiles.plan(name)))
  const known = [...plans, ...(files.plan(project)?.jobs ?? [])].map((each) => each?.dataModes)
  return Object.fromEntries([givenModes, ...known].flatMap((modes) => sharedIn(modes)).map((name) => [name, 'shared']))
}

async function retire(
  context: RecoveryContext,
  project: string,
  isReplaced: (container: ContainerSummary) => boolean,
  givenModes: HostDataModes | undefined,
): Promise<string[]> {
  const { engine, files, root, log } = context
  const all = await engine.containers.list({})
  const old = all.filter(isReplaced)
  if (old.length === 0) {
    files.setRetiring(project, [])
    return []
  }
  const modes = await sharedModesOf(context, project, givenModes)
  // The fence of a unit opens when its members are gone.
  const fenced = otherUsersOf(
    project,
    old.filter(({ Labels }) => isInUnit(Labels)),
    all,
    modes,
  ).filter(({ Labels }) => composeIdentity(Labels)?.isOneOff !== false)
  await Promise.all([
    ...old.map(({ Id }) => engine.containers.stopAndHold(Id)),
    ...fenced.map(({ Id }) => engine.containers.stop(Id)),
  ])
  for (const { Id, Labels } of fenced) if (composeIdentity(Labels)) await engine.containers.discard(Id)
  // Until the containers are gone, no backup may upload the emptied data.
  files.setRetiring(
    project,
    old.map(({ Id }) => Id),
  )
  const { items } = await dataItemsOf(
    context,
    old.map((each) => mountListOf(each, modes)),
  )
  const others = all.filter((each) => !old.includes(each) && !fenced.includes(each))
  const unshared: DataItem[] = []
  // A symbolic link can lead to the mount point of a share.
  for (const item of items.filter(({ place }) => !isSharedPath(modes, place.path)))
    if (!sharedWithHost.test(item.place.path) && (await usersOf(context, others, [item])).length === 0)
      unshared.push(item)
  const removals: string[] = []
  const records = new MirrorRecords(files, project)
  for (const item of unshared) {
    const step = await prepareSettingAside(context, item, changeId(project, context.now()))
    if (step === undefined) continue
    const { handover, oldData } = records
    const isHandedOver = handover !== undefined && old.every(({ Id }) => handover.containerIds.includes(Id))
    const unproven = oldData.unproven.filter((path) => fs.existsSync(root + path))
    if (isHandedOver) records.saveOldData({ ...oldData, unproven: [...unproven, step.oldCopy] })
    step.setAside()
    removals.push(step.removal)
    if (isHandedOver)
      records.saveHandover({ ...handover, oldCopies: { ...handover.oldCopies, [item.place.path]: step.oldCopy } })
  }
  const plan = files.plan(project)
  const services = old.map(({ Labels }) => composeIdentity(Labels)?.service)
  if (plan) files.savePlan(project, { ...plan, jobs: plan.jobs.filter(({ service }) => !services.includes(service)) })
  for (const { Id } of old) await engine.containers.remove(Id, { force: true })
  files.setRetiring(project, [])
  for (const { volume, place } of unshared)
    if (volume && placeOf(root, place.path).isEmpty) await engine.volumes.remove(volume).catch(() => {})
  const names = old.map(({ Names }) => Names[0]?.slice(1)).join(', ')
  // The old data may have lost writes, or become the next mirror. `prune` tells which data is redundant.
  const advice = removals.length > 0 ? '. To review the old data, run "docker rollcall prune --dry-run"' : ''
  log('info', `removed ${names}, which a restore, a takeover or a handover has replaced${advice}`)
  return removals
}
