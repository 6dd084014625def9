/**
 * A sender chooses the date and the tags of an upload, so it can imitate any backup. It cannot choose when the upload arrives on a host.
 * An honest clock can be wrong too, so the arrival only decides between backups, and never makes a backup unusable. Pure.
 */
import type { Millis } from 'registry/model'
import { type Backup, type BackupCopy, isInFuture, momentOf } from 'rollcall-core/model/backups/backup-order'
import { union } from 'rollcall-core/model/lists'

interface Dated {
  at: Millis
  arrivedAt?: Millis | undefined
}

/** Covers a usual upload, and small differences between clocks. */
const delayMax: Millis = 900_000
/** A copy of a history keeps the times of arrival, but a file system may round them. */
const rounding: Millis = 2000

/** How long after its date a backup has arrived. Negative for a date ahead of the receiver's clock, and 0 at a further target. */
export const delayOf = ({ at, arrivedAt = at }: Dated): Millis => arrivedAt - at

export const isMisdated = (backup: Dated): boolean => Math.abs(delayOf(backup)) > delayMax

/** For equal dates. A further target does not tell the arrival, so its backups come after the punctual ones, and before the late ones. */
const earliestFirst = (one: Dated, other: Dated): number =>
  (one.arrivedAt ?? one.at + delayMax) - (other.arrivedAt ?? other.at + delayMax)

/** Leaves out the later uploads that have the tags of the backup. A further target with several such uploads counts only as the last resort. */
export function genuineCopies<Copy extends BackupCopy>(copies: readonly Copy[]): Copy[] {
  const sorted = copies.toSorted((one, other) => earliestFirst(one.snapshot, other.snapshot))
  const first = sorted.find(({ isOnHost }) => isOnHost)?.snapshot
  const places = [...Map.groupBy(sorted, ({ place }) => place).values()]
  const certain = places.flatMap((all) => {
    const copy = all[0] as Copy
    if (!copy.isOnHost) return all.length === 1 ? [copy] : []
    const isFirst =
      first === undefined || copy.snapshot.id === first.id || earliestFirst(copy.snapshot, first) < rounding
    return isFirst ? [copy] : []
  })
  return certain.length > 0 ? certain : sorted
}

/** The backup with exactly this date that has arrived first. */
export const namedBackup = (backups: readonly Backup[], at: Millis | undefined): Backup | undefined =>
  backups.filter((each) => each.at === at).sort(earliestFirst)[0]

/** Whether a backup with the date of `named` is a later imitation, and not the part of another service. */
export const imitates = (backup: Backup, named: Backup): boolean =>
  momentOf(backup) !== momentOf(named) && earliestFirst(backup, named) > delayMax

/**
 * The backups up to a time. If one of them had arrived by then, leaves out those that arrived long afterwards. A slow link or a wrong clock
 * delays all backups alike, so the delay of that backup counts as normal.
 * @param backups the newest first
 */
export function backupsUpTo(at: Millis, backups: readonly Backup[], now: Millis): Backup[] {
  const dated = backups.filter((each) => each.at <= at)
  // An arrival in the future shows that the receiver's clock was wrong.
  const arrivalOf = ({ at, arrivedAt = at }: Backup): Millis => (isInFuture(arrivedAt, now) ? at : arrivedAt)
  const reference = dated.find((each) => arrivalOf(each) <= at + delayMax)
  if (reference === undefined) return dated
  const usualDelay = Math.max(0, arrivalOf(reference) - reference.at)
  return dated.filter((each) => arrivalOf(each) <= Math.max(at, each.at + usualDelay) + delayMax)
}

/** All backups, beginning with those that `--at` most likely means. @param backups the newest first */
export function likeliestFirst(backups: readonly Backup[], at: Millis | undefined, now: Millis): Backup[] {
  if (at === undefined) return [...backups]
  const named = namedBackup(backups, at)
  const exact = backups.filter((each) => each.at === at && !imitates(each, named as Backup))
  const isOfNamed = (backup: Backup): boolean => momentOf(backup) === momentOf(named as Backup)
  return union(exact.filter(isOfNamed), exact, backupsUpTo(at, backups, now), backups)
}
