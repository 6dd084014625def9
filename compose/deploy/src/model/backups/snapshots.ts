/** A backup is a restic snapshot with one directory for each mount. Its tags describe it, so a list needs no download. Pure. */
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'

export interface SnapshotFacts {
  /** When the service was frozen, in whole seconds. Equal in all repositories that have this backup. */
  at: Millis
  epoch: number
  isNew: boolean
  revision: number
  /** The host's `UID.GID` that containers saw as root. */
  rootOwner: string
  /** The space on disk, by the name of the directory. */
  sizes: Record<string, number>
  /** Whether the snapshot describes deployed files. */
  hasManifests?: boolean | undefined
}

export interface Snapshot extends SnapshotFacts {
  id: string
}

/** An entry of `restic snapshots --json`. */
export interface ResticSnapshot {
  id: string
  time: string
  tags?: string[] | null
}

const formatTag = 'rollcall=1'

export const tagsOf = ({ epoch, isNew, revision, rootOwner, sizes, hasManifests }: SnapshotFacts): string[] => [
  ...[formatTag, `epoch=${epoch}`, `new=${isNew}`, `revision=${revision}`, `root=${rootOwner}`],
  ...(hasManifests ? ['manifests=true'] : []),
  ...Object.entries(sizes).map(([name, bytes]) => `size:${name}=${bytes}`),
]

/** Undefined for a snapshot of another program or format. */
export function snapshotOf({ id, time, tags }: ResticSnapshot): Snapshot | undefined {
  if (!tags?.includes(formatTag)) return undefined
  const pairs = tags.map((tag) => tag.split('=') as [string, string])
  const { epoch, new: isNew, revision, root = '0.0', manifests } = Object.fromEntries(pairs)
  const sizes = pairs.flatMap(([key, bytes]) => (key.startsWith('size:') ? [[key.slice(5), Number(bytes)]] : []))
  return {
    ...{
      id,
      at: Math.floor(parseRfc3339(time) ?? 0),
      epoch: Number(epoch),
      isNew: isNew === 'true',
      revision: Number(revision),
    },
    ...{ rootOwner: root, sizes: Object.fromEntries(sizes) },
    ...(manifests === 'true' && { hasManifests: true }),
  }
}

/** Names the data after its path in the container, which is the same on every host: `/var/lib/mysql` is `var_lib_mysql`. */
export function directoryNameOf(target: string, containerNumber = 1): string {
  const escaped = (text: string): string => [...Buffer.from(text)].map((byte) => `%${byte.toString(16)}`).join('')
  const name = target
    .slice(1)
    .replace(/[^a-zA-Z0-9./-]+|^[.-]/g, escaped)
    .replaceAll('/', '_')
  return containerNumber === 1 ? name : `${name}@${containerNumber}`
}

export const sizeOf = ({ sizes }: SnapshotFacts): number => Object.values(sizes).reduce((sum, each) => sum + each, 0)

/** The old host can still upload after a restore, so the epoch takes precedence over the time. */
export const newestFirst = (one: SnapshotFacts, other: SnapshotFacts): number =>
  other.epoch - one.epoch || other.at - one.at

const formerEpochAge: Millis = 28 * 86_400_000

/** The data may have been redeployed empty by mistake, so newer backups must not cause the earlier backups to be pruned. */
export function protectedEpochs(snapshots: readonly SnapshotFacts[], now: Millis): number[] {
  const newest = Math.max(...snapshots.map(({ epoch }) => epoch))
  return [...new Set(snapshots.flatMap(({ epoch, at }) => (epoch < newest && now - at < formerEpochAge ? epoch : [])))]
}
