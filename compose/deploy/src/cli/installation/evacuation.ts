/** Moves the containers, the data and the received backups off a running host. */

import { Refusal } from 'rollcall-core/model/errors'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { composeIdentity } from 'rollcall-core/model/labels'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { remainingData } from '../../operations/relocation/remaining-data.ts'
import { spreadNotifySettings } from '../../resources/notify-settings.ts'
import type { Resources } from '../../resources/resources.ts'
import { drainHost } from '../commands/drain.ts'
import { failOver } from '../commands/failover.ts'
import { hostNamed } from '../commands/hosts.ts'
import { moveTo } from '../commands/move.ts'
import { evacuateBackups } from './backup-evacuation.ts'
import { awaitScheduledJobs, spreadCopies, unitsOf } from './connected-cluster.ts'
import { isWitness, namesOf, type Server } from './host-machine.ts'
import type { Laptop } from './laptop.ts'

/**
 * @param targets get the services that a drain does not move
 * @param others all hosts that stay
 */
export function evacuationPhases(laptop: Laptop, host: Server, targets: readonly Server[], others = targets): Phase[] {
  if (isWitness(host)) return []
  const successors = targets.filter((each) => !isWitness(each))
  const receivers = others.filter((each) => !isWitness(each))
  return [
    phase(`Drain ${host.name}, and move its services with their data and revisions`, () =>
      laptop.withCluster(async (cluster) => {
        await spreadNotifySettings(cluster)
        await evacuate(cluster, host.name, successors)
        await awaitScheduledJobs(cluster, host.name, 600)
        await spreadCopies(cluster)
      }),
    ),
    phase(`Copy the backups that ${host.name} has received to ${namesOf(receivers).replaceAll(',', ' or')}`, () =>
      laptop.withCluster((cluster) => evacuateBackups(cluster, host, receivers)),
    ),
  ].flat()
}

async function evacuate(cluster: Resources, name: string, targets: readonly Server[]): Promise<void> {
  const host = hostNamed(cluster, name)
  const { records, inventory, log } = cluster
  for (const [project, { move: unfinished }] of await records.projects())
    if (unfinished?.source === name)
      await moveTo(cluster, { project, service: unfinished.service, target: unfinished.target, isConfirmed: true })
  // A drain hands over only the units of `x-rollcall`.
  for (const { project, unit, owner, isArmed, members } of await unitsOf(cluster))
    if (owner === name && isArmed && !members) await failOver(cluster, project, unit, true)
  if ((await drainHost(cluster, name)) === 'empty') return
  const projects = await records.projects()
  const deployed = async () =>
    (await host.engine.containers.list({})).flatMap((container) => {
      const { project = '', service = '', isOneOff } = composeIdentity(container.Labels) ?? {}
      return !isOneOff && (projects.faults.has(project) || projects.has(project))
        ? { ...container, project, service }
        : []
    })
  for (const { Id, project, service } of await deployed()) {
    if (!(await deployed()).some((each) => each.Id === Id)) continue
    for (const target of targets) {
      try {
        await moveTo(cluster, { project, service, target: target.name, isConfirmed: true })
        break
      } catch (error) {
        if (!(error instanceof Refusal)) throw error
        log(error.message)
      }
    }
  }
  const subjects = [
    ...(await deployed()).map(({ Names }) => Names[0]?.slice(1)),
    ...(await remainingData(cluster, host, await inventory.containers())).map(({ subject }) => subject),
  ]
  for (const { project, service, Labels } of await deployed())
    if (Labels[failoverLabel] === 'exclusive')
      log(
        `If ${service} of project ${project} has no standby, set its label ${failoverLabel} to "false", and run "up" first.`,
      )
  if (subjects.length > 0)
    fail(
      `${name} stays in the cluster, because it still has ${[...new Set(subjects)].join(', ')}; follow the advice above, or run "docker rollcall undrain ${name}" to keep the host`,
    )
}
