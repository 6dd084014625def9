/** Makes one backup of one service: copies its data locally, and uploads the copy to each repository. */

import { lstatSync } from 'node:fs'
import type { Millis } from 'registry/model'
import { MountTable } from '../helper/files/mount-table.ts'
import { mountListOf } from '../model/backups/mount-list.ts'
import type { BackupJob } from '../model/backups/recovery-plan.ts'
import { repositoryNameOf } from '../model/backups/recovery-plan.ts'
import { type SnapshotFacts, sizeOf, tagsOf } from '../model/backups/snapshots.ts'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import { messageOf } from '../model/errors.ts'
import type { SerialQueues } from '../model/serial-queues.ts'
import { manifestsDirectory, stageManifests } from './backed-up-manifests.ts'
import type { RecoveryContext } from './context.ts'
import { containersOfService, type DataItem, dataItemsOf, rootOwnerOf, usersOf } from './data-items.ts'
import type { Repository } from './restic.ts'
import type { StagedBackup, StagedSource, Stagings } from './staging.ts'

export interface BackupOutcome {
  /** 0 if no copy was made. */
  at: Millis
  bytes: number
  pause: Millis
  /** Explains each mount that the backup leaves out. */
  skipped: string[]
  /** By the title of each repository; '' for a success. */
  failures: Record<string, string>
}

interface Observation {
  items: DataItem[]
  skipped: string[]
  /** The network mounts inside the items, as paths in this container. The backup leaves them out. */
  networkMounts: string[]
  /** The running containers that can change the items. */
  writers: ContainerDetails[]
  /** Changes when a container starts or stops, or when an item is replaced. */
  signature: string
}

/** A deployment may replace the containers during the copy. */
const attemptsMax = 3

/** Never fails. @param queues lets only one backup of this host freeze containers at a time */
export async function backUp(
  context: RecoveryContext,
  job: BackupJob,
  repositories: readonly Repository[],
  queues: SerialQueues,
  stagings: Stagings,
): Promise<BackupOutcome> {
  const { restic, host } = context
  const outcome: BackupOutcome = { at: 0, bytes: 0, pause: 0, skipped: [], failures: {} }
  let staged: StagedBackup | undefined
  const attempt = async (
    targets: readonly Repository[],
    work: (repository: Repository) => Promise<unknown>,
  ): Promise<Repository[]> => {
    for (const repository of targets)
      outcome.failures[repository.title] = await work(repository).then(() => '', messageOf)
    return targets.filter(({ title }) => outcome.failures[title] === '')
  }
  // The service is not frozen for a backup that no repository can take.
  const usable = await attempt(repositories, (repository) => restic.prepare(repository))
  if (usable.length === 0) return outcome
  try {
    const { items, skipped, backup } = await queues.run('freezer', () => stage(context, job, stagings))
    staged = backup
    const view = backup.view(repositoryNameOf(job), sourcesOf(job, items), {})
    const facts: SnapshotFacts = {
      at: backup.at - (backup.at % 1000),
      epoch: job.epoch,
      isNew: job.isNew,
      revision: job.revision,
      rootOwner: await rootOwnerOf(context),
      sizes: Object.fromEntries(items.map((item) => [item.name, backup.sizeOf(item)])),
      hasManifests: stageManifests(context.root, job.project, items, view.cwd),
    }
    Object.assign(outcome, { at: facts.at, bytes: sizeOf(facts), pause: backup.pause, skipped })
    if (facts.hasManifests) view.paths.push(manifestsDirectory)
    const upload = { ...view, at: facts.at, host, tags: tagsOf(facts) }
    await attempt(usable, (repository) => restic.upload(repository, upload))
  } catch (error) {
    await attempt(usable, () => Promise.reject(error))
  }
  await staged?.release()
  return outcome
}

const sourcesOf = ({ pauseMax }: BackupJob, items: readonly DataItem[]): StagedSource[] =>
  items.map((item) => ({ item, mode: pauseMax > 0 ? 'frozen' : 'live' }))

async function stage(
  context: RecoveryContext,
  job: BackupJob,
  stagings: Stagings,
): Promise<Observation & { backup: StagedBackup }> {
  for (let attempt = 1; ; attempt++) {
    const observation = await observe(context, job)
    const { items, networkMounts: excluded, signature } = observation
    const writers = observation.writers.filter(({ State }) => State.Status !== 'paused')
    const request = { project: job.project, sources: sourcesOf(job, items), excluded, writers, limit: job.pauseMax }
    const [result] = await Promise.allSettled([stagings.stage(request)])
    if ((await observe(context, job).catch(() => undefined))?.signature === signature) {
      if (result.status === 'rejected') throw result.reason
      return { ...observation, backup: result.value }
    }
    if (result.status === 'fulfilled') await result.value.release()
    if (attempt === attemptsMax)
      throw new Error(`the containers of ${job.service} kept starting or stopping during the copy`)
  }
}

async function observe(context: RecoveryContext, { project, service }: BackupJob): Promise<Observation> {
  const { engine, files, host, root } = context
  if (files.isSwapping(project)) throw new Error(`a restore of project ${project} is unfinished. Run the restore again`)
  const all = await engine.containers.list({})
  const own = containersOfService(all, project, service)
  if (own.length === 0) throw new Error(`${service} has no container on ${host}. Run "docker rollcall compose up -d"`)
  const { items, skipped } = await dataItemsOf(context, own.map(mountListOf))
  if (items.length === 0)
    throw new Error(
      `${service} has no data that can be backed up${skipped.map((each) => `: ${each}`).join('')}. Set its label rollcall.backup to "off"`,
    )
  const missing = items.find(({ place }) => place.type === 'missing')
  if (missing) throw new Error(`${missing.title} does not exist on ${host}`)
  const users = await usersOf(context, all, items, { writersOnly: true })
  const present = (await Promise.all(users.map(({ Id }) => engine.containers.find(Id)))).flatMap((each) => each ?? [])
  const signature = JSON.stringify([
    present.map(({ Id, State }) => [Id, State.Status, State.StartedAt]).sort(),
    items.map(({ place }) => [place.path, `${lstatSync(root + place.path, { bigint: true }).ino}`]),
  ])
  const writers = present.filter(({ State }) => /^(running|paused)$/.test(State.Status))
  const table = new MountTable(root)
  const points = items.flatMap(({ place }) => table.networkPointsBelow(place.path))
  skipped.push(...points.map((point) => `the path ${point} is on a network mount`))
  return {
    items,
    skipped: [...new Set(skipped)],
    networkMounts: points.map((point) => root + point),
    writers,
    signature,
  }
}
