/** The only way in which the plugin creates a user's container: for a client's request, for a move, and from a revision. */

import { createWithNetworks, injectFiles } from 'rollcall-core/engine/container-creation'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, CreatedContainer } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import { bindFollowingPorts } from 'rollcall-core/model/placement/following-ports'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import { isolationObstacle } from '../model/clones/clone-refusals.ts'
import { isIsolated } from '../model/clones/isolation.ts'
import { keepProtection } from '../model/protection/kept-protection.ts'
import type { Predecessor } from '../resources/networks/inheritance.ts'
import { type NewContainer, replicaLabel } from '../resources/networks/networks.ts'
import type { Resources } from '../resources/resources.ts'
import { type ProvideImage, requestOn } from './container-request.ts'
import type { ProjectWithFailover } from './failover/project-failover.ts'
import { withholdExposure } from './guards/withholding.ts'
import { provideShares } from './relocation/shares.ts'

/**
 * Gives the container its networks and addresses. Creates one container at a time on each host, so that no two get the same address.
 * @param path has the name at creation, and the client's version of the API
 */
export function createOn(
  { queues, networks }: Resources,
  deployment: ProjectWithFailover,
  host: Host,
  path: string,
  container: NewContainer,
): Promise<CreatedContainer> {
  const { request } = container
  const { name, record } = deployment.state
  if (record.clone?.isIsolated && !isIsolated(request, name)) throw new Refusal(isolationObstacle(name, record.clone))
  bindFollowingPorts(request)
  return queues.run(host, async () => {
    await deployment.failover.beforeCreation(host, request)
    await networks.prepareContainer(host, container)
    await deployment.confirmLock()
    return createWithNetworks(host.engine, path, request)
  })
}

export interface CreationOptions {
  /** The name at creation, if it differs from the final name. */
  name?: string
  predecessor: Predecessor | undefined
  /** Whether the container starts while its predecessor runs. The record then keeps the predecessor's host. */
  overlapsPredecessor?: boolean
  provideImage: ProvideImage
  edit?(request: ContainerRequest): void
}

/** The host must have the container's local volumes, data and files. Does not start the container. */
export async function createFromSpecification(
  resources: Resources,
  deployment: ProjectWithFailover,
  specification: ContainerSpecification,
  host: Host,
  { name = specification.name, predecessor, overlapsPredecessor = false, provideImage, edit }: CreationOptions,
): Promise<ContainerOnHost> {
  const { service, number } = identityOfSpecification(specification)
  const { state } = deployment
  await provideShares(resources, deployment, host, specification)
  const request = await requestOn(deployment, specification, host, provideImage)
  edit?.(request)
  keepProtection(serviceRecordIn(state.record, service), request.Labels, {
    isReplica: replicaLabel in request.Labels,
    isInFailoverUnit: unitsWith(state.record, service).length > 0,
  })
  await withholdExposure(resources, deployment, host, request)
  if (!overlapsPredecessor) serviceRecordIn(state.record, service).replicas[number] = host.name
  await deployment.save()
  // The labels tell whether the container is a replica.
  const container = { name: specification.name, request, predecessor, hasReplicas: false, overlapsPredecessor }
  const { Id: id } = await createOn(resources, deployment, host, `/containers/create?name=${name}`, container)
  await injectFiles(host.engine, id, specification.injectedFiles)
  return { host, id }
}
