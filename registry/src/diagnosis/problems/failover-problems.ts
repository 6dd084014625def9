/** Services that have just failed over, that cannot start on their new host, or that have no armed standby. */
import { lossText, type Ownership, stoppedReason } from '../../api/ownership.ts'
import { shownText } from '../../api/secrets.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'
import { faultId } from './project-problems.ts'

/** Long enough for a notification. */
const takeoverShown: Millis = 300_000
/** A new standby needs a moment, or its first backup. An update needs longer. */
const delays = { arming: 30_000, firstBackup: 300_000, update: 600_000 }

export function failoverProblems({ projects }: ClusterState, now: Millis): Problem[] {
  return projectServices(projects).flatMap((service) =>
    service.ownership
      ? [...takeoverProblems(service, service.ownership, now), ...standbyProblems(service, service.ownership, now)]
      : [],
  )
}

function about(
  { project, qualifiedName }: ProjectService,
  command: string,
  on?: string,
): Omit<Problem, 'id' | 'title' | 'detail'> {
  const next = { address: projectAddress(project), label: 'View project', command, ...(on && { on }) }
  return { topic: 'services', tone: 'warn', project, service: qualifiedName, next }
}

function takeoverProblems(service: ProjectService, { takeovers: [latest] }: Ownership, now: Millis): Problem[] {
  if (latest === undefined || now - latest.at > takeoverShown) return []
  const { from, to, at, index, backupAt } = latest
  return [
    {
      ...about(service, `registry projects ${shellWord(service.project)}`),
      id: `takeover-${faultId(service)}:${index}`,
      since: at,
      title: `${service.qualifiedName} has failed over from ${from} to ${to}`,
      detail: `${lossText(latest)}.${backupAt > 0 ? ` ${from} keeps its data under another name.` : ''}`,
    },
  ]
}

function standbyProblems(service: ProjectService, ownership: Ownership, now: Millis): Problem[] {
  const { owner, standby, isArmed, isSuspended, isStarting, reason, changedAt } = ownership
  const delay = isSuspended ? delays.update : /not received a backup/.test(reason) ? delays.firstBackup : delays.arming
  const isStuck = reason !== '' && (isStarting || isArmed)
  if (!isStuck && (isArmed || isStarting || reason === stoppedReason || now - changedAt < delay)) return []
  const { qualifiedName, project, name } = service
  const id = `standby-${faultId(service)}`
  const detail = `${shownText(reason || 'A deployment is running, or was interrupted')}.`
  if (isStuck) {
    const command = isArmed
      ? `docker rollcall failover ${shellWord(project)} ${shellWord(name)}`
      : 'docker logs --tail 20 rollcall-recovery'
    const title = `${qualifiedName} cannot fail over to ${isArmed ? standby : owner}`
    return [
      { ...about(service, command, isArmed ? undefined : owner), tone: 'bad', id, since: changedAt, title, detail },
    ]
  }
  return [
    {
      ...about(service, 'docker rollcall compose up -d'),
      ...{ id, since: changedAt, title: `${qualifiedName} has no standby` },
      detail: `${detail} If ${owner} fails, no other host starts the service.`,
    },
  ]
}
