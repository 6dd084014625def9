/** `acl role create`, `read`, `update`, `list` and `delete`: named sets of policies and identities for tokens. */

import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { type Command, during, type Invocation, WrongUsage } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import {
  appendFlags,
  givenGrants,
  grantFlags,
  isWithoutGrants,
  mergedGrants,
  replaceTemplateFlag,
} from './shared/acl-grants.ts'
import { namedBy, roleId, roleNamed, roleNotFound, rowFlags } from './shared/acl-names.ts'
import { printRole, printRoles } from './shared/acl-text.ts'

export const aclRoleCreate: Command = {
  usage: 'acl role create -name NAME [options]',
  help: `    $ registry acl role create -name=web -service-identity=web -policy-name=kv-web`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...grantFlags,
    { name: 'name', takes: 'value', value: 'name', help: 'Letters, digits, "-" and "_".' },
    { name: 'description', takes: 'value', value: 'text', help: 'What the role is for.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const name = flagValues.get('name') ?? ''
    if (name === '') throw new WrongUsage(`Missing require '-name' flag`)
    const grants = await givenGrants(call)
    if (isWithoutGrants(grants))
      throw new WrongUsage(
        'Cannot create a role without specifying -policy-name, -policy-id, -service-identity, or -node-identity at least once',
      )
    const { Roles: _, ...rest } = grants
    const role = { ...rest, Name: name, Description: flagValues.get('description') ?? '' }
    printRole(call, await during('Failed to create new role', client.acl.role.create(role)))
    return 0
  },
}

export const aclRoleRead: Command = {
  usage: 'acl role read (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl role read -name=web',
  flags: [...aclFlags, ...rowFlags('role')],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const named = namedBy(flagValues)
    if (named === undefined) throw new WrongUsage('Must specify either the -id or -name parameters')
    const { name } = named
    const which =
      named.id === '' ? { name } : { id: await during('Error determining role ID', roleId(client.acl, named.id)) }
    const subject = 'id' in which ? which.id : name
    const role = await during(`Error reading role "${subject}"`, client.acl.role.read(which))
    if (role === undefined) throw roleNotFound('id' in which ? 'ID' : 'name', subject)
    printRole(call, role)
    return 0
  },
}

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

export const aclRoleList: Command = {
  usage: 'acl role list [options]',
  takesNoArguments: true,
  help: `    $ registry acl role list
    $ registry acl role list -format=json`,
  errorPrefix: 'Failed to retrieve the role list',
  flags: aclFlags,
  async run(call: Invocation) {
    printRoles(call, await call.client.acl.role.list())
    return 0
  },
}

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
