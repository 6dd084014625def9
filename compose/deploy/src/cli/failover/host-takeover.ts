/**
 * `docker rollcall failover --from HOST`: lets the standbys take over everything that a lost host owns, after one confirmation.
 * A unit that cannot fail over does not hold back the other units.
 */
import { print } from 'registrator/print'
import { oneLine } from 'registry/one-line'
import { dataUnit } from 'registry/ownership'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnership } from 'rollcall-core/store/ownership-records'
import { hostsAndWitnesses } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import type { Resources } from '../../resources/resources.ts'
import { confirm } from '../confirmation.ts'
import { type PlannedTakeover, planTakeover } from './unit-takeover.ts'

/** @returns the exit status, which is 1 if a unit has not failed over */
export async function failOverHost(resources: Resources, host: string, isConfirmed: boolean): Promise<number> {
  const owned = await unitsOwnedBy(resources, host)
  if (owned.size === 0) {
    print(`${host} runs no service with failover. To see where the projects run, use "docker rollcall status".`)
    return 0
  }
  const failed = new Set<string>()
  const attempt = <Result>(project: string, work: () => Promise<Result>): Promise<Result[]> =>
    work().then(
      (result) => [result],
      (error) => {
        failed.add(project)
        resources.log(oneLine(`${project}: ${messageOf(error)}`))
        return []
      },
    )
  const deployments: LockedProject[] = []
  try {
    const opening = [...owned.keys()].map((project) => attempt(project, () => beginDeployment(resources, project)))
    deployments.push(...(await Promise.all(opening)).flat())
    if (deployments.some(({ state }) => !state.unobservedHosts.includes(host)))
      throw new Refusal(
        `${host} is reachable, and --from is only for a lost host. To empty a running host, run "docker rollcall drain ${host}".`,
      )
    const planning = deployments.map(async (deployment) => {
      const { name } = deployment.state
      const plans: PlannedTakeover[] = []
      for (const unit of owned.get(name) ?? [])
        plans.push(...(await attempt(name, () => planUnlessTakenOver(resources, deployment, unit, host))).flat())
      return plans
    })
    const plans = (await Promise.all(planning)).flat()
    for (const { text } of plans) print(text)
    if (plans.length > 0) await confirm('Continue?', isConfirmed)
    const started: PlannedTakeover[] = []
    for (const plan of plans) started.push(...(await attempt(plan.project, () => plan.start().then(() => plan))))
    await Promise.all(
      started.map(({ project, finish }) => attempt(project, async () => print(`${project}: ${await finish()}`))),
    )
  } finally {
    await Promise.all(deployments.map((deployment) => deployment.release()))
  }
  if (failed.size > 0) resources.log(`Not all services of ${listOf([...failed].sort())} have failed over.`)
  return failed.size > 0 ? 1 : 0
}

/** The names of the units by project. The data comes first, because other units may wait for it. */
async function unitsOwnedBy(resources: Resources, host: string): Promise<Map<string, string[]>> {
  const { records, registry } = resources
  const owned = new Map<string, string[]>()
  const known = new Set(
    hostsAndWitnesses(resources)
      .flatMap(({ all }) => all)
      .map(({ name }) => name),
  )
  for (const [project, { failovers = {} }] of await records.projects()) {
    const units = Object.keys(failovers).sort((one, other) => Number(other === dataUnit) - Number(one === dataUnit))
    for (const unit of units) {
      const { ownership } = await inRegistry(() => readOwnership(registry, project, unit))
      if (ownership?.owner) known.add(ownership.owner)
      if (ownership?.owner === host) owned.getOrInsert(project, []).push(unit)
    }
  }
  if (!known.has(host))
    throw new PluginError(404, `there is no host ${JSON.stringify(host)}. The hosts are ${listOf([...known].sort())}.`)
  return owned
}

/** The standbys do not wait for this command, and a second takeover would hand the unit back. */
async function planUnlessTakenOver(
  resources: Resources,
  deployment: LockedProject,
  unit: string,
  host: string,
): Promise<PlannedTakeover[]> {
  const project = deployment.state.name
  const hasLeft = async (): Promise<boolean> => {
    const { ownership } = await inRegistry(() => readOwnership(resources.registry, project, unit))
    return ownership !== undefined && ownership.owner !== host
  }
  const plans = await planTakeover(resources, deployment, unit).then(
    (plan) => (plan.from === host ? [plan] : []),
    async (error) => {
      if (await hasLeft()) return []
      throw error
    },
  )
  if (plans.length === 0) print(`${project}: a standby is taking over already.`)
  return plans
}
