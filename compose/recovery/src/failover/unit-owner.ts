/** The side of a unit on the host that owns it: runs the containers, feeds the standby, and publishes the state of both. */
import type { Millis } from 'registry/model'
import { type MirrorState, type Ownership, publishesLoss } from 'registry/ownership'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { missingReason } from 'rollcall-core/model/failover/ownership-machine'
import type { FailoverContext } from './failover-context.ts'
import { type FailoverParts, peerOf } from './failover-parts.ts'
import type { CheckRequest, PeerState } from './heartbeats.ts'
import type { KeyWrite } from './unit-key.ts'
import { type RoundTarget, UnitRounds } from './unit-rounds.ts'

/** The unit gets this time to start before it is frozen for a standby that lacks a backup. */
const backupDelay: Millis = 10_000

export class UnitOwner {
  /** Undefined for a unit without a mirror. */
  readonly rounds: UnitRounds | undefined
  /** From the standby's last reply. */
  peerState: PeerState = { unpackedCounter: 0, isShuttingDown: false }
  /** Set by a handover. Each heartbeat then asks the standby to repeat its checks. */
  checkRequest: CheckRequest | undefined
  readonly #context: FailoverContext
  readonly #parts: FailoverParts
  readonly #tickListeners = new Set<() => void>()
  /** Whether this host may still have the mirror from its time as a standby. */
  #mayHaveMirror = true
  /** When the standby is due a backup outside the schedule. */
  #backupDueAt: Millis = Infinity
  #isHandingOver = false
  #hasEnded = false

  constructor(context: FailoverContext, parts: FailoverParts) {
    const { plan, steps, services } = parts
    const { data, hasMirror } = plan
    this.#context = context
    this.#parts = parts
    this.rounds = data && hasMirror ? new UnitRounds(context, { ...services, steps }, { ...plan, data }) : undefined
  }

  /** Whether this host runs the unit, and neither a takeover nor a deployment is under way. */
  get isInCharge(): boolean {
    const { isOwner, isInForce, current, saved } = this.#parts.machine
    return isOwner && isInForce && saved.isActive && !current?.isStarting
  }

  /** Why the standby's plan does not match what runs here, or ''. */
  get containerObstacle(): string {
    const { isIncomplete, status } = this.#parts.containers
    return isIncomplete || status === 'missing' ? missingReason : ''
  }

  /** Why the standby must not be armed, or ''. */
  get obstacle(): string {
    return this.containerObstacle || (this.rounds?.obstacle ?? '')
  }

  /** Call at each tick, in any role. */
  follow(now: Millis): void {
    this.rounds?.follow(this.#roundTarget(now))
    this.#removeOwnMirror()
    for (const listener of [...this.#tickListeners]) listener()
    this.#backUpIfDue(now)
    this.#watchHosts()
  }

  /** Call after the last tick. */
  end(): void {
    this.#hasEnded = true
    this.rounds?.follow(undefined)
    for (const listener of this.#tickListeners) listener()
  }

  /** Call while the fence is open. Starts the containers after a reboot, or after a handover that has failed. */
  keepRunning(): void {
    const { machine, steps } = this.#parts
    if (!machine.isStopping && !machine.current?.isStarting && !this.#isHandingOver)
      steps.attempt('resume', () => this.#resume())
  }

  /** Publishes which containers are stopped, and the state of the mirror. Any write also settles a handover whose own write is in doubt. */
  dueWrite(): KeyWrite | undefined {
    const { current, index } = this.#parts.key
    const { handoverIndex } = this.#parts.file.state
    const stopped = this.#publishedStopped
    if (!current || !this.isInCharge || this.#isHandingOver) return undefined
    const isHandingOver = handoverIndex === undefined ? undefined : current.isHandingOver
    const isDue =
      handoverIndex === index || isHandingOver !== current.isHandingOver || `${stopped}` !== `${current.stopped}`
    const measured = this.rounds?.state
    // The standby may have lost the rounds that it has confirmed.
    const mirror = measured && !this.peerState.hasMirror ? { ...measured, loss: 0 } : measured
    // The age of a mirror that no takeover would use is not worth a write.
    const textOfMirror = (state: MirrorState | undefined): string =>
      JSON.stringify({ ...state, loss: publishesLoss(current) ? state?.loss : 0 })
    const ownership = { ...current, stopped, isHandingOver, mirror }
    if (isDue) return { ownership, index }
    if (textOfMirror(mirror) === textOfMirror(current.mirror)) return undefined
    // The agents count their delays from `changedAt`, and a long round changes the state of the mirror again and again.
    return { ownership, index, changedAt: current.changedAt }
  }

  /** Sends the standby a backup outside the schedule, unless the standby is armed before then. */
  backUpSoon(): void {
    this.#backupDueAt = this.#context.clock() + backupDelay
  }

  /** Sends the standby a backup of all data. @returns a counter that is lower than the counter of that backup */
  async backUp(): Promise<number> {
    const { plan, services } = this.#parts
    const counter = await services.callWorker('backUpUnit', plan.data?.jobs.map(repositoryNameOf) ?? [])
    this.#backupDueAt = Infinity
    return counter
  }

  /** Tests the condition at each tick, and passes its error on. */
  async until(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      if (this.#hasEnded) throw new Error('a deployment has replaced the plan')
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#tickListeners.add(resolve)
      await promise
      this.#tickListeners.delete(resolve)
    }
  }

  /** Stops the containers, and writes the ownership that `prepare` returns. Unless that write takes effect, the containers start again. */
  async whileStopped(prepare: () => Promise<Ownership>): Promise<void> {
    if (this.#isHandingOver) throw new Error('another handover is under way')
    const { plan, machine, key, file, containers, steps, services } = this.#parts
    const { state } = file
    const { epoch } = state
    this.#isHandingOver = true
    try {
      await this.#announceHandover()
      await steps.settled('resume')
      containers.isResuming = true
      state.handoverIndex ??= 0
      await file.save()
      if (this.rounds) await services.callWorker('noteHandover', plan.project, state.containerIds, key.index)
      await containers.stop()
      const prepared = await prepare()
      state.handoverIndex = key.index
      await file.save()
      const ownership = { ...prepared, stopped: this.#publishedStopped, isHandingOver: undefined }
      await key.write({ ownership, index: state.handoverIndex })
      if (machine.saved.epoch === epoch) throw new Error('the state of the standby has changed')
    } finally {
      this.#isHandingOver = false
    }
  }

  /** A deployment would take the stopped containers for the user's wish. */
  async #announceHandover(): Promise<void> {
    const { key } = this.#parts
    do {
      if (!key.current || !this.isInCharge) throw new Error('a deployment has begun')
      await key.write({ ownership: { ...key.current, isHandingOver: true }, index: key.index })
    } while (!key.current?.isHandingOver)
  }

  /** Only the containers of a group stay stopped after a takeover. */
  get #publishedStopped(): string[] | undefined {
    const { plan, file } = this.#parts
    return plan.unit && file.state.stopped
  }

  async #resume(): Promise<void> {
    const { key, file, containers } = this.#parts
    const { handoverIndex } = file.state
    await containers.grantPermits()
    const isDecided = key.current !== undefined && key.index !== handoverIndex
    const isCertain = this.isInCharge || (handoverIndex === 0 && key.current === undefined)
    const resumes = containers.isResuming && isCertain && (isDecided || handoverIndex === 0)
    if (handoverIndex && !isDecided) return
    const usualScope = key.current === undefined || this.isInCharge ? 'failed' : 'waiting'
    const isDone = await containers.start(resumes ? (handoverIndex === undefined ? 'forgotten' : 'all') : usualScope)
    // During a deployment, the plugin decides what runs.
    if (!isDone || !(resumes || isDecided)) return
    containers.isResuming = false
    delete file.state.handoverIndex
  }

  /** Containers that the plan does not describe may be of another version. */
  #roundTarget(now: Millis): RoundTarget | undefined {
    const { machine, file } = this.#parts
    const peer = peerOf(this.#parts)
    const isReady = machine.isPeerResponding(now) && this.peerState.acceptsRounds === true
    if (!peer || !isReady || !this.isInCharge || this.containerObstacle !== '') return undefined
    return { epoch: machine.saved.epoch, swaps: file.state.swaps, standby: { name: peer.name, address: peer.address } }
  }

  #removeOwnMirror(): void {
    const { plan, machine, steps, services } = this.#parts
    if (!machine.isOwner) this.#mayHaveMirror = true
    else if (this.rounds && this.isInCharge && this.#mayHaveMirror)
      steps.attempt('removeMirror', async () => {
        await services.callWorker('removeMirror', plan.project)
        this.#mayHaveMirror = false
      })
  }

  #backUpIfDue(now: Millis): void {
    const { machine, steps } = this.#parts
    if (machine.current?.isArmed && machine.isInForce) this.#backupDueAt = Infinity
    if (now >= this.#backupDueAt && this.isInCharge && machine.isPeerResponding(now) && !this.#isHandingOver)
      steps.attempt('backUp', () => this.backUp())
  }

  /** The owner arms, disarms and replaces its standby as hosts fail, return or join. */
  #watchHosts(): void {
    const { plan, steps, services } = this.#parts
    const { hosts, withAgent } = services
    if (plan.isExclusive && this.isInCharge && hosts.isOutdated)
      steps.attempt('listHosts', () => withAgent((client) => hosts.read(client)))
  }
}
