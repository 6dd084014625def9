/**
 * What the plugin stores on the owner and on the standby of a service, so that either host can run the service without the plugin. Only root
 * can read the file. Field names are stored; never rename them. Pure.
 */
import type { Millis } from 'registry/model'
import type { BackupJob } from '../backups/recovery-plan.ts'
import type { ContainerRequest, MountPoint, MountRequest, Volume } from '../docker-shapes.ts'
import { projectsDirectory } from '../host-paths.ts'
import type { InjectedFile } from '../revision.ts'

export interface FailoverPlan {
  id: string
  project: string
  service: string
  /** The epoch of the ownership when the plan was made. */
  epoch: number
  isExclusive: boolean
  /** The container that runs on this host now. Undefined on the standby. */
  containerId?: string | undefined
  /** The other host, and the key for the heartbeats. Undefined if no host is suitable. */
  peer?: { name: string; address: string; secret: string } | undefined
  /** The container as this host would create it. Undefined without a peer. */
  container?: { name: string; request: ContainerRequest; injectedFiles: InjectedFile[] } | undefined
  data?: FailoverData | undefined
}

export interface FailoverData {
  lossMax: Millis
  volumes: Volume[]
  /** The backups that this host makes while it is the owner. */
  job: BackupJob
  /** The hash of the password with which the peer uploads. */
  credential: string
}

/** Compose allows no dot in the name of a project. */
export const unitNameOf = ({ project, service }: Pick<FailoverPlan, 'project' | 'service'>): string =>
  `${project}.${service}`

/** Has the program that each placeholder runs. */
export const placeholderDirectory = `${projectsDirectory}/.placeholder`
export const placeholderPrefix = 'rollcall-standby-'
export const placeholderNameOf = (unit: Pick<FailoverPlan, 'project' | 'service'>): string =>
  placeholderPrefix + unitNameOf(unit)

export const fixedAddressesOf = ({ NetworkingConfig }: ContainerRequest): string[] =>
  Object.values(NetworkingConfig?.EndpointsConfig ?? {}).flatMap((each) => each?.IPAMConfig?.IPv4Address ?? [])

const permitTarget = '/.rollcall-permit'

/** A reboot removes this directory. Docker then cannot start an exclusive container until the recovery process has confirmed its owner. */
export const permitPathOf = (unit: Pick<FailoverPlan, 'project' | 'service'>): string =>
  `/run/rollcall-permits/${unitNameOf(unit)}`

/** Docker would create a missing source of `Binds`. */
export function addPermit({ HostConfig }: ContainerRequest, unit: Pick<FailoverPlan, 'project' | 'service'>): void {
  const permit = { Type: 'bind', Source: permitPathOf(unit), Target: permitTarget, ReadOnly: true }
  HostConfig.Mounts = [...(HostConfig.Mounts ?? []), permit]
}

/** The permit is not one of the user's mounts. */
export function hidePermit(container: { Mounts?: MountPoint[] | MountRequest[] | null }): void {
  const at = container.Mounts?.findIndex((each) => ('Target' in each ? each.Target : each.Destination) === permitTarget)
  if (at !== undefined && at >= 0) container.Mounts?.splice(at, 1)
}
