/** How far back the backups of a project reach, and how fast they grow. Pure. */
import type { Millis } from 'registry/model'
import type { Backup, BackupCopy } from 'rollcall-core/model/backups/backup-order'
import type { BackupAssignment } from 'rollcall-core/model/backups/backup-records'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { arrivalOf } from 'rollcall-core/model/backups/retention'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { genuineCopies } from './backup-arrivals.ts'

export interface BackupSummary {
  /** When the oldest backup arrived. */
  oldestAt: Millis
  /** How far back the backups reach without the hosts that have the data. `none` if some data has no backup elsewhere. */
  elsewhere: 'same' | 'none' | { oldestAt: Millis }
  /** The bytes that the uploads of a day add, before any backup is deleted. `none` if no service gets backups. */
  growth: number | 'none' | 'unknown'
}

const day: Millis = 86_400_000
/** With a long interval, the last day has too few backups. */
const samplesMin = 3

/** @param backups the newest first; not empty */
export function summaryOf(all: readonly Backup[], record: ProjectRecord | undefined): BackupSummary {
  // The backups of other clusters count only in a cluster that has yet to restore them.
  const own = all.filter(({ otherCluster }) => otherCluster === undefined)
  const repositories = Map.groupBy(own.length > 0 ? own : all, repositoryNameOf)
  const reaches = [...repositories].map(([name, backups]) => {
    const dataHost = record?.backups?.[name]?.host ?? backups[0]?.host
    const isElsewhere = ({ copies }: Backup): boolean => genuineCopies(copies).some(({ place }) => place !== dataHost)
    return { all: oldestArrival(backups), elsewhere: oldestArrival(backups.filter(isElsewhere)) }
  })
  const shorter = reaches.flatMap(({ all, elsewhere }) => (elsewhere > all ? elsewhere : []))
  const shortest = Math.max(...shorter)
  const growths = Object.entries(record?.backups ?? {}).map(([name, assignment]) =>
    growthOf(
      own.filter((each) => repositoryNameOf(each) === name),
      assignment,
    ),
  )
  return {
    oldestAt: Math.min(...reaches.map(({ all }) => all)),
    elsewhere: shorter.length === 0 ? 'same' : Number.isFinite(shortest) ? { oldestAt: shortest } : 'none',
    growth:
      growths.length === 0
        ? 'none'
        : growths.reduce((sum, each) => (sum === 'unknown' || each === 'unknown' ? 'unknown' : sum + each)),
  }
}

/** Infinite without backups. */
const oldestArrival = (backups: readonly Backup[]): Millis =>
  backups.reduce((oldest, { at, arrivedAt = at }) => Math.min(oldest, arrivedAt), Number.POSITIVE_INFINITY)

/** Thinning deletes backups, but each remaining backup still tells what one interval has added. */
function growthOf(backups: readonly Backup[], { receiver }: BackupAssignment): number | 'unknown' {
  const places = Map.groupBy(
    backups.flatMap(({ copies }) => copies),
    ({ place }) => place,
  )
  // Without a receiver, the most frequent further target gets every backup.
  const [busiest] = [...places.values()].filter(isAtTarget).sort((one, other) => other.length - one.length)
  const snapshots = ((receiver ? places.get(receiver.name) : busiest) ?? [])
    .map(({ snapshot }) => snapshot)
    .sort((one, other) => arrivalOf(one) - arrivalOf(other))
  const samples = snapshots.flatMap((snapshot, position) => sampleOf(snapshot, snapshots[position - 1]) ?? [])
  const newest = samples.at(-1)
  if (newest === undefined) return 'unknown'
  const recent = samples.filter(({ at }, position) => at > newest.at - day || position >= samples.length - samplesMin)
  const duration = recent.reduce((sum, each) => sum + each.duration, 0)
  // A few backups in quick succession say nothing about a whole day.
  if (duration < newest.interval / 2) return 'unknown'
  return (recent.reduce((sum, { bytes }) => sum + bytes, 0) / duration) * day
}

const isAtTarget = (copies: readonly BackupCopy[]): boolean => copies.every(({ isOnHost }) => !isOnHost)

/** Undefined for the first upload of an epoch or a host, which can have all the data. */
function sampleOf(
  snapshot: Snapshot,
  previous: Snapshot | undefined,
): { at: Millis; bytes: number; duration: Millis; interval: Millis } | undefined {
  const { addedBytes: bytes, interval, epoch, host } = snapshot
  if (bytes === undefined || !interval || previous?.epoch !== epoch || previous.host !== host) return undefined
  const at = arrivalOf(snapshot)
  const gap = at - arrivalOf(previous)
  // A stretched interval is longer than planned, up to a day. The counters tell how many backups the gap has had at most.
  const count = (snapshot.counter ?? 0) - (previous.counter ?? Infinity)
  const spacing = count > 0 ? Math.min(gap / count, day) : 0
  return { at, bytes, interval, duration: Math.min(Math.max(interval, spacing), gap) }
}
