/** `acl role delete`: removes a role, also from all tokens that have it. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { namedBy, roleNamed, rowFlags } from './shared/acl-names.ts'

export const aclRoleDelete: Command = {
  usage: 'acl role delete (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl role delete -name=web',
  flags: [datacenterFlag, idleStaleFlag, ...rowFlags('role')],
  async run({ client, flagValues, out }: Invocation) {
    const named = namedBy(flagValues)
    if (named === undefined) throw new WrongUsage('Must specify the -id or -name parameters')
    const id = await during('Error determining role ID', roleNamed(client.acl, named))
    await during(`Error deleting role "${id}"`, client.acl.role.delete(id))
    out(`Role "${id}" deleted successfully`)
    return 0
  },
}
