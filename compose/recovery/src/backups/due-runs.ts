/** Decides which uploads share a freeze, and when. */
import type { Millis } from 'registry/model'
import type { UploadTask } from '../tasks/backup-tasks.ts'
import type { TaskHistory } from '../tasks/task-history.ts'

/** Of one project. */
interface DueRun {
  tasks: UploadTask[]
  /** The tasks that cannot wait. The other tasks only accompany them. */
  due: UploadTask[]
}

/** The most overdue first. @param idle the tasks that may start @param extensionOf see `StretchedIntervals` */
export function dueRunsOf(
  idle: readonly UploadTask[],
  history: TaskHistory,
  now: Millis,
  extensionOf: (task: UploadTask) => Millis,
): DueRun[] {
  const dueAt = ({ key, interval, firstDelay }: UploadTask): Millis => history.dueAt(key, interval, firstDelay)
  /** A target with a longer interval gets the service's regular backup that is nearest to its own time. */
  const waitsForService = (task: UploadTask): boolean => {
    const { at, failure } = history.stateOf(task.key)
    return task.interval > task.job.interval && at > 0 && failure === ''
  }
  /** Such a target never waits for a stretched backup, but gets the last one before its own time. */
  const delayMax = (task: UploadTask): Millis => (extensionOf(task) > 0 ? 0 : task.job.interval / 2)
  const startsAt = (task: UploadTask): Millis => dueAt(task) + (waitsForService(task) ? delayMax(task) : 0)
  const nextBackupAt = (task: UploadTask): Millis => now + task.job.interval + extensionOf(task)
  const allDue = idle.filter((task) => startsAt(task) <= now).sort((one, other) => startsAt(one) - startsAt(other))
  return [...Map.groupBy(allDue, ({ project }) => project)].map(([project, due]) => {
    const own = idle.filter((task) => task.project === project)
    const interval = Math.min(...due.map(({ job }) => job.interval))
    // One freeze serves all tasks that are due soon. Services with the same interval never drift apart.
    const soon = own.filter(
      (task) =>
        due.includes(task) ||
        (!waitsForService(task) && dueAt(task) <= now + Math.min(interval, task.job.interval) / 2),
    )
    const isFrozen = ({ job }: UploadTask): boolean => soon.some((task) => task.job === job)
    const joining = own.filter(
      (task) => waitsForService(task) && isFrozen(task) && startsAt(task) <= nextBackupAt(task),
    )
    return { due, tasks: own.filter((task) => [...soon, ...joining].some((other) => haveOneSchedule(task, other))) }
  })
}

/** Services can have different receivers. A target with a longer interval does not tie services together whose own intervals differ. */
const haveOneSchedule = (one: UploadTask, other: UploadTask): boolean =>
  one.job.interval === other.job.interval &&
  (one.target === other.target || !(one.isFurtherTarget || other.isFurtherTarget))
