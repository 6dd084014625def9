/** `catalog services`: lists the services of a datacenter. */
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand, type Invocation, tooManyArguments } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { nodeMetaFilters, nodeMetaFlag } from './shared/node-meta-flag.ts'

export const services = defineCommand({
  usage: 'catalog services [options]',
  help: `    $ registry catalog services -tags
    $ registry catalog services -node=host1`,
  errorPrefix: 'Error listing services',
  flags: [
    datacenterFlag,
    staleFlag,
    formatFlag,
    stringFlag('node', 'name', 'List only the services on the node with this name or ID.'),
    nodeMetaFlag,
    booleanFlag('tags', 'Also show the tags of each service.'),
  ],
  async run(call) {
    const { client, flags, out } = call
    if (call.args.length > 0) return tooManyArguments(call, '0')
    const found = flags.node
      ? await servicesOf(call, flags.node)
      : (await client.catalog.services({ nodeMeta: nodeMetaFilters(call) })).value
    if (printedAsJson(call, found)) return 0
    const names = Object.keys(found).sort()
    if (names.length === 0) {
      call.reportEmpty('No services match the given query - try expanding your search.')
      return 0
    }
    const rows = names.map((name) => [name, [...(found[name] ?? [])].sort().join(',')])
    for (const line of flags.tags ? columns(rows, 6) : names) out(line)
    return 0
  },
})

/** The services of a node by name, with the tags of all instances. */
async function servicesOf({ client }: Invocation, node: string): Promise<Record<string, string[]>> {
  const { value } = await client.catalog.node(node)
  const tags = new Map<string, Set<string>>()
  for (const { Service, Tags } of Object.values(value?.Services ?? {})) {
    tags.set(Service, new Set([...(tags.get(Service) ?? []), ...(Tags ?? [])]))
  }
  return Object.fromEntries([...tags].map(([name, all]) => [name, [...all]]))
}
