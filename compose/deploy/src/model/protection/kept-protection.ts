/** A rollback or a restore brings back old containers, whose labels must not lower today's protection. Pure. */
import { backupLabel } from 'rollcall-core/model/backups/backup-policy'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { failoverLabel, lossLabel } from 'rollcall-core/model/failover/failover-policy'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { markAsEdited } from 'rollcall-core/model/revision'
import {
  backupsOf,
  failoverSourceOf,
  hasRecordedContainer,
  type Protection,
  recordedDataOf,
  renamedService,
} from './recorded-protection.ts'

/** Edits the labels of an old container. @param isReplica a replica cannot have failover of its own */
export function keepProtection(today: Protection, labels: Labels, { isReplica }: { isReplica: boolean }): void {
  const { protectionLabels } = today
  // The old labels are the best knowledge of today's labels.
  if (protectionLabels === undefined) return
  const keep = (name: string): void => {
    const value = protectionLabels[name]
    if (labels[name] === value) return
    if (value === undefined) delete labels[name]
    else labels[name] = value
    markAsEdited(labels)
  }
  const source = failoverSourceOf(today)
  if (source === 'key' || (source !== undefined && !isReplica)) [failoverLabel, lossLabel].forEach(keep)
  const intervalOf = (protection: Protection): number => backupsOf(protection)?.interval ?? Infinity
  if (intervalOf({ ...today, protectionLabels: labels }) > intervalOf(today)) keep(backupLabel)
}

/**
 * Gives each service that returns under its former name the protection that its data has today. Changes the record.
 * @param returning the services of the revision
 */
export function passProtectionOn(record: ProjectRecord, returning: readonly string[]): void {
  for (const service of returning) {
    const renamed = hasRecordedContainer(record, service)
      ? undefined
      : renamedService(record, recordedDataOf(record, service), returning)
    if (renamed === undefined) continue
    const { defaultBackup, defaultFailover, failoverSettings, protectionLabels } = serviceRecordIn(record, renamed)
    Object.assign(serviceRecordIn(record, service), {
      defaultBackup,
      defaultFailover,
      failoverSettings,
      protectionLabels,
    })
  }
}
