/** What makes a user expect services on one particular host, although no requirement puts them there. Pure. */
import { settingsOf } from '../failover/project-settings.ts'
import { hostState, usesHardware } from './drained-hosts.ts'
import type { PlacementInput } from './placement-shapes.ts'
import { hostBoundPortsOf } from './ports.ts'
import { mountsOf } from './project-data.ts'
import { labelledHostsOf } from './requirements.ts'

/**
 * - `paths`: a service uses a path, a socket, a device or the network of its host, which another host may lack.
 * - `ports`: clients reach a service at the address of its host.
 */
export type HostBinding = 'paths' | 'ports' | 'none'

type Project = Pick<PlacementInput, 'project' | 'directory'>

export function hostBindingOf({ project, directory }: Project, services: readonly string[]): HostBinding {
  const mountsPath = mountsOf(project, directory).some(
    ({ kind, name, service }) => kind === 'path' && services.includes(service) && !project.parentPaths?.includes(name),
  )
  const usesHost = (name: string): boolean =>
    usesHardware(project.services[name]) ||
    (project.services[name]?.volumes ?? []).some(({ source = '' }) => hostState.test(source))
  if (mountsPath || services.some(usesHost)) return 'paths'
  return services.some((name) => hostBoundPortsOf(project.services[name], name).length > 0) ? 'ports' : 'none'
}

/** Whether the project, when it is new, goes to the host with the most room instead of the host that the user connected to. */
export function spreadsByRoom(model: Project): boolean {
  const { project } = model
  const isPlacedByUser = Object.values(project.services).some(
    (service) => labelledHostsOf(service).length > 0 || service.deploy?.placement?.constraints?.length,
  )
  return (
    settingsOf(project).failover !== undefined &&
    !isPlacedByUser &&
    hostBindingOf(model, Object.keys(project.services)) === 'none'
  )
}
