/** The containers on other hosts, and the names by which this host's containers know them, at one moment. Pure. */
import {
  addressInNetwork,
  connectingNetworks,
  type Destination,
  destinationsOf,
  namesInNetwork,
  type ProjectContainer,
  readProjects,
} from 'registry/projects'
import { networkName } from '../../docker/private-address.ts'
import { overlaps, parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import type { LocalContainer, LocalMember } from '../containers/local-containers.ts'
import type { Member } from '../containers/member-meta.ts'
import type { HostEntry } from '../host-entries.ts'
import { type Route, tunnel } from '../kernel-state.ts'
import { blockOf, projectPool } from './tunnel-addresses.ts'

/** A project's container on this host, as other hosts know it. */
export type AttachedContainer = ProjectContainer & Pick<LocalContainer, 'attachments' | 'startedAt'>

type RemoteMember = Member & { host: string }

export class Neighbourhood {
  /** The local containers of projects by their addresses. */
  readonly clients: ReadonlyMap<string, AttachedContainer>
  /** All addresses of the local members of `rollcall`. */
  readonly memberAddresses: ReadonlySet<string>
  /** All names of the projects' containers on other hosts. */
  readonly remoteNames: ReadonlySet<string>
  readonly #local: readonly ProjectContainer[]
  readonly #remote: readonly ProjectContainer[]
  readonly #remoteMembers: readonly RemoteMember[]
  readonly #membersByName: Map<string, { member: RemoteMember }[]>
  readonly #destinations = new Map<ProjectContainer, Map<string, Destination>>()

  constructor(
    local: { containers: readonly AttachedContainer[]; members: readonly LocalMember[] },
    remote: { containers: readonly ProjectContainer[]; members: readonly RemoteMember[] },
  ) {
    this.#local = local.containers
    this.#remote = remote.containers
    this.#remoteMembers = remote.members
    this.clients = new Map(local.containers.flatMap((each) => each.attachments.map(({ address }) => [address, each])))
    this.memberAddresses = new Set(
      local.members.flatMap(({ attachments }) => attachments.map(({ address }) => address)),
    )
    this.remoteNames = new Set(
      remote.containers.flatMap((each) => each.networks.flatMap((network) => namesInNetwork(each, network))),
    )
    const named = remote.members.flatMap((member) =>
      namesInNetwork(member, { name: networkName, aliases: member.aliases }).map((name) => ({ name, member })),
    )
    this.#membersByName = Map.groupBy(named, ({ name }) => name)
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

  /** The members of `rollcall` on other hosts that have this name. */
  membersNamed(name: string): RemoteMember[] {
    return this.#membersByName.get(name)?.map(({ member }) => member) ?? []
  }

  /** The reverse name of a member of `rollcall` on another host. */
  memberName(address: string): string | undefined {
    const member = this.#remoteMembers.find((each) => each.address === address)
    return member && `${member.name}.${networkName}`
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
    const isOfHost = ({ address = '' }: { address?: string }) =>
      address === '' || overlaps(parseSubnet(address) as Subnet, block)
    found.remote.push(
      ...containers.filter((each) => names.includes(each.project) && [each, ...each.networks].every(isOfHost)),
    )
  }
  return found
}
