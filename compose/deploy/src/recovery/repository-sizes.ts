/** The space that the repositories of a project take on this host. */
import { existsSync } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { dataSetsIn, repositoryNameOf } from '../model/backups/recovery-plan.ts'
import type { RecoveryContext } from './context.ts'

export async function repositoryBytes({ files }: RecoveryContext, project: string): Promise<number> {
  let bytes = 0
  for (const set of dataSetsIn(project, existsSync(files.repositories) ? await readdir(files.repositories) : []))
    bytes += await bytesIn(`${files.repositories}/${repositoryNameOf(set)}`)
  return bytes
}

async function bytesIn(directory: string): Promise<number> {
  let bytes = 0
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true }))
    if (entry.isFile()) bytes += await stat(`${entry.parentPath}/${entry.name}`).then(({ size }) => size, zeroIfDeleted)
  return bytes
}

/** The host may be pruning the repository. */
function zeroIfDeleted(error: NodeJS.ErrnoException): number {
  if (error.code === 'ENOENT') return 0
  throw error
}
