/** The new owner's side of a takeover: restores the data, and creates and starts the containers. */

import type { Index, Millis } from 'registry/model'
import {
  lossText,
  type Ownership,
  oldestAllowedData,
  ownershipKey,
  parseOwnership,
  takeoversMax,
} from 'registry/ownership'
import { type FailoverPlan, unitNameOf } from '../../model/failover/failover-plan.ts'
import { type OwnershipMachine, timing } from '../../model/failover/ownership-machine.ts'
import type { FailoverContext } from '../context.ts'
import type { WithAgent } from '../local-agent.ts'
import { timeLimit } from '../local-agent.ts'
import type { CallWorker } from '../worker-process.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { RoleFile, UnitState } from './role-file.ts'
import type { ShareChecks } from './share-checks.ts'
import type { UnitContainers } from './unit-containers.ts'

interface UnitParts {
  plan: FailoverPlan
  machine: OwnershipMachine
  containers: UnitContainers
  shares: ShareChecks
  file: RoleFile
  steps: BackgroundSteps
  withAgent: WithAgent
  callWorker: CallWorker
  read(): Promise<void>
  write(ownership: Ownership, index: Index): Promise<void>
  /** As of the last read. */
  isRunning(host: string): boolean
  forgetPlaceholders(): void
}

/** A unit waits at most this long for the units that it depends on, in addition to their own waiting time. */
const dependencyTimeout: Millis = 120_000

export class Takeover {
  readonly #context: FailoverContext
  readonly #unit: UnitParts
  readonly #state: UnitState
  #start = { epoch: 0, at: 0 }

  constructor(context: FailoverContext, unit: UnitParts) {
    this.#context = context
    this.#unit = unit
    this.#state = unit.file.state
  }

  /** Adds the limit on the loss to a takeover that this host has decided. The limit then also holds if the mirror fails later. */
  withLossLimit(claim: Ownership): Ownership {
    const { data } = this.#unit.plan
    if (data === undefined) return claim
    const { writesEnd = this.#context.now() } = this.#state
    const notBefore = Math.max(1, Math.floor(writesEnd - data.lossMax))
    return { ...claim, lossLimit: { epoch: claim.epoch, notBefore } }
  }

  /** Removes the containers of an earlier epoch, and sets their data aside. */
  async retire(): Promise<void> {
    await this.#unit.callWorker('retire', this.#unit.plan.project, this.#state.containerIds)
    this.#unit.containers.replace([])
  }

  /** Whether a unit that this unit depends on is about to start on another host. */
  async #awaitsDependency(): Promise<boolean> {
    const { project, unit } = this.#unit.plan
    if (!unit?.dependencies.length || this.#unit.machine.current?.isLossless) return false
    await this.#unit.read()
    const waited = this.#context.clock() - this.#start.at
    for (const name of unit.dependencies) {
      const text = await this.#unit.withAgent(({ kv }) => kv.text(ownershipKey(project, name), timeLimit()))
      const {
        owner = '',
        isArmed,
        isStarting,
        reason,
        takeoverAfter = timing.waitWithData,
      } = parseOwnership(text ?? '') ?? {}
      const isComing = isStarting || (isArmed && !this.#unit.isRunning(owner))
      if (isComing && !reason && waited < takeoverAfter + dependencyTimeout) return true
    }
    return false
  }

  /** A container that has started may have chosen another owner. */
  async #restoreOwners(): Promise<void> {
    const { emptyDirectories = [] } = this.#state
    if (emptyDirectories.length === 0) return
    const members = await this.#unit.containers.find()
    if (members.every(({ State }) => State.Status === 'created'))
      await this.#unit.callWorker('restoreOwners', emptyDirectories)
  }

  /** Is repeated until all containers have started, also after an interruption. A container that has run keeps its data, which is newer than any copy. */
  async run(): Promise<void> {
    const { host, now, clock, log } = this.#context
    const { plan, machine, containers, shares, file, steps } = this.#unit
    const { epoch } = machine.saved
    const { data } = plan
    const isCurrent = (): boolean => machine.current?.epoch === epoch && !machine.current.isSuspended
    const { isReturn = false, isLossless, stopped = [], outdatedCounter = -1, lastRound } = machine.current ?? {}
    const notBefore = machine.current ? oldestAllowedData(machine.current) : 0
    if (this.#start.epoch !== epoch) this.#start = { epoch, at: clock() }
    // The containers of an earlier epoch have outdated data.
    if (this.#state.containerIds.length > 0 && this.#state.createdIn !== epoch && !isReturn) await this.retire()
    await containers.grantPermits()
    containers.isResuming = true
    Object.assign(this.#state, { stopped, handoverIndex: undefined })
    if ((await containers.find()).length === 0) {
      if (await this.#awaitsDependency().catch(() => false)) return
      await shares.provide()
      this.#unit.forgetPlaceholders()
      if (data && this.#state.restoredIn !== epoch) {
        const lastCopy = isLossless ? (lastRound ? { round: lastRound } : { outdatedCounter }) : undefined
        const backupAt = await this.#unit.callWorker('takeData', { ...plan, data }, { epoch, lastCopy, notBefore })
        const emptyDirectories = await this.#unit.callWorker('emptyDirectories', { ...plan, data })
        Object.assign(this.#state, { backupAt, restoredIn: epoch, emptyDirectories })
      }
      // Creating the containers changes the owners of empty volumes.
      if (this.#state.emptyDirectories?.length) await file.save()
      if (!isCurrent()) return
      await containers.create(epoch)
    }
    try {
      await this.#restoreOwners()
      await file.save()
      // A restore can take long enough for a share to go away.
      await shares.provide()
      if (!(await containers.start('all'))) return
    } catch (error) {
      if (!isReturn) await containers.removeUnlessStarted()
      throw error
    }
    steps.failures.delete('start')
    this.#state.emptyDirectories = undefined
    containers.replace([...this.#state.containerIds])
    containers.isResuming = false
    const { current, index } = machine
    if (!current?.isStarting || current.epoch !== epoch) return
    const { backupAt, writesEnd = now() } = this.#state
    const loss = backupAt === 0 || current.isLossless ? 0 : Math.max(1, Math.round(writesEnd - backupAt))
    const startDuration = Math.round(clock() - this.#start.at)
    const takeover = { from: current.standby, to: host, at: now(), index, backupAt, loss, startDuration }
    const takeovers = isReturn ? current.takeovers : [takeover, ...current.takeovers].slice(0, takeoversMax)
    // The containers are running, so a failed write must not count as a failed start.
    await this.#unit
      .write(
        {
          ...current,
          isStarting: false,
          isLossless: false,
          isReturn: false,
          lastRound: undefined,
          lossLimit: undefined,
          takeovers,
        },
        index,
      )
      .then(
        () => log('warn', `${unitNameOf(plan)} runs on this host. ${isReturn ? current.reason : lossText(takeover)}`),
        (error) => steps.noteFailure('change the owner', error),
      )
  }
}
