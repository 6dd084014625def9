/** Docker networks as one cluster-wide resource. A network that spans hosts has the same subnet and, for clients, the same ID on each host. */
import type { Cluster } from '../engines/cluster.ts'
import type {
  ContainerDetails,
  ContainerRequest,
  ContainerSummary,
  EndpointSettings,
  NetworkDetails,
  NetworkRequest,
} from '../engines/docker-shapes.ts'
import type { Host } from '../engines/hosts.ts'
import { PluginError } from '../errors.ts'

export interface NetworkSurvey {
  /** By name. */
  networks: Record<string, { hosts: string[]; spansHosts: boolean }>
  /** The hosts that can join a network that spans hosts. */
  privateNetworkHosts: string[]
}

export interface NewContainer {
  /** The final name. Compose creates a replacement under a temporary name. '' if Docker chooses the name. */
  name: string
  request: ContainerRequest
  /** The container that this container replaces. */
  predecessor: ContainerSummary | undefined
  /** Whether the service has several replicas, so that its name must resolve to containers on other hosts as well. */
  hasReplicas: boolean
}

export class Networks {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async survey(): Promise<NetworkSurvey> {
    return { networks: {}, privateNetworkHosts: this.#cluster.hosts.all.map(({ name }) => name) }
  }

  /** @param query the client's query string, with its `?` */
  async list(query: string): Promise<NetworkDetails[]> {
    return (await this.#cluster.hosts.primary()).engine.call('GET', `/networks${query}`)
  }

  /** @param reference a name, an ID or the start of an ID. @throws PluginError 404 */
  async inspect(reference: string): Promise<NetworkDetails> {
    return (await this.#cluster.hosts.primary()).engine.call('GET', `/networks/${reference}`)
  }

  /** @param hosts where the network is needed first. Undefined if that is not known */
  async create(request: NetworkRequest, hosts: readonly Host[] | undefined): Promise<{ Id: string }> {
    const [first] = await Promise.all(
      (hosts ?? this.#cluster.hosts.all).map(({ engine }) =>
        engine.call<{ Id: string }>('POST', '/networks/create', request),
      ),
    )
    if (!first) throw new PluginError(500, 'no host')
    return first
  }

  async remove(reference: string): Promise<void> {
    const { Name } = await this.inspect(reference)
    for (const { host } of await this.#cluster.hosts.collect(`/networks/${Name}`))
      await host.engine.call('DELETE', `/networks/${Name}`)
  }

  /** Extends the container's networks to its host, and sets their names, the addresses and the name servers in `request`. */
  async prepareContainer(_host: Host, _container: NewContainer): Promise<void> {}

  /** `POST /networks/REFERENCE/connect` or `/disconnect`, for a container of this host. */
  async changeConnection(
    host: Host,
    reference: string,
    action: 'connect' | 'disconnect',
    body: { Container: string; EndpointConfig?: EndpointSettings | null },
  ): Promise<void> {
    await host.engine.call('POST', `/networks/${reference}/${action}`, body)
  }

  /** Resolves when the container may start: each reachable host of its networks has the routes to this host. */
  async untilRouted(_host: Host, _container: ContainerDetails): Promise<void> {}

  /** Changes containers into what the client asked for: cluster-wide network IDs, and the client's aliases and name servers. */
  async present(_containers: readonly (ContainerSummary | ContainerDetails)[]): Promise<void> {}
}
