/** Completes the plan of a restore: which containers it stops, creates and starts, and with which images. */

import { sourcesOf } from 'rollcall-core/model/backups/backed-up-containers'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { alwaysRestarts } from 'rollcall-core/model/jobs/finished-jobs'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { isJob, type Revision } from 'rollcall-core/model/revision'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import {
  type BuildImage,
  type MissingVolume,
  missingNetworks,
  missingVolumes,
  settleVersion,
  specificationsOf,
} from './recreation.ts'
import { requireFeasible, usersToStop } from './restore-obstacles.ts'
import type { RestorePlan } from './restore-plan.ts'
import { type TargetFacts, withDependencies } from './restore-targets.ts'
import { planHostnames } from './restored-hostnames.ts'
import { backupsOf } from './restored-items.ts'
import { holdJobs } from './restored-jobs.ts'
import { imageDifference, ownImageOf, type ServiceVersions } from './service-versions.ts'

/**
 * @param plan the result of `planData`
 * @param createdLater the services that the caller creates after the restore
 * @throws Refusal
 */
export async function planContainers(
  resources: Resources,
  facts: TargetFacts,
  plan: RestorePlan,
  reader: ServiceVersions,
  revisions: readonly Revision[],
  createdLater: readonly string[],
  build: BuildImage,
): Promise<void> {
  const { deployment } = facts
  const { state } = deployment
  const { record } = state
  const current = [...facts.versions.keys(), ...record.containers.map(serviceOf)]
  const withData = [...plan.recreations]
  plan.recreations = await withDependencies(facts, withData)
  for (const recreation of plan.recreations)
    for (const [service, { revision }] of [...recreation.services])
      await settleVersion(
        resources,
        recreation,
        service,
        await reader.thatRan(revision, backupsOf(plan, service), current),
        build,
      )
  const dependencies = plan.recreations.filter((each) => !withData.includes(each))
  const isMounted = ({ request }: MissingVolume): boolean =>
    withData
      .flatMap(specificationsOf)
      .some((each) => requestedMounts(each.request).some(({ source }) => source === request.Name))
  plan.volumes = [...plan.volumes.filter(isMounted), ...(await missingVolumes(resources, dependencies))]
  plan.networks = await missingNetworks(resources, deployment, plan.recreations)
  plan.replaced = record.containers.filter((each) =>
    plan.recreations.some(({ host, services }) => each.host !== host.name && services.has(serviceOf(each))),
  )
  await requireFeasible(resources, deployment, plan)
  const originals = await inspectProject(resources, state)
  plan.stopped = await usersToStop(deployment, originals, plan)
  plan.started = planStarts(facts, plan, originals)
  await holdJobs(state, reader, plan, originals, [
    ...plan.stopped,
    ...plan.recreations.flatMap(specificationsOf),
    ...createdLater.flatMap((service) => facts.versions.get(service)?.revision.containers ?? []),
  ])
  plan.notes.push(...(await imageNotes(reader, plan, current)), ...revisionNotes(record, plan, revisions))
  await planHostnames(state, reader, plan, withData.flatMap(specificationsOf), current)
}

/** @returns the names of the containers that run afterwards */
export function planStarts(
  { deployment, versions }: Pick<TargetFacts, 'deployment' | 'versions'>,
  plan: RestorePlan,
  originals: readonly Original[],
): string[] {
  const { services, restore } = deployment.state.record
  const labels = [
    ...originals.map(({ summary }) => summary.Labels),
    ...[...versions.values()].flatMap(({ revision }) => revision.containers.map(({ request }) => request.Labels)),
  ]
  const mayStart = (service: string): boolean => !services[service]?.isStopped && !isJob(service, labels)
  // Damaged data is a common reason why a service has exited. A container that has done its work must not run again unless it is named.
  const isRevived = (service: string, isMeantToRun: boolean): boolean =>
    plan.service === undefined ? isMeantToRun && backupsOf(plan, service).length > 0 : service === plan.service
  const existing = plan.stopped.filter(({ name, summary, details, identity: { service } }) => {
    const wasRunning = restore?.stopped[summary.Id]?.wasRunning ?? /^(running|restarting|paused)$/.test(summary.State)
    // A failed `up` leaves the containers that wait for its migration.
    const isMeantToRun =
      summary.State === 'created'
        ? !services[service]?.hasChanged
        : alwaysRestarts(details.HostConfig) || details.State.ExitCode !== 0
    return wasRunning || restore?.started?.includes(name) || (mayStart(service) && isRevived(service, isMeantToRun))
  })
  const created = plan.recreations
    .flatMap((each) => [...each.services.values()])
    .flatMap(({ revision: { service, containers }, isRunning }) =>
      containers.filter(
        ({ request }) => mayStart(service) && (isRunning || isRevived(service, alwaysRestarts(request.HostConfig))),
      ),
    )
  return [...existing, ...created].map(({ name }) => name)
}

/** Names each container that keeps another image than that of its backup. */
async function imageNotes(reader: ServiceVersions, plan: RestorePlan, current: readonly string[]): Promise<string[]> {
  const notes: string[] = []
  for (const [service, own] of Map.groupBy(plan.stopped, ({ identity }) => identity.service)) {
    const present = { service, containers: [await specificationOf(own.at(-1) as Original)] }
    for (const backup of backupsOf(
      plan,
      service,
      own.flatMap(({ summary }) => sourcesOf(summary)),
    )) {
      const former = await reader.thatRan(present, [backup], current)
      const difference = former && imageDifference(ownImageOf(present), ownImageOf(former.revision))
      if (difference)
        notes.push(
          `${service} keeps the image ${difference[0]}, but the backup was made with ${difference[1]}. To undo an update together with its data, use "rollback --with-data" instead.`,
        )
    }
  }
  return notes
}

/** A backup without a counter knows only the number of its revision. */
function revisionNotes(
  { backups = {} }: ProjectRecord,
  { restored }: RestorePlan,
  revisions: readonly Revision[],
): string[] {
  const isOlder = ({ service, revision, counter }: Backup): boolean =>
    counter === undefined &&
    revision > 0 &&
    revisions.find(({ number }) => number === revision)?.services[service]?.hash !==
      revisions.at(-1)?.services[service]?.hash &&
    !Object.values(backups).some((each) => each.service === service && each.revision === revision)
  return restored
    .map(({ choice }) => choice.backup)
    .filter(isOlder)
    .map(
      ({ service, revision }) =>
        `The backup of ${service} was made with revision ${revision}, but the service starts in its current version.`,
    )
}
