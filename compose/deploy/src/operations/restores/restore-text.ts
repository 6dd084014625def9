/** The plan of a restore in sentences. Pure. */
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { describeBackup, momentOf, timeText } from 'rollcall-core/model/backups/backup-order'
import { listOf, union } from 'rollcall-core/model/lists'
import { abandonAdvice } from 'rollcall-core/model/placement/wording'
import { isOtherData } from '../../model/backups/backup-choice.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { lacksContent } from './marked-data.ts'
import type { RestorePlan } from './restore-plan.ts'
import { changedData, type LocatedData, type RestoredItem } from './restored-items.ts'

const titlesOf = (data: readonly LocatedData[]): string =>
  listOf(data.map(({ title, dataHost }) => (dataHost ? `${title} on ${dataHost}` : title)))

export const restoredHosts = (plan: RestorePlan): string[] => union(changedData(plan).map(({ host }) => host.name))

/** Oldest first. */
export const restoredTimes = ({ restored }: RestorePlan): Millis[] =>
  union(restored.map(({ choice }) => choice.backup.at)).sort((a, b) => a - b)

export function describeRestore(state: ProjectState, plan: RestorePlan, now: Millis): string {
  const { service, stopped, replaced, recreations, started, restored, notes } = plan
  const created = recreations.flatMap(({ host, services }) =>
    [...services.values()].map((version) => ({ ...version, host })),
  )
  const affected = union(
    stopped.map(({ identity }) => identity.service),
    created.map(({ revision }) => revision.service),
  )
  return union([
    `Restoring ${service ? `${service} of ` : ''}project ${state.name} on ${listOf(restoredHosts(plan))}:`,
    ...dataLines(plan, now),
    ...(stopped.length > 0 ? [`Stop ${listOf(stopped.map(({ name }) => name))}.`] : []),
    ...[...Map.groupBy(replaced, ({ host }) => host)].map(([name, containers]) => {
      const text = `${listOf(containers.map(({ Names }) => Names[0]?.slice(1) ?? ''))} from ${name}, and keep the data there under another name`
      return state.unobservedHosts.includes(name)
        ? `If ${name} returns, remove ${text}. ${abandonAdvice(name).replace(/\.$/, ' afterwards.')}`
        : `Remove ${text}.`
    }),
    ...keptLines(plan),
    ...[...Map.groupBy(created, ({ host, origin }) => `on ${host.name} from ${origin}`)].map(
      ([where, versions]) =>
        `Create ${listOf(versions.flatMap(({ revision }) => revision.containers.map(({ name }) => name)))} ${where}.`,
    ),
    ...(stopped.some(({ name }) => started.includes(name)) ? ['Start the containers again.'] : []),
    ...affected.flatMap((name) => (state.record.services[name]?.isStopped ? `${name} stays stopped.` : [])),
    ...notes,
    ...(restored.some(({ choice }) => choice.backup.hasManifests)
      ? ['Deployed files in writable mounts also return to their state in the backup, until the next `up`.']
      : []),
    ...recreations.flatMap((each) => each.notes),
  ]).join('\n  - ')
}

/** What goes back, and how far. */
export function dataLines(plan: RestorePlan, now: Millis): string[] {
  const { restored, lacked } = plan
  const moments = [...Map.groupBy(restored, ({ choice }) => momentOf(choice.backup)).values()]
  const times = restoredTimes(plan)
  const bystanders = restored.filter(
    ({ isIncluded, services }) => isIncluded && plan.service && !services.includes(plan.service),
  )
  return [
    ...moments.map((items) => {
      const { backup } = (items[0] as RestoredItem).choice
      const bytes = items.reduce(
        (sum, { choice, isIncluded }) => sum + (isIncluded ? 0 : (choice.backup.sizes[choice.name] ?? 0)),
        0,
      )
      return `Return ${titlesOf(items)} to the backup from ${describeBackup(backup, now, bytes)}. ${backup.otherCluster ? 'Another cluster has made this backup. ' : ''}Later changes will be missing.`
    }),
    ...(times.length > 1
      ? [`These backups are from different moments, up to ${ageText(Math.max(...times) - Math.min(...times))} apart.`]
      : []),
    ...bystanders.map(
      ({ title, services }) =>
        `The data of ${listOf(services)} goes back too, because ${title} lies inside a restored directory.`,
    ),
    ...restored.flatMap((each) =>
      isOtherData(each, each.choice)
        ? `The backup has ${each.choice.identity?.key}, which was mounted in place of ${each.title}.`
        : [],
    ),
    ...[...Map.groupBy(restored, ({ choice }) => choice.later?.at).values()].flatMap((items) => {
      const { later } = (items[0] as RestoredItem).choice
      const reason = later?.otherCluster
        ? 'another cluster has made it'
        : 'it lacks other data, or comes earlier in the order of the backups'
      return later ? `A backup of ${titlesOf(items)} has the later time ${timeText(later.at)}, but ${reason}.` : []
    }),
    ...lacked.map(
      (each) =>
        `No backup has ${titlesOf([each])}, which ${each.item.place.type === 'missing' ? 'starts empty' : 'stays as it is'}.${plan.at === undefined ? '' : ' Backups after the time of --at do not count.'}`,
    ),
    ...modeLines(plan),
  ]
}

function modeLines({ restored, spared, shared }: RestorePlan): string[] {
  return [
    ...restored
      .filter(({ choice }) => lacksContent(choice))
      .map(
        (each) =>
          `Start ${titlesOf([each])} empty, with its owner and mode. It was disposable when the backup was made.`,
      ),
    ...spared.map(
      (each) =>
        `Leave ${titlesOf([each])} as it is. It was disposable when the backup was made, so the backup has none of its content.`,
    ),
    ...shared.map((title) => `Leave ${title} as it is. Shared data is never restored, even if the backup has it.`),
  ]
}

export function keptLines(plan: RestorePlan): string[] {
  const kept = changedData(plan).filter(({ item }) => !item.place.isEmpty)
  return [...Map.groupBy(kept, ({ host }) => host.name)].map(
    ([host, items]) =>
      `Keep the present content of ${listOf(items.map(({ title }) => title))} on ${host} under another name.`,
  )
}
