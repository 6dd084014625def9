/** The settings that a service takes from its project, and that the record keeps for the commands without a Compose file. Pure. */
import { backupLabel, backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { failoverBackups, settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { ProjectRecord, ServiceRecord } from 'rollcall-core/model/project-record'
import { serviceSettingsOf } from './unit-members.ts'

export type ServiceDefaults = Pick<ServiceRecord, 'defaultBackup' | 'defaultFailover' | 'failoverSettings'>

interface Model extends Pick<ServiceRecord, 'defaultBackup' | 'defaultFailover'> {
  project: ComposeProject
  directory: string
}

export function serviceDefaultsOf(model: Model, service: string): ServiceDefaults {
  const { project } = model
  // The record has only the settings that are on.
  const defaultBackup = backupPolicyOf({}, model.defaultBackup) && model.defaultBackup
  const defaultFailover = model.defaultFailover || undefined
  const failoverSettings = serviceSettingsOf(model, service)
  const defaults = { defaultBackup, defaultFailover, failoverSettings }
  if (!leavesBackupsToFailover(project) || failoverLabel in (project.services[service]?.labels ?? {})) return defaults
  return failoverSettings
    ? { ...defaults, failoverSettings: { ...failoverSettings, defaultBackup: failoverBackups.withMirror } }
    : { ...defaults, defaultBackup: failoverBackups.withMirror }
}

/** The interval that applies without the label `rollcall.backup`. @param labels a rollback can bring back a failover label */
export const defaultBackupOf = (defaults: ServiceDefaults | undefined, labels: Labels = {}): string | undefined =>
  (failoverLabel in labels ? undefined : defaults?.failoverSettings?.defaultBackup) ?? defaults?.defaultBackup

/** Whether the service has failover, and an interval that neither its labels nor its project have set. */
export const hasMirrorDefault = (defaults: ServiceDefaults | undefined, labels: Labels): boolean =>
  !(failoverLabel in labels || backupLabel in labels) && defaults?.failoverSettings?.defaultBackup !== undefined

/** Whether the project has failover, and leaves the interval of its backups to Rollcall. */
export function leavesBackupsToFailover(project: ComposeProject): boolean {
  const { failover, backup } = settingsOf(project)
  return failover !== undefined && backup === undefined
}

/** Whether a service has the interval that is the default with a mirror. */
export const hasRecordedMirrorDefault = ({ services }: ProjectRecord): boolean =>
  Object.values(services).some((service) => defaultBackupOf(service) === failoverBackups.withMirror)
