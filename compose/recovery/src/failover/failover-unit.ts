/**
 * One unit on one of its hosts. Gives `OwnershipMachine` the facts and the heartbeats, and carries out its decisions through `UnitOwner`,
 * `UnitStandby` and `Takeover`. No slow step delays the heartbeats or the fence.
 */
import { randomBytes } from 'node:crypto'
import type { Millis } from 'registry/model'
import type { Ownership } from 'registry/ownership'
import type { BackupChange } from 'rollcall-core/model/backups/recovery-plan'
import { type FailoverPlan, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { type Decision, type Facts, OwnershipMachine, timing } from 'rollcall-core/model/failover/ownership-machine'
import type { UnitState } from '../host/failover-files.ts'
import { BackgroundSteps, type Step } from './background-steps.ts'
import { backupChangesOn } from './backup-changes.ts'
import type { FailoverContext } from './failover-context.ts'
import { type FailoverParts, peerOf, type UnitServices } from './failover-parts.ts'
import { watchOldData } from './former-owner.ts'
import { Handover } from './handover.ts'
import { signed, verified } from './heartbeats.ts'
import { RoleFile } from './role-file.ts'
import { ShareChecks } from './share-checks.ts'
import { Takeover } from './takeover.ts'
import { UnitContainers } from './unit-containers.ts'
import { UnitFence } from './unit-fence.ts'
import { type KeyWrite, UnitKey } from './unit-key.ts'
import { UnitOwner } from './unit-owner.ts'
import { UnitStandby } from './unit-standby.ts'

/** These steps create and remove containers, so only one of them runs at a time. */
const containerSteps: readonly Step[] = ['start', 'retire', 'prepare', 'dismiss']

export class FailoverUnit {
  readonly plan: FailoverPlan
  readonly machine: OwnershipMachine
  readonly key: UnitKey
  readonly owner: UnitOwner
  readonly #context: FailoverContext
  readonly #parts: FailoverParts
  readonly #standby: UnitStandby
  readonly #takeover: Takeover
  readonly #fence: UnitFence
  readonly #sender = randomBytes(8).toString('hex')
  /** The last value of `backups` that the recovery process knows, as JSON. */
  #backupRole = ''
  #canFence = false
  #heartbeatAt: Millis = -Infinity

  /** @param stored the content of the file with this host's role */
  constructor(context: FailoverContext, services: UnitServices, plan: FailoverPlan, stored: UnitState | undefined) {
    const { id, isExclusive, takeoverAfter, peers } = plan
    const file = new RoleFile(context.failoverFiles, plan, stored)
    const { state } = file
    const pairing = { plan: id, host: context.host, peer: peers[0]?.name ?? '', isExclusive, takeoverAfter }
    const machine = new OwnershipMachine(pairing, state, context.clock())
    const key = new UnitKey(context, { plan, machine, state, hosts: services.hosts, withAgent: services.withAgent })
    const containers = new UnitContainers(context, plan, state, stored?.plan === id && 'stopped' in stored)
    const shares = new ShareChecks(context, plan, services.callWorker)
    const steps = new BackgroundSteps(context, unitNameOf(plan))
    this.plan = plan
    this.machine = machine
    this.key = key
    this.#context = context
    this.#parts = { plan, machine, key, file, containers, shares, steps, services }
    this.owner = new UnitOwner(context, this.#parts)
    this.#standby = new UnitStandby(context, this.#parts)
    this.#takeover = new Takeover(context, this.#parts)
    this.#fence = new UnitFence(context, steps, plan, state)
  }

  /** Empty until the owner or the standby has changed. */
  get backups(): BackupChange[] {
    return backupChangesOn(this.#context.host, this.#parts)
  }

  /** Whether the standby has promised to wait, and the fence allows for that. */
  get mayStop(): boolean {
    const { machine, plan } = this
    if (!machine.isOwner || !machine.current?.isArmed || plan.peers.length === 0) return true
    const shortFence = this.#context.clock() + timing.promise.exclusive
    return machine.hasLongLease && (!plan.isExclusive || this.#fence.isOpenAt(shortFence))
  }

  /** Call several times a second. */
  tick(): void {
    const { host, clock } = this.#context
    const { machine, file } = this.#parts
    const now = clock()
    const decision = machine.decide(now, this.#facts())
    const write: KeyWrite | undefined = decision.write ?? this.owner.dueWrite()
    const isClaiming = !machine.isOwner && write?.ownership.owner === host
    this.#noteRole()
    const { isSaved, isRoleSaved } = file
    this.#saveRole()
    this.#followFence(decision, now)
    this.#sendHeartbeat(now)
    if (machine.isStopping) return
    this.#standby.follow({ mayStandBy: decision.keepsPlaceholder && !isClaiming })
    this.owner.follow(now)
    this.#observe(decision)
    // Save the standby's name before arming it. Otherwise a restarted owner could renew its lease with the previous standby.
    if (write && (write.ownership.isStarting ? isSaved : isRoleSaved || !write.ownership.isArmed))
      this.#write(write, { isClaiming })
    const isOpen = !this.plan.isExclusive || this.#fence.isOpenAt(now)
    this.#changeContainers(decision, { mayStart: isOpen && isSaved })
  }

  /** @returns whether the datagram was for this unit */
  receive(datagram: Buffer): boolean {
    const { host, clock } = this.#context
    const { plan, machine, file, services } = this.#parts
    const message = verified(plan.secret, datagram)
    const peer = plan.peers.find(({ name }) => name === message?.host)
    if (!peer || !message) return false
    if ('reply' in message) {
      if (message.sender === this.#sender) machine.receive(message.reply, message.epoch, clock(), peer.name)
      if (peer === peerOf(this.#parts)) this.owner.peerState = message.state
      this.tick()
      return true
    }
    const { sender, heartbeat } = message
    const reply = machine.answer(heartbeat, clock(), this.#facts())
    if (reply.isPromise) {
      delete file.state.writesEnd
      this.#takeover.noteHeartbeat(heartbeat, message.unchanged)
    }
    this.#standby.noteCheckRequest(reply.isPromise ? message.check : undefined)
    this.#noteRole()
    const response = signed(plan.secret, {
      sender,
      host,
      state: this.#standby.peerState,
      reply,
      epoch: heartbeat.epoch,
    })
    const send = (): void => services.link.send(peer.address, response)
    if (file.isRoleSaved) send()
    // The next tick reports a failure.
    else
      file
        .save()
        .then(send)
        .catch(() => {})
    return true
  }

  /** Changes nothing yet. @param deadline the handover stops nothing after this time */
  async prepareHandover(deadline: Millis): Promise<Handover> {
    await this.key.read()
    return new Handover(this.owner, this.#parts, this.#context.clock, deadline)
  }

  /** Call after the last tick. */
  end(): Promise<void> {
    this.#standby.follow({ mayStandBy: false })
    this.owner.end()
    return this.settled()
  }

  /** Resolves when no step is running. */
  async settled(): Promise<void> {
    await this.#parts.file.settled()
    await this.#parts.steps.settled()
  }

  #facts(): Facts {
    const { now, clock } = this.#context
    const { plan, machine, file, containers, steps } = this.#parts
    const { hosts } = this.#parts.services
    const remaining = machine.promisedUntil - clock()
    if (remaining <= 0 && !machine.saved.isActive) file.state.writesEnd ??= now() + remaining
    const { writesEnd = now() + remaining } = file.state
    return {
      container: containers.status,
      fencedAt: this.#fence.latest,
      obstacle:
        steps.reasonOf('checkKernel', 'fence the service') ||
        steps.reasonOf('setFence', 'set the fence') ||
        (machine.isOwner ? this.owner.obstacle : this.#standby.obstacle(writesEnd)),
      failure: this.#standby.stall || steps.reasonOf('start', 'start the service'),
      hasPeerFailed: hosts.stateOf(machine.peer) === 'down',
      spare:
        hosts.rebootingHost === machine.peer
          ? undefined
          : plan.peers.find(({ name }) => name !== machine.peer && hosts.stateOf(name) === 'running')?.name,
      // Without a fence, an armed standby costs the owner nothing.
      hasFewHosts: plan.isExclusive && hosts.areFew,
    }
  }

  /** Copies the machine's role into the state to save, and reports a change that affects the backups. */
  #noteRole(): void {
    const { plan, machine, file, services } = this.#parts
    const { epoch, isActive, longPromise, hasLongPromise, peer } = machine.saved
    Object.assign(file.state, { epoch, isActive, longPromise, hasLongPromise, peer })
    const { backups } = this
    const role = JSON.stringify(backups)
    if (role === this.#backupRole) return
    this.#backupRole = role
    services.onRoleChange()
    // The first backup of new data keeps its schedule, because a database needs time to create its files.
    if (plan.hasMirror && (backups.length > 0 || plan.data?.outdatedCounter)) this.owner.backUpSoon()
  }

  #saveRole(): void {
    const { file, steps, services } = this.#parts
    if (!file.isSaved || steps.hasFailed('saveRole')) steps.attempt('saveRole', () => file.save().then(services.wake))
  }

  /** Without a container of this host, the addresses may belong to a container that the plugin has moved here. */
  #followFence({ openUntil }: Decision, now: Millis): void {
    const { plan, machine, file, containers } = this.#parts
    // A new owner opens its fence only when its role is on the disk. Any other renewal needs no disk.
    const allowed = file.isSavedAsActive ? openUntil : 0
    const until = machine.isOwner || containers.status !== 'missing' ? allowed : Infinity
    if (until === undefined) return
    const isOpen = !plan.isExclusive || until === Infinity || (until > now && this.#fence.isOpenAt(now))
    if (machine.isOwner && isOpen) this.owner.keepRunning()
    this.#fence.keepOpen(until, containers.macs)
  }

  #sendHeartbeat(now: Millis): void {
    const { plan, machine, services } = this.#parts
    const peer = peerOf(this.#parts)
    const check = this.owner.checkRequest
    // A new owner cannot start until a reply confirms that the former owner is fenced.
    const isHurried = machine.isStopping || !machine.saved.isActive || check !== undefined
    const interval = isHurried ? timing.heartbeat / 4 : timing.heartbeat
    const heartbeat = now - this.#heartbeatAt >= interval && machine.heartbeat(now, this.#facts())
    if (!peer || !heartbeat) return
    this.#heartbeatAt = now
    const unchanged = this.owner.rounds?.unchanged
    const message = { sender: this.#sender, host: this.#context.host, heartbeat, check, unchanged }
    services.link.send(peer.address, signed(plan.secret, message))
  }

  /** Renews the facts for the next decisions. */
  #observe({ wantsRead }: Decision): void {
    const { plan, key, containers, steps } = this.#parts
    if (plan.isExclusive && !this.#canFence) steps.attempt('checkKernel', () => this.#checkKernel())
    steps.attempt('inspect', () => containers.inspect())
    if (containers.awaitsHealth) steps.attempt('checkHealth', () => this.#checkHealth())
    if (wantsRead) steps.attempt('readKey', () => key.read())
    watchOldData(this.#context.host, this.#parts)
  }

  async #checkHealth(): Promise<void> {
    const { containers, services } = this.#parts
    if (await containers.checkHealth()) services.wake()
  }

  /** The fence of a standby or of an unarmed owner never expires, so setting that fence does not reveal an old kernel. */
  async #checkKernel(): Promise<void> {
    await this.#context.fences.check()
    this.#canFence = true
  }

  #write(write: KeyWrite, { isClaiming }: { isClaiming: boolean }): void {
    const ownership = isClaiming ? this.#standby.withLossLimit(write.ownership) : write.ownership
    this.#parts.steps.attempt('writeKey', () => this.key.write({ ...write, ownership }))
  }

  #changeContainers({ action, keepsPlaceholder }: Decision, { mayStart }: { mayStart: boolean }): void {
    const { machine, steps } = this.#parts
    const { current } = machine
    if (containerSteps.some((step) => steps.isRunning(step))) return
    if (action === 'start' && mayStart && current) steps.attempt('start', () => this.#takeOver(current))
    else if (action === 'retire') steps.attempt('retire', () => this.#takeover.retire())
    else if (keepsPlaceholder) this.#standby.keepReady()
    else if (machine.index > 0 && !machine.isOwner) this.#standby.dismiss()
  }

  async #takeOver(ownership: Ownership): Promise<void> {
    const { steps } = this.#parts
    this.#standby.forgetPlaceholders()
    if ((await this.#takeover.run(ownership)) === 'waiting') return
    // The containers are running, so neither an earlier failure nor a failed write counts as a failed start.
    steps.forgetFailure('start')
    await this.#takeover.publish(ownership.epoch).catch((error) => steps.noteFailure('writeKey', error))
  }
}
