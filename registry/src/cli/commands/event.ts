/** `event`: sends a user event to the agents of a datacenter. */
import { datacenterFlag } from '../../client/node/agent-connection.ts'
import { type Command, type Invocation, WrongUsage } from '../command.ts'
import { confirmedForAll } from '../confirmation.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { filterMistake } from './shared/event-filters.ts'

const usage = 'event [options] [payload]'

export const event: Command = {
  usage,
  help: `Agents that watch for events run their program: see "registry watch -help".

    $ registry event -name=deploy
    $ registry event -name=deploy -service=web v1.4`,
  errorPrefix: 'Error firing event',
  flags: [
    { name: 'name', takes: 'value', value: 'string', help: 'Name of the event.' },
    { name: 'node', takes: 'value', value: 'pattern', help: 'Only for nodes whose name matches.' },
    {
      name: 'service',
      takes: 'value',
      value: 'pattern',
      help: 'Only for agents where a service is registered whose id or name matches.',
    },
    {
      name: 'tag',
      takes: 'value',
      value: 'pattern',
      help: 'Only for those where such a service has a tag that matches; with -service.',
    },
    datacenterFlag,
    formatFlag,
  ],
  async run(call: Invocation) {
    const { client, flagValues, args, out, err } = call
    const value = (flag: string) => flagValues.get(flag) ?? ''
    if (value('name') === '') throw new WrongUsage(`Event name must be specified`)
    if (args.length > 1) throw new WrongUsage(`Too many command line arguments.`)
    const filters = { node: value('node'), service: value('service'), tag: value('tag') }
    const mistake = filterMistake(filters)
    if (mistake !== undefined) {
      err(mistake)
      return 1
    }
    if (!(await confirmedForAll(call, ['node', 'service', 'tag'], 'it chooses all'))) return 1
    const [payload = ''] = args
    const fired = await client.event.fire(value('name'), payload, filters)
    if (!printedAsJson(call, fired)) out(`Event ID: ${fired.ID}`)
    return 0
  },
}
