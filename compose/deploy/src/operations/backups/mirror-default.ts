/** Decides whether a project's backups default to the longer interval, which needs a mirror on whichever host stands by. */
import { hasRecordedMirrorDefault, leavesBackupsToFailover } from '../../model/failover/service-defaults.ts'
import type { ComposeProject } from '../../model/placement/compose-project.ts'
import type { ProjectRecord } from '../../model/project-record.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'

/** The release of an unreachable host is unknown, so the project then keeps the default that it has. */
export async function usesMirrorDefault(
  recovery: RecoveryHosts,
  record: ProjectRecord,
  project: ComposeProject,
): Promise<boolean> {
  if (!leavesBackupsToFailover(project) || (await recovery.lackingMirrors()).length > 0) return false
  return (await recovery.knowsAllReleases()) || hasRecordedMirrorDefault(record)
}
