/** The backups of a project as the plugin lists them, and their order across repositories. Pure. */
import { ageText } from 'registry/age'
import { rfc3339Time } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { sizeText } from 'registry/size-text'
import { type DataSet, repositoryNameOf } from './recovery-plan.ts'
import { newestFirst, type Snapshot, type SnapshotFacts, sizeOf } from './snapshots.ts'

export interface BackupCopy {
  /** The name of a host, or the URL of a further target. */
  place: string
  isOnHost: boolean
  snapshot: Snapshot
}

/** The part of a backup that one service's repositories hold. */
export interface Backup extends DataSet, SnapshotFacts {
  /** Includes the uploads that only imitate this backup. Read only the `genuineCopies`. */
  copies: BackupCopy[]
  /** When the backup first reached a host. Undefined if only further targets have the backup. */
  arrivedAt?: Millis | undefined
  /** Set if another cluster has made the backup. */
  otherCluster?: string | undefined
}

const clockTolerance: Millis = 300_000

/** Equal for the services that were frozen together. */
export const momentOf = (backup: DataSet & SnapshotFacts): string =>
  backup.counter === undefined
    ? `${repositoryNameOf(backup)} ${backup.epoch} ${backup.at}`
    : `${backup.cluster} ${backup.host} ${backup.counter} ${backup.at}`

/** The newest first, and the cluster's own backups before all others. Merges the repositories, and keeps the order of each. */
export function rankBackups(backups: readonly Backup[], now: Millis): Backup[] {
  const seriesOf = (each: Backup): string =>
    `${repositoryNameOf(each)} ${each.otherCluster} ${each.counter === undefined}`
  let series = [...Map.groupBy(backups.toSorted(newestFirst), seriesOf).values()]
  const ranked: Backup[] = []
  for (; series.length > 0; series = series.filter(({ length }) => length > 0)) {
    const next = series.reduce((best, each) => (isNewer(each[0] as Backup, best[0] as Backup, now) ? each : best))
    ranked.push(next.shift() as Backup)
  }
  return ranked
}

function isNewer(one: Backup, other: Backup, now: Millis): boolean {
  if (one.otherCluster !== other.otherCluster)
    return one.otherCluster === undefined || (other.otherCluster !== undefined && one.at > other.at)
  if (one.counter === undefined && other.counter === undefined) return one.at > other.at
  // A backup without a counter is newer only if it has both a higher epoch and a later time.
  if (one.counter === undefined) return one.epoch > other.epoch && one.at > other.at && one.at <= now + clockTolerance
  if (other.counter === undefined) return !isNewer(other, one, now)
  const isAhead = newestFirst(one, other) < 0
  // The epochs of two services can contradict the counter of their host.
  return one.host === other.host && isAhead !== one.counter > other.counter ? one.at > other.at : isAhead
}

export const timeText = (at: Millis): string => rfc3339Time(at - (at % 1000))

export const isInFuture = (at: Millis, now: Millis): boolean => at > now + clockTolerance

export const describeBackup = (backup: SnapshotFacts, now: Millis, bytes: number = sizeOf(backup)): string =>
  `${timeText(backup.at)} (${isInFuture(backup.at, now) ? 'dated in the future' : `${ageText(now - backup.at)} old`}, ${sizeText(bytes)})`
