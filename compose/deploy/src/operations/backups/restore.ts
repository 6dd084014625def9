/**
 * Carries out a restore. The download changes nothing. From the first stop until the data is complete, the project's record blocks other
 * commands, and no restart policy starts a container. A repeated restore begins again with the download, and sets aside whatever it finds.
 */
import type { ContainerOnHost, Host } from '../../engine/hosts.ts'
import { type Backup, type BackupCopy, timeText } from '../../model/backups/backup-choice.ts'
import { type RestoreRecord, unfinishedRestore } from '../../model/backups/backup-records.ts'
import type { BackupSource } from '../../model/backups/recovery-plan.ts'
import { HostUnreachable, messageOf, PluginError, Refusal } from '../../model/errors.ts'
import { pathsLabel } from '../../model/labels.ts'
import { isAnonymousVolume, serviceRecordIn, union } from '../../model/observed-record.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import { isJob, type KeptImage } from '../../model/revision.ts'
import { jsonLabel } from '../../model/stored-json.ts'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { ProvidedImage } from '../../resources/images/images.ts'
import type { Predecessor } from '../../resources/networks/inheritance.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { createFromSpecification } from '../create-container.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { startContainer } from '../revisions/rollback.ts'
import { discard } from '../updates/replacement.ts'
import type { RestorePlan } from './restore-plan.ts'

type Startable = ContainerOnHost & { name: string }

/** @param knownPredecessors by container name, for a host that has left the catalog @throws PluginError */
export async function applyRestore(
  resources: Resources,
  deployment: Deployment,
  plan: RestorePlan,
  knownPredecessors: ReadonlyMap<string, Predecessor> = new Map(),
): Promise<void> {
  const { state, history } = deployment
  const { host, downloads, recreation } = plan
  const isResumed = state.record.restore !== undefined
  history.describe('restore')
  for (const { revision } of recreation?.services.map(({ stored }) => stored) ?? [])
    for (const { name, version } of revision.containers[0]?.images.slice(0, 1) ?? [])
      await history.attempt(revision.service, name, version[0] ?? '', host.name)
  const images = await prepare(resources, deployment, plan).catch(async (error) => {
    await removeEmptyVolumes(deployment, plan)
    throw isResumed
      ? error
      : new PluginError(500, `${messageOf(error).replace(/\.$/, '')}. Nothing was changed.`, { cause: error })
  })
  const predecessors = new Map([...knownPredecessors, ...(await predecessorsOf(resources, deployment, plan))])
  for (const service of union(
    [plan.service],
    plan.stopped.map(({ identity }) => identity.service),
  ))
    await deployment.failover.suspend(service)
  const restore = await commit(resources, deployment, plan)
  let startable: Startable[]
  let refusal: string | undefined
  try {
    await stopContainers(resources, deployment, plan)
    await deployment.confirmLock()
    const result = await deployment.backups.recovery.call(host, 'swap', state.name)
    if ('refusal' in result) {
      refusal = `${host.name}: ${result.refusal}`
      if (isResumed || recreation) throw new Refusal(refusal)
    } else {
      if (result.removals.length > 0)
        resources.log(
          [`When you no longer need the previous data, run as root on ${host.name}:`, ...result.removals].join('\n  '),
        )
      for (const { backup, highestEpoch } of downloads) deployment.backups.noteRestore(backup.service, highestEpoch)
    }
    startable = [
      ...(await createContainers(resources, deployment, plan, images, predecessors)),
      ...(await reinstate(plan, restore, refusal)),
    ]
    await deployment.observe()
    await deployment.backups.apply()
    delete state.record.restore
    delete serviceRecordIn(state.record, plan.service).isStopped
    await deployment.save()
  } catch (error) {
    state.record.restore = restore
    throw new PluginError(
      500,
      `${messageOf(error)}\n${unfinishedRestore(state.name, restore).message.replace(/^t/, 'T')}`,
      { cause: error },
    )
  }
  const faults: string[] = []
  for (const container of startable) {
    resources.log(`Starting ${container.name} on ${host.name}`)
    await startContainer(resources, container)
      .then(() => resources.networks.untilForwarded(host, container.id))
      .catch((error) => faults.push(messageOf(error)))
  }
  if (refusal) throw new Refusal([`${refusal}. The data was not changed.`, ...faults].join('\n'))
  if (faults.length > 0)
    throw new PluginError(
      500,
      `${faults.join('\n')}\nThe data is restored on ${host.name}. Repair the service, and run "docker rollcall compose up -d". Alternatively, restore an older backup with --at.`,
    )
}

/** Everything that can take long or fail, while the service still runs. */
async function prepare(
  resources: Resources,
  deployment: Deployment,
  plan: RestorePlan,
): Promise<Map<KeptImage, ProvidedImage>> {
  const { host, downloads, recreation } = plan
  const { recovery } = deployment.backups
  const images = new Map<KeptImage, ProvidedImage>()
  for (const { stored } of recreation?.services ?? [])
    for (const image of stored.revision.containers.flatMap((each) => each.images))
      images.set(image, await resources.images.provideKept(host, deployment.state.name, image))
  for (const { request } of recreation?.volumes ?? []) await host.engine.volumes.create(request)
  for (const { backup, items } of downloads)
    await withAnyCopy(resources, recovery, host, backup, (source, { place, snapshot }) => {
      resources.log(`Downloading the backup of ${backup.service} from ${place}`)
      return recovery.call(host, 'download', source, backup, snapshot, items)
    })
  return images
}

/** Tries each copy of the backup, the nearest first. @param host reads the copy */
export async function withAnyCopy(
  resources: Resources,
  recovery: RecoveryHosts,
  host: Host,
  backup: Backup,
  read: (source: BackupSource, copy: BackupCopy) => Promise<void>,
): Promise<void> {
  const distance = ({ place, isOnHost }: BackupCopy): number => (place === host.name ? 0 : isOnHost ? 1 : 2)
  const sourceOf = async ({ place, isOnHost }: BackupCopy): Promise<BackupSource> => {
    if (place === host.name) return { kind: 'local' }
    if (isOnHost) return recovery.call(resources.hosts.all.find(({ name }) => name === place) as Host, 'share', backup)
    const settings = await readSettings(recovery, await settingsVersion(resources, 'stale'))
    if (settings) await recovery.call(host, 'writeSettings', settings)
    return { kind: 'target', url: place }
  }
  const copies = backup.copies.toSorted((one, other) => distance(one) - distance(other))
  for (const copy of copies) {
    try {
      return await read(await sourceOf(copy), copy)
    } catch (error) {
      if (copy === copies.at(-1) || (error instanceof HostUnreachable && error.host === host.name)) throw error
      resources.log(`Warning: ${messageOf(error)}. Trying another copy.`)
    }
  }
}

/** Docker refuses to remove a volume that a container mounts. */
async function removeEmptyVolumes({ backups }: Deployment, { host, recreation }: RestorePlan): Promise<void> {
  await backups.recovery.call(host, 'discard').catch(() => {})
  for (const { request } of recreation?.volumes ?? []) await host.engine.volumes.remove(request.Name).catch(() => {})
}

async function predecessorsOf(
  { networks }: Resources,
  { state }: Deployment,
  { replaced, recreation }: RestorePlan,
): Promise<[string, Predecessor][]> {
  if (recreation === undefined) return []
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

/** From here on, the data belongs on the host of the restore. */
async function commit({ records }: Resources, deployment: Deployment, plan: RestorePlan): Promise<RestoreRecord> {
  const { service, host, downloads, stopped, recreation, replaced } = plan
  const { record } = deployment.state
  const before = stopped.map(({ summary, details }) => [
    summary.Id,
    {
      restartPolicy: details.HostConfig.RestartPolicy,
      wasRunning: /^(running|restarting|paused)$/.test(summary.State),
    },
  ])
  const restore: RestoreRecord = {
    ...{ service, host: host.name, at: timeText(downloads[0]?.backup.at ?? 0) },
    created: recreation?.services.map((each) => each.service) ?? [],
    stopped: { ...Object.fromEntries(before), ...record.restore?.stopped },
  }
  const requests =
    recreation?.services.flatMap(({ stored }) => stored.revision.containers.map(({ request }) => request)) ?? []
  const former = structuredClone(record)
  record.restore = restore
  for (const { Id, host: name } of replaced) {
    record.replacedContainers = { ...record.replacedContainers, [Id]: name }
    // Release 0.6.0 knows only this field.
    record.outdatedContainers = { ...record.outdatedContainers, [Id]: name }
  }
  record.containers = record.containers.filter(({ Id }) => !replaced.some((each) => each.Id === Id))
  for (const key of requests.flatMap(({ Labels }) => jsonLabel<string[]>(Labels, pathsLabel) ?? []))
    for (const { paths } of Object.values(record.services)) if (key in paths) paths[key] = [host.name]
  for (const name of restore.created) serviceRecordIn(record, name).replicas = { 1: host.name }
  await deployment.save().catch(async (error) => {
    // The write may have taken effect. Saving the former record at the end of the deployment then undoes it.
    deployment.state.record = { ...former, recoveryHosts: { ...former.recoveryHosts, [host.name]: '' } }
    throw error
  })
  const volumes = requests
    .flatMap(requestedMounts)
    .filter(({ type, source }) => type === 'volume' && !isAnonymousVolume(source))
  for (const name of union(volumes.map(({ source }) => source))) {
    const request = requestFor(await host.engine.volumes.inspect(name))
    await records.changeVolume(name, (stored) => ({
      request,
      ...stored,
      hosts: { [host.name]: 'created' },
      adoptedHosts: undefined,
    }))
  }
  return restore
}

async function stopContainers(
  { log }: Resources,
  deployment: Deployment,
  { host, stopped, recreation }: RestorePlan,
): Promise<void> {
  if (recreation) await deployment.observe()
  await deployment.backups.retireReplaced()
  for (const { name, summary } of stopped.toReversed()) {
    log(`Stopping ${name} on ${host.name}`)
    await deployment.confirmLock()
    await host.engine.containers.setRestartPolicy(summary.Id, { Name: 'no' })
    await host.engine.containers.stop(summary.Id)
  }
  // An interrupted restore has created these.
  for (const { service } of recreation?.services ?? [])
    for (const { container } of containersOf(deployment.state, service).filter((each) => each.host === host.name))
      await discard({ host, id: container.Id })
}

async function createContainers(
  resources: Resources,
  deployment: Deployment,
  { host, recreation }: RestorePlan,
  images: ReadonlyMap<KeptImage, ProvidedImage>,
  predecessors: ReadonlyMap<string, Predecessor>,
): Promise<Startable[]> {
  const startable: Startable[] = []
  for (const request of recreation?.networks ?? []) await resources.networks.create(request, [host])
  for (const { stored, shouldRun } of recreation?.services ?? []) {
    await deployment.files.restore(host, stored, stored.revision.mounts)
    for (const specification of stored.revision.containers) {
      const { name } = specification
      const provideImage = async ({ target }: KeptImage): Promise<ProvidedImage> =>
        images.get(specification.images.find((image) => image.target === target) as KeptImage) as ProvidedImage
      resources.log(`Creating ${name} on ${host.name}`)
      const container = await createFromSpecification(resources, deployment, specification, host, {
        predecessor: predecessors.get(name),
        provideImage,
      })
      if (shouldRun) startable.push({ ...container, name })
    }
  }
  return startable
}

/** Gives the stopped containers their restart policies again. @returns those that should run */
async function reinstate(
  { service, host, stopped }: RestorePlan,
  restore: RestoreRecord,
  refusal: string | undefined,
): Promise<Startable[]> {
  const startable: Startable[] = []
  for (const { name, summary, identity } of stopped) {
    const { restartPolicy, wasRunning } = restore.stopped[summary.Id] as RestoreRecord['stopped'][string]
    await host.engine.containers.setRestartPolicy(summary.Id, restartPolicy)
    const isRestored =
      identity.service === service &&
      refusal === undefined &&
      !isJob(
        service,
        stopped.map((each) => each.summary.Labels),
      )
    if (wasRunning || isRestored) startable.push({ host, id: summary.Id, name })
  }
  return startable
}
