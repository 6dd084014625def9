/** Keeps the kernel's fence of one unit in step with the decisions of its machine, and knows what the kernel has. */
import type { Millis } from 'registry/model'
import { type FailoverPlan, fixedAddressesOf, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { timing } from 'rollcall-core/model/failover/ownership-machine'
import type { UnitState } from '../host/failover-files.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { FailoverContext } from './failover-context.ts'

/** How often an unchanged fence is set again, because a reload of the firewall removes the table. */
const repairIntervals = { closed: 1000, open: 5000 }
/** Each heartbeat extends the lease, but the kernel gets the extensions only this often. */
const renewalInterval: Millis = 3000
/** A fence with less time gets any extension at once. */
const remainingMin: Millis = 7000

export class UnitFence {
  /** The latest expiry that a running or failed call may have set. */
  latest: Millis = Infinity
  #applied: Millis | undefined
  #lastCall = { at: -Infinity, macs: '' }
  readonly #context: FailoverContext
  readonly #steps: BackgroundSteps
  readonly #state: UnitState
  readonly #name: string
  readonly #addresses: string[]

  constructor(context: FailoverContext, steps: BackgroundSteps, plan: FailoverPlan, state: UnitState) {
    this.#context = context
    this.#steps = steps
    this.#state = state
    this.#name = unitNameOf(plan)
    this.#addresses = plan.isExclusive ? plan.containers.flatMap(({ request }) => fixedAddressesOf(request)) : []
  }

  /** By the last successful call. */
  isOpenAt(time: Millis): boolean {
    return (this.#applied ?? 0) > time
  }

  keepOpen(until: Millis, macs: readonly string[]): void {
    const { fences, clock, now } = this.#context
    const addresses = this.#addresses
    if (addresses.length === 0 && !this.#state.hasFence) {
      this.latest = this.#applied = until
      return
    }
    if (!this.#isDue(until, macs, clock())) return
    this.#steps.attempt('setFence', async () => {
      this.#lastCall = { at: clock(), macs: `${macs}` }
      this.#state.hasFence = true
      this.latest = Math.max(this.latest, until)
      // In this order, a pause between the two readings can only close the fence earlier.
      const from = now()
      const start = clock()
      await (addresses.length > 0
        ? fences.set(this.#name, addresses, until - start, from, macs)
        : fences.remove(this.#name))
      if (addresses.length === 0) delete this.#state.hasFence
      // The kernel counts from the moment of the call, which a busy host may have delayed.
      const delay = clock() - start
      const isPunctual = delay < timing.margin / 2
      this.latest = isPunctual ? until : until + delay
      this.#applied = isPunctual ? until : undefined
    })
  }

  /** The intervals begin at the same times for all units, so that one call of nft serves all of them. */
  #isDue(until: Millis, macs: readonly string[], now: Millis): boolean {
    const applied = this.#applied
    const hasBegun = (interval: Millis): boolean =>
      Math.floor(now / interval) > Math.floor(this.#lastCall.at / interval)
    const isRepairDue = hasBegun(repairIntervals[until < now ? 'closed' : 'open'])
    if (this.#steps.hasFailed('setFence')) return isRepairDue
    if (`${macs}` !== this.#lastCall.macs || applied === undefined) return true
    if (until === applied) return isRepairDue
    const isRenewal = until > applied && until - applied < remainingMin && applied - now >= remainingMin
    return !isRenewal || hasBegun(renewalInterval)
  }
}
