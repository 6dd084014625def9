/** `force-leave`: marks a failed member as left. */
import { booleanFlag } from '../../formats/typed-flags.ts'
import { defineCommand, RemediableError, WrongUsage } from '../command.ts'

export const forceLeave = defineCommand({
  usage: 'force-leave [options] name',
  help: `For a host that is lost for good, and otherwise waited for. On a host that runs, "leave" does it.

    $ registry force-leave host3`,
  errorPrefix: 'Error force leaving',
  flags: [
    booleanFlag('prune', 'Forget the member altogether.'),
    booleanFlag('wan', 'Only from the pool of servers of all datacenters, where names are like host3.dc2.'),
  ],
  async run({ client, flags, args, err }) {
    const [name] = args
    if (name === undefined || args.length > 1)
      throw new WrongUsage('A single node name must be specified to force leave.')
    const said = await client.agent.forceLeave(name, flags.prune, flags.wan).catch((error: Error) => {
      if (!error.message.includes('No node found')) throw error
      throw new RemediableError(
        `Error force leaving: ${error.message}`,
        `"members${flags.wan ? ' -wan' : ''}" has the names.`,
      )
    })
    if (said !== '') err(said)
    return 0
  },
})
