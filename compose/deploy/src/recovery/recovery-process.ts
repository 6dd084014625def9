/** The process in the container rollcall-recovery. It runs the schedules and the failover, reports to the agent, and removes replaced containers. */

import { setTimeout as pause } from 'node:timers/promises'
import { abandonedCheckId } from 'registry/abandoned-hosts'
import { backupMeta, recoveryService } from 'registry/backup-reports'
import { type Client, nextIndex } from 'registry/client'
import type { Millis } from 'registry/model'
import { replacedPrefix } from 'registry/replaced-containers'
import { messageOf } from '../model/errors.ts'
import { SerialQueues } from '../model/serial-queues.ts'
import type { RecoveryContext } from './context.ts'
import { serveControl } from './control.ts'
import { Failovers } from './failover/failovers.ts'
import { thawLeftovers } from './freezer.ts'
import { retireContainers } from './old-data.ts'
import { Scheduler } from './scheduler.ts'
import { Staging } from './staging.ts'

/** After a boot, scheduled backups wait this long for the cluster to tell whether the data is still current. */
const clusterTimeout: Millis = 120_000
const reportInterval: Millis = 20_000
const watchWait: Millis = 30_000
const checkId = `service:${recoveryService}`

export class RecoveryProcess {
  readonly scheduler: Scheduler
  readonly failovers: Failovers
  readonly #context: RecoveryContext
  readonly #connect: () => Promise<Client>
  readonly #queues = new SerialQueues()
  readonly #startedAt: Millis
  #client: Promise<Client> | undefined
  #standing: 'unknown' | 'member' | 'abandoned' = 'unknown'
  #reported = { text: '', at: 0 }

  constructor(context: RecoveryContext, connect: () => Promise<Client>) {
    this.#context = context
    this.#connect = connect
    this.#startedAt = context.now()
    this.failovers = new Failovers(context, {
      withAgent: (work) => this.#withAgent(work),
      onRoleChange: () => void this.scheduler.reload().catch((error) => context.log('error', messageOf(error))),
    })
    this.scheduler = new Scheduler(context, (project, plan) => this.failovers.backupsIn(project, plan))
  }

  /** Undoes what a killed process has left, and answers the plugin's helper. @returns a function that stops answering */
  async start(): Promise<() => void> {
    const context = this.#context
    const { scheduler } = this
    const reload = (): Promise<void> =>
      this.#queues.run('plans', () => this.failovers.reload().then(() => scheduler.reload()))
    await this.failovers.reload()
    await thawLeftovers(context)
    await Staging.removeAll(context)
    await reload().catch((error) => context.log('error', messageOf(error)))
    // A failed report does not fail the request.
    const reported = <T>(result: Promise<T>): Promise<T> => result.finally(() => this.report().catch(() => {}))
    const server = await serveControl(context, {
      reload: () => reported(reload()),
      handOver: () => this.failovers.handOver(),
      backUp: (name) => reported(scheduler.backUpNow(name)),
    })
    return () => {
      server.close()
      this.failovers.close()
    }
  }

  /** Never returns. */
  async run(): Promise<unknown> {
    let [index, ownershipIndex] = [0, 0]
    return Promise.all([
      this.scheduler.removeStaleLocks(),
      this.#repeat('receive backups', 1000, () => this.scheduler.serve()),
      this.#repeat('start the backups', 5000, async () => void this.startDue()),
      this.#repeat('report to the agent', 2000, () => this.report()),
      this.#repeat('follow the owners', 50, async () => {
        ownershipIndex = await this.failovers.follow(ownershipIndex)
      }),
      this.#repeat('look for replaced containers', 500, async () => {
        index = await this.followCluster(index)
      }),
    ])
  }

  async startDue(): Promise<void> {
    const isWaiting = this.#standing === 'unknown' && Math.abs(this.#context.now() - this.#startedAt) < clusterTimeout
    if (!isWaiting && this.#standing !== 'abandoned') await this.scheduler.startDue()
  }

  /** The agent may have lost the registration, so each report begins by looking. */
  report(): Promise<void> {
    return this.#queues.run('report', async () => {
      const Meta = backupMeta(this.scheduler.reports())
      const [text, at] = [JSON.stringify(Meta), performance.now()]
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
    const { host } = this.#context
    const [checks, { value: pairs, index }] = await this.#withAgent(async ({ kv, health }) => {
      const keys = await kv.list(replacedPrefix, { consistent: true, index: before, wait: watchWait })
      return [(await health.node(host, { consistent: true })).value, keys] as const
    })
    const ids = pairs.map(({ Key }) => Key.slice(replacedPrefix.length))
    if (ids.length > 0) {
      // Any token that may deploy can write these keys, so only the projects with a plan on this host count.
      for (const project of this.#context.files.projects()) await retireContainers(this.#context, project, ids)
      await this.scheduler.reload()
    }
    this.#standing = checks.some(({ CheckID }) => CheckID === abandonedCheckId) ? 'abandoned' : 'member'
    return nextIndex(before, index)
  }

  /** After a failure, the agent may have another address or token. */
  async #withAgent<T>(work: (client: Client) => Promise<T>): Promise<T> {
    this.#client ??= this.#connect()
    try {
      return await work(await this.#client)
    } catch (error) {
      this.#client = undefined
      throw error
    }
  }

  /** @param action completes "cannot …" */
  async #repeat(action: string, interval: Millis, work: () => Promise<unknown>): Promise<never> {
    for (let last = ''; ; await pause(last === '' ? interval : Math.max(interval, 2000))) {
      const failure = await work().then(() => '', messageOf)
      if (failure !== '' && failure !== last) this.#context.log('warn', `cannot ${action}, retrying: ${failure}`)
      last = failure
    }
  }
}
