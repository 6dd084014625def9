/** Makes a clone, and replaces the data of a project that began as a clone. Both are restores from the backups of another project. */

import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { unfinishedRestore } from 'rollcall-core/model/backups/backup-records'
import { mountListOf } from 'rollcall-core/model/backups/mount-list'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import { type CloneRecord, emptyProjectRecord, type ProjectRecord } from 'rollcall-core/model/project-record'
import { backupsUpTo, likeliestFirst } from '../../model/backups/backup-arrivals.ts'
import { refreshAdvice, removalCommand } from '../../model/clones/clone-refusals.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { beginDeployment, type Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { inspectProject } from '../relocation/original.ts'
import { applyRestore, StartFailure } from '../restores/restore.ts'
import { usersToStop } from '../restores/restore-obstacles.ts'
import type { RestorePlan } from '../restores/restore-plan.ts'
import { planStarts } from '../restores/restored-containers.ts'
import { type CloneChoice, type ClonePlan, planClone, requireDiskSpace } from './clone-plan.ts'
import { removeClone } from './clone-removal.ts'
import type { CloneSource } from './clone-source.ts'
import { timeOfData } from './clone-text.ts'
import { findSetAside, planClonedData, type SourceMoment } from './cloned-data.ts'

export interface DataRequest {
  /** Undefined for the newest data. */
  at: Millis | undefined
  usesSetAside: boolean
  host: Host | undefined
}

export const beginCloning = (resources: Resources, name: string): Promise<Deployment> =>
  beginDeployment(resources, name, { resumesRestore: true, areImagesRecorded: true })

/**
 * Takes the lock of a new clone, and records the clone. Removes an unfinished clone of the same name first.
 * @throws Refusal if the name is taken
 */
export async function beginClone(
  resources: Resources,
  name: string,
  clone: Pick<CloneRecord, 'source' | 'isTest'>,
): Promise<Deployment> {
  // The start of a deployment would adopt the containers of plain Compose.
  const containers = await resources.hosts.collect<{ Labels: Record<string, string> }[]>('/containers/json?all=1')
  const isRunning = containers.some(({ value }) =>
    value.some(({ Labels }) => composeIdentity(Labels)?.project === name),
  )
  if (isRunning && (await resources.records.project(name)).clone === undefined) throw nameTaken(name)
  const deployment = await beginCloning(resources, name)
  try {
    const { record } = deployment.state
    const former = record.clone
    if (former?.isIsolated && (former.at === undefined || (former.isTest && clone.isTest))) {
      resources.log(`Removing the unfinished clone ${name}`)
      await removeClone(resources, deployment)
      await deployment.release()
      return await beginClone(resources, name, clone)
    }
    if (former) {
      const removal = former.isIsolated
        ? ` To delete the clone, run "${removalCommand(name)}".`
        : ' For a new, isolated clone, choose another name.'
      throw new Refusal(`${name} is a clone of ${former.source} already. ${refreshAdvice(name, former)}${removal}`)
    }
    if (JSON.stringify(record) !== JSON.stringify(emptyProjectRecord())) throw nameTaken(name)
    record.clone = { ...clone, host: '', isIsolated: true }
    await deployment.save()
    return deployment
  } catch (error) {
    await deployment.release()
    throw error
  }
}

const nameTaken = (name: string): Refusal =>
  new Refusal(`the name ${name} belongs to another project. Choose another name for the clone.`)

/** @throws PluginError if the source has no such data */
export async function momentOf(resources: Resources, source: CloneSource, request: DataRequest): Promise<SourceMoment> {
  const { name } = source.state
  const setAside = request.usesSetAside ? await findSetAside(resources, source, request.at, request.host) : undefined
  const all = await source.backups()
  if (setAside) {
    const backups = backupsUpTo(setAside.at, all, Date.now())
    return { source, setAside, backups, at: undefined, services: await source.servicesAt(backups, setAside.at) }
  }
  const { at } = request
  if (all.length === 0 && Object.keys(source.state.record.services).length === 0)
    throw new PluginError(
      404,
      `there is neither a project ${JSON.stringify(name)} nor a backup of such a project. To list the backups, run "docker rollcall backup ls".`,
    )
  if (all.length === 0)
    throw new PluginError(
      404,
      `no backup found for project ${name}. To turn backups on, add "x-rollcall: {backup: 1h}" to its Compose file, and run "docker rollcall compose up -d".`,
    )
  const eligible = likeliestFirst(all, at, Date.now()).filter((each) => each.at <= (at ?? Infinity))
  if (at !== undefined && eligible.length === 0)
    throw new Refusal(
      `there is no backup from ${timeText(at)} or earlier. The oldest backup is from ${timeText(Math.min(...all.map((each) => each.at)))}.`,
    )
  return { source, setAside, backups: all, at, services: await source.servicesAt(eligible, eligible[0]?.at) }
}

/** @throws StartFailure if the clone is complete, but a service does not become ready */
export async function applyClone(
  resources: Resources,
  deployment: Deployment,
  { source }: SourceMoment,
  { host, restore }: ClonePlan,
): Promise<void> {
  const { state, revisionFiles } = deployment
  const versions = restore.recreations.flatMap(({ services }) => [...services.values()])
  const isNew = state.record.clone?.at === undefined
  Object.assign(state.record.clone as CloneRecord, { host: host.name })
  // A restore gives the backups of the source to each service without a record.
  for (const { revision } of versions) serviceRecordIn(state.record, revision.service)
  await deployment.save()
  if (isNew) await deployment.recovery.call(host, 'createClone', state.name)
  for (const version of versions) {
    await revisionFiles.copyContents(source.revisionFiles, version, host)
    version.host = host
  }
  await applyClonedData(resources, deployment, restore)
}

export async function applyClonedData(resources: Resources, deployment: Deployment, plan: RestorePlan): Promise<void> {
  const noteData = async (): Promise<void> => {
    Object.assign(deployment.state.record.clone as CloneRecord, { at: timeOfData(plan) })
    // The record has a directory only once its container has started.
    await deployment.observe()
  }
  try {
    await applyRestore(resources, deployment, plan)
  } catch (error) {
    deployment.history.fail(messageOf(error))
    if (error instanceof StartFailure) await noteData()
    throw error
  }
  await noteData()
}

/** @returns the record of the clone @throws Refusal unless the project began as a clone of this source */
export function requireCloneOf(name: string, { clone, restore }: ProjectRecord, source: string): CloneRecord {
  if (clone?.at === undefined)
    throw new Refusal(
      `${name} ${clone ? 'is an unfinished clone' : 'did not begin as a clone'}, so --replace does not change its data. To make a new clone, leave out --replace${clone ? '' : ', and choose a new name'}.`,
    )
  if (clone.source !== source)
    throw new Refusal(
      `${name} is a clone of ${clone.source}, not of ${source}. Run "docker rollcall clone --replace ${clone.source} ${name}".`,
    )
  if (restore && restore.cloneOf === undefined) throw unfinishedRestore(name, restore)
  return clone
}

/** After `down`, an isolated clone gets its containers again. Otherwise, the containers stay. @throws Refusal */
export async function planReplacement(
  resources: Resources,
  deployment: Deployment,
  moment: SourceMoment,
  services: CloneChoice['services'],
): Promise<ClonePlan | RestorePlan> {
  const { state } = deployment
  const { name, record } = state
  const clone = record.clone as CloneRecord
  await deployment.requireHostsOf(undefined, 'Try again when the host is back.')
  const containers = containersOf(state)
  if (clone.isIsolated && (containers.length === 0 || record.restore?.created.length)) {
    const host = deployment.reachableHost(clone.host, name, 'Try again when the host is back.')
    return planClone(resources, deployment, moment, { services, host, isNew: false })
  }
  if (containers.length === 0)
    throw new Refusal(`${name} has no containers. Run "docker rollcall compose -p ${name} up -d" first.`)
  const present = union(containers.map(({ container }) => serviceOf(container)))
  const unknown = services.find((service) => !present.includes(service))
  if (unknown !== undefined)
    throw new PluginError(404, `${name} has no service ${JSON.stringify(unknown)}. Its services: ${listOf(present)}`)
  const chosen = containers.filter(({ container }) => services.length === 0 || services.includes(serviceOf(container)))
  const targets = chosen.map(({ host, container }) => {
    const service = serviceOf(container)
    const list = mountListOf(container)
    // A clone also has the data that only the services outside the clone write.
    const ownPaths = mountsInLabels(container.Labels).flatMap((mount) =>
      mount.isData ? pathOnHost({ project: name, adoptedDirectory: undefined }, mount) : [],
    )
    const mounts = list.mounts.map((each) => ({
      ...each,
      RW: each.RW || (clone.isIsolated && (each.Type === 'volume' || ownPaths.includes(each.Source))),
    }))
    return { service, host: deployment.reachableHost(host, service), dataHost: '', mounts: [{ ...list, mounts }] }
  })
  const plan = await planClonedData(deployment, moment, targets, [])
  const filled = [...plan.restored, ...plan.copies]
  if (filled.length === 0) throw new Refusal(`the backups of ${clone.source} have no data that ${name} mounts.`)
  for (const [host, items] of Map.groupBy(filled, (each) => each.host)) {
    const users = await deployment.recovery.call(
      host,
      'users',
      items.map(({ item }) => item),
    )
    const foreign = users.find(({ Labels }) => composeIdentity(Labels)?.project !== name)
    if (foreign)
      throw new Refusal(
        `${foreign.Names[0]?.slice(1)} on ${host.name} belongs to another project, and also mounts data of ${name}. Give ${name} its own data first.`,
      )
    await requireDiskSpace(deployment, host, plan)
  }
  const originals = await inspectProject(resources, state)
  plan.stopped = await usersToStop(deployment, originals, plan)
  plan.started = planStarts({ deployment, versions: new Map() }, plan, originals)
  return plan
}
