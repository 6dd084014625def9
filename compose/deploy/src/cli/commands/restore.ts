/** `docker rollcall restore PROJECT SERVICE`: restores the data of a service, or fetches the files of a backup. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { print } from 'registrator/print'
import type { Millis } from 'registry/model'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import { chooseBackup, describeBackup, timeText } from '../../model/backups/backup-choice.ts'
import { unfinishedRestore } from '../../model/backups/backup-records.ts'
import { messageOf, PluginError, Refusal } from '../../model/errors.ts'
import { union } from '../../model/observed-record.ts'
import { listOf } from '../../model/placement/wording.ts'
import { applyRestore, withAnyCopy } from '../../operations/backups/restore.ts'
import { planRestore } from '../../operations/backups/restore-plan.ts'
import { Deployment } from '../../operations/projects/deployment.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { requireProject } from './backup.ts'
import { hostNamed } from './hosts.ts'
import { parseTime } from './time-argument.ts'

interface FetchRequest {
  project: string
  service: string
  /** For a service with separate data on several hosts. */
  dataHost: string
  at: Millis | undefined
}

export async function restore(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags, values } = parseOperands('restore', args, ['yes'], ['at', 'host', 'to'])
  const [project = '', service = ''] = operands
  if (operands.length !== 2 || !operands.every((name) => /^[\w.-]+$/.test(name)))
    throw new UsageError('restore requires the names of a project and a service')
  const at = values.at === undefined ? undefined : parseTime(values.at, Date.now())
  if (values.at !== undefined && at === undefined)
    throw new UsageError(
      `--at is ${JSON.stringify(values.at)}; expected a time such as 2030-01-02T03:04:05Z or "2030-01-02 03:04", or an age such as 2h`,
    )
  if (values.to !== undefined) {
    const recovery = new RecoveryHosts(resources)
    await fetchFiles(
      resources,
      recovery,
      { project, service, dataHost: values.host ?? '', at },
      resolve(values.to),
    ).finally(() => recovery.close())
    return 0
  }
  const { services } = await requireProject(resources, project)
  if (!Object.hasOwn(services, service))
    throw new PluginError(
      404,
      `project ${project} has no service ${JSON.stringify(service)}. Its services: ${listOf(Object.keys(services))}`,
    )
  const deployment = await Deployment.begin(resources, project, { resumesRestore: true })
  try {
    const unfinished = deployment.state.record.restore
    if (unfinished && unfinished.service !== service) throw unfinishedRestore(project, unfinished)
    deployment.requireUnambiguous([service])
    const host =
      values.host === undefined
        ? undefined
        : deployment.reachableHost(hostNamed(resources, values.host).name, service, 'Choose another host.')
    const plan = await planRestore(resources, deployment, {
      service,
      host,
      at: at ?? (unfinished && Date.parse(unfinished.at)),
    })
    const notes = unfinished
      ? [
          `The interrupted restore may have kept data on ${unfinished.host} under a name with ".rollcall-moved-${project}".`,
        ]
      : []
    print([`Restoring ${service} of project ${project} on ${plan.host.name}:`, ...plan.lines, ...notes].join('\n  - '))
    await confirm('Continue?', flags.has('yes'))
    await applyRestore(resources, deployment, plan).catch((error) => {
      deployment.history.fail(messageOf(error))
      throw error
    })
    print(`Restored ${service} on ${plan.host.name} to its state of ${timeText(plan.downloads[0]?.backup.at ?? 0)}.`)
  } finally {
    await deployment.end()
  }
  return Number(deployment.backups.failures.length > 0)
}

/** The directory gets its name only when it is complete. Needs no quorum. */
async function fetchFiles(
  resources: Resources,
  recovery: RecoveryHosts,
  { at, ...set }: FetchRequest,
  directory: string,
): Promise<void> {
  const { project, service, dataHost } = set
  const stats = fs.lstatSync(directory, { throwIfNoEntry: false })
  if (stats && (!stats.isDirectory() || fs.readdirSync(directory).length > 0))
    throw new Refusal(`${directory} exists, and is not an empty directory. Name a new directory.`)
  const { backups: all, faults } = await listBackups(
    resources,
    recovery,
    project,
    [set],
    (each) => each.service === service,
  )
  for (const fault of faults) resources.log(`Warning: a backup of ${service} may be missing from the choice: ${fault}`)
  const backups = all.filter((each) => each.dataHost === dataHost)
  const dataHosts = union(all.flatMap((each) => each.dataHost || []))
  if (backups.length === 0) {
    const advice =
      dataHosts.length > 0
        ? `Add --host with one of ${listOf(dataHosts)}`
        : dataHost
          ? 'Leave out --host'
          : `To list the backups, run "docker rollcall backup ls ${project}"`
    throw new PluginError(
      404,
      `no backup found for ${service}${dataHost && ` with the data of ${dataHost}`}. ${advice}.`,
    )
  }
  const backup = chooseBackup(backups, at, Date.now())
  const capable = await recovery.capable()
  const host = capable.find(({ name }) => backup.copies.some(({ place }) => place === name)) ?? (capable[0] as Host)
  const client = await recovery.clientOf(host)
  await withAnyCopy(resources, recovery, host, backup, async (source, { snapshot }) => {
    let partial: string | undefined
    try {
      fs.mkdirSync(resolve(directory, '..'), { recursive: true })
      partial = fs.mkdtempSync(`${directory}.partial-`)
      const tar = spawn('tar', ['-x', '--numeric-owner', '-f', '-'], {
        cwd: partial,
        stdio: ['pipe', 'inherit', 'inherit'],
      })
      const [sent, [status]] = await Promise.all([
        pipeline(client.stream('archive', source, backup, snapshot.id), tar.stdin).catch((error) => error),
        once(tar, 'close'),
      ])
      if (sent || status !== 0) throw sent instanceof PluginError ? sent : new Error('tar has failed')
      fs.renameSync(partial, directory)
    } catch (error) {
      await client.close()
      if (partial) fs.rmSync(partial, { recursive: true, force: true })
      throw error instanceof PluginError
        ? error
        : new Refusal(`cannot write the files to ${directory}: ${messageOf(error)}`)
    }
  })
  print(`Fetched the backup of ${service} from ${describeBackup(backup, Date.now())} to ${directory}.`)
}
