/** What a standby knows of its copies of the unit's data, and whether it accepts rounds. The worker has the copies. */
import type { Millis } from 'registry/model'
import type { Ownership } from 'registry/ownership'
import { dataObstacle } from 'rollcall-core/model/failover/failover-policy'
import type { StandbyState } from '../mirror/standby-data.ts'
import type { PlanWithData } from '../mirror/unit-parts.ts'
import type { CallWorker } from '../worker/worker-process.ts'
import type { FailoverContext } from './failover-context.ts'
import { handoverIndexOf } from './former-owner.ts'
import type { PeerState } from './heartbeats.ts'

export class StandbyCopies {
  readonly #context: FailoverContext
  readonly #callWorker: CallWorker
  readonly #plan: PlanWithData
  #state: StandbyState = { acceptsRounds: false }
  /** The epoch for which the worker may accept rounds. */
  #openEpoch: number | undefined
  #refusals = 0

  constructor(context: FailoverContext, callWorker: CallWorker, plan: PlanWithData) {
    this.#context = context
    this.#callWorker = callWorker
    this.#plan = plan
  }

  /** Asks the worker. @param ownership undefined if this host must not accept rounds */
  async update(ownership: Ownership | undefined, swaps: number): Promise<void> {
    const handoverIndex = handoverIndexOf(this.#context.host, ownership?.takeovers[0])
    const source =
      ownership && this.#plan.hasMirror
        ? { owner: ownership.owner, epoch: ownership.epoch, swaps, handoverIndex }
        : null
    const refusals = this.#refusals
    if (source) this.#openEpoch = source.epoch
    const state = await this.#callWorker('standBy', this.#plan, source)
    this.#state = { ...state, acceptsRounds: state.acceptsRounds && refusals === this.#refusals }
  }

  /** Call at each tick, before any write of the key. @param epoch whose rounds this host may accept */
  allowRounds(epoch: number | undefined): void {
    if (this.#openEpoch === undefined || this.#openEpoch === epoch) return
    this.#openEpoch = undefined
    this.#refusals++
    this.#state.acceptsRounds = false
    this.#callWorker('refuseRounds', this.#plan.project).catch(() => {})
  }

  /** Whether the first round of this plan and epoch may arrive at any moment. */
  awaitsRound(epoch: number): boolean {
    return this.#state.acceptsRounds && this.#mirrorTimeIn(epoch) === undefined
  }

  forget(): void {
    this.#state = { acceptsRounds: false }
  }

  /** @param swaps how often the owner has changed under the plan */
  peerState(epoch: number, swaps: number): Omit<PeerState, 'isShuttingDown'> {
    const { backup, acceptsRounds, isComparing = false } = this.#state
    const hasMirror = this.#mirrorTimeIn(epoch) !== undefined
    return { unpackedCounter: backup?.epoch === swaps ? backup.counter : 0, acceptsRounds, hasMirror, isComparing }
  }

  /** Why this host must not start from its copies; '' if it may. @param writesEnd when the owner has stopped writing at the latest, by the wall clock */
  obstacle(epoch: number, swaps: number, writesEnd: Millis): string {
    const { host, now } = this.#context
    const { data, hasMirror } = this.#plan
    const { backup, backupFailure } = this.#state
    const isOutdated = swaps === 0 && (backup?.counter ?? 0) <= (data.outdatedCounter ?? -1)
    const copies = {
      mirrorAt: this.#mirrorTimeIn(epoch),
      backupAt: backup?.epoch === swaps && !isOutdated ? backup.at : undefined,
      mayHaveMirror: hasMirror,
    }
    const obstacle = dataObstacle(host, data.lossMax, copies, writesEnd, now())
    return obstacle && backupFailure ? `${host} cannot use its backups: ${backupFailure}`.slice(0, 400) : obstacle
  }

  /** The containers of another plan may have been of another version. */
  #mirrorTimeIn(epoch: number): Millis | undefined {
    const { moment } = this.#state
    return moment?.plan === this.#plan.id && moment.epoch === epoch ? moment.at : undefined
  }
}
