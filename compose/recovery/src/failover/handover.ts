/**
 * The owner's side of a planned takeover. Most data reaches the standby before anything stops, and the rest follows in a last round.
 * Unless the host is shutting down, the files that only tracking vouches for are compared before the stop.
 * Without a working mirror, backups take the place of the rounds. Only the deadline limits the time for the data.
 */
import { randomBytes } from 'node:crypto'
import type { Millis } from 'registry/model'
import { backlogText, type Ownership, withSwappedHosts } from 'registry/ownership'
import type { FailoverParts } from './failover-parts.ts'
import type { CheckRequest } from './heartbeats.ts'
import type { UnitOwner } from './unit-owner.ts'
import type { SendRound } from './unit-rounds.ts'

type Phase =
  'preparing' | 'awaiting comparison' | 'sending rounds' | 'comparing' | 'backing up' | 'checking' | 'stopped'

/** After `up` or a takeover, the standby needs a moment. */
const readinessTimeout: Millis = 20_000
/** A standby that needs longer for its checks could not start the unit. */
const checkTimeout: Millis = 120_000
/** After a longer round, another round sends what has changed meanwhile. */
const shortRound: Millis = 5000
const roundsMax = 3

export class Handover {
  readonly #owner: UnitOwner
  readonly #parts: FailoverParts
  readonly #clock: () => Millis
  readonly #epoch: number | undefined
  readonly #standby: string
  #deadline: Millis
  #phase: Phase = 'preparing'
  #work: Promise<void> | undefined

  /** Call after a read of the key. @param deadline nothing is stopped after this time */
  constructor(owner: UnitOwner, parts: FailoverParts, clock: () => Millis, deadline: Millis) {
    this.#owner = owner
    this.#parts = parts
    this.#clock = clock
    this.#deadline = deadline
    this.#epoch = parts.key.current?.epoch
    this.#standby = parts.key.current?.standby ?? ''
  }

  /** What the handover is waiting for; '' if that needs no explanation. */
  get progress(): string {
    const standby = this.#standby
    if (this.#phase === 'awaiting comparison') return `${standby} is comparing its old data, while the services run`
    if (this.#phase === 'comparing')
      return `comparing the changed files with the mirror on ${standby} while the services run`
    if (this.#phase === 'checking') return `checking ${standby}`
    if (this.#phase !== 'sending rounds') return ''
    const { loss = 0, backlog } = this.#owner.rounds?.state ?? {}
    if (backlog) return `updating the mirror while the services run, ${backlogText(backlog)}`
    return `${loss === 0 ? 'comparing all data with' : 'updating'} the mirror on ${standby} while the services run`
  }

  /** Resolves when the standby is the owner. After a failure, the unit starts its containers again. */
  async run(): Promise<void> {
    const owner = this.#owner
    this.#work = owner.rounds ? owner.rounds.whileHeld((send) => this.#copyAndSwap(send)) : this.#copyAndSwap(undefined)
    return this.#deadline === Infinity ? this.#work : this.finishBy(this.#deadline)
  }

  /** Call after `run`. Lowers the deadline, and ends like `run`. */
  async finishBy(deadline: Millis): Promise<void> {
    const work = this.#work
    this.#deadline = Math.min(this.#deadline, deadline)
    // A round or a backup that outlasts the deadline continues, because the standby needs its data anyway.
    let hasEnded = false
    const timeout = this.#owner.until(() => {
      if (hasEnded || this.#phase === 'stopped') return true
      this.#requireTime()
      return false
    })
    await Promise.race([work, timeout.then(() => work)]).finally(() => {
      hasEnded = true
    })
  }

  async #copyAndSwap(sendRound: SendRound | undefined): Promise<void> {
    const owner = this.#owner
    const { plan, machine, key } = this.#parts
    const begin = this.#clock()
    await owner.until(() => machine.peerObstacle !== undefined || this.#clock() - begin > readinessTimeout)
    let hasMirror = await this.#catchUp(sendRound)
    if (plan.data && !hasMirror) {
      this.#enter('backing up')
      await this.#untilStandbyHas(await owner.backUp())
      // A standby that has handed the unit over accepts rounds only after a backup.
      hasMirror = await this.#catchUp(sendRound)
    }
    const usesBackup = plan.data !== undefined && !hasMirror
    await this.#checkStandby({ id: randomBytes(8).toString('hex'), usesBackup })
    this.#enter('stopped')
    let description: Promise<void> | undefined
    await owner
      .whileStopped(async () => {
        const lastRound = hasMirror ? (await sendRound?.({ isThorough: true }))?.id : undefined
        // The standby need not wait for this work, but a shutdown and the next round must.
        description = lastRound === undefined ? undefined : this.#describe(lastRound)
        const outdatedCounter = usesBackup ? await owner.backUp() : undefined
        await key.read()
        return { ...withSwappedHosts(this.#confirmed()), isLossless: true, lastRound, outdatedCounter }
      })
      .finally(() => description)
  }

  /** Saves what the last round has given the standby, for the comparison with the old data. Never fails. */
  #describe(round: string): Promise<void> {
    const { plan, steps, services } = this.#parts
    return services
      .callWorker('describeHandover', plan.project, round)
      .catch((error) => steps.noteFailure('describeHandover', error))
  }

  /** @returns whether the mirror works */
  async #catchUp(sendRound: SendRound | undefined): Promise<boolean> {
    this.#enter('awaiting comparison')
    await this.#until(() => !this.#owner.peerState.isComparing)
    if (sendRound === undefined) return false
    // At a shutdown, the former owner compares its data afterwards.
    const mayCompare = (): boolean => this.#deadline === Infinity
    for (let count = 1, duration = Infinity; count <= roundsMax && duration > shortRound; count++) {
      this.#enter('sending rounds')
      const start = this.#clock()
      const comparesAll = count === 1 && mayCompare()
      // The unit reports why a round has failed.
      let round = await sendRound({ isThorough: true, comparesAll }).catch(() => undefined)
      while (comparesAll && mayCompare() && round?.isComparing) {
        this.#enter('comparing')
        round = await sendRound({ comparesAll }).catch(() => undefined)
      }
      if (round === undefined) return false
      duration = this.#clock() - start
    }
    return true
  }

  /** A standby of release 0.9.0 ignores the request, so the results of its regular checks count. */
  async #checkStandby(request: CheckRequest): Promise<void> {
    const owner = this.#owner
    const start = this.#clock()
    this.#enter('checking')
    owner.checkRequest = request
    try {
      await this.#untilStandbyHas(-1, () => {
        const { check } = owner.peerState
        if (check === undefined) return ''
        if (check.id === request.id) return check.obstacle
        if (this.#clock() - start > checkTimeout)
          throw new Error(`${this.#standby} is waiting for a disk or for Docker`)
        return undefined
      })
    } finally {
      owner.checkRequest = undefined
    }
  }

  /** @param checkObstacle returns undefined while the standby is still checking */
  #untilStandbyHas(outdatedCounter: number, checkObstacle = (): string | undefined => ''): Promise<void> {
    const owner = this.#owner
    // The last reply may be from before the standby has begun to shut down.
    const { peerState } = owner
    let readyAt = this.#clock()
    return this.#until(() => {
      const { unpackedCounter } = owner.peerState
      const isMissing = unpackedCounter <= outdatedCounter
      const shortage = isMissing
        ? `${this.#standby} can use neither rounds nor backups. Run "docker rollcall status"`
        : ''
      const checked = checkObstacle()
      const obstacle = owner.containerObstacle || this.#parts.machine.peerObstacle || shortage || checked
      if (!obstacle) readyAt = this.#clock()
      else if (this.#clock() - readyAt > readinessTimeout) throw new Error(obstacle)
      return obstacle === '' && owner.peerState !== peerState && unpackedCounter > outdatedCounter
    })
  }

  #enter(phase: Phase): void {
    this.#confirmed()
    this.#requireTime()
    this.#phase = phase
  }

  #until(isDone: () => boolean): Promise<void> {
    return this.#owner.until(() => {
      this.#enter(this.#phase)
      return isDone()
    })
  }

  #requireTime(): void {
    if (this.#clock() > this.#deadline) throw new Error(`${this.#standby} was not ready in time`)
  }

  /** @returns the ownership @throws Error if the standby must not get the unit */
  #confirmed(): Ownership {
    const owner = this.#owner
    const { machine } = this.#parts
    const { current } = machine
    const standby = this.#standby
    if (!current || !standby || !owner.isInCharge || current.epoch !== this.#epoch || current.standby !== standby)
      throw new Error('the owner or the standby has changed')
    if (!machine.isPeerResponding(this.#clock())) throw new Error(`${standby} does not respond`)
    if (owner.peerState.isShuttingDown) throw new Error(`${standby} is shutting down`)
    if (owner.rounds?.obstacle) throw new Error(`${owner.rounds.state?.problem?.text}. Run "docker rollcall status"`)
    return current
  }
}
