/**
 * Carries out a restore. The download changes nothing. From the first stop until the data is complete, the project's record blocks other
 * commands, and no restart policy starts a container. A repeated restore begins again with the download, and sets aside whatever it finds.
 */

import type { Host } from 'rollcall-core/engine/hosts'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { sourcesOf, sourcesOverlap } from 'rollcall-core/model/backups/backed-up-containers'
import { momentOf, timeText } from 'rollcall-core/model/backups/backup-order'
import { intervalText } from 'rollcall-core/model/backups/backup-policy'
import { type RestoreRecord, unfinishedRestore, wholeProject } from 'rollcall-core/model/backups/backup-records'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { markFinished } from 'rollcall-core/model/jobs/finished-jobs'
import { pathsLabel } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { pruneAdvice } from 'rollcall-core/model/placement/wording'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { KeptImage, KeptMount } from 'rollcall-core/model/revision'
import { jsonLabel } from 'rollcall-core/model/stored-json'
import type { EmptyDirectory } from 'rollcall-recovery/moves/empty-directories'
import { fillFromImage } from '../../helper/image-content.ts'
import { isOtherData } from '../../model/backups/backup-choice.ts'
import { keepHostname } from '../../model/hostnames.ts'
import { withAnyCopy } from '../../resources/backups/backup-list.ts'
import type { ProvidedImage } from '../../resources/images/images.ts'
import type { Predecessor } from '../../resources/networks/inheritance.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { createFromSpecification } from '../create-container.ts'
import { originalsInStartOrder } from '../moves/move-plan.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { inspectProject } from '../relocation/original.ts'
import { startContainer } from '../revisions/rollback.ts'
import { discard } from '../updates/replacement.ts'
import { lacksContent } from './marked-data.ts'
import { type Recreation, specificationsOf } from './recreation.ts'
import type { CopiedItem, RestorePlan } from './restore-plan.ts'
import { restoredHosts, restoredTimes } from './restore-text.ts'
import { changedData, depthOf, type RestoredItem } from './restored-items.ts'
import { ownImageOf } from './service-versions.ts'

interface RestoreOptions {
  /** By container name, for a host that has left the catalog. */
  predecessors?: ReadonlyMap<string, Predecessor>
  /** Replaces the stopped containers, after the data is complete and before anything starts. */
  rollback?: { revision: number; replaceContainers(): Promise<void> }
}

interface Swap {
  /** Why no data was changed. */
  refusal?: string
  emptyDirectories: Map<Host, EmptyDirectory[]>
}

/** The data is in place, but a container does not become ready. */
export class StartFailure extends PluginError {
  /** One report for each container. */
  readonly faults: readonly string[]

  constructor(faults: readonly string[], advice: string) {
    super(500, [...faults, advice].join('\n'))
    this.faults = faults
  }
}

/** @throws PluginError */
export async function applyRestore(
  resources: Resources,
  deployment: Deployment,
  plan: RestorePlan,
  options: RestoreOptions = {},
): Promise<void> {
  const { state, history } = deployment
  const isResumed = state.record.restore !== undefined
  history.describe('restore')
  for (const { host, services } of plan.recreations)
    for (const [service, { revision }] of services)
      await history.attempt(service, ownImageOf(revision).name, ownImageOf(revision).version[0] ?? '', host.name)
  await download(resources, deployment, plan).catch(async (error) => {
    await discardDownloads(deployment, plan)
    throw isResumed
      ? error
      : new PluginError(500, `${messageOf(error).replace(/\.$/, '')}. Nothing was changed.`, { cause: error })
  })
  const predecessors = new Map([
    ...(options.predecessors ?? []),
    ...(await predecessorsOf(resources, deployment, plan)),
  ])
  for (const service of union(
    createdBy(plan),
    plan.stopped.map(({ identity }) => identity.service),
  ))
    await deployment.failover.suspend(service)
  const restore = await commit(resources, deployment, plan, options.rollback?.revision)
  let refusal: string | undefined
  try {
    await stopContainers(resources, deployment, plan)
    const swap = await swapData(resources, deployment, plan, !isResumed && plan.recreations.length === 0)
    refusal = swap.refusal
    for (const { host, request } of plan.networks) await resources.networks.create(request, [host])
    deployment.claims.returningLabels.push(
      ...plan.recreations.flatMap(specificationsOf).map(({ request }) => request.Labels),
    )
    for (const recreation of plan.recreations)
      await createContainers(resources, deployment, recreation, predecessors, plan)
    if (refusal === undefined) await options.rollback?.replaceContainers()
    for (const [host, directories] of swap.emptyDirectories) await prepareEmptyData(deployment, plan, host, directories)
    await deployment.observe()
    for (const { host, summary } of plan.stopped)
      if (state.containers.some(({ container }) => container.Id === summary.Id))
        await host.engine.containers.setRestartPolicy(summary.Id, restore.stopped[summary.Id]?.restartPolicy)
    if (!state.record.clone?.isIsolated) {
      if (refusal === undefined) deployment.backups.noteRestore(usersOfData(deployment, plan), plan.highestEpoch)
      await deployment.backups.apply()
    }
    delete state.record.restore
    await deployment.save()
  } catch (error) {
    state.record.restore = restore
    throw new PluginError(
      500,
      `${messageOf(error)}\n${unfinishedRestore(state.name, restore).message.replace(/^t/, 'T')}`,
      { cause: error },
    )
  }
  const wereRunning = plan.stopped.flatMap(({ name, summary }) => (restore.stopped[summary.Id]?.wasRunning ? name : []))
  const faults = await startContainers(resources, deployment, refusal ? wereRunning : plan.started)
  if (refusal) throw new Refusal([`${refusal}. The data was not changed.`, ...faults].join('\n'))
  // `up` would deploy the version that a rollback has just undone.
  const command = options.rollback ? `rollback ${state.name} ${options.rollback.revision}` : 'compose up -d'
  const advice =
    plan.cloneOf === undefined
      ? `Repair the service, and run "docker rollcall ${command}". Alternatively, restore an older backup with --at.`
      : `To see the logs, run "docker rollcall compose -p ${state.name} logs".`
  if (faults.length > 0)
    throw new StartFailure(faults, `The data is restored on ${listOf(restoredHosts(plan))}. ${advice}`)
}

const createdBy = ({ recreations }: RestorePlan): string[] =>
  recreations.flatMap(({ services }) => [...services.keys()])

const usersOfData = ({ state }: Deployment, plan: RestorePlan): string[] =>
  union(
    changedData(plan).flatMap(({ services }) => services),
    containersOf(state).flatMap(({ container }) =>
      sourcesOverlap(
        sourcesOf(container),
        changedData(plan).map(({ key }) => key),
      )
        ? serviceOf(container)
        : [],
    ),
  )

/** Everything that can take long or fail, while the services still run. */
async function download(resources: Resources, deployment: Deployment, plan: RestorePlan): Promise<void> {
  const { recovery, state } = deployment
  for (const { host, request } of plan.volumes) await host.engine.volumes.create(request)
  const downloads = plan.restored.filter(({ isIncluded }) => !isIncluded)
  // An inner directory replaces its part of the outer directory's download, and so comes later.
  const batchOf = (each: RestoredItem): string => {
    const isInner = downloads.some((other) => other !== each && isWithin(each.item.place.path, other.item.place.path))
    return [each.host.name, isInner && depthOf(each), each.choice.backup.service, momentOf(each.choice.backup)].join()
  }
  const copy = async (items: readonly CopiedItem[]): Promise<void> => {
    for (const { host, item, setAside } of items) {
      resources.log(`Copying ${setAside.name} on ${host.name}`)
      await recovery.call(host, 'copySetAside', state.name, item, setAside)
    }
  }
  const { inner = [], outer = [] } = Object.groupBy(plan.copies, ({ item }) =>
    downloads.some((other) => isWithin(item.place.path, other.item.place.path)) ? 'inner' : 'outer',
  )
  await copy(outer)
  for (const batch of Map.groupBy(downloads, batchOf).values()) {
    const {
      host,
      choice: { backup },
    } = batch[0] as RestoredItem
    const items = batch.map(({ item, choice: { name, subpath } }) => ({ ...item, name, subpath }))
    await withAnyCopy(resources, recovery, host, backup, (source, { place, snapshot }) => {
      resources.log(`Downloading the backup of ${backup.service} from ${place}`)
      return recovery.call(host, 'download', source, backup, snapshot, items, state.name)
    })
  }
  await copy(inner)
  for (const { host, services } of plan.recreations)
    for (const version of services.values()) {
      const { revision, backedUp } = version
      const mounts = revision.mounts.filter(({ path, files }) => files === undefined && backedUp?.content.files[path])
      if (backedUp === undefined || mounts.length === 0) continue
      await deployment.revisions.noteHost(host)
      // The contents of all mounts must be on one host.
      if (version.text !== '') await deployment.revisionFiles.write(version, host)
      version.host = host
      const withFiles = new Map<KeptMount, KeptMount>()
      for (const mount of mounts) {
        const files = await withAnyCopy(resources, recovery, host, backedUp.backup, (source, { snapshot }) =>
          recovery.call(host, 'downloadFiles', source, backedUp.backup, snapshot.id, mount.path, state.name),
        )
        withFiles.set(mount, { ...mount, files })
      }
      version.revision = { ...revision, mounts: revision.mounts.map((mount) => withFiles.get(mount) ?? mount) }
    }
}

/** Docker refuses to remove a volume that a container mounts. */
async function discardDownloads({ recovery }: Deployment, plan: RestorePlan): Promise<void> {
  for (const host of union(changedData(plan).map((each) => each.host)))
    await recovery.call(host, 'discard').catch(() => {})
  for (const { host, request } of plan.volumes) await host.engine.volumes.remove(request.Name).catch(() => {})
}

async function predecessorsOf(
  { networks }: Resources,
  { state }: Deployment,
  { replaced, recreations }: RestorePlan,
): Promise<[string, Predecessor][]> {
  if (recreations.length === 0) return []
  const formerHosts = union(
    replaced.map(({ host }) => host),
    Object.values(state.record.replacedContainers ?? {}),
  )
  const announced = await Promise.all(formerHosts.map((name) => networks.announcedContainers(name)))
  const present = containersOf(state).map(({ container }): [string, Predecessor] => [
    container.Names[0]?.slice(1) ?? '',
    container,
  ])
  return [...announced.flatMap((containers) => [...containers]), ...present]
}

/** From here on, the data belongs on the hosts of the restore. */
async function commit(
  { records }: Resources,
  deployment: Deployment,
  plan: RestorePlan,
  revision: number | undefined,
): Promise<RestoreRecord> {
  const { service = wholeProject, restored, stopped, recreations, replaced, started } = plan
  const { record } = deployment.state
  const [host = '', ...otherHosts] = union(
    restoredHosts(plan),
    stopped.map((each) => each.host.name),
  )
  const before = stopped.map(({ summary, details }) => [
    summary.Id,
    {
      restartPolicy: details.HostConfig.RestartPolicy,
      wasRunning: /^(running|restarting|paused)$/.test(summary.State),
    },
  ])
  const restore: RestoreRecord = {
    service,
    host,
    otherHosts,
    revision,
    cloneOf: plan.cloneOf,
    started,
    at: restored.length > 0 ? timeText(Math.max(...restoredTimes(plan))) : (record.restore?.at ?? ''),
    services: union(...restored.map(({ services }) => services)),
    moments: union(restored.map(({ choice }) => momentOf(choice.backup))),
    created: createdBy(plan),
    stopped: { ...Object.fromEntries(before), ...record.restore?.stopped },
  }
  const former = structuredClone(record)
  record.restore = restore
  for (const { Id, host: name } of replaced) {
    record.replacedContainers = { ...record.replacedContainers, [Id]: name }
    // The proxy hides the outdated containers from Compose.
    record.outdatedContainers = { ...record.outdatedContainers, [Id]: name }
  }
  record.containers = record.containers.filter(({ Id }) => !replaced.some((each) => each.Id === Id))
  for (const recreation of recreations) {
    for (const key of specificationsOf(recreation).flatMap(
      ({ request }) => jsonLabel<string[]>(request.Labels, pathsLabel) ?? [],
    ))
      for (const { paths } of Object.values(record.services)) if (key in paths) paths[key] = [recreation.host.name]
    for (const name of recreation.services.keys()) {
      // A new cluster has no record of ROLLCALL_BACKUP.
      const interval = Object.hasOwn(record.services, name)
        ? undefined
        : restored.find(({ choice }) => choice.backup.service === name)?.choice.backup.interval
      Object.assign(
        serviceRecordIn(record, name),
        { replicas: { 1: recreation.host.name } },
        interval && { defaultBackup: intervalText(interval) },
      )
    }
  }
  for (const [name, state] of plan.heldJobs) if (state === 'finished') serviceRecordIn(record, name).isFinished = true
  await deployment.save().catch(async (error) => {
    // The write may have taken effect. Saving the former record at the end of the deployment then undoes it.
    deployment.state.record = { ...former, recoveryHosts: { ...former.recoveryHosts, [host]: '' } }
    throw error
  })
  for (const recreation of recreations) {
    const mounts = specificationsOf(recreation).flatMap(({ request }) => requestedMounts(request))
    for (const name of union(
      mounts.flatMap(({ type, source }) => (type === 'volume' && !isAnonymousVolume(source) ? source : [])),
    )) {
      const isShared = record.dataModes?.[`volume:${name}`] === 'shared'
      const request = requestFor(await recreation.host.engine.volumes.inspect(name))
      await records.changeVolume(name, (stored) => ({
        request,
        ...stored,
        hosts: { ...(isShared && stored?.hosts), [recreation.host.name]: 'created' },
        adoptedHosts: undefined,
      }))
    }
  }
  return restore
}

async function stopContainers(
  { log }: Resources,
  deployment: Deployment,
  { stopped, recreations }: RestorePlan,
): Promise<void> {
  if (recreations.length > 0) await deployment.observe()
  await deployment.backups.retireReplaced()
  for (const { host, name, summary } of stopped.toReversed()) {
    log(`Stopping ${name} on ${host.name}`)
    await deployment.confirmLock()
    await host.engine.containers.stopAndHold(summary.Id)
  }
  // An interrupted restore has created these.
  for (const { host, services } of recreations)
    for (const each of containersOf(deployment.state))
      if (each.host === host.name && services.has(serviceOf(each.container)))
        await discard({ host, id: each.container.Id })
}

/** @param canGiveUp whether the project is still as it was */
async function swapData(
  { log }: Resources,
  deployment: Deployment,
  plan: RestorePlan,
  canGiveUp: boolean,
): Promise<Swap> {
  const { recovery } = deployment
  const emptyDirectories: Swap['emptyDirectories'] = new Map()
  const { restored, lacked } = plan
  const hosts = union(changedData(plan).map(({ host }) => host))
  for (const host of hosts) {
    await deployment.confirmLock()
    const result = await recovery.call(host, 'swap', deployment.state.name)
    if ('refusal' in result) {
      if (canGiveUp && host === hosts[0]) return { refusal: `${host.name}: ${result.refusal}`, emptyDirectories }
      throw new Refusal(`${host.name}: ${result.refusal}`)
    }
    if (result.emptyDirectories.length > 0) emptyDirectories.set(host, result.emptyDirectories)
    if (result.removals.length > 0) log(pruneAdvice(deployment.state.name, host.name))
    const included = restored
      .filter((each) => each.host === host && each.isIncluded)
      .map((each) => ({
        item: each.item,
        id: (each.choice.subpath === '' && !isOtherData(each, each.choice) && each.choice.identity?.id) || '',
      }))
    const empty = lacked.flatMap((each) =>
      each.host === host && !each.item.volume && each.item.place.type === 'missing' ? { item: each.item } : [],
    )
    if (included.length + empty.length > 0)
      await recovery.call(host, 'provideMounts', deployment.state.name, [...included, ...empty])
  }
  return { emptyDirectories }
}

/** Call when all containers exist. Disposable volumes get the files of the image, as at a first start, and keep the owner of the backup. */
async function prepareEmptyData(
  { recovery }: Deployment,
  { restored, stopped }: RestorePlan,
  host: Host,
  directories: readonly EmptyDirectory[],
): Promise<void> {
  const volumes = restored.flatMap(
    (each) => (each.host === host && lacksContent(each.choice) && each.item.volume) || [],
  )
  // A rollback may have replaced the container.
  for (const { details } of stopped.filter((each) => each.host === host))
    if (volumes.length > 0 && (await host.engine.containers.find(details.Id)))
      await fillFromImage(host, details, volumes)
  await recovery.call(host, 'restoreOwners', directories)
}

async function createContainers(
  resources: Resources,
  deployment: Deployment,
  { host, services, images }: Recreation,
  predecessors: ReadonlyMap<string, Predecessor>,
  { hostnames, heldJobs }: RestorePlan,
): Promise<void> {
  for (const version of services.values()) {
    await deployment.files.restore(host, version, version.revision.mounts)
    for (const specification of version.revision.containers) {
      const provideImage = async ({ target }: KeptImage): Promise<ProvidedImage> =>
        images.get(specification.images.find((image) => image.target === target) as KeptImage) as ProvidedImage
      resources.log(`Creating ${specification.name} on ${host.name}`)
      await createFromSpecification(resources, deployment, specification, host, {
        predecessor: predecessors.get(specification.name),
        provideImage,
        edit(request) {
          keepHostname(request, hostnames.get(specification.name))
          if (heldJobs.get(version.revision.service) === 'finished') markFinished(request)
        },
      })
    }
  }
}

/** In the order of `depends_on`, across all hosts. @returns the failures */
async function startContainers(
  resources: Resources,
  deployment: Deployment,
  names: readonly string[],
): Promise<string[]> {
  const faults: string[] = []
  for (const { host, name, summary } of originalsInStartOrder(await inspectProject(resources, deployment.state))) {
    if (!names.includes(name)) continue
    resources.log(`Starting ${name} on ${host.name}`)
    await startContainer(resources, { host, id: summary.Id })
      .then(() => resources.networks.untilForwarded(host, summary.Id))
      .catch((error) => faults.push(messageOf(error)))
  }
  return faults
}
