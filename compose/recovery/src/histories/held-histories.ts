/**
 * The holder's side: decides when each repository that this host no longer receives is passed on to its receiver. One history travels at a
 * time. A change of the receiver ends the pass, so two hosts never delete their repositories on each other's word.
 */

import type { BackupNotice, BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { type DataSet, type HeldBackup, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import type { PassOutcome } from '../host/control.ts'
import type { Upkeep } from '../upkeep/upkeep.ts'
import { passHistory } from './history-pass.ts'

/** Field names are stored; never rename them. */
const holdSchema = z.object({
  since: z.number(),
  failure: z.optional(z.object({ receiver: z.string(), text: z.string(), at: z.number(), count: z.number() })),
})
const schema = z.object({ holds: z.record(z.string(), holdSchema) })
type Hold = z.infer<typeof holdSchema>

const file = 'held.json'
/** A handover is often reversed soon. Also the longest delay after a failure. */
const passDelay: Millis = 3_600_000
const firstRetry: Millis = 60_000
/** The next attempt keeps what was copied. */
const passTimeout: Millis = 12 * 3_600_000
/** After its start, a spare takes itself for the receiver until it has read the unit's owner. */
const roleDelay: Millis = 120_000

export class HeldHistories {
  /** Of the pass that is under way; otherwise ''. */
  progress = ''
  readonly #context: RecoveryContext
  readonly #upkeep: Upkeep
  readonly #onPassed: () => Promise<void>
  readonly #startedAt: Millis
  readonly #queues = new SerialQueues()
  /** By the name of the repository. */
  readonly #holds: Map<string, Hold>
  #running: { name: string; receiver: string; controller: AbortController } | undefined
  #isStarting = false

  constructor(context: RecoveryContext, upkeep: Upkeep, onPassed: () => Promise<void>) {
    const stored = context.files.readIfIntact<z.infer<typeof schema>>(file, schema)
    this.#context = context
    this.#upkeep = upkeep
    this.#onPassed = onPassed
    this.#startedAt = context.clock()
    this.#holds = new Map(Object.entries(stored?.holds ?? {}))
  }

  /** Call whenever the roles may have changed. */
  follow(): void {
    const { now, clock } = this.#context
    const running = this.#running
    if (running && this.#heldSet(running.name)?.receiver?.name !== running.receiver)
      running.controller.abort(new Error(`${running.receiver} no longer receives the backups`))
    const names = this.#upkeep.held.map(repositoryNameOf)
    for (const name of names) if (!this.#holds.has(name)) this.#save(name, { since: now() })
    if (clock() - this.#startedAt < roleDelay) return
    for (const name of this.#holds.keys()) if (!names.includes(name)) this.#save(name, undefined)
  }

  /** Calls may overlap. @returns when the passes that this call has started have ended */
  async startDue(): Promise<void> {
    this.follow()
    if (this.#isStarting) return
    this.#isStarting = true
    try {
      for (const set of this.#upkeep.held) await this.#pass(repositoryNameOf(set), (each) => this.#isDue(each))
    } finally {
      this.#isStarting = false
    }
  }

  /** Leaves out the histories that have no receiver. */
  async passNow(project: string): Promise<PassOutcome[]> {
    const outcomes: PassOutcome[] = []
    this.follow()
    for (const set of this.#upkeep.held.filter((each) => each.project === project)) {
      const outcome = await this.#pass(repositoryNameOf(set), () => true)
      if (outcome) outcomes.push(outcome)
    }
    return outcomes
  }

  /**
   * Adds the failure of a pass. `status` knows no former service, so its history counts towards a current service.
   * @param jobs the data that this host runs
   */
  completed(report: BackupReport, jobs: readonly DataSet[]): BackupReport {
    const notices = [...this.#noticesOf(report), ...(report.notices ?? [])]
    const result = notices.length > 0 ? { ...report, notices } : report
    const companion = this.#upkeep.companionOf(report)
    if (companion === undefined) return result
    const { oldestAt, failure, ...rest } = result
    const isBesideData = jobs.some((job) => repositoryNameOf(job) === repositoryNameOf(companion))
    return {
      ...rest,
      service: companion.service,
      dataHost: companion.dataHost,
      failure: failure && `the repository ${repositoryNameOf(report)}: ${failure}`,
      // The repository may have other data, and must not lengthen the reach of the current service.
      ...(oldestAt !== undefined && isBesideData && { oldestAt }),
    }
  }

  #noticesOf(set: DataSet): BackupNotice[] {
    const held = this.#heldSet(repositoryNameOf(set))
    const failure = held && this.#failureOf(held)
    if (!failure) return []
    const text = `${this.#context.host} cannot pass the earlier backups on to ${failure.receiver}: ${failure.text}`
    return [{ kind: 'stranded', text }]
  }

  /** @param isWanted decides when the pass has its turn. Never fails */
  #pass(name: string, isWanted: (set: HeldBackup) => boolean): Promise<PassOutcome | undefined> {
    return this.#queues.run('pass', async () => {
      const { now, log } = this.#context
      const set = this.#heldSet(name)
      if (!set?.receiver || !isWanted(set)) return undefined
      const receiver = set.receiver.name
      const failure = await this.#run(set, set.receiver).then(() => '', messageOf)
      if (failure === '') {
        this.#save(name, undefined)
        log('info', `passed the history of ${name} on to ${receiver}`)
        await this.#onPassed().catch((error) => log('warn', messageOf(error)))
      } else {
        const count = (this.#failureOf(set)?.count ?? 0) + 1
        const hold = this.#holds.get(name)
        if (hold) this.#save(name, { ...hold, failure: { receiver, text: failure, at: now(), count } })
        log('warn', `cannot pass the history of ${name} on to ${receiver}: ${failure}`)
      }
      return { name, receiver, failure }
    })
  }

  async #run(set: DataSet, receiver: { name: string; address: string }): Promise<void> {
    const name = repositoryNameOf(set)
    const controller = new AbortController()
    const giveUp = (): void =>
      controller.abort(new Error(`the copy has not ended within 12 hours. Check the disks of ${receiver.name}`))
    const timer = setTimeout(giveUp, passTimeout).unref()
    this.#running = { name, receiver: receiver.name, controller }
    try {
      await passHistory(this.#context, {
        set,
        receiver,
        ageOf: this.#upkeep.clock.read(),
        mayBeDamaged: this.#upkeep.damageOf(set) !== '',
        signal: controller.signal,
        onProgress: (text) => {
          this.progress = `${name}, ${text}`
        },
      })
    } finally {
      clearTimeout(timer)
      this.#running = undefined
      this.progress = ''
    }
  }

  #isDue(set: HeldBackup): boolean {
    const now = this.#context.now()
    // The clock may have been set back.
    const hasPassed = (delay: Millis, start: Millis): boolean => now >= start + delay || now < start
    const failure = this.#failureOf(set)
    if (failure) return hasPassed(Math.min(passDelay, firstRetry * 2 ** (failure.count - 1)), failure.at)
    return hasPassed(passDelay, this.#holds.get(repositoryNameOf(set))?.since ?? now)
  }

  /** A failure with a former receiver does not count. */
  #failureOf(set: HeldBackup): Hold['failure'] {
    const { failure } = this.#holds.get(repositoryNameOf(set)) ?? {}
    return failure?.receiver === set.receiver?.name ? failure : undefined
  }

  #heldSet(name: string): HeldBackup | undefined {
    return this.#upkeep.held.find((set) => repositoryNameOf(set) === name)
  }

  #save(name: string, hold: Hold | undefined): void {
    if (hold) this.#holds.set(name, hold)
    else this.#holds.delete(name)
    try {
      const holds = Object.fromEntries(this.#holds)
      this.#context.files.writeOrRemove(file, this.#holds.size > 0 ? { holds } : undefined)
    } catch (error) {
      this.#context.log('warn', `cannot save since when this host holds ${name}: ${messageOf(error)}`)
    }
  }
}
