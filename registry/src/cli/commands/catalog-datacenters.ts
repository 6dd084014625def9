/** `catalog datacenters`: lists the datacenters, nearest first. */
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { defineCommand, tooManyArguments } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const datacenters = defineCommand({
  usage: 'catalog datacenters [options]',
  help: `The nearest first, after the own one.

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
