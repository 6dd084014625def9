/** The services that fail over together, and how long their takeover lasts. */
import { dataUnit, type Ownership } from '../../api/ownership.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ProjectService } from './project-state.ts'
import { writtenData } from './service-backups.ts'

export interface UnitOwnership extends Ownership {
  isDataUnit: boolean
}

/** For a key without `takeoverAfter`, as in the recovery process. */
const waits = { plain: 4000, exclusive: 15_000, withData: 180_000 }
/** For a unit with data, until a takeover has measured the time. */
const assumedStartDuration: Millis = 10_000
/** For a unit with `members`. A measured start lacks the time to change the owner. */
const promisedStartMin: Millis = 2000

/** Replaces the members of each data unit with one service, which has the name '' and is shown under the name of its project. */
export function withMergedUnits(services: readonly ProjectService[]): ProjectService[] {
  return [...Map.groupBy(services, (each) => each.ownership ?? each).values()].map((members) => {
    const first = members[0] as ProjectService
    if (!first.ownership?.isDataUnit) return first
    return {
      ...first,
      name: '',
      qualifiedName: first.project,
      isJob: false,
      containers: members.flatMap(({ containers }) => containers),
      backups: members.flatMap(({ backups }) => backups),
      histories: members.flatMap(({ histories }) => histories),
    }
  })
}

/** The ownership of each `PROJECT/SERVICE`. The members of a unit share one object. @param keys by `PROJECT/UNIT` */
export function memberOwnerships(keys: ReadonlyMap<string, Ownership> = new Map()): Map<string, UnitOwnership> {
  const ownerships = new Map<string, UnitOwnership>()
  for (const [key, stored] of keys) {
    // After failover is turned off, the key stays without an owner until both hosts have removed their plans.
    if (stored.owner === '') continue
    const [project, unit] = key.split('/')
    const ownership = { ...stored, isDataUnit: unit === dataUnit }
    for (const name of (stored.members ?? [unit]).map((member) => `${project}/${member}`))
      if (!ownerships.get(name)?.isDataUnit) ownerships.set(name, ownership)
  }
  return ownerships
}

/** What names a service or a merged unit in a command of `docker rollcall`. */
export const unitOperands = ({ project, name }: ProjectService): string =>
  name === '' ? shellWord(project) : `${shellWord(project)} ${shellWord(name)}`

/** Whether a takeover leaves the member stopped. */
export const staysStopped = ({ ownership, containers, isJob }: ProjectService): boolean =>
  ownership?.members !== undefined && (isJob || containers.every(({ name }) => ownership.stopped?.includes(name)))

/** How long the standby waits for the owner, and how long the start then takes. */
export function takeoverTimes({ ownership, containers }: ProjectService): { wait: Millis; start: Millis } {
  const { takeoverAfter, isExclusive, isDataUnit, members, takeovers = [] } = ownership ?? {}
  const hasData = isDataUnit || writtenData(containers).length > 0
  const measured = takeovers.find(({ startDuration }) => startDuration)?.startDuration
  return {
    wait: takeoverAfter ?? (hasData ? waits.withData : isExclusive ? waits.exclusive : waits.plain),
    start: Math.max(measured ?? (hasData ? assumedStartDuration : 0), members ? promisedStartMin : 0),
  }
}

/**
 * From the loss of the owner until the service runs. A single service also waits for the units of that host that it depends on.
 * @param all the services of its project
 */
export function recoveryTime(service: ProjectService, all: readonly ProjectService[]): Millis {
  const { ownership } = service
  const needed = new Set([service])
  if (ownership?.members && !ownership.isDataUnit)
    for (const { dependencies } of needed)
      for (const each of all) if (dependencies.includes(each.name)) needed.add(each)
  const times = [...needed].map((each) => {
    const { wait, start } = takeoverTimes(each)
    if (each === service) return wait + start
    return each.ownership?.isArmed && each.ownership.owner === ownership?.owner ? wait + start + promisedStartMin : 0
  })
  return Math.max(...times)
}
