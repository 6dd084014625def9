/** What the host tells the cluster about one task. Pure. */
import type { BackupNotice, BackupReport } from 'registry/backup-reports'
import type { Task } from './backup-tasks.ts'
import type { TaskState } from './task-history.ts'

export function reportOf(task: Task, state: TaskState, notices: BackupNotice[] = []): BackupReport {
  const { kind, project, service, dataHost, target, epoch, interval } = task
  const { at, since, failure, lossWindow, oldestAt } = state
  return {
    kind,
    project,
    service,
    dataHost,
    target,
    epoch,
    interval,
    at,
    since,
    failure,
    ...(notices.length > 0 && { notices }),
    ...(lossWindow !== undefined && { lossWindow }),
    ...(oldestAt !== undefined && { oldestAt }),
  }
}
