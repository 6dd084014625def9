/** `event`: sends a user event to the agents of a datacenter. */
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { confirmedForAll } from '../confirmation.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { eventFilters, filterError } from './shared/event-filters.ts'

const usage = 'event [options] [payload]'

export const event = defineCommand({
  usage,
  help: `Agents that watch for events run their program: see "registry watch -help".

    $ registry event -name=deploy
    $ registry event -name=deploy -service=web v1.4`,
  errorPrefix: 'Error firing event',
  flags: [
    stringFlag('name', 'string', 'Name of the event.'),
    stringFlag('node', 'pattern', 'Only for nodes whose name matches.'),
    stringFlag('service', 'pattern', 'Only for agents where a service is registered whose id or name matches.'),
    stringFlag('tag', 'pattern', 'Only for those where such a service has a tag that matches; with -service.'),
    datacenterFlag,
    formatFlag,
  ],
  async run(call) {
    const { client, flags, args, out, err } = call
    const name = requiredFlag(call, 'name', 'Event name must be specified')
    if (args.length > 1) throw new WrongUsage(`Too many command line arguments.`)
    const filters = eventFilters(flags)
    const error = filterError(filters)
    if (error !== undefined) {
      err(error)
      return 1
    }
    if (!(await confirmedForAll(call, ['node', 'service', 'tag'], 'it chooses all'))) return 1
    const [payload = ''] = args
    const fired = await client.event.fire(name, payload, filters)
    if (!printedAsJson(call, fired)) out(`Event ID: ${fired.ID}`)
    return 0
  },
})
