/** Carries out the decisions of `OwnershipMachine` for one service. No slow step delays the heartbeats or the fence. */
import { randomBytes } from 'node:crypto'
import { type Client, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'
import { lossText, type Ownership, ownershipKey, ownershipText, parseOwnership, takeoversMax } from 'registry/ownership'
import type { BackupChange } from '../../model/backups/recovery-plan.ts'
import type { Snapshot } from '../../model/backups/snapshots.ts'
import { type FailoverPlan, fixedAddressesOf, unitNameOf } from '../../model/failover/failover-plan.ts'
import { backupObstacle } from '../../model/failover/failover-policy.ts'
import { type Decision, type Facts, OwnershipMachine, timing } from '../../model/failover/ownership-machine.ts'
import type { FailoverContext } from '../context.ts'
import type { WithAgent } from '../local-agent.ts'
import type { CallWorker } from '../worker-process.ts'
import { BackgroundSteps } from './background-steps.ts'
import { type HeartbeatLink, signed, verified } from './heartbeats.ts'
import { isPlaceholderRunning, removePlaceholder, startPlaceholder } from './placeholder.ts'
import { RoleFile, type UnitState } from './role-file.ts'
import { awaitsPermit, createSuccessor } from './service-container.ts'

export interface UnitServices {
  link: HeartbeatLink
  withAgent: WithAgent
  callWorker: CallWorker
  /** Calls `tick`, unless another plan has replaced this unit. */
  wake(): void
  /** Called when this host's part in the service's backups has changed. */
  onRoleChange(): void
}

const requestTimeout: Millis = 3000
const aliveStatus = 1
/** How often each step runs at most. */
const intervals = { inspect: 1000, read: 400, write: 400, save: 1000, fence: 5000, standby: 5000, retry: 5000 }
/** At a shutdown, Docker stops the service and this process at about the same time. */
const stopDelay: Millis = 1500
/** A standby that is stuck for this long could not start the service. Shorter than `timing.waitWithData`. */
const preparationTimeout: Millis = 120_000

export class FailoverUnit {
  readonly plan: FailoverPlan
  readonly machine: OwnershipMachine
  readonly #context: FailoverContext
  readonly #services: UnitServices
  readonly #name: string
  readonly #sender = randomBytes(8).toString('hex')
  readonly #state: UnitState
  readonly #file: RoleFile
  readonly #steps: BackgroundSteps
  #newestBackup: Snapshot | undefined
  #backupRole = ''
  #seenRunningAt: Millis
  #container: Facts['container']
  /** What the kernel has: the latest expiry that a running or failed call may have set, and the expiry of the last successful call. */
  #fence: { latest: Millis; applied: Millis | undefined } = { latest: Infinity, applied: undefined }
  #macs: string[] = []
  #hasPlaceholder: boolean | undefined
  #canFence = false
  #hasPeerFailed = false
  #heartbeatAt = -Infinity

  /** @param stored the content of the file with this host's role */
  constructor(context: FailoverContext, services: UnitServices, plan: FailoverPlan, stored: UnitState | undefined) {
    const { id, isExclusive, peer, data } = plan
    this.plan = plan
    this.#context = context
    this.#services = services
    this.#name = unitNameOf(plan)
    this.#steps = new BackgroundSteps(context, this.#name)
    this.#file = new RoleFile(context.failoverFiles, plan, stored)
    this.#state = this.#file.state
    const pairing = { plan: id, host: context.host, peer: peer?.name ?? '', isExclusive, hasData: data !== undefined }
    this.#seenRunningAt = context.clock()
    this.machine = new OwnershipMachine(pairing, this.#state, context.clock())
    this.#container = this.#state.containerId ? 'running' : 'missing'
  }

  /** Undefined until the owner has changed. */
  get backups(): BackupChange | undefined {
    const { data, id, project, service } = this.plan
    const { swaps, isActive, containerId } = this.#state
    const { current, isOwner } = this.machine
    if (data === undefined || swaps === 0) return undefined
    if (current !== undefined && current.plan !== id && !isOwner) return undefined
    const { job, credential } = data
    const epoch = job.epoch + swaps
    const backsUp = isActive && containerId !== undefined && !current?.isStarting
    return {
      project,
      service,
      jobs: backsUp ? [{ ...job, epoch, isNew: false, secretEpoch: job.epoch }] : [],
      received: isOwner ? [] : [{ project, service, dataHost: '', epoch, credential }],
    }
  }

  /** @param index of the response. Call with the result of each consistent read */
  observe(pair: Awaited<ReturnType<Client['kv']['get']>>['value'], index: Index, requestedAt: Millis): void {
    const ownership = pair && parseOwnership(textOf(pair))
    // A damaged key may have named another owner.
    if (pair !== undefined && ownership === undefined) return
    this.machine.observe(ownership, pair?.ModifyIndex ?? index, requestedAt, this.#context.clock())
    const { current } = this.machine
    if (current?.plan === this.plan.id) this.#state.swaps = current.epoch - this.plan.epoch
  }

  /** @returns whether the datagram was for this service */
  receive(datagram: Buffer): boolean {
    const { peer } = this.plan
    const message = peer && verified(peer.secret, datagram)
    if (!peer || !message) return false
    const now = this.#context.clock()
    if ('reply' in message) {
      if (message.sender === this.#sender) this.machine.receive(message.reply, message.epoch, now)
      this.tick()
      return true
    }
    const { sender, heartbeat } = message
    const reply = this.machine.answer(heartbeat, now, this.#facts())
    if (reply.isPromise) delete this.#state.writesEnd
    this.#noteRole()
    const send = (): void =>
      this.#services.link.send(peer.address, signed(peer.secret, { sender, reply, epoch: heartbeat.epoch }))
    if (this.#file.isRoleSaved) send()
    // The next tick reports a failure.
    else
      this.#file
        .save()
        .then(send)
        .catch(() => {})
    return true
  }

  /** Call several times a second. */
  tick(): void {
    const { machine, plan } = this
    const now = this.#context.clock()
    const decision = machine.decide(now, this.#facts())
    const { write, wantsRead, action, keepsPlaceholder } = decision
    this.#noteRole()
    const { isSaved } = this.#file
    if (!isSaved || this.#steps.failures.has('save the role'))
      this.#steps.attempt('save the role', this.#steps.failures.has('save the role') ? intervals.save : 0, () =>
        this.#file.save().then(this.#services.wake),
      )
    this.#followFence(decision, now)
    this.#sendHeartbeat(now)
    if (machine.isStopping) return
    if (plan.isExclusive && !this.#canFence)
      this.#steps.attempt('check the kernel', intervals.retry, () => this.#checkKernel())
    this.#steps.attempt('inspect the container', intervals.inspect, () => this.#inspect())
    if (wantsRead) this.#steps.attempt('read the owner', intervals.read, () => this.#read())
    if (write && (isSaved || !write.ownership.isStarting))
      this.#steps.attempt('change the owner', intervals.write, () => this.write(write.ownership, write.index))
    const isOpen = !plan.isExclusive || (this.#fence.applied ?? 0) > now
    const retry = (purpose: string): Millis => (this.#steps.failures.has(purpose) ? intervals.retry : 0)
    if (this.#isBusy) return
    if (action === 'start' && isOpen && isSaved) this.#steps.attempt('start', retry('start'), () => this.#start())
    else if (action === 'retire') this.#steps.attempt('retire', retry('retire'), () => this.#retire())
    else if (keepsPlaceholder)
      this.#steps.attempt('prepare', this.#hasPlaceholder === false ? retry('prepare') : intervals.standby, () =>
        this.#prepare(),
      )
    else if (this.#hasPlaceholder !== false && machine.index > 0 && !machine.isOwner)
      this.#steps.attempt('dismiss', retry('dismiss'), () => this.#dismiss())
  }

  /** Whether the standby has promised to wait, and the fence allows for that. */
  get mayStop(): boolean {
    const { machine, plan } = this
    if (!machine.isOwner || !machine.current?.isArmed || plan.peer === undefined) return true
    const shortFence = this.#context.clock() + timing.promise.exclusive
    return machine.hasLongLease && (!plan.isExclusive || (this.#fence.applied ?? 0) > shortFence)
  }

  /** Resolves when no step is running. */
  async settled(): Promise<void> {
    await this.#file.settled()
    await this.#steps.settled()
  }

  /** Changes the key, unless another write was faster. */
  async write(ownership: Ownership, index: Index): Promise<void> {
    const { now, log } = this.#context
    const { project, service } = this.plan
    const before = this.machine.current
    const isWritten = await this.#services.withAgent(({ kv }) =>
      kv.put(ownershipKey(project, service), ownershipText(ownership, now()), { cas: index, ...timeLimit() }),
    )
    const { owner, standby, isArmed, reason } = ownership
    if (isWritten && owner !== before?.owner) log('warn', `${this.#name} passes from ${standby} to ${owner}`)
    else if (isWritten && (isArmed !== before?.isArmed || reason !== before.reason))
      log('info', `the standby of ${this.#name} is ${isArmed ? 'armed' : 'not armed'}${reason && `. ${reason}`}`)
    await this.#read()
  }

  get #isBusy(): boolean {
    return ['start', 'retire', 'prepare', 'dismiss'].some((purpose) => this.#steps.isRunning(purpose))
  }

  #facts(): Facts {
    const { host, now, clock } = this.#context
    const { machine } = this
    const { data } = this.plan
    const failed = (purpose: string, text: string): string =>
      this.#steps.failures.has(purpose)
        ? `${host} cannot ${text}: ${this.#steps.failures.get(purpose)}`.slice(0, 400)
        : ''
    const remaining = machine.promisedUntil - clock()
    if (remaining <= 0 && !machine.saved.isActive) this.#state.writesEnd ??= now() + remaining
    const stall =
      this.#steps.durationOf('prepare') > preparationTimeout ? `${host} is waiting for a disk or for Docker` : ''
    const owner = {
      epoch: (data?.job.epoch ?? 0) + this.#state.swaps,
      writesEnd: this.#state.writesEnd ?? now() + remaining,
    }
    const asStandby = (): string =>
      stall ||
      failed('save the role', 'write to its disk') ||
      failed('prepare', 'prepare the service') ||
      (this.#hasPlaceholder ? '' : `${host} is still preparing`) ||
      (data ? backupObstacle(host, data.lossMax, this.#newestBackup, owner, now()) : '')
    return {
      container: this.#container,
      fencedAt: this.#fence.latest,
      obstacle:
        failed('check the kernel', 'fence the service') ||
        failed('set the fence', 'set the fence') ||
        (machine.isOwner ? '' : asStandby()),
      failure: stall || failed('start', 'start the service'),
      hasPeerFailed: this.#hasPeerFailed,
    }
  }

  /** Copies the machine's role into the state to save, and reports a change that affects the backups. */
  #noteRole(): void {
    const { epoch, isActive, longPromise, hasLongPromise } = this.machine.saved
    Object.assign(this.#state, { epoch, isActive, longPromise, hasLongPromise })
    const role = JSON.stringify(this.backups ?? null)
    if (role !== this.#backupRole) this.#services.onRoleChange()
    this.#backupRole = role
  }

  #sendHeartbeat(now: Millis): void {
    const { peer } = this.plan
    const interval = this.machine.isStopping ? timing.heartbeat / 4 : timing.heartbeat
    const heartbeat = now - this.#heartbeatAt >= interval && this.machine.heartbeat(now, this.#facts())
    if (!peer || !heartbeat) return
    this.#heartbeatAt = now
    this.#services.link.send(peer.address, signed(peer.secret, { sender: this.#sender, heartbeat }))
  }

  /** Without a container of this host, the addresses may belong to a container that the plugin has moved here. */
  #followFence({ openUntil }: Decision, now: Millis): void {
    const { plan, machine } = this
    const { fences, clock } = this.#context
    // A new owner opens its fence only when its role is on the disk. Any other renewal needs no disk.
    const allowed = this.#file.isSavedAsActive ? openUntil : 0
    const until = machine.isOwner || this.#container !== 'missing' ? allowed : Infinity
    if (until === undefined) return
    if (plan.isExclusive && machine.isOwner && until > now && (until === Infinity || (this.#fence.applied ?? 0) > now))
      this.#steps.attempt('grant the permit', intervals.inspect, () => this.#permit())
    const addresses = plan.isExclusive && plan.container ? fixedAddressesOf(plan.container.request) : []
    if (addresses.length === 0 && !this.#state.hasFence) {
      this.#fence = { latest: until, applied: until }
      return
    }
    const isChanged = until !== this.#fence.applied && !this.#steps.failures.has('set the fence')
    this.#steps.attempt(
      'set the fence',
      isChanged ? 0 : until < now ? intervals.inspect : intervals.fence,
      async () => {
        this.#state.hasFence = true
        this.#fence.latest = Math.max(this.#fence.latest, until)
        // In this order, a pause between the two readings can only close the fence earlier.
        const [from, start] = [this.#context.now(), clock()]
        await (addresses.length > 0
          ? fences.set(this.#name, addresses, until - start, from, this.#macs)
          : fences.remove(this.#name))
        if (addresses.length === 0) delete this.#state.hasFence
        // The kernel counts from the moment of the call, which a busy host may have delayed.
        const delay = clock() - start
        this.#fence =
          delay < timing.margin / 2 ? { latest: until, applied: until } : { latest: until + delay, applied: undefined }
      },
    )
  }

  /** The fence of a standby or of an unarmed owner never expires, so setting that fence does not reveal an old kernel. */
  async #checkKernel(): Promise<void> {
    await this.#context.fences.check()
    this.#canFence = true
  }

  async #permit(): Promise<void> {
    const { engine } = this.#context
    const { containerId } = this.#state
    await this.#context.failoverFiles.grantPermit(this.plan)
    const details = containerId && this.#container !== 'missing' ? await engine.containers.find(containerId) : undefined
    if (details && awaitsPermit(details, this.plan)) await engine.containers.start(details.Id)
  }

  /** While Docker does not respond, the last state stays. */
  async #inspect(): Promise<void> {
    const { engine, clock } = this.#context
    const { containerId } = this.#state
    const details = containerId === undefined ? undefined : await engine.containers.find(containerId)
    if (containerId !== this.#state.containerId) return
    this.#macs = Object.values(details?.NetworkSettings?.Networks ?? {}).flatMap(({ MacAddress }) => MacAddress || [])
    if (details && (/^(running|restarting)$/.test(details.State.Status) || awaitsPermit(details, this.plan)))
      this.#seenRunningAt = clock()
    this.#container =
      details === undefined ? 'missing' : clock() - this.#seenRunningAt > stopDelay ? 'stopped' : 'running'
  }

  #read(): Promise<void> {
    const { project, service, peer } = this.plan
    const requestedAt = this.#context.clock()
    return this.#services.withAgent(async ({ kv, agent }) => {
      const [{ value, index }, members] = await Promise.all([
        kv.get(ownershipKey(project, service), { consistent: true, ...timeLimit() }),
        agent.members(),
      ])
      this.#hasPeerFailed = !members.value.some(({ Name, Status }) => Name === peer?.name && Status === aliveStatus)
      this.observe(value, index, requestedAt)
    })
  }

  async #prepare(): Promise<void> {
    const { container, data } = this.plan
    const { callWorker } = this.#services
    if (container && !(await isPlaceholderRunning(this.#context, this.plan))) {
      await callWorker('copyPlaceholderProgram')
      // The plugin suspends the failover before it removes the placeholder, but the watch may not have reported that yet.
      await this.#read()
      if (this.machine.current?.isSuspended) return
      await startPlaceholder(this.#context, this.plan, container.request)
    }
    // If the next call fails, the placeholder must still be dismissed later.
    this.#hasPlaceholder ||= undefined
    if (data) this.#newestBackup = await callWorker('newestBackup', data.job)
    this.#hasPlaceholder = true
    this.#steps.failures.delete('start')
  }

  async #dismiss(): Promise<void> {
    await removePlaceholder(this.#context, this.plan)
    this.#hasPlaceholder = false
  }

  async #retire(): Promise<void> {
    await this.#services.callWorker('retire', this.plan.project, this.#state.containerId ?? '')
    this.#setContainer(undefined)
  }

  /** Can be repeated after an interruption. A container that has run keeps its data, which is newer than any backup. */
  async #start(): Promise<void> {
    const { engine, host, now, log } = this.#context
    const { plan, machine } = this
    const { epoch } = machine.saved
    const isCurrent = (): boolean => machine.current?.epoch === epoch && !machine.current.isSuspended
    const { isReturn = false } = machine.current ?? {}
    // The container of an earlier epoch has outdated data.
    if (this.#state.containerId && this.#state.createdIn !== epoch && !isReturn) await this.#retire()
    const { containerId } = this.#state
    let id = containerId && (await engine.containers.find(containerId))?.Id
    if (plan.isExclusive) await this.#context.failoverFiles.grantPermit(plan)
    if (id === undefined) {
      this.#hasPlaceholder = false
      if (plan.data && plan.container && this.#state.restoredIn !== epoch) {
        const backupAt = await this.#services.callWorker('restoreNewest', plan.data, plan.container.request)
        Object.assign(this.#state, { backupAt, restoredIn: epoch })
      }
      if (!isCurrent()) return
      id = await createSuccessor(this.#context, plan, epoch)
      this.#state.createdIn = epoch
      this.#setContainer(id)
    }
    try {
      await this.#file.save()
      await engine.containers.start(id)
    } catch (error) {
      // Only a service that has never run here may return to the other host.
      if ((await engine.containers.inspect(id)).State.Status === 'created') {
        await engine.containers.remove(id)
        this.#setContainer(undefined)
      }
      throw error
    }
    this.#steps.failures.delete('start')
    this.#setContainer(id)
    const { current, index } = machine
    if (!current?.isStarting || current.epoch !== epoch) return
    const { backupAt, writesEnd = now() } = this.#state
    const loss = backupAt === 0 || current.isLossless ? 0 : Math.max(1, writesEnd - backupAt)
    const takeover = { from: current.standby, to: host, at: now(), index, backupAt, loss }
    const takeovers = isReturn ? current.takeovers : [takeover, ...current.takeovers].slice(0, takeoversMax)
    // A failure of this write is no failure of the start.
    await this.write({ ...current, isStarting: false, isLossless: false, isReturn: false, takeovers }, index).then(
      () => log('warn', `${this.#name} runs on this host. ${isReturn ? current.reason : lossText(takeover)}`),
      (error) => this.#steps.noteFailure('change the owner', error),
    )
  }

  #setContainer(id: string | undefined): void {
    this.#state.containerId = id
    this.#container = id === undefined ? 'missing' : 'running'
    this.#seenRunningAt = this.#context.clock()
  }
}

const timeLimit = (): { signal: AbortSignal } => ({ signal: AbortSignal.timeout(requestTimeout) })
