/** Runs the backups of this host's plans, and the upkeep of their repositories, when they are due. Needs neither the agent nor a quorum. */

import { isDeepStrictEqual } from 'node:util'
import type { BackupNotice, BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import type { BackupChange, BackupJob, DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { RecoveryContext } from '../host/context.ts'
import type { BackupOutcome } from '../host/control.ts'
import type { Stagings } from '../staging/staging.ts'
import { isMainUpload, type UploadTask, uploadsOf } from '../tasks/backup-tasks.ts'
import { TaskHistory } from '../tasks/task-history.ts'
import { reportOf } from '../tasks/task-reports.ts'
import { Upkeep } from '../upkeep/upkeep.ts'
import { repositoryNotices } from './backup-notices.ts'
import { BackupRanking } from './backup-ranking.ts'
import { BackupRuns } from './backup-runs.ts'
import { dueRunsOf } from './due-runs.ts'
import { StretchedIntervals } from './stretched-intervals.ts'

const probeInterval: Millis = 30_000
/** On a slow link, the first copy may never end. */
const firstCopyWaitMax: Millis = 1_800_000
const recentUpload: Millis = 120_000

export class Scheduler {
  readonly upkeep: Upkeep
  readonly intervals: StretchedIntervals
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #ranking: BackupRanking
  readonly #runs: BackupRuns
  #uploads: UploadTask[] = []
  #changes: readonly BackupChange[] = []
  #probedAt: Millis = 0

  constructor(context: RecoveryContext, stagings: Stagings) {
    this.#context = context
    this.#history = new TaskHistory(context)
    this.upkeep = new Upkeep(context, this.#history)
    this.#ranking = new BackupRanking(context, this.#history)
    this.intervals = new StretchedIntervals(context, this.#history)
    this.#runs = new BackupRuns(context, this.#history, this.#ranking, stagings, this.intervals)
  }

  /** The projects whose data this host backs up. */
  get projects(): string[] {
    return union(this.#uploads.map(({ project }) => project))
  }

  get jobs(): BackupJob[] {
    return union(this.#uploads.map(({ job }) => job))
  }

  /**
   * Reads the plans again. A damaged plan stops only the tasks of the affected project.
   * @param changes replace the planned entries of the services that have failed over
   */
  async reload(changes = this.#changes): Promise<void> {
    const context = this.#context
    const { files, log } = context
    this.#changes = changes
    const services = new Map<string, string[]>()
    const plans = files.projects().flatMap((project) => {
      try {
        const { jobs = [], received = [], held = [], services: names = [] } = files.plan(project) ?? {}
        services.set(project, names)
        const own = changes.filter((each) => each.project === project)
        const isKept = ({ service }: DataSet): boolean => !own.some((each) => each.service === service)
        return [{ jobs: jobs.filter(isKept), received: received.filter(isKept), held: held.filter(isKept) }, ...own]
      } catch (error) {
        log('error', messageOf(error))
        return []
      }
    })
    const former = this.#uploads
    this.#uploads = plans.flatMap(({ jobs }) => jobs.flatMap((job) => uploadsOf(context, job)))
    this.#startNewTargets(former)
    this.intervals.uploads = this.#uploads
    this.upkeep.reload({
      received: plans.flatMap(({ received }) => received),
      held: [...plans.flatMap(({ jobs }) => jobs), ...plans.flatMap(({ held = [] }) => held)],
      services,
      furtherUploads: this.#uploads.filter(({ isFurtherTarget }) => isFurtherTarget),
    })
    this.#history.keep([
      ...this.#uploads.flatMap(({ key, repositoryKey }) => [key, repositoryKey]),
      ...this.upkeep.keys,
    ])
    await this.upkeep.serve()
  }

  /**
   * Starts what is due, the most overdue first. Calls may overlap.
   * @param isSendingFirstCopy whether a project's first backup to a host has to wait, because it would halve the speed of the mirror's first copy
   * @returns when those tasks have ended
   */
  async startDue(isSendingFirstCopy: (project: string) => boolean = () => false): Promise<void> {
    await this.#probeReceivers()
    const pending = this.#uploads.filter((task) => this.#runs.isPending(task))
    // A service that went ahead of a slower service would leave their target without a complete moment.
    const idle = this.#uploads.filter(({ project, target, job }) =>
      pending.every((each) => each.project !== project || each.target !== target || each.job.interval !== job.interval),
    )
    const awaitsMirror = ({ project, key, isFurtherTarget }: UploadTask): boolean => {
      const { at, since } = this.#history.stateOf(key)
      const hasWaited = Math.abs(this.#context.now() - since) > firstCopyWaitMax
      return !isFurtherTarget && at === 0 && !hasWaited && isSendingFirstCopy(project)
    }
    const released = idle.filter((task) => !this.intervals.holdsBack(task) && !awaitsMirror(task))
    const runs = dueRunsOf(released, this.#history, this.#context.now(), (task) => this.intervals.extensionOf(task))
    const started: Promise<unknown>[] = runs.map(({ tasks, due }) => this.#runs.start(tasks, { due }).ended)
    started.push(this.#listUnknownRepositories())
    started.push(this.upkeep.startDue())
    await Promise.all(started)
  }

  /** Freezes the services together. The caller shows the notices, which acknowledges them. @param names of repositories of one project */
  async backUpNow(names: readonly string[], isForStandby: boolean): Promise<Record<string, BackupOutcome>> {
    const tasks = this.#uploads.filter(
      (task) => names.includes(repositoryNameOf(task)) && !(isForStandby && task.isFurtherTarget),
    )
    const unknown = names.find((name) => !tasks.some((task) => repositoryNameOf(task) === name))
    if (unknown !== undefined) throw new Error(`${this.#context.host} has no plan for the backup ${unknown}`)
    // The services are stopped during the last backup of a handover, which follows another backup.
    const opened = tasks.filter(({ key }) => {
      const { at, failure } = this.#history.stateOf(key)
      return isForStandby && failure === '' && Math.abs(this.#context.now() - at) < recentUpload
    })
    const { outcomes, ended } = this.#runs.start(tasks, { opened })
    await ended
    // The disk may have room for only one service's copy at a time.
    for (const name of names.some((each) => outcomes[each]?.at) ? names.filter((each) => !outcomes[each]?.at) : []) {
      const run = this.#runs.start(tasks.filter((task) => repositoryNameOf(task) === name))
      await run.ended
      Object.assign(outcomes, run.outcomes)
    }
    for (const task of isForStandby ? [] : tasks) {
      const outcome = outcomes[repositoryNameOf(task)] as BackupOutcome
      if (outcome.failures[task.target] !== '') continue
      this.#history.note(task.repositoryKey, { latestAt: outcome.at })
      outcome.notices = [...(outcome.notices ?? []), ...this.#noticesOf(task)]
      this.#history.note(task.repositoryKey, { hasVanished: false })
    }
    return outcomes
  }

  /** Returns when the data is copied. The uploads continue. @returns why a service has no copy */
  async backUpBeforeUpdate(project: string): Promise<string[]> {
    const tasks = this.#uploads.filter(
      (task) => task.project === project && (isMainUpload(task) || !this.#runs.isPending(task)),
    )
    if (tasks.length === 0) throw new Error(`${this.#context.host} has no plan for the backups of ${project}`)
    return union(await this.#runs.start(tasks, { isBeforeUpdate: true }).copied)
  }

  /** Waits until each backup that has begun has reached its main target, or has failed. */
  awaitUploads(project: string): Promise<void> {
    return this.#runs.settled((task) => task.project === project && isMainUpload(task))
  }

  reports(): BackupReport[] {
    return [
      ...this.#uploads.map((task) => {
        const notices = [...this.#noticesOf(task), ...this.intervals.noticesOf(task)]
        return reportOf(this.intervals.stretched(task), this.#history.stateOf(task.key), notices)
      }),
      ...this.upkeep.reports(),
    ]
  }

  #noticesOf(task: UploadTask): BackupNotice[] {
    const state = this.#history.stateOf(task.repositoryKey)
    // Advice about the speed may name a line that the user has added since.
    const hasSameModes = isDeepStrictEqual(state.dataModes, task.job.dataModes)
    const ofUpload = (state.notices ?? []).filter(({ kind }) => hasSameModes || kind !== 'slow')
    return [...repositoryNotices(task, state, this.#context.host, this.#context.now()), ...ofUpload]
  }

  /** Makes a backup due at once if its repository has vanished. Requests to a further target may cost money, so only an upload probes there. */
  async #probeReceivers(): Promise<void> {
    const { restic, now } = this.#context
    if (Math.abs(now() - this.#probedAt) < probeInterval) return
    this.#probedAt = now()
    const tasks = this.#uploads.filter((task) => !task.isFurtherTarget && this.#history.stateOf(task.key).at > 0)
    await Promise.allSettled(
      tasks.map(async (task) => {
        if (!(await restic.isMissing(task.repository()))) return
        this.#history.note(task.repositoryKey, { hasVanished: true })
        this.#makeDue(task)
      }),
    )
  }

  /** Makes a backup due at once if a restore would choose a backup that this host does not remember, which may have discarded data. */
  async #listUnknownRepositories(): Promise<void> {
    const lastAt = ({ key }: UploadTask): Millis => this.#history.stateOf(key).at
    const unknown = this.#uploads.filter((task) => lastAt(task) > 0 && this.#ranking.isUnknown(task))
    for (const task of unknown) this.#ranking.expectListing(task)
    // Each restic needs about 100 MB.
    const listInTurn = async (tasks: readonly UploadTask[]): Promise<void> => {
      for (const task of tasks) {
        const at = lastAt(task)
        const first = await this.#ranking.list(task)
        const isUnchanged = lastAt(task) === at && !this.#runs.isPending(task)
        if (isUnchanged && first && first.epoch >= task.epoch && first.at !== at) this.#makeDue(task)
      }
    }
    await Promise.all([...Map.groupBy(unknown, ({ target }) => target).values()].map(listInTurn))
  }

  /** The first delay is for a service that has just started. A target that is added later need not wait again. */
  #startNewTargets(former: readonly UploadTask[]): void {
    for (const task of this.#uploads.filter(({ isFurtherTarget }) => isFurtherTarget)) {
      const siblings = former.filter(
        (each) => repositoryNameOf(each) === repositoryNameOf(task) && each.epoch === task.epoch,
      )
      const hasWaited = ({ key, firstDelay }: UploadTask): boolean => {
        const { at, since } = this.#history.stateOf(key)
        return at > 0 || since + firstDelay <= this.#context.now()
      }
      if (siblings.every(({ key }) => key !== task.key) && siblings.some(hasWaited)) this.#makeDue(task)
    }
  }

  #makeDue({ key, firstDelay }: UploadTask): void {
    this.#history.note(key, { at: 0, since: this.#context.now() - firstDelay })
  }
}
