/** The backups from which a standby would start its service. */
import fs from 'node:fs'
import { ageText } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { intervalText } from '../../model/backups/backup-policy.ts'
import { repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { newestFirst, type Snapshot, snapshotOf } from '../../model/backups/snapshots.ts'
import type { ContainerRequest } from '../../model/docker-shapes.ts'
import type { FailoverData } from '../../model/failover/failover-plan.ts'
import { lossLabel } from '../../model/failover/failover-policy.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import type { RecoveryContext } from '../context.ts'
import { dataItemsOf } from '../data-items.ts'
import { localRepository } from '../repositories.ts'
import { RestoredData } from '../restored-data.ts'

export class StandbyData {
  readonly #context: RecoveryContext
  readonly #data: FailoverData
  #listing: string | undefined
  #newest: Snapshot | undefined

  constructor(context: RecoveryContext, data: FailoverData) {
    this.#context = context
    this.#data = data
  }

  /** Runs restic only if the repository has other snapshots than before. */
  async refresh(): Promise<void> {
    const { files, restic } = this.#context
    const { job } = this.#data
    const directory = `${files.repositories}/${repositoryNameOf(job)}/snapshots`
    const listing = fs.existsSync(directory) ? fs.readdirSync(directory).join() : ''
    if (listing === this.#listing) return
    const all = listing === '' ? [] : await restic.list(localRepository(this.#context, job))
    this.#newest = all.flatMap((each) => snapshotOf(each) ?? []).sort(newestFirst)[0]
    this.#listing = listing
  }

  /** @param epoch of the owner's backups @param writesEnd when the owner has stopped writing at the latest, by the wall clock */
  obstacle(epoch: number, writesEnd: Millis): string {
    const { lossMax } = this.#data
    const { host } = this.#context
    if (this.#newest?.epoch !== epoch) return `${host} has not received a backup yet`
    const loss = writesEnd - this.#newest.at
    return loss > lossMax
      ? `The newest backup on ${host} is older than the ${intervalText(lossMax)} that ${lossLabel} allows`
      : ''
  }

  /** Replaces whatever this host has in the container's mounts, and keeps that under another name. @returns the time of the backup */
  async restore({ HostConfig, ...request }: ContainerRequest): Promise<Millis> {
    const context = this.#context
    const { job, volumes } = this.#data
    await this.refresh()
    const snapshot = this.#newest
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
