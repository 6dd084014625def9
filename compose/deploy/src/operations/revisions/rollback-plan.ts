/** Decides what a rollback does with each container, and finds its obstacles. Changes no container and no mounted file. */

import { posix } from 'node:path'
import { haveSameContents } from 'rollcall-core/engine/injected-files'
import { Refusal } from 'rollcall-core/model/errors'
import { isInUnit } from 'rollcall-core/model/failover/failover-policy'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { alwaysRestarts, runStateOf } from 'rollcall-core/model/jobs/finished-jobs'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { mountsLabel } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { dataOf, noDirectory } from 'rollcall-core/model/placement/project-data'
import { describeData } from 'rollcall-core/model/placement/wording'
import { requestedMounts, setReplicaCount, sharedContainers } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptMount, Revision } from 'rollcall-core/model/revision'
import { configHashOf, identityOfSpecification, isDeploymentJob } from 'rollcall-core/model/revision'
import { notesIn } from 'rollcall-core/model/service-notes'
import { inStartOrder } from 'rollcall-core/model/start-order'
import { placeProject } from '../../model/placement/placement.ts'
import type { ContainerChange, ServicePreview } from '../../model/service-changes.ts'
import { containerChanges, fileChanges, noChanges, revisionChanges } from '../../model/service-changes.ts'
import type { UpdatePolicy } from '../../model/update-policy.ts'
import { updatePolicies } from '../../model/update-policy.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { modelOfRequests } from '../relocation/container-model.ts'
import { lackedPaths } from '../relocation/mounted-paths.ts'
import type { Original } from '../relocation/original.ts'
import { inspectProject } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import { currentInput } from '../relocation/suitability.ts'
import { namesById } from './capture.ts'

export interface RollbackStep extends ContainerChange {
  current: Original | undefined
  /** Undefined for a container that the revision lacks. */
  specification: ContainerSpecification | undefined
  shouldRun: boolean
}

export interface ServiceRollback extends ServicePreview {
  containers: RollbackStep[]
  /** Undefined for a service that the revision lacks. */
  stored: StoredRevision | undefined
  policy: UpdatePolicy | undefined
  /** Whether `up` would update the service without downtime. */
  isRolling: boolean
}

export interface RollbackPlan {
  /** Services that the revision lacks come first, and each other service follows its dependencies. */
  services: ServiceRollback[]
  jobs: string[]
  /** Why containers that no longer exist cannot be created. The rest of the rollback can proceed. */
  omissions: string[]
}

/** @throws Refusal if the revision is unusable, or if an existing container cannot be replaced */
export async function planRollback(
  resources: Resources,
  deployment: ProjectWithFiles,
  target: Revision,
  latest: Revision,
): Promise<RollbackPlan> {
  const { state, revisionFiles } = deployment
  const originals = await inspectProject(resources, state)
  const stored = new Map<string, StoredRevision>()
  for (const [service, entry] of Object.entries(target.services))
    stored.set(service, await revisionFiles.read(target.number, service, entry, true))
  const specifications = [...stored.values()].flatMap(({ revision }) => revision.containers)
  const labels = [
    ...specifications.map(({ request }) => request.Labels),
    ...originals.map(({ summary }) => summary.Labels),
  ]
  const names = union(
    originals.map(({ identity }) => identity.service),
    [...stored.keys()],
  )
  const jobs = names.filter((service) => isDeploymentJob(service, labels))
  const model = modelOfRevision(state.name, stored)
  const anonymousVolumes = deployment.planner.servicesWithAnonymousVolumes()
  const hasUnits = originals.some(({ summary }) => isInUnit(summary.Labels))
  const project = { ...model.project, ...(hasUnits && { [settingsKey]: {} }) }
  const policies = updatePolicies({ ...model, project, isRolling: true, anonymousVolumes })
  const plan: RollbackPlan = { services: [], jobs, omissions: [] }
  for (const service of union(
    names.filter((name) => !stored.has(name)),
    servicesInStartOrder(model.project),
  )) {
    if (jobs.includes(service)) continue
    const entry = latest.services[service]
    const running = entry && (await revisionFiles.read(latest.number, service, entry, false).catch(() => undefined))
    const wanted = stored.get(service)
    const rollback: ServiceRollback = {
      ...(running && wanted ? revisionChanges(running.revision, wanted.revision) : noChanges()),
      service,
      containers: [],
      stored: wanted,
      policy: policies[service],
      isRolling: [wanted, running].some(
        (each) => each?.revision.isRolling || each?.revision.definition?.deploy?.update_config?.order === 'start-first',
      ),
    }
    const present = originals.findLast(({ identity }) => identity.service === service)
    if (wanted && present && state.record.services[service]?.hasChanged) {
      const mounts: KeptMount[] = []
      for (const mount of present.projectMounts.filter(({ isData }) => !isData))
        mounts.push(await revisionFiles.keepMount(present.host, mount))
      rollback.files = fileChanges(mounts, wanted.revision.mounts)
    }
    await planContainers(deployment, plan, rollback, originals, target.services[service]?.isRunning === true)
    plan.services.push(rollback)
  }
  await placeMissing(deployment, plan, model)
  await checkMounts(resources, deployment, plan, model)
  return plan
}

export function modelOfRevision(name: string, stored: ReadonlyMap<string, StoredRevision>): ProjectModel {
  const containers = [...stored.values()].flatMap(({ revision }) => revision.containers)
  const directory = (containers[0] && identityOfSpecification(containers[0]).directory) || noDirectory
  // Services may come from different checkouts.
  const rebased = structuredClone(containers).map((container) => {
    const own = identityOfSpecification(container).directory
    for (const { source, redirect } of requestedMounts(container.request))
      for (const { path } of container.projectMounts)
        if (posix.resolve(own, path) === source) redirect(posix.resolve(directory, path))
    return container
  })
  const model = modelOfRequests(name, directory, rebased)
  for (const [service, { revision }] of stored) {
    const definition = model.project.services[service] as ComposeService
    const labels = definition.labels ?? {}
    const dependencies =
      labels['com.docker.compose.depends_on']?.split(',').map((each) => each.split(':')[0] as string) ?? []
    const [address] = notesIn(labels)?.addresses ?? []
    Object.assign(definition, {
      deploy: { ...definition.deploy, update_config: revision.definition?.deploy?.update_config },
      depends_on: Object.fromEntries(dependencies.filter((each) => stored.has(each)).map((each) => [each, {}])),
      // Any fixed address keeps two containers from running together.
      mac_address: address,
    })
  }
  return model
}

export function servicesInStartOrder({ services }: ComposeProject): string[] {
  return inStartOrder(Object.keys(services).sort(), (name) => {
    const { depends_on = {}, volumes_from = [] } = services[name] ?? {}
    const needed = [...Object.keys(depends_on), ...volumes_from].map((other) => other.replace(/^service:/, ''))
    return needed.filter((other) => other in services)
  })
}

async function planContainers(
  { state }: ProjectWithFiles,
  plan: RollbackPlan,
  rollback: ServiceRollback,
  all: readonly Original[],
  wasRunning: boolean,
): Promise<void> {
  const { service, stored, containers } = rollback
  const originals = all.filter(({ identity }) => identity.service === service)
  const mayStart = wasRunning && !state.record.services[service]?.isStopped
  const unmatched = [...originals]
  const specifications = stored?.revision.containers ?? []
  const take = (isMatch: (original: Original) => boolean): Original | undefined =>
    unmatched.some(isMatch) ? unmatched.splice(unmatched.findIndex(isMatch), 1)[0] : undefined
  const matches = specifications.map((each) =>
    take(({ identity }) => identity.number === identityOfSpecification(each).number),
  )
  for (const [at, specification] of specifications.entries()) {
    const current = matches[at]
    const { name } = specification
    if (current === undefined) {
      const hasFinished =
        state.record.services[service]?.isFinished && !alwaysRestarts(specification.request.HostConfig)
      containers.push({ name, host: '', action: 'create', current, specification, shouldRun: mayStart && !hasFinished })
      continue
    }
    const { State, HostConfig } = current.details
    const isActive = /^(running|restarting|paused)$/.test(State.Status)
    // Without a restart policy, a container that has exited with status 0 has done its work.
    const isFinished = runStateOf([current.summary]) === 'finished' && !alwaysRestarts(HostConfig)
    const shouldRun = !hasSchedule(specification.request.Labels) && (isActive || (mayStart && !isFinished))
    const present = await specificationOf(current, namesById(all))
    const changes = containerChanges(present, specification)
    const replaced = plan.services.flatMap((each) => each.containers).filter(({ action }) => action.endsWith('create'))
    const isOutdated =
      changes.images.length > 0 ||
      signatureOf(present) !== signatureOf(specification) ||
      // Compose's hash does not cover the secrets that come from variables.
      !(await haveSameContents(present.injectedFiles, specification.injectedFiles)) ||
      sharedContainers(specification.request).some((other) => replaced.some((each) => each.name === other))
    if (isOutdated) Object.assign(rollback, changes)
    const action = isOutdated ? 'recreate' : shouldRun && !isActive ? 'start' : 'keep'
    containers.push({ name, host: current.host.name, action, current, specification, shouldRun })
  }
  for (const current of unmatched) {
    // Without its container, nothing would lead to an anonymous volume.
    const hasVolume = current.summary.Mounts?.some(({ Name = '' }) => isAnonymousVolume(Name))
    const action =
      !hasVolume || hasSchedule(current.summary.Labels) ? 'remove' : current.details.State.Running ? 'stop' : 'keep'
    containers.unshift({
      name: current.name,
      host: current.host.name,
      action,
      current,
      specification: undefined,
      shouldRun: false,
    })
  }
}

/** Compose's hash does not cover the names of volumes and networks. */
function signatureOf({ name, request }: ContainerSpecification): string {
  const volumes = requestedMounts(request).flatMap(({ type, source }) =>
    type === 'volume' && !isAnonymousVolume(source) ? source : [],
  )
  const networks = Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {})
  return JSON.stringify([name, configHashOf(request.Labels), volumes.sort(), networks.sort()])
}

/** Existing containers keep their hosts. */
async function placeMissing(
  deployment: ProjectWithFiles,
  plan: RollbackPlan,
  { project, directory }: ProjectModel,
): Promise<void> {
  const incomplete = plan.services.filter(({ containers }) => containers.some(({ host }) => host === ''))
  if (incomplete.length === 0) return
  const model = { project: structuredClone(project), directory }
  for (const { service, containers } of incomplete)
    setReplicaCount(model.project.services[service] as ComposeService, containers.length)
  const { services, conflicts } = placeProject(await currentInput(deployment, model))
  for (const rollback of incomplete) {
    const { service, containers } = rollback
    const missing = containers.filter(({ host }) => host === '')
    for (const [at, step] of missing.entries()) {
      step.host = services[service]?.replicas[containers.length - missing.length + at + 1] ?? ''
      const conflict = conflicts.find((each) => each.services.includes(service))?.message
      if (step.host === '') omit(plan, rollback, step, conflict ?? 'no host suits the service.')
    }
  }
}

/** Docker would replace a missing volume or path with an empty one. */
async function checkMounts(
  resources: Resources,
  deployment: ProjectWithFiles,
  plan: RollbackPlan,
  { project, directory }: ProjectModel,
): Promise<void> {
  const located = await deployment.planner.locate(dataOf(project, directory), directory)
  for (const { stored, containers } of plan.services)
    for (const { action, specification, current } of containers)
      if (stored && specification && action !== 'recreate' && current?.summary.Labels[mountsLabel])
        await deployment.files.requireRestorable(current.host, stored)
  for (const rollback of plan.services)
    for (const step of rollback.containers.filter(({ action }) => action.endsWith('create'))) {
      const { request, projectMounts } = step.specification as ContainerSpecification
      const host = deployment.reachableHost(step.host, rollback.service)
      const lacks = located
        .filter(
          ({ services, hosts, fault }) => services.includes(rollback.service) && (fault || !hosts.includes(host.name)),
        )
        .map((item) => `its data in ${describeData(item)}`)
      const [dataHost] = located.flatMap(({ services, hosts, fault }) =>
        services.includes(rollback.service) && !fault && !hosts.includes(host.name) ? hosts : [],
      )
      const { name, record } = deployment.state
      const fromBackup = ' To get that data from a backup, deploy the older Compose file, and then restore with --at.'
      const remedy = dataHost
        ? ` First run "docker rollcall move ${name} ${rollback.service} ${dataHost}".`
        : record.backups && fromBackup
      const advice = (step.current && lacks.length > 0 && remedy) || ''
      const paths: string[] = []
      const own = identityOfSpecification(step.specification as ContainerSpecification).directory
      for (const { type, source, target } of requestedMounts(request)) {
        const present = step.current?.summary.Mounts?.find(({ Destination }) => Destination === target)
        const isOfProject = projectMounts.some(({ path }) => posix.resolve(own, path) === source)
        if (type === 'bind' && !isOfProject && present?.Source !== source) paths.push(source)
        if (
          type === 'volume' &&
          !isAnonymousVolume(present?.Name ?? '') &&
          isAnonymousVolume(source) &&
          !(await host.engine.volumes.find(source))
        )
          lacks.push(`its anonymous volume at ${target}`)
      }
      lacks.push(...(await lackedPaths(resources, deployment, host, paths)))
      for (const network of Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}))
        await resources.networks
          .inspect(network)
          .catch((error) => (error.status === 404 ? lacks.push(`the network ${network}`) : Promise.reject(error)))
      const refusal = await deployment.files
        .requireRestorable(host, rollback.stored as StoredRevision)
        .catch((error) => (error instanceof Refusal ? error : Promise.reject(error)))
      if (refusal) omit(plan, rollback, step, refusal.message)
      else if (lacks.length > 0)
        omit(
          plan,
          rollback,
          step,
          `${host.name} lacks ${listOf(lacks)}. Only "up" starts a container without its data.${advice}`,
        )
      else if (projectMounts.some(({ isData }) => isData))
        await deployment.adoptions.verify(host, undefined, projectMounts)
    }
}

function omit(plan: RollbackPlan, rollback: ServiceRollback, step: RollbackStep, reason: string): void {
  const message = `cannot ${step.action} ${step.name}: ${reason}`
  if (step.current !== undefined) throw new Refusal(`${message} Nothing was changed.`)
  plan.omissions.push(message)
  rollback.containers = rollback.containers.filter((each) => each !== step)
}
