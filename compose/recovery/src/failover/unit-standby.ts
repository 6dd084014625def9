/** The side of a unit on the hosts that do not own it: keeps the placeholders, accepts the owner's data, and tells whether it could take over. */
import type { Millis } from 'registry/model'
import type { Ownership } from 'registry/ownership'
import { removePlaceholders } from 'rollcall-core/engine/placeholders'
import { isHandedOverAtShutdown } from 'rollcall-core/model/failover/failover-plan'
import { standbyInterval } from '../model/round-schedule.ts'
import type { FailoverContext } from './failover-context.ts'
import { type FailoverParts, isSpareHost } from './failover-parts.ts'
import { HandoverChecks } from './handover-checks.ts'
import type { CheckRequest, PeerState } from './heartbeats.ts'
import { missingPlaceholders, startPlaceholder } from './placeholder.ts'
import { StandbyChecks } from './standby-checks.ts'
import { StandbyCopies } from './standby-copies.ts'

/** A standby that is stuck for this long could not start the unit. */
const preparationTimeout: Millis = 120_000
/** How often the standby looks at its copies while it waits for its first round. */
const firstRoundInterval: Millis = 1000

export class UnitStandby {
  readonly #context: FailoverContext
  readonly #parts: FailoverParts
  readonly #checks: StandbyChecks
  readonly #handoverChecks: HandoverChecks
  /** Undefined for a unit without data. */
  readonly #copies: StandbyCopies | undefined
  /** The ownership under which this host accepts rounds. */
  #mirrored: Ownership | undefined
  /** `ready` also means that the checks have passed once. */
  #placeholders: 'unknown' | 'missing' | 'ready' = 'unknown'

  constructor(context: FailoverContext, parts: FailoverParts) {
    const { plan, steps, shares } = parts
    const { callWorker } = parts.services
    const { data } = plan
    this.#context = context
    this.#parts = parts
    this.#checks = new StandbyChecks(context, plan, callWorker)
    this.#handoverChecks = new HandoverChecks(context, { plan, steps, checks: this.#checks, shares, callWorker })
    this.#copies = data && new StandbyCopies(context, callWorker, { ...plan, data })
  }

  /** What each reply tells the owner. */
  get peerState(): PeerState {
    const { machine, file, services } = this.#parts
    return {
      unpackedCounter: 0,
      ...this.#copies?.peerState(machine.saved.epoch, file.state.swaps),
      check: this.#handoverChecks.result,
      isShuttingDown: services.isShuttingDown(),
    }
  }

  /** '' unless the preparation is stuck. A takeover waits for that step. */
  get stall(): string {
    const isStuck = this.#parts.steps.durationOf('prepare') > preparationTimeout
    return isStuck ? `${this.#context.host} is waiting for a disk or for Docker` : ''
  }

  /** Why this host could not take over, or ''. @param writesEnd when the owner has stopped writing at the latest, by the wall clock */
  obstacle(writesEnd: Millis): string {
    const { host } = this.#context
    const { plan, machine, file, steps, services } = this.#parts
    return (
      this.stall ||
      (isHandedOverAtShutdown(plan) && services.isShuttingDown() ? `${host} is shutting down` : '') ||
      steps.reasonOf('saveRole', 'write to its disk') ||
      steps.reasonOf('prepare', 'prepare the service') ||
      (this.#placeholders === 'ready' ? '' : `${host} is still preparing`) ||
      (this.#copies?.obstacle(machine.saved.epoch, file.state.swaps, writesEnd) ?? '')
    )
  }

  /** Call with the request of each heartbeat. */
  noteCheckRequest(request: CheckRequest | undefined): void {
    this.#handoverChecks.request = request
  }

  /** Call at each tick, before any write of the key. Starts and stops the acceptance of rounds, and the checks for a handover. */
  follow({ mayStandBy }: { mayStandBy: boolean }): void {
    const { current } = this.#parts.key
    this.#mirrored = mayStandBy && current?.standby === this.#context.host ? current : undefined
    this.#copies?.allowRounds(this.#mirrored?.epoch)
    if (this.#mirrored) this.#handoverChecks.follow(this.#mirrored.stopped)
  }

  /** Adds the limit on the loss to a takeover that this host has decided. The limit then also holds if the mirror fails later. */
  withLossLimit(claim: Ownership): Ownership {
    const { plan, file } = this.#parts
    if (plan.data === undefined) return claim
    const { writesEnd = this.#context.now() } = file.state
    const notBefore = Math.max(1, Math.floor(writesEnd - plan.data.lossMax))
    return { ...claim, lossLimit: { epoch: claim.epoch, notBefore } }
  }

  /** Starts the missing placeholders, and repeats the checks. */
  keepReady(): void {
    const { machine, steps } = this.#parts
    const interval = this.#copies?.awaitsRound(machine.saved.epoch) ? firstRoundInterval : standbyInterval
    steps.attempt('prepare', () => this.#prepare(), this.#placeholders === 'missing' ? undefined : { interval })
  }

  /** Removes the placeholders. */
  dismiss(): void {
    if (this.#placeholders === 'missing') return
    this.#parts.steps.attempt('dismiss', async () => {
      await removePlaceholders(this.#context, this.#parts.plan)
      this.#placeholders = 'missing'
    })
  }

  /** Call before a takeover, which replaces the placeholders. */
  forgetPlaceholders(): void {
    this.#placeholders = 'missing'
  }

  async #prepare(): Promise<void> {
    const { plan, machine, key, file, shares, steps, services } = this.#parts
    const missing = await missingPlaceholders(this.#context, plan)
    if (missing.length > 0) await this.#checks.requireImages()
    if (missing.length > 0) await services.callWorker('copyPlaceholderProgram')
    if (missing.length === plan.containers.length) await removePlaceholders(this.#context, plan)
    for (const position of missing) {
      // The plugin suspends the failover before it removes the placeholders, but the watch may not have reported that yet.
      await key.read()
      if (key.current?.isSuspended) return
      await startPlaceholder(this.#context, plan, position)
      // If a later call fails, the placeholder must still be dismissed.
      this.#placeholders = 'unknown'
    }
    if (isSpareHost(this.#context.host, machine)) this.#copies?.forget()
    else await this.#copies?.update(this.#mirrored, file.state.swaps)
    await shares.requireAvailable()
    await this.#checks.requireStartable(key.current?.stopped)
    this.#placeholders = 'ready'
    steps.forgetFailure('start')
  }
}
