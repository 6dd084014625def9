/** A clone that is deleted while its host is abandoned stays on that host, with real data and keys, until the host is readmitted. */

import { cloneLabel } from 'registry/clones'
import { filterQuery } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type { Labels, Volume } from 'rollcall-core/model/docker-shapes'
import { union } from 'rollcall-core/model/lists'
import { cloneNetworkOf } from '../../model/clones/isolation.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { releaseImages } from '../../resources/images/kept-images.ts'
import type { Resources } from '../../resources/resources.ts'

/** The volumes of a clone keep their label when its isolation ends, so the marker on the host decides. */
export async function deletedClonesOn(resources: Resources, host: Host): Promise<string[]> {
  const labelled: { Labels?: Labels | null }[] = [
    ...(await host.engine.containers.list({ label: [cloneLabel] })),
    ...(await volumesWith(host, cloneLabel)),
  ]
  await using recovery = new RecoveryHosts(resources)
  const deleted: string[] = []
  for (const name of union(labelled.flatMap(({ Labels }) => Labels?.[cloneLabel] ?? []))) {
    const { clone } = await resources.records.project(name)
    if (clone?.host !== host.name && (await recovery.call(host, 'isIsolatedClone', name))) deleted.push(name)
  }
  return deleted
}

/** Changes only this host, because another host may have a new clone with that name. Remove the containers first. */
export async function removeRemains(resources: Resources, host: Host, name: string): Promise<void> {
  const { engine } = host
  await using recovery = new RecoveryHosts(resources)
  if (await engine.find(`/networks/${cloneNetworkOf(name)}`))
    await engine.call('DELETE', `/networks/${cloneNetworkOf(name)}`)
  await releaseImages(host, name, [])
  for (const { Name } of await volumesWith(host, `${cloneLabel}=${name}`)) await engine.volumes.remove(Name)
  await recovery.call(host, 'deleteClone', name)
}

async function volumesWith({ engine }: Host, label: string): Promise<Volume[]> {
  const { Volumes } = await engine.call<{ Volumes: Volume[] | null }>(
    'GET',
    `/volumes?${filterQuery({ label: [label] })}`,
  )
  return Volumes ?? []
}
