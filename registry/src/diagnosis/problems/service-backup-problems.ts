/** Backups of project services that have failed or vanished, are overdue or cannot be verified, and unfinished restores. Data without a backup is no problem. */
import { newestBackupTime, overdueAt, recoveryService } from '../../api/backup-reports.ts'
import { currentMirror } from '../../api/ownership.ts'
import { shownText } from '../../api/secrets.ts'
import { count, listed } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address, projectAddress } from '../links.ts'
import { phrase, time } from '../phrase.ts'
import { lacksReport } from '../projects/backup-coverage.ts'
import { damagedHistories } from '../projects/backup-reach.ts'
import { isServing } from '../projects/container-conditions.ts'
import { unitOperands, withMergedUnits } from '../projects/failover-units.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import {
  areOnlyLocal,
  type HostBackup,
  hasFutureDate,
  noticeTexts,
  refusalsIn,
  writtenData,
} from '../projects/service-backups.ts'
import { isPassingOn } from '../sites.ts'
import { fullReceivers, strandedHistories } from './backup-storage-problems.ts'
import { collapseAbove, type Problem } from './problem.ts'
import { faultId } from './project-problems.ts'

export function serviceBackupProblems({ hosts, projects, hasLeader }: ClusterState, now: Millis): Problem[] {
  const isReporting = ({ host }: HostBackup): boolean =>
    hosts.some((each) => each.node.name === host && isPassingOn(each, recoveryService))
  // A future date would hide a stopped process until that date.
  const isOverdue = (report: HostBackup): boolean =>
    hasFutureDate(report, now) ? !isReporting(report) : now > overdueAt(report)
  // Without a leader, no report reaches the catalog. A silent host is a problem already.
  const isFaulty = (report: HostBackup): boolean =>
    !report.isSilent && !report.isInherited && (report.failure !== '' || (hasLeader && isOverdue(report)))
  const services = projectServices(projects)
  const refusals = refusalsIn(services.flatMap(({ backups }) => backups))
  // The problem of the receiver names the cause.
  const isRefused = ({ kind, project, target }: HostBackup): boolean =>
    kind === 'upload' && refusals.some((each) => each.project === project && each.host === target)
  const problems = withMergedUnits(services).flatMap((service) => {
    const faulty = [
      ...service.backups.filter((report) => isFaulty(report) && !isRefused(report)),
      ...damagedHistories(service),
    ]
    return [...Map.groupBy(faulty, ({ kind }) => kind).values()]
      .map((reports) => problemOf(service, reports, now))
      .concat(vanishedBackups(service), lapsedBackups(service, now), strandedHistories(service, now))
  })
  return collapseAbove(
    // The detail of a collapsed problem is that of its first part.
    [...projects.flatMap(fullReceivers), ...problems].sort(
      (one, other) => Number(other.tone === 'bad') - Number(one.tone === 'bad'),
    ),
    (each) => each,
    (all) => ({
      id: 'service-backups',
      topic: 'services',
      tone: all[0]?.tone ?? 'bad',
      title: `${count(all.length, 'backup')} need attention`,
      detail: phrase`${listed([...new Set(all.map(({ project = '', service = project }) => service))])}. ${all[0]?.detail}`,
      next: { address: address('projects'), label: 'View projects', command: 'registry projects' },
    }),
  )
}

/** @param reports all of one kind */
function problemOf(service: ProjectService, reports: readonly HostBackup[], now: Millis): Problem {
  const { project, name, qualifiedName } = service
  const { kind, host, target, failure, at } = (reports.find((each) => each.failure) ?? reports[0]) as HostBackup
  const targets = listed([...new Set(reports.map((each) => each.target))])
  const cause = failure
    ? `${shownText(failure)
        .replace(/^(?=\p{Ll})/u, `On ${host}: `)
        .replace(/\.?$/, '.')} `
    : `The container ${recoveryService} on ${host} is stopped or still busy. `
  const [subject, fault] =
    kind === 'upload'
      ? ['backup', failure ? `to ${targets} has failed` : `to ${targets} is overdue`]
      : ['successful verification', `on ${targets} ${failure ? 'cannot be verified' : 'was not verified in time'}`]
  const step =
    kind === 'upload' && failure
      ? { command: `docker rollcall backup now ${unitOperands(service)}` }
      : { command: `docker logs --tail 20 ${recoveryService}`, on: host }
  return {
    id: `${kind}-${faultId(service)}`,
    topic: 'services',
    tone: 'bad',
    project,
    ...(name && { service: qualifiedName }),
    lostHost: reports.every((each) => each.target === target) ? target : undefined,
    ...(kind === 'upload' && {
      sharedTitle: {
        subject: qualifiedName,
        one: `is not backed up to ${target}`,
        many: `are not backed up to ${target}`,
      },
    }),
    title: `The ${kind === 'history' ? 'earlier backups' : 'backup'} of ${qualifiedName} ${fault}`,
    detail: [
      cause,
      hasFutureDate({ at, since: 0 }, now)
        ? `The last ${subject} on ${target} has a future date.`
        : at > 0
          ? phrase`The last ${subject} on ${target} was ${time(at, 'ago')}.`
          : `There is no ${subject} on ${target} yet.`,
    ],
    next: { address: projectAddress(project), label: 'View project', ...step },
  }
}

/** The time that a new plan or a new owner has for its first backup. */
const firstBackupMax: Millis = 120_000

/** A backup is set up, but no other host is known to have it. */
function lapsedBackups(service: ProjectService, now: Millis): Problem[] {
  const { project, name, qualifiedName, backups, containers, ownership } = service
  const { isStarting, isSuspended, changedAt = 0, takeovers = [] } = ownership ?? {}
  const host = containers.find(isServing)?.host
  const isLocal = areOnlyLocal(backups, containers)
  const since = Math.max(isLocal ? (takeovers[0]?.at ?? 0) : changedAt, ...backups.map((each) => each.since))
  if (!(isLocal || lacksReport(service)) || !host || isStarting || isSuspended || now - since < firstBackupMax)
    return []
  const step = isLocal
    ? { command: `docker rollcall ${ownership ? 'protect' : 'backup now'} ${shellWord(project)}` }
    : { command: `docker logs --tail 20 ${recoveryService}`, on: host }
  const mirror = ownership && currentMirror(ownership)
  const outcome = mirror?.loss
    ? `only the mirror on ${mirror.standby} remains`
    : 'the data and the backup are lost together'
  return [
    {
      id: `lapsed-${faultId(service)}`,
      topic: 'services',
      tone: 'bad',
      project,
      ...(name && { service: qualifiedName }),
      title: isLocal
        ? `The only backup of ${qualifiedName} is on ${host}, which also has the data`
        : `${host} reports no backup of ${qualifiedName}`,
      detail: isLocal
        ? phrase`The last backup was ${time(newestBackupTime(backups), 'ago')}. If ${host} fails, ${outcome}.`
        : `Backups are set up, but the container ${recoveryService} may not be making them.`,
      next: { address: projectAddress(project), label: 'View project', ...step },
    },
  ]
}

function vanishedBackups(service: ProjectService): Problem[] {
  const { project, qualifiedName, backups } = service
  const reports = backups.filter((each) => !each.isSilent && noticeTexts([each], 'vanished').length > 0)
  if (reports.length === 0) return []
  const command = `docker rollcall backup now ${shellWord(project)}`
  return [
    {
      id: `vanished-${faultId(service)}`,
      topic: 'services',
      tone: 'bad',
      project,
      ...(service.name && { service: qualifiedName }),
      title: `Earlier backups of ${qualifiedName} on ${listed([...new Set(reports.map(({ target }) => shownText(target)))])} have vanished`,
      detail: `${noticeTexts(reports, 'vanished').join('. ')}. Check the disk or bucket. To accept the loss, make a backup.`,
      next: { address: projectAddress(project), label: 'View project', command },
    },
  ]
}

/** Such a restore, which may be part of a rollback, leaves the service stopped, and no restart policy starts it. */
export function unfinishedRestores({ projects }: ClusterState): Problem[] {
  return projects.flatMap(({ name, services, lastCommand }): Problem[] => {
    const { Action, Result = '', Reason } = lastCommand ?? {}
    const isStopped = ({ isJob, containers }: ProjectService): boolean =>
      !isJob && writtenData(containers).length > 0 && containers.every(({ state }) => /^(created|exited)$/.test(state))
    const stopped = services.filter(isStopped)
    const isUnfinished =
      Action === 'restore' && /^(failed|interrupted)$/.test(Result) && !Reason?.includes('Nothing was changed')
    if (!isUnfinished || stopped.length === 0) return []
    // Without a service, the command could restore more data than the user has asked for.
    // If another restore is unfinished, the command refuses, and names the command that resumes that restore.
    const command = `docker rollcall restore ${shellWord(name)} ${shellWord(stopped[0]?.name ?? '')}`
    return [
      {
        id: `restore/${projectAddress(name)}`,
        topic: 'services',
        tone: 'bad',
        project: name,
        title: `A restore of ${name} has left ${listed(stopped.map((each) => each.name))} stopped`,
        detail: `${Reason?.replace(/\.?$/, '.').replace(/^\.$/, '') || 'The command was interrupted.'} Resume the restore.`,
        next: { address: projectAddress(name), label: 'View project', command },
      },
    ]
  })
}
