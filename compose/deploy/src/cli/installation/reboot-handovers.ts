/** Hands the units of a host over before its reboot, and gives the host its roles back afterwards. */

import { print } from 'registrator/print'
import { PluginError } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { fail } from 'rollcall-installer/lib/errors'
import { tryToChangeStandbys } from '../../operations/failover/standby-change.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { Resources } from '../../resources/resources.ts'
import { handoverCommand, prepareHandover } from '../balance/handover-target.ts'
import { planTakeover } from '../failover/unit-takeover.ts'
import { awaitNoObstacle, awaitScheduledJobs, type OwnedUnit, runningDeployment, unitsOf } from './connected-cluster.ts'

/** The projects that a reboot of the host hands over. */
export const projectsHandedOver = (units: readonly OwnedUnit[], host: string): string[] =>
  union(units.flatMap(({ project, owner, isArmed }) => (owner === host && isArmed ? project : [])))

export class RebootHandovers {
  readonly #host: string
  /** The roles before the first handover. */
  #before: OwnedUnit[] = []
  readonly #absentProjects = new Set<string>()

  constructor(host: string) {
    this.#host = host
  }

  /** The commands that return the projects that have left the host, if `handBack` has not done so. */
  get returnCommands(): string[] {
    return [...this.#absentProjects].map((project) => handoverCommand(project, this.#host))
  }

  /** @param seconds how long to wait for jobs and deployments */
  async handOver(cluster: Resources, seconds: number): Promise<void> {
    await awaitScheduledJobs(cluster, this.#host, seconds)
    // Another user may have started a deployment since the plan was shown.
    const deployment = await awaitNoObstacle(cluster.clock, seconds, () => runningDeployment(cluster))
    if (deployment) fail(deployment)
    this.#before = await unitsOf(cluster)
    for (const { project, unit } of this.#before.filter(({ owner, isArmed }) => owner === this.#host && isArmed)) {
      await handUnitOver(cluster, project, unit)
      this.#absentProjects.add(project)
    }
  }

  /** Also returns the units that the host has handed over by itself while it shut down. */
  async handBack(cluster: Resources): Promise<void> {
    const target = this.#host
    const now = await unitsOf(cluster)
    const present = ({ title }: OwnedUnit): OwnedUnit | undefined => now.find((each) => each.title === title)
    const absent = this.#before.filter((each) => each.owner === target && (present(each)?.owner ?? target) !== target)
    for (const [project, units] of Map.groupBy(absent, ({ project }) => project)) {
      this.#absentProjects.add(project)
      for (const { unit, members = [unit] } of units)
        for (const name of await prepareHandover(cluster, { project, service: members[0], target, isConfirmed: true }))
          await handUnitOver(cluster, project, name)
      this.#absentProjects.delete(project)
    }
    // If the announcement of the reboot has failed or expired, an owner replaces its standby.
    const replaced = this.#before.filter((each) => {
      const { owner, standby } = present(each) ?? {}
      return each.standby === target && owner === each.owner && standby !== target
    })
    for (const [project, units] of Map.groupBy(replaced, ({ project }) => project))
      await tryToChangeStandbys(cluster, project, new Map(units.map(({ unit }) => [unit, target])))
  }
}

/** Prints one line, because the user has confirmed the plan of the reboot. */
async function handUnitOver(cluster: Resources, project: string, unit: string): Promise<void> {
  const deployment = await beginDeployment(cluster, project)
  try {
    const plan = await planTakeover({ ...cluster, log: () => {} }, deployment, unit)
    await plan.start()
    print(`${project}: ${await plan.finish()}`)
  } catch (error) {
    if (error instanceof PluginError) error.message = `project ${project}: ${error.message}`
    throw error
  } finally {
    await deployment.release()
  }
}
