/** Which services ask for backups or a standby, and which of them a deployment has not served. */
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { asksForOwnFailover, isInUnit } from 'rollcall-core/model/failover/failover-policy'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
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
