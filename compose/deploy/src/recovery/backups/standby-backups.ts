/** The backups from which a standby would start its units. Runs in the worker. */
import fs from 'node:fs'
import { ageText } from 'registry/backup-reports'
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { isWithin } from '../../helper/protocol.ts'
import type { MountList } from '../../model/backups/mount-list.ts'
import { type BackupJob, repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { newestFirst, type Snapshot, snapshotOf } from '../../model/backups/snapshots.ts'
import type { InspectedVolume } from '../../model/docker-shapes.ts'
import { messageOf } from '../../model/errors.ts'
import { type FailoverData, type FailoverPlan, plannedMounts } from '../../model/failover/failover-plan.ts'
import type { RecoveryContext } from '../context.ts'
import { dataItemsOf } from '../data-items.ts'
import { localRepository } from '../repositories.ts'
import { RestoredData } from '../restored-data.ts'
import { type BackupPart, UnpackedBackups } from './unpacked-backups.ts'

export type PlanWithData = FailoverPlan & { data: FailoverData }

/** The snapshots that were frozen together. */
export interface StandbyBackup {
  /** How often the owner had changed under the plan. Negative for a backup of other data than the plan has. */
  epoch: number
  counter: number
  /** No later than the arrival on this host. */
  at: Millis
  isUnpacked: boolean
}

type ReceivedSnapshot = Snapshot & { uploadDuration: Millis }

const retryDelay: Millis = 60_000

export class StandbyBackups {
  readonly #context: RecoveryContext
  readonly #unpacked: UnpackedBackups
  readonly #verificationFailureOf: (job: BackupJob) => string
  /** By the name of the repository, newest first. */
  readonly #known = new Map<string, { listing: string; snapshots: ReceivedSnapshot[] }>()
  /** The last unpacking of each project. */
  readonly #unpackings = new Map<string, { key: string; failure: string; endedAt?: Millis }>()

  /** @param verificationFailureOf '' unless the last verification of this host's repository has failed */
  constructor(context: RecoveryContext, verificationFailureOf: (job: BackupJob) => string) {
    this.#context = context
    this.#unpacked = new UnpackedBackups(context)
    this.#verificationFailureOf = verificationFailureOf
  }

  /** Also begins to unpack that backup. Later backups inherit any damage, so none counts after a failed verification. */
  async newest(plan: PlanWithData): Promise<StandbyBackup | undefined> {
    const { jobs } = plan.data
    const failure = jobs.map(this.#verificationFailureOf).find(Boolean)
    if (failure) throw new Error(`the verification of the backups has failed: ${failure}`)
    const snapshots = await this.#newestMoment(jobs)
    if (snapshots === undefined) return undefined
    const epoch = Math.min(...snapshots.map((each, at) => each.epoch - (jobs[at] as BackupJob).epoch))
    const isUnpacked = plan.unit !== undefined && epoch >= 0 && this.#unpack(plan, snapshots)
    return { epoch, counter: snapshots[0]?.counter ?? 0, at: this.#timeOf(jobs, snapshots), isUnpacked }
  }

  dropUnpacked(project: string): Promise<void> {
    this.#unpackings.delete(project)
    return this.#unpacked.update(project, async () => [])
  }

  /**
   * Replaces whatever this host has in the containers' mounts, and keeps that under another name.
   * @param outdatedCounter the backup must have a higher counter
   * @returns the time of the backup
   */
  async restore(plan: PlanWithData, outdatedCounter: number): Promise<Millis> {
    const context = this.#context
    const { project, data } = plan
    const snapshots = await this.#newestMoment(data.jobs)
    if (snapshots === undefined) throw new Error('there is no backup')
    if ((snapshots[0]?.counter ?? 0) <= outdatedCounter) throw new Error('the last backup is incomplete')
    for (const volume of data.volumes) await context.engine.volumes.create(volume)
    const parts = await this.#partsOf(plan, snapshots, [])
    const outer = outermost(parts)
    const restored = new RestoredData(context)
    try {
      // If the update fails, download the whole backup instead.
      if (plan.unit) await this.#unpacked.update(project, async () => outer).catch(() => this.dropUnpacked(project))
      for (const part of outer)
        await restored.download(project, part.repository, part.snapshot, [
          { ...part.item, take: (target) => plan.unit !== undefined && this.#unpacked.take(project, part, target) },
        ])
      const result = await restored.swap(project)
      if ('refusal' in result) throw new Error(result.refusal)
      const inner = parts.filter((part) => !outer.includes(part))
      await restored.provideMounts(
        project,
        inner.map(({ item, snapshot }) => ({ item, id: snapshot.data?.[item.name]?.id ?? '' })),
      )
    } finally {
      await restored.discard()
    }
    if (plan.unit) await this.dropUnpacked(project).catch((error) => context.log('warn', messageOf(error)))
    return this.#timeOf(data.jobs, snapshots)
  }

  /** @returns whether these snapshots are unpacked already @throws Error until an unpacking succeeds again */
  #unpack(plan: PlanWithData, snapshots: readonly Snapshot[]): boolean {
    const { engine, now } = this.#context
    const { project, id, data } = plan
    const key = `${id} ${snapshots.map((each) => each.id)}`
    const last = this.#unpackings.get(project) ?? { key: '', failure: '', endedAt: 0 }
    const { failure, endedAt } = last
    if (endedAt !== undefined && (last.key !== key || (failure !== '' && Math.abs(now() - endedAt) > retryDelay))) {
      const next = { key, failure }
      const parts = async (): Promise<BackupPart[]> => {
        // An empty volume on the standby would look like a second copy of the data.
        const { DockerRootDir } = await engine.info()
        const volumes = data.volumes.map(({ Name }) => ({
          Name,
          Driver: 'local',
          Mountpoint: `${DockerRootDir}/volumes/${Name}/_data`,
        }))
        return outermost(await this.#partsOf(plan, snapshots, volumes))
      }
      this.#unpackings.set(project, next)
      void this.#unpacked
        .update(project, parts)
        .then(() => '', messageOf)
        .then((result) => Object.assign(next, { failure: result, endedAt: now() }))
    }
    if (failure !== '') throw new Error(failure)
    return last.key === key && endedAt !== undefined
  }

  /** @throws Error unless the snapshots have all data of the containers */
  async #partsOf(
    plan: PlanWithData,
    snapshots: readonly Snapshot[],
    volumes: readonly InspectedVolume[],
  ): Promise<BackupPart[]> {
    const context = this.#context
    const itemsOf = (lists: MountList[]): ReturnType<typeof dataItemsOf> => dataItemsOf(context, lists, volumes)
    const parts: BackupPart[] = []
    for (const [at, job] of plan.data.jobs.entries()) {
      const snapshot = snapshots[at] as Snapshot
      for (const item of (await itemsOf(plannedMounts(plan, job.service))).items)
        if (item.name in snapshot.sizes) parts.push({ repository: localRepository(context, job), snapshot, item })
    }
    const { items, skipped } = await itemsOf(plannedMounts(plan))
    const lacked =
      skipped[0] ?? items.find(({ place }) => !parts.some(({ item }) => isWithin(place.path, item.place.path)))?.title
    if (lacked === undefined) return parts
    throw new Error(
      `the backup, which is ${ageText(context.now() - (snapshots[0]?.at ?? 0))} old, lacks some data: ${lacked}`,
    )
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
    const listing = fs.existsSync(directory) ? fs.readdirSync(directory).join() : ''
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
  #timeOf(jobs: readonly BackupJob[], snapshots: readonly ReceivedSnapshot[]): Millis {
    const times = snapshots.map(({ id, at, uploadDuration }, position) => {
      const arrival = fs.statSync(`${this.#directoryOf(jobs[position] as BackupJob)}/${id}`).mtimeMs
      return Math.min(at, Math.round(arrival - uploadDuration))
    })
    return Math.min(...times)
  }

  #directoryOf(job: BackupJob): string {
    return `${this.#context.files.repositories}/${repositoryNameOf(job)}/snapshots`
  }
}

/** Services can share data, or mount a directory within the data of another service. */
const outermost = (parts: readonly BackupPart[]): BackupPart[] =>
  parts.filter(({ item: { place } }, at) =>
    parts.every(({ item }, other) =>
      item.place.path === place.path ? other >= at : !isWithin(place.path, item.place.path),
    ),
  )
