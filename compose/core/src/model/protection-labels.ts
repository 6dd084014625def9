/** The labels that give one service backups or failover. Pure. */
import { backupLabel } from './backups/backup-policy.ts'
import type { Labels } from './docker-shapes.ts'
import { failoverLabel, lossLabel } from './failover/failover-policy.ts'

export function protectionLabelsIn(labels: Labels): Labels {
  const entries = Object.entries(labels).filter(([name]) => [backupLabel, failoverLabel, lossLabel].includes(name))
  return Object.fromEntries(entries.sort())
}
