/** This host's deployed containers whose ports follow their service, from Docker's answers. Pure. */
import { scheduleLabel } from 'registry/container-reports'
import { isProjectName } from 'registry/projects'
import { generationOf } from 'registry/replacements'
import { nameserversLabel } from 'registry/spanning-networks'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import {
  attachedNetworks,
  attachmentsOf,
  type InspectedContainer,
  identityOf,
  isReady,
  type ListedNetwork,
  takesTraffic,
} from '../containers/local-containers.ts'
import {
  canFollowAt,
  followingPortsMax,
  isClusterPort,
  type Port,
  type PortOwner,
  parsePorts,
  publishLabel,
} from './following-ports.ts'

export interface LocalPortOwner extends PortOwner {
  /** `target` is the container's own port. */
  ports: readonly (Port & { target: number })[]
  /** The container's address in the network of its default route, through which it replies. '' while the container does not run. */
  address: string
}

/** Sorted by name. */
export function localPortOwners(
  containers: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
): LocalPortOwner[] {
  const owners = containers.flatMap((container): LocalPortOwner[] => {
    const labels = container.Config.Labels ?? {}
    const { project = '', isOneOff = false } = composeServiceOf({ labels }) ?? {}
    // The plugin has checked and reserved only the ports of the containers that it has created.
    if (!(publishLabel in labels) || !(nameserversLabel in labels) || isOneOff) return []
    // The container of a scheduled job never starts.
    if (scheduleLabel in labels) return []
    const ports = boundPorts(container, parsePorts(labels[publishLabel] ?? '').ports.slice(0, followingPortsMax))
    if (ports.length === 0) return []
    const attachment = attachmentsOf(attachedNetworks(container, networks)).find(({ isDefault }) => isDefault)
    const address = (container.State.Running && attachment?.address) || ''
    return [
      {
        name: identityOf(container).name,
        project: isProjectName(project) ? project : '',
        generation: generationOf(labels),
        state: address === '' ? 'stopped' : isReady(container) && takesTraffic(container) ? 'ready' : 'unready',
        ports,
        address,
      },
    ]
  })
  return owners.sort((one, other) => (one.name < other.name ? -1 : 1))
}

function boundPorts({ HostConfig }: InspectedContainer, listed: readonly Port[]): LocalPortOwner['ports'] {
  const bindings = Object.entries(HostConfig.PortBindings ?? {})
  return listed.flatMap(({ port, protocol }) => {
    const [target] =
      bindings.find(
        ([target, hostPorts]) =>
          target.endsWith(`/${protocol}`) &&
          hostPorts?.some(({ HostIp = '', HostPort }) => Number(HostPort) === port && canFollowAt(HostIp, port)),
      ) ?? []
    if (target === undefined || isClusterPort({ port, protocol })) return []
    return { port, protocol, target: Number.parseInt(target, 10) }
  })
}
