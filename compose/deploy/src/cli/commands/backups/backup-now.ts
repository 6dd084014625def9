/** `docker rollcall backup now`: repairs the hosts' plans, and backs a project up at once. */
import { print } from 'registrator/print'
import { sizeText } from 'registry/size-text'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import type { BackupOutcome } from 'rollcall-recovery/host/control'
import { beginDeployment } from '../../../operations/projects/deployment.ts'
import type { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'
import { parseOperands, UsageError } from '../../command-line.ts'
import { labelAdvice, requireProject, titleOf } from './backup-operands.ts'

/** Exits with status 1 unless each target has received the backup of each service. */
export async function backUpNow(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { hosts, log } = resources
  const [project, ...services] = parseOperands('backup', args, []).operands
  if (project === undefined) throw new UsageError('backup now requires a project')
  let record = await requireProject(resources, project)
  let status = 0
  try {
    const deployment = await beginDeployment(resources, project)
    deployment.backups.rewritePlans()
    await deployment.end()
    record = deployment.state.record
    if (deployment.backups.failures.length > 0) status = 1
  } catch (error) {
    // The hosts need no quorum for a backup.
    if (!(error instanceof PluginError && error.status === 503)) throw error
    log(`Warning: the hosts use their stored plans: ${messageOf(error)}`)
  }
  const all = Object.values(record.backups ?? {})
  const unknown = services.find((name) => !all.some(({ service }) => service === name))
  if (unknown !== undefined || all.length === 0) {
    const others = all.length > 0 ? ` Services with backups: ${listOf(all.map(({ service }) => service))}.` : ''
    throw new PluginError(
      404,
      `project ${project} has no backups${unknown === undefined ? '' : ` of a service ${JSON.stringify(unknown)}`}.${others} ${labelAdvice}`,
    )
  }
  const fail = (message: string): void => {
    log(`Error: ${message}`)
    status = 1
  }
  const backUp = async (name: string, sets: readonly DataSet[]): Promise<void> => {
    const host = hosts.all.find((each) => each.name === name)
    if (host === undefined) throw new Error(`${name} is not in the cluster`)
    log(`Backing up ${listOf(sets.map(titleOf))}`)
    const outcomes = await recovery.backUp(host, sets)
    for (const set of sets) {
      const title = titleOf(set)
      const { at, bytes, pause, skipped, failures, notices = [] } = outcomes[repositoryNameOf(set)] as BackupOutcome
      for (const [failure, targets] of Map.groupBy(Object.keys(failures), (target) => failures[target])) {
        if (failure) fail(`the backup of ${title} to ${listOf(targets)} has failed: ${failure}.`)
        else
          print(
            `Backed up ${title} to ${listOf(targets)} at ${timeText(at)}: ${sizeText(bytes)}, with a pause of ${(pause / 1000).toFixed(2)} s.`,
          )
      }
      for (const reason of skipped) log(`Warning: ${reason}, and is not in the backup of ${title}.`)
      for (const text of new Set(notices.flatMap(({ kind, text }) => (kind === 'omitted' ? [] : text))))
        log(`Warning: ${title}: ${text}.`)
    }
  }
  const selected = all.filter(({ service }) => services.length === 0 || services.includes(service))
  await Promise.all(
    [...Map.groupBy(selected, ({ host }) => host)].map(([host, assignments]) =>
      backUp(
        host,
        assignments.map(({ service, dataHost }) => ({ project, service, dataHost })),
      ).catch((error) => fail(`cannot back up ${listOf(assignments.map(titleOf))}: ${messageOf(error)}`)),
    ),
  )
  return status
}
