/** `rollback --with-data`: a restore of the data that the revision mounts, during which the stopped containers are replaced. */
import { posix } from 'node:path'
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { momentOf, timeText } from 'rollcall-core/model/backups/backup-order'
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { isBeforeMark } from 'rollcall-core/model/backups/backup-records'
import { type MountList, mountListOf } from 'rollcall-core/model/backups/mount-list'
import { Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import type { Revision, RevisionList } from 'rollcall-core/model/revision'
import { isOtherData } from '../../model/backups/backup-choice.ts'
import type { Resources } from '../../resources/resources.ts'
import { hasDataPerHost } from '../backups/backed-up-data.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import { mountsOn } from '../relocation/mounted-paths.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import type { RollbackPlan } from '../revisions/rollback-plan.ts'
import { requireAllData, requireContent, requireFeasible, usersToStop } from './restore-obstacles.ts'
import { findBackups, planData, type RestorePlan } from './restore-plan.ts'
import type { RestoreTarget } from './restore-targets.ts'
import { dataLines, keptLines, restoredTimes } from './restore-text.ts'
import { planHostnames } from './restored-hostnames.ts'
import { holdJobs } from './restored-jobs.ts'
import { imageDifference, ownImageOf, ServiceVersions } from './service-versions.ts'

/** @param at replaces the mark of the update @returns a plan whose notes describe all of its work with data @throws Refusal */
export async function planDataRollback(
  resources: Resources,
  deployment: ProjectWithFiles,
  rollback: RollbackPlan,
  { list, target, at }: { list: RevisionList; target: Revision; at: Millis | undefined },
): Promise<RestorePlan> {
  const { name: project, record } = deployment.state
  const { backups: all, isComplete } = await findBackups(resources, deployment, [])
  const own = all.filter(({ otherCluster }) => otherCluster === undefined)
  const mark = record.updateMarks?.find(({ revision }) => revision === target.number)
  const resumed = own.filter((each) => record.restore?.moments?.includes(momentOf(each)))
  const backups =
    at !== undefined ? all : resumed.length > 0 ? resumed : own.filter((each) => mark && isBeforeMark(each, mark))
  const originals = await inspectProject(resources, deployment.state)
  const targets = targetsOf(deployment, rollback, originals, Object.keys(mark?.positions ?? {}))
  const plan = await planData(resources, { deployment, backups }, targets, { at, command: undefined })
  if (!isComplete && at === undefined) requireAllData(deployment.state, plan)
  // The revision's own data is better than a backup of whatever that data has replaced.
  plan.lacked.push(
    ...plan.restored.filter(
      (each) => each.item.volume && !isAnonymousVolume(each.key) && isOtherData(each, each.choice),
    ),
  )
  plan.restored = plan.restored.filter((each) => !plan.lacked.includes(each))
  // An interrupted rollback must end, even if its data was lost with a host.
  if (plan.restored.length === 0 && record.restore === undefined) {
    requireContent(deployment.state, plan)
    const next = list.revisions.find(({ number }) => number > target.number)
    const guess = own.find(
      (each) => !mark && at === undefined && each.revision <= target.number && each.at <= Date.parse(next?.at ?? ''),
    )
    throw new Refusal(
      guess
        ? `no record tells when the update after revision ${target.number} began. If it began after ${timeText(guess.at)}, run "docker rollcall rollback --with-data --at ${timeText(guess.at)} ${project} ${target.number}". Otherwise, name an earlier time.`
        : `no backup is known to be from before the update of revision ${target.number}. Name a backup with --at, or keep the present data with "docker rollcall rollback ${project} ${target.number}".`,
    )
  }
  plan.highestEpoch = Math.max(0, ...all.map(({ epoch }) => epoch))
  await requireFeasible(resources, deployment, plan)
  const steps = rollback.services.flatMap(({ containers }) => containers)
  // Neither the newer version nor its migration may reach the restored data, also not through the network.
  const newer = originals.filter(({ summary, identity }) =>
    rollback.jobs.includes(identity.service)
      ? summary.State !== 'exited'
      : steps.some(({ current, action }) => current?.summary.Id === summary.Id && action !== 'keep'),
  )
  plan.stopped = await usersToStop(deployment, originals, plan, newer)
  const isStopped = (name: string): boolean => plan.stopped.some((each) => each.name === name)
  plan.started = union(
    record.restore?.started,
    steps.flatMap(({ name, shouldRun, action }) => (shouldRun && (action !== 'keep' || isStopped(name)) ? name : [])),
  )
  const reader = new ServiceVersions(resources, deployment)
  const services = rollback.services.flatMap(({ service, stored }) => (stored ? service : []))
  const now = Date.now()
  const [oldest = now] = restoredTimes(plan)
  plan.notes = [
    ...dataLines(plan, now),
    ...(plan.restored.length > 0 ? [`This sets aside about ${minutesText(now - oldest)} of writes.`] : []),
    ...(plan.stopped.length > 0
      ? [`Stop ${listOf(plan.stopped.map(({ name }) => name))} until the data is complete.`]
      : []),
    ...keptLines(plan),
    ...(await imageNotes(reader, rollback, plan, services)),
  ]
  const created = steps.flatMap(({ action, specification }) => (action.endsWith('create') && specification) || [])
  await planHostnames(deployment.state, reader, plan, created, services)
  const starting = steps.flatMap(({ name, specification }) => (plan.started.includes(name) && specification) || [])
  await holdJobs(deployment.state, reader, plan, originals, starting)
  // An interrupted attempt has stopped the containers in `started`.
  for (const { service, containers } of rollback.services)
    for (const step of containers)
      step.shouldRun = !plan.heldJobs.has(service) && (step.shouldRun || plan.started.includes(step.name))
  return plan
}

const minutesText = (age: Millis): string => {
  const minutes = Math.max(1, Math.ceil(age / 60_000))
  return minutes === 1 ? '1 minute' : `${minutes} minutes${minutes >= 120 ? ` (${ageText(age)})` : ''}`
}

/** Takes the starts out of the plan, because the restore starts the containers. */
export function removeStarts(plan: RollbackPlan): void {
  for (const service of plan.services) {
    service.isRolling = false
    for (const step of service.containers)
      Object.assign(step, { shouldRun: false }, step.action === 'start' && { action: 'keep' })
  }
}

/** @param repositories those that had backups when the update began */
function targetsOf(
  deployment: ProjectWithFiles,
  rollback: RollbackPlan,
  originals: readonly Original[],
  repositories: readonly string[],
): RestoreTarget[] {
  const { state } = deployment
  const containers = [
    ...originals.flatMap(({ identity: { service }, host, summary }) =>
      rollback.jobs.includes(service) ? { service, host, labels: summary.Labels, list: mountListOf(summary) } : [],
    ),
    ...rollback.services.flatMap(({ service, containers: steps }) =>
      steps.flatMap(({ specification, current, host: name }) => {
        if (specification === undefined) return []
        const host = deployment.reachableHost(name, service)
        const { number, mounts } = mountsOn(deployment, host, specification, false)
        // The replacement keeps the anonymous volumes of the present container.
        const present = current?.summary.Mounts?.filter(({ Name = '' }) => isAnonymousVolume(Name)) ?? []
        const list: MountList = {
          number,
          mounts: mounts.map(
            (mount) =>
              (isAnonymousVolume(mount.Name ?? '') &&
                present.find(({ Destination }) => posix.resolve(Destination) === mount.Destination)) ||
              mount,
          ),
        }
        return { service, host, labels: specification.request.Labels, list }
      }),
    ),
  ]
  return [...Map.groupBy(containers, ({ service, host }) => `${service} ${host.name}`).values()].flatMap((own) => {
    const { service, host, labels } = own[0] as (typeof containers)[number]
    const hadBackups =
      backupPolicyOf(labels, state.record.services[service]?.defaultBackup) ||
      repositories.includes(`${state.name}.${service}`)
    return hadBackups
      ? {
          service,
          host,
          dataHost: hasDataPerHost(state, service) ? host.name : '',
          mounts: own.map(({ list }) => list),
        }
      : []
  })
}

async function imageNotes(
  reader: ServiceVersions,
  rollback: RollbackPlan,
  { restored }: RestorePlan,
  names: readonly string[],
): Promise<string[]> {
  const notes: string[] = []
  for (const { service, stored } of rollback.services) {
    const backups = restored.flatMap(({ services, choice }) => (services.includes(service) ? choice.backup : []))
    const former = stored && (await reader.thatRan(stored.revision, backups, names))
    const difference = former && imageDifference(ownImageOf(stored.revision), ownImageOf(former.revision))
    if (difference)
      notes.push(`${service} gets the image ${difference[0]}, but the backup was made with ${difference[1]}.`)
  }
  return notes
}
