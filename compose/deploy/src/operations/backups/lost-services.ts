/** Restores and recreates the containers of a project that were on an abandoned host. */
import { messageOf, PluginError } from '../../model/errors.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import { identityOfSpecification, type Revision, type ServiceEntry } from '../../model/revision.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import type { Predecessor } from '../../resources/networks/inheritance.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { applyRollback, provideImages } from '../revisions/rollback.ts'
import { planRollback } from '../revisions/rollback-plan.ts'
import { applyRestore } from './restore.ts'
import { planRestore } from './restore-plan.ts'

/** @param predecessors by container name @returns why containers are still missing; undefined if the project has no revision */
export async function recreateLostServices(
  resources: Resources,
  project: string,
  predecessors: ReadonlyMap<string, Predecessor>,
): Promise<string[] | undefined> {
  const faults: string[] = []
  const latest = (await readRevisions(resources.registry, project)).revisions.at(-1)
  if (latest === undefined) return undefined
  /** Each step has its own entry in the project's history. */
  const inDeployment = async (work: (deployment: Deployment) => Promise<void>): Promise<void> => {
    let deployment: Deployment | undefined
    try {
      deployment = await Deployment.begin(resources, project)
      await work(deployment)
    } catch (error) {
      if (!(error instanceof PluginError)) throw error
      deployment?.history.fail(messageOf(error))
      faults.push(messageOf(error))
    } finally {
      await deployment?.end()
    }
  }
  const { services } = await resources.records.project(project)
  const unrestored = new Set<string>()
  for (const service of Object.keys(latest.services).filter(
    (name) => Object.keys(services[name]?.replicas ?? {}).length === 0,
  ))
    await inDeployment(async (deployment) => {
      // The service may have been restored with another service.
      if (containersOf(deployment.state, service).length > 0) return
      const isWanted = (set: { service: string; dataHost: string }): boolean =>
        set.service === service && set.dataHost === ''
      const { backups, faults: unread } = await listBackups(
        resources,
        deployment.backups.recovery,
        project,
        [{ project, service, dataHost: '' }],
        isWanted,
      )
      if (backups.length === 0 && (unread.length === 0 || !(await writesData(deployment, latest, service)))) return
      unrestored.add(service)
      const plan = await planRestore(resources, deployment, { service })
      resources.log([`Restoring ${service} of project ${project} on ${plan.host.name}:`, ...plan.lines].join('\n  - '))
      await applyRestore(resources, deployment, plan, predecessors)
      unrestored.delete(service)
    })
  for (const service of unrestored)
    faults.push(
      `${service} was not restored, and "up" would start it with empty data. First run "docker rollcall restore ${project} ${service}".`,
    )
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
    faults.push(...plan.omissions)
    if (plan.services.length === 0) return
    deployment.history.describe('deployment')
    await applyRollback(resources, deployment, plan, await provideImages(resources, deployment, plan))
  })
  return faults
}

async function writesData(
  { revisions }: Deployment,
  { number, services }: Revision,
  service: string,
): Promise<boolean> {
  const { revision } = await revisions.files.read(number, service, services[service] as ServiceEntry, false)
  return revision.containers.some(({ request }) => requestedMounts(request).some(({ read_only }) => !read_only))
}
