/** `join`: makes the agent join a cluster. */
import { booleanFlag } from '../../formats/typed-flags.ts'
import { CommandFailed, defineCommand, WrongUsage } from '../command.ts'

export const join = defineCommand({
  usage: 'join [options] address ...',
  help: `You only need the address of one member. If this agent is the only member of a cluster that stores no keys, sessions or
tokens, it discards that cluster and joins. To join
at every start, use "agent -retry-join".

    $ registry join 10.0.0.1
    $ registry join -wan 10.1.0.1`,
  flags: [booleanFlag('wan', 'Join servers in another datacenter.')],
  async run({ client, flags, args, out, err }) {
    if (args.length === 0) throw new WrongUsage('At least one address to join must be specified.')
    let joined = 0
    let cause: unknown
    for (const target of args) {
      try {
        await client.agent.join(target, flags.wan ? 'wan' : 'lan')
        joined++
      } catch (error) {
        err(`Error joining address '${target}': ${(error as Error).message}`)
        cause = error
      }
    }
    if (joined === 0) throw new CommandFailed('Failed to join any nodes.', { cause })
    out(`Successfully joined cluster by contacting ${joined} nodes.`)
    return 0
  },
})
