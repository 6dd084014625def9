/** What a project's record says about the failover of its services. Field names are stored; never rename them. Pure. */
import type { Ownership } from 'registry/ownership'
import { composeIdentity } from '../labels.ts'
import type { ProjectMount } from '../placement/project-data.ts'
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
}

/** The hosts change the owner without the plugin, so the ownership takes precedence over the record. @returns whether the record has changed */
export function followTakeover(record: ProjectRecord, service: string, ownership: Ownership | undefined): boolean {
  const assignment = record.failovers?.[service]
  if (!assignment || !ownership || ownership.isStarting || ownership.epoch <= assignment.epoch) return false
  const { owner, standby, epoch } = ownership
  const former = record.containers.filter(
    ({ host, Labels }) => host !== owner && composeIdentity(Labels)?.service === service,
  )
  for (const { Id, host } of former) {
    record.replacedContainers = { ...record.replacedContainers, [Id]: host }
    record.outdatedContainers = { ...record.outdatedContainers, [Id]: host }
  }
  record.containers = record.containers.filter((each) => !former.includes(each))
  const own = record.services[service]
  for (const number of Object.keys(own?.replicas ?? {})) Object.assign(own?.replicas ?? {}, { [number]: owner })
  for (const key of assignment.paths) Object.assign(own?.paths ?? {}, { [key]: [owner] })
  for (const backup of Object.values(record.backups ?? {}).filter((each) => each.service === service))
    Object.assign(backup, { host: owner, epoch: backup.epoch + epoch - assignment.epoch, isNew: false })
  Object.assign(assignment, { epoch, owner, standby })
  return true
}
