/** Finds the settings whose absence would end backups, failover or the alert for missing tests, or shorten the history of a project. Pure. */

import { backupLabel, intervalText, turnsBackupsOff } from 'rollcall-core/model/backups/backup-policy'
import { wholeProject } from 'rollcall-core/model/backups/backup-records'
import { keepForText } from 'rollcall-core/model/backups/keep-backups'
import { defaultKeepFor } from 'rollcall-core/model/backups/retention'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { failoverLabel, isExclusive, lossLabel } from 'rollcall-core/model/failover/failover-policy'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { defaultSettings, givesSetting, settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { highestEpochOf, type ProjectRecord } from 'rollcall-core/model/project-record'
import { defaultBackupOf, serviceDefaultsOf } from '../failover/service-defaults.ts'
import {
  backedUpDataOf,
  backupsOf,
  failoverSourceOf,
  hasBackupAssignment,
  hasRecordedContainer,
  type Protection,
  recordedDataOf,
  renamedService,
  writtenDataOf,
} from './recorded-protection.ts'

/** The values are in the syntax of their file. */
export interface AbsentSetting {
  loss: 'failover' | 'backups' | 'history' | 'tests'
  /** '' for the history and the tests, which belong to the whole project. */
  service: string
  place: 'key' | 'label' | 'variable'
  /** The settings that keep the protection. */
  former: Record<string, string>
  /** The settings that give the protection up. */
  lower: Record<string, string>
  /** Whether the service still asks for a failover that starts from these backups. */
  isNeededForFailover?: boolean
  /** Set if the label belongs to another service, which the command removes. */
  removal?: { service: string; isWriterSelected: boolean }
}

interface Model {
  project: ComposeProject
  directory: string
  defaultBackup?: string | undefined
  defaultFailover?: boolean | undefined
  /** All services of the command, if the command is known. */
  services?: readonly string[] | undefined
  removesOrphans?: boolean | undefined
}

interface Change {
  service: string
  /** Differs from `service` after a rename. */
  formerName: string
  before: Protection
  after: Protection
}

/** @param model the result of `withContinuedBackups` @param services those to judge */
export function absentSettings(record: ProjectRecord, model: Model, services: readonly string[]): AbsentSetting[] {
  const changes = services.flatMap((service) => changeOf(record, model, service) ?? [])
  const failovers = changes.flatMap((change) => absentFailover(record, model, change) ?? [])
  const ownBackups = changes.flatMap((change) => absentBackups(record, model, change) ?? [])
  const backups = [
    ...ownBackups,
    ...removedBackups(record, model).filter(({ service }) => !ownBackups.some((each) => each.service === service)),
  ]
  const makesBackups =
    backups.length > 0 ||
    Object.keys(model.project.services).some((service) => backupsOf(protectionIn(record, model, service)))
  const ofProject = makesBackups ? [absentHistory(record, model), absentTests(record, model)] : []
  return [...failovers, ...backups, ...ofProject.filter((each) => each !== undefined)]
}

/** Undefined for a new service, and for a removed service that has left no data. */
function changeOf(record: ProjectRecord, model: Model, service: string): Change | undefined {
  const renamed = hasRecordedContainer(record, service)
    ? undefined
    : renamedService(record, writtenDataOf(model, service), Object.keys(model.project.services))
  const formerName = renamed ?? service
  const before = record.services[formerName]
  const isDiscarded = [wholeProject, formerName].some((name) => record.discardedBackups?.[name] !== undefined)
  const hasLeftData = recordedDataOf(record, formerName).length > 0 && !isDiscarded
  if (before === undefined || !(hasRecordedContainer(record, formerName) || hasLeftData)) return undefined
  return { service, formerName, before, after: protectionIn(record, model, service) }
}

/** Without a Compose file, only the labels can change. */
function protectionIn(record: ProjectRecord, model: Model, service: string): Protection {
  const { isFromContainers, services } = model.project
  const defaults = isFromContainers ? record.services[service] : serviceDefaultsOf(model, service)
  return { ...defaults, protectionLabels: services[service]?.labels }
}

function absentFailover(record: ProjectRecord, model: Model, change: Change): AbsentSetting | undefined {
  const { service, formerName, before, after } = change
  const { project } = model
  const source = failoverSourceOf(before)
  if (source === undefined || failoverLabel in (after.protectionLabels ?? {}) || after.failoverSettings)
    return undefined
  const setting = { loss: 'failover', service, place: source } as const
  if (source === 'key')
    return givesSetting(project, 'failover')
      ? undefined
      : { ...setting, former: failoverKeysOf(before), lower: { failover: 'false' } }
  // Replicas survive the loss of a host without failover, and cannot have the label.
  if (replicaCountOf(project.services[service]) > 1 || project.services[service]?.deploy?.mode === 'global')
    return undefined
  if (source === 'variable')
    return (model.defaultFailover ?? after.defaultFailover) !== undefined || unitsWith(record, formerName).length === 0
      ? undefined
      : { ...setting, former: { ROLLCALL_FAILOVER: '1' }, lower: { ROLLCALL_FAILOVER: '0' } }
  // The variable stands for the label "true", which has no fence.
  if (after.defaultFailover && !isExclusive(before.protectionLabels)) return undefined
  const former = labelsIn(before.protectionLabels, [failoverLabel, lossLabel])
  return { ...setting, former, lower: { [failoverLabel]: '"false"' } }
}

function failoverKeysOf({ failoverSettings }: Protection): Record<string, string> {
  const { takeoverAfter, lossMax, mirrorInterval } = failoverSettings ?? defaultSettings
  return {
    failover: 'true',
    ...(takeoverAfter !== defaultSettings.takeoverAfter && { 'takeover-after': intervalText(takeoverAfter) }),
    ...(lossMax !== defaultSettings.lossMax && { 'max-data-loss': intervalText(lossMax) }),
    ...(mirrorInterval && { 'mirror-interval': intervalText(mirrorInterval) }),
  }
}

function absentBackups(
  record: ProjectRecord,
  model: Model,
  { service, formerName, before, after }: Change,
): AbsentSetting | undefined {
  const policy = backupsOf(before)
  if (policy === undefined || backupsOf(after) || backupLabel in (after.protectionLabels ?? {})) return undefined
  const data = writtenDataOf(model, service)
  const hasData = data.some((key) => recordedDataOf(record, formerName).includes(key))
  if (!hasData && !hasBackupAssignment(record, formerName)) return undefined
  const covered = coveredDataOf(record, model)
  if (hasData && data.every((key) => covered.includes(key))) return undefined
  const setting = { loss: 'backups', service, isNeededForFailover: isExclusive(after.protectionLabels) } as const
  if (policy.isExplicit) {
    const former = labelsIn(before.protectionLabels, [backupLabel])
    return { ...setting, place: 'label', former, lower: { [backupLabel]: '"off"' } }
  }
  if (model.defaultBackup !== undefined) return undefined
  const former = { backup: defaultBackupOf(before) ?? intervalText(policy.interval) }
  return { ...setting, place: 'key', former, lower: { backup: 'off' } }
}

/** Finds the remaining services whose data only the label of a removed service has backed up. */
function removedBackups(record: ProjectRecord, model: Model): AbsentSetting[] {
  if (!model.removesOrphans) return []
  const remaining = Object.keys(model.project.services)
  const covered = coveredDataOf(record, model)
  const removed = Object.entries(record.services).filter(
    ([name, protection]) => !remaining.includes(name) && backupsOf(protection)?.isExplicit,
  )
  return remaining.flatMap((service): AbsentSetting | [] => {
    const uncovered = writtenDataOf(model, service).filter((key) => !covered.includes(key))
    const found = removed.find(([name]) => backedUpDataOf(record, name).some((key) => uncovered.includes(key)))
    if (turnsBackupsOff(model.project.services[service]?.labels) || found === undefined) return []
    const [name, { protectionLabels }] = found
    return {
      loss: 'backups',
      service,
      place: 'label',
      former: labelsIn(protectionLabels, [backupLabel]),
      lower: { [backupLabel]: '"off"' },
      removal: { service: name, isWriterSelected: model.services?.includes(service) ?? true },
    }
  })
}

/** The data that has backups after the command. */
const coveredDataOf = (record: ProjectRecord, model: Model): string[] =>
  Object.keys(model.project.services)
    .filter((service) => model.services?.includes(service) || hasBackupAssignment(record, service))
    .filter((service) => backupsOf(protectionIn(record, model, service)))
    .flatMap((service) => writtenDataOf(model, service))

function absentHistory(record: ProjectRecord, { project }: Model): AbsentSetting | undefined {
  const { keepBackups = defaultKeepFor } = record
  const isAbsent = !project.isFromContainers && settingsOf(project).keepFor === undefined
  if (!isAbsent || keepBackups <= defaultKeepFor || highestEpochOf(record) === 0) return undefined
  return {
    loss: 'history',
    service: '',
    place: 'key',
    former: { 'keep-backups': keepForText(keepBackups) },
    lower: { 'keep-backups': keepForText(defaultKeepFor) },
  }
}

function absentTests({ testBackups }: ProjectRecord, { project }: Model): AbsentSetting | undefined {
  if (testBackups === undefined || project.isFromContainers || givesSetting(project, 'test-backups')) return undefined
  return {
    loss: 'tests',
    service: '',
    place: 'key',
    former: { 'test-backups': keepForText(testBackups.interval) },
    lower: { 'test-backups': 'off' },
  }
}

const labelsIn = (labels: Labels = {}, names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.flatMap((name) => (name in labels ? [[name, JSON.stringify(labels[name])]] : [])))
