/** What the standby's mirror offers when the owner of a project's data is lost. Changes nothing. */
import { ageText } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import type { Host } from '../../engine/hosts.ts'
import { timeText } from '../../model/backups/backup-order.ts'
import type { BackupAssignment } from '../../model/backups/backup-records.ts'
import type { ProjectRecord } from '../../model/project-record.ts'
import type { MirrorMoment } from '../../recovery/mirror/mirror-records.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'

/** The round in the standby's mirror. Undefined if there is none, or if the data has been restored or its mounts have changed since. */
export async function usableMirror(
  recovery: RecoveryHosts,
  { name, record }: { name: string; record: ProjectRecord },
  standby: Host,
): Promise<MirrorMoment | undefined> {
  if (!(await recovery.knowingMirrors()).includes(standby)) return undefined
  const moment = await recovery.call(standby, 'mirrorMoment', name)
  const isCurrent = unitBackupsIn(record).every(({ service, epoch }) => moment?.backupEpochs[service] === epoch)
  return moment && isCurrent ? moment : undefined
}

function unitBackupsIn({ failovers, backups = {} }: ProjectRecord): BackupAssignment[] {
  return Object.values(backups).filter(({ service }) => failovers?.[dataUnit]?.members?.includes(service))
}

export const describeMirror = ({ at }: MirrorMoment, now: Millis): string =>
  `${timeText(at)} (${ageText(now - at)} old)`
