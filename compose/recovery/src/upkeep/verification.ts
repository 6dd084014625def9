/** Verifies a repository. Also prunes a further target, but only if it is intact. `Thinning` prunes the repositories on this host. */
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { arrivalOf, inOrderOfArrival, type RetentionFacts, retentionOf } from 'rollcall-core/model/backups/retention'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { earlierRepositoriesAt, hasLocalRepository, snapshotsIn } from '../host/repositories.ts'
import type { Task } from '../tasks/backup-tasks.ts'
import type { TaskHistory } from '../tasks/task-history.ts'
import type { BackupClock } from './backup-clock.ts'
import { keepForOf } from './project-retention.ts'
import { lockRepository } from './repository-lock.ts'

/** Downloads from a further target may cost money, so each verification reads only one of this many parts. */
const verifiedParts = 30

/** Never fails. @returns whether the repository may be pruned */
export async function verifyOnThisHost(
  context: RecoveryContext,
  history: TaskHistory,
  clock: BackupClock,
  task: Task,
): Promise<boolean> {
  const at = context.now()
  try {
    using _lock = await lockRepository(context.files, task, 'read')
    const exists = hasLocalRepository(context, task)
    // The history has been passed on meanwhile.
    if (!exists && task.kind === 'history') return false
    const snapshots = await snapshotsIn(context, task.repository())
    if (snapshots.length === 0) {
      // `backup rm` can leave an empty repository.
      awaitFirstBackup(history, task, !exists)
      return exists
    }
    await verify(context, history, task, inOrderOfArrival(snapshots, clock.read()))
    history.record(task.key, at, '')
    context.log('info', `verified ${repositoryNameOf(task)}`)
    return true
  } catch (error) {
    recordFailure(context, history, task, error)
    return false
  }
}

/** Never fails. */
export async function verifyFurtherTarget(
  context: RecoveryContext,
  history: TaskHistory,
  clock: BackupClock,
  task: Task,
): Promise<void> {
  const { restic, files, now, log } = context
  const { key, target, interval } = task
  const at = now()
  try {
    const repository = task.repository()
    const prune = (forgotten: readonly Snapshot[]): Promise<void> =>
      repository.isAppendOnly
        ? restic.unlock(repository)
        : restic.prune(
            repository,
            forgotten.map(({ id }) => id),
          )
    const snapshots = await snapshotsIn(context, repository)
    if (snapshots.length === 0) {
      // Failed uploads take space.
      if (!repository.isAppendOnly) await prune([])
      return awaitFirstBackup(history, task, true)
    }
    const part = `${(Math.floor(at / interval) % verifiedParts) + 1}/${verifiedParts}`
    await verify(context, history, task, inOrderOfArrival(snapshots, clock.read()), part)
    const facts = {
      cluster: files.settings()?.cluster,
      keepFor: keepForOf(files, task.project),
      ageOf: clock.read(),
      verifiedId: history.stateOf(key).verifiedId,
    }
    const { expired } = retentionOf(snapshots, facts)
    await prune(expired)
    const kept = snapshots.filter((each) => repository.isAppendOnly || !expired.includes(each))
    kept.push(...(await thinEarlierRepositories(context, task, kept, facts, part)))
    history.note(key, { oldestAt: Math.min(...kept.map(arrivalOf)) })
    history.record(key, at, '')
    log('info', `verified ${repositoryNameOf(task)} on ${target}`)
  } catch (error) {
    recordFailure(context, history, task, error)
  }
}

/**
 * The repositories with earlier passwords get no new backups, so their snapshots expire as if the target had only one repository. They
 * displace no snapshot of the present repository, because a former host may still be able to add to them.
 * @param present the snapshots of the present repository
 * @returns the earlier snapshots that stay
 */
async function thinEarlierRepositories(
  context: RecoveryContext,
  task: Task,
  present: readonly Snapshot[],
  facts: RetentionFacts,
  part: string,
): Promise<Snapshot[]> {
  const { restic } = context
  const kept: Snapshot[] = []
  for (const repository of earlierRepositoriesAt(context, task.target, task).reverse()) {
    const snapshots = await snapshotsIn(context, repository)
    const { expired } = retentionOf([...snapshots, ...kept, ...present], facts)
    const ids = repository.isAppendOnly ? [] : snapshots.flatMap((each) => (expired.includes(each) ? each.id : []))
    if (snapshots.length > 0) await restic.verify(repository, part)
    if (ids.length > 0) await restic.prune(repository, ids)
    kept.push(...snapshots.filter(({ id }) => !ids.includes(id)))
  }
  return kept
}

/** @param snapshots in the order of their arrival */
async function verify(
  { restic, files }: RecoveryContext,
  history: TaskHistory,
  { key, repository }: Task,
  snapshots: readonly Snapshot[],
  part?: string,
): Promise<void> {
  await restic.verify(repository(), part).catch((error) => {
    history.note(key, { isDamaged: true })
    throw new Error(`${messageOf(error)}. Old backups are kept. See "Repair a repository" in docs/guides/backups.md`)
  })
  // The snapshots of other clusters stay anyway.
  const ownCluster = files.settings()?.cluster
  const newest = snapshots.findLast(({ cluster }) => !cluster || cluster === ownCluster) ?? snapshots.at(-1)
  history.note(key, { isDamaged: false, verifiedId: newest?.id })
}

/** The first upload may take hours, and the sender reports its failure. @throws Error if the repository has had backups */
function awaitFirstBackup(history: TaskHistory, { key, target }: Task, mayHaveVanished: boolean): void {
  if (mayHaveVanished && history.stateOf(key).at > 0) throw new Error(`the backups on ${target} have vanished`)
  history.postpone(key)
}

function recordFailure({ log }: RecoveryContext, history: TaskHistory, task: Task, error: unknown): void {
  history.record(task.key, 0, messageOf(error))
  log('error', `cannot verify and prune ${repositoryNameOf(task)} on ${task.target}: ${messageOf(error)}`)
}
