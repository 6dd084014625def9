/**
 * The part of the recovery process that works with disks, and may wait for them. It runs the schedules, reports to the agent, removes replaced
 * containers, and handles the data in a takeover. The main process calls its public methods, whose arguments and results travel as JSON.
 */

import { abandonedCheckId } from 'registry/abandoned-hosts'
import { type BackupReport, backupMeta, recoveryService } from 'registry/backup-reports'
import { type Client, nextIndex } from 'registry/client'
import type { Millis } from 'registry/model'
import { replacedPrefix } from 'registry/replaced-containers'
import type { BackupChange } from '../model/backups/recovery-plan.ts'
import { SerialQueues } from '../model/serial-queues.ts'
import type { BackupOutcome } from './backups/backup-runs.ts'
import { Scheduler } from './backups/scheduler.ts'
import { type PlanWithData, type StandbyBackup, StandbyBackups } from './backups/standby-backups.ts'
import type { RecoveryContext } from './context.ts'
import { thawLeftovers } from './freezer.ts'
import { ScheduledJobs } from './jobs/scheduled-jobs.ts'
import { sharingClient, type WithAgent } from './local-agent.ts'
import { retireContainers } from './old-data.ts'
import { copyPlaceholderProgram } from './placeholder-program.ts'
import { repeat } from './repeat.ts'
import { Stagings } from './staging.ts'
import { transferProgress } from './transfer-progress.ts'

/** After a boot, scheduled backups wait this long for the cluster to tell whether the data is still current. */
const clusterTimeout: Millis = 120_000
const reportInterval: Millis = 20_000
const watchWait: Millis = 30_000
const checkId = `service:${recoveryService}`

export class RecoveryWorker {
  readonly #context: RecoveryContext
  readonly #stagings: Stagings
  readonly #scheduler: Scheduler
  readonly #standby: StandbyBackups
  readonly #jobs: ScheduledJobs
  readonly #withAgent: WithAgent
  readonly #queues = new SerialQueues()
  readonly #startedAt: Millis
  #standing: 'unknown' | 'member' | 'abandoned' = 'unknown'
  #reported = { text: '', at: 0 }

  constructor(context: RecoveryContext, connect: () => Promise<Client>) {
    this.#context = context
    this.#stagings = new Stagings(context)
    this.#scheduler = new Scheduler(context, this.#stagings)
    this.#standby = new StandbyBackups(context, (job) => this.#scheduler.damageOf(job))
    this.#withAgent = sharingClient(connect)
    this.#jobs = new ScheduledJobs(context, this.#withAgent)
    this.#startedAt = context.now()
  }

  /** Undoes what a killed process has left. */
  async cleanUp(): Promise<void> {
    await thawLeftovers(this.#context)
    await this.#stagings.cleanUp()
  }

  /** Never returns. Call after `cleanUp` and `reload`. */
  run(): Promise<unknown> {
    const context = this.#context
    let index = 0
    return Promise.all([
      this.#scheduler.removeStaleLocks(),
      repeat(context, 'receive backups', 1000, () => this.receive()),
      repeat(context, 'start the backups', 5000, async () => void this.startDue()),
      repeat(context, 'run the scheduled jobs', 2000, async () => this.#jobs.startSteps()),
      repeat(context, 'remove unneeded copies', 3000, () => this.#stagings.trim(this.#scheduler.projects)),
      repeat(context, 'report to the agent', 2000, () => this.report()),
      repeat(context, 'look for replaced containers', 500, async () => {
        index = await this.followCluster(index)
      }),
    ])
  }

  reload(changes: readonly BackupChange[]): Promise<void> {
    return this.#scheduler.reload(changes)
  }

  receive(): Promise<void> {
    return this.#scheduler.serve()
  }

  backUpNow(names: readonly string[], isForStandby: boolean): Promise<Record<string, BackupOutcome>> {
    return this.#scheduler.backUpNow(names, isForStandby)
  }

  backUpBeforeUpdate(project: string): Promise<string[]> {
    return this.#scheduler.backUpBeforeUpdate(project)
  }

  awaitUploads(project: string): Promise<void> {
    return this.#scheduler.awaitUploads(project)
  }

  transferProgress(): string {
    return transferProgress()
  }

  dropCopies(): Promise<void> {
    return this.#stagings.dropIdle()
  }

  /** Sends one moment of these repositories to their receiver. @returns a counter that is lower than the counter of that moment */
  async backUpUnit(names: readonly string[]): Promise<number> {
    const outcomes = Object.values(await this.#scheduler.backUpNow(names, true))
    const failure = outcomes.flatMap(({ failures }) => Object.values(failures)).find(Boolean)
    if (failure) throw new Error(`the backup has failed: ${failure}`)
    if (outcomes.some((each) => each.counter !== outcomes[0]?.counter))
      throw new Error('the services could not be backed up together. Run "docker rollcall status"')
    return (outcomes[0]?.counter ?? 0) - 1
  }

  newestBackup(plan: PlanWithData): Promise<StandbyBackup | undefined> {
    return this.#standby.newest(plan)
  }

  /** @returns the time of the backup */
  restoreNewest(plan: PlanWithData, outdatedCounter: number): Promise<Millis> {
    return this.#standby.restore(plan, outdatedCounter)
  }

  dropUnpacked(project: string): Promise<void> {
    return this.#standby.dropUnpacked(project)
  }

  async retire(project: string, containerIds: readonly string[]): Promise<void> {
    await retireContainers(this.#context, project, containerIds)
  }

  copyPlaceholderProgram(): void {
    copyPlaceholderProgram(this.#context.root)
  }

  async startDue(): Promise<void> {
    const isWaiting = this.#standing === 'unknown' && Math.abs(this.#context.now() - this.#startedAt) < clusterTimeout
    if (!isWaiting && this.#standing !== 'abandoned') await this.#scheduler.startDue()
  }

  async runJobs(): Promise<void> {
    await Promise.all(this.#jobs.startSteps())
  }

  reports(): BackupReport[] {
    return this.#scheduler.reports()
  }

  /** The agent may have lost the registration, so each report begins by looking. */
  report(): Promise<void> {
    return this.#queues.run('report', async () => {
      const Meta = backupMeta(this.reports())
      const text = JSON.stringify(Meta)
      const at = performance.now()
      if (text === this.#reported.text && at - this.#reported.at < reportInterval) return
      await this.#withAgent(async ({ agent }) => {
        const registered = (await agent.services()).value[recoveryService]
        if (registered === undefined || text !== this.#reported.text)
          await agent.registerService({
            Name: recoveryService,
            Meta,
            Check: { Name: 'Recovery process', TTL: '3m', Status: 'passing' },
          })
        await agent.updateCheck(checkId, 'passing', 'The process is running')
      })
      this.#reported = { text, at }
    })
  }

  /** Consistent reads, because a returning host has an outdated copy of the keys. @returns the index for the next call */
  async followCluster(before: number): Promise<number> {
    const { host, files } = this.#context
    const [checks, { value: pairs, index }] = await this.#withAgent(async ({ kv, health }) => {
      const keys = await kv.list(replacedPrefix, { consistent: true, index: before, wait: watchWait })
      return [(await health.node(host, { consistent: true })).value, keys] as const
    })
    const ids = pairs.map(({ Key }) => Key.slice(replacedPrefix.length))
    if (ids.length > 0 || files.projects().some((project) => files.retiring(project).length > 0)) {
      // Any token that may deploy can write these keys, so only the projects with a plan on this host count.
      for (const project of files.projects()) await retireContainers(this.#context, project, ids)
      await this.#scheduler.reload()
    }
    this.#standing = checks.some(({ CheckID }) => CheckID === abandonedCheckId) ? 'abandoned' : 'member'
    return nextIndex(before, index)
  }
}
