/** Runs the backups and verifications of this host's plans when they are due. Needs neither the agent nor a quorum. */

import { existsSync, readdirSync } from 'node:fs'
import type { BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import type { BackupChange, BackupJob, DataSet, ReceivedBackup } from '../model/backups/recovery-plan.ts'
import { repositoryNameOf } from '../model/backups/recovery-plan.ts'
import { messageOf } from '../model/errors.ts'
import { SerialQueues } from '../model/serial-queues.ts'
import { type BackupOutcome, backUp } from './backup-run.ts'
import type { RecoveryContext } from './context.ts'
import { Receiver } from './receiver.ts'
import { localRepository, repositoriesOf } from './repositories.ts'
import type { Repository } from './restic.ts'
import { Stagings } from './staging.ts'
import { TaskHistory } from './task-history.ts'

interface Task extends DataSet {
  kind: BackupReport['kind']
  key: string
  target: string
  epoch: number
  interval: Millis
  firstDelay: Millis
  /** @throws Error if the host lacks the settings */
  repository(): Repository
  job?: BackupJob
}

const day: Millis = 86_400_000
/** A database needs some time to create its files, or to recover after a restore. */
const firstBackupDelay: Millis = 60_000
const firstVerificationDelay: Millis = 600_000
/** Downloads from a further target may cost money, so each verification reads only one of this many parts. */
const verifiedParts = 30
/** Each restic needs about 100 MB. */
const parallelBackupsMax = 2

export class Scheduler {
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #receiver: Receiver
  readonly #stagings: Stagings
  readonly #queues = new SerialQueues()
  /** By the name of the repository. */
  readonly #backups = new Map<string, Promise<unknown>>()
  #verification: Promise<unknown> | undefined
  #tasks: Task[] = []
  #received: ReceivedBackup[] = []
  #changes: readonly BackupChange[] = []

  constructor(context: RecoveryContext) {
    this.#context = context
    this.#history = new TaskHistory(context)
    this.#stagings = new Stagings(context)
    this.#receiver = new Receiver(context)
  }

  /**
   * Reads the plans again. A damaged plan stops only the tasks of the affected project.
   * @param changes replace the planned entries of the services that have failed over
   */
  async reload(changes = this.#changes): Promise<void> {
    const { files, log } = this.#context
    this.#changes = changes
    const plans = files.projects().flatMap((project) => {
      try {
        const { jobs = [], received = [] } = files.plan(project) ?? {}
        const own = changes.filter((each) => each.project === project)
        const isKept = ({ service }: DataSet): boolean => !own.some((each) => each.service === service)
        return [{ jobs: jobs.filter(isKept), received: received.filter(isKept) }, ...own]
      } catch (error) {
        log('error', messageOf(error))
        return []
      }
    })
    this.#received = plans.flatMap(({ received }) => received)
    this.#tasks = [
      ...plans.flatMap(({ jobs }) => jobs.flatMap((job) => this.#tasksOf(job))),
      ...this.#received.map((set) =>
        verificationOf(set, this.#context.host, () => localRepository(this.#context, set)),
      ),
    ]
    this.#history.keep(this.#tasks.map(({ key }) => key))
    await this.serve()
  }

  /** Call every second, because an upload can fill the disk quickly. */
  serve(): Promise<void> {
    return this.#queues.run('receiver', () => this.#receiver.serve(this.#received))
  }

  /** Starts what is due, the most overdue first. @returns when those tasks have ended */
  async startDue(): Promise<void> {
    const now = this.#context.now()
    const dueAt = ({ key, interval, firstDelay }: Task): Millis => this.#history.dueAt(key, interval, firstDelay)
    const started: Promise<unknown>[] = []
    for (const task of this.#tasks
      .filter((each) => dueAt(each) <= now)
      .sort((one, other) => dueAt(one) - dueAt(other))) {
      const { job, kind } = task
      if (kind === 'verification' && this.#verification === undefined) {
        this.#verification = this.#verify(task).finally(() => {
          this.#verification = undefined
        })
        started.push(this.#verification)
      } else if (
        kind === 'upload' &&
        job &&
        !this.#backups.has(repositoryNameOf(job)) &&
        this.#backups.size < parallelBackupsMax
      ) {
        // One freeze serves all targets that are due soon.
        const tasks = this.#uploadsOf(job).filter((each) => dueAt(each) <= now + each.interval / 2)
        started.push(this.#backUp(job, tasks))
      }
    }
    await Promise.all(started)
  }

  /** Waits for a running backup of the same data, because that backup may lack the latest writes. */
  backUpNow(name: string): Promise<BackupOutcome> {
    const job = this.#tasks.find((task) => task.job && repositoryNameOf(task) === name)?.job
    if (job === undefined) throw new Error(`${this.#context.host} has no plan for the backup ${name}`)
    return this.#backUp(job, this.#uploadsOf(job))
  }

  /** A process that was killed while it pruned would block uploads for half an hour. */
  async removeStaleLocks(): Promise<void> {
    const { files, restic, log } = this.#context
    for (const set of this.#received) {
      const locks = `${files.repositories}/${repositoryNameOf(set)}/locks`
      try {
        if (existsSync(locks) && readdirSync(locks).length > 0) await restic.unlock(localRepository(this.#context, set))
      } catch (error) {
        log('warn', `cannot remove the locks of ${repositoryNameOf(set)}: ${messageOf(error)}`)
      }
    }
  }

  reports(): BackupReport[] {
    return this.#tasks.map(({ kind, project, service, dataHost, target, epoch, interval, key }) => {
      const { at, since, failure } = this.#history.stateOf(key)
      return { kind, project, service, dataHost, target, epoch, interval, at, since, failure }
    })
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#backups.values(), this.#verification])
    await this.#receiver.stop()
  }

  #uploadsOf(job: BackupJob): Task[] {
    return this.#tasks.filter((task) => task.kind === 'upload' && task.job === job)
  }

  #tasksOf(job: BackupJob): Task[] {
    const { project, service, dataHost, epoch, interval, receiver } = job
    const uploadTo = (target: string, repository: Task['repository']): Task => ({
      ...{ kind: 'upload', project, service, dataHost, target, epoch, interval, repository, job },
      ...{ key: `upload ${repositoryNameOf(job)} ${epoch} ${target}`, firstDelay: firstBackupDelay },
    })
    try {
      const repositories = repositoriesOf(this.#context, job)
      if (repositories.length === 0)
        throw new Error(
          'the backup has no target. Add a host to the cluster, or run "docker rollcall backup target URL"',
        )
      return repositories.flatMap((repository) => [
        uploadTo(repository.title, () => repository),
        ...(repository.title === receiver?.name
          ? []
          : [{ ...verificationOf(job, repository.title, () => repository), job }]),
      ])
    } catch (error) {
      return [
        uploadTo(receiver?.name ?? 'another host', () => {
          throw error
        }),
      ]
    }
  }

  #backUp(job: BackupJob, tasks: readonly Task[]): Promise<BackupOutcome> {
    const { log } = this.#context
    const name = repositoryNameOf(job)
    const run = async (): Promise<BackupOutcome> =>
      backUp(
        this.#context,
        job,
        tasks.map((task) => task.repository()),
        this.#queues,
        this.#stagings,
      )
    const failed = (error: unknown): BackupOutcome => {
      const failures = Object.fromEntries(tasks.map(({ target }) => [target, messageOf(error)]))
      return { at: 0, bytes: 0, pause: 0, skipped: [], failures }
    }
    const result = this.#queues.run(`backup ${name}`, async () => {
      const outcome = await run().catch(failed)
      for (const { key, target } of tasks) {
        const failure = outcome.failures[target] ?? ''
        this.#history.record(key, outcome.at, failure)
        if (failure) log('error', `the backup ${name} to ${target} has failed: ${failure}`)
        else log('info', `backed up ${name} to ${target}, with a pause of ${Math.round(outcome.pause)} ms`)
      }
      if (this.#backups.get(name) === result) this.#backups.delete(name)
      return outcome
    })
    this.#backups.set(name, result)
    return result
  }

  /** Prunes only a repository that has just been found intact. */
  async #verify(task: Task): Promise<void> {
    const { restic, now, log } = this.#context
    const { key, target, job } = task
    const at = now()
    const work = async (): Promise<void> => {
      const repository = task.repository()
      const snapshots = await restic.list(repository)
      if (snapshots.length === 0) {
        if (this.#history.stateOf(key).at > 0) throw new Error(`the backups on ${target} have vanished`)
        // The first upload may take hours, and the sender reports its failure.
        return this.#history.postpone(key)
      }
      await restic
        .verify(repository, job && `${(Math.floor(at / day) % verifiedParts) + 1}/${verifiedParts}`)
        .catch((error) => {
          throw new Error(
            `${messageOf(error)}. Old backups are kept. See "Repair a repository" in docs/guides/backups.md`,
          )
        })
      await restic.prune(repository, [])
      this.#history.record(key, at, '')
      log('info', `verified and pruned ${repositoryNameOf(task)} on ${target}`)
    }
    await work().catch((error) => {
      this.#history.record(key, at, messageOf(error))
      log('error', `cannot verify and prune ${repositoryNameOf(task)} on ${target}: ${messageOf(error)}`)
    })
  }
}

function verificationOf(set: DataSet & { epoch: number }, target: string, repository: Task['repository']): Task {
  const { project, service, dataHost, epoch } = set
  return {
    ...{ kind: 'verification', project, service, dataHost, target, epoch, repository },
    ...{ key: `verification ${repositoryNameOf(set)} ${target}`, interval: day, firstDelay: firstVerificationDelay },
  }
}
