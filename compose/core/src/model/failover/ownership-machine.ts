/**
 * Decides what one of the hosts of a unit does (docs/reference/failover.md). Pure: the caller sends the heartbeats, writes the key with
 * check-and-set, and runs the container. All times are from a monotonic clock.
 *
 * Two rules keep the copies of an exclusive service apart. The owner's fence is open only under a promise of the standby, or while the owner
 * knows that the standby is not armed. A new owner opens its fence only when its own promises have expired. The owner replaces its
 * standby only while that host is not armed, and then relies on no promise of that host.
 */
import type { Index, Millis } from 'registry/model'
import { fewHostsReason, type Ownership, stoppedReason, withSwappedHosts } from 'registry/ownership'

export const timing = {
  heartbeat: 1000,
  /** After this time without a reply, the owner disarms the standby. */
  disarm: 4000,
  /** How long after a heartbeat the standby promises not to take over. */
  promise: { plain: 4000, exclusive: 15_000 },
  /** The same, for a recovery process that is stopping. */
  longPromise: { plain: 60_000, exclusive: 300_000 },
  /** The fence closes this much earlier than the promise ends. */
  margin: 3000,
  /** A reboot loses no data, and a takeover does. */
  waitWithData: 180_000,
  /** After this time without a reply, a spare host becomes the standby. */
  replaceStandby: 30_000,
  /** When no voter could be spared for this time, the owner disarms the standby. Most reboots are shorter. */
  fewHosts: 60_000,
  /** After an outage of the quorum, the owner gets this time to be heard again. */
  afterOutage: 8000,
  /** A longer gap between two reads counts as an outage of the quorum, and a shorter gap as an election. */
  outage: 6000,
  /** A longer gap between two decisions means that this process did not run. */
  stall: 2000,
}

export const missingReason = 'Its container was removed or replaced directly'

interface Pairing {
  plan: string
  host: string
  /** '' without a standby. */
  peer: string
  isExclusive: boolean
  /** The least time between the owner's last heartbeat and a takeover. */
  takeoverAfter: Millis
}

/** The caller saves this state before it sends a reply or acts on a decision. Field names are stored; never rename them. */
export interface SavedRole {
  /** The highest epoch that this host has seen. */
  epoch: number
  /** Whether this host is the owner in that epoch, and its own promises have expired. */
  isActive: boolean
  /** Counts the long promises that this host has made. */
  longPromise: number
  /** Whether the last of those may still hold. */
  hasLongPromise: boolean
  /** Replaces the peer of the plan. */
  peer?: string | undefined
}

export interface Heartbeat {
  plan: string
  epoch: number
  sentAt: Millis
  isStopping: boolean
  /** The long promise on which the owner's fence no longer relies. */
  releases: number
}

export interface Reply {
  epoch: number
  /** Those of the heartbeat. */
  sentAt: Millis
  isStopping: boolean
  isPromise: boolean
  longPromise: number
  /** Whether the sender has seen the heartbeat's epoch, and has no container that can use the network. */
  isFenced: boolean
  hasContainer: boolean
  /** Why the sender could not take over. */
  obstacle: string
}

export interface Facts {
  container: 'running' | 'stopped' | 'missing'
  /** When the fence in the kernel closes at the latest. Infinity if that is not known. */
  fencedAt: Millis
  /** Why this host cannot fence the service, or could not take over. */
  obstacle: string
  /** Why the new owner's last attempt to start the service has failed. */
  failure: string
  /** Whether the cluster counts the other host as failed. */
  hasPeerFailed: boolean
  /** A running host that has the plan, other than the peer. */
  spare?: string | undefined
  /** Whether the loss of a further host would end the quorum. An armed standby could then only close the fence. */
  hasFewHosts?: boolean
}

export interface Decision {
  /** Until when the container may use the network. Undefined leaves the fence as it is. */
  openUntil: Millis | undefined
  /** `start` ends with a write of `isStarting: false` by the caller. `retire` removes the container. */
  action: 'none' | 'start' | 'retire'
  keepsPlaceholder: boolean
  /** Whether the caller should read the key and the other host's status now. */
  wantsRead: boolean
  write?: { ownership: Ownership; index: Index } | undefined
}

export class OwnershipMachine {
  readonly saved: SavedRole
  /** Set by the caller. The owner then asks for a long promise, and changes the key no more. */
  isStopping = false
  readonly #pairing: Pairing
  readonly #promise: Millis
  readonly #longPromise: Millis
  /** Undefined until the first read, and if the key is missing. */
  #ownership: Ownership | undefined
  #index: Index | undefined
  #readAt: Millis
  #changeSeenAt: Millis = -Infinity
  #decidedAt: Millis
  /** A write that arms the standby at this index or earlier may still take effect. */
  #armedAtIndex: Index = Infinity
  #heardAt: Millis
  #promisedUntil: Millis
  #claimsNotBefore: Millis = 0
  #stallEndedAt: Millis = -Infinity
  #leaseUntil: Millis = 0
  #repliedAt: Millis
  #reply: Reply | undefined
  #hasDecidedFence = false
  #fewHostsSince: Millis | undefined

  constructor(pairing: Pairing, saved: SavedRole, now: Millis) {
    const kind = pairing.isExclusive ? 'exclusive' : 'plain'
    this.#pairing = pairing
    this.saved = { ...saved }
    this.#promise = timing.promise[kind]
    this.#longPromise = timing.longPromise[kind]
    this.#readAt = this.#decidedAt = this.#heardAt = this.#repliedAt = now
    // The previous process may have made a promise a moment ago.
    this.#promisedUntil = now + (saved.hasLongPromise ? this.#longPromise : this.#promise)
  }

  /** The ownership, unless it is older than what this host has seen, as after the restore of a snapshot. */
  get current(): Ownership | undefined {
    return this.#ownership && this.#ownership.epoch >= this.saved.epoch ? this.#ownership : undefined
  }

  get index(): Index {
    return this.#index ?? 0
  }

  get isOwner(): boolean {
    return this.current ? this.current.owner === this.#pairing.host : this.saved.isActive
  }

  /** For the owner, the standby or ''. For the other hosts, the owner. */
  get peer(): string {
    return this.saved.peer ?? this.#pairing.peer
  }

  /** Why the standby could not take over. Undefined until the standby has replied. */
  get peerObstacle(): string | undefined {
    return this.#reply?.obstacle
  }

  isPeerResponding(now: Millis): boolean {
    return this.#reply !== undefined && now - this.#repliedAt < timing.disarm
  }

  /** Until when the other host may have used the network. */
  get promisedUntil(): Millis {
    return this.#promisedUntil
  }

  get hasLongLease(): boolean {
    return this.#reply?.isStopping === true && this.#reply.isPromise
  }

  /** Call with the result of each consistent read. @param index of the key's last write, or of its removal */
  observe(ownership: Ownership | undefined, index: Index, requestedAt: Millis, now: Millis): void {
    // Responses can overtake each other, but the restore of a snapshot also lowers the index.
    if (index < this.index && requestedAt <= this.#changeSeenAt) return
    if (index !== this.#index) this.#changeSeenAt = now
    // The quorum has returned. The owner may have been cut off for the same reason.
    if (now - Math.max(this.#readAt, this.#heardAt + timing.stall) > timing.outage)
      this.#claimsNotBefore = now + timing.afterOutage
    // After a start or the restore of a snapshot, an earlier write that arms the standby may be under way.
    if (index < (this.#index ?? Infinity) || ownership?.isArmed) this.#armedAtIndex = index
    this.#ownership = ownership
    this.#index = index
    this.#readAt = now
    this.#followPeer(now)
    if (ownership === undefined || ownership.epoch <= this.saved.epoch) return
    // The plugin's new plan leaves the service where it runs.
    const isActive = ownership.owner === this.#pairing.host && !ownership.isStarting && this.saved.isActive
    this.#enterEpoch(ownership.epoch, isActive, now)
  }

  /** Undefined unless this host is the owner. */
  heartbeat(now: Millis, { fencedAt }: Facts): Heartbeat | undefined {
    const { plan, isExclusive } = this.#pairing
    if (!this.isOwner || this.peer === '') return undefined
    const isFenceShort = !isExclusive || fencedAt <= now + this.#promise - timing.margin || this.#isKnownUnarmed
    const releases = isFenceShort && !this.isStopping ? (this.#reply?.longPromise ?? 0) : 0
    return { plan, epoch: this.saved.epoch, sentAt: now, isStopping: this.isStopping, releases }
  }

  answer({ plan, epoch, sentAt, isStopping, releases }: Heartbeat, now: Millis, facts: Facts): Reply {
    const { saved } = this
    const isPromise = plan === this.#pairing.plan && epoch >= saved.epoch && !this.isOwner
    if (isPromise) {
      if (isStopping) Object.assign(saved, { longPromise: saved.longPromise + 1, hasLongPromise: true })
      else if (releases === saved.longPromise) saved.hasLongPromise = false
      this.#heardAt = now
      this.#promisedUntil = now + (saved.hasLongPromise ? this.#longPromise : this.#promise)
    }
    const hasContainer = facts.container !== 'missing'
    const isFenced = epoch === saved.epoch && !this.isOwner && (!hasContainer || facts.fencedAt <= now)
    const obstacle = hasContainer ? `${this.#pairing.host} is still removing its old container` : facts.obstacle
    const { longPromise } = saved
    return { epoch: saved.epoch, sentAt, isStopping, isPromise, longPromise, isFenced, hasContainer, obstacle }
  }

  /** The caller passes only replies to the heartbeats of this machine, with the epoch of that heartbeat. */
  receive(reply: Reply, epoch: number, now: Millis, sender: string): void {
    if (sender !== this.peer) return
    if (epoch !== this.saved.epoch || !reply.isPromise || reply.sentAt < (this.#reply?.sentAt ?? 0)) return
    this.#reply = reply
    this.#repliedAt = now
    this.#leaseUntil = reply.sentAt + (reply.isStopping ? this.#longPromise : this.#promise) - timing.margin
    if (reply.isFenced) this.#promisedUntil = Math.min(this.#promisedUntil, now)
  }

  decide(now: Millis, facts: Facts): Decision {
    // Heartbeats may be waiting.
    if (now - this.#decidedAt > timing.stall) {
      this.#claimsNotBefore = Math.max(this.#claimsNotBefore, now + timing.stall)
      this.#stallEndedAt = now
    }
    this.#decidedAt = now
    this.#fewHostsSince = facts.hasFewHosts ? (this.#fewHostsSince ?? now) : undefined
    const decision = this.isOwner ? this.#decideAsOwner(now, facts) : this.#decideAsStandby(now, facts)
    const { ownership, ...rest } = decision
    return { ...rest, write: ownership && !this.isStopping ? { ownership, index: this.index } : undefined }
  }

  /** Whether the key belongs to this plan, and lets the hosts act. */
  get isInForce(): boolean {
    return this.current?.plan === this.#pairing.plan && !this.current.isSuspended
  }

  get #isKnownUnarmed(): boolean {
    if (this.#index === undefined) return false
    return this.#ownership === undefined || (this.current?.isArmed === false && this.#index > this.#armedAtIndex)
  }

  #followPeer(now: Millis): void {
    const { current } = this
    const peer = this.isOwner ? current?.standby : current?.owner
    if (current?.plan !== this.#pairing.plan || peer === this.peer) return
    this.saved.peer = peer
    this.#repliedAt = now
    this.#leaseUntil = 0
    this.#reply = undefined
  }

  #enterEpoch(epoch: number, isActive: boolean, now: Millis): void {
    Object.assign(this.saved, { epoch, isActive })
    this.#heardAt = this.#repliedAt = now
    if (isActive) return
    this.#leaseUntil = 0
    this.#reply = undefined
  }

  #decideAsOwner(now: Millis, facts: Facts): Step {
    const { saved, current, peer } = this
    const { host, plan, isExclusive } = this.#pairing
    // A new owner becomes active when the previous owner can no longer rely on a promise.
    if (!isExclusive || now >= this.#promisedUntil) Object.assign(saved, { isActive: true, hasLongPromise: false })
    const isSilent = now - this.#repliedAt >= timing.disarm
    const step: Step = {
      openUntil: 0,
      action: 'none',
      keepsPlaceholder: false,
      wantsRead: isSilent && !this.#isKnownUnarmed,
    }
    if (!saved.isActive) return step
    if (current === undefined && this.#ownership !== undefined) {
      // A restored snapshot has an older epoch. Write this host's role again.
      const repair = { plan, owner: host, standby: peer, epoch: saved.epoch, isArmed: false, isStarting: false }
      step.ownership = { ...this.#ownership, ...repair }
    } else if (current?.isStarting) {
      const canReturn = !isSilent && this.#reply?.hasContainer && facts.container === 'missing'
      // A deployment has taken charge.
      if (!this.isInForce) step.action = 'none'
      // The start has failed, and the previous owner still has its containers: return the unit.
      else if (facts.failure !== '' && canReturn)
        step.ownership = { ...withSwappedHosts(current), isReturn: true, reason: facts.failure }
      // Publish a new failure once, and then try the start again.
      else if (facts.failure !== '' && facts.failure !== current.reason)
        step.ownership = { ...current, reason: facts.failure }
      // Without a lease, only a write proves that no earlier write can still arm the standby.
      else if (!this.#isKnownUnarmed && isSilent) step.ownership = current
      else step.action = 'start'
    } else if (current !== undefined) step.ownership = this.#arming(current, now, facts)
    const isOpen = this.#isKnownUnarmed || this.#leaseUntil > now
    // A restarted process leaves its predecessor's fence alone until it has a lease or knows the key.
    step.openUntil = this.#isKnownUnarmed ? Infinity : isOpen || this.#hasDecidedFence ? this.#leaseUntil : undefined
    this.#hasDecidedFence ||= isOpen
    if (isExclusive && !isOpen) step.action = 'none'
    return step
  }

  /** The write that arms, disarms or replaces the standby, if one is due. */
  #arming(current: Ownership, now: Millis, facts: Facts): Ownership | undefined {
    const { container, obstacle, fencedAt, spare } = facts
    const { peer } = this
    const { isExclusive } = this.#pairing
    const isSilent = now - this.#repliedAt >= timing.disarm
    const ownReason = { running: '', stopped: stoppedReason, missing: missingReason }[container]
    const standbyReason = this.#lacksHosts(current, now)
      ? this.#reply?.obstacle || fewHostsReason
      : this.#reply?.obstacle
    const reason = ownReason || (isSilent ? `${peer} does not respond` : obstacle || standbyReason)
    // Without a plan in force, or without a standby, only disarm.
    if (!this.isInForce || peer === '')
      return current.isArmed || (!this.#isKnownUnarmed && isSilent) ? { ...current, isArmed: false } : undefined
    // Do not wait again for a host that has already failed, such as the previous owner after a takeover.
    const patience = facts.hasPeerFailed && this.#reply === undefined ? timing.disarm : timing.replaceStandby
    if (spare && this.#isKnownUnarmed && now - Math.max(this.#repliedAt, this.#stallEndedAt) >= patience)
      return { ...current, standby: spare, reason: `${spare} is still preparing` }
    // The standby has not replied yet.
    if (reason === undefined) return undefined
    // Disarm for an obstacle, and keep its text current.
    if (reason !== '')
      return this.#isKnownUnarmed && reason === current.reason ? undefined : { ...current, isArmed: false, reason }
    // Clear the obstacle that an armed standby has published.
    if (current.isArmed) return current.reason === '' ? undefined : { ...current, reason }
    // Arm only with a lease that leaves time to disarm before the fence closes.
    if (isExclusive && this.#leaseUntil < now + timing.disarm) return undefined
    // From here on, the fence expires.
    this.#armedAtIndex = this.index
    return !isExclusive || fencedAt <= this.#leaseUntil ? { ...current, isArmed: true, reason } : undefined
  }

  /** Disarming takes a quorum, so the owner must not wait for the loss that ends the quorum. */
  #lacksHosts({ isArmed }: Ownership, now: Millis): boolean {
    if (this.#fewHostsSince === undefined) return false
    return !isArmed || now - this.#fewHostsSince >= timing.fewHosts
  }

  #decideAsStandby(now: Millis, facts: Facts): Step {
    const { current } = this
    const { host, isExclusive, takeoverAfter } = this.#pairing
    const isStandby = this.isInForce && current?.standby === host
    const hasContainer = facts.container !== 'missing'
    const step: Step = {
      openUntil: 0,
      // Until its successor runs, the old container may get the service back.
      action: hasContainer && current?.isStarting === false ? 'retire' : 'none',
      keepsPlaceholder: this.isInForce && !hasContainer,
      wantsRead: isStandby && current.isArmed && now - this.#heardAt >= timing.stall,
    }
    this.#hasDecidedFence = true
    const claimsAt = Math.max(this.#promisedUntil, this.#claimsNotBefore, this.#heardAt + takeoverAfter)
    // Without a fence, a takeover from a host that still works would leave two copies running.
    const isLost = isExclusive || facts.hasPeerFailed
    // Only an armed standby claims the unit: after its promises have expired, and with a recent read of the key.
    if (!isStandby || !current.isArmed || now < claimsAt || now - this.#readAt > timing.stall || !isLost) return step
    if (facts.obstacle === '') step.ownership = withSwappedHosts(current)
    // The owner is unreachable, so the standby records what prevents the takeover.
    else if (facts.obstacle !== current.reason) step.ownership = { ...current, reason: facts.obstacle }
    return step
  }
}

type Step = Omit<Decision, 'write'> & { ownership?: Ownership | undefined }
