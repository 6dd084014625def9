/** Refuses a database, a site's own port, and a mail or DNS port, that a command would open to strangers without consent. */
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { asksForOwnFailover } from 'rollcall-core/model/failover/failover-policy'
import { union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { dataMembersOf, serviceSettingsOf } from '../../model/failover/unit-members.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { addedPublicPorts, projectOfRequest, takeoverHosts } from './added-ports.ts'
import type { CreationPlan } from './creation-plan.ts'
import { portRefusals } from './port-refusals.ts'

export async function publicPortObstacles(
  resources: Resources,
  state: ProjectState,
  { model, hosts: placed, request }: CreationPlan,
): Promise<string[]> {
  const obstacles = Object.entries(placed).map(async ([name, ownHosts]) => {
    const project = request ? projectOfRequest(state.name, name, await withAllPorts(resources, request)) : model.project
    const hosts = union(ownHosts, plannedTakeoverHosts(resources, model, name))
    const ports = await addedPublicPorts(resources, state, { project, name, hosts })
    const service = project.services[name] as ComposeService
    return portRefusals({ name, service, ownHosts, hasOptions: state.name === '' || model.isOneOff === true }, ports)
  })
  return (await Promise.all(obstacles)).flat()
}

/** `docker run -P` publishes each exposed port of the container and of its image. */
async function withAllPorts({ images }: Resources, request: ContainerRequest): Promise<ContainerRequest> {
  const { HostConfig } = request
  if (!HostConfig.PublishAllPorts) return request
  const image = await images.inspect(request.Image)
  const exposed = Object.keys({ ...Object(image?.value.Config?.ExposedPorts), ...request.ExposedPorts })
  const PortBindings = { ...Object.fromEntries(exposed.map((port) => [port, [{}]])), ...HostConfig.PortBindings }
  return { ...request, HostConfig: { ...HostConfig, PortBindings } }
}

function plannedTakeoverHosts(resources: Resources, model: ProjectModel, name: string): string[] {
  const { services } = model.project
  const settings = serviceSettingsOf(model, name)
  if (model.isOneOff || (!settings && !asksForOwnFailover(services[name]?.labels, model.defaultFailover))) return []
  const members = settings?.isMember ? dataMembersOf(model) : [name]
  return takeoverHosts(
    resources,
    members.map((member) => services[member] as ComposeService),
  )
}
