/** The backups and the failover that a service has today. The record tells both, also after `down` and for an unreachable host. Pure. */
import type { Millis } from 'registry/model'
import { type BackupPolicy, backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { asksForOwnFailover, failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { dataMountsOf } from 'rollcall-core/model/placement/project-data'
import type { ProjectRecord, ServiceRecord } from 'rollcall-core/model/project-record'
import { defaultBackupOf } from '../failover/service-defaults.ts'

export type Protection = Pick<
  ServiceRecord,
  'defaultBackup' | 'defaultFailover' | 'failoverSettings' | 'protectionLabels'
>

export const backupsOf = (protection: Protection): BackupPolicy | undefined =>
  backupPolicyOf(protection.protectionLabels, defaultBackupOf(protection, protection.protectionLabels))

/** Infinite without backups. */
export const backupIntervalOf = (protection: Protection): Millis => backupsOf(protection)?.interval ?? Infinity

/** The setting that asks for the failover. Undefined if the service has no failover. */
export function failoverSourceOf(protection: Protection): 'label' | 'key' | 'variable' | undefined {
  const { protectionLabels = {}, failoverSettings, defaultFailover } = protection
  if (failoverLabel in protectionLabels) return asksForOwnFailover(protectionLabels) ? 'label' : undefined
  if (failoverSettings) return 'key'
  return defaultFailover ? 'variable' : undefined
}

export const hasRecordedContainer = ({ containers }: ProjectRecord, service: string): boolean =>
  containers.some(({ Labels }) => composeIdentity(Labels)?.service === service)

export const hasBackupAssignment = ({ backups = {} }: ProjectRecord, service: string): boolean =>
  Object.values(backups).some((each) => each.service === service)

/** The named volumes and the paths that the service has mounted, by `DataItem.key`. */
export function recordedDataOf(record: ProjectRecord, service: string): string[] {
  const { volumes = [], paths = {} } = record.services[service] ?? {}
  return [...volumes.map((name) => `volume:${name}`), ...Object.keys(paths)]
}

/** The part of `recordedDataOf` that the service's own backups contain. They leave out a volume that the service only reads. */
export function backedUpDataOf(record: ProjectRecord, service: string): string[] {
  const assignments = Object.values(record.backups ?? {}).filter((each) => each.service === service)
  return recordedDataOf(record, service).filter((key) => {
    const [kind, name] = key.split(/:(.*)/s)
    return assignments.some(
      ({ mounts }) => kind !== 'volume' || (mounts?.some((each) => each.endsWith(`=${name}`)) ?? true),
    )
  })
}

/** The data that the definition of the service mounts for writing, by `DataItem.key`. */
export const writtenDataOf = (
  { project, directory }: { project: ComposeProject; directory: string },
  name: string,
): string[] =>
  dataMountsOf(project, directory).flatMap(({ service, key, isWritable }) =>
    service === name && isWritable ? key : [],
  )

/**
 * The service that had this data under another name.
 * @param data the keys of the data of the service with the new name
 * @param remaining the services that keep their names
 */
export function renamedService(
  record: ProjectRecord,
  data: readonly string[],
  remaining: readonly string[],
): string | undefined {
  return Object.keys(record.services).find(
    (name) =>
      !remaining.includes(name) &&
      hasBackupAssignment(record, name) &&
      recordedDataOf(record, name).some((key) => data.includes(key)),
  )
}
