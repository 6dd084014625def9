/**
 * Decides what the DNS listener does with a container's query. Serves only names for which the kernel has rules.
 *
 * A program may send a query in its first millisecond. If the answer depends on the client, the query waits until Docker has reported the
 * container, and until the project's other hosts accept the container's packets, so that the first connection succeeds.
 */
import type { Millis } from 'registry/model'
import type { Destination, ProjectContainer } from 'registry/projects'
import type { NetworkEndpoint } from 'registry/spanning-networks'
import { contains, parseSubnet, pool, type Subnet } from '../../subnet.ts'
import type { ContainerObserver } from '../containers/container-observer.ts'
import type { ProjectNameSource, ProjectPlan } from '../containers/listed-projects.ts'
import { MemberNames } from '../containers/member-names.ts'
import type { SpanningContainer } from '../spanning/local-parts.ts'
import { addressOfReverseName, isResponsive, type PeerLookups, SpanningNames } from '../spanning/spanning-names.ts'
import type { SpanningPlan } from '../spanning/spanning-plan.ts'
import type { Endpoint, NameSource, Resolution } from './name-listener.ts'
import { isNewContainer } from './new-containers.ts'

interface ServedNames {
  projects?: ProjectPlan | undefined
  memberNames: MemberNames
  spanning?: SpanningPlan | undefined
  /** The ids of all running containers, by their addresses. */
  owners: ReadonlyMap<string, string>
  /** The revision of the observation that this is from. */
  revision: number
}

/** A query of a project's container for a name of the project. Without a destination, no container has the name. */
export interface Lookup {
  client: ProjectContainer
  name: string
  destination: Destination | undefined
}

interface ContainerNamesOptions extends PeerLookups {
  observer: Pick<
    ContainerObserver,
    'revision' | 'nameservers' | 'fallbackNameservers' | 'hasChangedSince' | 'isAheadOf'
  >
  /** Where the registry answers containers of the private network. Other containers use its port 53. */
  dns: Endpoint
  projectNames: ProjectNameSource
  onLookup?: (lookup: Lookup) => void
  pause: (time: Millis) => Promise<void>
  /** The wall clock. */
  now: () => Millis
}

/** The longest that a query waits. Docker gives up after 4 s. */
const waitMax: Millis = 3_000
/** Time for the event of a starting container to arrive. It limits the wait of build steps, which Docker never reports. */
const eventDelay: Millis = 100
/** The longest that the lookup of another host waits for Docker's latest events. */
const peerWaitMax: Millis = 1_500

export class ContainerNames implements NameSource {
  readonly #options: ContainerNamesOptions
  /** Clients that Docker did not report in time, such as build steps. Valid until Docker's next event. */
  readonly #unknownClients = new Set<string>()
  readonly #spanning: SpanningNames
  #served: ServedNames
  #nextUpdate = Promise.withResolvers<void>()
  /** Resolves when the names of the first plan are served. */
  readonly ready = this.#nextUpdate.promise

  constructor(options: ContainerNamesOptions) {
    this.#options = options
    this.#spanning = new SpanningNames(options)
    this.#served = { memberNames: new MemberNames([], []), owners: new Map(), revision: 0 }
  }

  serve(names: ServedNames): void {
    if (names.revision !== this.#served.revision) this.#unknownClients.clear()
    this.#served = names
    this.#spanning.serve(names.spanning)
    if (names.projects) this.#options.projectNames.serve(names.projects)
    this.#nextUpdate.resolve()
    this.#nextUpdate = Promise.withResolvers()
  }

  isInSync(digest: string): boolean {
    const { observer, projectNames } = this.#options
    return this.#served.revision === observer.revision && projectNames.hasDigest(digest)
  }

  async localEndpoints(peer: string, networks: readonly string[], name: string): Promise<NetworkEndpoint[]> {
    const { observer, pause } = this.#options
    const { revision } = observer
    if (this.#served.revision < revision && contains(pool, peer)) {
      const expiry = pause(peerWaitMax).then(() => 'expired')
      while (
        this.#served.revision < revision &&
        (await Promise.race([this.#nextUpdate.promise, expiry])) !== 'expired'
      );
    }
    return this.#spanning.localEndpoints(peer, networks, name)
  }

  async resolve(client: string, name: string): Promise<Resolution> {
    const address = addressOfReverseName(name)
    const isSingleLabel = name !== '' && !name.includes('.')
    // Until its first plan, the process does not know the names of remote containers.
    if (this.#served.revision === 0) await this.#untilReady(client, undefined)
    const { memberNames } = this.#served
    const mayBeNeighbour = this.#options.projectNames.mayBeNeighbour(name, address)
    // The members of `rollcall` get other answers, and may ask from their address in another network.
    const mayBeMember =
      isSingleLabel || name.endsWith('.consul') || contains(pool, address) || memberNames.membersNamed(name).length > 0
    if (mayBeNeighbour || (mayBeMember && !contains(pool, client)) || this.#spanning.isInSlice(client))
      await this.#untilReady(client, mayBeNeighbour ? name : undefined)
    const container = this.#spanning.clientAt(client)
    if (container !== undefined) return this.#spanningResolution(container, client, name, address)
    // An unknown container may be in an internal network.
    return this.#spanning.isInSlice(client) ? { upstreams: [] } : this.#resolution(client, name, address)
  }

  async #spanningResolution(
    container: SpanningContainer,
    client: string,
    name: string,
    address: string,
  ): Promise<Resolution> {
    const { observer, onLookup, now } = this.#options
    const mayBeContainer = /^[\w.-]+$/.test(name) && !name.endsWith('.consul')
    const found = mayBeContainer
      ? await this.#spanning.find(container, name, isNewContainer(container.startedAt, now()))
      : []
    const [first] = found
    const asker = asProjectContainer(container.endpoints[0] as NetworkEndpoint)
    const isOfProject = asker.project !== '' && address === '' && first?.project === asker.project
    const destination = { outcome: 'other-hosts', containers: found.map(asProjectContainer) } as const
    if (isOfProject) onLookup?.({ client: asker, name, destination })
    if (first?.address) {
      const answer =
        address === '' ? { addresses: this.#addressesOf(found) } : { target: `${first.name}.${first.networkName}` }
      return { upstreams: [], answer }
    }
    const isSingleLabel = mayBeContainer && !name.includes('.')
    // The name of a stopped container must not lead to a service or a host of that name.
    if (first !== undefined && isSingleLabel) return { upstreams: [], answer: { addresses: [] } }
    const { upstreams, ...rest } = this.#resolution(client, name, address)
    const isMember = this.#served.memberNames.memberAddresses.has(client)
    if (asker.project !== '' && isSingleLabel && !isMember && !rest.answer)
      onLookup?.({ client: asker, name, destination: undefined })
    // After a failure, Docker asks the container's next name server. Docker 20.10 waits for that server even in an internal network.
    if (container.resolver === 'none') return { answer: { addresses: [] }, upstreams: [] }
    if (container.resolver === 'own' || upstreams.length === 0) return { ...rest, upstreams: [] }
    return {
      ...rest,
      upstreams: [...upstreams, ...observer.fallbackNameservers.map((address) => ({ address, port: 53 }))],
    }
  }

  #resolution(client: string, name: string, address: string): Resolution {
    const { memberNames } = this.#served
    const { observer, dns, projectNames } = this.#options
    const isMember = contains(pool, client) || memberNames.memberAddresses.has(client)
    const servers = observer.nameservers.map((each) => ({ address: each, port: 53 }))
    const upstreams = isMember ? [dns, ...servers.slice(1)] : servers
    if (address !== '') {
      const target =
        projectNames.neighbourName(client, address) ?? (isMember ? memberNames.memberName(address) : undefined)
      return target === undefined ? { upstreams } : { upstreams: [], answer: { target } }
    }
    const destination = projectNames.destination(client, name)
    const asker = projectNames.clientAt(client)
    // In the network `rollcall`, a single label may also be a service or a container of another project.
    const isOfProject = destination !== undefined || (!isMember && !name.includes('.'))
    if (asker !== undefined && isOfProject) this.#options.onLookup?.({ client: asker, name, destination })
    const { outcome, containers = [] } = destination ?? {}
    if (outcome === 'stopped') return { upstreams: [], answer: { addresses: [] } }
    if (outcome === 'other-hosts') return { upstreams: [], answer: { addresses: this.#addressesOf(containers) } }
    // A project's stopped container is not replaced by a container with the same name on another host.
    const members = isMember && outcome === undefined ? memberNames.membersNamed(name) : []
    if (members.length === 0) return { upstreams }
    // A service name or a public domain takes precedence over the name of a container on another host.
    return { upstreams: name.endsWith('.rollcall') ? [] : upstreams, answer: { addresses: this.#addressesOf(members) } }
  }

  /** Prefers the hosts that are alive, and among them the hosts that are not suspected. Never leaves out all containers. */
  #addressesOf(containers: readonly { host: string; address: string }[]): string[] {
    const alive = containers.filter(({ host }) => host === '' || this.#options.isAlive(host))
    const responsive = alive.filter(({ host }) => isResponsive(this.#options, host))
    return ([responsive, alive].find(({ length }) => length > 0) ?? containers).map(({ address }) => address)
  }

  /** @param neighbourName the name in the query, if it may lead to another host of the client's project */
  async #untilReady(client: string, neighbourName: string | undefined): Promise<void> {
    let timeout: Promise<'expired'> | undefined
    const expiry = () => {
      timeout ??= this.#options.pause(waitMax).then(() => 'expired' as const)
      return timeout
    }
    // Builds run in Docker's default network, whose gateway is the address of the listener.
    const mayBeBuildStep = contains(parseSubnet(`${this.#options.dns.address}/16`) as Subnet, client)
    while (!this.#isIdentified(client) && !this.#unknownClients.has(client)) {
      const waits = [this.#nextUpdate.promise, expiry(), ...(mayBeBuildStep ? [this.#untilQuiet()] : [])]
      if ((await Promise.race(waits)) === 'expired') this.#unknownClients.add(client)
    }
    if (neighbourName !== undefined) await this.#options.projectNames.untilAccepted(client, neighbourName, expiry)
  }

  async #untilQuiet(): Promise<'expired' | undefined> {
    const { pause, observer } = this.#options
    await pause(eventDelay)
    return observer.isAheadOf(this.#served.revision) ? undefined : 'expired'
  }

  /** An address passes to another container only after an event of the container that had it. */
  #isIdentified(client: string): boolean {
    const { owners, revision } = this.#served
    const id = owners.get(client)
    return id !== undefined && !this.#options.observer.hasChangedSince(id, revision)
  }
}

function asProjectContainer({ project, name, address, network, aliases }: NetworkEndpoint): ProjectContainer {
  const networks = [{ name: network, aliases, isInternal: false }]
  return { host: '', project, name, address, isRunning: address !== '', nameFault: undefined, networks }
}
