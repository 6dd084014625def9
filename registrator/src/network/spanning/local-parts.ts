/** This host's parts of the networks that span hosts, and their containers, from Docker's answers. Pure. */
import { isNeverData } from 'registry/data-paths'
import { isProjectName, publishedName } from 'registry/projects'
import { splitPhase } from 'registry/replacements'
import { interchangeableLabel, type Replica } from 'registry/replicas'
import {
  type AddressClaim,
  type NetworkEndpoint,
  type NetworkPart,
  nameserversLabel,
  partLabels,
  sliceBits,
} from 'registry/spanning-networks'
import { typedTruth } from 'registry/typed-values'
import { claimOf } from '../../address-claims.ts'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import { isTraefikSite } from '../../docker/traefik-site.ts'
import { parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import {
  aliasesOf,
  attachedNetworks,
  bridgeNameOf,
  type InspectedContainer,
  identityOf,
  isReady,
  type ListedNetwork,
  takesTraffic,
} from '../containers/local-containers.ts'
import type { ResolverSettings } from '../names/resolver-settings.ts'

export interface LocalPart extends NetworkPart {
  bridge: string
  isInternal: boolean
}

/** A container in at least one network that spans hosts. */
export interface SpanningContainer {
  /** In Docker's order, which decides the answer for a name that several networks have. */
  endpoints: NetworkEndpoint[]
  /** The container's addresses in all its networks. */
  addresses: string[]
  /** The container's addresses in the networks that span hosts, including the fixed addresses of a stopped container. */
  assigned: string[]
  claims: AddressClaim[]
  /** Undefined unless the container belongs to a Compose service. */
  replica?: Replica | undefined
  /** Whether Rollcall's Traefik may connect to the container. */
  isSite: boolean
  /** The names of linked containers, by alias. */
  links: Record<string, string>
  /** Who resolves the names outside the container's networks: nobody if all its networks are internal. */
  resolver: 'host' | 'own' | 'none'
  /** In milliseconds since 1970. */
  startedAt: number
}

export interface SpanningFacts {
  parts: LocalPart[]
  containers: SpanningContainer[]
  /** The Compose projects with deployed containers. */
  projects: string[]
}

export function parseSlice(text = ''): Subnet | undefined {
  const slice = parseSubnet(text)
  return slice?.bits === sliceBits ? slice : undefined
}

/** Undefined for an ordinary network. */
export function partOf(network: ListedNetwork): LocalPart | undefined {
  const { Id, Name, Internal: isInternal, Labels } = network
  const id = /^[0-9a-f]{12}/.exec(Labels?.[partLabels.id] ?? '')?.[0]
  const slice = parseSlice(Labels?.[partLabels.slice])
  const bridge = bridgeNameOf(network)
  if (id === undefined || slice === undefined || bridge === undefined) return undefined
  return { id, localId: Id.slice(0, 12), name: publishedName(Name), slice: subnetText(slice), bridge, isInternal }
}

export function spanningFacts(
  inspected: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
  resolver: ResolverSettings,
): SpanningFacts {
  const parts = networks.flatMap((each) => partOf(each) ?? []).sort((one, other) => (one.id < other.id ? -1 : 1))
  const projects = new Set<string>()
  const sorted = inspected.toSorted((one, other) => (one.Name < other.Name ? -1 : 1))
  const containers = sorted.flatMap((container): SpanningContainer[] => {
    const { State, Config, HostConfig } = container
    const compose = composeServiceOf({ labels: Config.Labels ?? {} })
    const project = compose !== undefined && isProjectName(compose.project) ? compose.project : ''
    const requested = Config.Labels?.[nameserversLabel]
    if (project !== '' && requested !== undefined) projects.add(project)
    const attached = attachedNetworks(container, networks)
    const identity = {
      ...identityOf(container),
      name: splitPhase(container.Name).name,
      ...(!takesTraffic(container) && { isWithdrawn: true as const }),
    }
    const inParts = attached.flatMap((each) => {
      const part = partOf(each.network)
      if (part === undefined) return []
      const address = (State.Running && each.IPAddress) || ''
      const assigned = address || each.IPAMConfig?.IPv4Address
      return {
        endpoint: { ...identity, network: part.id, address, project, aliases: aliasesOf(container, each) },
        assigned,
        claim: claimOf(container, { id: part.id, slice: parseSlice(part.slice) as Subnet }, assigned),
      }
    })
    if (inParts.length === 0) return []
    const [ownServer = ''] = requested?.split(',') ?? HostConfig.Dns ?? []
    const hasOwnServer = ownServer !== '' && !resolver.servers.includes(ownServer)
    const links = attached.flatMap(({ Links }) => Links ?? []).map((link) => link.toLowerCase().split(':'))
    return [
      {
        endpoints: inParts.map(({ endpoint }) => endpoint),
        assigned: inParts.flatMap(({ assigned }) => assigned || []),
        claims: inParts.flatMap(({ claim }) => claim ?? []),
        replica: compose && project !== '' && !compose.isOneOff ? replicaOf(container, compose.service) : undefined,
        addresses: State.Running ? attached.flatMap(({ IPAddress }) => IPAddress || []) : [],
        isSite: isTraefikSite(Config.Labels ?? {}),
        links: Object.fromEntries(links.map(([name, alias]) => [alias ?? name, name])),
        resolver: hasOwnServer ? 'own' : attached.every(({ network }) => network.Internal) ? 'none' : 'host',
        startedAt: State.startedAt ?? 0,
      },
    ]
  })
  return { parts, containers, projects: [...projects].sort() }
}

function replicaOf(container: InspectedContainer, service: string): Replica {
  const { Config, Mounts = [] } = container
  const hasData = Mounts.some(
    ({ Type, Source, RW }) => Type === 'volume' || (Type === 'bind' && RW && !isNeverData(Source)),
  )
  return {
    id: identityOf(container).id,
    service,
    isReady: isReady(container),
    isInterchangeable: !hasData && typedTruth(Config.Labels?.[interchangeableLabel] ?? 'true').value === true,
  }
}
