/**
 * Moves the copies of a mirror to where the containers mount them, with the renames of a move. The mirror may be the only copy of the last
 * writes, so no failure deletes it, and each step can be repeated.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { changeId } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { manifestEntryOf, manifestPartIn } from '../data/backed-up-manifests.ts'
import { inheritIdentity } from '../data/data-identities.ts'
import { type DataItem, rootOwnerOf, runningUserOf } from '../data/data-items.ts'
import { movedItemOf, prepareSettingAside } from '../data/old-data.ts'
import { createProjectDirectory, RestoredData, requireReplaceable } from '../data/restored-data.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { CopyRecord } from '../host/mirror-records.ts'
import { stagedPathOf } from '../moves/archive.ts'
import { flushPaths, publish } from '../moves/renames.ts'
import { copySelinuxLabel } from '../system/selinux-labels.ts'
import type { Mirror } from './mirror.ts'
import { MirrorCopy } from './mirror-copy.ts'
import { type PlanWithData, unitPartsOf } from './unit-parts.ts'

interface TakenCopy extends CopyRecord {
  item: DataItem
  copy: MirrorCopy
}

/** Call in turn, for a mirror that is settled. Sets aside whatever this host has in the containers' mounts. */
export async function takeMirror(
  context: RecoveryContext,
  { records }: Mirror,
  plan: PlanWithData,
  epoch: number,
): Promise<void> {
  const { root, host, engine, files } = context
  const { project } = plan
  for (const volume of plan.data.volumes) await engine.volumes.create(volume)
  const { all, outer, lacked } = await unitPartsOf(context, plan, [])
  if (lacked !== undefined) throw new Error(`on ${host}, ${lacked}`)
  const taken = outer.map(({ item }): TakenCopy => {
    const record = records.mirror.copies[item.place.path]
    if (record === undefined) throw new Error(`the mirror lacks ${item.title}`)
    return { ...record, item, copy: new MirrorCopy(context, record.directory) }
  })
  if (records.mirror.takeover === undefined) {
    await vacate(context, project, taken)
    const paths = taken.flatMap(({ item, copy }) => (fs.lstatSync(copy.top).isDirectory() ? [] : item.place.path))
    records.saveMirror({ ...records.mirror, takeover: { epoch, files: paths } })
  }
  const moved = taken.map((each) => stage(root, project, each, records.mirror.takeover?.files ?? []))
  if (!publish(root, moved)) throw new Error('the mirror has vanished')
  for (const { item, origin } of taken) inheritIdentity(context, item, { id: origin, isNew: false })
  const inner = all.filter((part) => !outer.includes(part))
  await new RestoredData(context).provideMounts(
    project,
    inner.map(({ key, item }) => ({ item, id: records.mirror.moment?.innerOrigins[key] ?? '' })),
  )
  files.setSwapping(project, false)
}

async function vacate(context: RecoveryContext, project: string, taken: readonly TakenCopy[]): Promise<void> {
  const { root, files, now } = context
  const items = taken.map(({ item }) => item)
  const user = await runningUserOf(context, items)
  if (user) throw new Error(`the container ${user} is using the data. Stop the container`)
  const rootGroup = Number((await rootOwnerOf(context)).split('.')[1])
  for (const { item, copy } of taken) {
    const stats = fs.lstatSync(copy.top)
    if (!stats.isDirectory() && !stats.isFile())
      throw new Error(`the mirror of ${item.title} is not a file or directory`)
    requireReplaceable(item)
    createProjectDirectory(root, project, item.place.path, rootGroup)
    fs.mkdirSync(posix.dirname(root + item.place.path), { recursive: true })
    await copySelinuxLabel(root + item.place.path, copy.top)
  }
  files.setSwapping(project, true)
  for (const item of items) (await prepareSettingAside(context, item, changeId(project, now())))?.setAside()
}

/** Gives the directory of the copy the layout of a move's staging directory. */
function stage(
  root: string,
  project: string,
  { item, copy, directory }: TakenCopy,
  files: readonly string[],
): MovedItem {
  const manifest = manifestEntryOf(project, item)
  const part = manifest && manifestPartIn(fs.readFileSync(copy.manifests, 'utf8'), item.name, '')
  const moved = {
    ...movedItemOf(item, directory),
    isFile: files.includes(item.place.path),
    ...(part && { manifests: { from: manifest, to: manifest } }),
  }
  if (moved.isFile) fs.mkdirSync(`${copy.directory}/data`, { recursive: true })
  if (copy.exists) fs.renameSync(copy.top, root + stagedPathOf(moved))
  fs.writeFileSync(`${copy.directory}/verified`, JSON.stringify(part ?? null))
  flushPaths(copy.directory)
  return moved
}
