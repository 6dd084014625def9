/** Lets the hosts pass the repositories that they no longer receive on to the receivers at once. The hosts copy without the project's lock. */
import { print } from 'registrator/print'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf } from 'rollcall-core/model/errors'
import { beginDeployment } from '../../../operations/projects/deployment.ts'
import { reportedBackups } from '../../../resources/backups/backup-list.ts'
import { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'

/** Each field defaults to all. */
interface Holders {
  project?: string | undefined
  host?: string
}

/** Call when the hosts have their plans. Prints each outcome. @returns for each history, whether its receiver has it now */
export async function passHistories(resources: Resources, only: Holders): Promise<boolean[]> {
  const results: boolean[] = []
  await using recovery = new RecoveryHosts(resources)
  for (const [project, { recoveryHosts = {}, backups }] of await resources.records.projects()) {
    if (!backups || (only.project ?? project) !== project) continue
    const busyHosts = Object.values(backups).flatMap(({ host, receiver }) => [host, receiver?.name])
    let hasIdleHost = false
    for (const host of resources.hosts.all) {
      if (!(host.name in recoveryHosts) || (only.host ?? host.name) !== host.name) continue
      const passes = await passFrom(resources, recovery, host, project).catch((error) => {
        resources.log(`Error: cannot pass on the earlier backups of project ${project}: ${messageOf(error)}`)
        return [false]
      })
      results.push(...passes)
      hasIdleHost ||= passes.includes(true) && !busyHosts.includes(host.name)
    }
    // Removes the plan and the process that a host had only for its histories.
    if (hasIdleHost) await rewriteBackupPlans(resources, project)
  }
  return results
}

async function passFrom(
  resources: Resources,
  recovery: RecoveryHosts,
  host: Host,
  project: string,
): Promise<boolean[]> {
  if (!(await recovery.capable()).includes(host)) {
    const reports = resources.hosts.failureOf(host) ? await reportedBackups(resources) : []
    if (reports.some((each) => each.kind === 'history' && each.project === project && each.host === host.name))
      throw new Error(`${host.name} has earlier backups, but is unreachable. Run the command again when it is back`)
    return []
  }
  const outcomes = await recovery.call(host, 'passHistories', project)
  for (const { name, receiver, failure } of outcomes) {
    if (failure)
      resources.log(`Error: ${host.name} cannot pass the earlier backups of ${name} on to ${receiver}: ${failure}.`)
    else print(`${project}: ${host.name} has passed the earlier backups of ${name} on to ${receiver}.`)
  }
  return outcomes.map(({ failure }) => failure === '')
}

/** Also finds the holders that the record does not name. Prints a failure. @returns whether the hosts have their plans */
export async function rewriteBackupPlans(resources: Resources, project: string): Promise<boolean> {
  try {
    const deployment = await beginDeployment(resources, project)
    deployment.backups.rewritePlans()
    await deployment.end()
    return deployment.backups.failures.length === 0
  } catch (error) {
    resources.log(`Warning: cannot update the backup plans of project ${project}: ${messageOf(error)}`)
    return false
  }
}
