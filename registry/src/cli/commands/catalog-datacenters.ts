/** `catalog datacenters`: lists the datacenters, nearest first. */
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { defineCommand, tooManyArguments } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const datacenters = defineCommand({
  usage: 'catalog datacenters [options]',
  help: `Lists the local datacenter first, then the others in order of round-trip time.

    $ registry catalog datacenters`,
  errorPrefix: 'Error listing datacenters',
  idleFlags: [datacenterFlag, staleFlag],
  flags: [formatFlag],
  async run(call) {
    if (call.args.length > 0) return tooManyArguments(call, '0')
    const { value } = await call.client.catalog.datacenters()
    if (!printedAsJson(call, value)) for (const name of value) call.out(name)
    return 0
  },
})
