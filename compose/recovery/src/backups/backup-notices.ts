/** What the user should know about backups that succeed. Pure. */

import { ageText } from 'registry/age'
import type { BackupNotice } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { isInFuture, timeText } from 'rollcall-core/model/backups/backup-order'
import { intervalText } from 'rollcall-core/model/backups/backup-policy'
import type { UploadTask } from '../tasks/backup-tasks.ts'
import type { TaskState } from '../tasks/task-history.ts'
import type { ServiceCopy } from './moment-copy.ts'

const nearLimit = 0.7

/** @param duration 0 for a first backup, which uploads all data @param separation why the service was frozen apart from the others */
export function uploadNotices(
  { job, target, interval, isFurtherTarget }: UploadTask,
  { skipped, pause, advice }: ServiceCopy,
  duration: Millis,
  separation: string,
): BackupNotice[] {
  const { pauseMax } = job
  const setting =
    isFurtherTarget && interval > job.interval
      ? '"docker rollcall backup target --interval"'
      : 'the label rollcall.backup, or "backup" in x-rollcall'
  const slow = [
    ...advice,
    pause > pauseMax * nearLimit &&
      `the pause took ${(pause / 1000).toFixed(1)} s, and backups fail at ${intervalText(pauseMax)}. Raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs`,
    duration > interval / 2 &&
      `the backup to ${target} took ${ageText(duration)}, which is more than half of its interval of ${intervalText(interval)}. Raise the interval (${setting}), or use a faster disk or connection`,
    separation && `the services were backed up one by one, because their common backup has failed: ${separation}`,
  ]
  return [
    ...skipped.map((text): BackupNotice => ({ kind: 'omitted', text })),
    ...slow.flatMap((text): BackupNotice[] => (text ? [{ kind: 'slow', text }] : [])),
  ]
}

/** These notices stay until `backup now`. */
export function repositoryNotices(
  { project, target }: UploadTask,
  { hasVanished, latestAt = 0 }: TaskState,
  host: string,
  now: Millis,
): BackupNotice[] {
  const vanished = `the repository on ${target} has vanished or was replaced, so its earlier backups are missing. Check the disk or the bucket`
  const clock = `a backup is dated ${timeText(latestAt)}, which is in the future. Check the clock of ${host}, and then run "docker rollcall backup now ${project}"`
  return [
    ...(hasVanished ? [{ kind: 'vanished', text: vanished } as const] : []),
    ...(isInFuture(latestAt, now) ? [{ kind: 'clock', text: clock } as const] : []),
  ]
}
