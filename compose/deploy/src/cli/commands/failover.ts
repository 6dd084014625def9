/** `docker rollcall failover PROJECT SERVICE`: lets the standby take over now. The hosts do the same work as after the loss of the owner. */
import { print } from 'registrator/print'
import { newestBackupTime, recoveryService } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { lossText, type Ownership, withSwappedHosts } from 'registry/ownership'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import { describeBackup } from '../../model/backups/backup-order.ts'
import type { ContainerSummary } from '../../model/docker-shapes.ts'
import { messageOf, PluginError, Refusal } from '../../model/errors.ts'
import { unitNameOf } from '../../model/failover/failover-plan.ts'
import { failoverLabel } from '../../model/failover/failover-policy.ts'
import { listOf } from '../../model/placement/wording.ts'
import { Deployment } from '../../operations/projects/deployment.ts'
import { containersOf } from '../../operations/projects/project-state.ts'
import { requireSilent } from '../../operations/restores/restore-obstacles.ts'
import { untilReady } from '../../operations/updates/readiness.ts'
import { listBackups, reportedBackups } from '../../resources/backups/backup-list.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { changeOwnership, readOwnership } from '../../store/ownership-records.ts'
import { inRegistry } from '../../store/records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { deferInterruption } from '../interruption.ts'
import { requireProject } from './backup.ts'

const pollInterval: Millis = 250
/** After `up` or a takeover, the standby needs a moment. */
const armingTimeout: Millis = 20_000

export async function failover(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('failover', args, ['yes'])
  const [project = '', service = ''] = operands
  if (operands.length !== 2) throw new UsageError('failover requires the names of a project and a service')
  const names = Object.entries((await requireProject(resources, project)).failovers ?? {}).flatMap(
    ([name, { owner }]) => (owner ? name : []),
  )
  if (!names.includes(service))
    throw new PluginError(
      404,
      `project ${project} has no service ${JSON.stringify(service)} with failover. ${names.length > 0 ? `Services with failover: ${listOf(names)}. ` : ''}Add the label ${failoverLabel}, and run "docker rollcall compose up -d".`,
    )
  const deployment = await Deployment.begin(resources, project)
  // The hosts' plans stay valid, so the deployment must not replace them at its end.
  const takeover = await handOver(resources, deployment, service, flags.has('yes')).finally(() => deployment.release())
  print(`${service} runs on ${takeover.owner}. ${lossText(takeover.takeovers[0] ?? { backupAt: 0, loss: 0 })}.`)
  return 0
}

async function handOver(
  resources: Resources,
  deployment: Deployment,
  service: string,
  isConfirmed: boolean,
): Promise<Ownership> {
  const { registry, clock, log } = resources
  const { state, backups } = deployment
  const { name: project } = state
  const read = async (): Promise<Ownership> => {
    const { ownership } = await inRegistry(() => readOwnership(registry, project, service))
    if (ownership && ownership.standby !== '' && !ownership.isSuspended) return ownership
    throw new Refusal(`${service} has no standby. ${ownership?.reason || 'Run "docker rollcall compose up -d"'}.`)
  }
  let before = await read()
  const current = containersOf(state, service).find(({ host }) => host === before.owner)
  const standby = deployment.reachableHost(before.standby, service, `Try again when ${before.standby} is back.`)
  const owner = current && deployment.reachableHost(current.host, service)
  const set = { project, service, dataHost: '' }
  const hasData = state.record.backups?.[unitNameOf(set)] !== undefined
  for (
    const start = clock.now();
    owner && !hasData && !before.isArmed && clock.now() - start < armingTimeout;
    before = await read()
  )
    await clock.pause(pollInterval)
  if (before.isStarting)
    throw new Refusal(`${service} is already failing over to ${before.owner}. ${before.reason}`.trim())
  if (owner && !hasData && !before.isArmed) throw new Refusal(`${standby.name} cannot take over. ${before.reason}.`)
  if (await containerOn(standby, project, service))
    throw new Refusal(
      `${standby.name} still has a container of ${service}. Run "docker logs ${recoveryService}" there.`,
    )
  if (owner === undefined) await requireSilent(resources, [before.owner], service)
  if (owner && current?.container.State !== 'running')
    throw new Refusal(`${service} is stopped. Start the service, or use "docker rollcall move".`)
  const lines = [
    ...(hasData && owner ? [`Stop ${service}, and make a last backup.`] : []),
    ...(hasData && !owner ? [await describeLoss(resources, deployment, service, standby)] : []),
    ...(before.isExclusive && !owner && !before.isArmed
      ? [`Warning: ${before.owner} is not fenced. Make sure that it is switched off.`]
      : []),
    `Start ${service} on ${standby.name}${hasData ? ' from that backup' : ''}.`,
    `${owner ? 'Remove' : `If ${before.owner} returns, remove`} the container on ${before.owner}${hasData ? ', and keep its data under another name' : ''}. ${before.owner} becomes the standby.`,
  ]
  print([`Failing ${service} of project ${project} over to ${standby.name}:`, ...lines].join('\n  - '))
  await confirm('Continue?', isConfirmed)

  const stopped = hasData && owner && current ? { host: owner, id: current.container.Id } : undefined
  const interruption = deferInterruption('failover', log)
  try {
    if (stopped) {
      log(`Stopping ${service} on ${stopped.host.name}`)
      await stopped.host.engine.containers.stop(stopped.id)
      interruption.signal.throwIfAborted()
      // The service must stay stopped until its data has been copied, also after an interruption.
      const { failures = {} } = (await backups.recovery.backUp(stopped.host, [set], true))[unitNameOf(set)] ?? {}
      if (failures[standby.name] !== '') throw new Refusal(`the last backup has failed: ${failures[standby.name]}`)
    }
    await deployment.confirmLock()
    interruption.signal.throwIfAborted()
    await inRegistry(() =>
      changeOwnership(registry, project, service, (ownership) => {
        if (ownership?.epoch === before.epoch && !ownership.isSuspended && (ownership.isArmed || !owner || hasData))
          return { ...withSwappedHosts(ownership), isLossless: stopped !== undefined }
        throw new Refusal(`the owner or the standby of ${service} has changed meanwhile. Run the command again.`)
      }),
    )
  } catch (error) {
    // If the write has taken effect after all, the host fences and removes the container.
    if (stopped && (await read().catch(() => before)).epoch === before.epoch)
      await stopped.host.engine.containers.start(stopped.id)
    throw new Refusal(`${messageOf(error).replace(/\.$/, '')}. ${service} stays on ${before.owner}.`)
  } finally {
    interruption.end()
  }
  return untilTakenOver(resources, set, standby, read, owner !== undefined)
}

/** @param canReturn whether the former owner is alive, and takes the service back after a failure */
async function untilTakenOver(
  resources: Resources,
  { project, service }: { project: string; service: string },
  standby: Host,
  read: () => Promise<Ownership>,
  canReturn: boolean,
): Promise<Ownership> {
  const { clock, log } = resources
  log(`Waiting for ${standby.name}`)
  for (let failedAt = clock.now(); ; await clock.pause(pollInterval)) {
    const after = await read()
    if (after.owner !== standby.name)
      throw new Refusal(
        `${standby.name} could not start ${service}, so the service returns to ${after.owner}. For the cause, run "docker logs ${recoveryService}" on ${standby.name}.`,
      )
    // A return takes a few seconds.
    failedAt = after.reason === '' ? clock.now() : failedAt
    if (after.isStarting && after.reason !== '' && clock.now() - failedAt >= (canReturn ? armingTimeout : 0))
      throw new Refusal(`${after.reason}. ${standby.name} keeps trying.`)
    if (resources.hosts.failureOf(standby)) throw resources.hosts.failureOf(standby)
    if (after.isStarting) continue
    const successor = await containerOn(standby, project, service)
    if (successor) await untilReady(resources, { host: standby, id: successor.Id }, [])
    if (successor) await resources.networks.untilForwarded(standby, successor.Id)
    return after
  }
}

async function containerOn({ engine }: Host, project: string, service: string): Promise<ContainerSummary | undefined> {
  const label = [`project=${project}`, `service=${service}`, 'oneoff=False'].map((each) => `com.docker.compose.${each}`)
  return (await engine.containers.list({ label }))[0]
}

async function describeLoss(
  resources: Resources,
  { state, backups }: Deployment,
  service: string,
  standby: Host,
): Promise<string> {
  const { name: project, record } = state
  const list = await listBackups(resources, backups.recovery, { project, record, skipsFurtherTargets: true })
  const newest = list.backups.find((each) => each.service === service)
  const reports = (await reportedBackups(resources)).filter(
    (each) => each.project === project && each.service === service,
  )
  const { epoch = 0, survey } = record.backups?.[unitNameOf({ project, service })] ?? {}
  const hasAllMounts =
    newest &&
    (newest.epoch >= epoch ||
      Object.entries(survey?.data ?? {}).every(([name, { key }]) => newest.data?.[name]?.key === key))
  if (
    hasAllMounts &&
    newest.at >= newestBackupTime(reports) &&
    newest.copies.some(({ place }) => place === standby.name)
  )
    return `Use the backup from ${describeBackup(newest, Date.now())}. Later changes will be missing.`
  throw new Refusal(
    `${standby.name} lacks a current backup of all data of ${service}. Run "docker rollcall restore ${state.name} ${service}".`,
  )
}
