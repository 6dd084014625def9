/** The backups from which a standby would start its services. */
import fs from 'node:fs'
import { ageText } from 'registry/backup-reports'
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { type BackupJob, repositoryNameOf } from '../model/backups/recovery-plan.ts'
import { newestFirst, type Snapshot, snapshotOf } from '../model/backups/snapshots.ts'
import type { ContainerRequest } from '../model/docker-shapes.ts'
import type { FailoverData } from '../model/failover/failover-plan.ts'
import { requestedMounts } from '../model/requested-project.ts'
import type { RecoveryContext } from './context.ts'
import { dataItemsOf } from './data-items.ts'
import { localRepository } from './repositories.ts'
import { RestoredData } from './restored-data.ts'

export class StandbyBackups {
  readonly #context: RecoveryContext
  readonly #verificationFailureOf: (job: BackupJob) => string
  /** By the name of the repository. */
  readonly #known = new Map<string, { listing: string; newest: Snapshot | undefined }>()

  /** @param verificationFailureOf '' unless the last verification of this host's repository has failed */
  constructor(context: RecoveryContext, verificationFailureOf: (job: BackupJob) => string) {
    this.#context = context
    this.#verificationFailureOf = verificationFailureOf
  }

  /** Later backups inherit any damage, so none counts after a failed verification. `at` is no later than the arrival on this host. */
  async newest(job: BackupJob): Promise<Snapshot | undefined> {
    const failure = this.#verificationFailureOf(job)
    if (failure !== '') throw new Error(`the verification of the backups has failed: ${failure}`)
    return this.#newest(job)
  }

  /** Runs restic only if the repository has other snapshots than before. */
  async #newest(job: BackupJob): Promise<Snapshot | undefined> {
    const { files, restic } = this.#context
    const name = repositoryNameOf(job)
    const directory = `${files.repositories}/${name}/snapshots`
    const listing = fs.existsSync(directory) ? fs.readdirSync(directory).join() : ''
    if (listing !== this.#known.get(name)?.listing) {
      const all = listing === '' ? [] : await restic.list(localRepository(this.#context, job))
      const [newest] = all.flatMap((each) => snapshotOf(each) ?? []).sort(newestFirst)
      if (newest) {
        // The owner's clock may be ahead, but it still tells how long the copy and the upload took.
        const end = parseRfc3339(all.find(({ id }) => id === newest.id)?.summary?.backup_end ?? '') ?? newest.at
        const arrival = fs.statSync(`${directory}/${newest.id}`).mtimeMs
        newest.at = Math.min(newest.at, Math.round(arrival - Math.max(0, end - newest.at)))
      }
      this.#known.set(name, { listing, newest })
    }
    return this.#known.get(name)?.newest
  }

  /** Replaces whatever this host has in the container's mounts, and keeps that under another name. @returns the time of the backup */
  async restore({ job, volumes }: FailoverData, { HostConfig, ...request }: ContainerRequest): Promise<Millis> {
    const context = this.#context
    const snapshot = await this.#newest(job)
    if (snapshot === undefined) throw new Error('there is no backup')
    for (const volume of volumes) await context.engine.volumes.create(volume)
    const mounts = requestedMounts({ HostConfig, ...request }).map(({ type, source, target, read_only }) => ({
      ...{ Type: type, Destination: target.replace(/(?<=.)\/+$/, ''), RW: !read_only },
      ...(type === 'volume' ? { Name: source, Source: '' } : { Source: source }),
    }))
    const { items, skipped } = await dataItemsOf(context, [{ number: 1, mounts }])
    const lacked = skipped[0] ?? items.find(({ name }) => !(name in snapshot.sizes))?.title
    if (lacked !== undefined)
      throw new Error(`the backup, which is ${ageText(context.now() - snapshot.at)} old, lacks some data: ${lacked}`)
    const restored = new RestoredData(context)
    try {
      await restored.download(job.project, localRepository(context, job), snapshot, items)
      const result = await restored.swap(job.project)
      if ('refusal' in result) throw new Error(result.refusal)
    } finally {
      await restored.discard()
    }
    return snapshot.at
  }
}
