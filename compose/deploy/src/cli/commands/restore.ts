/** `docker rollcall restore PROJECT [SERVICE]`: restores the data of a project or of one service, or fetches the files of a backup. */

import { resolve } from 'node:path'
import { print } from 'registrator/print'
import { dataUnit } from 'registry/ownership'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { unfinishedRestore, wholeProject } from 'rollcall-core/model/backups/backup-records'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { isProjectName } from 'rollcall-core/model/host-paths'
import { listOf } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { backupObstacle } from '../../model/clones/clone-refusals.ts'
import { describeNewerMirror } from '../../operations/failover/standby-mirror.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { applyRestore } from '../../operations/restores/restore.ts'
import { planRestore } from '../../operations/restores/restore-plan.ts'
import { describeRestore, restoredHosts, restoredTimes } from '../../operations/restores/restore-text.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { requireProject } from './backup.ts'
import { imageBuilder } from './backups/restore-builds.ts'
import { fetchPath } from './backups/restore-path.ts'
import { hostNamed } from './hosts.ts'
import { fetchFiles } from './restore-files.ts'
import { timeOption } from './time-argument.ts'

export async function restore(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags, values } = parseOperands('restore', args, ['yes'], ['at', 'host', 'path', 'to'])
  const [project = '', service] = operands
  if (operands.length > 2 || !isProjectName(project) || !operands.every((name) => /^[\w.-]+$/.test(name)))
    throw new UsageError('restore requires the name of a project, and accepts the name of a service')
  const at = timeOption(values.at)
  const recovery = new RecoveryHosts(resources)
  const fetched = { project, service, dataHost: values.host ?? '', at }
  if (values.path !== undefined) {
    await fetchPath(resources, recovery, fetched, values.path, values.to).finally(() => recovery.close())
    return 0
  }
  if (values.to !== undefined) {
    if (service === undefined) throw new UsageError('restore --to requires --path, or the name of a service')
    await fetchFiles(resources, recovery, { ...fetched, service }, resolve(values.to)).finally(() => recovery.close())
    return 0
  }
  // A new cluster has no record, and a mistyped name must not get one.
  await requireProject(resources, project).catch(async (error) => {
    const named = service ? [{ project, service, dataHost: '' }] : []
    const { backups, faults } = await listBackups(resources, recovery, { project, record: undefined, named }).finally(
      () => recovery.close(),
    )
    if (backups.length > 0) return
    for (const fault of faults) resources.log(`Warning: ${fault}`)
    throw error
  })
  const deployment = await beginDeployment(resources, project, { resumesRestore: true })
  const { state, backups } = deployment
  try {
    if (state.record.clone?.isIsolated) throw new Refusal(backupObstacle(project, state.record.clone))
    const unfinished = state.record.restore
    const isOfOtherCommand = (unfinished?.revision ?? unfinished?.cloneOf) !== undefined
    if (unfinished && (unfinished.service !== (service ?? wholeProject) || isOfOtherCommand))
      throw unfinishedRestore(project, unfinished)
    deployment.requireUnambiguous(service === undefined ? undefined : [service])
    const host =
      values.host === undefined
        ? undefined
        : deployment.reachableHost(hostNamed(resources, values.host).name, service ?? project, 'Choose another host.')
    const concernsUnit = service === undefined || state.record.failovers?.[dataUnit]?.members?.includes(service)
    const mirror =
      concernsUnit && at === undefined && (await describeNewerMirror(resources, deployment.recovery, state))
    if (mirror) deployment.warn(`${mirror}. To use the mirror, run "docker rollcall failover ${project}" instead.`)
    // If the record does not name the chosen backups, their time identifies them.
    const resumedAt = unfinished && Date.parse(unfinished.at)
    const plan = await planRestore(resources, deployment, {
      service,
      host,
      build: imageBuilder(cluster, project, flags.has('yes')),
      at: unfinished?.moments ? (at === resumedAt ? undefined : at) : (at ?? resumedAt),
      ...(unfinished?.services && { isWanted: (name: string) => unfinished.services?.includes(name) === true }),
    })
    if (unfinished)
      plan.notes.push(
        `The interrupted restore may have kept data on ${unfinished.host} under a name with ".rollcall-moved-${project}".`,
      )
    print(describeRestore(state, plan, Date.now()))
    await confirm('Continue?', flags.has('yes'))
    await applyRestore(resources, deployment, plan).catch((error) => {
      deployment.history.fail(messageOf(error))
      throw error
    })
    print(
      `Restored ${service ?? `project ${project}`} on ${listOf(restoredHosts(plan))} to its state of ${listOf(restoredTimes(plan).map(timeText))}.`,
    )
    if (plan.recreations.length > 0 && (await readRevisions(resources.registry, project)).revisions.length === 0)
      print(`If the project has further services, run "docker rollcall compose up -d" in its directory.`)
  } finally {
    await deployment.end()
  }
  return Number(backups.failures.length > 0 && !backups.hasOnlyReadOnlyTargets)
}
