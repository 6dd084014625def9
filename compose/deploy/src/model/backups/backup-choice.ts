/** Chooses the backup to restore. Pure. */

import { ageText } from 'registry/backup-reports'
import { rfc3339Time } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { sizeText } from '../data-places.ts'
import { Refusal } from '../errors.ts'
import type { DataSet } from './recovery-plan.ts'
import { newestFirst, type Snapshot, type SnapshotFacts, sizeOf } from './snapshots.ts'

export interface BackupCopy {
  /** The name of a host, or the URL of a further target. */
  place: string
  isOnHost: boolean
  snapshot: Snapshot
}

export interface Backup extends DataSet, SnapshotFacts {
  copies: BackupCopy[]
}

const day: Millis = 86_400_000

export const timeText = (at: Millis): string => rfc3339Time(at - (at % 1000))

export const describeBackup = (backup: Backup, now: Millis): string =>
  `${timeText(backup.at)} (${ageText(now - backup.at)} old, ${sizeText(sizeOf(backup))})`

/**
 * @param backups of one data set; not empty
 * @param at undefined for the newest backup
 * @throws Refusal
 */
export function chooseBackup(backups: readonly Backup[], at: Millis | undefined, now: Millis): Backup {
  const ranked = backups.toSorted(newestFirst)
  const [newest] = ranked as [Backup]
  if (at !== undefined) {
    const chosen = ranked.find((each) => each.at === at) ?? ranked.find((each) => each.at <= at)
    if (chosen !== undefined) return chosen
    const oldest = Math.min(...backups.map((each) => each.at))
    throw new Refusal(
      `${newest.service} has no backup from ${timeText(at)} or earlier. Its oldest backup is from ${timeText(oldest)}.`,
    )
  }
  const lasts = ranked.filter(({ epoch }, at) => epoch !== ranked[at - 1]?.epoch)
  const established = lasts.findIndex(({ isNew, epoch }) => !isNew || now - epoch * 1000 > day)
  const choices = lasts.slice(0, established === -1 ? undefined : established + 1)
  if (choices.length === 1) return newest
  const { project, service } = newest
  throw new Refusal(
    [
      `${service} was redeployed at ${timeText(newest.epoch * 1000)}, perhaps with empty data. Add one of these to "docker rollcall restore ${project} ${service}":`,
      ...choices
        .map((each) => `  --at ${describeBackup(each, now)} has the data since ${timeText(each.epoch * 1000)}`)
        .reverse(),
    ].join('\n'),
  )
}
