/** The only way in which the plugin creates a user's container: for a client's request, for a move, and from a revision. */

import { posix } from 'node:path'
import { compareApiVersions } from '../engine/engine.ts'
import type { ContainerOnHost, Host } from '../engine/hosts.ts'
import type { ContainerRequest, CreatedContainer } from '../model/docker-shapes.ts'
import { pathOnHost } from '../model/host-paths.ts'
import { serviceRecordIn } from '../model/observed-record.ts'
import { requestedMounts } from '../model/requested-project.ts'
import type { ContainerSpecification, KeptImage } from '../model/revision.ts'
import { identityOfSpecification } from '../model/revision.ts'
import type { ProvidedImage } from '../resources/images/images.ts'
import { redirectImages } from '../resources/images/requested-images.ts'
import type { Predecessor } from '../resources/networks/inheritance.ts'
import type { NewContainer } from '../resources/networks/networks.ts'
import type { Resources } from '../resources/resources.ts'
import type { Deployment } from './projects/deployment.ts'
import { injectFiles } from './relocation/injected-files.ts'

/** The first version of Docker's API that creates a container with several networks. */
const severalNetworksVersion = '1.44'

/**
 * Gives the container its networks and addresses. Creates one container at a time on each host, so that no two get the same address.
 * @param path has the name at creation, and the client's version of the API
 */
export function createOn(
  { queues, networks }: Resources,
  deployment: Deployment,
  host: Host,
  path: string,
  container: NewContainer,
): Promise<CreatedContainer> {
  const { request } = container
  const { engine } = host
  return queues.run(host, async () => {
    await networks.prepareContainer(host, container)
    const endpoints = request.NetworkingConfig?.EndpointsConfig ?? {}
    const isSplit =
      Object.keys(endpoints).length > 1 && compareApiVersions(engine.apiVersion, severalNetworksVersion) < 0
    const later = Object.entries(endpoints).filter(([network]) => isSplit && network !== request.HostConfig.NetworkMode)
    for (const [network] of later) delete endpoints[network]
    await deployment.confirmLock()
    const created = await engine.call<CreatedContainer>('POST', path, request)
    await orRemove({ host, id: created.Id }, async () => {
      for (const [network, settings] of later) await engine.containers.connect(created.Id, network, settings)
    })
    return created
  })
}

export interface CreationOptions {
  /** The name at creation, if it differs from the final name. */
  name?: string
  predecessor: Predecessor | undefined
  /** Whether the container starts while its predecessor runs. The record then keeps the predecessor's host. */
  overlapsPredecessor?: boolean
  provideImage(image: KeptImage): Promise<ProvidedImage>
  edit?(request: ContainerRequest): void
}

/** The host must have the container's volumes, data and files. Does not start the container. */
export async function createFromSpecification(
  resources: Resources,
  deployment: Deployment,
  specification: ContainerSpecification,
  host: Host,
  { name = specification.name, predecessor, overlapsPredecessor = false, provideImage, edit }: CreationOptions,
): Promise<ContainerOnHost> {
  const { request, projectMounts, images, injectedFiles } = structuredClone(specification)
  const { service, number, directory } = identityOfSpecification(specification)
  const { state } = deployment
  await redirectImages(request, async (_name, target) => {
    const image = images.find((each) => each.target === target) as KeptImage
    return [image.name, await provideImage(image)]
  })
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[host.name] }
  for (const { type, source, redirect } of requestedMounts(request)) {
    const mount = projectMounts.find(({ path }) => type === 'bind' && posix.resolve(directory, path) === source)
    if (mount !== undefined) redirect(pathOnHost(place, mount))
  }
  edit?.(request)
  if (!overlapsPredecessor) serviceRecordIn(state.record, service).replicas[number] = host.name
  await deployment.save()
  // The labels tell whether the container is a replica.
  const container = { name: specification.name, request, predecessor, hasReplicas: false, overlapsPredecessor }
  const { Id: id } = await createOn(resources, deployment, host, `/containers/create?name=${name}`, container)
  await orRemove({ host, id }, () => injectFiles({ host, id }, injectedFiles))
  return { host, id }
}

async function orRemove({ host, id }: ContainerOnHost, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    await host.engine.containers.remove(id).catch(() => {})
    throw error
  }
}
