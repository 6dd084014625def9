/** What the standby's mirror offers when the owner of a project's data is lost. Changes nothing. */
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import type { Host } from '../../engine/hosts.ts'
import { timeText } from '../../model/backups/backup-order.ts'
import type { BackupAssignment } from '../../model/backups/backup-records.ts'
import { messageOf } from '../../model/errors.ts'
import { unitTitle } from '../../model/failover/failover-records.ts'
import type { ProjectRecord } from '../../model/project-record.ts'
import type { MirrorMoment } from '../../recovery/mirror/mirror-records.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { inRegistry } from '../../store/in-registry.ts'
import { readOwnership } from '../../store/ownership-records.ts'

interface RecordedProject {
  name: string
  record: ProjectRecord
}

/** The round in the standby's mirror. Undefined if there is none, or if the data has been restored or its mounts have changed since. */
export async function usableMirror(
  recovery: RecoveryHosts,
  { name, record }: RecordedProject,
  standby: Host,
): Promise<MirrorMoment | undefined> {
  if (!(await recovery.capable()).includes(standby)) return undefined
  const moment = await recovery.call(standby, 'mirrorMoment', name)
  const isCurrent = unitBackupsIn(record).every(({ service, epoch }) => moment?.backupEpochs[service] === epoch)
  return moment && isCurrent ? moment : undefined
}

/** A clause about the mirror, if the owner is unreachable and a takeover would lose less than a restore. Warns if the mirror cannot be read. */
export async function describeNewerMirror(
  resources: Resources,
  recovery: RecoveryHosts,
  project: RecordedProject,
): Promise<string | undefined> {
  const { name, record } = project
  const assignments = unitBackupsIn(record)
  if (assignments.length === 0 || record.move || record.restore) return undefined
  const { ownership } = await inRegistry(() => readOwnership(resources.registry, name, dataUnit))
  if (ownership === undefined || ownership.isSuspended || ownership.isStarting) return undefined
  const reachable = await resources.hosts.reachable()
  const standby = reachable.find((host) => host.name === ownership.standby)
  if (standby === undefined || reachable.some((host) => host.name === ownership.owner)) return undefined
  const mirror = await usableMirror(recovery, project, standby).catch((error) => {
    resources.log(`Warning: cannot read the mirror of project ${name}: ${messageOf(error)}`)
    return undefined
  })
  if (mirror === undefined) return undefined
  const { backups } = await listBackups(resources, recovery, { project: name, record })
  const times = assignments.map(({ service }) => backups.find((each) => each.service === service)?.at ?? 0)
  if (mirror.at <= Math.min(...times)) return undefined
  return `${standby.name} has a mirror of ${unitTitle(ownership.members ?? [])} of project ${name} from ${describeMirror(mirror, Date.now())}, which is newer than the backups`
}

function unitBackupsIn({ failovers, backups = {} }: ProjectRecord): BackupAssignment[] {
  return Object.values(backups).filter(({ service }) => failovers?.[dataUnit]?.members?.includes(service))
}

export const describeMirror = ({ at }: MirrorMoment, now: Millis): string =>
  `${timeText(at)} (${ageText(now - at)} old)`
