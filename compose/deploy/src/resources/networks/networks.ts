/** Docker networks as one cluster-wide resource. A network that spans hosts has the same subnet and, for clients, the same ID on each host. */

import { addressLabels, claimOf, inheritanceIn } from 'registrator/address-claims'
import type { PortOwner } from 'registrator/following-ports'
import { networkName as privateNetworkName } from 'registrator/private-address'
import { contains, subnetText } from 'registrator/subnet'
import { splitPhase } from 'registry/replacements'
import { clientAlias, nameserversLabel, replicaSuffix } from 'registry/spanning-networks'
import { filterQuery, parseFilters, withFilters } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type {
  ContainerDetails,
  ContainerRequest,
  ContainerSummary,
  EndpointSettings,
  Labels,
  NetworkDetails,
  NetworkRequest,
} from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import type { Cluster } from '../../engine/cluster.ts'
import { fixedAddress, gatewayOf } from './addresses.ts'
import { ClusterNetworks, type CreatedNetwork, containersIn, findNetwork } from './cluster-networks.ts'
import { announcedContainers, type Predecessor, successorLabels, withoutSuccessorLabels } from './inheritance.ts'
import { directNameservers, internalNamesWarning } from './internal-names.ts'
import { NetworkRegistry } from './network-registry.ts'
import { clientDetails, type Network, type Part, predefinedNames, requestOf } from './parts.ts'

export interface NetworkSurvey {
  /** By name. */
  networks: Record<string, { hosts: string[]; spansHosts: boolean }>
  /** The hosts that can join a network that spans hosts. */
  privateNetworkHosts: string[]
  /** The containers with ports that follow their service, including stopped containers and those of failed hosts. */
  portOwners: PortOwner[]
}

export interface NewContainer {
  /** The final name. Compose creates a replacement under a temporary name. '' if Docker chooses the name. */
  name: string
  request: ContainerRequest
  /** The container that this container replaces. */
  predecessor: Predecessor | undefined
  /** Whether the service has several replicas, so that its name must resolve to containers on other hosts as well. */
  hasReplicas: boolean
  /** Whether the container starts while its predecessor runs. It then needs other addresses, and a higher generation. */
  overlapsPredecessor?: boolean
  /** Docker's names of the service's networks. On older engines, Compose puts only the first network in the request. */
  declaredNetworks?: readonly string[]
}

/** Marks the containers whose aliases get `replicaSuffix`, also in networks that are connected later. */
export const replicaLabel = 'rollcall.replica'
/** An address is reserved for this many milliseconds, until Docker lists its container. */
const reservationTime = 60_000

type Endpoint = EndpointSettings & { GwPriority?: number; DNSNames?: string[] | null }
type Identity = Pick<NewContainer, 'name'> & { labels: Labels }

export class Networks {
  readonly #cluster: Cluster
  readonly #registry: NetworkRegistry
  readonly #networks: ClusterNetworks
  /** The ID for clients, by Docker's ID on a host. */
  readonly #clientIds = new Map<string, string>()
  /** Prevents repeated warnings. Has the text of a warning, or the ID of the container that the warning has named. */
  readonly #warned = new Set<string>()
  /** By address. */
  readonly #reservations = new Map<string, { name: string; at: number }>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#registry = new NetworkRegistry(cluster.registry)
    this.#networks = new ClusterNetworks(cluster, this.#registry)
  }

  async survey(): Promise<NetworkSurvey> {
    const [all, announcements] = await Promise.all([this.#networks.all(), this.#registry.announcements()])
    const networks = all
      .filter(({ name }) => !predefinedNames.includes(name))
      .map(({ name, parts, isSpanning }) => {
        const hosts = parts.map(({ host }) => host.name)
        const isPrivate = name === privateNetworkName && hosts.every((host) => announcements.has(host))
        return [name, { hosts, spansHosts: isSpanning || isPrivate }]
      })
    const privateNetworkHosts = this.#cluster.hosts.all
      .map(({ name }) => name)
      .filter((name) => announcements.get(name)?.networks)
    const portOwners = [...announcements.values()].flatMap((announcement) => announcement.portOwners)
    return { networks: Object.fromEntries(networks), privateNetworkHosts, portOwners }
  }

  /** @param query the client's query string, with its `?` */
  async list(query: string): Promise<NetworkDetails[]> {
    const { id, dangling, ...filters } = parseFilters(query)
    const matching = (filters: Partial<Record<string, string[]>>) => this.#networks.parts(withFilters(query, filters))
    const [parts, unused] = await Promise.all([matching(filters), dangling && matching({ dangling })])
    const passes = (part: Part) => unused?.some(({ details }) => details.Id === part.details.Id)
    // A network is dangling only if all its parts are.
    const hasUse = ({ parts }: Network) =>
      dangling?.some((each) => /^(true|1)$/.test(each)) ? parts.every(passes) : parts.some(passes)
    return (await this.#networks.all(parts))
      .filter((network) => (id?.some((each) => network.id.includes(each)) ?? true) && (!dangling || hasUse(network)))
      .map(clientDetails)
  }

  /** @param reference a name, an ID or the start of an ID. @throws PluginError 404 */
  async inspect(reference: string, query = ''): Promise<NetworkDetails> {
    const scope = new URLSearchParams(query).get('scope')
    const parts = await this.#networks.parts(scope ? withFilters('', { scope: [scope] }) : '')
    return clientDetails(
      await this.#networks.withContainers(findNetwork(await this.#networks.all(parts), reference), query),
    )
  }

  /** @param hosts where the network is needed first. Undefined if that is not known */
  create(request: NetworkRequest, hosts: readonly Host[] | undefined, query = ''): Promise<CreatedNetwork> {
    return this.#networks.create(request, hosts, query)
  }

  remove(reference: string, query = ''): Promise<void> {
    return this.#networks.remove(reference, query)
  }

  /** The requests that would create these networks again. Leaves out the networks that do not span hosts. */
  async requestsOf(names: readonly string[]): Promise<NetworkRequest[]> {
    return (await this.#networks.all())
      .filter(({ name, isSpanning }) => isSpanning && names.includes(name))
      .map(requestOf)
  }

  /** The addresses of the containers that hosts have last announced, by name. Those of a host that is down are known only this way. */
  async announcedContainers(host: string): Promise<Map<string, Predecessor>> {
    return announcedContainers((await this.#registry.announcements()).get(host))
  }

  /** Extends the container's networks to its host, and sets their names, the addresses and the name servers in `request`. */
  async prepareContainer(host: Host, container: NewContainer): Promise<void> {
    const { name, request, predecessor, hasReplicas, overlapsPredecessor = false, declaredNetworks = [] } = container
    const { HostConfig } = request
    const ownServers = HostConfig.Dns ?? []
    const labels: Labels = {
      ...withoutSuccessorLabels(request.Labels),
      ...successorLabels(host, [], predecessor, overlapsPredecessor),
      [nameserversLabel]: `${ownServers}`,
      ...(hasReplicas && { [replicaLabel]: 'true' }),
    }
    request.Labels = labels
    const mode = HostConfig.NetworkMode || 'default'
    const requested = request.NetworkingConfig?.EndpointsConfig ?? {}
    const isNetwork = (reference: string) =>
      !['default', ...predefinedNames].includes(reference) && !reference.startsWith('container:')
    const references = [...new Set([mode, ...Object.keys(requested)])].filter(isNetwork)
    if (references.length === 0) return
    const [networks, announcements] = await Promise.all([this.#networks.all(), this.#registry.announcements()])
    Object.assign(labels, successorLabels(host, networks, predecessor, overlapsPredecessor))
    const endpoints: Record<string, Endpoint | null> = Object.fromEntries(
      Object.entries(requested).filter(([key]) => !isNetwork(key)),
    )
    const parts: Part[] = []
    for (const reference of references) {
      const network = findNetwork(networks, reference)
      const part = await this.#partOn(host, network, labels)
      const { Name } = part.details
      if (reference === mode) HostConfig.NetworkMode = Name
      endpoints[Name] = await this.#endpoint(network, part, requested[reference] ?? endpoints[Name], {
        name,
        labels,
      })
      parts.push(part)
    }
    request.NetworkingConfig = { EndpointsConfig: endpoints }
    const spanning = parts.filter(({ slice }) => slice)
    if (hasReplicas && predecessor === undefined && spanning.length > 0) await this.#warnOfSingleReplica(labels)
    const open = spanning.filter(({ details }) => !details.Internal)
    // Docker gives out a neighbour's address in the first network that both share. Other hosts cannot reach a local network.
    const isLocal = ({ slice, details }: Part) =>
      !slice && details.Driver === 'bridge' && details.Name !== privateNetworkName
    if (parts.some(isLocal) && !Object.values(endpoints).some((each) => each?.GwPriority))
      for (const { details } of open) endpoints[details.Name] = { ...endpoints[details.Name], GwPriority: 1 }
    const { slice } = open[0] ?? spanning[0] ?? {}
    const hostServers = announcements.get(host.name)?.networks?.nameservers ?? []
    // On older engines, Compose connects all networks but the first after it has created the container.
    const maySpanLater = networks.some(
      ({ isSpanning, parts }) =>
        isSpanning &&
        projectLabel in labels &&
        parts[0].details.Labels?.[projectLabel] === request.Labels[projectLabel],
    )
    const listener = slice
      ? gatewayOf(slice)
      : maySpanLater || privateNetworkName in endpoints
        ? hostServers[0]
        : undefined
    if (!listener) return
    const joined = networks.filter(({ name }) => Object.hasOwn(endpoints, name) || declaredNetworks.includes(name))
    const directServers = await directNameservers(host, joined, listener)
    HostConfig.Dns = [...new Set([listener, ...(ownServers.length > 0 ? ownServers : hostServers), ...directServers])]
  }

  /** `POST /networks/REFERENCE/connect` or `/disconnect`, for a container of this host. */
  async changeConnection(
    host: Host,
    reference: string,
    action: 'connect' | 'disconnect',
    body: { Container: string; EndpointConfig?: EndpointSettings | null },
    query = '',
  ): Promise<void> {
    const network = findNetwork(await this.#networks.all(), reference)
    const send = (body: unknown) =>
      host.engine.call<void>('POST', `/networks/${encodeURIComponent(network.name)}/${action}${query}`, body)
    if (action === 'disconnect') return send(body)
    const { Name, Config, State } = await host.engine.containers.inspect(body.Container)
    const labels = Config.Labels ?? {}
    const part = await this.#partOn(host, network, labels)
    // Compose prefixes the name of a replacement until it has removed the predecessor.
    const { name } = splitPhase(Name.replace(/^\/[0-9a-f]{12}_/, ''))
    const EndpointConfig = await this.#endpoint(network, part, body.EndpointConfig, { name, labels })
    if (State.Running) await this.#untilRouted(host, await this.#named([network.name]))
    await send({ ...body, EndpointConfig })
  }

  /** Resolves when the container may start: each reachable host of its networks has the routes to this host. */
  async untilRouted(host: Host, container: ContainerDetails): Promise<void> {
    const names = Object.keys(container.NetworkSettings?.Networks ?? {})
    const prepare = async (): Promise<void> => {
      const networks = await this.#named(names)
      await Promise.all([this.#untilRouted(host, networks), this.#warnOfInternalNames(host, container, networks)])
    }
    const [isRestored] = await Promise.all([this.restoreParts(host, container), prepare()])
    if (isRestored) await prepare()
  }

  /** A prune removes a host's part while its containers are stopped, although other hosts use the network. Docker then cannot start them. @returns whether a part was missing */
  async restoreParts(host: Host, { Id, Config, NetworkSettings }: ContainerDetails): Promise<boolean> {
    let isRestored = false
    for (const [name, endpoint] of Object.entries(NetworkSettings?.Networks ?? {})) {
      if (predefinedNames.includes(name) || endpoint.IPAddress) continue
      const local = await host.engine.call<NetworkDetails[]>('GET', '/networks')
      if (local.some((each) => (endpoint.NetworkID ? each.Id === endpoint.NetworkID : each.Name === name))) continue
      const network = (await this.#networks.all()).find((each) => each.name === name && each.isSpanning)
      if (network === undefined) continue
      const { details } = await this.#partOn(host, network, Config.Labels ?? {})
      // For a stopped container, this replaces the endpoint, so no interruption leaves the container disconnected.
      const EndpointConfig = { ...endpoint, NetworkID: details.Id }
      await host.engine.containers.connect(Id, name, EndpointConfig)
      isRestored = true
    }
    return isRestored
  }

  /** Resolves when each reachable host sends new connections where the current phase of this container demands. */
  async untilForwarded(host: Host, id: string): Promise<void> {
    const [container, networks] = await Promise.all([host.engine.containers.inspect(id), this.#networks.all()])
    const claims = networks.flatMap((network) => {
      const slice = network.parts.find((part) => part.host === host)?.slice
      const claim = slice && claimOf(container, { id: network.id, slice }, addressOf(container, network.name))
      return claim ? [[network, claim] as const] : []
    })
    if (claims.length > 0) await this.#registry.untilForwarded(splitPhase(container.Name).name, new Map(claims))
  }

  /** Spares `present` its own request. */
  async readIds(): Promise<void> {
    for (const { details, id } of await this.#networks.parts()) this.#clientIds.set(details.Id, id)
  }

  /** Changes containers into what the client asked for: cluster-wide network IDs, and the client's aliases and name servers. */
  async present(containers: readonly (ContainerSummary | ContainerDetails)[]): Promise<void> {
    const endpoints: Endpoint[] = containers.flatMap((each) => Object.values(each.NetworkSettings?.Networks ?? {}))
    const unknown = endpoints.flatMap(({ NetworkID: id }) => (id && !this.#clientIds.has(id) ? id : []))
    if (unknown.length > 0) await this.readIds()
    for (const endpoint of endpoints) {
      endpoint.NetworkID &&= this.#clientIds.get(endpoint.NetworkID) ?? endpoint.NetworkID
      endpoint.Aliases &&= endpoint.Aliases.map(clientAlias)
      endpoint.DNSNames &&= endpoint.DNSNames.map(clientAlias)
    }
    for (const container of containers) {
      if (!('Config' in container)) continue
      const servers = container.Config.Labels?.[nameserversLabel]
      if (servers !== undefined) container.HostConfig.Dns = servers.split(',').filter(Boolean)
    }
  }

  /** Sends no request if all names are those of Docker's predefined networks, and then returns none. */
  async #named(names: readonly string[]): Promise<Network[]> {
    if (names.every((name) => predefinedNames.includes(name))) return []
    return (await this.#networks.all()).filter(({ name }) => names.includes(name))
  }

  async #untilRouted(host: Host, networks: readonly Network[]): Promise<void> {
    const spanning = networks.filter(({ isSpanning }) => isSpanning)
    if (spanning.length === 0) return
    await this.#registry.untilRouted(host.name, spanning).catch((error) => {
      if (error instanceof PluginError) throw error
      // Routes stay in place without the registry, so an existing container may start.
      this.#cluster.log(`Cannot check the routes between the hosts: ${messageOf(error)}`)
    })
  }

  async #warnOfInternalNames(host: Host, container: ContainerDetails, networks: readonly Network[]): Promise<void> {
    const warning = await internalNamesWarning(host, container, networks)
    if (warning === undefined || this.#warned.has(warning)) return
    this.#warned.add(warning)
    this.#cluster.log(warning)
  }

  /** Docker cannot change the aliases of a container, and Compose keeps the first container when it scales a service up. */
  async #warnOfSingleReplica(labels: Labels): Promise<void> {
    const service = labels['com.docker.compose.service']
    const label = ['project', 'service', 'config-hash', 'oneoff']
      .map((key) => `com.docker.compose.${key}`)
      .map((key) => `${key}=${labels[key]}`)
    const path = `/containers/json?all=1&${filterQuery({ label })}`
    for (const { host, value } of await this.#cluster.hosts.collect<ContainerSummary[]>(path)) {
      const single = value.find(({ Labels }) => !(replicaLabel in Labels))
      if (single === undefined || this.#warned.has(single.Id)) continue
      this.#warned.add(single.Id)
      this.#cluster.log(
        `Warning: on ${host.name}, the name ${service} resolves only to ${single.Names[0]?.slice(1)}, which was created before the service had replicas. To resolve all replicas there, run "up" again with "--force-recreate ${service}".`,
      )
    }
  }

  async #partOn(host: Host, { name, parts }: Network, labels: Labels): Promise<Part> {
    return parts.find((part) => part.host === host) ?? this.#networks.extend(name, host, labels[projectLabel])
  }

  async #endpoint(
    network: Network,
    part: Part,
    requested: Endpoint | null | undefined,
    { name, labels }: Identity,
  ): Promise<Endpoint> {
    const { host, details, slice } = part
    const { NetworkID: _, ...endpoint } = requested ?? {}
    const overlapsPredecessor = addressLabels.predecessor in labels
    // The container has another name while it replaces its predecessor.
    if (name !== '' && (overlapsPredecessor || labels[addressLabels.inherited]))
      endpoint.Aliases = [...new Set([...(endpoint.Aliases ?? []), name])]
    if (slice === undefined) return endpoint
    if (replicaLabel in labels)
      endpoint.Aliases &&= endpoint.Aliases.map((alias) =>
        alias === name ? alias : clientAlias(alias) + replicaSuffix,
      )
    const wanted = endpoint.IPAMConfig?.IPv4Address
    if (wanted && !contains(slice, wanted))
      throw new Refusal(
        `the address ${wanted} is outside ${subnetText(slice)}, the range of the network ${details.Name} on ${host.name}. Remove the address, or give the network its own subnet`,
      )
    if (wanted || name === '' || labels['com.docker.compose.oneoff'] === 'True') return endpoint
    const [local, claimed] = await Promise.all([
      containersIn(host, details.Name),
      this.#claimedElsewhere(network, host),
    ])
    const used = local.map((each) => addressOf(each, details.Name))
    const taken = new Set([
      ...used,
      ...claimed,
      ...local.flatMap(({ Labels }) => inheritanceIn(Labels, slice).inherited),
    ])
    const at = performance.now()
    for (const [address, reservation] of this.#reservations) {
      if (at - reservation.at > reservationTime) this.#reservations.delete(address)
      else if (reservation.name !== name) taken.add(address)
    }
    const { predecessor, inherited } = inheritanceIn(labels, slice)
    // Reusing an inherited address limits a replica to two addresses on each host.
    const preferred = inherited.filter((each) => !overlapsPredecessor || ![predecessor, ...used].includes(each))
    const IPv4Address = fixedAddress(slice, name, preferred, new Set([...taken, ...inherited]))
    if (IPv4Address === undefined) return endpoint
    this.#reservations.set(IPv4Address, { name, at })
    return { ...endpoint, IPAMConfig: { ...endpoint.IPAMConfig, IPv4Address } }
  }

  /** The addresses that the containers of other hosts have inherited. For a host that is down, the registry has its last claims. */
  async #claimedElsewhere({ name, id, parts }: Network, own: Host): Promise<string[]> {
    const listed = parts.map(async ({ host, slice }) =>
      slice && host !== own
        ? (await containersIn(host, name)).flatMap(({ Labels }) => inheritanceIn(Labels, slice).inherited)
        : [],
    )
    const [announcements, ...lists] = await Promise.all([this.#registry.announcements(), ...listed])
    const announced = [...announcements]
      .flatMap(([host, { networks }]) =>
        parts.some((part) => part.host.name === host) ? [] : (networks?.claims ?? []),
      )
      .flatMap(({ network, addresses }) => (id.startsWith(network) ? addresses : []))
    return [...announced, ...lists.flat()]
  }
}

function addressOf({ NetworkSettings }: Pick<ContainerSummary, 'NetworkSettings'>, network: string): string {
  const { IPAMConfig, IPAddress } = NetworkSettings?.Networks?.[network] ?? {}
  return IPAMConfig?.IPv4Address || IPAddress || ''
}
