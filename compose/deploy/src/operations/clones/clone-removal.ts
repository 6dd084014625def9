/**
 * Removes an isolated clone, also an unfinished clone. Any holder of the deploy token can write a record, so only the labels and the
 * marker on the host decide what is deleted. The record goes last, so that the same command finishes an interrupted removal.
 */

import { cloneLabel } from 'registry/clones'
import { filterQuery } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { PluginError } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import { cloneNetworkOf } from '../../model/clones/isolation.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'

/** Release the lock afterwards, instead of ending the deployment. @param keepsData as `down` without `--volumes` */
export async function removeClone(
  resources: Resources,
  deployment: ProjectWithRevisions,
  { keepsData = false } = {},
): Promise<void> {
  const { state } = deployment
  const { name } = state
  const hostName = state.record.clone?.host ?? ''
  const advice = `Try again when ${hostName} is back.`
  const isInCluster = resources.hosts.all.some((each) => each.name === hostName)
  const host = isInCluster ? deployment.reachableHost(hostName, name, advice) : undefined
  if (!keepsData) delete state.record.clone?.at
  await deployment.save()
  if (host) await removeContainers(resources, deployment, host, keepsData)
  await deployment.observe()
  await deployment.revisions.removeAll()
  if (keepsData) return deployment.save()
  if (host) await removeData(resources, deployment, host)
  for (const volume of Object.values(state.record.services).flatMap(({ volumes }) => volumes))
    await resources.records.changeVolume(volume, (stored) =>
      stored?.request.Labels?.[cloneLabel] === name ? undefined : stored,
    )
  const { hosts: uncleared } = await readRevisions(resources.registry, name)
  if (uncleared.length > 0) throw new PluginError(500, `image tags or files of ${name} remain on ${listOf(uncleared)}`)
  await resources.images.versions.forgetProject(name)
  await deployment.history.erase()
  state.record = emptyProjectRecord()
  await deployment.save()
}

/** Through the context, only the removal of a volume tells `down --volumes` from `down`. The end of the deployment removes the rest. */
export async function noteVolumeRemoval(deployment: LockedProject): Promise<void> {
  const { state } = deployment
  if (!state.record.clone?.isIsolated) return
  await deployment.observe()
  if (state.record.containers.length === 0) delete state.record.clone?.at
  await deployment.save()
}

/** For a project that began as a clone, once `up` has replaced all containers in that network. */
export async function removeUnusedNetwork({ hosts }: Resources, { state }: LockedProject): Promise<void> {
  const { clone } = state.record
  const host = (await hosts.reachable()).find(({ name }) => name === clone?.host)
  if (host === undefined || state.containers.some(({ container }) => cloneLabel in container.Labels)) return
  await removeNetwork(host, state.name)
}

async function removeNetwork({ engine }: Host, clone: string): Promise<void> {
  await engine.call('DELETE', `/networks/${cloneNetworkOf(clone)}`).catch((error) => {
    if (error.status !== 404) throw error
  })
}

async function removeContainers(
  { log }: Resources,
  deployment: LockedProject,
  host: Host,
  stopsFirst: boolean,
): Promise<void> {
  const { name } = deployment.state
  const { engine } = host
  await deployment.confirmLock()
  const containers = await engine.containers.list({ label: [`${cloneLabel}=${name}`] })
  await Promise.all(
    containers.map(async ({ Id, Names }) => {
      log(`Removing ${Names[0]?.slice(1)} on ${host.name}`)
      if (stopsFirst) await engine.containers.stop(Id)
      await (stopsFirst ? engine.containers.remove(Id) : engine.containers.discard(Id))
    }),
  )
  await removeNetwork(host, name)
}

async function removeData({ log, records }: Resources, deployment: LockedProject, host: Host): Promise<void> {
  const { name } = deployment.state
  const query = filterQuery({ label: [`${cloneLabel}=${name}`] })
  const { Volumes } = await host.engine.call<{ Volumes: Volume[] | null }>('GET', `/volumes?${query}`)
  log(`Deleting the volumes and directories of ${name} on ${host.name}`)
  await deployment.confirmLock()
  for (const { Name } of Volumes ?? []) {
    await records.changeVolume(Name, () => undefined)
    await host.engine.volumes.remove(Name)
  }
  await deployment.recovery.call(host, 'deleteClone', name)
}
