/** Reads and deletes whole repositories for `docker rollcall prune`. */
import fs from 'node:fs'
import {
  type BackupSource,
  type DataSet,
  dataSetsIn,
  jsonFileIn,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import { foreignReasonOf, type RepositoryContents } from 'rollcall-core/model/backups/removed-backups'
import { snapshotOf } from 'rollcall-core/model/backups/snapshots'
import type { RecoveryContext } from '../host/context.ts'
import { hasLocalRepository, repositoryAt, requireSettings } from '../host/repositories.ts'
import { removePaths } from '../system/programs.ts'
import { saveImports } from '../upkeep/imports.ts'
import { lockRepository } from '../upkeep/repository-lock.ts'

/** @throws Error if the repository may have more than its list shows */
export async function surveyRepository(
  context: RecoveryContext,
  source: BackupSource,
  set: DataSet,
): Promise<RepositoryContents> {
  const repository = repositoryAt(context, source, set)
  const snapshots = await context.restic.list(repository)
  // restic skips a damaged snapshot, and the list of a repository without its configuration is empty.
  if (source.kind !== 'local') {
    if (snapshots.length === 0) throw new Error('the repository shows no snapshot')
  } else if (!hasLocalRepository(context, set)) throw new Error('the file "config" is missing')
  else if (fs.readdirSync(`${repository.url}/snapshots`).filter(isSnapshotFile).length > snapshots.length)
    throw new Error('a snapshot is damaged')
  return {
    ids: snapshots.map(({ id }) => id),
    backups: snapshots
      .flatMap((each) => snapshotOf(each) ?? [])
      .map(({ cluster = '', epoch, data = {} }) => ({ cluster, epoch, data })),
  }
}

/**
 * @param checkedIds the snapshots that the plugin has found unneeded
 * @returns false if the repository is needed
 */
export async function removeRepository(
  context: RecoveryContext,
  set: DataSet,
  checkedIds: readonly string[],
): Promise<boolean> {
  const { files } = context
  using _lock = await lockRepository(files, set, 'delete')
  const contents = await surveyRepository(context, { kind: 'local' }, set).catch(() => undefined)
  if (contents === undefined || files.projects().includes(set.project)) return false
  const checked = new Set(checkedIds)
  if (contents.ids.some((id) => !checked.has(id))) return false
  if (foreignReasonOf(contents, requireSettings(context).cluster)) return false
  const directory = `${files.repositories}/${repositoryNameOf(set)}`
  // After an interruption, no snapshot lacks its data, and the next `prune` can still open the repository.
  for (const folder of ['snapshots', 'data'])
    await removePaths(entriesOf(`${directory}/${folder}`).map((name) => `${directory}/${folder}/${name}`))
  await removePaths([directory])
  saveImports(files, set, [])
  if (dataSetsIn(set.project, entriesOf(files.repositories)).length === 0)
    files.writeOrRemove(jsonFileIn('retention', set.project), undefined)
  return true
}

/** An interrupted upload leaves a file with another name. */
const isSnapshotFile = (name: string): boolean => /^[0-9a-f]+$/.test(name)

export const entriesOf = (path: string): string[] =>
  fs.existsSync(path) && fs.statSync(path).isDirectory() ? fs.readdirSync(path) : []
