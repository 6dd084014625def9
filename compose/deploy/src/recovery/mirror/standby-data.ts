/** What a standby could start its units from: the mirrors, and the backups that it has received. Runs in the worker. */
import type { Duplex } from 'node:stream'
import type { Millis } from 'registry/model'
import { messageOf } from '../../model/errors.ts'
import type { StandbyBackup, StandbyBackups } from '../backups/standby-backups.ts'
import type { RecoveryContext } from '../context.ts'
import { NoRoomForRestore } from '../restored-data.ts'
import { removeUnpacked, unpackedFolder } from './first-copies.ts'
import { Mirror } from './mirror.ts'
import { type MirrorMoment, mirrorsFolder } from './mirror-records.ts'
import { type ExpectedRounds, serveRounds } from './mirror-session.ts'
import { takeMirror } from './mirror-takeover.ts'
import { authenticating } from './round-protocol.ts'
import { setOtherDataAside } from './set-aside.ts'
import type { PlanWithData } from './unit-parts.ts'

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
}

export interface TakeoverRequest {
  epoch: number
  /** After a handover, what the last copy must be. */
  lastCopy?: { round: string } | { outdatedCounter: number } | undefined
  /** Older data would lose too much. 0 for a takeover that a user has commanded. */
  notBefore: Millis
}

interface Gate extends ExpectedRounds {
  /** On the monotonic clock. */
  openedAt: Millis
  connection?: AbortController | undefined
}

/** If the new owner's first backup takes longer, the old data stays, and all data travels. */
const firstBackupTimeout: Millis = 1_800_000

export class StandbyData {
  readonly #context: RecoveryContext
  readonly #backups: StandbyBackups
  readonly #mirrors = new Map<string, Mirror>()
  /** By project. */
  readonly #gates = new Map<string, Gate>()
  #listening: Promise<void> | undefined

  constructor(context: RecoveryContext, backups: StandbyBackups) {
    this.#context = context
    this.#backups = backups
  }

  /** Call every few seconds. @param source undefined for a service with labels */
  async standBy(plan: PlanWithData, source: MirrorSource | undefined): Promise<StandbyState> {
    const gate = source && this.#open(plan, source)
    const [newest] = await Promise.allSettled([this.#backups.newest(plan)])
    const backup = newest.status === 'fulfilled' ? newest.value : undefined
    const backupFailure = newest.status === 'rejected' ? messageOf(newest.reason) : undefined
    if (!source || !gate) return { backup, backupFailure, acceptsRounds: false }
    await this.#listen()
    const mirror = this.#mirrorOf(plan.project)
    if (mirror.hasFailed && !gate.connection) this.#settleLater(mirror)
    const { handover } = mirror.records
    const hasOldData =
      handover !== undefined && source.handoverIndex > handover.index && Object.keys(handover.oldCopies).length > 0
    gate.mayReuseData = hasOldData && backup?.epoch === source.swaps
    const awaitsBackup = hasOldData && !gate.mayReuseData && this.#context.clock() - gate.openedAt < firstBackupTimeout
    return { backup, backupFailure, moment: mirror.moment, acceptsRounds: !awaitsBackup }
  }

  /** No round of the project is confirmed after this call, until the next `standBy`. */
  refuseRounds(project: string): void {
    this.#gates.get(project)?.connection?.abort()
    if (this.#gates.delete(project)) this.#settleLater(this.#mirrorOf(project))
  }

  /**
   * Puts the newest data into the containers' mounts. Can be repeated after an interruption.
   * @returns the time of that data
   */
  async take(plan: PlanWithData, request: TakeoverRequest): Promise<Millis> {
    const { epoch, lastCopy, notBefore } = request
    const outdatedCounter = lastCopy && 'outdatedCounter' in lastCopy ? lastCopy.outdatedCounter : -1
    const restore = (): Promise<Millis> => this.#backups.restore(plan, outdatedCounter, notBefore)
    if (!plan.unit) return restore()
    const mirror = this.#mirrorOf(plan.project)
    this.refuseRounds(plan.project)
    return mirror.inTurn(async () => {
      const moment = await this.#momentToTake(mirror, plan, request)
      if (moment) return takeMirror(this.#context, mirror, plan, epoch).then(() => moment.at)
      if (lastCopy && 'round' in lastCopy) throw new Error('the mirror lacks the last round')
      await removeUnpacked(this.#context, plan.project)
      const backupAt = await restore().catch(async (error) => {
        // A mirror that only lacks the room for its journal may be newer than the backup.
        if (!(error instanceof NoRoomForRestore) || (mirror.hasFailed && mirror.records.mirror.moment)) throw error
        // The mirror may be the last copy of a directory that was replaced.
        const ids = ['', ...(await this.#backups.dataIds(plan))]
        if (Object.values(mirror.records.mirror.copies).some(({ origin }) => !ids.includes(origin))) throw error
        await mirror.removeCopies()
        return restore()
      })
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
    await mirror.inTurn(() => mirror.removeCopies().then(() => removeUnpacked(this.#context, project)))
  }

  /** Resolves when no mirror is being changed. */
  async settled(): Promise<void> {
    for (const mirror of this.#mirrors.values()) await mirror.inTurn(async () => {})
  }

  /** Undefined if the takeover must use a backup. */
  async #momentToTake(
    mirror: Mirror,
    plan: PlanWithData,
    { epoch, lastCopy, notBefore }: TakeoverRequest,
  ): Promise<MirrorMoment | undefined> {
    const { takeover, moment: begun } = mirror.records.mirror
    if (takeover) return takeover.epoch === epoch ? begun : undefined
    await mirror.settle().catch((error) => this.#context.log('warn', messageOf(error)))
    const { moment } = mirror
    if (moment === undefined || moment.at < notBefore) return undefined
    if (lastCopy) return 'round' in lastCopy && lastCopy.round === moment.id ? moment : undefined
    // Only a user's command may start the containers on the data of another plan.
    const isAutomatic = notBefore > 0
    if (isAutomatic && moment.plan !== plan.id) return undefined
    const swaps = Math.min(...plan.data.jobs.map((job) => (moment.backupEpochs[job.service] ?? -Infinity) - job.epoch))
    const backup = await this.#backups.newest(plan).catch(() => undefined)
    // On a full disk, the download could fail even after the removal of the mirror. Only an automatic takeover limits the mirror's age.
    const replacesBackup = isAutomatic && mirror.isDiskFull
    // A round of another plan may be from before a migration, so the owner's clock must not make a later backup look older.
    const backupAt = (moment.plan === plan.id ? backup?.at : backup?.localTime) ?? 0
    const isBest =
      !backup || swaps > backup.epoch || (swaps === backup.epoch && (moment.at >= backupAt || replacesBackup))
    return swaps >= 0 && isBest ? moment : undefined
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
    const mirror = this.#mirrors.get(project) ?? new Mirror(this.#context, project)
    this.#mirrors.set(project, mirror)
    return mirror
  }
}

/** For a host without a recovery process. */
export async function removeAllMirrors(context: RecoveryContext): Promise<void> {
  for (const project of context.files.namesIn(mirrorsFolder)) await new Mirror(context, project).removeCopies()
  for (const project of context.files.namesIn(unpackedFolder)) await removeUnpacked(context, project)
}
