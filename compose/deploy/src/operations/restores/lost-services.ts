/** Restores and recreates the containers of a project that were on an abandoned host. */

import { unfinishedRestore } from 'rollcall-core/model/backups/backup-records'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import { settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { Predecessor } from '../../resources/networks/inheritance.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { Deployment } from '../projects/deployment.ts'
import { beginDeployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { applyRollback, provideImages } from '../revisions/rollback.ts'
import { planRollback } from '../revisions/rollback-plan.ts'
import { applyRestore, StartFailure } from './restore.ts'
import { NoBackup } from './restore-obstacles.ts'
import { planRestore } from './restore-plan.ts'
import { describeRestore } from './restore-text.ts'

/** @param predecessors by container name @returns why containers are still missing; undefined if the project has no revision */
export async function recreateLostServices(
  resources: Resources,
  project: string,
  predecessors: ReadonlyMap<string, Predecessor>,
  wasRunning: boolean,
): Promise<string[] | undefined> {
  const faults: string[] = []
  const latest = (await readRevisions(resources.registry, project)).revisions.at(-1)
  const record = await resources.records.project(project)
  if (record.restore) return [unfinishedRestore(project, record.restore).message]
  /** Each step has its own entry in the project's history. */
  const inDeployment = async (work: (deployment: Deployment) => Promise<void>): Promise<void> => {
    let deployment: Deployment | undefined
    try {
      deployment = await beginDeployment(resources, project)
      await work(deployment)
    } catch (error) {
      if (!(error instanceof PluginError)) throw error
      deployment?.history.fail(messageOf(error))
      faults.push(messageOf(error))
    } finally {
      await deployment?.end()
    }
  }
  const isLost = (service: string): boolean => Object.keys(record.services[service]?.replicas ?? {}).length === 0
  const unrestored = new Set<string>()
  let heldJobs: string[] = []
  // A project that was taken down has no revision, and must stay down.
  if (
    (latest || wasRunning) &&
    Object.keys(record.services).some(isLost) &&
    (await settingsVersion(resources, 'stale')) > 0
  )
    await inDeployment(async (deployment) => {
      const isWanted = (service: string): boolean => {
        if (isLost(service) && containersOf(deployment.state, service).length === 0) unrestored.add(service)
        return unrestored.has(service)
      }
      const plan = await planRestore(resources, deployment, { isWanted, recreatesLost: true }).catch((error) =>
        error instanceof NoBackup && (error.isCertain || unrestored.size === 0) ? undefined : Promise.reject(error),
      )
      if (plan === undefined) return unrestored.clear()
      heldJobs = [...plan.heldJobs.keys()]
      resources.log(describeRestore(deployment.state, plan, Date.now()))
      await applyRestore(resources, deployment, plan, { predecessors }).catch((error) =>
        error instanceof StartFailure ? faults.push(error.message) : Promise.reject(error),
      )
      unrestored.clear()
    })
  for (const service of unrestored)
    faults.push(
      `${service} was not restored, and "up" would start it with empty data. First run "docker rollcall restore ${project} ${service}".`,
    )
  if (latest === undefined) return faults.length > 0 ? faults : undefined
  await inDeployment(async (deployment) => {
    const { record } = deployment.state
    const plan = await planRollback(resources, deployment, latest, latest)
    for (const rollback of plan.services)
      rollback.containers = rollback.containers.filter(({ action, specification }) => {
        const number = specification ? identityOfSpecification(specification).number : 0
        // The record keeps the host of a container that the user has removed.
        return action === 'create' && record.services[rollback.service]?.replicas[number] === undefined
      })
    plan.services = plan.services.filter(({ containers }) => containers.length > 0)
    for (const { service, containers } of plan.services)
      for (const step of containers) step.shouldRun &&= !heldJobs.includes(service)
    faults.push(...plan.omissions)
    if (plan.services.length === 0) return
    deployment.history.describe('deployment')
    await applyRollback(resources, deployment, plan, await provideImages(resources, deployment, plan))
  })
  return faults
}
