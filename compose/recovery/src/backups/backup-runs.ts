/** Makes backups: one copy of a project's data, and then an upload for each service and target. No upload waits for another target. */

import type { Millis } from 'registry/model'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import type { BackupOutcome } from '../host/control.ts'
import { addToIndex, hasLocalRepository, localRepository, snapshotsIn } from '../host/repositories.ts'
import { NoRoomForCopy, type Stagings } from '../staging/staging.ts'
import type { UploadTask } from '../tasks/backup-tasks.ts'
import { DirectReadings } from '../tasks/direct-readings.ts'
import type { TaskHistory } from '../tasks/task-history.ts'
import { uploadNotices } from './backup-notices.ts'
import type { BackupRanking } from './backup-ranking.ts'
import { copyMoment, type MomentCopy, type ServiceCopy } from './moment-copy.ts'
import type { StretchedIntervals } from './stretched-intervals.ts'
import { uploadView } from './view-upload.ts'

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
  readonly #ranking: BackupRanking
  readonly #stagings: Stagings
  readonly #intervals: StretchedIntervals
  readonly #directReadings: DirectReadings
  readonly #queues = new SerialQueues()
  readonly #pending = new Set<PendingUpload>()
  /** The runs that hold a copy, with the promise of its release. */
  readonly #holders = new Map<readonly PendingUpload[], Promise<unknown>>()
  /** The target of each running restic. */
  readonly #transfers = new Map<Promise<unknown>, string>()

  constructor(
    context: RecoveryContext,
    history: TaskHistory,
    ranking: BackupRanking,
    stagings: Stagings,
    intervals: StretchedIntervals,
  ) {
    this.#context = context
    this.#history = history
    this.#ranking = ranking
    this.#stagings = stagings
    this.#intervals = intervals
    this.#directReadings = new DirectReadings(context, history)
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
    const { now, clock } = this.#context
    const startedAt = now()
    const outcomes: BackupRun['outcomes'] = {}
    const openings = new Map(tasks.map((task) => [task, this.#open(task, opened.includes(task))]))
    const copying = this.#usableJobs(openings, due).then((jobs) =>
      this.#queues.run('freezer', async () => {
        const copyStart = clock()
        const moment = await this.#copy(jobs, due, isBeforeUpdate)
        this.#holders.set(uploads, ended)
        return { ...moment, copyDuration: clock() - copyStart }
      }),
    )
    const uploads = tasks.map((task): PendingUpload => {
      const name = repositoryNameOf(task)
      const outcome = outcomes[name] ?? { at: 0, bytes: 0, pause: 0, skipped: [], failures: {} }
      const cancellation = new AbortController()
      outcomes[name] = outcome
      outcome.failures[task.target] = 'no repository was available'
      const work = async (): Promise<void> => {
        const first = await openings.get(task)
        const { services, separation, copyDuration } = await copying
        const copy = services.get(task.job)
        // This task was to accompany a backup that has failed.
        if (copy === undefined) return
        if (copy instanceof Error) throw copy
        outcome.counter = copy.counter
        Object.assign(outcome, { at: copy.upload.at, bytes: copy.bytes, pause: copy.pause, skipped: copy.skipped })
        let workDuration = copyDuration
        await this.#queues.run(task.repositoryKey, () =>
          this.#directReadings.around(this.#intervals.stretched(task), copy.upload.direct, async (options) => {
            const upload = { ...copy.upload, ...options }
            workDuration += await this.#transfer(task, { ...copy, upload }, cancellation.signal)
          }),
        )
        this.#ranking.requireFirst(task, copy, first)
        this.#recordSuccess(task, copy, { startedAt, workDuration }, separation)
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

  /** @returns the backup that ranks first in the repository, if that was listed */
  async #open(task: UploadTask, isPrepared: boolean): Promise<Snapshot | undefined> {
    const needsListing = this.#ranking.needsListing(task, isPrepared)
    if (needsListing) this.#ranking.expectListing(task)
    if (!isPrepared) await this.#prepare(task)
    return needsListing ? this.#ranking.list(task) : undefined
  }

  /** Creates the repository if it is missing, and notices if it is not the same as before. */
  async #prepare(task: UploadTask): Promise<void> {
    const { restic, log } = this.#context
    const { repositoryKey, target, isFurtherTarget } = task
    // After a handover, this host has the history, which takes less room on the receiver if both repositories divide files alike.
    const hasModel = !isFurtherTarget && hasLocalRepository(this.#context, task)
    const model = hasModel ? localRepository(this.#context, task) : undefined
    const repositoryId = await this.#queues.run(`open ${target}`, () => restic.prepare(task.repository(), model))
    const { repositoryId: knownId = repositoryId } = this.#history.stateOf(repositoryKey)
    const hasVanished = knownId !== repositoryId && !(await this.#isReencrypted(task))
    this.#history.note(repositoryKey, { repositoryId, ...(hasVanished && { hasVanished, isIndexed: false }) })
    if (isFurtherTarget && !this.#history.stateOf(repositoryKey).isIndexed)
      await this.#queues
        .run(`open ${target}`, () => addToIndex(this.#context, target, task))
        .then(
          () => this.#history.note(repositoryKey, { isIndexed: true }),
          (error) => log('warn', `cannot add ${repositoryNameOf(task)} to the index on ${target}: ${messageOf(error)}`),
        )
  }

  /** A receiver's copy for a new password has another ID, but still has the last backup. */
  async #isReencrypted(task: UploadTask): Promise<boolean> {
    const repository = task.repository()
    if (!repository.earlierPasswords) return false
    const { latestAt = Infinity } = this.#history.stateOf(task.repositoryKey)
    // The time of a snapshot is rounded down.
    return (await snapshotsIn(this.#context, repository)).some(({ at }) => at + 1000 > latestAt)
  }

  /** Waits for the first repository of each service that works. A service is not frozen if all of its repositories fail. */
  async #usableJobs(
    openings: ReadonlyMap<UploadTask, Promise<unknown>>,
    due: readonly UploadTask[],
  ): Promise<BackupJob[]> {
    const anyOpens = (tasks: readonly UploadTask[]): Promise<boolean> =>
      Promise.any(tasks.flatMap((task) => openings.get(task) ?? [])).then(
        () => true,
        () => false,
      )
    if (!(await anyOpens(due))) return []
    const jobs: BackupJob[] = []
    for (const [job, own] of Map.groupBy(openings.keys(), ({ job }) => job)) if (await anyOpens(own)) jobs.push(job)
    return jobs
  }

  /** Never fails. Separate backups are better than none, for example if only the common pause is too long. */
  async #copy(
    jobs: readonly BackupJob[],
    due: readonly UploadTask[],
    isBeforeUpdate: boolean,
  ): Promise<MomentCopy & { separation: string }> {
    const copy = (some: readonly BackupJob[]): Promise<MomentCopy> =>
      copyMoment(this.#context, this.#stagings, some, {
        isBeforeUpdate,
        nextCounter: () => this.#ranking.nextCounter(some),
      })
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

  /** @returns the duration, without the waiting for other uploads */
  async #transfer({ target, repository }: UploadTask, { upload }: ServiceCopy, signal: AbortSignal): Promise<Millis> {
    const running = (): Promise<unknown>[] =>
      [...this.#transfers].flatMap(([transfer, each]) => (each === target ? [transfer] : []))
    while (running().length >= uploadsPerTarget) await Promise.race(running()).catch(() => {})
    signal.throwIfAborted()
    const start = this.#context.clock()
    const transfer: Promise<void> = uploadView(this.#context.restic, repository(), { ...upload, signal }).finally(() =>
      this.#transfers.delete(transfer),
    )
    this.#transfers.set(transfer, target)
    await transfer
    return this.#context.clock() - start
  }

  #recordSuccess(
    task: UploadTask,
    copy: ServiceCopy,
    { startedAt, workDuration }: { startedAt: Millis; workDuration: Millis },
    separation: string,
  ): void {
    const { now, log } = this.#context
    const { key, repositoryKey, target } = task
    const { at } = copy.upload
    const { latestAt } = this.#history.stateOf(repositoryKey)
    const duration = latestAt === undefined ? 0 : now() - startedAt
    this.#intervals.noteBackup(task, latestAt === undefined ? 0 : Math.round(workDuration))
    const notices = uploadNotices(this.#intervals.stretched(task), copy, duration, separation)
    this.#history.note(repositoryKey, { latestAt: Math.max(latestAt ?? 0, at), notices, dataModes: task.job.dataModes })
    const previous = this.#history.stateOf(key)
    // A gap after a failure says nothing about the next gap, and neither does a backup that was made early.
    const spacing = Math.max(task.interval, previous.at > 0 && !previous.failure ? at - previous.at : 0)
    this.#history.note(key, { lossWindow: Math.round(spacing + Math.max(0, now() - at)) })
    this.#history.record(key, at, '')
    log('info', `backed up ${repositoryNameOf(task)} to ${target}, with a pause of ${Math.round(copy.pause)} ms`)
  }
}
