/** Carries out the decisions of `OwnershipMachine` for one unit. No slow step delays the heartbeats or the fence. */
import { randomBytes } from 'node:crypto'
import { type Client, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'
import {
  type MirrorState,
  type Ownership,
  ownershipKey,
  ownershipText,
  parseOwnership,
  publishesLoss,
} from 'registry/ownership'
import { removePlaceholders } from '../../engine/placeholders.ts'
import { type BackupChange, type BackupJob, repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { type FailoverPlan, isHandedOverAtShutdown, type Peer, unitNameOf } from '../../model/failover/failover-plan.ts'
import {
  type Decision,
  type Facts,
  missingReason,
  OwnershipMachine,
  timing,
} from '../../model/failover/ownership-machine.ts'
import { standbyInterval } from '../../model/failover/round-schedule.ts'
import type { FailoverContext } from '../context.ts'
import type { WithAgent } from '../local-agent.ts'
import { timeLimit } from '../local-agent.ts'
import type { CallWorker } from '../worker-process.ts'
import { BackgroundSteps } from './background-steps.ts'
import { handoverIndexOf, withLostWrites } from './former-owner.ts'
import { HandoverChecks } from './handover-checks.ts'
import { type CheckRequest, type HeartbeatLink, type PeerState, signed, verified } from './heartbeats.ts'
import { missingPlaceholders, startPlaceholder } from './placeholder.ts'
import { RoleFile, type UnitState } from './role-file.ts'
import type { RunningHosts } from './running-hosts.ts'
import { ShareChecks } from './share-checks.ts'
import { StandbyChecks } from './standby-checks.ts'
import { StandbyCopies } from './standby-copies.ts'
import { Takeover } from './takeover.ts'
import { UnitContainers } from './unit-containers.ts'
import { UnitFence } from './unit-fence.ts'
import { type RoundTarget, UnitRounds } from './unit-rounds.ts'

export interface UnitServices {
  link: HeartbeatLink
  withAgent: WithAgent
  hosts: RunningHosts
  callWorker: CallWorker
  /** Calls `tick`, unless another plan has replaced this unit. */
  wake(): void
  /** Called when this host's part in the service's backups has changed. */
  onRoleChange(): void
  isShuttingDown(): boolean
  /** As in `UnitRounds`. */
  roundCosts: Map<string, Millis>
}

type KeyWrite = NonNullable<Decision['write']> & { changedAt?: Millis }

/** How often each step runs at most. */
const intervals = { inspect: 1000, read: 400, write: 400, save: 1000, firstRound: 1000, retry: 5000, backup: 60_000 }
/** A standby that is stuck for this long could not start the unit. */
const preparationTimeout: Millis = 120_000
/** The unit gets this time to start before it is frozen for a standby that lacks a backup. */
const backupDelay: Millis = 10_000

export class FailoverUnit {
  readonly plan: FailoverPlan
  readonly machine: OwnershipMachine
  /** Only the unit with the data of `x-rollcall` has a mirror. */
  readonly rounds: UnitRounds | undefined
  peerState: PeerState = { unpackedCounter: 0, isShuttingDown: false }
  /** Set by a handover. Each heartbeat then asks the standby to repeat its checks. */
  checkRequest: CheckRequest | undefined
  readonly #context: FailoverContext
  readonly #services: UnitServices
  readonly #name: string
  readonly #sender = randomBytes(8).toString('hex')
  readonly #state: UnitState
  readonly #file: RoleFile
  readonly #steps: BackgroundSteps
  readonly #containers: UnitContainers
  readonly #fence: UnitFence
  readonly #checks: StandbyChecks
  readonly #shares: ShareChecks
  readonly #handoverChecks: HandoverChecks
  readonly #takeover: Takeover
  readonly #tickListeners = new Set<() => void>()
  /** Undefined for a unit without data. */
  readonly #standby: StandbyCopies | undefined
  /** The ownership under which this host accepts rounds. */
  #mirrored: Ownership | undefined
  #mayHaveMirror = true
  #backupRole = ''
  /** When the standby is due a backup outside the schedule. */
  #backupDueAt: Millis = Infinity
  #isHandingOver = false
  #hasEnded = false
  #hasPlaceholder: boolean | undefined
  #canFence = false
  #heartbeatAt = -Infinity

  /** @param stored the content of the file with this host's role */
  constructor(context: FailoverContext, services: UnitServices, plan: FailoverPlan, stored: UnitState | undefined) {
    const { id, isExclusive, takeoverAfter, peers, data } = plan
    this.plan = plan
    this.#context = context
    this.#services = services
    this.#name = unitNameOf(plan)
    this.#steps = new BackgroundSteps(context, this.#name)
    this.#file = new RoleFile(context.failoverFiles, plan, stored)
    this.#state = this.#file.state
    const pairing = { plan: id, host: context.host, peer: peers[0]?.name ?? '', isExclusive, takeoverAfter }
    this.machine = new OwnershipMachine(pairing, this.#state, context.clock())
    this.#containers = new UnitContainers(context, plan, this.#state, stored?.plan === id && 'stopped' in stored)
    this.#fence = new UnitFence(context, this.#steps, plan, this.#state)
    this.#standby = data && new StandbyCopies(context, services.callWorker, { ...plan, data })
    this.rounds =
      data && plan.hasMirror
        ? new UnitRounds(context, { ...services, steps: this.#steps }, { ...plan, data })
        : undefined
    this.#checks = new StandbyChecks(context, plan, services.callWorker)
    this.#shares = new ShareChecks(context, plan, services.callWorker)
    this.#handoverChecks = new HandoverChecks(context, {
      plan,
      steps: this.#steps,
      checks: this.#checks,
      shares: this.#shares,
      callWorker: services.callWorker,
    })
    this.#takeover = new Takeover(context, {
      ...services,
      plan,
      machine: this.machine,
      containers: this.#containers,
      shares: this.#shares,
      file: this.#file,
      steps: this.#steps,
      read: () => this.read(),
      write: (ownership, index) => this.write(ownership, index),
      isRunning: (host) => services.hosts.stateOf(host) === 'running',
      forgetPlaceholders: () => {
        this.#hasPlaceholder = false
      },
    })
  }

  /** Empty until the owner or the standby has changed. */
  get backups(): BackupChange[] {
    const { data, id, project, peers } = this.plan
    const { swaps, isActive, containerIds, hasOtherStandby } = this.#state
    const { current, isOwner } = this.machine
    const peer = this.#peer
    if (data === undefined || (swaps === 0 && !hasOtherStandby)) return []
    if (current !== undefined && current.plan !== id && !isOwner) return []
    const backsUp = isActive && containerIds.length > 0 && !current?.isStarting
    const receives = !isOwner && !this.#isSpare
    const standby = isOwner ? peer : peers.find(({ name }) => name === current?.standby)
    const addressOf = (host: Peer | undefined): BackupJob['receiver'] =>
      host && { name: host.name, address: host.address }
    return data.jobs.map((job, at) => {
      const { service, isNew, secretEpoch = job.epoch } = job
      const epoch = job.epoch + swaps
      const set = { project, service, dataHost: '', epoch }
      return {
        project,
        service,
        jobs: backsUp ? [{ ...job, epoch, receiver: addressOf(peer), isNew: isNew && swaps === 0, secretEpoch }] : [],
        received: receives ? [{ ...set, credential: peer?.credentials[at] }] : [],
        held: receives ? [] : [{ ...set, receiver: addressOf(standby) }],
      }
    })
  }

  /** Whether this host runs the unit, and neither a takeover nor a deployment is under way. */
  get isInCharge(): boolean {
    const { isOwner, isInForce, current, saved } = this.machine
    return isOwner && isInForce && saved.isActive && !current?.isStarting
  }

  /** Why the standby's plan does not match what runs here. */
  get ownObstacle(): string {
    return this.#containers.isIncomplete || this.#containers.status === 'missing' ? missingReason : ''
  }

  /** @param index of the response. Call with the result of each consistent read */
  observe(pair: Awaited<ReturnType<Client['kv']['get']>>['value'], index: Index, requestedAt: Millis): void {
    const ownership = pair && parseOwnership(textOf(pair))
    // A damaged key may have named another owner.
    if (pair !== undefined && ownership === undefined) return
    this.machine.observe(ownership, pair?.ModifyIndex ?? index, requestedAt, this.#context.clock())
    const { current } = this.machine
    const { id, epoch, unit } = this.plan
    if (current?.plan !== id) return
    this.#state.swaps = current.epoch - epoch
    if (unit && current.standby !== unit.standby) this.#state.hasOtherStandby = true
  }

  /** @returns whether the datagram was for this service */
  receive(datagram: Buffer): boolean {
    const { peers, secret } = this.plan
    const { host, clock } = this.#context
    const message = verified(secret, datagram)
    const peer = peers.find(({ name }) => name === message?.host)
    if (!peer || !message) return false
    const now = clock()
    if ('reply' in message) {
      if (message.sender === this.#sender) this.machine.receive(message.reply, message.epoch, now, peer.name)
      if (peer === this.#peer) this.peerState = message.state
      this.tick()
      return true
    }
    const { sender, heartbeat } = message
    const reply = this.machine.answer(heartbeat, now, this.#facts())
    if (reply.isPromise) delete this.#state.writesEnd
    this.#handoverChecks.request = reply.isPromise ? message.check : undefined
    this.#noteRole()
    const copies = this.#standby?.peerState(this.machine.saved.epoch, this.#state.swaps)
    const state = {
      unpackedCounter: 0,
      ...copies,
      check: this.#handoverChecks.result,
      isShuttingDown: this.#services.isShuttingDown(),
    }
    const send = (): void =>
      this.#services.link.send(peer.address, signed(secret, { sender, host, state, reply, epoch: heartbeat.epoch }))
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
    const { wantsRead, action, keepsPlaceholder } = decision
    const write: KeyWrite | undefined = decision.write ?? this.#ownWrite()
    const isClaiming = !machine.isOwner && write?.ownership.owner === this.#context.host
    this.#noteRole()
    const { isSaved, isRoleSaved } = this.#file
    if (!isSaved || this.#steps.failures.has('save the role'))
      this.#steps.attempt('save the role', this.#steps.failures.has('save the role') ? intervals.save : 0, () =>
        this.#file.save().then(this.#services.wake),
      )
    this.#followFence(decision, now)
    this.#sendHeartbeat(now)
    if (machine.isStopping) return
    this.#followMirror(keepsPlaceholder && !isClaiming, now)
    if (plan.isExclusive && !this.#canFence)
      this.#steps.attempt('check the kernel', intervals.retry, () => this.#checkKernel())
    this.#steps.attempt('inspect the container', intervals.inspect, () => this.#containers.inspect())
    for (const listener of [...this.#tickListeners]) listener()
    this.#backUpIfDue(now)
    if (wantsRead) this.#steps.attempt('read the owner', intervals.read, () => this.read())
    this.#watchHosts()
    this.#watchOldData()
    if (this.#mirrored) this.#handoverChecks.follow(this.#mirrored.stopped)
    // Save the standby's name before arming it. Otherwise a restarted owner could renew its lease with the previous standby.
    if (write && (write.ownership.isStarting ? isSaved : isRoleSaved || !write.ownership.isArmed))
      this.#steps.attempt('change the owner', intervals.write, () =>
        this.write(
          isClaiming ? this.#takeover.withLossLimit(write.ownership) : write.ownership,
          write.index,
          write.changedAt,
        ),
      )
    const isOpen = !plan.isExclusive || this.#fence.isOpenAt(now)
    const retry = (purpose: string): Millis => (this.#steps.failures.has(purpose) ? intervals.retry : 0)
    if (this.#isBusy) return
    if (action === 'start' && isOpen && isSaved)
      this.#steps.attempt('start', retry('start'), () => this.#takeover.run())
    else if (action === 'retire') this.#steps.attempt('retire', retry('retire'), () => this.#takeover.retire())
    else if (keepsPlaceholder)
      this.#steps.attempt(
        'prepare',
        this.#hasPlaceholder === false ? retry('prepare') : this.#preparationInterval,
        () => this.#prepare(),
      )
    else if (this.#hasPlaceholder !== false && machine.index > 0 && !machine.isOwner)
      this.#steps.attempt('dismiss', retry('dismiss'), () => this.#dismiss())
  }

  /** Whether the standby has promised to wait, and the fence allows for that. */
  get mayStop(): boolean {
    const { machine, plan } = this
    if (!machine.isOwner || !machine.current?.isArmed || plan.peers.length === 0) return true
    const shortFence = this.#context.clock() + timing.promise.exclusive
    return machine.hasLongLease && (!plan.isExclusive || this.#fence.isOpenAt(shortFence))
  }

  /** Call after the last tick. */
  end(): Promise<void> {
    this.#hasEnded = true
    this.#mirrored = undefined
    this.#standby?.allowRounds(undefined)
    this.rounds?.follow(undefined)
    for (const listener of this.#tickListeners) listener()
    return this.settled()
  }

  /** Resolves when no step is running. */
  async settled(): Promise<void> {
    await this.#file.settled()
    await this.#steps.settled()
  }

  /** Changes the key, unless another write was faster. */
  async write(ownership: Ownership, index: Index, changedAt = this.#context.now()): Promise<void> {
    const { log } = this.#context
    const { project, service } = this.plan
    const before = this.machine.current
    const isWritten = await this.#services.withAgent(({ kv }) =>
      kv.put(ownershipKey(project, service), ownershipText(ownership, changedAt), { cas: index, ...timeLimit() }),
    )
    const { owner, standby, isArmed, reason } = ownership
    if (isWritten && owner !== before?.owner) log('warn', `${this.#name} passes from ${standby} to ${owner}`)
    else if (isWritten && standby !== before?.standby) log('info', `${standby} stands by for ${this.#name}`)
    else if (isWritten && (isArmed !== before?.isArmed || reason !== before.reason))
      log('info', `the standby of ${this.#name} is ${isArmed ? 'armed' : 'not armed'}${reason && `. ${reason}`}`)
    await this.read()
  }

  /** Reads the key, and which hosts are running. */
  read(): Promise<void> {
    const { project, service } = this.plan
    const requestedAt = this.#context.clock()
    return this.#services.withAgent(async (client) => {
      const [{ value, index }] = await Promise.all([
        client.kv.get(ownershipKey(project, service), { consistent: true, ...timeLimit() }),
        this.#services.hosts.read(client),
      ])
      this.observe(value, index, requestedAt)
    })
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

  /** Sends the standby a backup of all data. @returns a counter that is lower than the counter of that backup */
  async backUp(): Promise<number> {
    const counter = await this.#services.callWorker('backUpUnit', this.plan.data?.jobs.map(repositoryNameOf) ?? [])
    this.#backupDueAt = Infinity
    return counter
  }

  /** Saves what the last round of a handover has given the standby, for the comparison with the old data. Never fails. */
  describeHandover(round: string): Promise<void> {
    return this.#services
      .callWorker('describeHandover', this.plan.project, round)
      .catch((error) => this.#steps.noteFailure('describe the data', error))
  }

  /** Stops the containers, and writes the ownership that `prepare` returns. Unless that write takes effect, the containers start again. */
  async whileStopped(prepare: () => Promise<Ownership>): Promise<void> {
    if (this.#isHandingOver) throw new Error('another handover is under way')
    const state = this.#state
    const { epoch } = state
    this.#isHandingOver = true
    try {
      await this.#announceHandover()
      await this.#steps.settled('resume')
      this.#containers.isResuming = true
      state.handoverIndex ??= 0
      await this.#file.save()
      if (this.rounds)
        await this.#services.callWorker('noteHandover', this.plan.project, state.containerIds, this.machine.index)
      await this.#containers.stop()
      const ownership = await prepare()
      state.handoverIndex = this.machine.index
      await this.#file.save()
      await this.write({ ...ownership, stopped: this.#publishedStopped, isHandingOver: undefined }, state.handoverIndex)
      if (this.machine.saved.epoch === epoch) throw new Error('the state of the standby has changed')
    } finally {
      this.#isHandingOver = false
    }
  }

  /** A deployment would take the stopped containers for the user's wish. */
  async #announceHandover(): Promise<void> {
    const { machine } = this
    do {
      if (!machine.current || !this.isInCharge) throw new Error('a deployment has begun')
      await this.write({ ...machine.current, isHandingOver: true }, machine.index)
    } while (!machine.current?.isHandingOver)
  }

  get #peer(): Peer | undefined {
    return this.plan.peers.find(({ name }) => name === this.machine.peer)
  }

  /** Only the containers of a group stay stopped after a takeover. */
  get #publishedStopped(): string[] | undefined {
    return this.plan.unit && this.#state.stopped
  }

  get #isSpare(): boolean {
    const { current, isOwner } = this.machine
    return !isOwner && current !== undefined && current.standby !== this.#context.host
  }

  /** The owner arms, disarms and replaces its standby as hosts fail, return or join. */
  #watchHosts(): void {
    const { hosts, withAgent } = this.#services
    if (this.plan.isExclusive && this.isInCharge && hosts.isOutdated)
      this.#steps.attempt('list the hosts', intervals.retry, () => withAgent((client) => hosts.read(client)))
  }

  /** A former owner compares its old data in any role, and publishes the writes that its handover has lost. */
  #watchOldData(): void {
    const { host } = this.#context
    const { machine } = this
    const isSteady = (): boolean => machine.isInForce && !machine.current?.isStarting && !machine.current?.isHandingOver
    const latest = machine.current?.takeovers.find(({ from }) => from === host)
    if (!this.rounds || latest === undefined || !isSteady()) return
    this.#steps.attempt('check the old data', intervals.retry, async () => {
      const findings = await this.#services.callWorker('checkOldData', this.plan.project, handoverIndexOf(host, latest))
      const changed = machine.current && withLostWrites(machine.current, host, findings)
      if (changed && isSteady()) await this.write(changed, machine.index)
    })
  }

  /** Publishes which containers are stopped, and the state of the mirror. Any write also settles a handover whose own write is in doubt. */
  #ownWrite(): KeyWrite | undefined {
    const { current, index } = this.machine
    const { handoverIndex } = this.#state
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

  /** Starts and stops the rounds, as the owner and as the standby. */
  #followMirror(mayStandBy: boolean, now: Millis): void {
    const { current, isOwner } = this.machine
    this.#mirrored = mayStandBy && current?.standby === this.#context.host ? current : undefined
    this.#standby?.allowRounds(this.#mirrored?.epoch)
    this.rounds?.follow(this.#roundTarget(now))
    if (!isOwner) this.#mayHaveMirror = true
    else if (this.rounds && this.isInCharge && this.#mayHaveMirror)
      this.#steps.attempt('remove the mirror', intervals.retry, async () => {
        await this.#services.callWorker('removeMirror', this.plan.project)
        this.#mayHaveMirror = false
      })
  }

  /** Containers that the plan does not describe may be of another version. */
  #roundTarget(now: Millis): RoundTarget | undefined {
    const { machine, peerState } = this
    const peer = this.#peer
    const isReady = machine.isPeerResponding(now) && peerState.acceptsRounds === true
    if (!peer || !isReady || !this.isInCharge || this.ownObstacle !== '') return undefined
    return { epoch: machine.saved.epoch, swaps: this.#state.swaps, standby: { name: peer.name, address: peer.address } }
  }

  get #preparationInterval(): Millis {
    return this.#standby?.awaitsRound(this.machine.saved.epoch) ? intervals.firstRound : standbyInterval
  }

  #backUpIfDue(now: Millis): void {
    const { machine } = this
    if (machine.current?.isArmed && machine.isInForce) this.#backupDueAt = Infinity
    if (now >= this.#backupDueAt && this.isInCharge && machine.isPeerResponding(now) && !this.#isHandingOver)
      this.#steps.attempt(
        'back up',
        this.#steps.failures.has('back up') ? intervals.backup : 0,
        async () => void (await this.backUp()),
      )
  }

  get #isBusy(): boolean {
    return ['start', 'retire', 'prepare', 'dismiss'].some((purpose) => this.#steps.isRunning(purpose))
  }

  #facts(): Facts {
    const { host, now, clock } = this.#context
    const { machine } = this
    const { peers, isExclusive } = this.plan
    const { hosts } = this.#services
    const failed = (purpose: string, text: string): string =>
      this.#steps.failures.has(purpose)
        ? `${host} cannot ${text}: ${this.#steps.failures.get(purpose)}`.slice(0, 400)
        : ''
    const remaining = machine.promisedUntil - clock()
    if (remaining <= 0 && !machine.saved.isActive) this.#state.writesEnd ??= now() + remaining
    const stall =
      this.#steps.durationOf('prepare') > preparationTimeout ? `${host} is waiting for a disk or for Docker` : ''
    const { swaps, writesEnd = now() + remaining } = this.#state
    const asStandby = (): string =>
      stall ||
      (isHandedOverAtShutdown(this.plan) && this.#services.isShuttingDown() ? `${host} is shutting down` : '') ||
      failed('save the role', 'write to its disk') ||
      failed('prepare', 'prepare the service') ||
      (this.#hasPlaceholder ? '' : `${host} is still preparing`) ||
      (this.#standby?.obstacle(machine.saved.epoch, swaps, writesEnd) ?? '')
    return {
      container: this.#containers.status,
      fencedAt: this.#fence.latest,
      obstacle:
        failed('check the kernel', 'fence the service') ||
        failed('set the fence', 'set the fence') ||
        (machine.isOwner ? this.ownObstacle || (this.rounds?.obstacle ?? '') : asStandby()),
      failure: stall || failed('start', 'start the service'),
      hasPeerFailed: hosts.stateOf(machine.peer) === 'down',
      spare:
        hosts.rebootingHost === machine.peer
          ? undefined
          : peers.find(({ name }) => name !== machine.peer && hosts.stateOf(name) === 'running')?.name,
      // Without a fence, an armed standby costs the owner nothing.
      hasFewHosts: isExclusive && hosts.areFew,
    }
  }

  /** Copies the machine's role into the state to save, and reports a change that affects the backups. */
  #noteRole(): void {
    const { epoch, isActive, longPromise, hasLongPromise, peer } = this.machine.saved
    Object.assign(this.#state, { epoch, isActive, longPromise, hasLongPromise, peer })
    const { backups, plan } = this
    const role = JSON.stringify(backups)
    if (role === this.#backupRole) return
    this.#backupRole = role
    this.#services.onRoleChange()
    // The first backup of new data keeps its schedule, because a database needs time to create its files.
    if (plan.unit && (backups.length > 0 || plan.data?.outdatedCounter))
      this.#backupDueAt = this.#context.clock() + backupDelay
  }

  #sendHeartbeat(now: Millis): void {
    const peer = this.#peer
    const { host } = this.#context
    // A new owner cannot start until a reply confirms that the former owner is fenced.
    const isHurried = this.machine.isStopping || !this.machine.saved.isActive || this.checkRequest !== undefined
    const interval = isHurried ? timing.heartbeat / 4 : timing.heartbeat
    const heartbeat = now - this.#heartbeatAt >= interval && this.machine.heartbeat(now, this.#facts())
    if (!peer || !heartbeat) return
    this.#heartbeatAt = now
    this.#services.link.send(
      peer.address,
      signed(this.plan.secret, { sender: this.#sender, host, heartbeat, check: this.checkRequest }),
    )
  }

  /** Without a container of this host, the addresses may belong to a container that the plugin has moved here. */
  #followFence({ openUntil }: Decision, now: Millis): void {
    const { plan, machine } = this
    // A new owner opens its fence only when its role is on the disk. Any other renewal needs no disk.
    const allowed = this.#file.isSavedAsActive ? openUntil : 0
    const until = machine.isOwner || this.#containers.status !== 'missing' ? allowed : Infinity
    if (until === undefined) return
    const isOpen = !plan.isExclusive || until === Infinity || (until > now && this.#fence.isOpenAt(now))
    if (machine.isOwner && isOpen && !machine.isStopping && !machine.current?.isStarting && !this.#isHandingOver)
      this.#steps.attempt('resume', this.#steps.failures.has('resume') ? intervals.retry : intervals.inspect, () =>
        this.#resume(),
      )
    this.#fence.keepOpen(until, this.#containers.macs)
  }

  /** The fence of a standby or of an unarmed owner never expires, so setting that fence does not reveal an old kernel. */
  async #checkKernel(): Promise<void> {
    await this.#context.fences.check()
    this.#canFence = true
  }

  /** Starts the containers after a reboot, or after a handover that has failed. */
  async #resume(): Promise<void> {
    const containers = this.#containers
    const { machine } = this
    const { handoverIndex } = this.#state
    await containers.grantPermits()
    const isDecided = machine.current !== undefined && machine.index !== handoverIndex
    const isCertain = this.isInCharge || (handoverIndex === 0 && machine.current === undefined)
    const resumes = containers.isResuming && isCertain && (isDecided || handoverIndex === 0)
    if (handoverIndex && !isDecided) return
    const usualScope = machine.current === undefined || this.isInCharge ? 'failed' : 'waiting'
    const isDone = await containers.start(resumes ? (handoverIndex === undefined ? 'forgotten' : 'all') : usualScope)
    // During a deployment, the plugin decides what runs.
    if (!isDone || !(resumes || isDecided)) return
    containers.isResuming = false
    delete this.#state.handoverIndex
  }

  async #prepare(): Promise<void> {
    const { plan } = this
    const { containers } = plan
    const { callWorker } = this.#services
    const missing = await missingPlaceholders(this.#context, plan)
    if (missing.length > 0) await this.#checks.requireImages()
    if (missing.length > 0) await callWorker('copyPlaceholderProgram')
    if (missing.length === containers.length) await removePlaceholders(this.#context, plan)
    for (const position of missing) {
      // The plugin suspends the failover before it removes the placeholders, but the watch may not have reported that yet.
      await this.read()
      if (this.machine.current?.isSuspended) return
      await startPlaceholder(this.#context, plan, position)
      // If a later call fails, the placeholder must still be dismissed.
      this.#hasPlaceholder = undefined
    }
    if (this.#isSpare) this.#standby?.forget()
    else await this.#standby?.update(this.#mirrored, this.#state.swaps)
    await this.#shares.requireAvailable()
    await this.#checks.requireStartable(this.machine.current?.stopped)
    this.#hasPlaceholder = true
    this.#steps.failures.delete('start')
  }

  async #dismiss(): Promise<void> {
    await removePlaceholders(this.#context, this.plan)
    this.#hasPlaceholder = false
  }
}
