/** The steps of `docker rollcall failover` for one unit: the checks and the plan, the change of the owner, and the wait for the standby. */
import { newestBackupTime, recoveryService } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import {
  backlogText,
  currentBacklog,
  dataUnit,
  lossText,
  type Ownership,
  outdatesMirror,
  withSwappedHosts,
} from 'registry/ownership'
import type { Host } from 'rollcall-core/engine/hosts'
import { describeBackup } from 'rollcall-core/model/backups/backup-order'
import type { DataSet } from 'rollcall-core/model/backups/recovery-plan'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable, messageOf, Refusal } from 'rollcall-core/model/errors'
import { unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { listOf } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { changeOwnership, readOwnership } from 'rollcall-core/store/ownership-records'
import { serviceOf } from '../../operations/backups/backed-up-data.ts'
import { identifyData, noteCompleteCopy } from '../../operations/cleanup/redundant-copies.ts'
import { describeMirror, usableMirror } from '../../operations/failover/standby-mirror.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { containersOf } from '../../operations/projects/project-state.ts'
import { requireSilent } from '../../operations/restores/restore-obstacles.ts'
import { untilReady } from '../../operations/updates/readiness.ts'
import { listBackups, reportedBackups } from '../../resources/backups/backup-list.ts'
import type { Resources } from '../../resources/resources.ts'

const pollInterval: Millis = 250
/** After `up` or a takeover, the standby needs a moment. */
const armingTimeout: Millis = 20_000
/** An owner starts its containers again within this time after a handover has failed. */
const resumeTimeout: Millis = 5000
const migrationAdvice = 'so run "up" afterwards to repeat any migration'

interface Unit {
  project: string
  /** The name of the unit. */
  service: string
  members: string[]
  title: string
  /** The members' repositories. */
  sets: DataSet[]
  /** @throws Refusal if the unit has no standby */
  read(): Promise<Ownership>
}

/** How the data reaches the standby. */
interface DataStep {
  source: 'mirror' | 'backup'
  /** For the plan that the user confirms. */
  step: string
}

export interface PlannedTakeover {
  project: string
  /** The present owner. */
  from: string
  /** The plan that the user confirms. */
  text: string
  /** Makes the standby the owner. */
  start(): Promise<void>
  /** Waits until the standby runs the unit. @returns the result in sentences */
  finish(): Promise<string>
}

function unitOf(resources: Resources, deployment: LockedProject, service: string): Unit {
  const project = deployment.state.name
  const { failovers, backups } = deployment.state.record
  const members = failovers?.[service]?.members ?? [service]
  const title = unitTitle(members)
  const sets = members
    .map((name) => ({ project, service: name, dataHost: '' }))
    .filter((set) => backups?.[unitNameOf(set)])
  const read = async (): Promise<Ownership> => {
    const { ownership } = await inRegistry(() => readOwnership(resources.registry, project, service))
    if (ownership && ownership.standby !== '' && !ownership.isSuspended) return ownership
    if (ownership && deployment.state.unobservedHosts.includes(ownership.owner))
      throw new Refusal(
        `${title} has no standby. Start ${ownership.owner} again, or run "docker rollcall ${sets.length > 0 ? `restore ${project}${service === dataUnit ? '' : ` ${service}`}` : `abandon --restore ${ownership.owner}`}".`,
      )
    throw new Refusal(`${title} has no standby. ${ownership?.reason || 'Run "docker rollcall compose up -d"'}.`)
  }
  return { project, service, members, title, sets, read }
}

/** Changes nothing. @param name of the unit @throws Refusal if the standby cannot take over */
export async function planTakeover(
  resources: Resources,
  deployment: LockedProject,
  name: string,
): Promise<PlannedTakeover> {
  const unit = unitOf(resources, deployment, name)
  const { clock } = resources
  const { project, service, members, title, sets, read } = unit
  let before = await read()
  const current = containersOf(deployment.state).find(
    ({ host, container }) => host === before.owner && members.includes(serviceOf(container)),
  )
  if (before.isStarting)
    throw new Refusal(`${title} is already failing over to ${before.owner}. ${before.reason}`.trim())
  const standby = deployment.reachableHost(before.standby, listOf(members), `Try again when ${before.standby} is back.`)
  const owner = current && deployment.reachableHost(current.host, listOf(members))
  const hasData = sets.length > 0
  // A unit that may run twice starts on the standby before it stops on the owner.
  const stoppingOwner = before.isExclusive ? owner : undefined
  const awaitsStandby = (): boolean => owner !== undefined && !stoppingOwner && !before.isArmed
  for (const start = clock.now(); awaitsStandby() && clock.now() - start < armingTimeout; before = await read())
    await clock.pause(pollInterval)
  if (awaitsStandby()) throw new Refusal(`${standby.name} cannot take over. ${before.reason}.`)
  if (!stoppingOwner && (await containersOn(standby, unit)).length > 0)
    throw new Refusal(`${standby.name} still has a container of ${title}. Run "docker logs ${recoveryService}" there.`)
  if (owner === undefined) await requireSilent(resources, [before.owner], title)
  if (owner && service !== dataUnit && current?.container.State !== 'running')
    throw new Refusal(`${service} is stopped. Start the service, or use "docker rollcall move".`)
  const data = !hasData
    ? undefined
    : owner
      ? describeHandover(unit, before)
      : await describeLoss(resources, deployment, unit, before, standby)
  const keepsMirror = owner && data?.source === 'mirror'
  const lines = [
    ...(data ? [data.step] : []),
    ...(before.isExclusive && !owner && !before.isArmed
      ? [`Warning: ${before.owner} is not fenced. Make sure that it is switched off.`]
      : []),
    `Start ${listOf(members)} on ${standby.name}${data ? ` from that ${data.source}` : ''}.`,
    `${owner ? 'Remove' : `If ${before.owner} returns, remove`} the ${members.length > 1 ? 'containers' : 'container'} on ${before.owner}${hasData && !keepsMirror ? ', and keep its data under another name' : ''}. ${before.owner} becomes the standby${keepsMirror ? ', and its data becomes the next mirror' : ''}.`,
  ]
  let formerData: Awaited<ReturnType<typeof identifyData>> | undefined
  return {
    project,
    from: before.owner,
    text: [`Failing ${listOf(members)} of project ${project} over to ${standby.name}:`, ...lines].join('\n  - '),
    async start() {
      formerData = owner && hasData ? await identifyData(deployment, owner, members) : undefined
      if (stoppingOwner) await handOver(resources, deployment, unit, before, stoppingOwner)
      else await swapHosts(resources, deployment, unit, before, { isOwnerDown: owner === undefined })
    },
    async finish() {
      const after = await untilTakenOver(resources, unit, standby, owner !== undefined)
      const [takeover] = after.takeovers
      if (formerData && after.epoch === before.epoch + 1 && takeover?.loss === 0) {
        await noteCompleteCopy(deployment, formerData, standby)
        // Without the record, `prune` only warns of the old data.
        await deployment.save().catch(() => {})
      }
      return `${listOf(members)} ${members.length > 1 ? 'are now' : 'runs'} on ${after.owner}. ${lossText(takeover ?? { backupAt: 0, loss: 0 })}.`
    },
  }
}

/** The owner stops the containers, sends the last changes and changes the key. */
async function handOver(
  resources: Resources,
  deployment: LockedProject,
  unit: Unit,
  before: Ownership,
  owner: Host,
): Promise<void> {
  const { project, service, title, read } = unit
  resources.log(`${owner.name} is handing ${title} over, and continues if you interrupt this command`)
  await deployment.confirmLock()
  await deployment.recovery.call(owner, 'handOver', { project, service }).catch(async (error) => {
    if (before.members === undefined) await endFailedHandover(resources, unit, before)
    if ((await read()).epoch > before.epoch) return
    throw error instanceof HostUnreachable
      ? error
      : new Refusal(`${title} stays on ${owner.name}: ${messageOf(error)}.`)
  })
}

/** An owner of release 0.9.0 removes `isHandingOver` only from the key of a group. That mark would block all deployments. */
async function endFailedHandover(
  { registry, clock }: Resources,
  { project, service, read }: Unit,
  before: Ownership,
): Promise<void> {
  const isMarked = (ownership: Ownership | undefined): ownership is Ownership =>
    ownership?.isHandingOver === true && ownership.epoch === before.epoch
  for (const start = clock.now(); clock.now() - start < resumeTimeout; await clock.pause(pollInterval))
    if (!isMarked(await read())) return
  await inRegistry(() =>
    changeOwnership(registry, project, service, (ownership) =>
      isMarked(ownership) ? { ...ownership, isHandingOver: undefined } : ownership,
    ),
  )
}

/** Changes only the key, because nothing must stop first: the owner is down, or the unit may run twice. */
async function swapHosts(
  { registry }: Resources,
  deployment: LockedProject,
  { project, service, title }: Unit,
  before: Ownership,
  { isOwnerDown }: { isOwnerDown: boolean },
): Promise<void> {
  const swap = (ownership: Ownership | undefined): Ownership => {
    // The standby has not waited for the user's confirmation, which accepts any loss.
    if (isOwnerDown && ownership?.owner === before.standby)
      return ownership.lossLimit ? { ...ownership, lossLimit: undefined } : ownership
    const isUnchanged =
      ownership?.epoch === before.epoch && ownership.standby === before.standby && !ownership.isSuspended
    if (isUnchanged && (ownership.isArmed || isOwnerDown)) return withSwappedHosts(ownership)
    throw new Refusal(`the owner or the standby of ${title} has changed meanwhile. Run the command again.`)
  }
  try {
    await deployment.confirmLock()
    await inRegistry(() => changeOwnership(registry, project, service, swap))
  } catch (error) {
    throw new Refusal(
      `${messageOf(error).replace(/\.$/, '')}. ${title.replace(/^the /, 'The ')} stays on ${before.owner}.`,
    )
  }
}

/** @param canReturn whether the former owner is alive, and takes the service back after a failure */
async function untilTakenOver(resources: Resources, unit: Unit, standby: Host, canReturn: boolean): Promise<Ownership> {
  const { clock, log } = resources
  log(`Waiting for ${standby.name}`)
  for (let failedAt = clock.now(); ; await clock.pause(pollInterval)) {
    const after = await unit.read()
    if (after.owner !== standby.name)
      throw new Refusal(
        `${standby.name} could not start ${unit.title}, which returns to ${after.owner}. For the cause, run "docker logs ${recoveryService}" on ${standby.name}.`,
      )
    // A return takes a few seconds.
    failedAt = after.reason === '' ? clock.now() : failedAt
    if (after.isStarting && after.reason !== '' && clock.now() - failedAt >= (canReturn ? armingTimeout : 0))
      throw new Refusal(`${after.reason}. ${standby.name} keeps trying.`)
    if (resources.hosts.failureOf(standby)) throw resources.hosts.failureOf(standby)
    if (after.isStarting) continue
    for (const { Id, Names } of await containersOn(standby, unit)) {
      if (after.stopped?.includes(Names[0]?.slice(1) ?? '')) continue
      await untilReady(resources, { host: standby, id: Id }, [])
      await resources.networks.untilForwarded(standby, Id)
    }
    return after
  }
}

async function containersOn({ engine }: Host, { project, members }: Unit): Promise<ContainerSummary[]> {
  const label = [`project=${project}`, 'oneoff=False'].map((each) => `com.docker.compose.${each}`)
  return (await engine.containers.list({ label })).filter((each) => members.includes(serviceOf(each)))
}

function describeHandover({ service, members }: Unit, ownership: Ownership): DataStep {
  const backlog = currentBacklog(ownership)
  if (service === dataUnit)
    return {
      source: 'mirror',
      step: `Update the mirror on ${ownership.standby}${backlog ? ` (${backlogText(backlog)})` : ''}. Then stop ${listOf(members)}, and send the last changes.`,
    }
  return { source: 'backup', step: `Copy most of the data. Then stop ${listOf(members)}, and make a last backup.` }
}

async function describeLoss(
  resources: Resources,
  { state, recovery }: LockedProject,
  unit: Unit,
  ownership: Ownership,
  standby: Host,
): Promise<DataStep> {
  const { name: project, record } = state
  const list = await listBackups(resources, recovery, { project, record, skipsFurtherTargets: true })
  const reports = (await reportedBackups(resources)).filter(
    // `status` offers this command to skip the wait of the standby, which does not look at further targets either.
    (each) => each.project === project && (unit.service !== dataUnit || !each.target.includes(':')),
  )
  const mirror = unit.service === dataUnit ? await usableMirror(recovery, state, standby) : undefined
  // A backup counts only if it has the data of all members.
  const backupAt = Math.min(
    ...unit.sets.map((set) =>
      Math.max(
        list.backups.find(({ service }) => service === set.service)?.at ?? 0,
        newestBackupTime(reports.filter(({ service }) => service === set.service)),
      ),
    ),
  )
  const isOfPlan = mirror?.plan === ownership.plan
  if (mirror && (isOfPlan ? !outdatesMirror(backupAt, mirror.at) : mirror.at >= backupAt)) {
    const advice = isOfPlan ? '' : ` The mirror is older than the last deployment, ${migrationAdvice}.`
    return {
      source: 'mirror',
      step: `Use the mirror from ${describeMirror(mirror, Date.now())}. Later changes will be missing.${advice}`,
    }
  }
  const chosen = unit.sets.map((set) => {
    const newest = list.backups.find(({ service }) => service === set.service)
    const { epoch = 0, survey } = record.backups?.[unitNameOf(set)] ?? {}
    const hasAllMounts =
      newest &&
      (newest.epoch >= epoch ||
        Object.entries(survey?.data ?? {}).every(([name, { key }]) => newest.data?.[name]?.key === key))
    const reportedAt = newestBackupTime(reports.filter(({ service }) => service === set.service))
    if (hasAllMounts && newest.at >= reportedAt && newest.copies.some(({ place }) => place === standby.name))
      return newest
    throw new Refusal(
      `${standby.name} lacks a current backup of all data of ${set.service}. Run "docker rollcall restore ${project}${unit.service === dataUnit ? '' : ` ${set.service}`}".`,
    )
  })
  const oldest = chosen.reduce((a, b) => (b.at < a.at ? b : a))
  const isOutdated = (oldest.counter ?? 0) <= (record.failovers?.[unit.service]?.outdatedCounter ?? -1)
  const advice = isOutdated ? ` The backup is older than the last update, ${migrationAdvice}.` : ''
  const fallback =
    mirror && isOfPlan ? ` If that fails, use the mirror from ${describeMirror(mirror, Date.now())}.` : ''
  return {
    source: 'backup',
    step: `Use the backup from ${describeBackup(oldest, Date.now())}.${fallback} Later changes will be missing.${advice}`,
  }
}
