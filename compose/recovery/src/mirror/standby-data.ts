/** What a standby could start its units from: the mirrors, and the backups that it has received. Runs in the worker. */
import type { Duplex } from 'node:stream'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { outdatesMirror } from 'registry/ownership'
import { unpackedFolder } from 'rollcall-core/migrations/failover-unpacked'
import { messageOf } from 'rollcall-core/model/errors'
import { NoRoomForRestore } from '../data/restored-data.ts'
import type { RecoveryContext } from '../host/context.ts'
import { type MirrorMoment, mirrorsFolder } from '../host/mirror-records.ts'
import { removeUnpacked } from './first-copies.ts'
import { Mirror } from './mirror.ts'
import { type ExpectedRounds, serveRounds } from './mirror-session.ts'
import { takeMirror } from './mirror-takeover.ts'
import { OldDataProof } from './old-data-proof.ts'
import { authenticating } from './round-protocol.ts'
import { setOtherDataAside } from './set-aside.ts'
import type { StandbyBackup, StandbyBackups } from './standby-backups.ts'
import { type PlanWithData, pathWithoutDisk } from './unit-parts.ts'

/** The owner whose rounds a standby accepts. */
export interface MirrorSource {
  owner: string
  epoch: number
  /** How often the owner has changed under the plan. */
  swaps: number
  /** If this host has handed the unit over without a loss, the index of that takeover; otherwise 0. */
  handoverIndex: number
}

export interface StandbyState {
  backup?: StandbyBackup | undefined
  /** Why no backup counts. */
  backupFailure?: string | undefined
  moment?: MirrorMoment | undefined
  acceptsRounds: boolean
  /** Whether the rounds wait for the comparison of this host's old data. */
  isComparing?: boolean
}

export interface TakeoverRequest {
  epoch: number
  /** After a handover, what the last copy must be. */
  lastCopy?: { round: string } | { outdatedCounter: number } | undefined
  /** Older data would lose too much. 0 for a takeover that a user has commanded. */
  notBefore: Millis
  unchanged?: UnchangedData | undefined
}

/** An owner with tracking leaves out rounds while nothing changes, so a round can be more current than its time. */
export interface UnchangedData {
  round: string
  /** How long after the round's moment the owner's data was still the same. */
  duration: Millis
}

interface Gate extends ExpectedRounds {
  /** On the monotonic clock. */
  openedAt: Millis
  connection?: AbortController | undefined
}

/** The last result of a listing of the backups. */
interface BackupListing {
  plan: string
  result: Pick<StandbyState, 'backup' | 'backupFailure'>
  pending?: Promise<void> | undefined
}

interface MirrorChoice {
  moment: MirrorMoment
  /** Whether the takeover uses the mirror only after a newer backup has failed. */
  isFallback: boolean
}

/** A takeover waits for a call of `standBy`, and does not need restic for a mirror. */
const listingTimeout: Millis = 1000
/** If the new owner's first backup takes longer, the old data stays, and all data travels. */
const firstBackupTimeout: Millis = 1_800_000

export class StandbyData {
  readonly #context: RecoveryContext
  readonly #backups: StandbyBackups
  readonly #mirrors = new Map<string, Mirror>()
  readonly #proofs = new Map<string, OldDataProof>()
  /** By project. */
  readonly #gates = new Map<string, Gate>()
  /** By project. */
  readonly #listings = new Map<string, BackupListing>()
  #listening: Promise<void> | undefined

  constructor(context: RecoveryContext, backups: StandbyBackups) {
    this.#context = context
    this.#backups = backups
  }

  /** Call every few seconds. @param source undefined unless this host accepts rounds */
  async standBy(plan: PlanWithData, source: MirrorSource | undefined): Promise<StandbyState> {
    const path = pathWithoutDisk(this.#context, plan)
    if (path !== undefined) {
      this.refuseRounds(plan.project)
      return {
        backup: undefined,
        backupFailure: `the disk of ${path} is not mounted. Mount the disk`,
        acceptsRounds: false,
      }
    }
    const gate = source && this.#open(plan, source)
    const { backup, backupFailure } = await this.#newestBackup(plan)
    if (!source || !gate) return { backup, backupFailure, acceptsRounds: false }
    await this.#listen()
    const mirror = this.#mirrorOf(plan.project)
    if (mirror.hasFailed && !gate.connection) this.#settleLater(mirror)
    const oldData = this.proofOf(plan.project).follow(source.handoverIndex)
    const isComparing = oldData === 'comparing'
    gate.mayReuseData = oldData === 'proven' && backup?.epoch === source.swaps
    const awaitsBackup =
      oldData === 'proven' && !gate.mayReuseData && this.#context.clock() - gate.openedAt < firstBackupTimeout
    return { backup, backupFailure, moment: mirror.moment, acceptsRounds: !isComparing && !awaitsBackup, isComparing }
  }

  proofOf(project: string): OldDataProof {
    return this.#proofs.getOrInsertComputed(project, () => new OldDataProof(this.#context, project))
  }

  /** For a handover by backups. An incomplete mirror would give way, so the standby then cannot tell. @throws NoRoomForRestore */
  async requireRoomForBackup(plan: PlanWithData): Promise<void> {
    const mirror = this.#mirrorOf(plan.project)
    const hasCopies = Object.keys(mirror.records.mirror.copies).length > 0
    if (!hasCopies || !(await this.#isExpendable(mirror, plan))) await this.#backups.requireRoom(plan)
  }

  /** No round of the project is confirmed after this call, until the next `standBy`. */
  refuseRounds(project: string): void {
    this.#gates.get(project)?.connection?.abort()
    if (this.#gates.delete(project)) this.#settleLater(this.#mirrorOf(project))
  }

  /**
   * Puts the mirror or the newest backup into the containers' mounts. Never deletes a complete mirror. Can be repeated after an interruption.
   * @returns the last time at which the owner is known to have had that data
   */
  async take(plan: PlanWithData, request: TakeoverRequest): Promise<Millis> {
    const { epoch, lastCopy, notBefore, unchanged } = request
    const outdatedCounter = lastCopy && 'outdatedCounter' in lastCopy ? lastCopy.outdatedCounter : -1
    const restore = (): Promise<Millis> => this.#backups.restore(plan, outdatedCounter, notBefore)
    if (!plan.hasMirror) return restore()
    const mirror = this.#mirrorOf(plan.project)
    this.refuseRounds(plan.project)
    this.proofOf(plan.project).pause()
    return mirror.inTurn(async () => {
      mirror.stopReading()
      const takeMoment = async ({ id, at }: MirrorMoment): Promise<Millis> => {
        await takeMirror(this.#context, mirror, plan, epoch)
        return unchanged?.round === id ? at + unchanged.duration : at
      }
      const choice = await this.#chooseMirror(mirror, plan, request)
      if (choice && !choice.isFallback) return takeMoment(choice.moment)
      if (lastCopy && 'round' in lastCopy) throw new Error('the mirror lacks the last round')
      await mirror.discardUnconfirmed()
      await removeUnpacked(this.#context, plan.project)
      let backupAt: Millis
      try {
        backupAt = await restore()
      } catch (error) {
        if (choice) {
          this.#context.log(
            'warn',
            `project ${plan.project} starts from its mirror, because the newer backup has failed: ${messageOf(error)}`,
          )
          return takeMoment(choice.moment)
        }
        if (!(error instanceof NoRoomForRestore && (await this.#isExpendable(mirror, plan)))) throw error
        await mirror.removeCopies()
        backupAt = await restore()
      }
      await setOtherDataAside(this.#context, mirror, plan).catch((error) =>
        this.#context.log('warn', `cannot keep the mirror of project ${plan.project}: ${messageOf(error)}`),
      )
      return backupAt
    })
  }

  /** For a host that runs the unit, or no longer has its plan. */
  async remove(project: string): Promise<void> {
    const mirror = this.#mirrorOf(project)
    this.refuseRounds(project)
    this.#listings.delete(project)
    await mirror.inTurn(() => mirror.removeCopies().then(() => removeUnpacked(this.#context, project)))
  }

  /** Resolves when no mirror is being changed, and no old data is being compared. */
  async settled(): Promise<void> {
    for (const proof of this.#proofs.values()) await proof.settled()
    for (const mirror of this.#mirrors.values()) await mirror.inTurn(async () => {})
  }

  /** While restic does not respond, a standby that may have a mirror keeps the last result. */
  async #newestBackup(plan: PlanWithData): Promise<BackupListing['result']> {
    const known = this.#listings.get(plan.project)
    const listing: BackupListing = known?.plan === plan.id ? known : { plan: plan.id, result: {} }
    const isOverdue = listing.pending !== undefined
    this.#listings.set(plan.project, listing)
    listing.pending ??= this.#backups
      .newest(plan)
      .then(
        (backup) => ({ backup }),
        (error) => ({ backupFailure: messageOf(error) }),
      )
      .then((result) => {
        listing.result = result
        listing.pending = undefined
      })
    if (!plan.hasMirror) await listing.pending
    else if (!isOverdue) await Promise.race([listing.pending, pause(listingTimeout, undefined, { ref: false })])
    return listing.result
  }

  /** Undefined if the takeover must not use the mirror. */
  async #chooseMirror(
    mirror: Mirror,
    plan: PlanWithData,
    { epoch, lastCopy, notBefore }: TakeoverRequest,
  ): Promise<MirrorChoice | undefined> {
    const { takeover, moment: begun } = mirror.records.mirror
    if (takeover) return begun && takeover.epoch === epoch ? { moment: begun, isFallback: false } : undefined
    await mirror.settle().catch((error) => this.#context.log('warn', messageOf(error)))
    const { moment } = mirror
    if (moment === undefined || moment.at < notBefore) return undefined
    const first = { moment, isFallback: false }
    if (lastCopy) return 'round' in lastCopy && lastCopy.round === moment.id ? first : undefined
    const isOfPlan = moment.plan === plan.id
    // Only a user's command may start the containers on the data of another plan.
    if (!isOfPlan && notBefore > 0) return undefined
    const swaps = Math.min(...plan.data.jobs.map((job) => (moment.backupEpochs[job.service] ?? -Infinity) - job.epoch))
    if (swaps < 0) return undefined
    const isOfFormerOwner = isOfPlan && moment.epoch === epoch - 1
    if (isOfFormerOwner && !this.#mayHaveNewerBackup(plan, moment)) return first
    const backup = await this.#backups.newest(plan).catch(() => undefined)
    if (backup === undefined || backup.epoch < swaps) return first
    if (backup.epoch > swaps) return undefined
    // A round of another plan may be from before a migration, so the owner's clock must not make a later backup look older.
    if (!isOfPlan) return moment.at >= backup.localTime ? first : undefined
    return { moment, isFallback: outdatesMirror(backup.at, moment.at) }
  }

  /** The backups may be on another disk, which a recent mirror does not need. */
  #mayHaveNewerBackup(plan: PlanWithData, { at }: MirrorMoment): boolean {
    return outdatesMirror(this.#context.now(), at) && outdatesMirror(this.#backups.lastArrival(plan), at)
  }

  /** Whether the mirror may make room for a backup. Even an incomplete mirror may be the last copy of a directory that was replaced. */
  async #isExpendable(mirror: Mirror, plan: PlanWithData): Promise<boolean> {
    const { moment, takeover, copies } = mirror.records.mirror
    if (moment && !takeover) return false
    const ids = ['', ...(await this.#backups.dataIds(plan))]
    return Object.values(copies).every(({ origin }) => ids.includes(origin))
  }

  #open(plan: PlanWithData, { owner, epoch }: MirrorSource): Gate {
    const { project, id, secret } = plan
    const sender = { project, plan: id, epoch, owner }
    const present = this.#gates.get(project)
    if (present && JSON.stringify(present.sender) === JSON.stringify(sender)) return present
    const gate = { plan, secret, sender, mayReuseData: false, openedAt: this.#context.clock() }
    present?.connection?.abort()
    this.#gates.set(project, gate)
    // An earlier process may have left a journal.
    this.#settleLater(this.#mirrorOf(project))
    return gate
  }

  #listen(): Promise<void> {
    const serve = (socket: Duplex, gate: Gate): void => {
      const connection = new AbortController()
      gate.connection?.abort()
      gate.connection = connection
      void serveRounds(this.#context, this.#mirrorOf(gate.plan.project), gate, socket, connection.signal).then(() => {
        if (gate.connection === connection) gate.connection = undefined
      })
    }
    this.#listening ??= this.#context.mirrorNetwork
      .listen(authenticating(() => [...this.#gates.values()], serve))
      .catch((error) => {
        this.#listening = undefined
        throw error
      })
    return this.#listening
  }

  /** Call only while no round is under way. The next round reports a failure. */
  #settleLater(mirror: Mirror): void {
    mirror.inTurn(() => mirror.settle()).catch(() => {})
  }

  #mirrorOf(project: string): Mirror {
    return this.#mirrors.getOrInsertComputed(project, () => new Mirror(this.#context, project))
  }
}

/** For a host without a recovery process. */
export async function removeAllMirrors(context: RecoveryContext): Promise<void> {
  for (const project of context.files.namesIn(mirrorsFolder)) await new Mirror(context, project).removeCopies()
  for (const project of context.files.namesIn(unpackedFolder)) await removeUnpacked(context, project)
}
