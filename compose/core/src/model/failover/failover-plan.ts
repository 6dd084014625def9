/**
 * What the plugin stores on each host of a unit, so that any of these hosts can run the unit without the plugin. Only root
 * can read the file. Field names are stored; never rename them. Pure.
 */
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import { sourcesOf, sourcesOverlap } from '../backups/backed-up-containers.ts'
import type { MountList } from '../backups/mount-list.ts'
import type { BackupJob } from '../backups/recovery-plan.ts'
import type { HostDataModes } from '../data-modes.ts'
import type { ContainerRequest, ContainerSummary, MountPoint, MountRequest, Volume } from '../docker-shapes.ts'
import { projectsDirectory } from '../host-paths.ts'
import { composeIdentity } from '../labels.ts'
import { requestedMounts } from '../requested-project.ts'
import type { InjectedFile } from '../revision.ts'
import { isSharedMount } from '../shared-data.ts'

export const planFormat = 2

export interface FailoverPlan {
  format: typeof planFormat
  id: string
  project: string
  /** The name of the unit: the service's name for a single service, and otherwise `dataUnit`. */
  service: string
  /** The epoch of the ownership when the plan was made. */
  epoch: number
  isExclusive: boolean
  /** The least time between the owner's last heartbeat and a takeover. */
  takeoverAfter: Millis
  /** Whether the standby keeps a mirror of `data`. */
  hasMirror: boolean
  /** The containers that this host has now, in the order of their start. Empty except on the owner. */
  containerIds: string[]
  /** The other hosts. The owner lists the standby first, and the other hosts list the owner first. */
  peers: Peer[]
  /** The key for the heartbeats. */
  secret: string
  /** The containers as this host would create them, in the order of their start. Empty without a peer. */
  containers: PlannedContainer[]
  data?: FailoverData | undefined
  /** Only for a group. Release 0.9.0 gives a mirror to each plan that has both this field and `data`. */
  unit?: GroupSettings | undefined
  /** The read-only paths that this host had when the plan was made. */
  readOnlyPaths: ReadOnlyPath[]
  /** Of the whole project, on this host. */
  dataModes?: HostDataModes | undefined
  /** The volumes whose data is on a share, and the tmpfs volumes of a unit without data. `data.volumes` leaves them out. */
  sharedVolumes?: Volume[] | undefined
}

export interface ReadOnlyPath {
  path: string
  /** Set for a regular file, and for a directory with entries. */
  hasContent: boolean
}

export interface Peer {
  name: string
  address: string
  /** The hash of the password with which the peer uploads, for each job. */
  credentials: string[]
}

export interface PlannedContainer {
  name: string
  request: ContainerRequest
  injectedFiles: InjectedFile[]
}

export interface FailoverData {
  lossMax: Millis
  volumes: Volume[]
  /** The backups that this host makes while it is the owner. */
  jobs: BackupJob[]
  /** Up to this counter, the first owner's backups have the data of other images, such as a database before its migration. */
  outdatedCounter?: number | undefined
}

/** By the dependent service, and then by its direct or indirect dependency. */
export type StartConditions = Record<string, Record<string, 'started' | 'healthy'>>

/** What the hosts need to keep several containers together. */
interface GroupSettings {
  members: string[]
  /** The members that only `up` starts. */
  jobs: string[]
  conditions: StartConditions
  /** The other units that start first if their host is lost too. */
  dependencies: string[]
  /** Release 0.9.0 reads the plan's `takeoverAfter` only from here. */
  takeoverAfter: Millis
  /** Set by `mirror-interval`: the time between the rounds of the mirror, in place of their budgets. */
  mirrorInterval?: Millis | undefined
  /** The standby, and the names of the stopped containers, when the plan was made. */
  standby: string
  stopped: string[]
}

export const membersOf = ({ unit, service }: FailoverPlan): string[] => unit?.members ?? [service]

/** Whether the owner stops the unit and hands it over before a shutdown. */
export const isHandedOverAtShutdown = ({ unit }: FailoverPlan): boolean => unit !== undefined

/** The containers of `compose run` and `docker run` that mount the members' data, and those that plain Compose has put in a member's place. Shared data does not count. */
export function otherUsersOf(
  project: string,
  members: readonly Pick<ContainerSummary, 'Id' | 'Mounts'>[],
  all: readonly ContainerSummary[],
  modes: HostDataModes | undefined,
): ContainerSummary[] {
  const Mounts = members.flatMap((each) => each.Mounts ?? []).filter((mount) => !isSharedMount(modes, mount))
  const sources = sourcesOf({ Mounts }, { writableOnly: true })
  return all.filter((each) => {
    const identity = composeIdentity(each.Labels)
    if (members.some(({ Id }) => Id === each.Id) || each.Labels['rollcall.helper']) return false
    // A container outside the project may mount a parent directory for another purpose.
    if (identity === undefined) return sourcesOf(each).some((source) => sources.includes(source))
    return identity.project === project && sourcesOverlap(sources, sourcesOf(each))
  })
}

/** Includes the mounts from `volumes_from`. @param service undefined for all members */
export function plannedMounts({ containers, dataModes }: FailoverPlan, service?: string): MountList[] {
  const mountsOf = (request: ContainerRequest): MountPoint[] => {
    const inherited = (request.HostConfig.VolumesFrom ?? []).flatMap((entry) => {
      const [name, mode] = entry.split(':')
      const mounts = containers.flatMap((each) => (each.name === name ? mountsOf(each.request) : []))
      return mounts.map((mount) => ({ ...mount, RW: mount.RW && mode !== 'ro' }))
    })
    const own = requestedMounts(request).map(({ type, source, target, read_only }) => ({
      Type: type,
      Destination: target.replace(/(?<=.)\/+$/, ''),
      RW: !read_only,
      ...(type === 'volume' ? { Name: source, Source: '' } : { Source: source }),
    }))
    return [...new Map([...inherited, ...own].map((mount) => [mount.Destination, mount])).values()]
  }
  return containers.flatMap(({ request }) => {
    const { number = 1, service: own } = composeIdentity(request.Labels) ?? {}
    return (service ?? own) === own ? { number, mounts: mountsOf(request), modes: dataModes } : []
  })
}

/** Compose allows no dot in the name of a project. */
export const unitNameOf = ({ project, service }: Pick<FailoverPlan, 'project' | 'service'>): string =>
  `${project}.${service}`

/** Has the program that each placeholder runs. */
export const placeholderDirectory = `${projectsDirectory}/.placeholder`
export const placeholderPrefix = 'rollcall-standby-'
/** @param position of the container in the plan */
export const placeholderNameOf = (unit: Pick<FailoverPlan, 'project' | 'service'>, position = 0): string =>
  placeholderPrefix + unitNameOf(unit) + (unit.service === dataUnit ? `.${position + 1}` : '')

export const fixedAddressesOf = ({ NetworkingConfig }: ContainerRequest): string[] =>
  Object.values(NetworkingConfig?.EndpointsConfig ?? {}).flatMap((each) => each?.IPAMConfig?.IPv4Address ?? [])

const permitTarget = '/.rollcall-permit'
export const permitsDirectory = '/run/rollcall-permits'

/** A reboot removes this directory. Docker then cannot start an exclusive container until the recovery process has confirmed its owner. */
export const permitPathOf = (unit: Pick<FailoverPlan, 'project' | 'service'>): string =>
  `${permitsDirectory}/${unitNameOf(unit)}`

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
