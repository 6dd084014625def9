/** Pauses the containers that can write to a unit's data, and tells whether the pause has included all of them. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { DataItem } from '../data/data-items.ts'
import { FreezeInterrupted, type Freezer, PauseTooLong } from '../data/freezer.ts'
import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'

export interface PauseRequest {
  items: readonly DataItem[]
  limit: Millis
  /** As in `Freeze`. */
  isBrief: boolean
  /** Called after the work. If true, the result of the next pause, which must be brief too, counts for both pauses. */
  mayCheckLater?(): boolean
  /** Gets the length of the pause added, also after a failure. */
  total: { pause: Millis }
}

/** Until a pause has been measured. */
const usualPause: Millis = 2000
/** Docker learns a little later that a container has exited. */
const exitDelay: Millis = 500

export class RoundPauses {
  readonly #context: RecoveryContext
  readonly #freezer: Freezer
  /** Of the last pause that was not brief. */
  #lastPause: Millis | undefined
  /** From after the last pause. A brief pause relies on this list, and asks Docker only afterwards. */
  #writers: readonly ContainerDetails[] | undefined

  constructor(context: RecoveryContext, freezer: Freezer) {
    this.#context = context
    this.#freezer = freezer
  }

  /** @returns false if the work has to be repeated, because a container has started or stopped meanwhile */
  async whileQuiet(request: PauseRequest, work: (signal?: AbortSignal) => Promise<void>): Promise<boolean> {
    const { items, limit, isBrief, mayCheckLater, total } = request
    const findWriters = writersOf(this.#context, items).find
    const writers = (isBrief && this.#writers) || (await findWriters())
    const containers = writers.filter(({ State }) => State.Status === 'running')
    const expected = Math.min(limit, this.#lastPause === undefined ? usualPause : 2 * this.#lastPause + 200)
    const freeze = { containers, limit, keepsHealth: true, ...(isBrief ? { isBrief } : { expected }) }
    this.#writers = undefined
    const [result] = await Promise.allSettled([
      containers.length === 0 ? work().then(() => 0) : this.#freezer.whileFrozen(freeze, work),
    ])
    const pause =
      result.status === 'fulfilled' ? result.value : result.reason instanceof PauseTooLong ? result.reason.limit : 0
    total.pause += pause
    if (pause > 0 && !isBrief) this.#lastPause = pause
    if (result.status === 'rejected' && !isBrief) throw result.reason
    if (result.status === 'rejected' && result.reason instanceof FreezeInterrupted) return delay(exitDelay, false)
    this.#writers = result.status === 'fulfilled' && mayCheckLater?.() ? writers : await findWriters()
    if (signatureOf(this.#writers) !== signatureOf(writers)) return false
    if (result.status === 'fulfilled') return true
    // A brief pause does not wait for a health check, which may have lowered its limit.
    if (result.reason instanceof PauseTooLong && result.reason.limit < limit) return false
    throw result.reason
  }
}

const signatureOf = (writers: readonly ContainerDetails[]): string =>
  `${writers.map(({ Id, State }) => `${Id} ${State.Status} ${State.StartedAt}`).sort()}`
