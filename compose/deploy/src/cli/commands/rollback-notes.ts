/** What the user should know before confirming a rollback. */

import { mayHoldData } from 'rollcall-core/model/data-kinds'
import type { MountPoint } from 'rollcall-core/model/docker-shapes'
import { listOf } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { notesIn } from 'rollcall-core/model/service-notes'
import { namesIn } from '../../model/service-changes.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { mountsOn } from '../../operations/relocation/mounted-paths.ts'
import type { RollbackPlan, ServiceRollback } from '../../operations/revisions/rollback-plan.ts'

/** The named volumes and paths that the service leaves, and those that it gets instead. */
function mountChangesOf(
  deployment: LockedProject,
  { containers }: ServiceRollback,
): { left: string[]; gained: string[] } {
  const titlesOf = (Mounts: readonly MountPoint[] | null): string[] =>
    (Mounts ?? [])
      .filter(mayHoldData)
      .flatMap(({ Name, Source }) =>
        Name === undefined ? `the path ${Source}` : isAnonymousVolume(Name) ? [] : `the volume ${Name}`,
      )
  const { current, specification } = containers.find(({ action }) => action === 'recreate') ?? {}
  if (!current || !specification) return { left: [], gained: [] }
  const before = titlesOf(current.summary.Mounts)
  const after = titlesOf(mountsOn(deployment, current.host, specification, false).mounts)
  return {
    left: before.filter((each) => !after.includes(each)),
    gained: after.filter((each) => !before.includes(each)),
  }
}

export const mountNotesOf = (deployment: LockedProject, { services }: RollbackPlan): string[] =>
  services.flatMap((each) => {
    const { left, gained } = mountChangesOf(deployment, each)
    const parts = [
      ...(left.length > 0 ? [`leaves ${listOf(left)} behind`] : []),
      ...(gained.length > 0 ? [`gets ${listOf(gained)}, which may be outdated`] : []),
    ]
    return parts.length > 0 ? `${each.service} ${parts.join(', and ')}.` : []
  })

export function dataNotesOf(deployment: LockedProject, { services }: RollbackPlan): string[] {
  const names = services.flatMap((each) =>
    each.policy?.hasData &&
    each.containers.some(({ action }) => action === 'recreate') &&
    mountChangesOf(deployment, each).gained.length === 0
      ? each.service
      : [],
  )
  return [
    `A rollback does not change data, and neither repeats nor undoes a migration.${deployment.state.record.backups ? ' To return to the earlier data too, add --with-data.' : ''}`,
    ...(names.length > 0 ? [`The older version of ${listOf(names)} starts with the current data.`] : []),
  ]
}

export function notesOf({ services, jobs }: RollbackPlan): string[] {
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
