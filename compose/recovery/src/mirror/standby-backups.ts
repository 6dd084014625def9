/** The backups from which a standby would start its units. Runs in the worker. */
import fs from 'node:fs'
import { ageText } from 'registry/age'
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { newestFirst, type Snapshot, snapshotOf } from 'rollcall-core/model/backups/snapshots'
import { entriesOf } from '../cleanup/repository-removal.ts'
import { RestoredData, requireSpace } from '../data/restored-data.ts'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository } from '../host/repositories.ts'
import { ReadLocks } from '../upkeep/read-locks.ts'
import { futureVolumes, type PlanWithData, type UnitPart, unitPartsOf } from './unit-parts.ts'

/** The snapshots that were frozen together. */
export interface StandbyBackup {
  /** How often the owner had changed under the plan. Negative for a backup of other data than the plan has. */
  epoch: number
  counter: number
  /** No later than the arrival on this host. */
  at: Millis
  /** The same time by this host's clock alone, which can be a little too late. */
  localTime: Millis
}

type ReceivedSnapshot = Snapshot & { uploadDuration: Millis }

export class StandbyBackups {
  readonly #context: RecoveryContext
  readonly #verificationFailureOf: (job: BackupJob) => string
  /** By the name of the repository, newest first. */
  readonly #known = new Map<string, { listing: string; snapshots: ReceivedSnapshot[] }>()

  /** @param verificationFailureOf '' unless the last verification of this host's repository has failed */
  constructor(context: RecoveryContext, verificationFailureOf: (job: BackupJob) => string) {
    this.#context = context
    this.#verificationFailureOf = verificationFailureOf
  }

  /** Later backups inherit any damage, so none counts after a failed verification. */
  async newest(plan: PlanWithData): Promise<StandbyBackup | undefined> {
    const { jobs } = plan.data
    const failure = jobs.map(this.#verificationFailureOf).find(Boolean)
    if (failure) throw new Error(`the verification of the backups has failed: ${failure}`)
    const snapshots = await this.#newestMoment(jobs)
    if (snapshots === undefined) return undefined
    const epoch = Math.min(...snapshots.map((each, at) => each.epoch - (jobs[at] as BackupJob).epoch))
    return { epoch, counter: snapshots[0]?.counter ?? 0, ...this.#timesOf(jobs, snapshots) }
  }

  /** No backup that `newest` could find is newer than this time. Needs neither restic nor a lock. */
  lastArrival({ data }: PlanWithData): Millis {
    const times = data.jobs.map((job) => {
      const directory = this.#directoryOf(job)
      const arrivalOf = (id: string): Millis =>
        fs.statSync(`${directory}/${id}`, { throwIfNoEntry: false })?.mtimeMs ?? 0
      return Math.max(0, ...entriesOf(directory).map(arrivalOf))
    })
    return Math.min(...times)
  }

  /** Tests the room for the backup that `restore` would use. @throws NoRoomForRestore */
  async requireRoom(plan: PlanWithData): Promise<void> {
    const context = this.#context
    const { jobs } = plan.data
    const snapshots = (await this.#newestMoment(jobs)) ?? []
    const { outer } = await unitPartsOf(context, plan, await futureVolumes(context, plan))
    const sizes = new Map(outer.map(({ job, item }) => [item, snapshots[jobs.indexOf(job)]?.sizes[item.name] ?? 0]))
    await requireSpace(context, [...sizes.keys()], (item) => sizes.get(item) ?? 0)
  }

  /** The IDs of the directories in the backup that `restore` would use. */
  async dataIds(plan: PlanWithData): Promise<string[]> {
    const snapshots = (await this.#newestMoment(plan.data.jobs)) ?? []
    return snapshots.flatMap(({ data = {} }) => Object.values(data).map(({ id }) => id))
  }

  /**
   * Replaces whatever this host has in the containers' mounts, and keeps that under another name.
   * @param outdatedCounter the backup must have a higher counter
   * @param notBefore the backup must not be older
   * @returns the time of the backup
   */
  async restore(plan: PlanWithData, outdatedCounter: number, notBefore: Millis): Promise<Millis> {
    const locks = new ReadLocks(this.#context)
    try {
      for (const job of plan.data.jobs) await locks.open({ kind: 'local' }, job)
      return await this.#restore(plan, outdatedCounter, notBefore)
    } finally {
      await locks.release()
    }
  }

  async #restore(plan: PlanWithData, outdatedCounter: number, notBefore: Millis): Promise<Millis> {
    const context = this.#context
    const { project, data } = plan
    const snapshots = await this.#newestMoment(data.jobs)
    if (snapshots === undefined) throw new Error('there is no backup')
    if ((snapshots[0]?.counter ?? 0) <= outdatedCounter) throw new Error('the last backup is incomplete')
    const { at } = this.#timesOf(data.jobs, snapshots)
    const age = ageText(context.now() - at)
    if (at < notBefore)
      throw new Error(`the mirror is unusable, and the backup is ${age} old. Run "docker rollcall restore ${project}"`)
    for (const volume of data.volumes) await context.engine.volumes.create(volume)
    const snapshotOfPart = ({ job }: UnitPart): Snapshot => snapshots[data.jobs.indexOf(job)] as Snapshot
    const { all, outer, lacked } = await unitPartsOf(
      context,
      plan,
      [],
      (part) => part.item.name in snapshotOfPart(part).sizes,
    )
    if (lacked !== undefined) throw new Error(`the backup, which is ${age} old, lacks some data: ${lacked}`)
    const restored = new RestoredData(context)
    try {
      for (const part of outer)
        await restored.download(project, localRepository(context, part.job), snapshotOfPart(part), [part.item])
      const result = await restored.swap(project)
      if ('refusal' in result) throw new Error(result.refusal)
      const inner = all.filter((part) => !outer.includes(part))
      await restored.provideMounts(
        project,
        inner.map((part) => ({ item: part.item, id: snapshotOfPart(part).data?.[part.item.name]?.id ?? '' })),
      )
    } finally {
      await restored.discard()
    }
    return at
  }

  /** Has a snapshot for each job. The owner may have failed between the uploads of a newer moment. */
  async #newestMoment(jobs: readonly BackupJob[]): Promise<ReceivedSnapshot[] | undefined> {
    const lists = await Promise.all(jobs.map((job) => this.#snapshotsOf(job)))
    for (const { at, counter, host } of lists[0] ?? []) {
      const moment = lists.flatMap(
        (list) => list.find((each) => each.at === at && each.counter === counter && each.host === host) ?? [],
      )
      if (moment.length === jobs.length) return moment
    }
    return undefined
  }

  /** Runs restic only if the repository has other snapshots than before. */
  async #snapshotsOf(job: BackupJob): Promise<ReceivedSnapshot[]> {
    const name = repositoryNameOf(job)
    const directory = this.#directoryOf(job)
    const listing = entriesOf(directory).join()
    if (listing !== this.#known.get(name)?.listing) {
      const all = listing === '' ? [] : await this.#context.restic.list(localRepository(this.#context, job))
      const snapshots = all.flatMap((each) => {
        const snapshot = snapshotOf(each)
        const end = parseRfc3339(each.summary?.backup_end ?? '') ?? 0
        return snapshot ? { ...snapshot, uploadDuration: Math.max(0, end - snapshot.at) } : []
      })
      this.#known.set(name, { listing, snapshots: snapshots.sort(newestFirst) })
    }
    return this.#known.get(name)?.snapshots ?? []
  }

  /** The owner's clock may be ahead, but it still tells how long the copy and the upload took. */
  #timesOf(
    jobs: readonly BackupJob[],
    snapshots: readonly ReceivedSnapshot[],
  ): Pick<StandbyBackup, 'at' | 'localTime'> {
    const times = snapshots.map(({ id, uploadDuration }, position) => {
      const arrival = fs.statSync(`${this.#directoryOf(jobs[position] as BackupJob)}/${id}`).mtimeMs
      return Math.round(arrival - uploadDuration)
    })
    const localTime = Math.min(...times)
    return { at: Math.min(localTime, ...snapshots.map(({ at }) => at)), localTime }
  }

  #directoryOf(job: BackupJob): string {
    return `${this.#context.files.repositories}/${repositoryNameOf(job)}/snapshots`
  }
}
