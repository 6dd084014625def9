/** Finds the labels that are meant for Rollcall, but that Rollcall does not know, or does not read in their place. Pure. */
import { scheduleLabel } from 'registry/container-reports'
import { nearestWord } from 'registry/nearest-word'
import { settingKeys, settingsKey } from 'rollcall-core/model/failover/project-settings'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { isRefusedLabel, isRefusedOutsideService } from '../placement/unsupported.ts'
import { isOwnLabel, serviceLabels } from './known-labels.ts'

/** Also matches the usual slips in the prefix. */
const prefix = /^\s*(x-)?ro+l+e?[-_]?ca+l+s?[._/-]/i

/** Leaves out the labels that `unsupportedKeys` refuses. */
export function* ignoredLabelWarnings(project: ComposeProject, services: readonly string[]): Generator<string> {
  for (const name of services) {
    const { labels = {}, deploy, build, annotations, environment } = project.services[name] ?? {}
    const key = `services.${name}`
    for (const label of labelsForRollcall(labels)) {
      const isGuest = label === 'rollcall.network' && labels[label] === 'guest'
      if (serviceLabels.includes(label) || isGuest || isRefusedLabel(label)) continue
      const isLostSchedule = meantLabel(label)?.startsWith(scheduleLabel) && !hasSchedule(labels)
      const result = isLostSchedule ? ` Without ${scheduleLabel}, ${name} starts at once, as an ordinary service.` : ''
      yield unknownLabelWarning(`${key}.labels`, label) + result
    }
    for (const label of labelsForRollcall(deploy?.labels))
      if (!isRefusedOutsideService(label) && label !== 'rollcall.host')
        yield misplacedLabelWarning(`${key}.deploy.labels`, label)
    for (const label of labelsForRollcall(build?.labels)) yield misplacedLabelWarning(`${key}.build.labels`, label)
    for (const label of labelsForRollcall(annotations)) yield misplacedLabelWarning(`${key}.annotations`, label)
    // Any other variable may belong to the service's program.
    for (const label of Object.keys(environment ?? {}))
      if (serviceLabels.includes(label)) yield misplacedLabelWarning(`${key}.environment`, label)
  }
  for (const kind of ['volumes', 'networks', 'secrets', 'configs'] as const)
    for (const [name, { labels }] of Object.entries(project[kind] ?? {}))
      for (const label of labelsForRollcall(labels))
        if (kind !== 'volumes' || !isRefusedOutsideService(label))
          yield misplacedLabelWarning(`${kind}.${name}.labels`, label)
}

const labelsForRollcall = (labels: object = {}): string[] => Object.keys(labels).filter((label) => prefix.test(label))

function unknownLabelWarning(place: string, label: string): string {
  if (isOwnLabel(label)) return `${place}.${label} is a label that Rollcall sets itself. Remove the label.`
  const key = meantKey(label)
  const meant = meantLabel(label) ?? (key && `the key ${key} of ${settingsKey}, at the top level of the Compose file`)
  return `${place}.${label} is not a label of Rollcall, and has no effect. Use ${meant ?? `one of ${serviceLabels.join(', ')}`}.`
}

function misplacedLabelWarning(place: string, label: string): string {
  if (!serviceLabels.includes(label))
    return `${unknownLabelWarning(place, label)} Rollcall reads only the labels of a service.`
  return `${place}.${label} has no effect there. Move the label to the labels of the service.`
}

const suffixOf = (label: string): string => label.replace(prefix, '').trim().toLowerCase()

const meantKey = (label: string): string | undefined => nearestWord(suffixOf(label), settingKeys)

function meantLabel(label: string): string | undefined {
  const suffix = suffixOf(label)
  const known = serviceLabels.map(suffixOf)
  const words = suffix.split(/[._/-]/)
  if (words.includes('cron')) return scheduleLabel
  const meant = nearestWord(suffix, known) ?? (meantKey(label) ? undefined : known.find((each) => each === words[0]))
  return meant && `rollcall.${meant}`
}
