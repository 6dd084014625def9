/** Lets the hosts pass the repositories that they no longer receive on to the receivers at once. The hosts copy without the project's lock. */
import { print } from 'registrator/print'
import { messageOf } from '../../model/errors.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'

/** Each field defaults to all. */
interface Holders {
  project?: string | undefined
  host?: string
}

/** Call when the hosts have their plans. Prints each outcome. @returns for each history, whether its receiver has it now */
export async function passHistories(resources: Resources, only: Holders): Promise<boolean[]> {
  const results: boolean[] = []
  const recovery = new RecoveryHosts(resources)
  const fail = (message: string): void => {
    resources.log(`Error: ${message}`)
    results.push(false)
  }
  try {
    for (const [project, { recoveryHosts = {}, backups }] of await resources.records.projects()) {
      if (!backups || (only.project ?? project) !== project) continue
      const hosts = (await recovery.knowingMirrors()).filter(
        ({ name }) => name in recoveryHosts && (only.host ?? name) === name,
      )
      let hasIdleHost = false
      for (const host of hosts) {
        const outcomes = await recovery.call(host, 'passHistories', project).catch((error) => {
          fail(`cannot pass on the earlier backups of project ${project}: ${messageOf(error)}`)
          return []
        })
        for (const { name, receiver, failure } of outcomes) {
          if (failure) fail(`${host.name} cannot pass the earlier backups of ${name} on to ${receiver}: ${failure}.`)
          else {
            print(`${project}: ${host.name} has passed the earlier backups of ${name} on to ${receiver}.`)
            results.push(true)
            hasIdleHost ||= !Object.values(backups).some((each) => [each.host, each.receiver?.name].includes(host.name))
          }
        }
      }
      // Removes the plan and the process that a host had only for its histories.
      if (hasIdleHost) await rewriteBackupPlans(resources, project)
    }
  } finally {
    await recovery.close()
  }
  return results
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
