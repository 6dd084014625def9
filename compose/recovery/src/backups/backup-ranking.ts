/**
 * Makes each new backup rank above the backups in its repositories, also after this host has returned to a snapshot of its disk.
 *
 * The host lists its receiver before each backup. Requests to a further target may cost money, so that listing counts until the process
 * restarts, the clock jumps, a backup is late, another repository has an unknown counter, or a day has passed. While a repository is not
 * listed, the counter leaps to the time in seconds. A host makes less than one backup each second, so no forgotten backup has such a counter.
 */
import type { Millis } from 'registry/model'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { newestFirst, type Snapshot } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { snapshotsIn } from '../host/repositories.ts'
import { type UploadTask, uploadsOf } from '../tasks/backup-tasks.ts'
import type { TaskHistory } from '../tasks/task-history.ts'
import { BackupCounter } from './backup-counter.ts'
import type { ServiceCopy } from './moment-copy.ts'

const listingLifetime: Millis = 86_400_000
const clockJumpMin: Millis = 30_000

export class BackupRanking {
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  /** By `repositoryKey`. Undefined while the listing runs, and after its failure. */
  readonly #listedAt = new Map<string, Millis | undefined>()
  #clockOffset: Millis

  constructor(context: RecoveryContext, history: TaskHistory) {
    this.#context = context
    this.#history = history
    this.#clockOffset = context.now() - context.clock()
  }

  /** Whether the host has not tried to list the repository since it may have lost its past. */
  isUnknown({ repositoryKey }: UploadTask): boolean {
    this.#noticeClockJump()
    return !this.#listedAt.has(repositoryKey)
  }

  /** Whether the next upload needs a new listing. @param isUrgent the services are stopped, so a recent listing of the receiver counts */
  needsListing(task: UploadTask, isUrgent: boolean): boolean {
    if (!this.#isListed(task) || !(task.isFurtherTarget || isUrgent)) return true
    const now = this.#context.now()
    const { at, failure } = this.#history.stateOf(task.key)
    const age = Math.abs(now - (this.#listedAt.get(task.repositoryKey) ?? 0))
    return failure !== '' || age > listingLifetime || Math.min(age, now - at) > 1.5 * task.interval
  }

  /** The former listing no longer counts, even if the repository cannot be reached now. */
  expectListing({ repositoryKey }: UploadTask): void {
    this.#listedAt.set(repositoryKey, undefined)
  }

  /** Raises the counter to that of the repository. Never fails. @returns the backup of this cluster that ranks first there */
  async list(task: UploadTask): Promise<Snapshot | undefined> {
    const context = this.#context
    const { files, now, log } = context
    this.expectListing(task)
    try {
      const all = await snapshotsIn(context, task.repository())
      const ownClusters = ['', files.settings()?.cluster]
      const own = all.filter(({ counter, cluster }) => counter !== undefined && ownClusters.includes(cluster))
      if (new BackupCounter(files, task.project).raiseTo(own.map(({ counter = 0 }) => counter)))
        this.#forgetListings(task)
      this.#listedAt.set(task.repositoryKey, now())
      return own.sort(newestFirst)[0]
    } catch (error) {
      log('warn', `cannot list the backups of ${repositoryNameOf(task)} on ${task.target}: ${messageOf(error)}`)
      return undefined
    }
  }

  /** @param jobs of one project */
  nextCounter(jobs: readonly BackupJob[]): number {
    const { files, now } = this.#context
    const counter = new BackupCounter(files, (jobs[0] as BackupJob).project)
    const tasks = jobs.flatMap((job) => uploadsOf(this.#context, job))
    if (!tasks.every((task) => this.#isListed(task))) counter.raiseTo([Math.floor(now() / 1000)])
    return counter.next()
  }

  /** @param first the result of `list` before the upload @throws Error if a restore would prefer that backup */
  requireFirst({ project, target, epoch }: UploadTask, copy: ServiceCopy, first: Snapshot | undefined): void {
    if (first === undefined || newestFirst(first, { ...first, epoch, counter: copy.counter, at: copy.upload.at }) >= 0)
      return
    throw new Error(
      `the backup of ${timeText(first.at)} on ${target} ranks above the new backup, so a restore would prefer it. ${this.#context.host} may have returned to an earlier disk. Run "docker rollcall backup now ${project}". If that fails too, delete the former backup with "docker rollcall backup rm"`,
    )
  }

  #isListed(task: UploadTask): boolean {
    return !this.isUnknown(task) && this.#listedAt.get(task.repositoryKey) !== undefined
  }

  /** The other repositories of the service may have unknown backups too. */
  #forgetListings({ job }: UploadTask): void {
    for (const task of uploadsOf(this.#context, job))
      if (this.#isListed(task)) this.#listedAt.delete(task.repositoryKey)
  }

  /** A snapshot of a virtual machine can include the memory. The process then continues, and only the wall clock is corrected. */
  #noticeClockJump(): void {
    const offset = this.#context.now() - this.#context.clock()
    if (Math.abs(offset - this.#clockOffset) > clockJumpMin) this.#listedAt.clear()
    this.#clockOffset = offset
  }
}
