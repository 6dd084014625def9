/**
 * Keeps the processes of one host from deleting data in a local repository while another process reads that repository. restic's own locks
 * would block the uploads, and need room on the disk. Uploads need no such lock.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync } from 'node:fs'
import { basename } from 'node:path'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryFiles } from '../host/recovery-files.ts'

export interface RepositoryLock extends Disposable {
  release(): void
}

const busyStatus = 75

const lockWith = (release: () => void): RepositoryLock => ({ release, [Symbol.dispose]: release })

/** Waits for the lock. `read` is shared, and `delete` is exclusive. */
export async function lockRepository(
  files: RecoveryFiles,
  set: DataSet,
  purpose: 'read' | 'delete',
): Promise<RepositoryLock> {
  return (await lock(directoryOf(files, set), [purpose === 'read' ? '--shared' : '--exclusive'])) as RepositoryLock
}

/** The lock for `delete`. Undefined while another process has a lock. */
export const lockIdleRepository = (files: RecoveryFiles, set: DataSet): Promise<RepositoryLock | undefined> =>
  lock(directoryOf(files, set), ['--exclusive', '--nonblock', `--conflict-exit-code=${busyStatus}`])

/** Lets one process at a time copy a repository for a new password. Waits for the lock. */
export async function lockReencryption(files: RecoveryFiles): Promise<RepositoryLock> {
  return (await lock(files.folder('reencryption'), ['--exclusive'])) as RepositoryLock
}

const directoryOf = (files: RecoveryFiles, set: DataSet): string => `${files.repositories}/${repositoryNameOf(set)}`

/** The lock belongs to the open directory, so it outlasts `flock`, and ends if this process is killed. */
async function lock(directory: string, options: string[]): Promise<RepositoryLock | undefined> {
  if (!existsSync(directory)) return lockWith(() => {})
  const descriptor = openSync(directory, 'r')
  const release = (): void => closeSync(descriptor)
  const child = spawn('flock', [...options, '0'], { stdio: [descriptor, 'ignore', 'inherit'] })
  const [status] = await once(child, 'exit').catch((error) => [error])
  if (status === 0) return lockWith(release)
  release()
  if (status === busyStatus) return undefined
  throw new Error(`cannot lock the repository ${basename(directory)}: flock has ended with ${status}`)
}
