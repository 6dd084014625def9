/** Which copies of backups `docker rollcall backup rm` deletes. Pure. */
import type { Millis } from 'registry/model'
import type { Backup, BackupCopy } from 'rollcall-core/model/backups/backup-order'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { genuineCopies, isMisdated, namedBackup } from './backup-arrivals.ts'

/** A copy must meet all conditions. */
export interface RemovalChoice {
  at: Millis | undefined
  before: Millis | undefined
  after: Millis | undefined
  /** The name of a host, or the URL of a further target. */
  place: string | undefined
}

/**
 * A range goes by the arrival of a copy whose date is doubtful, so it can select the imitations of a backup without that backup. Other
 * copies go by their date, because each backup arrives a little after the time that the user sees.
 * @returns the backups with only their chosen copies
 */
export function chosenBackups(backups: readonly Backup[], { at, before, after, place }: RemovalChoice): Backup[] {
  const keyOf = (backup: Backup): string => `${repositoryNameOf(backup)} ${backup.otherCluster} ${backup.at}`
  const withSameDate = Map.groupBy(backups, keyOf)
  return backups.flatMap((backup) => {
    const isOriginal = namedBackup(withSameDate.get(keyOf(backup)) ?? [], backup.at) === backup
    const isCredible = isOriginal && (!isMisdated(backup) || backup.at === after || backup.at === before)
    const credible = isCredible ? genuineCopies(backup.copies) : []
    const timeOf = (copy: BackupCopy): Millis =>
      credible.includes(copy) ? backup.at : (copy.snapshot.arrivedAt ?? backup.at)
    const copies = backup.copies.filter(
      (copy) =>
        (at === undefined || Math.floor(backup.at / 1000) === Math.floor(at / 1000)) &&
        (place === undefined || copy.place === place) &&
        timeOf(copy) > (after ?? -Infinity) &&
        timeOf(copy) < (before ?? Infinity),
    )
    return copies.length > 0 ? { ...backup, copies } : []
  })
}
