/** What the standby's mirror offers when the owner of a project's data is lost. Changes nothing. */
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import type { Host } from 'rollcall-core/engine/hosts'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import type { BackupAssignment } from 'rollcall-core/model/backups/backup-records'
import { messageOf } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnership } from 'rollcall-core/store/ownership-records'
import type { MirrorMoment } from 'rollcall-recovery/host/mirror-records'
import { listBackups } from '../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'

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
