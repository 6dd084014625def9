/** Begins a mirror with files that the host has already, so that only the differences travel. The first round compares all of these files. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import {
  type UnpackedList,
  unpackedDirectoriesIn,
  unpackedDirectoryOf,
  unpackedFolder,
  unpackedSchema,
} from 'rollcall-core/migrations/failover-unpacked'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository } from '../host/repositories.ts'
import { removePaths } from '../system/programs.ts'
import type { Mirror } from './mirror.ts'
import type { MirrorCopy } from './mirror-copy.ts'
import type { UnitPart } from './unit-parts.ts'

/** @param mayReuseData whether the data from before a handover may become the mirror, as far as that data is proven */
export async function adoptOldData(
  context: RecoveryContext,
  { project, records }: Mirror,
  parts: readonly (UnitPart & { copy: MirrorCopy })[],
  mayReuseData: boolean,
): Promise<void> {
  const handover = mayReuseData ? records.handover : undefined
  const { oldCopies = {}, provenPaths = [] } = handover ?? {}
  const unpacked = unpackedCopiesOf(context, project)
  records.saveHandover(undefined)
  for (const { job, item, copy } of parts) {
    const oldCopy = provenPaths.includes(item.place.path) ? oldCopies[item.place.path] : undefined
    if (oldCopy !== undefined && !copy.exists) await adoptOldCopy(context, oldCopy, copy)
    const repositoryUrl = localRepository(context, job).url
    const directory = unpackedDirectoryOf(unpacked, { repositoryUrl, name: item.name, path: item.place.path })
    const [name] = directory && fs.existsSync(directory) ? fs.readdirSync(directory) : []
    if (name !== undefined && !copy.exists) tryRename(`${directory}/${name}`, copy.top)
  }
  await removeUnpacked(context, project)
}

/** Leaves the old data alone if a container mounts it. */
async function adoptOldCopy({ root, engine, log }: RecoveryContext, oldCopy: string, copy: MirrorCopy): Promise<void> {
  const volume = oldCopy.endsWith('/_data') ? posix.basename(posix.dirname(oldCopy)) : undefined
  const table = new MountTable(root)
  const mounts = (await engine.containers.list({})).flatMap(({ Mounts }) => Mounts ?? [])
  const isUsed = mounts.some(
    ({ Name, Source }) =>
      (volume !== undefined && Name === volume) ||
      (Source.startsWith('/') && !isWithin(Source, '/proc') && isWithin(table.resolve(Source), oldCopy)),
  )
  if (isUsed || !tryRename(root + oldCopy, copy.top)) return
  log('info', `the old data in ${oldCopy} has become the mirror`)
  if (volume === undefined) return
  fs.mkdirSync(root + oldCopy)
  await engine.volumes.remove(volume).catch(() => {})
}

/** The user may have deleted the source, and a subvolume or a quota can prevent a rename within one file system. */
function tryRename(from: string, to: string): boolean {
  try {
    fs.renameSync(from, to)
    return true
  } catch {
    return false
  }
}

export async function removeUnpacked(context: RecoveryContext, project: string): Promise<void> {
  await removePaths(unpackedCopiesOf(context, project))
  context.files.writeOrRemove(jsonFileIn(unpackedFolder, project), undefined)
}

const unpackedCopiesOf = ({ root, files }: RecoveryContext, project: string): string[] =>
  unpackedDirectoriesIn(files.readIfIntact<UnpackedList>(jsonFileIn(unpackedFolder, project), unpackedSchema)).map(
    (directory) => root + directory,
  )
