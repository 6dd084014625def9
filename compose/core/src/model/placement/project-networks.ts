/** The networks that a project's services use, and whether each network can span hosts. Pure. */
import { isolatingOptionOf } from '../network-options.ts'
import type { ComposeNetwork } from './compose-project.ts'
import type { PlacementInput } from './placement-shapes.ts'

interface ProjectNetwork {
  /** Docker's name. */
  name: string
  services: string[]
  isExternal: boolean
  /** Whether Compose will create the network. */
  isNew: boolean
  existing: PlacementInput['networks'][string] | undefined
  /** The Compose key that keeps the network on one host. */
  localKey: string | undefined
}

export function networksOf({ project, networks }: Pick<PlacementInput, 'project' | 'networks'>): ProjectNetwork[] {
  return Object.entries(project.networks ?? {}).map(([key, network]) => {
    const name = network.name ?? `${project.name}_${key}`
    const existing = networks[name]
    return {
      name,
      services: Object.keys(project.services).filter((service) => key in (project.services[service]?.networks ?? {})),
      isExternal: !!network.external,
      isNew: !network.external && !existing,
      existing,
      localKey: network.external ? undefined : localKeyOf(network),
    }
  })
}

function localKeyOf({
  driver = 'bridge',
  driver_opts,
  ipam,
  enable_ipv4,
  enable_ipv6,
}: ComposeNetwork): string | undefined {
  if (driver !== 'bridge') return `driver: ${driver}`
  if (ipam?.config?.length || (ipam?.driver ?? 'default') !== 'default') return 'ipam'
  const option = isolatingOptionOf(driver_opts)
  if (option !== undefined) return `${option.replace(/.*\./, '')}: ${driver_opts?.[option]}`
  if (enable_ipv4 === false) return 'enable_ipv4: false'
  return enable_ipv6 ? 'enable_ipv6' : undefined
}
