/** `catalog nodes`: lists the nodes of a datacenter. */
import type { NodeShape } from '../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand, type Invocation, tooManyArguments } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { nodeMetaFilters, nodeMetaFlag } from './shared/node-meta-flag.ts'

export const nodes = defineCommand({
  usage: 'catalog nodes [options]',
  help: `    $ registry catalog nodes -near=_agent
    $ registry catalog nodes -service=web -node-meta=rack=r1
    $ registry catalog nodes -filter='Meta.rack != r1'`,
  errorPrefix: 'Error listing nodes',
  flags: [
    datacenterFlag,
    staleFlag,
    formatFlag,
    booleanFlag('detailed', 'Also show full node IDs, tagged addresses and metadata.'),
    stringFlag('filter', 'expression', 'List only nodes that match this filter expression.'),
    stringFlag(
      'near',
      'node',
      'Sort by round-trip time from this node. Use _agent for the agent that receives the request.',
    ),
    nodeMetaFlag,
    stringFlag('service', 'name', 'List only nodes that provide this service.'),
  ],
  async run(call) {
    const { client, flags, out } = call
    if (call.args.length > 0) return tooManyArguments(call, '0')
    const { filter = '', near = '', service = '' } = flags
    const options = {
      ...(filter === '' ? {} : { filter }),
      ...(near === '' ? {} : { near }),
      nodeMeta: nodeMetaFilters(call),
    }
    const found = service === '' ? (await client.catalog.nodes(options)).value : await nodesOf(call, service, options)
    if (printedAsJson(call, found)) return 0
    if (found.length === 0) {
      call.reportEmpty('No nodes match the given query - try expanding your search.')
      return 0
    }
    for (const line of columns(flags.detailed ? detailed(found) : plain(found))) out(line)
    return 0
  },
})

/** The nodes of a service, without duplicates. */
async function nodesOf(
  { client }: Invocation,
  service: string,
  options: { filter?: string; near?: string; nodeMeta: string[] },
): Promise<NodeShape[]> {
  const { value } = await client.catalog.service(service, options)
  const nodes = new Map<string, NodeShape>()
  for (const { ID, Node, Address, Datacenter, TaggedAddresses, NodeMeta } of value) {
    if (!nodes.has(Node)) nodes.set(Node, { ID, Node, Address, Datacenter, TaggedAddresses, Meta: NodeMeta })
  }
  return [...nodes.values()]
}

const plain = (nodes: readonly NodeShape[]) => [
  ['Node', 'ID', 'Address', 'DC'],
  ...nodes.map(({ Node, ID, Address, Datacenter }) => [Node, ID.slice(0, 8), Address, Datacenter]),
]

const detailed = (nodes: readonly NodeShape[]) => [
  ['Node', 'ID', 'Address', 'DC', 'TaggedAddresses', 'Meta'],
  ...nodes.map(({ Node, ID, Address, Datacenter, TaggedAddresses, Meta }) => {
    return [Node, ID, Address, Datacenter, pairs(TaggedAddresses), pairs(Meta)]
  }),
]

const pairs = (map: Record<string, string> | null) =>
  Object.entries(map ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(', ')
