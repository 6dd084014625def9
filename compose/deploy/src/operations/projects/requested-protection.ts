/** Which services ask for backups or a standby, and which of them a deployment has not served. */
import { backupPolicyOf } from '../../model/backups/backup-policy.ts'
import { asksForOwnFailover, isInUnit } from '../../model/failover/failover-policy.ts'
import { unitsWith } from '../../model/failover/failover-records.ts'
import { composeIdentity } from '../../model/labels.ts'
import { union } from '../../model/lists.ts'
import type { HostContainer } from '../../model/observed-record.ts'
import type { ProjectState } from './project-state.ts'

/**
 * @param containers the containers that were known before the set-up, because a host can fail meanwhile
 * @param isSetUp whether the set-up of backups and standbys has run to its end
 * @param awaitsHosts whether the cluster is still too small for a standby
 */
export function unprotectedServices(
  { record, unobservedHosts }: ProjectState,
  containers: readonly HostContainer[],
  isSetUp: boolean,
  awaitsHosts: boolean,
): string[] {
  return union(
    containers.flatMap(({ host, container: { Labels } }) => {
      const { service = '' } = composeIdentity(Labels) ?? {}
      const { defaultBackup, defaultFailover } = record.services[service] ?? {}
      const lacksStandby = !awaitsHosts && unitsWith(record, service).some(([, { standby }]) => standby === '')
      const asks =
        backupPolicyOf(Labels, defaultBackup) || asksForOwnFailover(Labels, defaultFailover) || isInUnit(Labels)
      return asks && (!isSetUp || unobservedHosts.includes(host) || lacksStandby) ? service : []
    }),
  )
}
