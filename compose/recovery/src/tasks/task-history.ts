/** When each upload and each verification has last run, and when it is due. Survives a restart if the disk has room. */
import { readFileSync } from 'node:fs'
import type { BackupNotice } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import type { HostDataModes } from 'rollcall-core/model/data-modes'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import type { DirectReading } from './direct-readings.ts'

/** Field names are stored; never rename them. */
export interface TaskState {
  /** When the host was given the task. */
  since: Millis
  /** The time of the last success; 0 if there is none. */
  at: Millis
  failure: string
  failedAt: Millis
  /** The number of failures in a row. */
  failureCount: number
  /** For an upload: see `BackupReport`. */
  lossWindow?: Millis
  /** For an upload: how long the last successful backup took, without waiting; 0 for the first backup of a repository. */
  lastDuration?: Millis
  /** For an upload: the lesser of the last two durations. */
  duration?: Millis
  /** For an upload: the time by which the interval was stretched since the last success. */
  extension?: Millis | undefined
  /** For a verification: whether restic's check has failed. */
  isDamaged?: boolean
  /** For a verification: the newest snapshot that has passed. */
  verifiedId?: string | undefined
  /** For a verification: see `BackupReport`. */
  oldestAt?: Millis | undefined
  /** For a repository on this host: see `WatchedRepository`. */
  growth?: number
  uploadSizes?: number[]
  /** For a repository on this host: its size after the last prune. */
  prunedSize?: number
  /** For a repository on this host: when dense backups were last deleted to make room. */
  thinnedAt?: Millis
  /** For a repository on this host: since when the uploads of its project are refused, and the bytes that they need. */
  refusal?: { at: Millis; needed: number } | undefined
  /** The remaining fields describe a repository to which this host uploads. */
  repositoryId?: string
  hasVanished?: boolean
  /** Whether the index of the further target has the repository's name. */
  isIndexed?: boolean
  /** The latest time of any backup, which a wrong clock may have put in the future. */
  latestAt?: Millis
  /** About the last successful upload. */
  notices?: BackupNotice[]
  /** The modes with which the last successful upload was made. */
  dataModes?: HostDataModes | undefined
  /** Set if restic reads some data directly or through hard links. */
  directReading?: DirectReading | undefined
}

const file = 'history.json'
const firstRetry: Millis = 60_000

export class TaskHistory {
  readonly #context: RecoveryContext
  readonly #states: Map<string, TaskState>

  constructor(context: RecoveryContext) {
    this.#context = context
    try {
      this.#states = new Map(JSON.parse(readFileSync(`${context.files.directory}/${file}`, 'utf8')).tasks)
    } catch {
      // Without the file, every task is due.
      this.#states = new Map()
    }
  }

  /** Keeps exactly these tasks. */
  keep(keys: readonly string[]): void {
    const before = JSON.stringify([...this.#states.keys()])
    for (const key of this.#states.keys()) if (!keys.includes(key)) this.#states.delete(key)
    for (const key of keys) this.#states.set(key, this.stateOf(key))
    if (JSON.stringify([...this.#states.keys()]) !== before) this.#save()
  }

  stateOf(key: string): TaskState {
    return this.#states.get(key) ?? { since: this.#context.now(), at: 0, failure: '', failedAt: 0, failureCount: 0 }
  }

  /** The delay after a failure doubles up to the interval. @param firstDelay before the first attempt */
  dueAt(key: string, interval: Millis, firstDelay: Millis): Millis {
    const { since, at, failure, failedAt, failureCount } = this.stateOf(key)
    const [last, delay] = failure
      ? [failedAt, Math.min(interval, firstRetry * 2 ** (failureCount - 1))]
      : at > 0
        ? [at, interval]
        : [since, firstDelay]
    // The clock may have been set back.
    return last > this.#context.now() ? 0 : last + delay
  }

  /** @param failure '' for a success */
  record(key: string, at: Millis, failure: string): void {
    const state = this.stateOf(key)
    const change = failure
      ? { failedAt: this.#context.now(), failureCount: state.failureCount + 1 }
      : { at, failureCount: 0 }
    this.note(key, { ...change, failure })
  }

  note(key: string, change: Partial<TaskState>): void {
    const before = this.stateOf(key)
    this.#states.set(key, { ...before, ...change })
    if (JSON.stringify(this.stateOf(key)) !== JSON.stringify(before)) this.#save()
  }

  /** Resets the schedule and the results of the task, as if the host had just been given it. */
  postpone(key: string): void {
    const { refusal } = this.stateOf(key)
    this.#states.delete(key)
    this.#states.set(key, { ...this.stateOf(key), ...(refusal && { refusal }) })
  }

  remove(key: string): void {
    if (this.#states.delete(key)) this.#save()
  }

  #save(): void {
    try {
      this.#context.files.write(file, { tasks: [...this.#states] })
    } catch (error) {
      this.#context.log('warn', `cannot save the times of the backups: ${messageOf(error)}`)
    }
  }
}
