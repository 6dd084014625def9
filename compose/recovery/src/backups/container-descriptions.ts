/** Asks Docker what runs on the data, so that a backup has the right version also during an update and after a takeover. */

import { hash } from 'node:crypto'
import { splitPhase } from 'registry/replacements'
import { injectedFilesOf } from 'rollcall-core/engine/injected-files'
import { MountTable } from 'rollcall-core/files/mount-table'
import {
  type BackedUpContainer,
  type BackedUpContainers,
  restoredWith,
} from 'rollcall-core/model/backups/backed-up-containers'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import { modeOfMount } from 'rollcall-core/model/data-modes'
import type { ContainerSummary, NetworkDetails } from 'rollcall-core/model/docker-shapes'
import { hidePermit } from 'rollcall-core/model/failover/failover-plan'
import type { ProjectPlace } from 'rollcall-core/model/host-paths'
import { runStateOf } from 'rollcall-core/model/jobs/finished-jobs'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { projectMountsOn } from 'rollcall-core/model/mounted-project'
import type { DataItem } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'
import { placeOf } from '../moves/survey.ts'

export interface ServiceDescription {
  content: BackedUpContainers
  /** The read-only mounts of the project's files. */
  files: DataItem[]
}

/** The directory in a snapshot for a read-only mount. @param path in the project */
export const filesDirectoryOf = (path: string): string => `.rollcall-files-${hash('sha256', path).slice(0, 12)}`

/** @param data the service's data. Docker may wait for a file server when it inspects any other volume */
export async function describeService(
  { engine, root }: RecoveryContext,
  place: ProjectPlace,
  { service, dataModes }: Pick<BackupJob, 'service' | 'dataModes'>,
  all: readonly ContainerSummary[],
  data: readonly DataItem[],
): Promise<ServiceDescription> {
  const neighbours = structuredClone(currentContainers(place.project, all))
  const containers: BackedUpContainer[] = []
  for (const summary of restoredWith(service, neighbours)) {
    const details = await engine.containers.find(summary.Id)
    if (details === undefined) continue
    for (const each of [summary, details, details.HostConfig]) hidePermit(each)
    containers.push({
      // The list shows an ID once the name has moved to another image.
      summary: { ...summary, Image: details.Config.Image },
      details,
      image: await engine.find(`/images/${summary.ImageID}/json?manifests=1`),
      injectedFiles: await injectedFilesOf(engine, summary),
      projectMounts: projectMountsOn(place, summary, neighbours),
    })
  }
  const services = Map.groupBy(neighbours, ({ Labels }) => composeIdentity(Labels)?.service ?? '')
  const states = Object.fromEntries([...services].map(([name, own]) => [name, runStateOf(own)]))
  const content: BackedUpContainers = { containers, networks: [], volumes: [], files: {}, states }
  for (const name of union(...containers.map(({ details }) => Object.keys(details.NetworkSettings?.Networks ?? {})))) {
    const network = await engine.find<NetworkDetails>(`/networks/${encodeURIComponent(name)}`)
    if (network) content.networks.push({ ...network, Containers: null })
  }
  const mounts = containers.flatMap(({ details }) => details.Mounts ?? [])
  for (const name of union(
    mounts.flatMap(({ Name, Source }) => (Name && data.some(({ source }) => source === Source) ? Name : [])),
  ))
    content.volumes.push(await engine.volumes.inspect(name))
  const files: DataItem[] = []
  const table = new MountTable(root)
  for (const { path, source, isData } of containers.flatMap(({ projectMounts }) => projectMounts)) {
    if (modeOfMount(dataModes, { Type: 'bind', Source: source }) === 'shared') continue
    if (isData || Object.hasOwn(content.files, path) || table.isOnNetwork(table.resolve(source))) continue
    const item = { name: filesDirectoryOf(path), title: `the path ${source}`, place: placeOf(root, source), source }
    if (item.place.type !== 'file' && item.place.type !== 'directory') continue
    content.files[path] = item.name
    files.push(item)
  }
  return { content, files }
}

/** During an update, a replica has two containers. The newest container that has run may have changed the data. */
function currentContainers(project: string, all: readonly ContainerSummary[]): ContainerSummary[] {
  const hasRun = ({ State }: ContainerSummary): number => Number(State !== 'created')
  const isSuccessor = ({ Names }: ContainerSummary): number =>
    Number(/starting|ready/.test(splitPhase(Names[0] ?? '').phase ?? ''))
  const replicas = new Map<string, ContainerSummary>()
  for (const container of all.toSorted(
    (a, b) => hasRun(a) - hasRun(b) || isSuccessor(a) - isSuccessor(b) || a.Created - b.Created,
  )) {
    const identity = composeIdentity(container.Labels)
    if (identity?.project === project && !identity.isOneOff)
      replicas.set(`${identity.service} ${identity.number}`, container)
  }
  return [...replicas.values()]
}
