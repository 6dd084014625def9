/** `acl role update`: changes a role, and so all tokens that have it. */
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { appendFlags, givenGrants, grantFlags, mergedGrants, replaceTemplateFlag } from './shared/acl-grants.ts'
import { roleId, roleNotFound, rowFlags } from './shared/acl-names.ts'
import { printRole } from './shared/acl-text.ts'

export const aclRoleUpdate: Command = {
  usage: 'acl role update -id ID [options]',
  help: `What is given is added, and what is not given stays. -name is the new name.

    $ registry acl role update -id=4be56c77 -policy-name=kv-web`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...rowFlags('role'),
    ...grantFlags,
    ...appendFlags.filter(({ name }) => name === 'append-templated-policy'),
    replaceTemplateFlag,
    { name: 'description', takes: 'value', value: 'text', help: 'What the role is for.' },
    { name: 'no-merge', takes: 'nothing', help: 'What is not given becomes empty, except the name.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const given = flagValues.get('id') ?? ''
    if (given === '') throw new WrongUsage('Cannot update a role without specifying the -id parameter')
    const id = await during('Error determining role ID', roleId(client.acl, given))
    const role = await during('Error when retrieving current role', client.acl.role.read({ id }))
    if (role === undefined) throw roleNotFound('ID', id)
    const grants = mergedGrants(await givenGrants(call), await givenGrants(call, 'append-'))
    const kept = flagValues.has(replaceTemplateFlag.name) ? { ...role, TemplatedPolicies: [] } : role
    const isMerged = flagValues.get('no-merge') !== 'true'
    const { Roles: _, ...changed } = isMerged ? mergedGrants(kept, grants) : grants
    const request = {
      ...changed,
      ID: id,
      Name: flagValues.get('name') || role.Name,
      Description: flagValues.get('description') || (isMerged ? role.Description : ''),
    }
    printRole(call, await during(`Error updating role "${id}"`, client.acl.role.update(id, request)))
    return 0
  },
}
