/** Receivers without room, and earlier backups that stay on the host that runs their data. */
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import { hostAddress, projectAddress } from '../links.ts'
import { phrase } from '../phrase.ts'
import { copyCommand, exposedHistories, exposureText } from '../projects/backup-reach.ts'
import type { ProjectService, ProjectState } from '../projects/project-state.ts'
import { noticeTexts, refusalsIn } from '../projects/service-backups.ts'
import type { Problem } from './problem.ts'
import { faultId } from './project-problems.ts'

/** A host waits for up to an hour before it copies a history, and the copy can take long. */
const copyDurationMax: Millis = 4 * 3_600_000

/** One problem for each receiver, because a receiver refuses the uploads of a whole project. */
export function fullReceivers({ name: project, services }: ProjectState): Problem[] {
  const refusals = refusalsIn(services.flatMap(({ backups }) => backups))
  return [...Map.groupBy(refusals, ({ host }) => host)].map(([host, reports]) => ({
    id: `full-project/${projectAddress(project)}:${hostAddress(host)}`,
    topic: 'services',
    tone: 'bad',
    project,
    title: `${host} has no room for the backups of ${project}`,
    detail: `${noticeTexts(reports, 'full').join('. ')}.`,
    next: {
      address: projectAddress(project),
      label: 'View project',
      command: `docker rollcall backup ls ${shellWord(project)}`,
    },
  }))
}

/** In the first hours after a change of hosts, such backups are only a warning in the overview. */
export function strandedHistories(service: ProjectService, now: Millis): Problem[] {
  const { project, name, qualifiedName, backups, ownership } = service
  const exposed = exposedHistories(service)
  const [first] = exposed
  if (first === undefined) return []
  const causes = noticeTexts(exposed, 'stranded')
  // The holder's own time can date from when it became the receiver. Its uploads began when it got the data.
  const uploads = backups.filter(({ kind, host }) => kind === 'upload' && host === first.host)
  const since = Math.max(ownership?.takeovers?.[0]?.at ?? 0, ...[...exposed, ...uploads].map((each) => each.since))
  if (causes.length === 0 && (ownership?.isStarting || now - since < copyDurationMax)) return []
  return [
    {
      id: `stranded-${faultId(service)}`,
      topic: 'services',
      tone: 'warn',
      project,
      ...(name && { service: qualifiedName }),
      title: `Earlier backups of ${qualifiedName} would be lost with ${first.host}`,
      detail: phrase`${exposureText(service, exposed)}.${causes.map((cause) => ` ${cause}.`)}`,
      next: { address: projectAddress(project), label: 'View project', command: copyCommand(service) },
    },
  ]
}
