/** `docker rollcall rollback PROJECT [REVISION]`: restores the containers and read-only files of a revision, without the project's directory. */

import { print } from 'registrator/print'
import type { Cluster } from '../../engine/cluster.ts'
import { messageOf, PluginError, Refusal } from '../../model/errors.ts'
import { listOf } from '../../model/placement/wording.ts'
import type { Revision, RevisionList } from '../../model/revision.ts'
import { describeRevision, isJob } from '../../model/revision.ts'
import { namesIn } from '../../model/service-changes.ts'
import { notesIn } from '../../model/service-notes.ts'
import { Deployment } from '../../operations/projects/deployment.ts'
import type { ProjectState } from '../../operations/projects/project-state.ts'
import { containersOf } from '../../operations/projects/project-state.ts'
import { fingerprintOf } from '../../operations/revisions/capture.ts'
import { applyRollback, provideImages } from '../../operations/revisions/rollback.ts'
import type { RollbackPlan, ServiceRollback } from '../../operations/revisions/rollback-plan.ts'
import { planRollback } from '../../operations/revisions/rollback-plan.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { requireRevisions } from './history.ts'
import { changeSections } from './tables.ts'

/** Exits with status 1 if a container of the revision is still missing. */
export async function rollback(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('rollback', args)
  const [project = '', wanted] = operands
  if (operands.length < 1 || operands.length > 2)
    throw new UsageError('rollback requires a project, and accepts a revision')
  if (wanted !== undefined && !/^\d+$/.test(wanted))
    throw new UsageError(
      `the revision ${JSON.stringify(wanted)} is not a number of "docker rollcall history ${project}"`,
    )
  await requireRevisions(resources, project, 'consistent')
  const deployment = await Deployment.begin(resources, project)
  try {
    await deployment.requireHostsOf(undefined, 'A rollback needs all hosts of the project.')
    deployment.requireUnambiguous(undefined)
    const list = await requireRevisions(resources, project, 'consistent')
    const latest = list.revisions.at(-1) as Revision
    const target = chooseRevision(deployment.state, list, wanted)
    const plan = await planRollback(resources, deployment, target, latest)
    const provided = await provideImages(resources, deployment, plan)
    const reason =
      wanted === undefined && target === latest
        ? ['The project has changed since this revision, which is its latest.']
        : []
    const title = [`Rolling back project ${project} to ${describeRevision(target)}.`, ...reason].join('\n')
    print([title, ...changeSections(plan.services), notesOf(plan).join('\n')].join('\n\n'))
    for (const omission of plan.omissions) cluster.log(`Warning: ${omission}`)
    await confirm('Continue?', flags.has('yes'))
    deployment.history.describe('deployment')
    await applyRollback(resources, deployment, plan, provided).catch((error) => {
      deployment.history.fail(messageOf(error))
      throw error
    })
    const number = await deployment.revisions.noteRollback(list, target)
    print(
      `Rolled back to revision ${target.number}${number === target.number ? '' : `, which is now revision ${number}`}.`,
    )
    if (plan.omissions.length === 0) return 0
    throw new Refusal(
      `some containers are still missing. To create them with new data, run "docker rollcall compose up -d" in the project's directory.`,
    )
  } finally {
    await deployment.end()
  }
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
    const [entry, containers] = [services[service], containersOf(state, service)]
    if (isJob(service, labels) || (containers.length === 0 && !entry?.isRunning)) return false
    return hasChanged || (entry !== undefined && entry.fingerprint !== fingerprintOf(containers))
  })
}

function notesOf({ services, jobs }: RollbackPlan): string[] {
  const replaced = services.filter(({ containers }) => containers.some(({ action }) => action === 'recreate'))
  const named = (all: ServiceRollback[], sentence: (names: string) => string): string[] =>
    all.length > 0 ? [sentence(listOf(all.map(({ service }) => service)))] : []
  const withHooks = services.filter(({ containers }) =>
    containers.some(
      ({ action, specification }) =>
        action.endsWith('create') && notesIn(specification?.request.Labels ?? {})?.hasHooks,
    ),
  )
  const running = services.flatMap(({ containers, files }) =>
    namesIn(files).length > 0 ? containers.filter(({ action, shouldRun }) => action === 'keep' && shouldRun) : [],
  )
  const stopped = services.flatMap(({ containers }) =>
    containers.filter((each) => each.specification && !each.shouldRun),
  )
  const mayBeJobs = services.filter(({ containers }) =>
    containers.some(
      ({ shouldRun, current, specification }) =>
        shouldRun &&
        !current?.details.State.Running &&
        !/always|unless/.test(`${specification?.request.HostConfig.RestartPolicy?.Name}`),
    ),
  )
  return [
    'A rollback does not change data, and neither repeats nor undoes a migration.',
    ...named(
      replaced.filter(({ policy }) => policy?.hasData),
      (names) => `The older version of ${names} starts with the current data.`,
    ),
    ...named(
      replaced.filter(({ isRolling, policy }) => !isRolling || policy?.order !== 'start-first'),
      (names) => `Each container of ${names} stops before its replacement starts.`,
    ),
    ...(jobs.length > 0 ? [`These jobs do not run: ${jobs.join(', ')}`] : []),
    ...named(
      mayBeJobs,
      (names) =>
        `The rollback starts ${names}. Do not continue if that is a migration without the label rollcall.job=true.`,
    ),
    ...(stopped.length > 0
      ? [
          `Stopped containers stay stopped. To start them, run afterwards: docker --context rollcall start ${stopped.map(({ name }) => name).join(' ')}`,
        ]
      : []),
    ...named(withHooks, (names) => `The hooks of ${names} do not run.`),
    ...(running.length > 0
      ? [
          `If a program reads its files only when it starts, run afterwards: docker --context rollcall restart ${running.map(({ name }) => name).join(' ')}`,
        ]
      : []),
  ]
}
