/** Makes backups: one copy of a project's data, and then an upload for each service and target. No upload waits for another target. */

import type { BackupNotice } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { type BackupJob, repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { messageOf } from '../../model/errors.ts'
import { union } from '../../model/lists.ts'
import { SerialQueues } from '../../model/serial-queues.ts'
import type { RecoveryContext } from '../context.ts'
import { addToIndex, hasLocalRepository, localRepository, snapshotsIn } from '../repositories.ts'
import { NoRoomForCopy, type Stagings } from '../staging.ts'
import { BackupCounter } from './backup-counter.ts'
import { uploadNotices } from './backup-notices.ts'
import type { UploadTask } from './backup-tasks.ts'
import { copyMoment, type MomentCopy, type ServiceCopy } from './moment-copy.ts'
import type { TaskHistory } from './task-history.ts'

/** Of one service. */
export interface BackupOutcome {
  /** 0 if no copy was made. */
  at: Millis
  /** Equal for the services that were frozen together. */
  counter?: number
  bytes: number
  pause: Millis
  /** Explains each mount that the backup leaves out. */
  skipped: string[]
  /** By the title of each repository; '' for a success. */
  failures: Record<string, string>
  /** Undefined on a host of release 0.7.0. */
  notices?: BackupNotice[]
}

/** Neither promise is ever rejected. */
interface BackupRun {
  /** By the name of the repository. Complete after `ended`. */
  outcomes: Record<string, BackupOutcome>
  /** Resolves with the reasons for which a service has no copy. */
  copied: Promise<string[]>
  ended: Promise<unknown>
}

interface PendingUpload {
  task: UploadTask
  cancellation: AbortController
  ended: Promise<void>
}

/** Each restic needs about 100 MB. */
const uploadsPerTarget = 2

export class BackupRuns {
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #stagings: Stagings
  readonly #queues = new SerialQueues()
  readonly #pending = new Set<PendingUpload>()
  /** The runs that hold a copy, with the promise of its release. */
  readonly #holders = new Map<readonly PendingUpload[], Promise<unknown>>()
  /** The target of each running restic. */
  readonly #transfers = new Map<Promise<unknown>, string>()

  constructor(context: RecoveryContext, history: TaskHistory, stagings: Stagings) {
    this.#context = context
    this.#history = history
    this.#stagings = stagings
  }

  isPending({ repositoryKey }: UploadTask): boolean {
    return [...this.#pending].some(({ task }) => task.repositoryKey === repositoryKey)
  }

  async settled(isAwaited: (task: UploadTask) => boolean): Promise<void> {
    await Promise.all([...this.#pending].map(({ task, ended }) => isAwaited(task) && ended))
  }

  /** @param tasks of one project @param due nothing is frozen unless the repository of one of these tasks works @param opened the tasks whose repositories need no check */
  start(
    tasks: readonly UploadTask[],
    { due = tasks, isBeforeUpdate = false, opened = [] as UploadTask[] } = {},
  ): BackupRun {
    const startedAt = this.#context.now()
    const outcomes: BackupRun['outcomes'] = {}
    const openings = new Map(
      tasks.map((task) => [task, opened.includes(task) ? Promise.resolve(task) : this.#open(task)]),
    )
    const copying = this.#usableJobs(openings, due).then((jobs) =>
      this.#queues.run('freezer', async () => {
        const moment = await this.#copy(jobs, due, isBeforeUpdate)
        this.#holders.set(uploads, ended)
        return moment
      }),
    )
    const uploads = tasks.map((task): PendingUpload => {
      const name = repositoryNameOf(task)
      const outcome = outcomes[name] ?? { at: 0, bytes: 0, pause: 0, skipped: [], failures: {} }
      const cancellation = new AbortController()
      outcomes[name] = outcome
      outcome.failures[task.target] = 'no repository was available'
      const work = async (): Promise<void> => {
        await openings.get(task)
        const { services, separation } = await copying
        const copy = services.get(task.job)
        // This task was to accompany a backup that has failed.
        if (copy === undefined) return
        if (copy instanceof Error) throw copy
        outcome.counter = copy.counter
        Object.assign(outcome, { at: copy.upload.at, bytes: copy.bytes, pause: copy.pause, skipped: copy.skipped })
        await this.#queues.run(task.repositoryKey, () => this.#transfer(task, copy, cancellation.signal))
        this.#recordSuccess(task, copy, startedAt, separation)
        outcome.failures[task.target] = ''
      }
      const fail = (error: unknown): void => {
        outcome.failures[task.target] = messageOf(error)
        this.#history.record(task.key, 0, messageOf(error))
        this.#context.log('error', `the backup ${name} to ${task.target} has failed: ${messageOf(error)}`)
      }
      const upload: PendingUpload = {
        task,
        cancellation,
        ended: work()
          .catch(fail)
          .finally(() => this.#pending.delete(upload)),
      }
      this.#pending.add(upload)
      return upload
    })
    const ended: Promise<unknown> = Promise.all([copying, ...uploads.map((each) => each.ended)])
      .then(([moment]) => moment.release())
      .finally(() => this.#holders.delete(uploads))
    const copied = copying.then(({ services }) =>
      tasks.flatMap(({ job, target }) => {
        const copy = services.get(job)
        return copy instanceof Error
          ? copy.message
          : copy
            ? []
            : (outcomes[repositoryNameOf(job)]?.failures[target] ?? [])
      }),
    )
    return { outcomes, copied, ended }
  }

  /** Creates the repository if it is missing, and notices if it is not the same as before. */
  async #open(task: UploadTask): Promise<UploadTask> {
    const { restic, log } = this.#context
    const { repositoryKey, target, isFurtherTarget } = task
    // After a handover, this host has the history, which takes less room on the receiver if both repositories divide files alike.
    const hasModel = !isFurtherTarget && hasLocalRepository(this.#context, task)
    const model = hasModel ? localRepository(this.#context, task) : undefined
    const repositoryId = await this.#queues.run(`open ${target}`, () => restic.prepare(task.repository(), model))
    const { repositoryId: knownId = repositoryId } = this.#history.stateOf(repositoryKey)
    this.#history.note(repositoryKey, {
      repositoryId,
      ...(knownId !== repositoryId && { hasVanished: true, isIndexed: false }),
    })
    if (isFurtherTarget && !this.#history.stateOf(repositoryKey).isIndexed)
      await this.#queues
        .run(`open ${target}`, () => addToIndex(this.#context, target, task))
        .then(
          () => this.#history.note(repositoryKey, { isIndexed: true }),
          (error) => log('warn', `cannot add ${repositoryNameOf(task)} to the index on ${target}: ${messageOf(error)}`),
        )
    return task
  }

  /** Waits for the first repository that works. A service is not frozen if all of its repositories have failed by then. */
  async #usableJobs(
    openings: ReadonlyMap<UploadTask, Promise<UploadTask>>,
    due: readonly UploadTask[],
  ): Promise<BackupJob[]> {
    const tasks = new Set(openings.keys())
    for (const [task, opening] of openings) opening.catch(() => tasks.delete(task))
    const firstOpen = (some: readonly UploadTask[]): Promise<UploadTask> =>
      Promise.any(some.flatMap((task) => openings.get(task) ?? []))
    if (!(await firstOpen(due).catch(() => false))) return []
    for (const [job, own] of Map.groupBy(tasks, ({ job }) => job))
      await new BackupCounter(this.#context.files, job.project)
        .catchUp(repositoryNameOf(job), async () => snapshotsIn(this.#context, (await firstOpen(own)).repository()))
        // The upload reports a repository that does not work.
        .catch(() => {})
    return union([...tasks].map(({ job }) => job))
  }

  /** Never fails. Separate backups are better than none, for example if only the common pause is too long. */
  async #copy(
    jobs: readonly BackupJob[],
    due: readonly UploadTask[],
    isBeforeUpdate: boolean,
  ): Promise<MomentCopy & { separation: string }> {
    const copy = (some: readonly BackupJob[]): Promise<MomentCopy> =>
      copyMoment(this.#context, this.#stagings, some, isBeforeUpdate)
    const reachesHost = due.some(({ isFurtherTarget }) => !isFurtherTarget)
    const moments: MomentCopy[] = []
    let separation = ''
    try {
      if (jobs.length > 0)
        moments.push(
          await copy(jobs).catch(async (error) => {
            if (!(error instanceof NoRoomForCopy) || this.#holders.size === 0 || isBeforeUpdate || !reachesHost)
              throw error
            await this.#makeRoom()
            return copy(jobs)
          }),
        )
    } catch (error) {
      separation = messageOf(error)
      for (const job of jobs.filter((each) => due.some((task) => task.job === each))) {
        const failed = (cause: unknown): MomentCopy => ({
          services: new Map([[job, new Error(messageOf(cause))]]),
          release: async () => {},
        })
        moments.push(jobs.length === 1 ? failed(error) : await copy([job]).catch(failed))
      }
    }
    return {
      separation,
      services: new Map(moments.flatMap(({ services }) => [...services])),
      release: async () => void (await Promise.all(moments.map(({ release }) => release()))),
    }
  }

  /** A standby depends on its backups, so an upload to a host takes precedence over a slow further target. */
  async #makeRoom(): Promise<void> {
    const reason = `the next backup was due before the upload had ended, and ${this.#context.host} has no room for a second copy. Free some space, or raise the label rollcall.backup`
    for (const { task, cancellation } of [...this.#holders.keys()].flat())
      if (task.isFurtherTarget) cancellation.abort(new Error(reason))
    await Promise.all(this.#holders.values())
  }

  async #transfer({ target, repository }: UploadTask, { upload }: ServiceCopy, signal: AbortSignal): Promise<void> {
    const running = (): Promise<unknown>[] =>
      [...this.#transfers].flatMap(([transfer, each]) => (each === target ? [transfer] : []))
    while (running().length >= uploadsPerTarget) await Promise.race(running()).catch(() => {})
    signal.throwIfAborted()
    const transfer: Promise<void> = this.#context.restic
      .upload(repository(), { ...upload, signal })
      .finally(() => this.#transfers.delete(transfer))
    this.#transfers.set(transfer, target)
    await transfer
  }

  #recordSuccess(task: UploadTask, copy: ServiceCopy, startedAt: Millis, separation: string): void {
    const { now, log } = this.#context
    const { key, repositoryKey, target } = task
    const { at } = copy.upload
    const { latestAt } = this.#history.stateOf(repositoryKey)
    const notices = uploadNotices(task, copy, latestAt === undefined ? 0 : now() - startedAt, separation)
    this.#history.note(repositoryKey, { latestAt: Math.max(latestAt ?? 0, at), notices, dataModes: task.job.dataModes })
    const previous = this.#history.stateOf(key)
    // A gap after a failure says nothing about the next gap, and neither does a backup that was made early.
    const spacing = Math.max(task.interval, previous.at > 0 && !previous.failure ? at - previous.at : 0)
    this.#history.note(key, { lossWindow: Math.round(spacing + Math.max(0, now() - at)) })
    this.#history.record(key, at, '')
    log('info', `backed up ${repositoryNameOf(task)} to ${target}, with a pause of ${Math.round(copy.pause)} ms`)
  }
}
