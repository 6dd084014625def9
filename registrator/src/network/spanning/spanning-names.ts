/**
 * Resolves names in the networks that span hosts, for the queries that Docker cannot answer itself.
 *
 * The catalog lags behind a container's start, and does not change without a leader. So the other hosts are asked directly if the
 * client has just started, or if the catalog has no running container with the name.
 */
import type { Millis } from 'registry/model'
import { namesInNetwork } from 'registry/projects'
import type { NetworkEndpoint } from 'registry/spanning-networks'
import { contains } from '../../subnet.ts'
import type { SpanningContainer } from './local-parts.ts'
import { endpointsIn, type RemotePart, type SpanningNetwork, type SpanningPlan } from './spanning-plan.ts'

/** `host` is '' for this host. */
type FoundEndpoint = NetworkEndpoint & { host: string; networkName: string }

export interface PeerLookups {
  /** The endpoints of another host that have this name. Undefined if the host does not reply. */
  askPeer: (address: string, networks: readonly string[], name: string) => Promise<NetworkEndpoint[] | undefined>
  isAlive: (host: string) => boolean
  /** Whether the agent suspects that the host has failed, which the cluster has not confirmed yet. */
  isSuspected: (host: string) => boolean
  now: () => Millis
}

/** A host that has not replied is not asked again for this time. */
const silentFor: Millis = 10_000

export class SpanningNames {
  readonly #peers: PeerLookups
  readonly #silentSince = new Map<string, Millis>()
  #networks = new Map<string, SpanningNetwork>()
  #clients = new Map<string, SpanningContainer>()
  /** By network id and name. */
  #endpoints = new Map<string, { endpoint: FoundEndpoint }[]>()
  #plan: SpanningPlan | undefined

  constructor(peers: PeerLookups) {
    this.#peers = peers
  }

  serve(plan: SpanningPlan | undefined): void {
    if (plan === this.#plan) return
    this.#plan = plan
    const { networks = [], containers = [] } = plan ?? {}
    this.#networks = new Map(networks.map((each) => [each.id, each]))
    this.#clients = new Map(containers.flatMap((each) => each.addresses.map((address) => [address, each])))
    const local = { host: '', endpoints: containers.flatMap(({ endpoints }) => endpoints) }
    const named = [local, ...networks.flatMap(({ remotes }) => remotes)].flatMap(({ host, endpoints }) =>
      endpoints.flatMap((each) => {
        const endpoint = { ...each, host, networkName: this.#networks.get(each.network)?.name ?? '' }
        // A withdrawn container counts as stopped, except for its ID, which is its host name, and its reverse name.
        const isHidden = (name: string) => each.isWithdrawn && !name.startsWith(each.id) && !addressOfReverseName(name)
        return namesOf(endpoint).map((name) => ({
          key: `${each.network} ${name}`,
          endpoint: isHidden(name) ? { ...endpoint, address: '' } : endpoint,
        }))
      }),
    )
    this.#endpoints = Map.groupBy(named, ({ key }) => key)
  }

  isInSlice(address: string): boolean {
    return [...this.#networks.values()].some(({ slice }) => contains(slice, address))
  }

  clientAt(address: string): SpanningContainer | undefined {
    return this.#clients.get(address)
  }

  /** Answers `askPeer` of the host with this tunnel address, for the networks that the two hosts share. */
  localEndpoints(hostAddress: string, networks: readonly string[], name: string): NetworkEndpoint[] {
    return networks
      .filter((id) => this.#networks.get(id)?.remotes.some((each) => each.hostAddress === hostAddress))
      .flatMap((id) => this.#known(id, name).filter(({ host }) => host === ''))
  }

  /**
   * Like Docker, returns the running containers of the client's first network that has the name. Without any, returns the stopped containers.
   * @param isNew the client has just started
   */
  async find(client: SpanningContainer, asked: string, isNew: boolean): Promise<FoundEndpoint[]> {
    const name = Object.hasOwn(client.links, asked) ? (client.links[asked] as string) : asked
    const networks = client.endpoints.flatMap(({ network }) => this.#networks.get(network) ?? [])
    const known = networks.flatMap(({ id }) => this.#known(id, name))
    const address = addressOfReverseName(name)
    const mayExist = known.length > 0 || !name.includes('.') || networks.some(({ subnet }) => contains(subnet, address))
    const isMissing = !known.some((each) => each.address !== '')
    const found = isNew || (mayExist && isMissing) ? await this.#updated(known, networks, name) : known
    const running = networks
      .map(({ id }) => found.filter((each) => each.network === id && each.address !== ''))
      .find((endpoints) => endpoints.length > 0)
    return running ?? found
  }

  #known(id: string, name: string): FoundEndpoint[] {
    return this.#endpoints.get(`${id} ${name}`)?.map(({ endpoint }) => endpoint) ?? []
  }

  /** Replaces the endpoints of each host that replies. Waits for suspected hosts only if no other host runs a container with the name. */
  async #updated(known: FoundEndpoint[], networks: SpanningNetwork[], name: string): Promise<FoundEndpoint[]> {
    const { askPeer, isAlive, isSuspected, now } = this.#peers
    const parts = networks.flatMap((network) => network.remotes.map((remote) => ({ ...remote, network })))
    const knownOn = (host: string) => known.filter((each) => each.host === host)
    const ask = async (host: string, shared: typeof parts) => {
      const before = knownOn(host)
      if (!isAlive(host) || Math.abs(now() - (this.#silentSince.get(host) ?? -Infinity)) < silentFor) return before
      const ids = shared.map(({ network }) => network.id)
      const reply = await askPeer((shared[0] as RemotePart).hostAddress, ids, name)
      if (reply === undefined) this.#silentSince.set(host, now())
      if (reply === undefined) return before
      return shared.flatMap(({ network, slice }) =>
        endpointsIn(network.id, slice, reply).map((each) => ({ ...each, host, networkName: network.name })),
      )
    }
    const requests = [...Map.groupBy(parts, ({ host }) => host)].map(([host, shared]) => ({
      host,
      reply: ask(host, shared),
    }))
    const early = await Promise.all(requests.map(({ host, reply }) => (isSuspected(host) ? knownOn(host) : reply)))
    const found = [...knownOn(''), ...early.flat()]
    if (found.some(({ host, address }) => address !== '' && isResponsive(this.#peers, host))) return found
    return [...knownOn(''), ...(await Promise.all(requests.map(({ reply }) => reply))).flat()]
  }
}

/** Whether the host is this host (''), or is alive and not suspected. */
export function isResponsive(
  { isAlive, isSuspected }: Pick<PeerLookups, 'isAlive' | 'isSuspected'>,
  host: string,
): boolean {
  return host === '' || (isAlive(host) && !isSuspected(host))
}

function namesOf(endpoint: FoundEndpoint): string[] {
  const { address, networkName, aliases } = endpoint
  const reverse = address === '' ? [] : [`${address.split('.').reverse().join('.')}.in-addr.arpa`]
  return [...namesInNetwork(endpoint, { name: networkName, aliases }), ...reverse]
}

/** '' for any other name. */
export function addressOfReverseName(name: string): string {
  return /^((?:\d+\.){4})in-addr\.arpa$/.exec(name)?.[1]?.split('.').slice(0, 4).reverse().join('.') ?? ''
}
