/** `acl policy create`, `read`, `update`, `list` and `delete`: named sets of rules for tokens and roles. */

import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, during } from '../command.ts'
import { requiredFlag } from '../required-flag.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { namedBy, policyNamed, rowFlags } from './shared/acl-names.ts'
import { fromTokenFlags, policyFlags, rulesGiven } from './shared/acl-rules-flags.ts'
import { printPolicies, printPolicy } from './shared/acl-text.ts'

export const aclPolicyCreate = defineCommand({
  usage: 'acl policy create -name NAME [options]',
  help: `    $ registry acl policy create -name=kv-app -rules='key_prefix "app/" { policy = "write" }'
    $ registry acl policy create -name=ops -rules=@ops.hcl`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...policyFlags,
    stringFlag('name', 'name', 'Name of the policy. Can contain letters, digits, "-", "_" and one "/".'),
    ...fromTokenFlags,
  ],
  async run(call) {
    const { client, flags } = call
    const name = requiredFlag(call, 'name', `Missing require '-name' flag`)
    const datacenters = flags['valid-datacenter']
    const policy = {
      Name: name,
      Description: flags.description ?? '',
      Datacenters: datacenters.length === 0 ? null : datacenters,
      Rules: await during('Error loading rules', rulesGiven(call)),
    }
    printPolicy(call, await during('Failed to create new policy', client.acl.policy.create(policy)))
    return 0
  },
})

export const aclPolicyRead = defineCommand({
  usage: 'acl policy read (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl policy read -name=kv-app',
  flags: [...aclFlags, ...rowFlags('policy')],
  async run(call) {
    const { client, flags } = call
    const named = namedBy(flags)
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    printPolicy(call, await during(`Error reading policy "${id}"`, client.acl.policy.read(id)))
    return 0
  },
})

export const aclPolicyUpdate = defineCommand({
  usage: 'acl policy update (-id ID | -name NAME) [options]',
  help: `Fields that you omit keep their values. To rename a policy, select it with -id and set -name to the new name.

    $ registry acl policy update -name=ops -rules=@ops.hcl
    $ registry acl policy update -id=4be56c77 -name=operators`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...rowFlags('policy'),
    ...policyFlags,
    booleanFlag('no-merge', 'Clear the fields that you omit.'),
  ],
  async run(call) {
    const { client, flags } = call
    const named = namedBy(flags)
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    const datacenters = flags['valid-datacenter']
    const given = {
      ...(named.name === '' ? {} : { Name: named.name }),
      ...(flags.description === undefined ? {} : { Description: flags.description }),
      ...(datacenters.length === 0 ? {} : { Datacenters: datacenters }),
      ...(flags.rules !== undefined ? { Rules: await during('Error loading rules', rulesGiven(call)) } : {}),
    }
    const old = flags['no-merge'] ? {} : await during(`Error reading policy "${id}"`, client.acl.policy.read(id))
    const changed = client.acl.policy.update(id, { ...old, ...given })
    printPolicy(call, await during(`Error updating policy "${id}"`, changed))
    return 0
  },
})

export const aclPolicyList = defineCommand({
  usage: 'acl policy list [options]',
  takesNoArguments: true,
  help: `    $ registry acl policy list
    $ registry acl policy list -format=json`,
  errorPrefix: 'Failed to retrieve the policy list',
  flags: aclFlags,
  async run(call) {
    printPolicies(call, await call.client.acl.policy.list())
    return 0
  },
})

export const aclPolicyDelete = defineCommand({
  usage: 'acl policy delete (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl policy delete -name=kv-app',
  flags: [datacenterFlag, idleStaleFlag, ...rowFlags('policy')],
  async run({ client, flags, out }) {
    const named = namedBy(flags)
    const id = await during('Error determining policy ID', policyNamed(client.acl, named))
    await during(`Error deleting policy "${id}"`, client.acl.policy.delete(id))
    out(`Policy "${id}" deleted successfully`)
    return 0
  },
})
