/** `leader`: which server leads, and since when; or why none does. */
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { consulServiceId } from '../../model.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { leaderlessCause } from '../known-servers.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

export const leader = defineCommand({
  usage: 'leader [options]',
  takesNoArguments: true,
  help: `If there is no leader, prints the reason and exits with status 1.

    $ registry leader`,
  errorPrefix: 'Error reading the leader',
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { client, out, err } = call
    // The answer about any service begins with the servers. The status describes the whole cluster, which may be large.
    const found = await rollcallOnly(client.operator.instances(consulServiceId))
    const exitCode = found.Leader === null ? 1 : 0
    if (printedAsJson(call, found.Leader)) return exitCode
    if (found.Leader === null) {
      err(`The agent on ${found.Agent} reports no leader. ${leaderlessCause(found)}`)
      return exitCode
    }
    const { Node, Address, Since, Term } = found.Leader
    const row = [Node || 'unknown', Address, Since || 'unknown', String(Term)]
    for (const line of columns([['Node', 'Address', 'Since', 'Term'], row])) out(line)
    return exitCode
  },
})
