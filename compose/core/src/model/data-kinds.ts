/** Tells what is behind a mount. Moves and backups copy only the kind `local`. Pure. */
import { deviceOf, isSystemPath } from './data-places.ts'
import type { InspectedVolume, MountPoint } from './docker-shapes.ts'

export type DataKind =
  | 'local'
  /** A volume of another driver than `local`. */
  | 'driver'
  | 'memory-volume'
  | 'network-volume'
  /** A volume for which Docker mounts a device of the host, and only while a container uses the volume. */
  | 'device-volume'
  | 'network-path'
  | 'system-path'

interface MountFacts {
  volume?: InspectedVolume | undefined
  /** The host's path, before and after links are resolved. */
  paths?: readonly string[]
  fileSystem?: string
  /** Whether the path is a socket, a pipe or a device. */
  isSpecial?: boolean
}

const networkOrFuse = /^(nfs|cifs|smb|fuse|9p|ceph|gluster|lustre|afs|gfs|ocfs|virtiofs|vboxsf|autofs)/
/** These kinds of FUSE keep their files on the host's own disks. */
const localFuse = /^fuse(blk|\.(bindfs|cryfs|encfs|fuse-overlayfs|gocryptfs|mergerfs|unionfs(-fuse)?))$/

/** Returns `local` unless a fact says otherwise, so a caller can rule out a network mount before it touches the path. */
export function dataKindOf({ volume, paths = [], fileSystem = '', isSpecial = false }: MountFacts): DataKind {
  if (volume && volume.Driver !== 'local') return 'driver'
  const isHostPath = volume === undefined || deviceOf(volume) !== undefined
  const type = isHostPath ? undefined : volume.Options?.type
  if (type === 'tmpfs') return 'memory-volume'
  if (type) return isNetworkFileSystem(type) ? 'network-volume' : 'device-volume'
  if (isNetworkFileSystem(fileSystem)) return 'network-path'
  return isSpecial || (isHostPath && paths.some(isSystemPath)) ? 'system-path' : 'local'
}

/** Judges by Docker's list of containers alone, so the data may be of any kind. */
export const mayHoldData = ({ Type, Source, RW }: MountPoint): boolean =>
  RW && (Type === 'volume' || (Type === 'bind' && !isSystemPath(Source)))

/** On other file systems, a write through mmap may leave the ctime unchanged. */
export const updatesCtime = (fileSystem: string): boolean => ['ext4', 'xfs', 'btrfs'].includes(fileSystem)

export const isLocalFuse = (fileSystem: string): boolean => localFuse.test(fileSystem)

export const isNetworkFileSystem = (fileSystem: string): boolean =>
  networkOrFuse.test(fileSystem) && !isLocalFuse(fileSystem)
