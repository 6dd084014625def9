/** Backups of project services that have failed, are overdue or cannot be verified, and unfinished restores. Data without a backup is no problem. */
import { overdueAt, recoveryService } from '../../api/backup-reports.ts'
import { shownText } from '../../api/secrets.ts'
import { count, listed } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address, projectAddress } from '../links.ts'
import { phrase, time } from '../phrase.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import { type HostBackup, writtenData } from '../projects/service-backups.ts'
import { collapseAbove, type Problem } from './problem.ts'
import { faultId } from './project-problems.ts'

export function serviceBackupProblems({ projects, hasLeader }: ClusterState, now: Millis): Problem[] {
  // Without a leader, no report reaches the catalog. A silent host is a problem already.
  const isFaulty = (report: HostBackup): boolean =>
    !report.isSilent && (report.failure !== '' || (hasLeader && now > overdueAt(report)))
  const problems = projectServices(projects).flatMap((service) =>
    [...Map.groupBy(service.backups.filter(isFaulty), ({ kind }) => kind).values()].map((reports) =>
      problemOf(service, reports),
    ),
  )
  return collapseAbove(
    problems,
    (each) => each,
    (all) => ({
      ...{ id: 'service-backups', topic: 'services', tone: 'bad' },
      title: `${count(all.length, 'backup')} need attention`,
      detail: phrase`${listed([...new Set(all.map(({ service = '' }) => service))])}. ${all[0]?.detail}`,
      next: { address: address('projects'), label: 'View projects', command: 'registry projects' },
    }),
  )
}

/** @param reports all of one kind */
function problemOf(service: ProjectService, reports: readonly HostBackup[]): Problem {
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
      ? { command: `docker rollcall backup now ${shellWord(project)} ${shellWord(name)}` }
      : { command: `docker logs --tail 20 ${recoveryService}`, on: host }
  return {
    id: `${kind}-${faultId(service)}`,
    ...{ topic: 'services', tone: 'bad', project, service: qualifiedName },
    title: `The backup of ${qualifiedName} ${fault}`,
    detail: [
      cause,
      at > 0
        ? phrase`The last ${subject} on ${target} was ${time(at, 'ago')}.`
        : `There is no ${subject} on ${target} yet.`,
    ],
    next: { address: projectAddress(project), label: 'View project', ...step },
  }
}

/** Such a restore leaves the service stopped, and no restart policy starts it. */
export function unfinishedRestores({ projects }: ClusterState): Problem[] {
  return projects.flatMap(({ name, services, lastCommand }): Problem[] => {
    const { Action, Result = '', Reason } = lastCommand ?? {}
    const isStopped = ({ isJob, containers }: ProjectService): boolean =>
      !isJob && writtenData(containers).length > 0 && containers.every(({ state }) => /^(created|exited)$/.test(state))
    const stopped = services.filter(isStopped)
    const isUnfinished =
      Action === 'restore' && /^(failed|interrupted)$/.test(Result) && !Reason?.includes('Nothing was changed')
    if (!isUnfinished || stopped.length === 0) return []
    const command = `docker rollcall restore ${shellWord(name)} ${shellWord(stopped[0]?.name ?? '')}`
    return [
      {
        ...{ id: `restore/${projectAddress(name)}`, topic: 'services', tone: 'bad', project: name },
        title: `A restore of ${name} has left ${listed(stopped.map((each) => each.name))} stopped`,
        detail: `${Reason?.replace(/\.?$/, '.').replace(/^\.$/, '') || 'The command was interrupted.'} Run the restore again.`,
        next: { address: projectAddress(name), label: 'View project', command },
      },
    ]
  })
}
