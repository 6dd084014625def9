/** Reads what else uses this host's addresses at the ports that follow their service. */
import { listeningSocketsIn, socketTables } from 'registry/socket-table'
import type { HostTools } from '../host-tools.ts'
import { type PortOwner, portText } from './following-ports.ts'
import { type HostSockets, noSockets } from './port-plan.ts'

/** Reads nothing in a cluster without such ports, because the tables of a busy host are long. */
export async function readHostSockets(
  tools: Pick<HostTools, 'read' | 'addresses'>,
  owners: readonly PortOwner[],
): Promise<HostSockets> {
  const wanted = new Set(owners.flatMap(({ ports }) => ports.map(portText)))
  if (wanted.size === 0) return noSockets
  // A kernel without IPv6 lacks two of the tables.
  const tables = await Promise.all(
    socketTables.map(async ({ path, protocol }) =>
      listeningSocketsIn(await tools.read(path).catch(() => ''), protocol),
    ),
  )
  const listeners = tables
    .flat()
    .filter((socket) => wanted.has(portText(socket)))
    .map(({ host, port, protocol }) => ({ host: host.replace(/^::ffff:(?=.*\.)/, ''), port, protocol }))
  return { addresses: tools.addresses(), listeners }
}
