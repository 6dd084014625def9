/** `acl policy create`: makes a policy. */
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { policyFlags, rulesGiven } from './shared/acl-rules-flags.ts'
import { printPolicy } from './shared/acl-text.ts'

export const aclPolicyCreate: Command = {
  usage: 'acl policy create -name NAME [options]',
  help: `    $ registry acl policy create -name=kv-app -rules='key_prefix "app/" { policy = "write" }'
    $ registry acl policy create -name=ops -rules=@ops.hcl`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...policyFlags,
    { name: 'name', takes: 'value', value: 'name', help: 'Letters, digits, "-", "_" and one "/".' },
    {
      name: 'from-token',
      takes: 'value',
      value: 'accessor',
      help: 'Instead of -rules: those of a token from before Consul 1.4, translated. Also @file, or "-".',
    },
    { name: 'token-secret', takes: 'nothing', help: '-from-token is the secret of the token.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues, allValues } = call
    const name = flagValues.get('name') ?? ''
    if (name === '') throw new WrongUsage(`Missing require '-name' flag`)
    const datacenters = allValues('valid-datacenter')
    const policy = {
      Name: name,
      Description: flagValues.get('description') ?? '',
      Datacenters: datacenters.length === 0 ? null : datacenters,
      Rules: await during('Error loading rules', rulesGiven(call)),
    }
    printPolicy(call, await during('Failed to create new policy', client.acl.policy.create(policy)))
    return 0
  },
}
