/** `acl policy delete`: removes a policy, also from all tokens that have it. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { namedBy, policyNamed, rowFlags } from './shared/acl-names.ts'

export const aclPolicyDelete: Command = {
  usage: 'acl policy delete (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl policy delete -name=kv-app',
  flags: [datacenterFlag, idleStaleFlag, ...rowFlags('policy')],
  async run({ client, flagValues, out }: Invocation) {
    const named = namedBy(flagValues)
    if (named === undefined) throw new WrongUsage('Must specify either the -id or -name parameters')
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    await during(`Error deleting policy "${id}"`, client.acl.policy.delete(id))
    out(`Policy "${id}" deleted successfully`)
    return 0
  },
}
