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
  help: `The event runs the handler of every watch that matches it. See "registry watch -help".

    $ registry event -name=deploy
    $ registry event -name=deploy -service=web v1.4`,
  errorPrefix: 'Error firing event',
  flags: [
    stringFlag('name', 'string', 'Name of the event.'),
    stringFlag('node', 'pattern', 'Deliver the event only to nodes whose name matches this regular expression.'),
    stringFlag(
      'service',
      'pattern',
      'Deliver the event only to nodes with a service whose ID or name matches this regular expression.',
    ),
    stringFlag(
      'tag',
      'pattern',
      'Also require a tag of that service to match this regular expression. Requires -service.',
    ),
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
    if (!(await confirmedForAll(call, ['node', 'service', 'tag'], 'it matches everything'))) return 1
    const [payload = ''] = args
    const fired = await client.event.fire(name, payload, filters)
    if (!printedAsJson(call, fired)) out(`Event ID: ${fired.ID}`)
    return 0
  },
})
