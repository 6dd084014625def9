/** Keeps what a mirror is about to lose, under the names of old data, so that `docker rollcall prune` finds it. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { changeId } from 'rollcall-core/model/moves/move-paths'
import { dataIdentityOf } from '../data/data-identities.ts'
import type { DataItem } from '../data/data-items.ts'
import { createOldPlace } from '../data/old-data.ts'
import type { RecoveryContext } from '../host/context.ts'
import { flushPaths } from '../moves/renames.ts'
import { pathOfDescriptor } from '../trees/tree.ts'
import { openInCopy } from './copy-reading.ts'
import type { Mirror } from './mirror.ts'
import { MirrorCopy } from './mirror-copy.ts'
import { type PlanWithData, unitPartsOf } from './unit-parts.ts'

/** For a copy whose original has been replaced by other data. */
export async function setCopyAside(
  context: RecoveryContext,
  project: string,
  item: DataItem,
  { top }: MirrorCopy,
): Promise<void> {
  const { root, now, log } = context
  const { oldCopy, removal } = await createOldPlace(context, item, changeId(project, now()))
  fs.mkdirSync(posix.dirname(root + oldCopy), { recursive: true })
  fs.renameSync(top, root + oldCopy)
  flushPaths(posix.dirname(root + oldCopy), posix.dirname(top))
  log('warn', `${item.title} has other data now, so its former mirror is in ${oldCopy}. To delete it: ${removal}`)
}

/** Call in turn, after a takeover from a backup. If a directory was replaced, the mirror may be the last copy of its former data. */
export async function setOtherDataAside(context: RecoveryContext, mirror: Mirror, plan: PlanWithData): Promise<void> {
  for (const { item } of (await unitPartsOf(context, plan, [])).outer) {
    const record = mirror.records.mirror.copies[item.place.path]
    const { id } = dataIdentityOf(context, item)
    if (!record?.origin || id === '' || id === record.origin) continue
    const copy = new MirrorCopy(context, record.directory)
    mirror.invalidate()
    if (copy.exists) await setCopyAside(context, plan.project, item, copy)
  }
}

/** Copies the files among these paths, because the mirror still needs their other blocks. @returns the host's directory, unless there was no file */
export async function setFilesAside(
  context: RecoveryContext,
  project: string,
  item: DataItem,
  top: string,
  paths: readonly string[],
): Promise<string | undefined> {
  const { root, now, host, usableSpace } = context
  let directory: string | undefined
  for (const path of paths) {
    const file = openInCopy(top, path)
    if (file === undefined) continue
    try {
      if (fs.fstatSync(file).size > usableSpace(top))
        throw new Error(
          `the mirror differs from the original, and ${host} has no room to keep its version of ${toBuffer(path)} in ${item.title}. Free some space`,
        )
      directory ??= (await createOldPlace(context, item, changeId(project, now()))).oldCopy
      const target = toBytes(root + directory) + (path || '/file')
      fs.mkdirSync(toBuffer(posix.dirname(target)), { recursive: true, mode: 0o700 })
      await fs.promises.copyFile(pathOfDescriptor(file), toBuffer(target), fs.constants.COPYFILE_FICLONE)
      // The copy belongs to root, and so must not keep a setuid bit.
      fs.chmodSync(toBuffer(target), 0o600)
    } finally {
      fs.closeSync(file)
    }
  }
  return directory
}
