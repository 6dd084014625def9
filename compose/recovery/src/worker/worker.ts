/**
 * The part of the recovery process that works with disks, and may wait for them. It runs the schedules and the rounds, reports to the agent, removes replaced
 * containers, and handles the data in a takeover. The main process calls its public methods, whose arguments and results travel as JSON.
 */

import { abandonedCheckId } from 'registry/abandoned-hosts'
import { type BackupReport, backupMeta, recoveryService } from 'registry/backup-reports'
import { type Client, nextIndex } from 'registry/client'
import type { Millis } from 'registry/model'
import { replacedPrefix } from 'registry/replaced-containers'
import type { BackupChange, BackupSettings } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import { Scheduler } from '../backups/scheduler.ts'
import { Freezer, thawLeftovers } from '../data/freezer.ts'
import { retireContainers } from '../data/old-data.ts'
import { HeldHistories } from '../histories/held-histories.ts'
import { removePassedRepositories } from '../histories/history-pass.ts'
import { IncomingHistories } from '../histories/incoming-histories.ts'
import { reencryptAll } from '../histories/reencryption.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { BackupOutcome, PassOutcome } from '../host/control.ts'
import { type HostSurvey, type SurveyRequest, surveyHost, unmountedShares } from '../host/host-survey.ts'
import { sharingClient, type WithAgent } from '../host/local-agent.ts'
import { type LostWritesRecord, MirrorRecords } from '../host/mirror-records.ts'
import { copyPlaceholderProgram } from '../host/placeholder-program.ts'
import { repeat } from '../host/repeat.ts'
import { ScheduledJobs } from '../jobs/scheduled-jobs.ts'
import { MemoryBudget } from '../mirror/memory-budget.ts'
import { MirrorSender, noteSources, type RoundOutcome, type RoundRequest } from '../mirror/mirror-sender.ts'
import { StandbyBackups } from '../mirror/standby-backups.ts'
import { type MirrorSource, StandbyData, type StandbyState, type TakeoverRequest } from '../mirror/standby-data.ts'
import { type PlanWithData, unitPartsOf } from '../mirror/unit-parts.ts'
import type { TransferProgress } from '../model/round-schedule.ts'
import { type EmptyDirectory, emptyDirectoriesOf, restoreOwners } from '../moves/empty-directories.ts'
import { transferProgress } from '../restic/transfer-progress.ts'
import { trimEditedFiles } from '../staging/links/edited-files-upkeep.ts'
import { Stagings } from '../staging/staging.ts'

/** After a boot, scheduled backups wait this long for the cluster to tell whether the data is still current. */
const clusterTimeout: Millis = 120_000
const reportInterval: Millis = 20_000
const watchWait: Millis = 30_000
const checkId = `service:${recoveryService}`

export class RecoveryWorker {
  readonly #context: RecoveryContext
  readonly #stagings: Stagings
  readonly #scheduler: Scheduler
  readonly #heldHistories: HeldHistories
  readonly #incomingHistories: IncomingHistories
  readonly #freezer: Freezer
  readonly #standby: StandbyData
  /** By project. */
  readonly #senders = new Map<string, MirrorSender>()
  readonly #memory = new MemoryBudget()
  readonly #jobs: ScheduledJobs
  readonly #withAgent: WithAgent
  readonly #queues = new SerialQueues()
  readonly #startedAt: Millis
  #standing: 'unknown' | 'member' | 'abandoned' = 'unknown'
  #reported = { text: '', at: 0 }

  constructor(context: RecoveryContext, connect: () => Promise<Client>) {
    this.#context = context
    this.#freezer = new Freezer(context)
    this.#stagings = new Stagings(context, this.#freezer)
    this.#scheduler = new Scheduler(context, this.#stagings)
    const { upkeep } = this.#scheduler
    this.#heldHistories = new HeldHistories(context, upkeep, () => this.#scheduler.reload())
    this.#incomingHistories = new IncomingHistories(context, {
      receivesBackups: () => upkeep.received.length > 0,
      // The plans of an abandoned host are out of date.
      isHomeOf: (set) => this.#standing !== 'abandoned' && upkeep.isHomeOf(set),
      refuses: (project) => upkeep.refuses(project),
    })
    this.#standby = new StandbyData(context, new StandbyBackups(context, (job) => this.#scheduler.upkeep.damageOf(job)))
    this.#withAgent = sharingClient(connect)
    this.#jobs = new ScheduledJobs(context, this.#withAgent)
    this.#startedAt = context.now()
  }

  /** Undoes what a killed process has left. */
  async cleanUp(): Promise<void> {
    await thawLeftovers(this.#context)
    await this.#stagings.start()
  }

  /** Never returns. Call after `cleanUp` and `reload`. */
  run(): Promise<unknown> {
    const context = this.#context
    let index = 0
    return Promise.all([
      this.#scheduler.upkeep.removeStaleLocks(),
      removePassedRepositories(context).catch((error) => context.log('warn', messageOf(error))),
      repeat(context, 'receive backups', 1000, () => this.receive()),
      repeat(context, 'start the backups', 5000, async () => void this.startDue()),
      repeat(context, 'run the scheduled jobs', 2000, async () => this.#jobs.startSteps()),
      repeat(context, 'remove unneeded copies', 3000, () => this.#stagings.trim(this.#scheduler.projects)),
      repeat(context, 'remove unneeded hard links', 3000, () => this.trimLinks()),
      repeat(context, 'remove unneeded lists of edited files', 30_000, () => this.trimEditedFiles()),
      repeat(context, 'give the repositories the new password', 3_600_000, () => this.reencrypt()),
      repeat(context, 'report to the agent', 2000, () => this.report()),
      repeat(context, 'look for replaced containers', 500, async () => {
        index = await this.followCluster(index)
      }),
    ])
  }

  async reload(changes: readonly BackupChange[]): Promise<void> {
    // The scheduler takes on the new roles before it first waits, and no pass may outlast its role.
    const reloading = this.#scheduler.reload(changes)
    // `receive` reports a failure.
    await Promise.all([reloading, this.#followHistories().catch(() => {})])
  }

  async receive(): Promise<void> {
    await this.#scheduler.upkeep.serve()
    await this.#followHistories()
  }

  reencrypt(): Promise<void> {
    return reencryptAll(this.#context, this.#scheduler.upkeep.received)
  }

  passHistories(project: string): Promise<PassOutcome[]> {
    return this.#heldHistories.passNow(project)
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
    return transferProgress() || this.#heldHistories.progress
  }

  trimLinks(): Promise<void> {
    return this.#stagings.trimLinks(this.#scheduler.jobs)
  }

  trimEditedFiles(): Promise<void> {
    return trimEditedFiles(this.#context)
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

  async sendRound(request: RoundRequest): Promise<RoundOutcome> {
    const { project, data, unit } = request.plan
    const { intervals } = this.#scheduler
    const sender = this.#senders.get(project) ?? new MirrorSender(this.#context, this.#freezer, project, this.#memory)
    this.#senders.set(project, sender)
    const outcome = await sender.send(request)
    const limits = { lossMax: data.lossMax, mirrorInterval: unit?.mirrorInterval }
    if (outcome.confirmed) intervals.noteConfirmedRound(project, outcome.confirmed.age, limits)
    else if (outcome.problem) intervals.noteMirrorFailure(project)
    return outcome
  }

  /** False only if tracking shows that the mirror still has the present data. */
  mayHaveChanges(project: string): boolean {
    return this.#senders.get(project)?.mayHaveChanges ?? true
  }

  roundProgress(project: string): TransferProgress {
    return this.#senders.get(project)?.progress ?? { waiting: 0, delivered: 0 }
  }

  cancelRound(project: string): void {
    this.#senders.get(project)?.cancel()
  }

  /** Lets the data of these containers become the next mirror, if the handover succeeds. @param index of the ownership */
  noteHandover(project: string, containerIds: string[], index: number): void {
    this.#standby.proofOf(project).noteHandover(containerIds, index)
  }

  /** Saves what the last round of a handover has given the standby. No round may begin until this call ends. */
  describeHandover(project: string, round: string): Promise<void> {
    return this.#standby.proofOf(project).describe(this.#senders.get(project)?.confirmedData(round))
  }

  /** Compares the old data of a handover in the background. @param handoverIndex as in `MirrorSource` @returns the findings so far */
  checkOldData(project: string, handoverIndex: number): LostWritesRecord[] {
    const proof = this.#standby.proofOf(project)
    proof.follow(handoverIndex)
    return proof.lostWrites
  }

  requireRoomForBackup(plan: PlanWithData): Promise<void> {
    return this.#standby.requireRoomForBackup(plan)
  }

  standBy(plan: PlanWithData, source: MirrorSource | null): Promise<StandbyState> {
    // The list of a former owner's files would count against the memory of the other projects.
    if (source) this.#closeSender(plan.project)
    return this.#standby.standBy(plan, source ?? undefined)
  }

  refuseRounds(project: string): void {
    this.#standby.refuseRounds(project)
  }

  async takeData(plan: PlanWithData, request: TakeoverRequest): Promise<Millis> {
    const at = await this.#standby.take(plan, request)
    if (plan.hasMirror) await noteSources(this.#context, plan, request.epoch - plan.epoch)
    return at
  }

  /** Call after `takeData`. */
  async emptyDirectories(plan: PlanWithData): Promise<EmptyDirectory[]> {
    const { outer } = await unitPartsOf(this.#context, plan, [])
    return emptyDirectoriesOf(
      this.#context.root,
      outer.map(({ item }) => item.place.path),
    )
  }

  restoreOwners(directories: readonly EmptyDirectory[]): void {
    restoreOwners(this.#context.root, directories)
  }

  removeMirror(project: string): Promise<void> {
    return this.#standby.remove(project)
  }

  /** Resolves when the mirrors have applied their rounds. */
  mirrorsSettled(): Promise<void> {
    return this.#standby.settled()
  }

  /** For a project whose unit no longer concerns this host. */
  forgetUnit(project: string): Promise<void> {
    this.#closeSender(project)
    new MirrorRecords(this.#context.files, project).forgetOwnership()
    return this.removeMirror(project)
  }

  async retire(project: string, containerIds: readonly string[]): Promise<void> {
    await retireContainers(this.#context, project, containerIds)
  }

  copyPlaceholderProgram(): void {
    copyPlaceholderProgram(this.#context.root)
  }

  surveyHost(request: SurveyRequest): HostSurvey {
    return surveyHost(this.#context.root, request)
  }

  unmountedShares(paths: readonly string[]): string[] {
    return unmountedShares(this.#context.root, paths)
  }

  async startDue(): Promise<void> {
    const isWaiting = this.#standing === 'unknown' && Math.abs(this.#context.now() - this.#startedAt) < clusterTimeout
    if (isWaiting || this.#standing === 'abandoned') return
    await this.#scheduler.startDue((project) => this.#senders.get(project)?.isSendingFirstCopy === true)
    await this.#heldHistories.startDue()
  }

  async runJobs(): Promise<void> {
    await Promise.all(this.#jobs.startSteps())
  }

  reports(): BackupReport[] {
    return this.#scheduler
      .reports()
      .map((each) => (each.kind === 'history' ? this.#heldHistories.completed(each, this.#scheduler.jobs) : each))
  }

  /** The reports of the backups tell why the file cannot be read. */
  #readableSettings(): BackupSettings | undefined {
    try {
      return this.#context.files.settings()
    } catch {
      return undefined
    }
  }

  /** The agent may have lost the registration, so each report begins by looking. */
  report(): Promise<void> {
    return this.#queues.run('report', async () => {
      const Meta = backupMeta(this.reports(), this.#readableSettings())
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

  #closeSender(project: string): void {
    this.#senders.get(project)?.close()
    this.#senders.delete(project)
    this.#scheduler.intervals.noteMirrorFailure(project)
  }

  async #followHistories(): Promise<void> {
    this.#heldHistories.follow()
    await this.#incomingHistories.follow()
  }
}
