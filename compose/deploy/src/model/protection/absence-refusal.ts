/** Words the refusal of a project that lacks settings, with the lines for either intention. Pure. */
import { backupLabel, intervalIn } from 'rollcall-core/model/backups/backup-policy'
import { failoverLabel, lossLabel } from 'rollcall-core/model/failover/failover-policy'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { listOf, union } from 'rollcall-core/model/lists'
import type { AbsentSetting } from './absent-settings.ts'

export function absenceRefusal(project: string, settings: readonly AbsentSetting[]): string {
  const names = union(settings.map(nameOf))
  const unselected = settings.flatMap(({ service, removal }) => (removal?.isWriterSelected === false ? service : []))
  const needed = settings.filter(({ isNeededForFailover }) => isNeededForFailover)
  const losses = [...Map.groupBy(settings, ({ loss }) => loss)].map(([loss, own]) => lossText(loss, own))
  return [
    `project ${project} no longer sets ${listOf(names)}, which would ${listOf(losses)}. Check that no override file or variable is missing.`,
    'To keep the protection, set:',
    ...linesOf(withShortestInterval(settings), 'former'),
    ...(unselected.length > 0 ? [`Also name ${listOf(unselected)} in the command.`] : []),
    'To give it up, set:',
    ...linesOf([...settings, ...needed.filter(({ place }) => place === 'key').map(asRetainedLabel)], 'lower'),
    ...needed.map(
      ({ service }) =>
        `The failover of ${service} needs backups. To end these backups, also set its label ${failoverLabel} to "false", and remove its label ${lossLabel}.`,
    ),
    ...(['failover', 'backup'].every((key) => names.includes(`${settingsKey}.${key}`))
      ? ['With only "failover: false", the backups continue.']
      : []),
  ].join('\n')
}

/** One key serves all services, and a longer interval could exceed the loss that a service allows. */
function withShortestInterval(settings: readonly AbsentSetting[]): AbsentSetting[] {
  const [shortest] = settings
    .flatMap(({ former }) => former.backup ?? [])
    .sort((a, b) => (intervalIn(a) ?? 0) - (intervalIn(b) ?? 0))
  return settings.map((each) => (shortest && each.former.backup ? { ...each, former: { backup: shortest } } : each))
}

/** The label that continues the backups of one service after `backup: off`. */
const asRetainedLabel = (setting: AbsentSetting): AbsentSetting => ({
  ...setting,
  place: 'label',
  lower: { [backupLabel]: JSON.stringify(setting.former.backup) },
})

function nameOf({ place, lower, removal }: AbsentSetting): string {
  const [name] = Object.keys(lower)
  if (removal) return `the label ${name} of the removed service ${removal.service}`
  return { key: `${settingsKey}.${name}`, label: `the label ${name}`, variable: `${name}` }[place]
}

function lossText(loss: AbsentSetting['loss'], settings: readonly AbsentSetting[]): string {
  if (loss === 'history') return `delete the backups that are older than ${settings[0]?.lower['keep-backups']}`
  if (loss === 'tests') return 'end the alert for an overdue backup test'
  return `end the ${loss} of ${listOf(settings.map(({ service }) => service).sort())}`
}

function linesOf(settings: readonly AbsentSetting[], intention: 'former' | 'lower'): string[] {
  const { key = [], label = [], variable = [] } = Object.groupBy(settings, ({ place }) => place)
  const entriesOf = (some: readonly AbsentSetting[]): [string, string][] => [
    ...new Map(some.flatMap((each) => Object.entries(each[intention]))),
  ]
  const keys = entriesOf(key).map(([name, value]) => `    ${name}: ${value}`)
  const labels = [...Map.groupBy(label, ({ service }) => service)].flatMap(([service, own]) => [
    `    ${service}:`,
    '      labels:',
    ...entriesOf(own).map(([name, value]) => `        ${name}: ${value}`),
  ])
  return [
    ...(keys.length > 0 ? [`  ${settingsKey}:`, ...keys] : []),
    ...(labels.length > 0 ? ['  services:', ...labels] : []),
    ...entriesOf(variable).map(([name, value]) => `  ${name}=${value}  # in .env`),
  ]
}
