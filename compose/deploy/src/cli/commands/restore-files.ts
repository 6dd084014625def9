/** `docker rollcall restore --to DIRECTORY`: fetches the files of a backup to this machine. Needs no quorum. */

import fs from 'node:fs'
import { print } from 'registrator/print'
import { shellWord } from 'registry/shell-word'
import { describeBackup } from 'rollcall-core/model/backups/backup-order'
import { Refusal } from 'rollcall-core/model/errors'
import { BackupReader } from '../../resources/backups/backup-reader.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { backupsToFetch, chooseSnapshot, type FetchRequest } from './backups/fetched-backups.ts'
import { extractArchive, removeTree, withPartialDirectory } from './backups/partial-files.ts'

export async function fetchFiles(
  resources: Resources,
  recovery: RecoveryHosts,
  request: FetchRequest & { service: string },
  directory: string,
): Promise<void> {
  const { project, service, at } = request
  const stats = fs.lstatSync(directory, { throwIfNoEntry: false })
  if (stats && (!stats.isDirectory() || fs.readdirSync(directory).length > 0))
    throw new Refusal(`${directory} exists, and is not an empty directory. Name a new directory.`)
  const backup = chooseSnapshot(
    await backupsToFetch(resources, recovery, request),
    at,
    `docker rollcall restore ${project} ${service} --to ${shellWord(directory)}`,
  )
  const reader = new BackupReader(resources, recovery, backup, await recovery.capable())
  await reader.transfer(undefined, (chunks) =>
    withPartialDirectory(directory, async (partial) => {
      await extractArchive(chunks, partial)
      // The user has asked for data, and would not expect the secrets of the containers.
      for (const name of fs.readdirSync(partial)) if (name.startsWith('.rollcall')) removeTree(`${partial}/${name}`)
      fs.renameSync(partial, directory)
    }),
  )
  print(`Fetched the backup of ${service} from ${describeBackup(backup, Date.now())} to ${directory}.`)
}
