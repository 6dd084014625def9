/**
 * Deletes backups from the repositories on this host: the expired backups each hour, and dense backups when room is short. Deletes nothing
 * from a repository that has not passed its last verification, and waits for no reader and no upload.
 */
import type { Millis } from 'registry/model'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { retentionOf } from 'rollcall-core/model/backups/retention'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository } from '../host/repositories.ts'
import { sum } from '../model/room-shares.ts'
import { onFailure } from '../restic/restic-process.ts'
import type { BackupClock } from './backup-clock.ts'
import { importsOf } from './imports.ts'
import { keepForOf } from './project-retention.ts'
import { lockIdleRepository } from './repository-lock.ts'
import type { Room } from './room.ts'
import type { WatchedRepository } from './watched-repository.ts'

/** Of one repository. Times are by the monotonic clock. */
interface Progress {
  checkedAt: Millis
  /** Whether a snapshot may have been deleted since the last prune. */
  hasForgotten: boolean
  /** `wanted`: the next prune needs a verification first. `passed`: a verification has passed since the last prune. */
  verification: 'none' | 'wanted' | 'passed'
  failure: { text: string; at: Millis } | undefined
}

interface Request {
  /** `thorough` is for a lack of room. */
  prune: 'no' | 'usual' | 'thorough'
  denseCount?: number
}

const interval: Millis = 3_600_000
const retryDelay: Millis = 600_000
/** A prune reads the whole index and all directories, so it waits until the repository has grown by this factor. */
const growthPerPrune = 1.25

export class Thinning {
  readonly #context: RecoveryContext
  readonly #clock: BackupClock
  readonly #room: Room
  readonly #progress = new WeakMap<WatchedRepository, Progress>()
  #running: Promise<void> | undefined
  #isRequested = false

  constructor(context: RecoveryContext, clock: BackupClock, room: Room) {
    this.#context = context
    this.#clock = clock
    this.#room = room
  }

  /** Does what is due, in one repository at a time. Calls may overlap. Never fails. */
  run(): Promise<void> {
    this.#isRequested = true
    this.#running ??= this.#runRequested().finally(() => {
      this.#running = undefined
    })
    return this.#running
  }

  /** Makes a prune due. */
  noteVerified(repository: WatchedRepository): void {
    Object.assign(this.#progressOf(repository), { verification: 'passed', failure: undefined })
  }

  wantsVerification(repository: WatchedRepository): boolean {
    return this.#progressOf(repository).verification === 'wanted'
  }

  /** '' unless the last attempt has failed. */
  failureOf(repository: WatchedRepository): string {
    return this.#progressOf(repository).failure?.text ?? ''
  }

  async #runRequested(): Promise<void> {
    try {
      while (this.#isRequested) {
        this.#isRequested = false
        await this.#makeRoom()
        for (const repository of this.#room.repositories) if (await this.#thinIfDue(repository)) await this.#makeRoom()
      }
    } catch (error) {
      this.#context.log('error', `cannot delete old backups: ${messageOf(error)}`)
    }
  }

  /** @returns whether something was deleted */
  async #thinIfDue(repository: WatchedRepository): Promise<boolean> {
    const progress = this.#progressOf(repository)
    const now = this.#context.clock()
    const isVerified = progress.verification === 'passed'
    if (!this.#mayThin(repository) || !(isVerified || progress.failure || now - progress.checkedAt >= interval))
      return false
    const hasExpired = (await this.#deletable(repository)).expired.length > 0
    const hasGrown = repository.size >= growthPerPrune * (repository.state.prunedSize ?? 0)
    const hasGarbage = hasExpired || progress.hasForgotten || repository.unfinishedBytes > 0
    const needsPrune = isVerified || (hasGrown && hasGarbage) || progress.failure !== undefined
    const isNeeded = hasExpired || needsPrune
    if (isNeeded && !(await this.#thin(repository, { prune: needsPrune ? 'usual' : 'no' }))) return false
    progress.checkedAt = now
    return isNeeded
  }

  async #makeRoom(): Promise<void> {
    const room = this.#room
    if (room.lack() <= 0) return
    for (const repository of room.repositories)
      if (room.lack() > 0 && (await this.#hasGarbage(repository, room.lack())))
        await this.#thin(repository, { prune: 'thorough' })
    const { repositories } = room
    // A project gives way to a project that grows more only if that project has nothing left to give, and if the sacrifice suffices.
    let isLastResort = true
    for (const [position, repository] of repositories.entries()) {
      if (room.lack() <= 0) return
      const helpsAll = isLastResort && (await this.#denseBytes(repositories.slice(position))) >= room.lack()
      const isDone = await this.#thinDense(repository, () => room.lack(helpsAll ? undefined : repository))
      if (!isDone && !repository.state.isDamaged) isLastResort = false
    }
  }

  /** Whether a prune may free a noticeable part of the lack. */
  async #hasGarbage(repository: WatchedRepository, lack: number): Promise<boolean> {
    if (!this.#mayThin(repository)) return false
    const { expired } = await this.#deletable(repository)
    const { hasForgotten } = this.#progressOf(repository)
    const bytes = repository.unfinishedBytes + sum(expired.map((each) => estimatedBytes(repository, each)))
    return hasForgotten || bytes > Math.min(lack, repository.size) / 20
  }

  /** Only the prune tells how much room a backup took, so this takes rounds. @returns false if the repository is not available */
  async #thinDense(repository: WatchedRepository, lack: () => number): Promise<boolean> {
    for (let countMin = 1; lack() > 0; countMin *= 2) {
      if (!this.#mayThin(repository)) return false
      const { expired, dense } = await this.#deletable(repository)
      if (expired.length + dense.length === 0) break
      let remaining = lack() - sum(expired.map((each) => estimatedBytes(repository, each)))
      let denseCount = 0
      for (const snapshot of dense) {
        if (remaining <= 0 && expired.length + denseCount >= countMin) break
        remaining -= estimatedBytes(repository, snapshot)
        denseCount++
      }
      if (!(await this.#thin(repository, { prune: 'thorough', denseCount }))) return false
    }
    return true
  }

  async #denseBytes(repositories: readonly WatchedRepository[]): Promise<number> {
    let bytes = 0
    for (const repository of repositories.filter((each) => this.#mayThin(each)))
      for (const snapshot of (await this.#deletable(repository)).dense) bytes += estimatedBytes(repository, snapshot)
    return bytes
  }

  /** @returns false if the repository is busy, and after a failure */
  async #thin(repository: WatchedRepository, request: Request): Promise<boolean> {
    try {
      using lock = repository.hasUpload() ? undefined : await lockIdleRepository(this.#context.files, repository.set)
      if (lock === undefined) return false
      const isDone = await this.#delete(repository, request).catch(onFailure('locked', () => false))
      if (isDone) this.#progressOf(repository).failure = undefined
      return isDone
    } catch (error) {
      this.#noteFailure(repository, error)
      return false
    }
  }

  /** Chooses the snapshots under the lock, because an import or `backup rm` may just have changed the repository. */
  async #delete(repository: WatchedRepository, { prune, denseCount = 0 }: Request): Promise<boolean> {
    const { restic, now, log } = this.#context
    const progress = this.#progressOf(repository)
    const local = localRepository(this.#context, repository.set)
    if (!this.#mayThin(repository)) return false
    // A sender could add a forged copy of some data, which the prune might keep in place of the real copy.
    const isTrusted = progress.verification === 'passed' || repository.isEmpty
    if (prune !== 'no' && !isTrusted && (await restic.hasDuplicates(local))) {
      progress.verification = 'wanted'
      return false
    }
    const { expired, dense } = await this.#retentionOf(repository)
    const ids = [...expired, ...dense.slice(0, denseCount)].map(({ id }) => id)
    const deletion = { isImpatient: true, isThorough: prune === 'thorough' }
    if (ids.length > 0) {
      await restic.forget(local, ids, deletion)
      progress.hasForgotten = true
      if (ids.length > expired.length) repository.note({ thinnedAt: now() })
    }
    if (prune === 'no') return repository.look().then(() => true)
    await repository.whilePruning(() => restic.prune(local, [], deletion))
    Object.assign(progress, { hasForgotten: false, verification: 'none' })
    log('info', `pruned ${repositoryNameOf(repository.set)}`)
    return true
  }

  #mayThin(repository: WatchedRepository): boolean {
    const { verification, failure } = this.#progressOf(repository)
    if (verification === 'wanted' || (failure && this.#context.clock() - failure.at < retryDelay)) return false
    return !lacksVerification(repository)
  }

  /** Nothing after a failure. */
  #deletable(repository: WatchedRepository): Promise<ReturnType<typeof retentionOf>> {
    return this.#retentionOf(repository).catch((error) => {
      this.#noteFailure(repository, error)
      return { expired: [], dense: [] }
    })
  }

  async #retentionOf(repository: WatchedRepository): Promise<ReturnType<typeof retentionOf>> {
    const { files } = this.#context
    return retentionOf(await repository.snapshots(), {
      cluster: files.settings()?.cluster,
      keepFor: keepForOf(files, repository.set.project),
      ageOf: this.#clock.read(),
      verifiedId: repository.state.verifiedId,
      imports: importsOf(files, repository.set),
    })
  }

  #noteFailure(repository: WatchedRepository, error: unknown): void {
    const text = `cannot delete old backups: ${messageOf(error)}`
    this.#progressOf(repository).failure = { text, at: this.#context.clock() }
    this.#context.log('error', `${repositoryNameOf(repository.set)}: ${text}`)
  }

  #progressOf(repository: WatchedRepository): Progress {
    const progress = this.#progress.get(repository) ?? {
      checkedAt: -Infinity,
      hasForgotten: !repository.isEmpty,
      verification: 'none',
      failure: undefined,
    }
    this.#progress.set(repository, progress)
    return progress
  }
}

/** A repository without snapshots has nothing to lose, and failed uploads take space there. */
export const lacksVerification = ({ isEmpty, state }: WatchedRepository): boolean =>
  !isEmpty && (state.verifiedId === undefined || state.isDamaged === true)

/** What the deletion of a snapshot may free. The sender states `addedBytes`. */
const estimatedBytes = ({ uploadSize }: WatchedRepository, { addedBytes }: Snapshot): number =>
  Math.max(addedBytes ?? 0, uploadSize)
