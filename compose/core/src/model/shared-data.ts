/** The data that `x-rollcall.data` marks as `shared`: every host has it, so it belongs to no host. Pure. */
import { posix } from 'node:path'
import { dataKindOf } from './data-kinds.ts'
import { type DataModes, type HostDataModes, modeOfMount } from './data-modes.ts'
import { deviceOf } from './data-places.ts'
import { type DeclaredMount, dataKeyText, declaredMountsOf } from './declared-mounts.ts'
import type { MountPoint, Volume } from './docker-shapes.ts'
import type { ComposeProject } from './placement/compose-project.ts'
import { contains, type Mount } from './placement/project-data.ts'

/** Where a path on a network mount leads. */
export interface Share {
  fileSystem: string
  /** Such as `nas:/export/media`. */
  source: string
}

/** What a host's table of mounts says about a path. */
export interface NetworkFacts {
  /** Undefined unless the path is on a network mount. */
  share?: Share | undefined
  /** The network mounts inside the path. */
  innerPoints: string[]
}

/** The keys of a project's data, or the volumes and paths of one host. */
export const sharedIn = (modes: DataModes | HostDataModes = {}): string[] =>
  Object.keys(modes).filter((name) => modes[name] === 'shared')

/** @param modes of the path's host */
export const isSharedPath = (modes: HostDataModes | undefined, path: string): boolean =>
  sharedIn(modes).some((shared) => posix.isAbsolute(shared) && contains(shared, path))

export const isSharedMount = (
  modes: HostDataModes | undefined,
  mount: Pick<MountPoint, 'Type' | 'Name' | 'Source'>,
): boolean => (mount.Type === 'bind' ? isSharedPath(modes, mount.Source) : modeOfMount(modes, mount) === 'shared')

/** Whether the volume has the same content on each host that creates it with these options. */
export function isNetworkVolume({ Name, Driver, DriverOpts }: Volume): boolean {
  const volume = { Name, Driver: Driver || 'local', Options: DriverOpts ?? null, Mountpoint: '' }
  return ['driver', 'network-volume'].includes(dataKindOf({ volume }))
}

/** Whether the volume is a tmpfs, which keeps nothing beyond the life of its containers. */
export const isMemoryVolume = ({ Driver, DriverOpts }: Volume): boolean =>
  (Driver || 'local') === 'local' && DriverOpts?.type === 'tmpfs'

/** The host's directory that a volume with the option `bind` stands for. */
export const boundPathOf = ({ Name, Driver, DriverOpts }: Volume): string | undefined =>
  deviceOf({ Name, Driver: Driver || 'local', Options: DriverOpts ?? null, Mountpoint: '' })

/** The volume as the Compose file defines it. */
export function declaredVolume({ volumes = {} }: ComposeProject, name: string): Volume {
  const { driver = 'local', driver_opts = null } = Object.values(volumes).find((each) => each.name === name) ?? {}
  return { Name: name, Driver: driver, DriverOpts: driver_opts }
}

/** The lines of a Compose file that mark a mount as shared. */
export const sharingLines = (settingKey: string): string[] => ['x-rollcall:', '  data:', `    ${settingKey}: shared`]

/** For an unmarked network mount: a sentence, and any lines to add to the Compose file. */
export function sharingAdvice(project: ComposeProject, directory: string, mount: Mount): string[] {
  const database = declaredMountOf(project, directory, mount)?.uses.find((use) => use.database)?.database
  return database
    ? [`The data of ${database} cannot be shared. Keep it on the host's disk.`]
    : ['If every host has the data, add:', ...sharingLines(settingKeyOf(project, directory, mount))]
}

const declaredMountOf = (project: ComposeProject, directory: string, { key }: Mount): DeclaredMount | undefined =>
  declaredMountsOf(project, directory).find(({ keys }) => keys.includes(key))

/** The key of the mount in `x-rollcall.data`. */
export const settingKeyOf = (project: ComposeProject, directory: string, mount: Mount): string =>
  dataKeyText(declaredMountOf(project, directory, mount) ?? mount)
