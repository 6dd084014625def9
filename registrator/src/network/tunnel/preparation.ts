/** `registrator network prepare`: gives a host its subnet and its first peers before its agent runs inside the tunnel. */
import type { CatalogServiceShape } from 'registry/client'
import { parseEndpoint, type TunnelHostShape, tunnelAddressOf } from 'registry/network-peers'
import { freeSubnet, parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import type { NetworkContext } from '../context.ts'
import { foreignRoutes, noSubnetText } from '../foreign-routes.ts'
import { registrationOf } from '../host-entries.ts'
import { hostsFileOf, readSavedCatalog, type SavedCatalog } from '../saved-catalog.ts'
import { loadPeerTable, savePeerTable } from './peer-file.ts'
import { mergedHosts, type PeerTable, rowFault } from './peer-table.ts'

interface PreparationInput {
  Host: string
  /** Undefined for the first host, and for a member that moves into the tunnel. */
  Hosts?: TunnelHostShape[]
  /** The names in `Hosts` of the hosts outside the tunnel. */
  Outside?: string[]
}

type Saved = { catalog: SavedCatalog; table: PeerTable }

/** @returns this host's tunnel address @throws Error before anything is saved, if the input is wrong or Docker refuses */
export async function prepare(context: NetworkContext, text: string): Promise<string> {
  const { docker, tools, privateKeyFile, mtu } = context
  const input = parseInput(text)
  const before = {
    catalog: (await readSavedCatalog(context)) ?? { host: input.Host, instances: [] },
    table: await loadPeerTable(context),
  }
  const { catalog, table } = input.Hosts ? admitted(input, input.Hosts, before) : await moved(input, before, context)
  const own = table.Hosts.find(({ Name }) => Name === input.Host)
  const publicKey = await tools.publicKey(privateKeyFile)
  if (own?.PublicKey !== publicKey)
    throw new Error(
      `standard input: expected a row for ${input.Host} with this host's key ${publicKey}, received ${own?.PublicKey ?? 'none'}. Join again with a new token`,
    )
  await docker.ensure(parseSubnet(own.Subnet) as Subnet, mtu)
  await savePeerTable(context, table)
  await tools.write(hostsFileOf(privateKeyFile), JSON.stringify(catalog))
  return tunnelAddressOf(own)
}

function admitted({ Host, Outside }: PreparationInput, rows: readonly TunnelHostShape[], before: Saved): Saved {
  const isOutside = ({ Name }: TunnelHostShape) => Outside?.includes(Name) === true
  const hosts = rows.filter((row) => !isOutside(row))
  // A host that joins the same cluster again keeps the routes to the other hosts' containers.
  const known = before.catalog.instances.filter(({ Node, ServiceMeta }) =>
    hosts.some(({ Name, PublicKey }) => Name === Node && PublicKey === ServiceMeta?.['public-key']),
  )
  return {
    catalog: { host: Host, instances: [...known, ...rows.filter(isOutside).map(instanceOf)] },
    table: { Hosts: hosts, Devices: [] },
  }
}

function instanceOf({ Name, Subnet, PublicKey, Port, Endpoint }: TunnelHostShape): CatalogServiceShape {
  const { address = '', port = Port } = parseEndpoint(Endpoint) ?? {}
  const entry = registrationOf({ subnet: parseSubnet(Subnet) as Subnet, publicKey: PublicKey, address, port }, {})
  return {
    ID: '',
    Node: Name,
    Address: address,
    Datacenter: '',
    TaggedAddresses: null,
    NodeMeta: null,
    ServiceID: entry.ID,
    ServiceName: entry.Name,
    ServiceTags: [],
    ServiceMeta: entry.Meta ?? {},
    ServiceAddress: address,
    ServicePort: port,
  }
}

async function moved({ Host }: PreparationInput, before: Saved, context: NetworkContext): Promise<Saved> {
  const { docker, tools, privateKeyFile, port, tunnel } = context
  const { own, others } = mergedHosts(before.catalog.host, before.catalog.instances, before.table)
  const foreign = foreignRoutes(await tools.routing())
  const subnet =
    own?.subnet ?? (await docker.subnet()) ?? freeSubnet([...foreign, ...others].map((each) => each.subnet))
  if (subnet === undefined) throw new Error(noSubnetText(foreign))
  const row = {
    Name: Host,
    PublicKey: await tools.publicKey(privateKeyFile),
    Subnet: subnetText(subnet),
    Port: port,
    Endpoint: tunnel?.endpoint ?? '',
  }
  const peers = before.table.Hosts.filter(({ Name }) => Name !== Host && Name !== before.catalog.host)
  return {
    catalog: { ...before.catalog, host: Host },
    table: { Hosts: [...peers, row], Devices: before.table.Devices },
  }
}

function parseInput(text: string): PreparationInput {
  let input: Partial<PreparationInput> | null = null
  try {
    input = JSON.parse(text)
  } catch {}
  const { Host, Hosts, Outside } = input ?? {}
  if (typeof Host !== 'string' || Host === '' || ![Hosts ?? [], Outside ?? []].every(Array.isArray))
    throw new Error(
      `standard input: expected JSON such as {"Host": "host1"}, with optional lists "Hosts" and "Outside", received ${JSON.stringify(text.slice(0, 80))}`,
    )
  for (const [at, row] of (Hosts ?? []).entries()) {
    const fault = rowFault({ ...row })
    if (fault !== undefined) throw new Error(`standard input: Hosts[${at}].${fault}`)
  }
  return input as PreparationInput
}
