/** What a drained host still accepts, and what holds a service on its host. Pure. */
import type { Obstacle } from './candidates.ts'
import type { ComposeService } from './compose-project.ts'
import type { Group } from './groups.ts'
import type { Anchor, PlacementInput } from './placement-shapes.ts'
import { hostBoundPortsOf } from './ports.ts'
import { networksOf } from './project-networks.ts'
import { describeData } from './wording.ts'

/** A service that mounts one of these paths works on this particular host. Some distributions mount external disks below /run. */
export const hostState =
  /\.sock(et)?$|^\/$|^\/(proc|sys|(var\/)?run(?!\/(media|mount|mnt)\/)|var\/(log|lib\/docker))(\/|$)/

export const isDrained = ({ hosts }: PlacementInput, name: string): boolean =>
  hosts.some((host) => host.name === name && host.isDrained)

export const drainObstacleOf = (input: PlacementInput, host: string): Obstacle | undefined =>
  isDrained(input, host)
    ? { reason: `${host} is drained`, remedy: `To use ${host} again, run "docker rollcall undrain ${host}".` }
    : undefined

/** Why the group leaves its host only when the user moves it. */
export function anchorOf(input: PlacementInput, group: Group, name: string): Anchor | undefined {
  const reasonsOf = (name: string): unknown[] => {
    const service = input.project.services[name]
    const mount = group.mounts.find((each) => each.service === name)
    const system = service?.volumes?.find(({ source = '' }) => hostState.test(source))
    const [port] = hostBoundPortsOf(service, name)
    return [
      mount && `${name} has data in ${describeData(mount)}`,
      input.anonymousVolumes.includes(name) && `${name} has data in an anonymous volume`,
      port && `clients reach ${name} at port ${port.port} of this host`,
      usesHardware(service) && `${name} uses devices or the network of this host`,
      system && `${name} mounts ${system.source} of this host`,
    ]
  }
  const network = networksOf(input).find(
    ({ existing, services }) =>
      existing?.spansHosts === false && group.services.some((each) => services.includes(each)),
  )
  if (network !== undefined) {
    const remedy = network.isExternal
      ? 'Remove the network, and create it again in the context rollcall.'
      : 'docker rollcall compose down && docker rollcall compose up -d'
    return { reason: `the network ${network.name} does not span hosts`, remedy }
  }
  const reason = [name, ...group.services].flatMap(reasonsOf).find((each) => typeof each === 'string')
  return reason === undefined ? undefined : { reason }
}

export function usesHardware({ devices, gpus, deploy, network_mode, volumes }: ComposeService = {}): boolean {
  const mountsDevice = volumes?.some(({ source }) => /^\/dev\/(?!null|shm|u?random|log)/.test(source ?? ''))
  const reserved = deploy?.resources?.reservations?.devices
  return Boolean(network_mode === 'host' || devices?.length || gpus || reserved?.length || mountsDevice)
}
