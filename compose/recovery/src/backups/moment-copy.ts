/** Copies the data of several services of one project as it is at one moment, and describes the snapshot of each service. */

import { lstatSync } from 'node:fs'
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import { MountTable } from 'rollcall-core/files/mount-table'
import { containersFile } from 'rollcall-core/model/backups/backed-up-containers'
import { type MountList, mountListOf } from 'rollcall-core/model/backups/mount-list'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { type SnapshotFacts, sizeOf, tagsOf } from 'rollcall-core/model/backups/snapshots'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { plannedMounts, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { union } from 'rollcall-core/model/lists'
import { storedFormat } from 'rollcall-core/model/stored-json'
import { manifestsFile, manifestsTextOf } from '../data/backed-up-manifests.ts'
import { dataIdentityOf } from '../data/data-identities.ts'
import { containersOfService, type DataItem, dataItemsOf, rootOwnerOf } from '../data/data-items.ts'
import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { Upload } from '../restic/restic.ts'
import type { View } from '../staging/backup-views.ts'
import type { StagedBackup, StagedSource, Stagings } from '../staging/staging.ts'
import { describeService, type ServiceDescription } from './container-descriptions.ts'

export interface ServiceCopy {
  upload: Upload & View
  counter: number
  bytes: number
  pause: Millis
  /** Explains each mount that the backup leaves out. */
  skipped: string[]
  /** Names each mount that would be better off with another setting or place. */
  advice: string[]
}

export interface MomentCopy {
  /** A service that cannot be backed up does not hold up the other services. */
  services: Map<BackupJob, ServiceCopy | Error>
  release(): Promise<void>
}

interface Observation {
  job: BackupJob
  items: DataItem[]
  skipped: string[]
  /** The containers that can change the ordinary items. */
  writers: readonly ContainerDetails[]
  /** The containers that can change each write-once item, by its path. */
  editors: Map<string, readonly ContainerDetails[]>
  /** Changes when an item is replaced that is not disposable. */
  identities: string
  description?: ServiceDescription | undefined
}

/** A deployment may replace the containers during the copy. */
const attemptsMax = 3

/** Calls must not overlap. */
export async function copyMoment(
  context: RecoveryContext,
  stagings: Stagings,
  jobs: readonly BackupJob[],
  { isBeforeUpdate, nextCounter }: { isBeforeUpdate: boolean; nextCounter(): number },
): Promise<MomentCopy> {
  const { engine, files, root } = context
  const { project } = jobs[0] as BackupJob
  const place = { project, adoptedDirectory: files.plan(project)?.adoptedDirectory }
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    const services: MomentCopy['services'] = new Map()
    const all = await engine.containers.list({})
    const observations: Observation[] = []
    for (const job of jobs)
      await observe(context, job, all).then(
        (each) => observations.push(each),
        (error) => services.set(job, error),
      )
    if (observations.length === 0) return { services, release: async () => {} }
    for (const each of observations.filter(({ job }) => containersOfService(all, project, job.service).length > 0))
      each.description = await describeService(context, place, each.job, all, each.items).catch(
        (error) => void each.skipped.push(`the description of the containers is unavailable (${messageOf(error)})`),
      )
    const frozen = observations.filter(isFrozen)
    const editors = observations.flatMap((each) => [...each.editors])
    const sources = observations.flatMap(sourcesToStage)
    const table = new MountTable(root)
    const [result] = await Promise.allSettled([
      stagings.stage({
        project,
        sources,
        excluded: union(...sources.map(({ item }) => table.networkPointsBelow(item.place.path))).map(
          (point) => root + point,
        ),
        writers: frozen.flatMap(({ writers }) => writers.filter(isRunning)),
        editors: new Map(editors.map(([path, containers]) => [path, containers.filter(isRunning)])),
        limit: frozen.length === 0 ? 0 : Math.min(...frozen.map(({ job }) => job.pauseMax)),
      }),
    ])
    let moment: MomentCopy | undefined
    try {
      if (await haveChanged(context, observations, result.status === 'fulfilled' ? result.value : undefined)) continue
      if (result.status === 'rejected') throw result.reason
      const shared = {
        rootOwner: await rootOwnerOf(context),
        counter: nextCounter(),
        isBeforeUpdate,
      }
      for (const each of observations) services.set(each.job, serviceCopyOf(context, result.value, each, shared))
      moment = { services, release: () => result.value.release() }
      return moment
    } finally {
      if (moment === undefined && result.status === 'fulfilled') await result.value.release()
    }
  }
  throw new Error(`the containers of project ${project} kept starting or stopping during the copy`)
}

const isKept = ({ mode }: DataItem): boolean => mode !== 'disposable'

const isRunning = ({ State }: ContainerDetails): boolean => State.Status === 'running'

const isFrozen = ({ job, items }: Observation): boolean => job.pauseMax > 0 && items.some(({ mode }) => !mode)

function sourceOf(job: BackupJob, item: DataItem): StagedSource {
  if (item.mode === 'write-once') return { item, mode: 'linked', job }
  if (item.mode === 'disposable') return { item, mode: 'empty' }
  return { item, mode: job.pauseMax > 0 ? 'frozen' : 'live' }
}

const sourcesToStage = ({ job, items, description }: Observation): StagedSource[] => [
  ...items.map((item) => sourceOf(job, item)),
  ...(description?.files ?? []).map((item): StagedSource => ({ item, mode: 'unfrozen' })),
]

function serviceCopyOf(
  context: RecoveryContext,
  staged: StagedBackup,
  observation: Observation,
  shared: Pick<SnapshotFacts, 'rootOwner' | 'counter' | 'isBeforeUpdate'>,
): ServiceCopy {
  const { files, host, root } = context
  const { job, items, skipped, description } = observation
  const { project, service, epoch, isNew, revision, interval } = job
  const manifests = manifestsTextOf(root, project, items)
  const at = staged.at - (staged.at % 1000)
  const plan = files.plan(project)
  const facts: SnapshotFacts = {
    ...shared,
    at,
    epoch,
    isNew,
    revision,
    interval,
    host,
    cluster: files.settings()?.cluster ?? '',
    services: union(plan?.services, plan?.lostServices),
    sizes: Object.fromEntries(items.map((item) => [item.name, staged.sizeOf(sourceOf(job, item))])),
    data: Object.fromEntries(items.map((item) => [item.name, dataIdentityOf(context, item)])),
    hasManifests: manifests !== undefined,
    disposable: items.flatMap((item) => (isKept(item) ? [] : item.name)),
  }
  const view = staged.view(repositoryNameOf(job), sourcesToStage(observation), {
    ...(manifests && { [manifestsFile]: manifests }),
    ...(description && { [containersFile]: JSON.stringify({ format: storedFormat, service, ...description.content }) }),
  })
  const pause = job.pauseMax > 0 && items.some((item) => staged.isFrozen(sourceOf(job, item))) ? staged.pause : 0
  return {
    upload: { ...view, at, host, tags: tagsOf(facts) },
    counter: shared.counter ?? 0,
    bytes: sizeOf(facts),
    pause,
    skipped,
    advice: items.flatMap((item) => staged.noticesOf(sourceOf(job, item))),
  }
}

/** @param staged undefined after a failure, which any writer may have caused */
async function haveChanged(
  context: RecoveryContext,
  observations: readonly Observation[],
  staged: StagedBackup | undefined,
): Promise<boolean> {
  const all = await context.engine.containers.list({})
  for (const before of observations) {
    const { job, items } = before
    const edited = items.filter((item) => staged?.isFrozen(sourceOf(job, item)) ?? true)
    const after = await observe(context, job, all).catch(() => undefined)
    if (after === undefined || signatureOf(after, edited) !== signatureOf(before, edited)) return true
  }
  return false
}

/** Changes when an item is replaced, or when a writer of the ordinary or of these items starts or stops. */
function signatureOf({ writers, editors, identities }: Observation, items: readonly DataItem[]): string {
  const containers = [...writers, ...items.flatMap(({ place }) => editors.get(place.path) ?? [])]
  return JSON.stringify([containers.map(({ Id, State }) => [Id, State.Status, State.StartedAt]).sort(), identities])
}

async function observe(
  context: RecoveryContext,
  job: BackupJob,
  all: readonly ContainerSummary[],
): Promise<Observation> {
  const { files, host, root } = context
  const { project, service } = job
  if (files.isSwapping(project)) throw new Error(`a restore of project ${project} is unfinished. Run the restore again`)
  const present = containersOfService(all, project, service).map((each) => mountListOf(each, job.dataModes))
  const own = present.length > 0 ? present : await prunedJobMounts(context, job, all)
  if (own.length === 0) throw new Error(`${service} has no container on ${host}. Run "docker rollcall compose up -d"`)
  const { items, skipped } = await dataItemsOf(context, own)
  if (items.length === 0)
    throw new Error(
      `${service} has no data that can be backed up${skipped.map((each) => `: ${each}`).join('')}. Set its label rollcall.backup to "off"`,
    )
  const keptItems = items.filter(isKept)
  const missing = keptItems.find(({ place }) => place.type === 'missing')
  if (missing) throw new Error(`${missing.title} does not exist on ${host}`)
  const writers = await writersOf(
    context,
    items.filter(({ mode }) => !mode),
  ).find()
  const editors = new Map<string, readonly ContainerDetails[]>()
  for (const item of items.filter(({ mode }) => mode === 'write-once'))
    editors.set(item.place.path, await writersOf(context, [item]).find())
  const identities = JSON.stringify(
    keptItems.map(({ place }) => [place.path, `${lstatSync(root + place.path, { bigint: true }).ino}`]),
  )
  return { job, items, skipped: union(skipped, innerNetworkMounts(root, items)), writers, editors, identities }
}

/** A prune removes a finished job, but the other members of its unit may read what only that job writes. */
async function prunedJobMounts(
  { failoverFiles }: RecoveryContext,
  { project, service }: BackupJob,
  all: readonly ContainerSummary[],
): Promise<MountList[]> {
  const plan = await failoverFiles.plan(unitNameOf({ project, service: dataUnit }))
  const isUnitHere = plan?.unit?.members.some((name) => containersOfService(all, project, name).length > 0)
  return isUnitHere && plan?.unit?.jobs.includes(service) ? plannedMounts(plan, service) : []
}

/** Explains each network mount inside the items. */
export function innerNetworkMounts(root: string, items: readonly DataItem[]): string[] {
  const table = new MountTable(root)
  return items
    .filter(isKept)
    .flatMap(({ place }) => table.networkPointsBelow(place.path))
    .map((point) => `the path ${point} is on a network mount`)
}
