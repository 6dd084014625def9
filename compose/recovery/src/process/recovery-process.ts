/**
 * The main process in the container rollcall-recovery. It runs the failover, and answers the plugin's helper. Once the heartbeats have begun,
 * its thread never waits for a disk: all work with data and backups is done by the worker, in another process.
 */

import type { Client } from 'registry/client'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { FailoverContext } from '../failover/failover-context.ts'
import { Failovers } from '../failover/failovers.ts'
import type { ControlRequests } from '../host/control.ts'
import { sharingClient } from '../host/local-agent.ts'
import { repeat } from '../host/repeat.ts'
import type { CallWorker } from '../worker/worker-process.ts'

export class RecoveryProcess {
  readonly failovers: Failovers
  readonly #context: FailoverContext
  readonly #callWorker: CallWorker
  readonly #queues = new SerialQueues()
  readonly #logError = (error: unknown): void => this.#context.log('error', messageOf(error))

  constructor(context: FailoverContext, callWorker: CallWorker, connect: () => Promise<Client>) {
    this.#context = context
    this.#callWorker = callWorker
    this.failovers = new Failovers(context, {
      callWorker,
      withAgent: sharingClient(connect),
      // While the plans are being read, the changes are incomplete.
      onRoleChange: () => void this.#inTurn(() => this.#reloadBackups().catch(this.#logError)),
    })
  }

  /** Requests that concern the plans wait until `start` has ended. */
  get requests(): ControlRequests {
    // A failed report does not fail the request.
    const reported = <T>(result: Promise<T>): Promise<T> =>
      result.finally(() => this.#callWorker('report').catch(() => {}))
    const call: CallWorker = (name, ...args) => this.#inTurn(async () => {}).then(() => this.#callWorker(name, ...args))
    return {
      reload: () => reported(this.#inTurn(() => this.failovers.reload().then(() => this.#reloadBackups()))),
      handOver: () => this.failovers.handOver(),
      handOverUnit: (name) => this.failovers.handOverUnit(name),
      handoverProgress: async (name) => this.failovers.handoverProgress(name) || this.#callWorker('transferProgress'),
      backUpNow: (names, isForStandby) => reported(call('backUpNow', names, isForStandby)),
      backUpBeforeUpdate: (project) => call('backUpBeforeUpdate', project),
      awaitUploads: (project) => call('awaitUploads', project),
      passHistories: (project) => reported(call('passHistories', project)),
      dropCopies: () => this.#callWorker('dropCopies'),
      transferProgress: () => this.#callWorker('transferProgress'),
    }
  }

  /** Reads the plans, and undoes what a killed process has left. */
  start(): Promise<void> {
    return this.#inTurn(async () => {
      await this.failovers.reload()
      await this.#callWorker('cleanUp')
      await this.#reloadBackups().catch(this.#logError)
    })
  }

  /** Never returns. */
  run(): Promise<unknown> {
    let index = 0
    return Promise.all([
      this.start().then(() => this.#callWorker('run')),
      repeat(this.#context, 'follow the owners', 50, async () => {
        index = await this.failovers.follow(index)
      }),
    ])
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    return this.#queues.run('plans', work)
  }

  #reloadBackups(): Promise<void> {
    return this.#callWorker('reload', this.failovers.backupChanges())
  }
}
