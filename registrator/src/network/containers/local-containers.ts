/** This host's containers of the projects that it has named, from Docker's answers. Pure. */
import type { NameFault, ProjectContainer } from 'registry/projects'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import { parseSubnet } from '../../subnet.ts'
import type { ResolverSettings } from '../names/resolver-settings.ts'

export interface ListedNetwork {
  Id: string
  Name: string
  Driver: string
  Internal: boolean
  EnableIPv6?: boolean
  Labels?: Record<string, string> | null
  Options?: Record<string, string> | null
}

interface InspectedAttachment {
  IPAddress?: string
  Aliases?: string[] | null
  DNSNames?: string[] | null
  GwPriority?: number
}

export interface InspectedContainer {
  Id: string
  Name: string
  State: { Running: boolean }
  Config: { Labels?: Record<string, string> | null }
  HostConfig: { Dns?: string[] | null; DnsOptions?: string[] | null; DnsSearch?: string[] | null }
  NetworkSettings?: { Networks?: Record<string, InspectedAttachment | null> | null } | null
}

/** A container's address in one bridge network. */
export interface NetworkAttachment {
  bridge: string
  address: string
  /** The network is the project's own: no container of another project has this address later. */
  isOwn: boolean
}

export interface LocalContainer extends Omit<ProjectContainer, 'host' | 'address'> {
  /** The container's attachments; the first has its default route. None while it does not run. */
  attachments: NetworkAttachment[]
}

const projectOf = ({ Labels }: ListedNetwork): string | undefined => Labels?.['com.docker.compose.project']

function bridgeOf({ Id, Driver, Internal, Options }: ListedNetwork): string | undefined {
  const bridge = Options?.['com.docker.network.bridge.name'] || `br-${Id.slice(0, 12)}`
  // The name becomes a word of an iptables rule.
  return Driver === 'bridge' && !Internal && /^\w[\w.-]*$/.test(bridge) ? bridge : undefined
}

/** Bridges of the networks that Compose has made for these projects. */
export function projectBridges(projects: readonly string[], networks: readonly ListedNetwork[]): string[] {
  return networks.flatMap((each) => (projects.includes(projectOf(each) ?? '') && bridgeOf(each)) || []).sort()
}

/** The containers of these projects, sorted by name. */
export function localContainers(
  projects: readonly string[],
  containers: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
  resolver: ResolverSettings,
): LocalContainer[] {
  const byName = new Map(networks.map((each) => [each.Name, each]))
  const found = containers.flatMap(({ Id, Name, State, Config, HostConfig, NetworkSettings }): LocalContainer[] => {
    const compose = composeServiceOf({ labels: Config.Labels ?? {} })
    if (compose === undefined || !projects.includes(compose.project)) return []
    const { project, service } = compose
    const name = Name.replace(/^\//, '')
    const attached = Object.entries(NetworkSettings?.Networks ?? {})
      .flatMap(([each, attachment]) =>
        byName.has(each) ? { network: byName.get(each) as ListedNetwork, ...attachment } : [],
      )
      .sort(byDefaultRoute)
    const attachments = attached.flatMap(({ network, IPAddress: address = '' }) => {
      const bridge = bridgeOf(network)
      const isUsable = State.Running && bridge !== undefined && parseSubnet(address) !== undefined
      return isUsable ? { bridge, address, isOwn: projectOf(network) === project } : []
    })
    const own = attached
      .filter(({ network }) => projectOf(network) === project && network.Driver === 'bridge')
      .map(({ network, Aliases, DNSNames }) => {
        const given = [...(Aliases ?? []), ...(DNSNames ?? [])]
        // Names of the registry stay the registry's.
        const aliases = [...given.filter((each) => each === service), ...given.filter((each) => each !== name)]
          .filter((each) => each !== Id.slice(0, 12) && /^[\w.-]+$/.test(each) && !/\.consul$/i.test(each))
          .map((each) => each.toLowerCase())
        return { name: network.Name, aliases: [...new Set(aliases)], isInternal: network.Internal }
      })
    const nameFault = nameProblemOf(HostConfig, resolver)
    return [{ project, name, isRunning: State.Running, nameFault, networks: own, attachments }]
  })
  return found.sort((one, other) => (one.name < other.name ? -1 : 1))
}

/** Orders networks as Docker does when it chooses the default route. */
function byDefaultRoute(...both: (InspectedAttachment & { network: ListedNetwork })[]): number {
  const [one, other] = both as [(typeof both)[0], (typeof both)[0]]
  return (
    (other.GwPriority ?? 0) - (one.GwPriority ?? 0) ||
    Number(other.network.EnableIPv6 === true) - Number(one.network.EnableIPv6 === true) ||
    (one.network.Name < other.network.Name ? -1 : 1)
  )
}

export const isNdots = (option: string): boolean => option.startsWith('ndots:')

function nameProblemOf(
  { Dns, DnsOptions, DnsSearch }: InspectedContainer['HostConfig'],
  resolver: ResolverSettings,
): NameFault | undefined {
  if (Dns?.[0] !== undefined && !resolver.servers.includes(Dns[0])) return 'own-dns'
  if ((DnsOptions?.length ? DnsOptions : resolver.options).some(isNdots)) return 'ndots'
  const domains = DnsSearch?.length ? DnsSearch : resolver.searchDomains
  return domains.some((domain) => /(^|\.)consul\.?$/i.test(domain)) ? 'search' : undefined
}
