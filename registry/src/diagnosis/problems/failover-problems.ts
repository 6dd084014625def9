/** Services that have just failed over, that cannot start on their new host, or that have no armed standby. */
import { fewHostsReason, lossText, type Ownership, stoppedReason } from '../../api/ownership.ts'
import { shownText } from '../../api/secrets.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import { unitOperands, withMergedUnits } from '../projects/failover-units.ts'
import { type ProjectService, projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'
import { faultId } from './project-problems.ts'

/** Long enough for a notification. */
const takeoverShown: Millis = 300_000
/** A new standby needs a moment, or its first backup. An update needs longer. */
const delays = { arming: 30_000, firstBackup: 300_000, update: 600_000 }

export function failoverProblems({ projects, hosts }: ClusterState, now: Millis): Problem[] {
  const silent = hosts.flatMap(({ node, isSilent }) => (isSilent ? node.name : []))
  return withMergedUnits(projectServices(projects)).flatMap((service) =>
    service.ownership
      ? [
          ...takeoverProblems(service, service.ownership, now),
          ...standbyProblems(service, service.ownership, silent, now),
        ]
      : [],
  )
}

function about(
  { project, name, qualifiedName }: ProjectService,
  command: string,
  on?: string,
): Omit<Problem, 'id' | 'title' | 'detail'> {
  const next = { address: projectAddress(project), label: 'View project', command, ...(on && { on }) }
  return { topic: 'services', tone: 'warn', project, ...(name && { service: qualifiedName }), next }
}

function takeoverProblems(service: ProjectService, { takeovers: [latest] }: Ownership, now: Millis): Problem[] {
  if (latest === undefined || now - latest.at > takeoverShown) return []
  const { from, to, at, index, backupAt } = latest
  return [
    {
      ...about(service, `registry projects ${shellWord(service.project)}`),
      id: `takeover-${faultId(service)}:${index}`,
      since: at,
      lostHost: from,
      brief: backupAt > 0 && `${lossText(latest)}.`,
      title: `${service.qualifiedName} has failed over from ${from} to ${to}`,
      detail: `${lossText(latest)}.${backupAt > 0 ? ` ${from} keeps its data under another name.` : ''}`,
    },
  ]
}

function standbyProblems(
  service: ProjectService,
  ownership: Ownership,
  silent: readonly string[],
  now: Millis,
): Problem[] {
  const { owner, standby, isArmed, isSuspended, isStarting, reason, changedAt } = ownership
  const delay = isSuspended ? delays.update : /not received a backup/.test(reason) ? delays.firstBackup : delays.arming
  const isStuck = reason !== '' && (isStarting || isArmed)
  if (!isStuck && (isArmed || isStarting || reason === stoppedReason || now - changedAt < delay)) return []
  const { qualifiedName, project } = service
  const id = `standby-${faultId(service)}`
  const detail = `${shownText(reason || 'A deployment is running, or was interrupted')}.`
  if (isStuck) {
    const command = isArmed
      ? `docker rollcall failover ${unitOperands(service)}`
      : 'docker logs --tail 20 rollcall-recovery'
    const title = `${qualifiedName} cannot fail over to ${isArmed ? standby : owner}`
    return [
      { ...about(service, command, isArmed ? undefined : owner), tone: 'bad', id, since: changedAt, title, detail },
    ]
  }
  const protect = `docker rollcall protect ${shellWord(project)}`
  const command = isSuspended
    ? 'docker rollcall compose up -d'
    : reason === fewHostsReason
      ? 'registry members'
      : protect
  // With few hosts, the spare may have replaced the lost standby already.
  const lostHost = reason === fewHostsReason ? silent[0] : silent.find((host) => host === owner || host === standby)
  return [
    {
      ...about(service, command),
      lostHost: isSuspended ? undefined : lostHost,
      brief: command === protect && !silent.includes(owner) && phrase`To choose another standby, run ${code(protect)}.`,
      ...{ id, since: changedAt, title: `${qualifiedName} has no standby` },
      detail: `${detail} If ${owner} fails, no other host starts ${service.name ? 'the service' : 'the services with data'}.`,
    },
  ]
}
