/** The warnings about settings that a project may have, but that cannot take effect. `unsupportedKeys` has the refusals. Pure. */

import { publishLabel } from 'registrator/following-ports'
import { hasJobLabel, jobLabel, scheduleLabel } from 'registry/container-reports'
import { interchangeableLabel } from 'registry/replicas'
import { typedTruth } from 'registry/typed-values'
import { backupLabel, backupPolicyOf, pauseLabel } from 'rollcall-core/model/backups/backup-policy'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { failoverKeys, settingsKey, settingsOf } from 'rollcall-core/model/failover/project-settings'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { dataMountsOf } from 'rollcall-core/model/placement/project-data'
import { isJobIn, serviceSettingsOf } from '../failover/unit-members.ts'
import { scheduleWarnings } from '../jobs/schedule-faults.ts'
import { ignoredLabelWarnings } from './ignored-labels.ts'

interface Model {
  project: ComposeProject
  directory: string
  /** The services that the command applies to. */
  services: readonly string[]
  defaultBackup?: string | undefined
  /** The result of `misplacedKeyWarnings`. */
  keyWarnings?: readonly string[] | undefined
}

export function ignoredSettingWarnings(model: Model): string[] {
  const { project, services, keyWarnings = [] } = model
  return [
    ...keyWarnings,
    ...idleKeyWarnings(model),
    ...ignoredLabelWarnings(project, services),
    ...services.flatMap((name) => [...idleLabelWarnings(model, name), ...scheduleWarnings(project, name)]),
  ]
}

function* idleKeyWarnings(model: Model): Generator<string> {
  const { project } = model
  const { faults, failover, cleanup } = settingsOf(project)
  if (faults.length > 0) return
  const given = Object.keys(project[settingsKey] ?? {})
  const idle = (key: string, reason: string, remedy: string): string =>
    `${settingsKey}.${key} has no effect, because ${reason}. ${remedy}, or remove the key.`
  const names = Object.keys(project.services)
  const lacksStandby = !project.lacksProfiles && !names.some((name) => serviceSettingsOf(model, name))
  for (const key of failoverKeys.filter((each) => given.includes(each)))
    if (failover === undefined) yield idle(key, 'failover is false', 'Set failover to true')
    else if (lacksStandby)
      yield idle(
        key,
        `each service has replicas or the label ${failoverLabel}, or is a job`,
        'Add a service that can fail over',
      )
  if (!given.includes('max-build-cache')) return
  if (cleanup === undefined) yield idle('max-build-cache', 'prune-images is false', 'Set prune-images to true')
  else if (!project.lacksProfiles && !names.some((name) => project.services[name]?.build))
    yield idle('max-build-cache', 'no service has the key build', 'Let Compose build an image')
}

function* idleLabelWarnings({ project, directory, defaultBackup }: Model, name: string): Generator<string> {
  const { labels = {}, volumes = [] } = project.services[name] ?? {}
  const idle = (label: string, reason: string, remedy: string): string =>
    `services.${name}.labels.${label} has no effect, because ${reason}. ${remedy}.`
  if (pauseLabel in labels && backupPolicyOf(labels, defaultBackup) === undefined)
    yield idle(pauseLabel, `${name} has no backups`, `Set the label ${backupLabel} to an interval, such as 1h`)
  if (labels[publishLabel] && hasSchedule(labels))
    yield idle(publishLabel, 'the runs of a scheduled job publish no ports', 'Remove the label, or set it to ""')
  const hasData =
    volumes.some(({ type }) => type === 'volume') ||
    dataMountsOf(project, directory).some(({ service, isWritable }) => service === name && isWritable)
  if (hasData && typedTruth(labels[interchangeableLabel] ?? 'false').value)
    yield idle(interchangeableLabel, 'replicas with data are never interchangeable', 'Remove the label')
  const job = labels[jobLabel] ?? ''
  if (job === '' || hasJobLabel({ [jobLabel]: job })) return
  if (typedTruth(job).value !== false) yield idle(jobLabel, `its value is ${JSON.stringify(job)}`, 'Write "true"')
  else if (isJobIn(project, name))
    yield idle(
      jobLabel,
      `${name} has the label ${scheduleLabel}, or another service awaits its completion`,
      'Remove the label',
    )
}
