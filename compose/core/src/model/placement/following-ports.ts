/** The label `rollcall.publish`, whose ports answer on every host: what the plugin refuses, reserves and warns of. Pure. */
import {
  bindingAddressOf,
  canFollowAt,
  followingPortsMax,
  isClusterPort,
  type Port,
  parsePorts,
  portText,
  publishLabel,
} from 'registrator/following-ports'
import type { ContainerRequest, Labels } from '../docker-shapes.ts'
import { hasSchedule } from '../jobs/job-labels.ts'
import { composeIdentity } from '../labels.ts'
import { listOf } from '../lists.ts'
import type { ComposeProject, ComposeService } from './compose-project.ts'
import type { Placement, PlacementInput } from './placement-shapes.ts'

/** The runs of a scheduled job publish no ports. */
export const followingPortsOf = (labels: Labels | undefined): Port[] =>
  hasSchedule(labels) ? [] : parsePorts(labels?.[publishLabel] ?? '').ports

export const isFollowing = (labels: Labels | undefined, port: { port: number; protocol: string }): boolean =>
  followingPortsOf(labels).some((each) => portText(each) === portText(port))

const bindingsOf = ({ ports = [] }: ComposeService, port: Port): NonNullable<ComposeService['ports']> =>
  ports.filter(({ published, protocol = 'tcp' }) => Number(published) === port.port && protocol === port.protocol)

/** Each message names the value and the remedy. */
export function publishLabelFaults(project: ComposeProject, name: string): string[] {
  const service = project.services[name] as ComposeService
  const value = service.labels?.[publishLabel]
  if (value === undefined || hasSchedule(service.labels)) return []
  const key = `services.${name}.labels.${publishLabel}`
  const { ports, invalid } = parsePorts(value)
  if (invalid.length > 0)
    return [`${key} has "${invalid[0]}"; expected published ports of the host, such as "222/tcp, 53/udp".`]
  if (ports.length > followingPortsMax)
    return [`${key} has ${ports.length} ports; expected at most ${followingPortsMax}. List fewer ports.`]
  const networks = Object.keys(service.networks ?? {})
  if (ports.length > 0 && networks.length > 0 && networks.every((each) => project.networks?.[each]?.internal))
    return [`${key} has no effect, because all networks of ${name} are internal. Add a network that is not internal.`]
  return ports.flatMap((port) => {
    const fault = portFault(service, port)
    return fault === undefined ? [] : `${key} has ${portText(port)}, ${fault}`
  })
}

/** Continues a sentence about the port. */
function portFault(service: ComposeService, port: Port): string | undefined {
  if (isClusterPort(port)) return 'which the cluster uses itself. Publish another port.'
  if (service.network_mode === 'host')
    return `but a service in the host's network publishes no port. Remove network_mode, and list the port in ports.`
  const bindings = bindingsOf(service, port)
  if (bindings.some(({ host_ip = '' }) => canFollowAt(host_ip, port.port))) return undefined
  if (bindings.length > 0)
    return `which is bound to the address ${bindings[0]?.host_ip}, and so cannot answer on every host. Remove the address from ports, or the port from the label.`
  const meant = service.ports?.find(
    ({ target, published }) => Number(published) > 0 && [target, Number(published)].includes(port.port),
  )
  return meant === undefined
    ? `which the service does not publish. Add "${port.port}:${portText(port)}" to ports, or remove the port from the label.`
    : `which the service does not publish. To name the published port of the host, write ${meant.published}/${meant.protocol ?? 'tcp'}.`
}

/** A following port must be free on all hosts. A container that has the port at one address only keeps that address. */
export function followingPortConflicts({ project, hosts }: PlacementInput): Placement['conflicts'] {
  return Object.entries(project.services).flatMap(([name, { labels }]) =>
    followingPortsOf(labels).flatMap((port) => {
      const text = portText(port)
      const rivals = Object.entries(project.services).filter(
        ([other, service]) => other !== name && !hasSchedule(service.labels) && bindingsOf(service, port).length > 0,
      )
      const foreign = hosts.flatMap(({ name: host, usedPorts }) =>
        usedPorts
          .filter((used) => portText(used) === text && canFollowAt(used.address, used.port))
          .map(
            ({ container, isFollowing }) => `${container} publishes that port on ${isFollowing ? 'every host' : host}`,
          ),
      )
      const [reason] = [...rivals.map(([other]) => `${other} publishes that port too`), ...foreign]
      if (reason === undefined) return []
      return {
        services: [name, ...rivals.map(([other]) => other)],
        message: `Cannot publish port ${text} of ${name} on every host: ${reason}. Publish another port, or remove ${text} from ${publishLabel}.`,
      }
    }),
  )
}

export function nonForwardingHostWarnings({ project, hosts }: PlacementInput): string[] {
  const services = Object.keys(project.services).filter(
    (name) => followingPortsOf(project.services[name]?.labels).length > 0,
  )
  const unable = hosts.filter((host) => host.isReachable && !host.hasPrivateNetwork).map(({ name }) => name)
  if (services.length === 0 || unable.length === 0) return []
  return [
    `the ports in ${publishLabel} of ${listOf(services)} are forwarded neither from nor to ${listOf(unable)}, where the private network is missing. Run "scripts/join.sh --secure --network" there.`,
  ]
}

/** Warns once, when a port begins to follow its service. @param existing the project's containers */
export function newPortWarnings(
  { project, services }: { project: ComposeProject; services: readonly string[] },
  existing: readonly { container: { Labels: Labels } }[],
): string[] {
  return services.flatMap((name) => {
    const own = existing.filter(({ container }) => composeIdentity(container.Labels)?.service === name)
    const added = followingPortsOf(project.services[name]?.labels).filter(
      (port) => !own.some(({ container }) => isFollowing(container.Labels, port)),
    )
    if (added.length === 0) return []
    const addresses = `clients that reach ${listOf(added.map(portText))} through another host or over IPv6 appear to ${name} with a private address. Make sure that ${name} neither trusts nor bans clients by their address: a mail server or a DNS resolver that serves private networks would then serve everybody.`
    const ssh = `${name} cannot start on a host whose SSH server has port 22. Unless you have moved those servers to another port, publish "222:22", and write 222 in ${publishLabel}.`
    return added.some((port) => portText(port) === '22/tcp') ? [ssh, addresses] : addresses
  })
}

/** Moves the bindings that Docker cannot make on all addresses. Changes the request. */
export function bindFollowingPorts({ Labels, HostConfig }: ContainerRequest): void {
  for (const [target, bindings] of Object.entries(HostConfig.PortBindings ?? {}))
    for (const binding of bindings ?? []) {
      const port = { port: Number(binding.HostPort), protocol: target.split('/')[1] ?? 'tcp' }
      const address = boundAddressOf(Labels, port, binding.HostIp ?? '')
      if (address !== (binding.HostIp ?? '')) binding.HostIp = address
    }
}

/** The address at which Docker binds a published port. @param requested the address in `ports` */
export function boundAddressOf(
  labels: Labels | undefined,
  port: { port: number; protocol: string },
  requested: string,
): string {
  const isMoved = bindingAddressOf(port.port) !== '' && canFollowAt(requested, port.port) && isFollowing(labels, port)
  return isMoved ? bindingAddressOf(port.port) : requested
}
