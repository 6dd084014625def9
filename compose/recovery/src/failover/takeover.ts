/**
 * The new owner's side of a takeover: restores the data, and creates and starts the containers. Only the key, the role file and the plan
 * decide what is left to do, so a restarted process continues where its predecessor has ended. A container that has run keeps its data,
 * which is newer than any copy.
 */

import type { Millis } from 'registry/model'
import { lossText, type Ownership, oldestAllowedData, takeoversMax } from 'registry/ownership'
import { unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { type Heartbeat, timing } from 'rollcall-core/model/failover/ownership-machine'
import type { UnitState } from '../host/failover-files.ts'
import type { UnchangedData } from '../mirror/standby-data.ts'
import type { FailoverContext } from './failover-context.ts'
import type { FailoverParts, UnitServices } from './failover-parts.ts'

type TakeoverParts = Pick<FailoverParts, 'plan' | 'key' | 'file' | 'containers' | 'shares'> & {
  services: Pick<UnitServices, 'callWorker' | 'hosts'>
}

/** A unit waits at most this long for the units that it depends on, in addition to their own waiting time. */
const dependencyTimeout: Millis = 120_000

/** The owner sends a heartbeat at the first tick after the heartbeat is due. */
const heartbeatGapMax: Millis = timing.heartbeat * 1.25

/** What the standby has last heard from the owner. Only the report of a takeover uses this, and no decision. */
interface LastHeartbeat extends Pick<Heartbeat, 'epoch' | 'isStopping'> {
  /** By the wall clock. */
  at: Millis
  unchanged: UnchangedData | undefined
}

export class Takeover {
  readonly #context: FailoverContext
  readonly #parts: TakeoverParts
  readonly #state: UnitState
  /** When this process has made its first attempt in the epoch. */
  #firstAttempt = { epoch: 0, at: 0 }
  #lastHeartbeat: LastHeartbeat | undefined

  constructor(context: FailoverContext, parts: TakeoverParts) {
    this.#context = context
    this.#parts = parts
    this.#state = parts.file.state
  }

  /** Call for each heartbeat that this host answers with a promise. */
  noteHeartbeat({ epoch, isStopping }: Heartbeat, unchanged: UnchangedData | undefined): void {
    this.#lastHeartbeat = { epoch, isStopping, at: this.#context.now(), unchanged }
  }

  /** Repeat the call until all containers have started. @param ownership names this host as the starting owner */
  async run(ownership: Ownership): Promise<'waiting' | 'started'> {
    const { key, containers, shares } = this.#parts
    await this.#begin(ownership)
    if ((await containers.find()).length === 0) {
      if (await this.#awaitsDependency().catch(() => false)) return 'waiting'
      await shares.provide()
      await this.#takeData(ownership)
      if (key.current?.epoch !== ownership.epoch || key.current.isSuspended) return 'waiting'
      await containers.create(ownership.epoch)
    }
    return this.#startContainers(ownership)
  }

  /** Call after the start. Ends the takeover in the key, unless the unit has passed on meanwhile. */
  async publish(epoch: number): Promise<void> {
    const { host, now, clock, log } = this.#context
    const { plan, key } = this.#parts
    const { current, index } = key
    if (!current?.isStarting || current.epoch !== epoch) return
    const { backupAt, writesEnd = now() } = this.#state
    const loss = backupAt === 0 || current.isLossless ? 0 : Math.max(1, Math.round(writesEnd - backupAt))
    const startDuration = Math.round(clock() - this.#firstAttempt.at)
    const powerCutLoss = this.#powerCutLoss(epoch, loss)
    const takeover = { from: current.standby, to: host, at: now(), index, backupAt, loss, powerCutLoss, startDuration }
    const ownership = {
      ...current,
      isStarting: false,
      isLossless: false,
      isReturn: false,
      lastRound: undefined,
      lossLimit: undefined,
      takeovers: current.isReturn ? current.takeovers : [takeover, ...current.takeovers].slice(0, takeoversMax),
    }
    await key.write({ ownership, index })
    log('warn', `${unitNameOf(plan)} runs on this host. ${current.isReturn ? current.reason : lossText(takeover)}`)
  }

  /** Removes the containers of an earlier epoch, and sets their data aside. */
  async retire(): Promise<void> {
    const { plan, containers, services } = this.#parts
    await services.callWorker('retire', plan.project, this.#state.containerIds)
    containers.replace([])
  }

  /** Undefined unless the figure is lower than `loss`. The services run on while their recovery process is stopped. */
  #powerCutLoss(epoch: number, loss: Millis): Millis | undefined {
    const last = this.#lastHeartbeat
    if (last?.epoch !== epoch - 1 || last.isStopping) return undefined
    const lesser = Math.round(last.at + heartbeatGapMax - this.#state.backupAt)
    return lesser > 0 && lesser < loss ? lesser : undefined
  }

  async #begin({ epoch, isReturn, stopped = [] }: Ownership): Promise<void> {
    const { containers } = this.#parts
    const state = this.#state
    if (this.#firstAttempt.epoch !== epoch) this.#firstAttempt = { epoch, at: this.#context.clock() }
    // The containers of an earlier epoch have outdated data.
    if (state.containerIds.length > 0 && state.createdIn !== epoch && !isReturn) await this.retire()
    await containers.grantPermits()
    containers.isResuming = true
    state.stopped = stopped
    state.handoverIndex = undefined
  }

  /** Whether a unit that this unit depends on is about to start on another host. */
  async #awaitsDependency(): Promise<boolean> {
    const { plan, key, services } = this.#parts
    const { dependencies = [] } = plan.unit ?? {}
    if (dependencies.length === 0 || key.current?.isLossless) return false
    await key.read()
    const waited = this.#context.clock() - this.#firstAttempt.at
    for (const name of dependencies) {
      const other = await key.readOther(name)
      if (other === undefined || other.reason !== '') continue
      const isComing = other.isStarting || (other.isArmed && services.hosts.stateOf(other.owner) !== 'running')
      if (isComing && waited < (other.takeoverAfter ?? timing.waitWithData) + dependencyTimeout) return true
    }
    return false
  }

  /** Puts the mirror or a backup in place, once in each epoch. */
  async #takeData(ownership: Ownership): Promise<void> {
    const { plan, file, services } = this.#parts
    const { data } = plan
    const { epoch, isLossless, lastRound, outdatedCounter = -1 } = ownership
    if (data && this.#state.restoredIn !== epoch) {
      const lastCopy = isLossless ? (lastRound ? { round: lastRound } : { outdatedCounter }) : undefined
      const request = {
        epoch,
        lastCopy,
        notBefore: oldestAllowedData(ownership),
        unchanged: this.#lastHeartbeat?.unchanged,
      }
      const backupAt = await services.callWorker('takeData', { ...plan, data }, request)
      const emptyDirectories = await services.callWorker('emptyDirectories', { ...plan, data })
      Object.assign(this.#state, { backupAt, restoredIn: epoch, emptyDirectories })
    }
    // Creating the containers changes the owners of empty volumes.
    if (this.#state.emptyDirectories?.length) await file.save()
  }

  async #startContainers({ isReturn }: Ownership): Promise<'waiting' | 'started'> {
    const { file, containers, shares } = this.#parts
    try {
      await this.#restoreOwners()
      await file.save()
      // A restore can take long enough for a share to go away.
      await shares.provide()
      if (!(await containers.start('all'))) return 'waiting'
    } catch (error) {
      if (!isReturn) await containers.removeUnlessStarted()
      throw error
    }
    this.#state.emptyDirectories = undefined
    containers.replace([...this.#state.containerIds])
    containers.isResuming = false
    return 'started'
  }

  /** A container that has started may have chosen another owner. */
  async #restoreOwners(): Promise<void> {
    const { containers, services } = this.#parts
    const { emptyDirectories = [] } = this.#state
    if (emptyDirectories.length === 0) return
    const members = await containers.find()
    if (members.every(({ State }) => State.Status === 'created'))
      await services.callWorker('restoreOwners', emptyDirectories)
  }
}
