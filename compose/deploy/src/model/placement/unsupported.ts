/** The Compose keys that cannot work across hosts. Pure. */

import { publishLabel } from 'registrator/following-ports'
import { dataUnit } from 'registry/ownership'
import { interchangeableLabel } from 'registry/replicas'
import { typedTruth } from 'registry/typed-values'
import { backupLabelFaults, meantBackupLabel } from 'rollcall-core/model/backups/backup-policy'
import { failoverLabelFaults, meantFailoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { parseConstraint } from 'rollcall-core/model/placement/constraints'
import { publishLabelFaults } from 'rollcall-core/model/placement/following-ports'
import { meantScheduleLabel, scheduleFaults } from '../jobs/schedule-faults.ts'

/** Each message names the key and the alternative. */
export function unsupportedKeys(project: ComposeProject): string[] {
  const messages = new Set(settingsOf(project).faults)
  const reject = (key: string, alternative: string) => messages.add(`${key} is not supported. ${alternative}`)
  const requireServiceLabels = (key: string, labels: Record<string, string> = {}): void => {
    for (const label of Object.keys(labels).filter(isRefusedOutsideService))
      reject(`${key}.${label}`, 'Move the label to the labels of the service.')
  }
  if (dataUnit in project.services && settingsOf(project).failover)
    reject(`services.${dataUnit}`, 'Rename the service.')
  for (const [name, volume] of Object.entries(project.volumes ?? {}))
    requireServiceLabels(`volumes.${name}.labels`, volume.labels)
  for (const [name, service] of Object.entries(project.services)) {
    for (const [label, value] of Object.entries(service.labels ?? {})) {
      const key = `services.${name}.labels.${label}`
      if (label !== 'rollcall.host' && hostLabelSpellings.test(label)) reject(key, 'Use rollcall.host.')
      if (label === 'rollcall.data' && value !== 'per-host')
        reject(`${key}: "${value}"`, 'Use per-host, or remove the label.')
      if (label === interchangeableLabel && typedTruth(value).value === undefined)
        reject(`${key}: "${value}"`, 'Use "false", or remove the label.')
    }
    for (const faultsIn of [backupLabelFaults, failoverLabelFaults])
      for (const fault of faultsIn(`services.${name}.labels`, service.labels ?? {})) messages.add(fault)
    for (const fault of [...scheduleFaults(project, name), ...publishLabelFaults(project, name)]) messages.add(fault)
    requireServiceLabels(`services.${name}.deploy.labels`, service.deploy?.labels)
    if (service.deploy?.labels?.['rollcall.host'] !== undefined)
      reject(`services.${name}.deploy.labels.rollcall.host`, `Move the label to services.${name}.labels.`)
    // `countGlobalServices` and `--scale` set the scale.
    if (service.deploy?.mode === 'global' && service.scale === undefined)
      reject(
        `services.${name}.deploy.mode: global ${service.deploy.replicas === undefined ? 'through the context' : 'with deploy.replicas'}`,
        service.deploy.replicas === undefined ? 'Run "docker rollcall compose up".' : 'Remove one of the two keys.',
      )
    for (const constraint of service.deploy?.placement?.constraints ?? [])
      if (!parseConstraint(constraint))
        reject(
          `services.${name}.deploy.placement.constraints: "${constraint}"`,
          'Compare node.hostname, node.platform.arch, node.platform.os, node.labels.NAME or engine.labels.NAME with == or !=.',
        )
    for (const { type } of service.volumes ?? [])
      if (type === 'cluster' || type === 'npipe')
        reject(`services.${name}.volumes: type ${type}`, 'Use a named volume or a bind mount.')
    if (service.models) reject(`services.${name}.models`, 'Run the model server as a service.')
    for (const kind of ['configs', 'secrets'] as const)
      for (const { source } of service[kind] ?? [])
        if (project[kind]?.[source]?.external) reject(`${kind}.${source}.external`, 'Use file or environment.')
  }
  return [...messages]
}

const hostLabelSpellings = /^rol+-?cal+[._-](host(s|name)?|node)$/i

const meantLabel = (label: string): string | undefined =>
  meantBackupLabel(label) ?? meantFailoverLabel(label) ?? meantScheduleLabel(label)

/** For a label that Rollcall does not know: whether the label is refused as a misspelling. */
export const isRefusedLabel = (label: string): boolean =>
  hostLabelSpellings.test(label) || meantLabel(label) !== undefined

/** Whether the label is refused in `deploy.labels` and on a volume. */
export const isRefusedOutsideService = (label: string): boolean =>
  label === publishLabel || meantLabel(label) !== undefined
