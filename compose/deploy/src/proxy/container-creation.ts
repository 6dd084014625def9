import { type ContainerOnHost, type Host, inspect } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, ContainerSummary, CreatedContainer } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { type ComposeIdentity, composeIdentity, projectLabel } from 'rollcall-core/model/labels'
import { isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { noDirectory } from 'rollcall-core/model/placement/project-data'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { requestedMounts, requestedProject, sharedContainers } from 'rollcall-core/model/requested-project'
import { generatedHostnameOf, hostnameToKeep, keepHostname } from '../model/hostnames.ts'
import { createOn } from '../operations/create-container.ts'
import { safetyObstacles } from '../operations/guards/obstacles.ts'
import { siteConflictObstacles } from '../operations/guards/site-conflicts.ts'
import { addLogRotation } from '../operations/log-rotation.ts'
import type { Deployment } from '../operations/projects/deployment.ts'
import { sharedDataWarnings } from '../operations/projects/mode-warnings.ts'
import type { ProjectModel } from '../operations/projects/project-planner.ts'
import { noSuchImage, type ProvidedImage } from '../resources/images/images.ts'
import { plannedHosts } from '../resources/images/project-images.ts'
import { redirectImages } from '../resources/images/requested-images.ts'
import type { NewContainer } from '../resources/networks/networks.ts'
import { type ProxyContext, splitPath } from './call.ts'
import { provideMounts, warnOfChangedPaths } from './container-mounts.ts'

interface Creation {
  /** The client's path and query. */
  path: string
  name: string
  request: ContainerRequest
}

export async function createContainer(context: ProxyContext, creation: Creation): Promise<CreatedContainer> {
  const { deployments, containers, images } = context
  const { name, request } = creation
  request.Labels ??= {}
  request.HostConfig ??= {}
  const owner = await adoptHook(context, request)
  const identity = composeIdentity(request.Labels)
  // Docker's command line pulls the image when it gets this error.
  if (identity === undefined && !(await images.inspect(request.Image))) throw noSuchImage(request.Image)
  await containers.requireFreeName(name)
  if (identity !== undefined) {
    return deployments.changeByCompose(identity.project, async (deployment) =>
      create(context, deployment, { ...creation, requiredHost: owner }, identity, await deployments.modelOf(identity)),
    )
  }
  const single = {
    project: '',
    service: name || 'container',
    number: 1,
    isOneOff: false,
    directory: noDirectory,
    files: [],
    environmentFiles: [],
  }
  return deployments.change('', (deployment) => create(context, deployment, creation, single, undefined))
}

async function create(
  context: ProxyContext,
  deployment: Deployment,
  { path, name, request, requiredHost }: Creation & { requiredHost?: Host | undefined },
  identity: ComposeIdentity,
  read: ProjectModel | undefined,
): Promise<CreatedContainer> {
  const { service, number, isOneOff, directory } = identity
  const declared = read?.project ?? { name: identity.project, services: {}, isFromContainers: true }
  const project = requestedProject(declared, identity, request)
  const model = { project, directory, isOneOff }
  const placement = (await deployment.place(model, [service], read))[service]
  const plannedHost = (!isOneOff && placement?.replicas[number]) || placement?.host || ''
  const host = deployment.reachableHost(requiredHost?.name ?? plannedHost, service)
  const predecessor = isOneOff ? undefined : predecessorOf(deployment, identity)
  const previous = predecessor && { host: (await context.containers.find(predecessor.Id)).host, id: predecessor.Id }
  if (predecessor !== undefined) {
    const shown = { ...predecessor, Labels: context.images.composeLabels.labelsOf(predecessor) }
    const isKept = previous?.host === host && context.rollout?.view?.keeps(service, shown, request)
    context.rollout?.view?.noteRecreation(service)
    if (isKept) return { Id: predecessor.Id, Warnings: ['is unchanged, and keeps running'] }
  }
  await requireCompanions(context, host, service, request)
  const plan = { model: { ...read, ...model }, hosts: { [service]: [host.name] }, request }
  refuseAny(await safetyObstacles(context, deployment, plan))
  await deployment.revisions.storeFirst()
  if (!isOneOff) await deployment.backups.updates.beforeChange(read)
  const { Image: imageName } = request
  const image = await provideImages(context, deployment, host, path, request)
  if (image.labels) refuseAny(await siteConflictObstacles(context, deployment, plan, image.labels))
  if (!isOneOff) serviceRecordIn(deployment.state.record, service).replicas[number] = host.name
  if (!isOneOff) await deployment.history.attempt(service, imageName, image.id, host.name)
  if (!isOneOff) deployment.revisions.noteCreation(service, read)
  if (isJobTemplate(request.Labels)) deployment.jobContainers.noteCreation(service)
  if (!isOneOff && read) await deployment.backups.noteModel(service, read)
  if (!isOneOff && read) noteDataSettings(context, deployment, read, service)
  await provideMounts(context, deployment, host, model, service, request)
  if (!isOneOff && identity.project !== '') await addLogRotation(deployment, host, request)
  if (predecessor !== undefined) warnOfChangedPaths(deployment, service, predecessor, request)
  if (previous && context.images.composeLabels.outdatedIds.includes(previous.id))
    await inheritHostname(deployment, previous, request)
  const hasReplicas = !isOneOff && replicaCountOf(project.services[service]) > 1
  const finalName = predecessor === undefined ? name : name.replace(/^[0-9a-f]{12}_/, '')
  const declaredNetworks = networksOf({ project, networks: {} })
    .filter(({ services }) => services.includes(service))
    .map(({ name }) => name)
  const container = { name: finalName, request, predecessor, hasReplicas, declaredNetworks }
  const { rollout } = context
  const createAt = async (path: string, container: NewContainer): Promise<CreatedContainer> => {
    const created = await createOn(context, deployment, host, path, container)
    context.containers.remember(created.Id, host, request.Labels)
    return created
  }
  const policy = rollout?.policyFor(service, predecessor)
  if (rollout && policy && previous) {
    const update = { service, name: finalName, predecessor: previous }
    return rollout.createSuccessor(update, host, request, (startingName, overlapsPredecessor) =>
      createAt(path.replace(/(?<=[?&]name=)[^&]*/, startingName), {
        ...container,
        overlapsPredecessor,
      }),
    )
  }
  const created = await createAt(path, container)
  const wantsRolling = async (): Promise<boolean> =>
    project.services[service]?.deploy?.update_config?.order === 'start-first' ||
    context.deployments.asksForRolling(identity)
  if (rollout === undefined && predecessor?.State === 'running' && (await wantsRolling()))
    created.Warnings = [...(created.Warnings ?? []), 'Only "docker rollcall compose up -d" updates without downtime']
  return created
}

function refuseAny(obstacles: readonly string[]): void {
  if (obstacles.length > 0) throw new Refusal(obstacles.join('\n'))
}

/** Without an announced command, nothing tells that Compose has succeeded, so a new container counts as deployed. */
function noteDataSettings(
  { deployments }: ProxyContext,
  deployment: Deployment,
  model: ProjectModel,
  service: string,
): void {
  const isAnnounced = deployments.announcement?.project.name === model.project.name
  const phase = isAnnounced ? 'creating' : 'deployed'
  deployment.modes.note(model, { services: [service], phase })
  deployment.retention.note(model, phase)
  if (!isAnnounced) for (const warning of sharedDataWarnings(model, [service])) deployment.warn(warning)
}

/** Plain Compose would keep a container that is recreated only because failover begins or ends, so its data keeps its host name. */
async function inheritHostname(
  { state }: Deployment,
  predecessor: ContainerOnHost,
  request: ContainerRequest,
): Promise<void> {
  const details = await inspect(predecessor)
  const hasData = details.Mounts?.some(({ RW }) => RW)
  if (!hasData || generatedHostnameOf(details) === undefined) return
  const labels = state.record.containers.map(({ Labels }) => Labels)
  keepHostname(request, hostnameToKeep(details, labels))
}

/**
 * The container of a `pre_start` hook has the volumes of a container of its service. With that container's project labels, the hook counts
 * as a one-off container. Returns that container's host, or undefined for other requests.
 */
async function adoptHook(
  { containers }: ProxyContext,
  { Labels, HostConfig }: ContainerRequest,
): Promise<Host | undefined> {
  const reference = HostConfig.VolumesFrom?.at(-1)
  if (!Labels['com.docker.compose.hook'] || reference === undefined) return undefined
  const { host, labels } = await containers.find(reference)
  for (const [name, value] of Object.entries(labels)) if (name.startsWith(`${projectLabel}.`)) Labels[name] ??= value
  return host
}

/** A provision lists the containers of all hosts, so replicas share the result. */
const imageProvisions = new WeakMap<Deployment, Map<string, Promise<ProvidedImage>>>()

/** Returns the container's own image. */
function provideImages(
  { images, deployments: { announcement } }: ProxyContext,
  deployment: Deployment,
  host: Host,
  path: string,
  request: ContainerRequest,
): Promise<ProvidedImage> {
  const platform = new URLSearchParams(splitPath(path).query).get('platform') ?? ''
  const project = deployment.state.name
  const provisions = imageProvisions.getOrInsert(deployment, new Map())
  return redirectImages(request, async (name, target) => {
    const hosts = project === '' ? [] : [host.name, ...(announcement ? plannedHosts(announcement, name) : [])]
    const ownPlatform = target === '' ? platform : ''
    const key = [host.name, name, ownPlatform, images.versions.assignmentCount].join(' ')
    const provision = provisions.getOrInsertComputed(key, () =>
      images.provide(host, name, { project, hosts }, ownPlatform),
    )
    provision.catch(() => provisions.delete(key))
    return [name, await provision]
  })
}

/** The label `com.docker.compose.replace` holds an ID in some releases of Compose and a name in others. */
function predecessorOf(deployment: Deployment, { service, number }: ComposeIdentity): ContainerSummary | undefined {
  return deployment.state.containers
    .map(({ container }) => container)
    .find(({ Labels }) => {
      const other = composeIdentity(Labels)
      return other?.service === service && other.number === number && !other.isOneOff
    })
}

/** Placement has planned for these. A mistake here would replace an anonymous volume with an empty volume, so check the facts. */
async function requireCompanions(
  { hosts, containers }: ProxyContext,
  host: Host,
  service: string,
  request: ContainerRequest,
): Promise<void> {
  const refuse = (subject: string, other: Host): never => {
    throw new Refusal(
      `${service} belongs on ${host.name}, but needs ${subject}, which is on ${other.name}. Place ${service} on ${other.name}.`,
    )
  }
  for (const reference of sharedContainers(request)) {
    const owner = await containers.find(reference)
    if (owner.host !== host) refuse(`container ${reference.slice(0, 12)}`, owner.host)
  }
  for (const { type, source, target } of requestedMounts(request)) {
    const copies = type === 'volume' && isAnonymousVolume(source) ? await hosts.collect(`/volumes/${source}`) : []
    if (copies[0] && !copies.some((copy) => copy.host === host))
      refuse(`its anonymous volume at ${target}`, copies[0].host)
  }
}
