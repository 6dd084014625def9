/** Carries out the decisions of `OwnershipMachine` for one service. No slow step delays the heartbeats or the fence. */
import { randomBytes } from 'node:crypto'
import { type Client, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'
import { lossText, type Ownership, ownershipKey, ownershipText, parseOwnership, takeoversMax } from 'registry/ownership'
import type { BackupJob, ReceivedBackup } from '../../model/backups/recovery-plan.ts'
import { type FailoverPlan, fixedAddressesOf, unitNameOf } from '../../model/failover/failover-plan.ts'
import {
  type Decision,
  type Facts,
  OwnershipMachine,
  type SavedRole,
  timing,
} from '../../model/failover/ownership-machine.ts'
import type { RecoveryContext } from '../context.ts'
import { retireContainers } from '../old-data.ts'
import { BackgroundSteps } from './background-steps.ts'
import { type HeartbeatLink, signed, verified } from './heartbeats.ts'
import { isPlaceholderRunning, removePlaceholder, startPlaceholder } from './placeholder.ts'
import { awaitsPermit, createSuccessor, grantPermit } from './service-container.ts'
import { StandbyData } from './standby-data.ts'

/** Field names are stored; never rename them. */
export interface UnitState extends SavedRole {
  plan: string
  containerId?: string | undefined
  /** How often the owner has changed under this plan. */
  swaps: number
  /** The time of the backup from which this host's container has started. */
  backupAt: Millis
  /** When the other host's last promised time has ended, by the wall clock. Missing while a promise holds. */
  writesEnd?: Millis | undefined
  /** The epochs in which a takeover has restored the data, and has created the container. */
  restoredIn?: number | undefined
  createdIn?: number | undefined
  /** Set while the kernel may have a table for the service. */
  hasFence?: true | undefined
}

export interface UnitServices {
  link: HeartbeatLink
  withAgent<T>(work: (client: Client) => Promise<T>): Promise<T>
  /** Called when this host's part in the service's backups has changed. */
  onRoleChange(): void
}

const requestTimeout: Millis = 3000
const aliveStatus = 1
/** How often each step runs at most. */
const intervals = { inspect: 1000, read: 400, write: 400, fence: 5000, standby: 5000, retry: 5000 }
/** At a shutdown, Docker stops the service and this process at about the same time. */
const stopDelay: Millis = 1500

export class FailoverUnit {
  readonly plan: FailoverPlan
  readonly machine: OwnershipMachine
  readonly #context: RecoveryContext
  readonly #services: UnitServices
  readonly #name: string
  readonly #sender = randomBytes(8).toString('hex')
  readonly #state: UnitState
  readonly #data: StandbyData | undefined
  readonly #steps: BackgroundSteps
  #savedText = ''
  #backupRole = ''
  #seenRunningAt: Millis
  #container: Facts['container']
  /** What the kernel has: the latest expiry that a running or failed call may have set, and the expiry of the last successful call. */
  #fence: { latest: Millis; applied: Millis | undefined } = { latest: Infinity, applied: undefined }
  #hasPlaceholder: boolean | undefined
  #canFence = false
  #hasPeerFailed = false
  #heartbeatAt = -Infinity

  constructor(context: RecoveryContext, services: UnitServices, plan: FailoverPlan) {
    const { id, epoch, containerId, isExclusive, peer, data } = plan
    this.plan = plan
    this.#context = context
    this.#services = services
    this.#name = unitNameOf(plan)
    this.#steps = new BackgroundSteps(context, this.#name)
    const stored = context.files.unitState(this.#name)
    // A new standby may still have the container of a former plan.
    const initial = {
      plan: id,
      epoch,
      containerId: containerId ?? stored?.containerId,
      isActive: containerId !== undefined,
      swaps: 0,
      backupAt: 0,
    }
    this.#state =
      stored?.plan === id ? stored : { ...initial, longPromise: 0, hasLongPromise: false, hasFence: stored?.hasFence }
    const pairing = { plan: id, host: context.host, peer: peer?.name ?? '', isExclusive, hasData: data !== undefined }
    this.#seenRunningAt = context.clock()
    this.machine = new OwnershipMachine(pairing, this.#state, context.clock())
    this.#data = data && new StandbyData(context, data)
    this.#container = this.#state.containerId ? 'running' : 'missing'
  }

  /** After a takeover, these replace the service's entries in the plan of the backups. */
  get backups(): { jobs: BackupJob[]; received: ReceivedBackup[] } | undefined {
    const { data, id } = this.plan
    const { swaps, isActive, containerId } = this.#state
    const { current, isOwner } = this.machine
    if (data === undefined || swaps === 0) return undefined
    if (current !== undefined && current.plan !== id && !isOwner) return undefined
    const { job, credential } = data
    const epoch = job.epoch + swaps
    const backsUp = isActive && containerId !== undefined && !current?.isStarting
    return {
      jobs: backsUp ? [{ ...job, epoch, isNew: false, secretEpoch: job.epoch }] : [],
      received: isOwner ? [] : [{ project: job.project, service: job.service, dataHost: '', epoch, credential }],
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
    if (this.#save())
      this.#services.link.send(peer.address, signed(peer.secret, { sender, reply, epoch: heartbeat.epoch }))
    return true
  }

  /** Call several times a second. */
  tick(): void {
    const { machine, plan } = this
    const now = this.#context.clock()
    const decision = machine.decide(now, this.#facts())
    const { write, wantsRead, action, keepsPlaceholder } = decision
    // A full disk must not keep the fence from following the promises.
    const isSaved = this.#save()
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
  settled(): Promise<void> {
    return this.#steps.settled()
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
    const failed = (purpose: string, text: string): string =>
      this.#steps.failures.has(purpose)
        ? `${host} cannot ${text}: ${this.#steps.failures.get(purpose)}`.slice(0, 400)
        : ''
    const remaining = machine.promisedUntil - clock()
    if (remaining <= 0 && !machine.saved.isActive) this.#state.writesEnd ??= now() + remaining
    const asStandby = (): string =>
      failed('prepare', 'prepare the service') ||
      (this.#hasPlaceholder ? '' : `${host} is still preparing`) ||
      (this.#data?.obstacle(
        (this.plan.data?.job.epoch ?? 0) + this.#state.swaps,
        this.#state.writesEnd ?? now() + remaining,
      ) ??
        '')
    return {
      container: this.#container,
      fencedAt: this.#fence.latest,
      obstacle:
        failed('check the kernel', 'fence the service, which requires Linux 5.4 and nftables on bridges') ||
        failed('set the fence', 'use nftables on its bridges') ||
        (machine.isOwner ? '' : asStandby()),
      failure: failed('start', 'start the service'),
      hasPeerFailed: this.#hasPeerFailed,
    }
  }

  /** @returns whether the disk has the current state */
  #save(): boolean {
    const { epoch, isActive, longPromise, hasLongPromise } = this.machine.saved
    const text = JSON.stringify(Object.assign(this.#state, { epoch, isActive, longPromise, hasLongPromise }))
    const role = JSON.stringify(this.backups ?? null)
    if (role !== this.#backupRole) this.#services.onRoleChange()
    this.#backupRole = role
    try {
      if (text !== this.#savedText) this.#context.files.saveUnitState(this.#name, this.#state)
      this.#savedText = text
      return true
    } catch (error) {
      this.#steps.noteFailure('save the role', error)
      return false
    }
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
    const until = machine.isOwner || this.#container !== 'missing' ? openUntil : Infinity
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
          ? fences.set(this.#name, addresses, until - start, from)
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
    grantPermit(this.#context, this.plan)
    const details = containerId && this.#container !== 'missing' ? await engine.containers.find(containerId) : undefined
    if (details && awaitsPermit(details, this.plan)) await engine.containers.start(details.Id)
  }

  /** While Docker does not respond, the last state stays. */
  async #inspect(): Promise<void> {
    const { engine, clock } = this.#context
    const { containerId } = this.#state
    const details = containerId === undefined ? undefined : await engine.containers.find(containerId)
    if (containerId !== this.#state.containerId) return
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
    const { container } = this.plan
    if (container && !(await isPlaceholderRunning(this.#context, this.plan))) {
      // The plugin suspends the failover before it removes the placeholder, but the watch may not have reported that yet.
      await this.#read()
      if (this.machine.current?.isSuspended) return
      await startPlaceholder(this.#context, this.plan, container.request)
    }
    await this.#data?.refresh()
    this.#hasPlaceholder = true
    this.#steps.failures.delete('start')
  }

  async #dismiss(): Promise<void> {
    await removePlaceholder(this.#context, this.plan)
    this.#hasPlaceholder = false
  }

  async #retire(): Promise<void> {
    await retireContainers(this.#context, this.plan.project, [this.#state.containerId ?? ''])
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
    if (plan.isExclusive) grantPermit(this.#context, plan)
    if (id === undefined) {
      this.#hasPlaceholder = false
      if (this.#data && plan.container && this.#state.restoredIn !== epoch)
        Object.assign(this.#state, { backupAt: await this.#data.restore(plan.container.request), restoredIn: epoch })
      if (!isCurrent()) return
      id = await createSuccessor(this.#context, plan, epoch)
      this.#state.createdIn = epoch
      this.#setContainer(id)
    }
    try {
      if (!this.#save()) throw new Error('its disk is full or read-only')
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
