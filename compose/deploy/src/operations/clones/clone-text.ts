/** The plan of a clone in sentences. Pure. */
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { sizeText } from 'registry/size-text'
import { describeBackup, momentOf, timeText } from 'rollcall-core/model/backups/backup-order'
import { listOf, union } from 'rollcall-core/model/lists'
import { timeOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import { lacksContent } from '../restores/marked-data.ts'
import type { RestorePlan } from '../restores/restore-plan.ts'
import { keptLines, restoredHosts, restoredTimes } from '../restores/restore-text.ts'
import type { RestoredItem } from '../restores/restored-items.ts'
import type { ClonePlan } from './clone-plan.ts'

const titlesOf = (data: readonly { title: string }[]): string => listOf(data.map(({ title }) => title))

/** The time of the newest data that the plan uses. */
export const timeOfData = (plan: RestorePlan): Millis =>
  Math.max(0, ...restoredTimes(plan), ...plan.copies.map(({ setAside }) => timeOfOldCopy(setAside.name) ?? 0))

export function describeClone(name: string, { host, restore, needs, spare }: ClonePlan, now: Millis): string {
  const versions = restore.recreations.flatMap(({ services }) => [...services.values()])
  const outOf = (bytes: number): string => (Number.isFinite(bytes) ? ` of the ${sizeText(bytes)} that is free` : '')
  return union([
    `Cloning project ${restore.cloneOf} as ${name} on ${host.name}:`,
    ...dataLines(restore, now),
    ...keptLines(restore),
    ...[...Map.groupBy(versions, ({ origin }) => origin)].map(
      ([origin, own]) =>
        `Create ${listOf(own.map(({ revision }) => revision.service))} with the images and settings of ${origin}.`,
    ),
    ...restore.notes,
    `Disk space: ${sizeText(needs.disk)}${outOf(spare.disk)}.`,
    needs.memory > 0
      ? `Memory: about ${sizeText(needs.memory)}${outOf(spare.memory)}.`
      : `Memory: not measured${Number.isFinite(spare.memory) ? `, and ${sizeText(spare.memory)} is free` : ''}.`,
    'The services reach only each other, and have one container each.',
    'The clone has no sites, published ports, shared names, jobs, backups or failover.',
  ]).join('\n  - ')
}

export function describeReplacement(name: string, plan: RestorePlan, now: Millis): string {
  return union([
    `Replacing the data of ${name} on ${listOf(restoredHosts(plan))} with the data of ${plan.cloneOf}:`,
    ...dataLines(plan, now),
    ...(plan.stopped.length > 0 ? [`Stop ${listOf(plan.stopped.map((each) => each.name))}.`] : []),
    ...keptLines(plan),
    ...(plan.started.length > 0 ? ['Start the containers again, with their present images and settings.'] : []),
    ...plan.notes,
  ]).join('\n  - ')
}

function dataLines(plan: RestorePlan, now: Millis): string[] {
  const { restored, copies } = plan
  const times = restoredTimes(plan)
  const disposable = restored.filter(({ choice }) => lacksContent(choice))
  const filled = restored.filter((each) => !disposable.includes(each))
  return [
    ...copies.map(({ title, setAside: { name, size } }) => {
      const at = timeText(timeOfOldCopy(name) ?? 0)
      return `Fill ${title} with a copy of ${name} (set aside at ${at}, ${sizeText(size)}).`
    }),
    ...[...Map.groupBy(filled, ({ choice }) => momentOf(choice.backup)).values()].map((items) => {
      const { backup } = (items[0] as RestoredItem).choice
      const bytes = items.reduce(
        (sum, { choice, isIncluded }) => sum + (isIncluded ? 0 : (choice.backup.sizes[choice.name] ?? 0)),
        0,
      )
      return `Fill ${titlesOf(items)} from the backup of ${describeBackup(backup, now, bytes)}.`
    }),
    ...(times.length > 1
      ? [`These backups are from different moments, up to ${ageText(Math.max(...times) - Math.min(...times))} apart.`]
      : []),
    ...disposable.map(({ title }) => `Start ${title} empty, because the data was disposable at the time.`),
  ]
}
