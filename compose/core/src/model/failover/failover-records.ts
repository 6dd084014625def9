/** What a project's record says about the failover of its services. Field names are stored; never rename them. Pure. */
import type { Ownership } from 'registry/ownership'
import { composeIdentity } from '../labels.ts'
import { listOf } from '../lists.ts'
import type { HostBinding } from '../placement/host-binding.ts'
import type { PublishedPort } from '../placement/ports.ts'
import { contains, type ProjectMount } from '../placement/project-data.ts'
import type { ProjectRecord } from '../project-record.ts'

export interface FailoverAssignment {
  /** The epoch of the ownership that the rest of the record reflects. */
  epoch: number
  owner: string
  /** '' if no host is suitable. */
  standby: string
  /** The address of the recovery process on each host that may have a plan of the service. */
  hosts: Record<string, string>
  /** Changes whenever the hosts need a new plan. '' until both hosts have their plans. */
  hash: string
  /** The files that both hosts keep. */
  mounts: ProjectMount[]
  /** The named volumes and the keys of the data paths that follow the owner. */
  volumes: string[]
  paths: string[]
  /** The services of a group. */
  members?: string[] | undefined
  /** The hosts that have the current plan. Placement keeps `ports` free on them. */
  preparedHosts?: string[] | undefined
  ports?: PublishedPort[] | undefined
  /** The hosts that could not stand by at the last deployment, for another reason than a drain. */
  unsuitableHosts?: string[] | undefined
  binding?: HostBinding | undefined
  /** Changes with the project's images. */
  images?: string | undefined
  /** As in `FailoverData`. */
  outdatedCounter?: number | undefined
  /** The time of the last rotation that has replaced the hosts' plans, and with them the key for heartbeats and rounds. */
  keyRotation?: number | undefined
}

export const unitTitle = (members: readonly string[]): string =>
  `${members.length > 1 ? 'the unit of ' : ''}${listOf(members)}`

/** The name and the assignment of each unit that has the service. Only an unfinished change of the units leaves several. */
export const unitsWith = ({ failovers = {} }: ProjectRecord, service: string): [string, FailoverAssignment][] =>
  Object.entries(failovers).filter(([name, { owner, members = [name] }]) => owner !== '' && members.includes(service))

/** The ports that a takeover would publish on the host. */
export const standbyPortsOn = (host: string, project: string, { failovers = {} }: ProjectRecord): PublishedPort[] =>
  Object.values(failovers)
    .filter(({ owner, preparedHosts }) => owner !== host && preparedHosts?.includes(host))
    .flatMap(({ ports = [] }) =>
      ports.map((port) => ({ ...port, container: `the standby of ${project}/${port.container}` })),
    )

/** The hosts change the owner and the standby without the plugin, so the ownership takes precedence over the record. @returns whether the owner has changed */
export function followTakeover(record: ProjectRecord, unit: string, ownership: Ownership | undefined): boolean {
  const assignment = record.failovers?.[unit]
  if (!assignment || !ownership || ownership.isStarting || ownership.epoch < assignment.epoch) return false
  const { owner, standby, epoch } = ownership
  const { members = [unit], hosts } = assignment
  const backups = Object.values(record.backups ?? {}).filter(({ service }) => members.includes(service))
  const address = hosts[standby]
  if (assignment.members && address && standby !== assignment.standby) {
    assignment.standby = standby
    for (const backup of backups) backup.receiver = { name: standby, address }
  }
  if (epoch === assignment.epoch) return false
  const former = record.containers.filter(
    ({ host, Labels }) => host !== owner && members.includes(composeIdentity(Labels)?.service ?? ''),
  )
  for (const { Id, host } of former) {
    record.replacedContainers = { ...record.replacedContainers, [Id]: host }
    record.outdatedContainers = { ...record.outdatedContainers, [Id]: host }
  }
  record.containers = record.containers.filter((each) => !former.includes(each))
  const hasMoved = (key: string): boolean =>
    assignment.paths.some((outer) => contains(outer.replace(':', '/'), key.replace(':', '/')))
  for (const [service, { replicas, paths }] of Object.entries(record.services)) {
    // A service without containers, such as a tool for `compose run`, can mount the unit's data too.
    const keys = [...(service === unit ? assignment.paths : []), ...Object.keys(paths).filter(hasMoved)]
    for (const key of keys) paths[key] = [owner]
    const sharesData =
      keys.length > 0 || record.services[service]?.volumes.some((name) => assignment.volumes.includes(name))
    const isIdle = !record.containers.some(({ Labels }) => composeIdentity(Labels)?.service === service)
    if (members.includes(service) || (sharesData && isIdle))
      for (const number of Object.keys(replicas)) replicas[Number(number)] = owner
  }
  // Another password would end an upload that is under way.
  for (const backup of assignment.members ? backups : []) backup.secretEpoch ??= backup.epoch
  for (const backup of backups)
    Object.assign(backup, { host: owner, epoch: backup.epoch + epoch - assignment.epoch, isNew: false })
  Object.assign(assignment, { epoch, owner, standby, outdatedCounter: undefined })
  return true
}
