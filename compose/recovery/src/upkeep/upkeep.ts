/** Looks after the repositories for which this host is responsible: its own, and those of its uploads to further targets. */
import { existsSync, readdirSync } from 'node:fs'
import type { BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import {
  type DataSet,
  type HeldBackup,
  type ReceivedBackup,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { hasLocalRepository, localDataSets, localRepository } from '../host/repositories.ts'
import { companionOf, type HostRoles } from '../model/former-services.ts'
import type { Task } from '../tasks/backup-tasks.ts'
import type { TaskHistory } from '../tasks/task-history.ts'
import { reportOf } from '../tasks/task-reports.ts'
import { BackupClock } from './backup-clock.ts'
import { Receiver } from './receiver.ts'
import { Room } from './room.ts'
import { lacksVerification, Thinning } from './thinning.ts'
import { verifyFurtherTarget, verifyOnThisHost } from './verification.ts'
import { WatchedRepository } from './watched-repository.ts'

interface UpkeepPlan extends HostRoles {
  furtherUploads: readonly Task[]
}

const verificationInterval: Millis = 86_400_000
const firstVerificationDelay: Millis = 600_000
const urgentRetryDelay: Millis = 3_600_000
/** Each restic needs about 100 MB. */
const urgentVerificationsMax = 3

export class Upkeep {
  readonly clock: BackupClock
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #receiver: Receiver
  readonly #queues = new SerialQueues()
  readonly #room: Room
  readonly #thinning: Thinning
  /** The target, by the key of the task. */
  readonly #runningVerifications = new Map<string, string>()
  /** The repositories on this host, by the key of their verification. */
  #watched = new Map<string, WatchedRepository>()
  #reviewFailure = ''
  #plan: UpkeepPlan = { received: [], held: [], services: new Map(), furtherUploads: [] }

  constructor(context: RecoveryContext, history: TaskHistory) {
    this.#context = context
    this.#history = history
    this.clock = new BackupClock(context)
    this.#receiver = new Receiver(context)
    this.#room = new Room(context)
    this.#thinning = new Thinning(context, this.clock, this.#room)
  }

  get received(): readonly ReceivedBackup[] {
    return this.#plan.received
  }

  /** The repositories on this host that no longer get backups. */
  get held(): HeldBackup[] {
    const receivedNames = this.received.map(repositoryNameOf)
    const ofFormerServices = localDataSets(this.#context).flatMap((set): HeldBackup[] => {
      const companion = this.companionOf(set)
      return companion ? [{ ...set, epoch: companion.epoch, receiver: companion.receiver }] : []
    })
    const byName = new Map([...this.#plan.held, ...ofFormerServices].map((set) => [repositoryNameOf(set), set]))
    return [...byName.values()].filter(
      (set) => !receivedNames.includes(repositoryNameOf(set)) && hasLocalRepository(this.#context, set),
    )
  }

  /** In the `TaskHistory`. */
  get keys(): string[] {
    return this.#verifications.map(({ key }) => key)
  }

  /** Undefined unless the repository is that of a former service. */
  companionOf(set: DataSet): HeldBackup | undefined {
    return companionOf(set, this.#plan)
  }

  /** Whether the repository belongs on this host. */
  isHomeOf(set: DataSet): boolean {
    const name = repositoryNameOf(this.companionOf(set) ?? set)
    return this.received.some((each) => repositoryNameOf(each) === name)
  }

  reload(plan: UpkeepPlan): void {
    this.#forgetPassedHistories()
    this.#plan = plan
    this.#watch()
  }

  /** Call every second, because an upload can fill the disk quickly. */
  serve(): Promise<void> {
    return this.#queues.run('receiver', async () => {
      this.#forgetPassedHistories()
      this.#watch()
      // A measurement can take a while.
      await this.#receiver.serve(this.received, this.#refusedNames)
      await this.#review()
      await this.#receiver.serve(this.received, this.#refusedNames)
    })
  }

  /** Starts what is due, the most overdue first. Calls may overlap. @returns when those tasks have ended */
  async startDue(): Promise<void> {
    this.clock.read()
    const isShort = this.#room.lack() > 0
    const tasks = this.#verifications
    const started: Promise<void>[] = []
    const start = (task: Task, concurrencyMax: number): void => {
      const running = [...this.#runningVerifications.values()].filter((target) => target === task.target)
      if (running.length < concurrencyMax && !this.#runningVerifications.has(task.key)) started.push(this.#verify(task))
    }
    for (const repository of this.#room.repositories.filter((each) => this.#isUrgent(each, isShort)))
      for (const task of tasks.filter(({ key }) => key === repository.key)) start(task, urgentVerificationsMax)
    const dueAt = ({ key, interval, firstDelay }: Task): Millis => this.#history.dueAt(key, interval, firstDelay)
    const due = tasks.filter((task) => dueAt(task) <= this.#context.now())
    for (const task of due.sort((one, other) => dueAt(one) - dueAt(other))) start(task, 1)
    await Promise.all([...started, this.#thin()])
  }

  /** Whether this host refuses the uploads of a project for lack of room. */
  refuses(project: string): boolean {
    return this.#room.refuses(project)
  }

  /** Why the last verification of a repository on this host has failed; '' if the repository counts as intact. */
  damageOf(set: DataSet): string {
    const { isDamaged, failure } = this.#history.stateOf(verificationKeyOf(set, this.#context.host))
    return isDamaged ? failure : ''
  }

  /** A process that was killed while it pruned would block uploads for half an hour. */
  async removeStaleLocks(): Promise<void> {
    const { files, restic, log } = this.#context
    for (const set of [...this.received, ...this.held]) {
      const locks = `${files.repositories}/${repositoryNameOf(set)}/locks`
      try {
        if (existsSync(locks) && readdirSync(locks).length > 0) await restic.unlock(localRepository(this.#context, set))
      } catch (error) {
        log('warn', `cannot remove the locks of ${repositoryNameOf(set)}: ${messageOf(error)}`)
      }
    }
  }

  reports(): BackupReport[] {
    return this.#verifications.map((task) => {
      const state = this.#history.stateOf(task.key)
      const repository = this.#watched.get(task.key)
      if (repository === undefined) return reportOf(task, state)
      const failure = state.failure || this.#thinning.failureOf(repository)
      return reportOf(task, { ...state, failure }, this.#room.noticesOf(repository))
    })
  }

  /** A repository that cannot be measured must not fail a reload, on which a takeover depends. */
  async #review(): Promise<void> {
    const failure = await this.#room.review().then(() => '', messageOf)
    if (failure && failure !== this.#reviewFailure) this.#context.log('warn', `cannot measure the backups: ${failure}`)
    this.#reviewFailure = failure
  }

  /** Whether the thinning waits for a verification that must not wait for its turn. */
  #isUrgent(repository: WatchedRepository, isShort: boolean): boolean {
    const { failure, failedAt } = repository.state
    if (failure && Math.abs(this.#context.now() - failedAt) < urgentRetryDelay) return false
    return lacksVerification(repository) ? isShort : this.#thinning.wantsVerification(repository)
  }

  async #verify(task: Task): Promise<void> {
    const repository = this.#watched.get(task.key)
    this.#runningVerifications.set(task.key, task.target)
    try {
      if (task.isFurtherTarget) return await verifyFurtherTarget(this.#context, this.#history, this.clock, task)
      const isIntact = await verifyOnThisHost(this.#context, this.#history, this.clock, task)
      if (isIntact && repository) this.#thinning.noteVerified(repository)
    } finally {
      this.#runningVerifications.delete(task.key)
    }
    await this.#thin()
  }

  async #thin(): Promise<void> {
    await this.#thinning.run()
    // The thinning may have made room. The regular call reports a failure.
    if (this.#refusedNames.length > 0) await this.serve().catch(() => {})
  }

  get #refusedNames(): string[] {
    return this.received.filter(({ project }) => this.refuses(project)).map(repositoryNameOf)
  }

  /** A repository that returns later has nothing to do with the earlier results. */
  #forgetPassedHistories(): void {
    const present = [...this.received, ...this.held].map(repositoryNameOf)
    const known = [
      ...this.#plan.held,
      ...[...this.#watched.values()].map(({ set }) => set).filter((set) => this.companionOf(set)),
    ]
    for (const set of known.filter((each) => !present.includes(repositoryNameOf(each)))) {
      const key = verificationKeyOf(set, this.#context.host)
      this.#history.remove(key)
      this.#watched.delete(key)
    }
  }

  #watch(): void {
    const watchedOf = (set: DataSet): WatchedRepository => {
      const key = verificationKeyOf(set, this.#context.host)
      return this.#watched.get(key) ?? new WatchedRepository(this.#context, this.#history, set, key)
    }
    const received = this.received.map(watchedOf)
    const held = this.held.map(watchedOf)
    for (const repository of held) if (repository.state.refusal) repository.note({ refusal: undefined })
    this.#watched = new Map([...received, ...held].map((each) => [each.key, each]))
    this.#room.watch(received, held)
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
