/**
 * Repeats the standby's checks when the owner asks for that, just before a handover stops the services. The request comes with each
 * heartbeat, and the result goes with each reply. No result from before the request counts.
 */
import type { Millis } from 'registry/model'
import { messageOf } from 'rollcall-core/model/errors'
import type { FailoverPlan } from 'rollcall-core/model/failover/failover-plan'
import type { CallWorker } from '../worker/worker-process.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { FailoverContext } from './failover-context.ts'
import type { CheckRequest, CheckResult } from './heartbeats.ts'
import { missingPlaceholders } from './placeholder.ts'
import type { ShareChecks } from './share-checks.ts'
import type { StandbyChecks } from './standby-checks.ts'

interface CheckParts {
  plan: FailoverPlan
  steps: BackgroundSteps
  checks: StandbyChecks
  shares: ShareChecks
  callWorker: CallWorker
}

const retryInterval: Millis = 2000

export class HandoverChecks {
  /** From the owner's last heartbeat. */
  request: CheckRequest | undefined
  /** Of the last check that has ended. */
  result: CheckResult = { id: '', obstacle: '' }
  readonly #context: FailoverContext
  readonly #unit: CheckParts

  constructor(context: FailoverContext, unit: CheckParts) {
    this.#context = context
    this.#unit = unit
  }

  /** Call at each tick of a standby. Repeats a failed check. @param stopped as in `StandbyChecks` */
  follow(stopped: readonly string[] | undefined): void {
    const { request, result } = this
    if (request === undefined || (request.id === result.id && result.obstacle === '')) return
    const check = async (): Promise<void> => {
      const obstacle = await this.#check(request, stopped).then(
        () => '',
        (error) => `${this.#context.host} cannot take over: ${messageOf(error)}`.slice(0, 400),
      )
      this.result = { id: request.id, obstacle }
    }
    this.#unit.steps.attempt('checkForHandover', check, { interval: request.id === result.id ? retryInterval : 0 })
  }

  async #check({ usesBackup }: CheckRequest, stopped: readonly string[] | undefined): Promise<void> {
    const { plan, checks, shares, callWorker } = this.#unit
    const { data } = plan
    await shares.requireAvailableNow()
    await checks.requireStartableNow(stopped)
    if ((await missingPlaceholders(this.#context, plan)).length > 0) throw new Error('it is still preparing')
    // The standby has confirmed only the rounds for which it had room.
    if (data && usesBackup) await callWorker('requireRoomForBackup', { ...plan, data })
  }
}
