/** `force-leave`: marks a failed member as left. */
import { type Command, type Invocation, RemediableError, WrongUsage } from '../command.ts'

export const forceLeave: Command = {
  usage: 'force-leave [options] name',
  help: `For a host that is lost for good, and otherwise waited for. On a host that runs, "leave" does it.

    $ registry force-leave host3`,
  errorPrefix: 'Error force leaving',
  flags: [
    { name: 'prune', takes: 'nothing', help: 'Forget the member altogether.' },
    {
      name: 'wan',
      takes: 'nothing',
      help: 'Only from the pool of servers of all datacenters, where names are like host3.dc2.',
    },
  ],
  async run({ client, flagValues, args, err }: Invocation) {
    const [name] = args
    if (name === undefined || args.length > 1)
      throw new WrongUsage('A single node name must be specified to force leave.')
    const onlyWan = flagValues.get('wan') === 'true'
    const said = await client.agent
      .forceLeave(name, flagValues.get('prune') === 'true', onlyWan)
      .catch((error: Error) => {
        if (!error.message.includes('No node found')) throw error
        throw new RemediableError(
          `Error force leaving: ${error.message}`,
          `"members${onlyWan ? ' -wan' : ''}" has the names.`,
        )
      })
    if (said !== '') err(said)
    return 0
  },
}
