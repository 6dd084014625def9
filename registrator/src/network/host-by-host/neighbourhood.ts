/** The projects' containers on other hosts, and the names by which this host's containers know them, at one moment. Pure. */
import {
  addressInNetwork,
  connectingNetworks,
  type Destination,
  destinationsOf,
  namesInNetwork,
  type ProjectContainer,
} from 'registry/projects'
import type { AttachedContainer } from '../containers/listed-projects.ts'

export class Neighbourhood {
  /** The local containers of projects by their addresses. */
  readonly clients: ReadonlyMap<string, AttachedContainer>
  /** All names of the projects' containers on other hosts. */
  readonly remoteNames: ReadonlySet<string>
  readonly #local: readonly ProjectContainer[]
  readonly #remote: readonly ProjectContainer[]
  readonly #destinations = new Map<ProjectContainer, Map<string, Destination>>()

  constructor(local: readonly AttachedContainer[], remote: readonly ProjectContainer[]) {
    this.#local = local
    this.#remote = remote
    this.clients = new Map(local.flatMap((each) => each.attachments.map(({ address }) => [address, each])))
    this.remoteNames = new Set(
      remote.flatMap((each) => each.networks.flatMap((network) => namesInNetwork(each, network))),
    )
  }

  /** Where a name leads for the project's container that has this address. */
  destination(address: string, name: string): Destination | undefined {
    const client = this.clients.get(address)
    if (client === undefined) return undefined
    if (!this.#destinations.has(client))
      this.#destinations.set(client, destinationsOf(client, [...this.#local, ...this.#remote]))
    return this.#destinations.get(client)?.get(name)
  }

  /** The reverse name of a tunnel address, for the project's container that has the address `clientAddress`. */
  neighbourName(clientAddress: string, address: string): string | undefined {
    const client = this.clients.get(clientAddress)
    if (client === undefined) return undefined
    for (const other of this.#remote) {
      const network = connectingNetworks(client, other).find(
        ({ name }) => addressInNetwork(client, other, name) === address,
      )
      if (network !== undefined) return `${other.name}.${network.name}`
    }
    return undefined
  }
}
