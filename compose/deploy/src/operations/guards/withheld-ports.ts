/** Keeps the ports that `up` would refuse off the public addresses, so that a rollback, a restore or a move can continue. */
import { bindingAddressOf, canFollowAt } from 'registrator/following-ports'
import type { GuardedPort } from 'registry/guarded-ports'
import { publishLabel } from 'registry/port-lists'
import { exposureText } from 'registry/public-port-text'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { noteOf } from '../../resources/images/image-uses.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { addedPublicPorts, projectOfRequest, recordedTakeoverHosts } from './added-ports.ts'
import { withoutPorts } from './port-refusals.ts'

/** Edits the request. @returns a warning for each port that was withheld */
export async function withholdPublicPorts(
  resources: Resources,
  state: ProjectState,
  host: Host,
  request: ContainerRequest,
): Promise<string[]> {
  const name = composeIdentity(request.Labels)?.service ?? ''
  // The request names the host's copy of the image.
  const Image = noteOf(request.Labels, '')?.name ?? request.Image
  const project = projectOfRequest(state.name, name, { ...request, Image })
  const hosts = union([host.name], recordedTakeoverHosts(resources, state, name, request.Labels))
  const ports = await addedPublicPorts(resources, state, { project, name, hosts })
  for (const port of ports) withhold(request, port)
  return union(ports.map((port) => warningOf(name, host.name, port)))
}

function withhold({ Labels, HostConfig }: ContainerRequest, port: GuardedPort): void {
  if (port.isOnEveryHost) Labels[publishLabel] = withoutPorts(Labels[publishLabel], [port])
  const address = withheldAddressOf(port)
  const isWithheld = (requested: string): boolean =>
    port.kind === 'relay' ? canFollowAt(requested, Number(port.hostPort)) : requested === ''
  for (const binding of HostConfig.PortBindings?.[`${port.containerPort}/${port.protocol}`] ?? [])
    if (isWithheld(binding.HostIp ?? '') && (binding.HostPort ?? '') === port.hostPort)
      binding.HostIp = address || (binding.HostIp ?? '')
}

/** '' for a mail port, which stays published on its host. Docker cannot bind port 53 on all addresses beside the agent. */
const withheldAddressOf = ({ kind, hostPort }: GuardedPort): string =>
  kind === 'relay' ? bindingAddressOf(Number(hostPort)) : '127.0.0.1'

function warningOf(name: string, host: string, port: GuardedPort): string {
  const advice = '"docker rollcall plan" prints the lines that allow the port.'
  // Docker binds no port of such a container, and its clients could not find the container in another network.
  if (port.usesHostNetwork)
    return `${name} opens ${exposureText(port)} of ${host}, because ${name} uses the host's network. Block the port in the host's firewall.`
  const address = withheldAddressOf(port)
  const reach = address === '' ? `on ${host}` : `at ${address} of ${host}`
  return `${name} would newly publish ${exposureText(port)}, so the port answers only ${reach}. ${advice}`
}
