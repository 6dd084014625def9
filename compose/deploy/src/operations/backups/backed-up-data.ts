/** Which containers of a project have data to back up. */
import { dataPerHostLabel } from 'registry/container-reports'
import type { Host } from '../../engine/hosts.ts'
import { type BackupPolicy, backupLabel, backupPolicyOf } from '../../model/backups/backup-policy.ts'
import type { DataSet } from '../../model/backups/recovery-plan.ts'
import { deviceOf, isSystemPath } from '../../model/data-places.ts'
import type { ContainerSummary } from '../../model/docker-shapes.ts'
import { composeIdentity } from '../../model/labels.ts'
import type { HostContainer } from '../../model/observed-record.ts'
import { union } from '../../model/observed-record.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { containersOf } from '../projects/project-state.ts'

export interface BackedUpData extends DataSet {
  host: Host
  policy: BackupPolicy
  /** The names of the volumes, and the paths. */
  sources: string[]
}

export const serviceOf = ({ Labels }: Pick<ContainerSummary, 'Labels'>): string =>
  composeIdentity(Labels)?.service ?? ''

export function hasDataPerHost(state: ProjectState, service: string): boolean {
  const hosts = state.record.containers.flatMap((each) => (serviceOf(each) === service ? each.host : []))
  const isLabelled = ({ container }: HostContainer): boolean =>
    container.Labels[dataPerHostLabel.key] === dataPerHostLabel.value
  return union(hosts).length > 1 || containersOf(state, service).some(isLabelled)
}

/** On the reachable hosts. ROLLCALL_BACKUP adds no backup for data that the backup of another service includes. */
export async function backedUpData(deployment: Deployment, hosts: readonly Host[]): Promise<BackedUpData[]> {
  const { state } = deployment
  const found: BackedUpData[] = []
  for (const containers of Map.groupBy(
    containersOf(state),
    ({ host, container }) => `${serviceOf(container)} ${host}`,
  ).values()) {
    const newest = containers.reduce((a, b) => (b.container.Created > a.container.Created ? b : a))
    const service = serviceOf(newest.container)
    const policy = backupPolicyOf(newest.container.Labels, state.record.services[service]?.defaultBackup)
    const host = hosts.find(({ name }) => name === newest.host)
    if (policy === undefined || host === undefined) continue
    const sources = await localSourcesOf(host, containers)
    const dataHost = hasDataPerHost(state, service) ? host.name : ''
    if (sources.length > 0) found.push({ project: state.name, service, dataHost, host, policy, sources })
    else if (policy.isExplicit)
      deployment.warn(
        `${service} has the label ${backupLabel}, but writes to no volume or directory on its host's disk, so it gets no backup.`,
      )
  }
  const ranked = found.sort(
    (a, b) =>
      Number(b.policy.isExplicit) - Number(a.policy.isExplicit) ||
      b.sources.length - a.sources.length ||
      (a.service < b.service ? -1 : 1),
  )
  const covers = (outer: BackedUpData, { host, sources }: BackedUpData): boolean =>
    outer.host === host && sources.every((source) => outer.sources.includes(source))
  return ranked.filter(
    (each, at) => each.policy.isExplicit || !ranked.slice(0, at).some((other) => covers(other, each)),
  )
}

async function localSourcesOf({ engine }: Host, containers: readonly HostContainer[]): Promise<string[]> {
  const sources: string[] = []
  for (const { Type, Name = '', Source, RW } of containers.flatMap(({ container }) => container.Mounts ?? [])) {
    const volume = RW && Type === 'volume' ? await engine.volumes.find(Name) : undefined
    if (volume && (deviceOf(volume) || (volume.Driver === 'local' && !volume.Options?.type))) sources.push(Name)
    if (RW && Type === 'bind' && !isSystemPath(Source)) sources.push(Source)
  }
  return union(sources)
}

/** The service, and the services on its host that share its data or its network, and so are restored with it. */
export function companionsOf(state: ProjectState, { service, host, sources }: BackedUpData): string[] {
  const neighbours = containersOf(state).flatMap((each) => (each.host === host.name ? each.container : []))
  const own = neighbours.filter((each) => serviceOf(each) === service)
  const joins = (one: ContainerSummary, other: ContainerSummary): boolean =>
    one.HostConfig?.NetworkMode === `container:${other.Id}`
  const isCompanion = (other: ContainerSummary): boolean =>
    other.Mounts?.some(({ Name, Source }) => sources.includes(Name ?? Source)) ||
    own.some((each) => joins(each, other) || joins(other, each))
  return union([service], neighbours.filter(isCompanion).map(serviceOf)).sort()
}
