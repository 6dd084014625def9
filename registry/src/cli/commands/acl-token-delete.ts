/** `acl token delete`: ends a token. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { accessorFlags, accessorGiven, tokenAccessor } from './shared/acl-names.ts'

export const aclTokenDelete: Command = {
  usage: 'acl token delete -id ACCESSOR [options]',
  takesNoArguments: true,
  help: `Requests with its secret are refused from then on. The beginning of its AccessorID is enough:

    $ registry acl token delete -id=4be56c77`,
  flags: [datacenterFlag, idleStaleFlag, ...accessorFlags],
  async run({ client, flagValues, out }: Invocation) {
    const given = accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    await during(`Error deleting token "${accessor}"`, client.acl.token.delete(accessor))
    out(`Token "${accessor}" deleted successfully`)
    return 0
  },
}
