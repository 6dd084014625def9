/** The local repositories that one helper reads. Nothing is deleted from them until the helper ends, so a chosen backup stays. */
import { type BackupSource, type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from '../host/context.ts'
import { repositoryAt } from '../host/repositories.ts'
import type { Repository } from '../restic/restic.ts'
import { lockRepository, type RepositoryLock } from './repository-lock.ts'

export class ReadLocks {
  readonly #context: RecoveryContext
  /** By the name of the repository. */
  readonly #locks = new Map<string, Promise<RepositoryLock>>()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Waits for a running deletion. */
  async open(source: BackupSource, set: DataSet): Promise<Repository> {
    if (source.kind === 'local')
      await this.#locks.getOrInsertComputed(repositoryNameOf(set), () =>
        lockRepository(this.#context.files, set, 'read'),
      )
    return repositoryAt(this.#context, source, set)
  }

  async release(): Promise<void> {
    const locks = [...this.#locks.values()]
    this.#locks.clear()
    await Promise.allSettled(locks.map(async (lock) => (await lock).release()))
  }
}
