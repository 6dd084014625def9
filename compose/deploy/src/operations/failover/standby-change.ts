/** Gives units another standby. A unit is unprotected from the change until its new standby has the data. */
import type { Millis } from 'registry/model'
import { awaitsFirstData, currentBacklog, currentMirror, fewHostsReason, stoppedReason } from 'registry/ownership'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnership } from 'rollcall-core/store/ownership-records'
import type { Resources } from '../../resources/resources.ts'
import { beginDeployment } from '../projects/deployment.ts'

/** The host for each unit, by the name of the unit. */
export type StandbyTargets = ReadonlyMap<string, string>

const pollInterval: Millis = 1000
/** Excludes the duration of the first copy and of other long rounds. */
const armingTimeout: Millis = 120_000

/** @throws Refusal if a host cannot stand by. The units then get their former standbys again. */
export async function changeStandbys(resources: Resources, project: string, targets: StandbyTargets): Promise<void> {
  for (const unit of targets.keys()) {
    const { ownership } = await inRegistry(() => readOwnership(resources.registry, project, unit))
    if (ownership && currentMirror(ownership)?.problem?.kind === 'replaced')
      throw new Refusal(
        `the data of project ${project} was replaced, and only the mirror on ${ownership.standby} has the former data. See "docker rollcall status".`,
      )
  }
  const { before, after } = await deployWith(resources, project, targets)
  const [unit, host] = [...targets].find(([name, target]) => after.get(name) !== target) ?? []
  if (unit === undefined) return
  if ([...before].some(([name, standby]) => after.get(name) !== standby)) await deployWith(resources, project, before)
  throw new Refusal(
    `${host} cannot stand by for project ${project}. Check the warnings above, and the labels, constraints and ports of its services.`,
  )
}

/** @returns false after a warning */
export function tryToChangeStandbys(resources: Resources, project: string, targets: StandbyTargets): Promise<boolean> {
  return changeStandbys(resources, project, targets).then(
    () => true,
    (error) => {
      resources.log(`Warning: project ${project} keeps its standby: ${messageOf(error)}`)
      return false
    },
  )
}

async function deployWith(
  resources: Resources,
  project: string,
  targets: StandbyTargets,
): Promise<Record<'before' | 'after', StandbyTargets>> {
  const deployment = await beginDeployment(resources, project)
  const standbys = (): StandbyTargets =>
    new Map(Object.entries(deployment.state.record.failovers ?? {}).map(([unit, { standby }]) => [unit, standby]))
  const before = standbys()
  deployment.failover.standbyTargets = targets
  await deployment.end()
  return { before, after: standbys() }
}

/** Waits until the standby could receive a handover. @throws Refusal if the standby makes no progress */
export async function untilStandbyReady({ registry, clock }: Resources, project: string, unit: string): Promise<void> {
  for (let progressAt = clock.now(); ; await clock.pause(pollInterval)) {
    const { ownership } = await inRegistry(() => readOwnership(registry, project, unit))
    if (!ownership || ownership.isArmed || [fewHostsReason, stoppedReason].includes(ownership.reason)) return
    const { members = [unit], standby, reason } = ownership
    const awaitsData = awaitsFirstData(ownership) || currentBacklog(ownership) !== undefined
    if (awaitsData && !currentMirror(ownership)?.problem) progressAt = clock.now()
    if (clock.now() - progressAt >= armingTimeout)
      throw new Refusal(
        `${standby} is not ready to take ${unitTitle(members)} of project ${project} over${reason && `: ${reason}`}. See "docker rollcall status".`,
      )
  }
}
