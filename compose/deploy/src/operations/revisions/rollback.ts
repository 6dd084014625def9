/** Carries out a rollback. The names of the containers record its progress as in any update, so the next command cleans up after an interruption. */

import { nameInPhase } from 'registry/replacements'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { Refusal } from 'rollcall-core/model/errors'
import { alwaysRestarts, markFinished } from 'rollcall-core/model/jobs/finished-jobs'
import { mountsLabel, sharesDataLabel } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { keepHostname } from '../../model/hostnames.ts'
import { passBackupsOn, passProtectionOn } from '../../model/protection/kept-protection.ts'
import { namesIn } from '../../model/service-changes.ts'
import type { UpdatePolicy } from '../../model/update-policy.ts'
import { mayRollBack } from '../../model/update-policy.ts'
import type { ProvidedImage } from '../../resources/images/images.ts'
import type { Resources } from '../../resources/resources.ts'
import { createFromSpecification } from '../create-container.ts'
import type { ProjectWithFailover } from '../failover/project-failover.ts'
import { untilReady } from '../updates/readiness.ts'
import type { Replacement } from '../updates/replacement.ts'
import { discard, replaceIdle, startFirst, stopFirst, withdraw } from '../updates/replacement.ts'
import { modelOfRevision, type RollbackPlan, type RollbackStep, type ServiceRollback } from './rollback-plan.ts'

type ProvidedImages = Map<RollbackStep, Map<string, ProvidedImage>>

/** Gives each host its images. Changes no container and no file. @throws Refusal if an image is gone */
export async function provideImages(
  { images }: Resources,
  deployment: ProjectWithFailover,
  plan: RollbackPlan,
): Promise<ProvidedImages> {
  const provided: ProvidedImages = new Map()
  for (const { service, containers } of plan.services)
    for (const step of containers.filter(({ action }) => action.endsWith('create'))) {
      const byTarget = new Map<string, ProvidedImage>()
      const host = deployment.reachableHost(step.host, service)
      for (const image of step.specification?.images ?? []) {
        const result = await images.provideKept(host, deployment.state.name, image).catch((error) => {
          if (!(error instanceof Refusal)) throw error
          throw new Refusal(
            `cannot roll back ${service}: ${error.message}. Nothing was changed. Choose another revision, or deploy the old version from its sources.`,
          )
        })
        byTarget.set(image.target, result)
      }
      provided.set(step, byTarget)
    }
  return provided
}

/** @param hostnames those that belong to restored data, by the name of the container */
export async function applyRollback(
  resources: Resources,
  deployment: ProjectWithFailover,
  plan: RollbackPlan,
  provided: ProvidedImages,
  hostnames: ReadonlyMap<string, string> = new Map(),
): Promise<void> {
  const { state, files } = deployment
  const returning = new Map(
    plan.services.flatMap(({ service, stored }) => (stored ? [[service, stored] as const] : [])),
  )
  const removed = plan.services.flatMap(({ service, stored }) => (stored ? [] : service))
  passProtectionOn(state.record, [...returning.keys()])
  if (removed.length > 0) passBackupsOn(state.record, removed, modelOfRevision(state.name, returning))
  const specifications = plan.services.flatMap(({ stored }) => stored?.revision.containers ?? [])
  deployment.claims.returningLabels.push(...specifications.map(({ request }) => request.Labels))
  for (const rollback of plan.services) {
    const { service, stored, containers, policy, isRolling } = rollback
    const hostOf = (name: string): Host => deployment.reachableHost(name, service)
    // A container of plain Compose mounts the user's own directory.
    const withCopies = containers.filter(
      ({ action, specification, current }) =>
        specification && (action.endsWith('create') || mountsLabel in (current?.summary.Labels ?? {})),
    )
    if (containers.some(({ action }) => action !== 'keep') || namesIn(rollback.files).length > 0) {
      await deployment.failover.suspend(service)
      serviceRecordIn(state.record, service).hasChanged = true
      await deployment.save()
    }
    for (const name of union(withCopies.map(({ host }) => host)))
      if (stored) await files.restore(hostOf(name), stored, stored.revision.mounts)
    let replacements = 0
    for (const step of containers.filter(({ action }) => action !== 'keep')) {
      const { name, action, current } = step
      const host = hostOf(step.host)
      if (action === 'recreate' && replacements++ > 0 && isRolling) await resources.clock.pause(policy?.delay ?? 0)
      resources.log(`${verbs[action]} ${name} on ${host.name}`)
      await deployment.confirmLock()
      const container = { host, id: current?.summary.Id ?? '' }
      if (action.endsWith('create'))
        await create(resources, deployment, rollback, step, provided.get(step) ?? new Map(), hostnames.get(name))
      else if (action === 'start') await startContainer(resources, container)
      else if (action === 'stop') await host.engine.containers.stop(container.id)
      else {
        if (isRolling && stored) await withdraw(resources, container)
        await discard(container)
      }
    }
    await deployment.observe()
    for (const image of stored?.revision.containers.at(-1)?.images ?? [])
      await resources.images.assignKept(state.name, image)
  }
}

const verbs = {
  create: 'Creating',
  recreate: 'Replacing',
  remove: 'Removing',
  start: 'Starting',
  stop: 'Stopping',
  keep: 'Keeping',
}

async function create(
  resources: Resources,
  deployment: ProjectWithFailover,
  { service, policy, isRolling, containers }: ServiceRollback,
  { name, current, specification, shouldRun, ...step }: RollbackStep,
  images: ReadonlyMap<string, ProvidedImage>,
  hostname: string | undefined,
): Promise<void> {
  const host = deployment.reachableHost(step.host, service)
  // A scheduled job has no policy.
  const { hasData, order, monitor = 0 } = policy ?? {}
  const overlapsPredecessor = isRolling && order === 'start-first' && current?.details.State.Status === 'running'
  const own = images.get('') as ProvidedImage
  const { isStopped, isFinished } = serviceRecordIn(deployment.state.record, service)
  deployment.revisions.noteCreation(service, undefined)
  if (isStopped && !shouldRun) serviceRecordIn(deployment.state.record, service).isStopped = true
  await deployment.history.attempt(service, specification?.images[0]?.name ?? own.name, own.id, host.name)
  const successor = await createFromSpecification(
    resources,
    deployment,
    specification as ContainerSpecification,
    host,
    {
      name: current ? nameInPhase(name, 'starting') : name,
      predecessor: current?.summary,
      overlapsPredecessor,
      provideImage: async ({ target }) => images.get(target) as ProvidedImage,
      edit(request) {
        keepHostname(request, hostname)
        if (isFinished && !shouldRun) markFinished(request)
        if (hasData && current) request.Labels[sharesDataLabel] = 'true'
        // `up --renew-anon-volumes` may have replaced the volumes of the revision.
        for (const { source, target, redirect } of requestedMounts(request)) {
          const { Name = '' } = current?.summary.Mounts?.find(({ Destination }) => Destination === target) ?? {}
          if (isAnonymousVolume(source) && isAnonymousVolume(Name)) redirect(Name)
        }
      },
    },
  )
  if (current === undefined) return shouldRun ? startContainer(resources, successor) : undefined
  const replacement: Replacement = {
    name,
    predecessor: { host, id: current.summary.Id },
    successor,
    monitor,
    ignoresPorts: !isRolling,
    beforeReinstatement: () => deployment.revisions.restoreFiles(service, host),
  }
  const hasReplicas = isRolling && containers.filter((each) => each.shouldRun).length > 1
  if (!shouldRun) await replaceIdle(replacement)
  else if (overlapsPredecessor) await startFirst(resources, replacement)
  else
    await stopFirst(resources, replacement, hasReplicas, (isRunning) => mayRollBack(policy as UpdatePolicy, isRunning))
}

export async function startContainer(resources: Resources, container: ContainerOnHost): Promise<void> {
  await resources.networks.untilRouted(container.host, await inspect(container))
  await container.host.engine.containers.start(container.id)
  await untilReady(resources, container, []).catch(async (error) => {
    const { Name, State, HostConfig } = await inspect(container)
    if (State.Status !== 'exited' || State.ExitCode !== 0 || alwaysRestarts(HostConfig)) throw error
    resources.log(`${Name.slice(1)} on ${container.host.name} has finished with status 0`)
  })
}
