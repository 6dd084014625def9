/** `leave`: makes the agent leave the cluster and end. */
import { defineCommand, WrongUsage } from '../command.ts'

export const leave = defineCommand({
  usage: 'leave [options]',
  help: `The host is removed from the cluster, and its services are removed from the catalog. To stop an agent
temporarily, stop its process instead. On a Docker host, use scripts/leave.sh.

    $ registry leave`,
  errorPrefix: 'Error leaving',
  flags: [],
  async run({ client, args, out }) {
    // With the name of a node the user means that node, not this agent.
    if (args.length > 0) throw new WrongUsage(`Error found unexpected args: [${args.join(' ')}]`)
    await client.agent.leave()
    out('Graceful leave complete')
    return 0
  },
})
