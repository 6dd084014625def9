/**
 * Lengthens the default interval of a project's backups while its mirror works, so that backups take at most a fifth of the time. The plans
 * and the snapshots keep the planned interval, by which a restore finds the services of one moment.
 */
import { ageText } from 'registry/age'
import type { BackupNotice } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { intervalText } from 'rollcall-core/model/backups/backup-policy'
import type { HostContext } from '../host/context.ts'
import { isMainUpload, type UploadTask } from '../tasks/backup-tasks.ts'
import type { TaskHistory } from '../tasks/task-history.ts'

interface MirrorLimits {
  lossMax: Millis
  mirrorInterval: Millis | undefined
}

const intervalPerDuration = 5
const step: Millis = 300_000
const intervalMax: Millis = 86_400_000
/** A mirror no longer counts as working if its next round is this late. */
const roundDelayMax: Millis = 300_000

/** The user has set the interval of this further target, so it never stretches. */
const hasOwnInterval = ({ interval, job }: UploadTask): boolean => interval > job.interval

export class StretchedIntervals {
  /** All uploads of this host. */
  uploads: readonly UploadTask[] = []
  readonly #context: Pick<HostContext, 'now' | 'clock'>
  readonly #history: TaskHistory
  /** By project. `worksUntil` is by the monotonic clock. */
  readonly #mirrors = new Map<string, { worksUntil: Millis; lossMax: Millis }>()

  constructor(context: Pick<HostContext, 'now' | 'clock'>, history: TaskHistory) {
    this.#context = context
    this.#history = history
  }

  /** @param age the time since the round's moment */
  noteConfirmedRound(project: string, age: Millis, { lossMax, mirrorInterval = 0 }: MirrorLimits): void {
    const worksUntil = this.#context.clock() - age + Math.min(lossMax, mirrorInterval + roundDelayMax)
    this.#mirrors.set(project, { worksUntil, lossMax })
  }

  noteMirrorFailure(project: string): void {
    this.#mirrors.delete(project)
  }

  /** One slow backup stretches nothing. @param duration without the waiting for other backups */
  noteBackup({ key }: UploadTask, duration: Millis): void {
    const { lastDuration = 0 } = this.#history.stateOf(key)
    this.#history.note(key, {
      duration: Math.min(duration, lastDuration),
      lastDuration: duration,
      extension: undefined,
    })
  }

  /** Whether the task has to wait, although its planned interval may have passed. A first backup and a retry never wait. */
  holdsBack(task: UploadTask): boolean {
    const extension = this.extensionOf(task)
    const hasSucceeded = ({ key }: UploadTask): boolean =>
      this.#history.stateOf(key).at > 0 && this.#history.stateOf(key).failure === ''
    const mainUploads = this.#mainUploadsOf(task)
    if (extension === 0 || hasOwnInterval(task) || ![task, ...mainUploads].every(hasSucceeded)) return false
    this.#history.note(task.key, { extension })
    const dueAt = ({ key, job }: UploadTask): Millis => this.#history.dueAt(key, job.interval + extension, 0)
    return mainUploads.every((each) => dueAt(each) > this.#context.now())
  }

  /** The task with the interval that its next backup keeps. A backup that has waited is not late when the mirror fails. */
  stretched(task: UploadTask): UploadTask {
    const { extension = 0 } = this.#history.stateOf(task.key)
    const interval = task.job.interval + Math.max(extension, this.extensionOf(task))
    return { ...task, interval: Math.max(task.interval, interval) }
  }

  noticesOf(task: UploadTask): BackupNotice[] {
    const { interval } = task.job
    const extension = this.extensionOf(task)
    if (extension === 0 || hasOwnInterval(task)) return []
    const text = `every ${intervalText(interval + extension)} instead of ${intervalText(interval)} while the mirror works, because the last two backups each took at least ${ageText(this.#durationOf(task))}`
    return [{ kind: 'stretched', text }]
  }

  /** The time by which the interval of the task's service is stretched. */
  extensionOf(task: UploadTask): Millis {
    const { interval } = task.job
    const mirror = this.#mirrors.get(task.project)
    if (mirror === undefined || this.#context.clock() > mirror.worksUntil) return 0
    if (!this.#companionsOf(task).every(({ job }) => job.mayStretch)) return 0
    const wanted = Math.ceil((this.#durationOf(task) * intervalPerDuration) / step) * step
    // With such a limit, the standby can also take over from a backup, and must remain able to.
    const allowed = mirror.lossMax >= 2 * interval ? mirror.lossMax / 2 : Infinity
    return Math.max(0, Math.min(wanted, allowed, intervalMax) - interval)
  }

  /** A further target does not count, because no backup waits for it. */
  #durationOf(task: UploadTask): Millis {
    return Math.max(0, ...this.#mainUploadsOf(task).map(({ key }) => this.#history.stateOf(key).duration ?? 0))
  }

  #mainUploadsOf(task: UploadTask): UploadTask[] {
    return this.#companionsOf(task).filter((each) => isMainUpload(each) && !hasOwnInterval(each))
  }

  /** The uploads of the services that are always frozen with this service. */
  #companionsOf({ project, job }: UploadTask): UploadTask[] {
    return this.uploads.filter((each) => each.project === project && each.job.interval === job.interval)
  }
}
