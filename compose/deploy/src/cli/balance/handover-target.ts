/** `docker rollcall failover --to HOST`: makes a host the standby of the units that it is to run. */
import { print } from 'registrator/print'
import { dataUnit, stoppedReason } from 'registry/ownership'
import { shellWord } from 'registry/shell-word'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { listOf } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnerships } from 'rollcall-core/store/ownership-records'
import { changeStandbys, untilStandbyReady } from '../../operations/failover/standby-change.ts'
import type { Resources } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { hostNamed } from '../commands/hosts.ts'
import { confirm } from '../confirmation.ts'

interface HandoverRequest {
  project: string
  /** Undefined for all units of the project. */
  service: string | undefined
  target: string
  isConfirmed: boolean
}

export const handoverCommand = (project: string, target: string): string =>
  `docker rollcall failover --to ${shellWord(target)} ${shellWord(project)}`

/** @returns the units to hand over, the unit with the data first. Leaves out the units that the target runs already. */
export async function prepareHandover(resources: Resources, request: HandoverRequest): Promise<string[]> {
  const { project, service, target, isConfirmed } = request
  const { hosts, registry } = resources
  hostNamed(resources, target)
  const all = [...(await inRegistry(() => readOwnerships(registry, project, 'consistent')))]
    .flatMap(([unit, ownership]) =>
      ownership?.owner ? { ...ownership, unit, members: ownership.members ?? [unit] } : [],
    )
    .sort((a, b) => Number(b.unit === dataUnit) - Number(a.unit === dataUnit))
  const named = all.filter(({ members }) => service === undefined || members.includes(service))
  if (named.length === 0)
    throw new PluginError(
      404,
      `project ${project} has no service ${service ? `${JSON.stringify(service)} ` : ''}with failover. To move a service without failover, run "docker rollcall move".`,
    )
  // `failOver` explains why a stopped service stays, if the user has named that service.
  const units = named.filter(({ owner, reason }) => owner !== target && (service || reason !== stoppedReason))
  if (units.length === 0) print(`Nothing of project ${project} has to move to ${target}.`)
  const unprepared = units.filter(({ standby }) => standby !== target)
  if (unprepared.length === 0) return units.map(({ unit }) => unit)

  if ((await markedHosts(registry, 'drained')).has(target))
    throw new Refusal(`${target} is drained. To use ${target} again, run "docker rollcall undrain ${target}".`)
  const reachable = (await hosts.reachable()).map(({ name }) => name)
  if (!reachable.includes(target)) throw new Refusal(`${target} is unreachable. Try again when ${target} is back.`)
  const orphan = unprepared.find(({ owner }) => !reachable.includes(owner))
  if (orphan)
    throw new Refusal(
      `${orphan.owner} is unreachable, so only its standby can take ${unitTitle(orphan.members)} over. Run the command without --to.`,
    )
  const names = listOf(unprepared.flatMap(({ members }) => members))
  print(`${target} first becomes the standby of ${names} of project ${project}, and gets a copy of any data.`)
  print(`Until ${target} has that copy, no host would take project ${project} over.`)
  await confirm('Continue?', isConfirmed)
  await changeStandbys(resources, project, new Map(unprepared.map(({ unit }) => [unit, target])))
  for (const { unit } of unprepared) await untilStandbyReady(resources, project, unit)
  return units.map(({ unit }) => unit)
}
