/** Reads all that an `up` depends on, without a lock, a write or a helper container. The number of services adds no sequential request. */

import { recoveryService } from 'registry/backup-reports'
import type { ContainerSummary, EngineInfo, NetworkDetails, Volume } from 'rollcall-core/model/docker-shapes'
import { hidePermit } from 'rollcall-core/model/failover/failover-plan'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { jobPlaceholderOf } from 'rollcall-core/model/jobs/job-plan'
import { composeIdentity, isRollcallService } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Located } from '../engine/inventory.ts'
import type { ProjectSnapshot, UpRequest } from '../model/up-inputs.ts'
import { type DeployKeys, readDeployKeys } from '../store/deploy-keys.ts'
import { imagesOfService } from './images/project-images.ts'
import type { ImageDetails } from './images/versions.ts'
import type { Resources } from './resources.ts'

/** The part that can be read while Compose resolves the project. */
interface ClusterSnapshot {
  containers: Located<ContainerSummary[]>[]
  networks: Located<NetworkDetails[]>[]
  volumes: Located<{ Volumes: (Volume & { CreatedAt?: string })[] | null }>[]
  keys: DeployKeys
  /** The labels of the nodes, and the number of voters. */
  members: unknown
}

/** Needs a quorum. */
export async function readCluster({ hosts, registry, inventory }: Resources): Promise<ClusterSnapshot> {
  const [containers, networks, volumes, keys, [nodes, voters]] = await Promise.all([
    hosts.collect<ContainerSummary[]>('/containers/json?all=1'),
    hosts.collect<NetworkDetails[]>('/networks'),
    hosts.collect<ClusterSnapshot['volumes'][number]['value']>('/volumes'),
    readDeployKeys(registry),
    inRegistry(() => Promise.all([registry.catalog.nodes({ stale: true }), registry.status.peers()])),
  ])
  inventory.noteContainers(containers)
  const members = [nodes.value.map(({ Node, Meta }) => [Node, Meta]), voters.value.length]
  return { containers, networks, volumes, keys, members }
}

/** Adds the project's images and files. */
export async function snapshotOf(
  { hosts, files }: Resources,
  cluster: ClusterSnapshot,
  { project, services }: Pick<UpRequest, 'project' | 'services'>,
): Promise<ProjectSnapshot> {
  const { keys } = cluster
  const isMember = ({ Labels }: ContainerSummary): boolean => composeIdentity(Labels)?.project === project.name
  const containers = cluster.containers.flatMap(({ host, value }) =>
    value.filter(isMember).map((container) => ({ host: host.name, container })),
  )
  for (const { container } of containers) hidePermit(container)
  const readImage = async (name: string): Promise<unknown> => {
    // Compose reports an invalid name.
    const copies = await hosts.collect<ImageDetails>(`/images/${name}/json`).catch(() => [])
    return [keys.imageVersion(name), copies.map(({ host, value }) => [host.name, value.Id])]
  }
  const readFiles = async ({ host, value }: Located<ContainerSummary[]>): Promise<[string, string | undefined]> => [
    host.name,
    await files.stampOf(host, project.name, value),
  ]
  const hasConstraints = Object.values(project.services).some(({ deploy }) => deploy?.placement?.constraints)
  const [images, stamps, engines] = await Promise.all([
    Promise.all(
      union(...watchedServices({ project, services }).map((name) => imagesOfService(project, name))).map(readImage),
    ),
    Promise.all(cluster.containers.filter(({ value }) => value.some(isMember)).map(readFiles)),
    hasConstraints ? hosts.collect<EngineInfo>('/info') : [],
  ])
  const processes = cluster.containers.map(
    ({ value }) => value.find(({ Names }) => Names.includes(`/${recoveryService}`))?.State,
  )
  return {
    containers,
    isComplete: cluster.containers.length === hosts.all.length && hosts.all.every((host) => !hosts.failureOf(host)),
    isLocked: keys.isLocked(project.name),
    surroundings: [...surroundingsOf(cluster, project), engines.map(({ value }) => value.Labels)],
    images,
    files: Object.fromEntries(stamps),
    incompleteJobs: incompleteJobsIn(cluster, project.name),
    recordVersion: keys.projectVersion(project.name),
    recovery: keys.usesRecovery(project.name) ? [keys.backupSettingsVersion, processes] : undefined,
    ownerships: keys.ownerships(project.name),
  }
}

/** `up` also compares the scheduled jobs that it leaves out. */
export const watchedServices = ({ project, services }: Pick<UpRequest, 'project' | 'services'>): string[] =>
  union(
    services,
    Object.keys(project.services).filter((name) => hasSchedule(project.services[name]?.labels)),
  )

/** Without a running placeholder, a host may have lost an image or a network. */
function incompleteJobsIn({ containers, keys }: ClusterSnapshot, project: string): string[] {
  return keys.jobs(project).flatMap(([service, job]) => {
    const placeholder = `/${jobPlaceholderOf({ project, service })}`
    const prepared = containers
      .filter(({ value }) => value.some(({ Names, State }) => Names.includes(placeholder) && State === 'running'))
      .map(({ host }) => host.name)
    return job && job.missing === undefined && job.hosts.every((host) => prepared.includes(host)) ? [] : service
  })
}

function surroundingsOf(
  { containers, networks, volumes, keys, members }: ClusterSnapshot,
  project: UpRequest['project'],
): unknown[] {
  const namesIn = (all: Record<string, { name?: string }> = {}): string[] =>
    Object.entries(all).map(([key, { name = key }]) => name)
  const releasesIn = (list: ContainerSummary[]): string[] =>
    list.flatMap(({ Labels, ImageID }) => (isRollcallService(Labels) ? ImageID : []))
  return [
    members,
    keys.hostMarks,
    containers.map(({ host, value }) => [host.name, releasesIn(value).sort()]),
    namesIn(project.networks).map((name) => networks.map(({ value }) => value.find(({ Name }) => Name === name)?.Id)),
    namesIn(project.volumes).map((name) => [
      keys.volumeVersion(name),
      volumes.map(
        ({ value }) => value.Volumes?.filter(({ Name }) => Name === name).map(({ CreatedAt }) => CreatedAt) ?? [],
      ),
    ]),
  ]
}
