/** `docker rollcall rollback PROJECT [REVISION]`: restores the containers and read-only files of a revision, without the project's directory. */

import { print } from 'registrator/print'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { unfinishedRestore } from 'rollcall-core/model/backups/backup-records'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import type { Revision, RevisionList } from 'rollcall-core/model/revision'
import { describeRevision, isDeploymentJob } from 'rollcall-core/model/revision'
import type { Cluster } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { ProjectState } from '../../operations/projects/project-state.ts'
import { containersOf } from '../../operations/projects/project-state.ts'
import { planDataRollback, removeStarts } from '../../operations/restores/data-rollback.ts'
import { applyRestore } from '../../operations/restores/restore.ts'
import { fingerprintOf } from '../../operations/revisions/capture.ts'
import { applyRollback, provideImages } from '../../operations/revisions/rollback.ts'
import { planRollback } from '../../operations/revisions/rollback-plan.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { requireRevisions } from './history.ts'
import { dataNotesOf, mountNotesOf, notesOf } from './rollback-notes.ts'
import { changeSections } from './tables.ts'
import { timeOption } from './time-argument.ts'

/** Exits with status 1 if a container of the revision is still missing. */
export async function rollback(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags, values } = parseOperands('rollback', args, ['yes', 'with-data'], ['at'])
  const [project = '', wanted] = operands
  if (operands.length < 1 || operands.length > 2)
    throw new UsageError('rollback requires a project, and accepts a revision')
  if (wanted !== undefined && !/^\d+$/.test(wanted))
    throw new UsageError(
      `the revision ${JSON.stringify(wanted)} is not a number of "docker rollcall history ${project}"`,
    )
  const withData = flags.has('with-data')
  const at = timeOption(values.at)
  if (at !== undefined && !withData) throw new UsageError('--at chooses a backup, and requires --with-data')
  await requireRevisions(resources, project, 'consistent')
  const deployment = await beginDeployment(resources, project, { resumesRestore: withData })
  try {
    const unfinished = deployment.state.record.restore
    if (unfinished && unfinished.revision !== Number(wanted ?? unfinished.revision))
      throw unfinishedRestore(project, unfinished)
    await deployment.requireHostsOf(undefined, 'A rollback needs all hosts of the project.')
    deployment.requireUnambiguous(undefined)
    const list = await requireRevisions(resources, project, 'consistent')
    const latest = list.revisions.at(-1) as Revision
    const undone = withData ? (unfinished?.revision ?? revisionBeforeUpdate(deployment.state, list)) : undefined
    const target = chooseRevision(deployment.state, list, wanted ?? undone?.toString())
    const plan = await planRollback(resources, deployment, target, latest)
    const provided = await provideImages(resources, deployment, plan)
    const data = withData ? await planDataRollback(resources, deployment, plan, { list, target, at }) : undefined
    const reason =
      wanted === undefined && target === latest
        ? ['The project has changed since this revision, which is its latest.']
        : []
    const title = [`Rolling back project ${project} to ${describeRevision(target)}.`, ...reason].join('\n')
    print(
      [
        title,
        ...changeSections(plan.services),
        [...(data?.notes ?? dataNotesOf(deployment, plan)), ...mountNotesOf(deployment, plan), ...notesOf(plan)].join(
          '\n',
        ),
      ].join('\n\n'),
    )
    for (const omission of plan.omissions) cluster.log(`Warning: ${omission}`)
    await confirm('Continue?', flags.has('yes'))
    deployment.history.describe('deployment')
    if (data) removeStarts(plan)
    const replaceContainers = (): Promise<void> => applyRollback(resources, deployment, plan, provided, data?.hostnames)
    await (data
      ? applyRestore(resources, deployment, data, { rollback: { revision: target.number, replaceContainers } })
      : replaceContainers()
    ).catch((error) => {
      deployment.history.fail(messageOf(error))
      throw error
    })
    const number = await deployment.revisions.noteRollback(list, target)
    print(
      `Rolled back to revision ${target.number}${number === target.number ? '' : `, which is now revision ${number}`}.`,
    )
    if (plan.omissions.length === 0) return 0
    const lost = plan.services.filter(({ stored, containers }) => stored && containers.length === 0)
    const before = at ?? deployment.state.record.updateMarks?.find(({ revision }) => revision === target.number)?.at
    const restores = lost.map(
      ({ service }) => `"docker rollcall restore ${project} ${service} --at ${timeText(before ?? 0)}"`,
    )
    if (data && before && restores.length > 0)
      throw new Refusal(
        `some containers are still missing. To create them from their backups, run ${restores.join(', then ')}.`,
      )
    throw new Refusal(
      `some containers are still missing. To create them with new data, run "docker rollcall compose up -d" in the project's directory.`,
    )
  } finally {
    await deployment.end()
  }
}

/** The revision that the last `up` has changed, also if only a job has run. Undefined if a later deployment has left no mark. */
function revisionBeforeUpdate({ record }: ProjectState, { revisions }: RevisionList): number | undefined {
  const { revision = 0 } = record.updateMarks?.at(-1) ?? {}
  const later = revisions.filter(({ number, restores }) => number > revision && restores === undefined)
  return later.length <= 1 && revisions.some(({ number }) => number === revision) ? revision : undefined
}

/** Without a number, undoes the last change: a failed deployment, or else the latest revision. */
function chooseRevision(state: ProjectState, { revisions }: RevisionList, wanted: string | undefined): Revision {
  const [latest, previous] = revisions.toReversed() as [Revision, Revision?]
  const chosen =
    wanted !== undefined
      ? revisions.find(({ number }) => number === Number(wanted))
      : differsFrom(state, latest)
        ? latest
        : previous
  if (chosen !== undefined) return chosen
  throw new PluginError(
    404,
    `project ${state.name} has no ${wanted === undefined ? 'earlier revision' : `revision ${wanted}`}. Its revisions: ${revisions.map(({ number }) => number).join(', ')}`,
  )
}

/** Whether the project differs from the revision. Ignores jobs, because a rollback does not restore them. */
function differsFrom(state: ProjectState, { services }: Revision): boolean {
  const labels = containersOf(state).map(({ container }) => container.Labels)
  return Object.entries({ ...state.record.services }).some(([service, { hasChanged }]) => {
    const entry = services[service]
    const containers = containersOf(state, service)
    if (isDeploymentJob(service, labels) || (containers.length === 0 && !entry?.isRunning)) return false
    return hasChanged || (entry !== undefined && entry.fingerprint !== fingerprintOf(containers))
  })
}
