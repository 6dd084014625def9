/** `acl policy create`, `read`, `update`, `list` and `delete`: named sets of rules for tokens and roles. */

import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { namedBy, policyNamed, rowFlags } from './shared/acl-names.ts'
import { policyFlags, rulesGiven } from './shared/acl-rules-flags.ts'
import { printPolicies, printPolicy } from './shared/acl-text.ts'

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

export const aclPolicyRead: Command = {
  usage: 'acl policy read (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl policy read -name=kv-app',
  flags: [...aclFlags, ...rowFlags('policy')],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const named = namedBy(flagValues)
    if (named === undefined) throw new WrongUsage('Must specify either the -id or -name parameters')
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    printPolicy(call, await during(`Error reading policy "${id}"`, client.acl.policy.read(id)))
    return 0
  },
}

export const aclPolicyUpdate: Command = {
  usage: 'acl policy update (-id ID | -name NAME) [options]',
  help: `What is not given stays. With -id, -name is the new name.

    $ registry acl policy update -name=ops -rules=@ops.hcl
    $ registry acl policy update -id=4be56c77 -name=operators`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...rowFlags('policy'),
    ...policyFlags,
    { name: 'no-merge', takes: 'nothing', help: 'What is not given becomes empty.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues, allValues } = call
    const named = namedBy(flagValues)
    if (named === undefined) throw new WrongUsage('Must specify either the -id or -name parameters')
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    const datacenters = allValues('valid-datacenter')
    const given = {
      ...(named.name === '' ? {} : { Name: named.name }),
      ...(flagValues.has('description') ? { Description: flagValues.get('description') ?? '' } : {}),
      ...(datacenters.length === 0 ? {} : { Datacenters: datacenters }),
      ...(flagValues.has('rules') ? { Rules: await during('Error loading rules', rulesGiven(call)) } : {}),
    }
    const old =
      flagValues.get('no-merge') === 'true'
        ? {}
        : await during(`Error reading policy "${id}"`, client.acl.policy.read(id))
    const changed = client.acl.policy.update(id, { ...old, ...given })
    printPolicy(call, await during(`Error updating policy "${id}"`, changed))
    return 0
  },
}

export const aclPolicyList: Command = {
  usage: 'acl policy list [options]',
  takesNoArguments: true,
  help: `    $ registry acl policy list
    $ registry acl policy list -format=json`,
  errorPrefix: 'Failed to retrieve the policy list',
  flags: aclFlags,
  async run(call: Invocation) {
    printPolicies(call, await call.client.acl.policy.list())
    return 0
  },
}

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
