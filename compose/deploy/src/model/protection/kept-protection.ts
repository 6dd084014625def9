/** A rollback, a restore and `up --no-recreate` leave old containers, whose labels must not lower today's protection. Pure. */

import type { Millis } from 'registry/model'
import { backupLabel, intervalText } from 'rollcall-core/model/backups/backup-policy'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { failoverLabel, lossLabel } from 'rollcall-core/model/failover/failover-policy'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { pinLabel } from 'rollcall-core/model/placement/requirements'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { markAsEdited } from 'rollcall-core/model/revision'
import type { ServiceDefaults } from '../failover/service-defaults.ts'
import {
  backedUpDataOf,
  backupIntervalOf,
  failoverSourceOf,
  hasRecordedContainer,
  type Protection,
  recordedDataOf,
  renamedService,
  writtenDataOf,
} from './recorded-protection.ts'

/** Copies the present labels for backups and failover into the labels of an old container. A replica gets no failover label. */
export function keepProtection(
  today: Protection,
  labels: Labels,
  { isReplica, isInFailoverUnit }: { isReplica: boolean; isInFailoverUnit: boolean },
): void {
  const { protectionLabels } = today
  // The present labels are unknown, so the old labels stay.
  if (protectionLabels === undefined) return
  const keep = (name: string): void => {
    const value = protectionLabels[name]
    if (labels[name] === value) return
    if (value === undefined) delete labels[name]
    else labels[name] = value
    markAsEdited(labels)
  }
  const source = failoverSourceOf(today)
  if (source === 'key' || (source !== undefined && !isReplica)) {
    for (const name of [failoverLabel, lossLabel]) keep(name)
    // An old choice of hosts could leave no host for the standby. The variable gives failover only to some services.
    if (source !== 'variable' || isInFailoverUnit) keep(pinLabel)
  }
  if (backupIntervalOf({ ...today, protectionLabels: labels }) > backupIntervalOf(today)) keep(backupLabel)
}

/**
 * If a rollback undoes the renaming of a service, copies the settings for backups and failover to the old name. Changes the record.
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

/**
 * Copies the backup interval of each removed service to the remaining services that write the same data. Changes the record.
 * @param revision the services that remain
 */
export function passBackupsOn(
  record: ProjectRecord,
  removed: readonly string[],
  revision: { project: ComposeProject; directory: string },
): void {
  for (const name of removed) {
    const interval = backupIntervalOf(serviceRecordIn(record, name))
    const data = backedUpDataOf(record, name)
    for (const service of Object.keys(revision.project.services))
      if (writtenDataOf(revision, service).some((key) => data.includes(key)))
        limitDefaultBackup(serviceRecordIn(record, service), interval)
  }
}

/**
 * A setting may have moved to a label that the container lacks, because the container was not recreated. Today's default then stays.
 * @param defaults from the Compose file @param labels from the Compose file
 */
export function defaultsUntilRecreation(
  today: Protection,
  defaults: ServiceDefaults,
  labels: Labels = {},
): ServiceDefaults {
  const { protectionLabels = {} } = today
  const isPending = (name: string): boolean => name in labels && !(name in protectionLabels)
  const kept = { ...defaults, protectionLabels }
  if (isPending(failoverLabel)) {
    kept.defaultFailover ??= today.defaultFailover
    kept.failoverSettings ??= today.failoverSettings
  }
  if (isPending(backupLabel)) limitDefaultBackup(kept, backupIntervalOf(today))
  const { defaultBackup, defaultFailover, failoverSettings } = kept
  return { defaultBackup, defaultFailover, failoverSettings }
}

/** Gives the service a default of this interval, unless the service has backups that are as frequent. */
function limitDefaultBackup(protection: Protection, interval: Millis): void {
  if (backupIntervalOf(protection) <= interval) return
  protection.defaultBackup = intervalText(interval)
  if (protection.failoverSettings)
    protection.failoverSettings = { ...protection.failoverSettings, defaultBackup: undefined }
}
