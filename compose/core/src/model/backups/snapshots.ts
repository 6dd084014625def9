/**
 * A backup consists of one restic snapshot for each service that was frozen, with one directory for each mount. The tags describe the
 * snapshot, so a list needs no download. Snapshots are immutable, and only `snapshotOf` reads their tags. Pure.
 */
import { unescape as percentDecoded } from 'node:querystring'
import { parseRfc3339 } from 'registry/go-time'
import type { Millis } from 'registry/model'

/** Which data was behind a mount. */
export interface DataIdentity {
  /** The result of `dataKeyOf`. */
  key: string
  /** Follows the data to other hosts. '' if the file system cannot tell one directory from its replacement. */
  id: string
  /** False if the data came from a backup, so that it cannot be an empty replacement. */
  isNew: boolean
}

/** A snapshot without a counter has none of these facts, and describes no containers. */
interface MomentFacts {
  /** Counts the backups of the project on `host`. Equal for the services that were frozen together. */
  counter: number
  host: string
  /** '' until the plugin has given the cluster an ID. */
  cluster: string
  interval: Millis
  /** All services of the project that had backups, on any host, including those that were lost with their host. */
  services: string[]
  /** By the name of the directory. */
  data: Record<string, DataIdentity>
  isBeforeUpdate: boolean
}

export interface SnapshotFacts extends Partial<MomentFacts> {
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
  /** The names of the directories whose entries were left out as disposable. */
  disposable?: string[] | undefined
}

export interface Snapshot extends SnapshotFacts {
  id: string
  /** When the snapshot first reached a host, by a clock that the sender does not control. Only the host with the repository knows this time. */
  arrivedAt?: Millis | undefined
  /** The bytes that the upload has added to its repository. */
  addedBytes?: number | undefined
}

/** An entry of `restic snapshots --json`. */
export interface ResticSnapshot {
  id: string
  time: string
  tags?: string[] | null
  /** The ID of the first snapshot, if `restic copy` has made this snapshot. */
  original?: string
  /** restic adds the summary since version 0.17. */
  summary?: { backup_end: string; data_added_packed?: number }
}

const ownTag = 'rollcall=1'

export function tagsOf(facts: SnapshotFacts): string[] {
  const { epoch, isNew, revision, rootOwner, sizes, hasManifests, counter, host, cluster, interval, data = {} } = facts
  const values = {
    epoch,
    new: isNew,
    revision,
    root: rootOwner,
    manifests: hasManifests || undefined,
    format: counter && 2,
    counter,
    host,
    cluster,
    interval,
    services: facts.services?.join('+'),
    'before-update': facts.isBeforeUpdate || undefined,
    disposable: facts.disposable?.join('+'),
  }
  return [
    ownTag,
    ...Object.entries(values).flatMap(([name, value = '']) => (value === '' ? [] : `${name}=${value}`)),
    ...Object.entries(sizes).map(([name, bytes]) => `size:${name}=${bytes}`),
    ...Object.entries(data).map(
      ([name, each]) =>
        `data:${name}=${each.id}:${each.isNew ? 'new' : 'restored'}:${each.key.replace(/[^\w./:-]+/g, encodeURIComponent)}`,
    ),
  ]
}

/** Undefined for a snapshot of another program or format. */
export function snapshotOf({ id, time, tags, summary }: ResticSnapshot): Snapshot | undefined {
  if (!tags?.includes(ownTag)) return undefined
  const pairs = tags.map((tag) => tag.split('=') as [string, string?])
  const values: Record<string, string | undefined> = Object.fromEntries(pairs)
  const byDirectory = <T>(prefix: string, parse: (text: string) => T): Record<string, T> =>
    Object.fromEntries(
      pairs.flatMap(([key, text = '']) => (key.startsWith(prefix) ? [[key.slice(prefix.length), parse(text)]] : [])),
    )
  const moment: MomentFacts = {
    counter: Number(values.counter),
    host: values.host ?? '',
    cluster: values.cluster ?? '',
    interval: Number(values.interval),
    services: values.services?.split('+') ?? [],
    data: byDirectory('data:', parseIdentity),
    isBeforeUpdate: values['before-update'] === 'true',
  }
  return {
    id,
    at: Math.floor(parseRfc3339(time) ?? 0),
    epoch: Number(values.epoch),
    isNew: values.new === 'true',
    revision: Number(values.revision),
    rootOwner: values.root ?? '0.0',
    sizes: byDirectory('size:', Number),
    ...(summary?.data_added_packed !== undefined && { addedBytes: summary.data_added_packed }),
    ...(values.manifests === 'true' && { hasManifests: true }),
    ...(values.disposable && { disposable: values.disposable.split('+') }),
    ...(Number.isSafeInteger(moment.counter) && moment),
  }
}

function parseIdentity(text: string): DataIdentity {
  const [id = '', origin, ...key] = text.split(':')
  return { key: percentDecoded(key.join(':')), id, isNew: origin === 'new' }
}

/** The name of a volume, or a path on the host. Only a path begins with a slash. */
export const dataKeyOf = ({ volume, source }: { volume?: string | undefined; source: string }): string =>
  volume ?? source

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

/** For the snapshots of one repository and cluster. The old host can still upload after a restore, so the epoch takes precedence. */
export const newestFirst = (one: SnapshotFacts, other: SnapshotFacts): number =>
  other.epoch - one.epoch || (other.counter ?? 0) - (one.counter ?? 0) || other.at - one.at
