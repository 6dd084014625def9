/** The containers that the named projects have on all hosts, at one moment. Pure. */
import { type Destination, destinationsOf, type ProjectContainer, readProjects } from 'registry/projects'
import { overlaps, parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import type { AttachedContainer } from '../firewall/project-rules.ts'
import type { HostEntry } from '../host-entries.ts'
import { type Route, tunnel } from '../kernel-state.ts'
import { blockOf, projectPool } from './tunnel-addresses.ts'

export class Neighbourhood {
  /** Local containers by their addresses. */
  readonly clients: ReadonlyMap<string, AttachedContainer>
  readonly remoteNames: ReadonlySet<string>
  readonly #all: readonly ProjectContainer[]
  readonly #destinations = new Map<ProjectContainer, Map<string, Destination>>()

  constructor(local: readonly AttachedContainer[], remote: readonly ProjectContainer[]) {
    this.#all = [...local, ...remote]
    this.clients = new Map(local.flatMap((each) => each.attachments.map(({ address }) => [address, each])))
    this.remoteNames = new Set(
      remote.flatMap(({ name, networks }) => [name.toLowerCase(), ...networks.flatMap(({ aliases }) => aliases)]),
    )
  }

  destination(address: string, name: string): Destination | undefined {
    const client = this.clients.get(address)
    if (client === undefined) return undefined
    if (!this.#destinations.has(client)) this.#destinations.set(client, destinationsOf(client, this.#all))
    return this.#destinations.get(client)?.get(name)
  }
}

/** `blocks`: the address blocks of the hosts that share a project with this host. */
type RemoteContainers = { remote: ProjectContainer[]; blocks: Map<string, Subnet>; warnings: string[] }

export function remoteContainers(
  names: readonly string[],
  others: readonly HostEntry[],
  routes: readonly Route[],
): RemoteContainers {
  const found: RemoteContainers = { remote: [], blocks: new Map(), warnings: [] }
  for (const { host, subnet, meta } of others) {
    const { projects, containers } = readProjects(host, meta)
    if (!projects.some((project) => names.includes(project))) continue
    const block = blockOf(subnet)
    const conflict = routes.find(
      (route) => route.device !== tunnel && route.subnet.bits >= projectPool.bits && overlaps(route.subnet, block),
    )
    if (conflict !== undefined) {
      found.warnings.push(
        `the project containers on ${host} (${subnetText(block)}) are unreachable: this host routes ${subnetText(conflict.subnet)} to ${conflict.device}`,
      )
      continue
    }
    found.blocks.set(host, block)
    // A host speaks for its own addresses alone.
    const isOfHost = ({ address }: ProjectContainer) =>
      address === '' || overlaps(parseSubnet(address) as Subnet, block)
    found.remote.push(...containers.filter((each) => names.includes(each.project) && isOfHost(each)))
  }
  return found
}
