/** Verifies a repository, and prunes the repository only if it is intact. */
import { repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { arrivalOf, retentionOf } from '../../model/backups/retention.ts'
import { messageOf } from '../../model/errors.ts'
import type { Task } from '../backups/backup-tasks.ts'
import type { TaskHistory } from '../backups/task-history.ts'
import type { RecoveryContext } from '../context.ts'
import { snapshotsIn } from '../repositories.ts'
import type { BackupClock } from './backup-clock.ts'
import { importsOf } from './imports.ts'
import { keepForOf } from './project-retention.ts'

/** Downloads from a further target may cost money, so each verification reads only one of this many parts. */
const verifiedParts = 30

/** Never fails. */
export async function verifyAndPrune(
  context: RecoveryContext,
  history: TaskHistory,
  clock: BackupClock,
  task: Task,
): Promise<void> {
  const { restic, files, now, log } = context
  const { key, target, isFurtherTarget, interval } = task
  const at = now()
  try {
    const repository = task.repository()
    const snapshots = await snapshotsIn(context, repository)
    if (snapshots.length === 0) {
      // Failed uploads take space.
      await restic.prune(repository, [])
      if (history.stateOf(key).at > 0) throw new Error(`the backups on ${target} have vanished`)
      // The first upload may take hours, and the sender reports its failure.
      return history.postpone(key)
    }
    const part = `${(Math.floor(at / interval) % verifiedParts) + 1}/${verifiedParts}`
    await restic.verify(repository, isFurtherTarget ? part : undefined).catch((error) => {
      history.note(key, { isDamaged: true })
      throw new Error(`${messageOf(error)}. Old backups are kept. See "Repair a repository" in docs/guides/backups.md`)
    })
    const verifiedId = snapshots.toSorted((one, other) => arrivalOf(one) - arrivalOf(other)).at(-1)?.id
    history.note(key, { isDamaged: false, verifiedId })
    const { expired } = retentionOf(snapshots, {
      cluster: files.settings()?.cluster,
      keepFor: keepForOf(files, task.project),
      ageOf: clock.read(),
      verifiedId,
      imports: isFurtherTarget ? [] : importsOf(files, task),
    })
    await restic.prune(
      repository,
      expired.map(({ id }) => id),
    )
    const kept = snapshots.filter((each) => !expired.includes(each))
    history.note(key, { oldestAt: Math.min(...kept.map(arrivalOf)) })
    history.record(key, at, '')
    log('info', `verified and pruned ${repositoryNameOf(task)} on ${target}`)
  } catch (error) {
    history.record(key, at, messageOf(error))
    log('error', `cannot verify and prune ${repositoryNameOf(task)} on ${target}: ${messageOf(error)}`)
  }
}
