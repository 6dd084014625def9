/** The labels that give one service backups or failover, and the label that limits the hosts of its standby. Pure. */
import { backupLabel } from './backups/backup-policy.ts'
import type { Labels } from './docker-shapes.ts'
import { failoverLabel, lossLabel } from './failover/failover-policy.ts'
import { pinLabel } from './placement/requirements.ts'

export function protectionLabelsIn(labels: Labels): Labels {
  const entries = Object.entries(labels).filter(([name]) =>
    [backupLabel, failoverLabel, lossLabel, pinLabel].includes(name),
  )
  return Object.fromEntries(entries.sort())
}
