/** This host's containers and their networks, from Docker's answers, and the members of `rollcall` among them. Pure. */
import { splitPhase } from 'registry/replacements'
import { clientAlias, partLabels } from 'registry/spanning-networks'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import { isPrivateNetwork, networkName } from '../../docker/private-address.ts'
import { parseSubnet } from '../../subnet.ts'
import type { Member } from './member-meta.ts'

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
  IPAMConfig?: { IPv4Address?: string } | null
  Gateway?: string
  Aliases?: string[] | null
  DNSNames?: string[] | null
  Links?: string[] | null
  GwPriority?: number
}

export interface InspectedContainer {
  Id: string
  Name: string
  /** `startedAt` is in milliseconds since 1970. */
  State: { Running: boolean; Status?: string; startedAt?: number; health?: string | undefined }
  Mounts?: { Type: string; Source: string; RW: boolean }[]
  Config: { Labels?: Record<string, string> | null }
  HostConfig: {
    Dns?: string[] | null
    DnsOptions?: string[] | null
    DnsSearch?: string[] | null
    PortBindings?: Record<string, { HostIp?: string; HostPort?: string }[] | null> | null
  }
  NetworkSettings?: { Networks?: Record<string, InspectedAttachment | null> | null } | null
}

/** A running container's address in one bridge network that is not internal. */
export interface NetworkAttachment {
  network: string
  bridge: string
  address: string
  gateway?: string
  /** The network is the project's own: no container of another project has this address later. */
  isOwn: boolean
  /** The container's default route is in this network, so its packets for other hosts arrive at this bridge. */
  isDefault: boolean
}

/** A running container in the network `rollcall`. */
export interface LocalMember extends Member {
  /** The container's attachments to other networks. */
  attachments: NetworkAttachment[]
  /** The container's default route is in another network. */
  needsTranslation: boolean
}

type Attached = InspectedAttachment & { network: ListedNetwork }

export const spansHosts = ({ Labels }: ListedNetwork): boolean => Labels?.[partLabels.id] !== undefined

/** The project whose address translation covers this network. Undefined for a network that spans hosts, which needs no translation. */
export const projectOf = (network: ListedNetwork): string | undefined =>
  spansHosts(network) ? undefined : network.Labels?.['com.docker.compose.project']

export const bridgeOf = (network: ListedNetwork): string | undefined =>
  network.Internal ? undefined : bridgeNameOf(network)

export function bridgeNameOf({ Id, Driver, Options }: ListedNetwork): string | undefined {
  const bridge = Options?.['com.docker.network.bridge.name'] || `br-${Id.slice(0, 12)}`
  // The name becomes a word of an iptables rule.
  return Driver === 'bridge' && /^\w[\w.-]*$/.test(bridge) ? bridge : undefined
}

/** The running containers of the network `rollcall`, sorted by name. */
export function localMembers(
  containers: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
): LocalMember[] {
  const found = containers.flatMap((container): LocalMember[] => {
    const attached = attachedNetworks(container, networks)
    const inside = attached.find(({ network, IPAddress = '' }) =>
      isPrivateNetwork({ name: network.Name, address: IPAddress }),
    )
    if (inside === undefined || !container.State.Running) return []
    // Many projects have a service named `db`. Across hosts, that alias would lead one project to the database of another.
    const service = composeServiceOf({ labels: container.Config.Labels ?? {} })?.service.toLowerCase()
    return [
      {
        ...identityOf(container),
        // Addresses in this network are not forwarded, so the plain name must not lead to a container that takes no traffic.
        ...(takesTraffic(container) && { name: splitPhase(container.Name).name }),
        address: inside.IPAddress as string,
        aliases: takesTraffic(container) ? aliasesOf(container, inside).filter((alias) => alias !== service) : [],
        attachments: attachmentsOf(attached).filter(({ network }) => network !== inside.network.Name),
        needsTranslation: defaultRouteOf(attached) !== inside,
      },
    ]
  })
  return found.sort(byName)
}

/** Whether a user's container runs in the network `rollcall` with Docker's default name servers. */
export function hasMemberWithDefaultDns(containers: readonly InspectedContainer[]): boolean {
  return containers.some(
    ({ Name, State, HostConfig, NetworkSettings }) =>
      State.Running &&
      NetworkSettings?.Networks?.[networkName] &&
      !HostConfig.Dns?.length &&
      !Name.startsWith('/rollcall-'),
  )
}

/** The containers whose packets for other hosts do not pass this host, with the network that they take instead. */
export function bypassingContainers(
  containers: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
): { name: string; network: string }[] {
  const found = containers.flatMap((container) => {
    const attached = attachedNetworks(container, networks)
    const { network } = defaultRouteOf(attached) ?? {}
    const isBypassing = container.State.Running && network !== undefined && network.Driver !== 'bridge'
    return isBypassing && attachmentsOf(attached).length > 0
      ? { name: identityOf(container).name, network: network.Name }
      : []
  })
  return found.sort(byName)
}

export const byName = (one: { name: string }, other: { name: string }): number => (one.name < other.name ? -1 : 1)

export function identityOf({ Name, Id }: InspectedContainer): { name: string; id: string } {
  return { name: Name.replace(/^\//, ''), id: Id.slice(0, 12) }
}

/** False for a successor that is not ready, and for a predecessor that is finishing its requests. */
export const takesTraffic = ({ Name }: InspectedContainer): boolean => (splitPhase(Name).phase ?? 'ready') === 'ready'

/** The container runs, and has passed its health check if it has a check. */
export const isReady = ({ State }: InspectedContainer): boolean =>
  State.Running && (State.Status ?? 'running') === 'running' && (State.health ?? 'healthy') === 'healthy'

/** The container's networks in Docker's order, which decides the default route and the answer for a name in several networks. */
export function attachedNetworks(
  { NetworkSettings }: InspectedContainer,
  networks: readonly ListedNetwork[],
): Attached[] {
  return Object.entries(NetworkSettings?.Networks ?? {})
    .flatMap(([name, attachment]) => {
      const network = networks.find(({ Name }) => Name === name)
      return network === undefined ? [] : { network, ...attachment }
    })
    .sort(
      (one: Attached, other: Attached) =>
        (other.GwPriority ?? 0) - (one.GwPriority ?? 0) ||
        Number(one.network.Internal) - Number(other.network.Internal) ||
        Number(other.network.EnableIPv6 === true) - Number(one.network.EnableIPv6 === true) ||
        (one.network.Name < other.network.Name ? -1 : 1),
    )
}

/** Internal and overlay networks have no gateway. */
function defaultRouteOf(attached: readonly Attached[]): Attached | undefined {
  return attached.find(({ network, IPAddress }) => IPAddress && !network.Internal && network.Driver !== 'overlay')
}

export function attachmentsOf(attached: readonly Attached[], project?: string): NetworkAttachment[] {
  return attached.flatMap((each) => {
    const { network, IPAddress: address = '' } = each
    const bridge = bridgeOf(network)
    if (bridge === undefined || parseSubnet(address) === undefined) return []
    const isOwn = project !== undefined && projectOf(network) === project
    const isDefault = each === defaultRouteOf(attached)
    return { network: network.Name, bridge, address, isOwn, isDefault, ...(each.Gateway && { gateway: each.Gateway }) }
  })
}

/** The container's names in one network besides its name and id, in lower case. Names under `.consul` stay the registry's. */
export function aliasesOf(container: InspectedContainer, { Aliases, DNSNames }: InspectedAttachment): string[] {
  const { id } = identityOf(container)
  const { name } = splitPhase(container.Name)
  const service = container.Config.Labels?.['com.docker.compose.service']
  const aliases = [...(Aliases ?? []), ...(DNSNames ?? [])]
    .map((each) => splitPhase(clientAlias(each)).name)
    .filter(
      (each) =>
        (each !== name || each === service) && each !== id && /^[\w.-]+$/.test(each) && !/\.consul$/i.test(each),
    )
  // `serviceOf` takes the first alias for the service.
  const rank = (alias: string) => Number(alias !== service?.toLowerCase())
  return [...new Set(aliases.map((each) => each.toLowerCase()))].sort((one, other) => rank(one) - rank(other))
}
