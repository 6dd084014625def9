/** Looks after the repositories for which this host is responsible: its own, and those of its uploads to further targets. */
import { existsSync, readdirSync } from 'node:fs'
import type { BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import {
  type DataSet,
  type HeldBackup,
  type ReceivedBackup,
  repositoryNameOf,
} from '../../model/backups/recovery-plan.ts'
import { messageOf } from '../../model/errors.ts'
import { SerialQueues } from '../../model/serial-queues.ts'
import type { Task } from '../backups/backup-tasks.ts'
import type { TaskHistory } from '../backups/task-history.ts'
import { reportOf } from '../backups/task-reports.ts'
import type { RecoveryContext } from '../context.ts'
import { hasLocalRepository, localRepository } from '../repositories.ts'
import { BackupClock } from './backup-clock.ts'
import { Receiver } from './receiver.ts'
import { verifyAndPrune } from './verification.ts'

interface UpkeepPlan {
  received: readonly ReceivedBackup[]
  /** Whether or not this host has their repositories. */
  held: readonly HeldBackup[]
  furtherUploads: readonly Task[]
}

const verificationInterval: Millis = 86_400_000
const firstVerificationDelay: Millis = 600_000

export class Upkeep {
  readonly clock: BackupClock
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #receiver: Receiver
  readonly #queues = new SerialQueues()
  /** The targets with a running verification. */
  readonly #verifiedTargets = new Set<string>()
  #plan: UpkeepPlan = { received: [], held: [], furtherUploads: [] }

  constructor(context: RecoveryContext, history: TaskHistory) {
    this.#context = context
    this.#history = history
    this.clock = new BackupClock(context)
    this.#receiver = new Receiver(context)
  }

  get received(): readonly ReceivedBackup[] {
    return this.#plan.received
  }

  /** The repositories on this host that no longer get backups. */
  get held(): HeldBackup[] {
    const receivedNames = this.received.map(repositoryNameOf)
    const byName = new Map(this.#plan.held.map((set) => [repositoryNameOf(set), set]))
    return [...byName.values()].filter(
      (set) => !receivedNames.includes(repositoryNameOf(set)) && hasLocalRepository(this.#context, set),
    )
  }

  /** In the `TaskHistory`. */
  get keys(): string[] {
    return this.#verifications.map(({ key }) => key)
  }

  reload(plan: UpkeepPlan): void {
    this.#plan = plan
  }

  /** Call every second, because an upload can fill the disk quickly. */
  serve(): Promise<void> {
    return this.#queues.run('receiver', () => this.#receiver.serve(this.received))
  }

  /** Starts what is due, the most overdue first. Calls may overlap. @returns when those tasks have ended */
  async startDue(): Promise<void> {
    this.clock.read()
    const dueAt = ({ key, interval, firstDelay }: Task): Millis => this.#history.dueAt(key, interval, firstDelay)
    const due = this.#verifications.filter((task) => dueAt(task) <= this.#context.now())
    const started: Promise<unknown>[] = []
    for (const task of due.sort((one, other) => dueAt(one) - dueAt(other))) {
      if (this.#verifiedTargets.has(task.target)) continue
      this.#verifiedTargets.add(task.target)
      const run = verifyAndPrune(this.#context, this.#history, this.clock, task)
      started.push(run.finally(() => this.#verifiedTargets.delete(task.target)))
    }
    await Promise.all(started)
  }

  /** Whether this host refuses the uploads of a project for lack of room. */
  refuses(_project: string): boolean {
    return this.#context.usableSpace(this.#context.files.repositories) <= 0
  }

  /** Why the last verification of a repository on this host has failed; '' if the repository counts as intact. */
  damageOf(set: DataSet): string {
    const { isDamaged, failure } = this.#history.stateOf(verificationKeyOf(set, this.#context.host))
    return isDamaged ? failure : ''
  }

  /** A process that was killed while it pruned would block uploads for half an hour. */
  async removeStaleLocks(): Promise<void> {
    const { files, restic, log } = this.#context
    for (const set of this.received) {
      const locks = `${files.repositories}/${repositoryNameOf(set)}/locks`
      try {
        if (existsSync(locks) && readdirSync(locks).length > 0) await restic.unlock(localRepository(this.#context, set))
      } catch (error) {
        log('warn', `cannot remove the locks of ${repositoryNameOf(set)}: ${messageOf(error)}`)
      }
    }
  }

  reports(): BackupReport[] {
    return this.#verifications.map((task) => reportOf(task, this.#history.stateOf(task.key)))
  }

  get #verifications(): Task[] {
    const context = this.#context
    const onThisHost = (set: ReceivedBackup | HeldBackup): Subject => ({
      ...set,
      target: context.host,
      isFurtherTarget: false,
      repository: () => localRepository(context, set),
    })
    return [
      ...this.#plan.furtherUploads.map((upload) => verificationOf(upload, 'verification')),
      ...this.received.map((set) => verificationOf(onThisHost(set), 'verification')),
      ...this.held.map((set) => verificationOf(onThisHost(set), 'history')),
    ]
  }
}

type Subject = Omit<Task, 'kind' | 'key' | 'interval' | 'firstDelay'>

const verificationKeyOf = (set: DataSet, target: string): string => `verification ${repositoryNameOf(set)} ${target}`

const verificationOf = (subject: Subject, kind: Task['kind']): Task => ({
  ...subject,
  kind,
  key: verificationKeyOf(subject, subject.target),
  interval: verificationInterval,
  firstDelay: firstVerificationDelay,
})
