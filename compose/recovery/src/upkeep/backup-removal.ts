/** The host's side of `docker rollcall backup rm`. Needs neither the recovery process nor room on the disk. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { type BackupSource, type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { repositoryAt } from '../host/repositories.ts'
import type { Deletion, Repository } from '../restic/restic.ts'
import { onFailure } from '../restic/restic-process.ts'
import { directorySize } from './directory-size.ts'
import { lockIdleRepository } from './repository-lock.ts'
import { hasLiveLock } from './restic-locks.ts'

const retryInterval: Millis = 1000
const attemptsMax = 120
const pruneRoundsMax = 20
/** In bytes. */
const gainMin = 1e6

export function removalOperations(context: RecoveryContext) {
  return {
    /** @returns the bytes that are freed; null at a further target */
    async removeSnapshots(source: BackupSource, set: DataSet, ids: readonly string[]): Promise<number | null> {
      const invalid = ids.find((id) => !/^[0-9a-f]+$/.test(id))
      if (invalid !== undefined) throw new Error(`${JSON.stringify(invalid)} is not the ID of a snapshot`)
      const repository = repositoryAt(context, source, set)
      if (source.kind !== 'local') return context.restic.prune(repository, ids).then(() => null)
      for (let attempt = 0; attempt < attemptsMax; attempt++) {
        const freed = await removeIfIdle(context, set, repository, ids)
        if (freed !== undefined) return freed
        await pause(retryInterval)
      }
      throw new Error(
        `an upload, a verification or a restore is using ${repositoryNameOf(set)} on ${context.host}. Try again later`,
      )
    },
  }
}

/** @returns the bytes that are freed, or undefined if the repository is busy */
async function removeIfIdle(
  context: RecoveryContext,
  set: DataSet,
  repository: Repository,
  ids: readonly string[],
): Promise<number | undefined> {
  if (hasLiveLock(repository, (_name, writtenAt) => context.now() - writtenAt)) return undefined
  using lock = await lockIdleRepository(context.files, set)
  if (lock === undefined) return undefined
  try {
    const before = await directorySize(repository.url)
    await remove(context, repository, ids)
    return Math.max(0, before - (await directorySize(repository.url)))
  } catch (error) {
    return onFailure('locked', () => undefined)(error)
  }
}

async function remove(
  { restic, usableSpace }: RecoveryContext,
  repository: Repository,
  ids: readonly string[],
): Promise<void> {
  const deletion: Deletion = { isImpatient: true, isThorough: true, mayDropIndex: true }
  await restic.forget(repository, ids, deletion)
  try {
    // The prune might keep a forged copy of some data, and delete the real copy.
    if (await restic.hasDuplicates(repository)) await restic.verify(repository)
  } catch (error) {
    throw new Error(
      `the backups are deleted, but their room is not freed: ${messageOf(error)}. See "Repair a repository" in docs/guides/backups.md`,
    )
  }
  // restic repacks only as much as fits, so the room that one round frees lets the next round free more.
  for (let round = 0; round < pruneRoundsMax; round++) {
    const size = await directorySize(repository.url)
    const hasRoomToRepack = usableSpace(repository.url) > 2 * size
    await restic.prune(repository, [], deletion)
    if (hasRoomToRepack || size - (await directorySize(repository.url)) < gainMin) return
  }
}
