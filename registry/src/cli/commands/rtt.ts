/** `rtt`: estimates the round trip between two nodes from their coordinates. */
import type { Client } from '../../client/client.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { roundTrip } from '../../gossip/coordinate.ts'
import type { Coordinate } from '../../model.ts'
import { defineCommand, during, RemediableError, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { coordinatesBySegment } from './shared/coordinates.ts'

export const rtt = defineCommand({
  usage: 'rtt [options] node1 [node2]',
  help: `The result is estimated from network coordinates; no packets are sent between the nodes. If you omit node2, the
agent's own node is used.

    $ registry rtt host2
    $ registry rtt host1 host2
    $ registry rtt -wan host1.dc1 host1.dc2`,
  errorPrefix: 'Error getting coordinates',
  flags: [
    formatFlag,
    booleanFlag(
      'wan',
      'Use WAN coordinates to compare servers in any datacenter. Specify the names as node.datacenter.',
    ),
  ],
  async run(call) {
    const { client, flags, args, out, err } = call
    const [from, second] = args
    if (from === undefined || args.length > 2) throw new WrongUsage('One or two node names must be specified')
    const { wan } = flags
    const to = second ?? (await during('Unable to look up agent info', agentName(client, wan)))
    if (wan && [from, to].some((name) => serverName(name) === undefined))
      throw new WrongUsage('Node names must be specified as <node name>.<datacenter> with -wan')
    const coordinates = wan ? await serverCoordinates(client, [from, to]) : await nodeCoordinates(client, [from, to])
    for (const [at, name] of [from, to].entries()) {
      if (coordinates[at]?.size) continue
      throw new RemediableError(
        `Could not find a coordinate for node "${name}"`,
        'Run "members" to list the node names. A node that has just joined needs a few seconds to get a coordinate.',
      )
    }
    const [a, b] = coordinates as [Map<string, Coordinate>, Map<string, Coordinate>]
    const estimated = roundTrip(a, b)
    if (estimated === undefined) {
      err(`The nodes "${from}" and "${to}" share no network segment`)
      return 1
    }
    if (printedAsJson(call, { From: from, To: to, Milliseconds: estimated, Pool: wan ? 'wan' : 'lan' })) return 0
    out(`Estimated ${from} <-> ${to} rtt: ${estimated.toFixed(3)} ms (using ${wan ? 'WAN' : 'LAN'} coordinates)`)
    return 0
  },
})

async function agentName(client: Client, wan: boolean): Promise<string> {
  const { NodeName, Datacenter } = (await client.agent.self()).value.Config
  return wan ? `${NodeName}.${Datacenter}` : NodeName
}

/** Names of nodes may have dots, those of datacenters have none. */
function serverName(name: string): { node: string; datacenter: string } | undefined {
  const dot = name.lastIndexOf('.')
  return dot <= 0 || dot === name.length - 1 ? undefined : { node: name.slice(0, dot), datacenter: name.slice(dot + 1) }
}

async function nodeCoordinates(client: Client, names: readonly string[]): Promise<Map<string, Coordinate>[]> {
  const { value } = await client.coordinate.nodes()
  return names.map((name) => coordinatesBySegment(value, name))
}

async function serverCoordinates(client: Client, names: readonly string[]): Promise<Map<string, Coordinate>[]> {
  const { value } = await client.coordinate.datacenters()
  return names.map((name) => {
    const server = serverName(name)
    const there = value.find(({ Datacenter }) => Datacenter === server?.datacenter)
    return coordinatesBySegment(there?.Coordinates ?? [], server?.node ?? '')
  })
}
