/** The backups in the output of `plan`. */

import { ageText } from 'registry/age'
import { newestBackupTime } from 'registry/backup-reports'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { backupPolicyOf, intervalText } from 'rollcall-core/model/backups/backup-policy'
import { dataMountsOf } from 'rollcall-core/model/placement/project-data'
import { dataSettingsOf } from '../../../model/data-settings.ts'
import { defaultBackupOf, serviceDefaultsOf } from '../../../model/failover/service-defaults.ts'
import { servicesWithData } from '../../../operations/backups/backup-obstacles.ts'
import { reportedBackups } from '../../../resources/backups/backup-list.ts'
import type { Resources } from '../../../resources/resources.ts'
import type { LocalProject } from '../local-project.ts'
import { table } from '../tables.ts'

interface PlannedBackup {
  /** After `up`. Null if the service gets no backups. */
  interval: string | null
  /** The time of the newest backup. Null if there is none. */
  newest: string | null
}

/** For each selected service with data or with backups. */
export async function plannedBackups(
  resources: Resources,
  local: LocalProject,
): Promise<Record<string, PlannedBackup>> {
  const { project, directory } = local
  const reports = (await reportedBackups(resources)).filter((each) => each.project === project.name)
  const timeOf = (name: string): number => newestBackupTime(reports.filter(({ service }) => service === name))
  const written = dataMountsOf(project, directory).filter(({ isWritable }) => isWritable)
  const keysOf = (name: string): string[] => written.flatMap(({ service, key }) => (service === name ? key : []))
  const { modes = {} } = dataSettingsOf(project, directory)
  const hasOnlySharedData = (name: string): boolean =>
    keysOf(name).length > 0 &&
    keysOf(name).every((key) => modes[key] === 'shared') &&
    !project.services[name]?.volumes?.some(({ type, source }) => type === 'volume' && !source)
  const withData = servicesWithData(local).filter((name) => !hasOnlySharedData(name))
  const entries = local.services.flatMap((name): [string, PlannedBackup][] => {
    const defaultBackup = defaultBackupOf(serviceDefaultsOf(local, name))
    const policy = hasOnlySharedData(name) ? undefined : backupPolicyOf(project.services[name]?.labels, defaultBackup)
    const covering = withData.filter(
      (other) => keysOf(name).length > 0 && keysOf(name).every((key) => keysOf(other).includes(key)),
    )
    const at = timeOf(name) || Math.max(0, ...covering.map(timeOf))
    const backup = { interval: policy ? intervalText(policy.interval) : null, newest: at > 0 ? timeText(at) : null }
    return withData.includes(name) || at > 0 || policy?.isExplicit ? [[name, backup]] : []
  })
  return Object.fromEntries(entries)
}

export function backupTables(backups: Record<string, PlannedBackup>): string[] {
  const rows = Object.entries(backups).map(([name, { interval, newest }]) => [
    name,
    interval ? `every ${interval}` : 'off',
    newest ? `${ageText(Date.now() - Date.parse(newest))} old` : 'no backup',
  ])
  return rows.length === 0 ? [] : [table([['SERVICE', 'BACKUPS', 'NEWEST BACKUP'], ...rows.sort()])]
}
