/** Reads the private network. Without a leader, the agent answers from its local data. */
import type { DeviceShape } from '../../../api/network-peers.ts'
import type { ClusterStatusShape, ServiceEntryShape } from '../../../api/shapes.ts'
import type { Client } from '../../../client/client.ts'
import { type NetworkEntry, type NetworkHost, networkHosts } from '../../../diagnosis/network-hosts.ts'
import { privateNetworkService } from '../../../model.ts'
import { rollcallOnly } from './rollcall-only.ts'

export interface NetworkListing {
  status: ClusterStatusShape
  entries: ServiceEntryShape[]
  hosts: NetworkHost[]
  devices: DeviceShape[]
}

export async function readNetwork(client: Client): Promise<NetworkListing> {
  const status = await rollcallOnly(client.operator.status())
  // An agent that has never found a cluster has no data, and reports that as an error.
  const options = { stale: status.Servers.Voters > 0 }
  const { Hosts, Devices } = (await client.network.peers(options)).value
  const { value: entries } = await client.health.service(privateNetworkService, options)
  const known: NetworkEntry[] = entries.map(({ Node, Service }) => entryOf(Node.Node, Service))
  // The catalog lacks the changes that the agent could not write while its paths were down.
  if (Hosts.length + Devices.length > 0) {
    const services = Object.values((await client.agent.services()).value)
    const own = services.find(({ Service }) => Service === privateNetworkService)
    if (own !== undefined) known.push(entryOf(status.Agent, own))
  }
  return { status, entries, hosts: networkHosts(known, Hosts), devices: Devices }
}

type EntryShape = Pick<ServiceEntryShape['Service'], 'ID' | 'Address' | 'Port' | 'Meta'>

const entryOf = (node: string, { ID, Address, Port, Meta }: EntryShape): NetworkEntry => ({
  node,
  id: ID,
  address: Address,
  port: Port,
  meta: Meta,
})
