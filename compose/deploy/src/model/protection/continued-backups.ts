/** `failover: true` implies backups, and `failover: false` does not end them. Pure. */
import { intervalIn } from 'rollcall-core/model/backups/backup-policy'
import { givesSetting, settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { defaultBackupOf } from '../failover/service-defaults.ts'
import { hasBackupAssignment, hasRecordedContainer, recordedDataOf } from './recorded-protection.ts'

interface Model {
  project: ComposeProject
  defaultBackup?: string | undefined
}

/** Gives a project with `failover: false` and no interval the shortest interval that its services with data have today. */
export function withContinuedBackups<T extends Model>(model: T, record: ProjectRecord): T {
  const { project, defaultBackup } = model
  if (defaultBackup !== undefined || settingsOf(project).failover || !givesSetting(project, 'failover')) return model
  const [shortest] = Object.entries(record.services)
    .filter(([name]) => Object.hasOwn(project.services, name) || hasRecordedContainer(record, name))
    .filter(([name]) => hasBackupAssignment(record, name) || recordedDataOf(record, name).length > 0)
    .flatMap(([, service]) => defaultBackupOf(service) ?? [])
    .sort((a, b) => (intervalIn(a) ?? 0) - (intervalIn(b) ?? 0))
  return shortest === undefined ? model : { ...model, defaultBackup: shortest }
}
