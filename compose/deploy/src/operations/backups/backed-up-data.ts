/** Which containers of a project have data to back up. */
import { dataPerHostLabel } from 'registry/container-reports'
import type { Host } from 'rollcall-core/engine/hosts'
import { sourcesOf } from 'rollcall-core/model/backups/backed-up-containers'
import { type BackupPolicy, backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { type MountList, mountListOf } from 'rollcall-core/model/backups/mount-list'
import type { DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { mayHoldData } from 'rollcall-core/model/data-kinds'
import { type HostDataModes, modeOfMount } from 'rollcall-core/model/data-modes'
import type { ContainerSummary, MountPoint } from 'rollcall-core/model/docker-shapes'
import { isInUnit } from 'rollcall-core/model/failover/failover-policy'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import { dataModesOn } from 'rollcall-core/model/project-record'
import { isJob } from 'rollcall-core/model/revision'
import { defaultBackupOf, hasMirrorDefault } from '../../model/failover/service-defaults.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { containersOf } from '../projects/project-state.ts'

export interface BackedUpData extends DataSet {
  host: Host
  policy: BackupPolicy
  /** As in `BackupJob`. */
  mayStretch: true | undefined
  /** The names of the volumes, and the paths. Without shared data. */
  sources: string[]
  /** The result of `dataMountsIn`. */
  mounts: string[]
  /** `TARGET=MODE` for each of these mounts that has a mode. */
  modes: string[]
  lists: MountList[]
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
export function backedUpData(state: ProjectState, hosts: readonly Host[]): BackedUpData[] {
  const found: BackedUpData[] = []
  for (const containers of Map.groupBy(
    containersOf(state),
    ({ host, container }) => `${serviceOf(container)} ${host}`,
  ).values()) {
    const newest = containers.reduce((a, b) => (b.container.Created > a.container.Created ? b : a))
    const service = serviceOf(newest.container)
    const { Labels } = newest.container
    const policy = backupPolicyOf(Labels, defaultBackupOf(state.record.services[service], Labels))
    const host = hosts.find(({ name }) => name === newest.host)
    if (policy === undefined || host === undefined) continue
    const hostModes = dataModesOn(state.name, state.record, host.name)
    const allMounts = containers.flatMap(({ container }) => container.Mounts ?? [])
    const unshared = allMounts.filter((mount) => modeOfMount(hostModes, mount) !== 'shared')
    const sources = union(sourcesOf({ Mounts: unshared }, { writableOnly: true }))
    const mounts = dataMountsIn(containers)
    const modes = modesOf(allMounts, hostModes)
    const lists = containers.map(({ container }) => mountListOf(container, hostModes))
    const dataHost = hasDataPerHost(state, service) ? host.name : ''
    const mayStretch = hasMirrorDefault(state.record.services[service], Labels) || undefined
    if (sources.length > 0 || (policy.isExplicit && unshared.length === allMounts.length))
      found.push({ project: state.name, service, dataHost, host, policy, mayStretch, sources, mounts, modes, lists })
  }
  const labels = containersOf(state).map(({ container }) => container.Labels)
  const members = found.filter(
    ({ service, sources }) =>
      sources.length > 0 && containersOf(state, service).some(({ container }) => isInUnit(container.Labels)),
  )
  // A takeover needs one moment of the whole unit.
  const interval = Math.min(...members.map(({ policy }) => policy.interval))
  for (const { policy } of members) policy.interval = interval
  if (members.some(({ mayStretch }) => !mayStretch)) for (const member of members) member.mayStretch = undefined
  // A prune removes a finished job, and that must not end the backups of its unit.
  const isFleeting = (each: BackedUpData): number => Number(members.includes(each) && isJob(each.service, labels))
  const ranked = found.sort(
    (a, b) =>
      Number(b.policy.isExplicit) - Number(a.policy.isExplicit) ||
      isFleeting(a) - isFleeting(b) ||
      b.sources.length - a.sources.length ||
      (a.service < b.service ? -1 : 1),
  )
  const covers = (outer: BackedUpData, { host, sources }: BackedUpData): boolean =>
    outer.host === host && sources.every((source) => outer.sources.includes(source))
  return ranked.filter(
    (each, at) => each.policy.isExplicit || !ranked.slice(0, at).some((other) => covers(other, each)),
  )
}

const modesOf = (mounts: readonly MountPoint[], modes: HostDataModes | undefined): string[] =>
  union(
    mounts.filter(mayHoldData).flatMap((mount) => {
      const mode = modeOfMount(modes, mount)
      return mode ? `${mount.Destination}=${mode}` : []
    }),
  ).sort()

/** `TARGET=SOURCE` for each mount that may hold data. */
export const dataMountsIn = (containers: readonly HostContainer[]): string[] =>
  union(
    containers
      .flatMap(({ container }) => container.Mounts ?? [])
      .filter(mayHoldData)
      .map(({ Destination, Name, Source }) => `${Destination}=${Name ?? Source}`),
  ).sort()
