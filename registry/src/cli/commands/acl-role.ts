/** `acl role create`, `read`, `update`, `list` and `delete`: named sets of policies and identities for tokens. */

import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, during, WrongUsage } from '../command.ts'
import { requiredFlag } from '../required-flag.ts'
import { aclFlags } from './shared/acl-flags.ts'
import {
  appendTemplateFlag,
  givenGrants,
  grantFlags,
  isWithoutGrants,
  mergedGrants,
  replaceTemplateFlag,
} from './shared/acl-grants.ts'
import { namedBy, roleId, roleNamed, roleNotFound, rowFlags } from './shared/acl-names.ts'
import { printRole, printRoles } from './shared/acl-text.ts'

export const aclRoleCreate = defineCommand({
  usage: 'acl role create -name NAME [options]',
  help: `    $ registry acl role create -name=web -service-identity=web -policy-name=kv-web`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...grantFlags,
    stringFlag('name', 'name', 'Name of the role. Can contain letters, digits, "-" and "_".'),
    stringFlag('description', 'text', 'Description of the role.'),
  ],
  async run(call) {
    const { client, flags } = call
    const name = requiredFlag(call, 'name', `Missing require '-name' flag`)
    const grants = await givenGrants(call)
    if (isWithoutGrants(grants))
      throw new WrongUsage(
        'Cannot create a role without specifying -policy-name, -policy-id, -service-identity, or -node-identity at least once',
      )
    const { Roles: _, ...rest } = grants
    const role = { ...rest, Name: name, Description: flags.description ?? '' }
    printRole(call, await during('Failed to create new role', client.acl.role.create(role)))
    return 0
  },
})

export const aclRoleRead = defineCommand({
  usage: 'acl role read (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl role read -name=web',
  flags: [...aclFlags, ...rowFlags('role')],
  async run(call) {
    const { client, flags } = call
    const named = namedBy(flags)
    const { name } = named
    const which =
      named.id === '' ? { name } : { id: await during('Error determining role ID', roleId(client.acl, named.id)) }
    const subject = 'id' in which ? which.id : name
    const role = await during(`Error reading role "${subject}"`, client.acl.role.read(which))
    if (role === undefined) throw roleNotFound('id' in which ? 'ID' : 'name', subject)
    printRole(call, role)
    return 0
  },
})

export const aclRoleUpdate = defineCommand({
  usage: 'acl role update -id ID [options]',
  help: `Adds the policies and identities that you specify to the role. Fields that you omit keep their values. Use
-name to rename the role.

    $ registry acl role update -id=4be56c77 -policy-name=kv-web`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...rowFlags('role'),
    ...grantFlags,
    appendTemplateFlag,
    replaceTemplateFlag,
    stringFlag('description', 'text', 'Description of the role.'),
    booleanFlag('no-merge', 'Clear the fields that you omit, except the name.'),
  ],
  async run(call) {
    const { client, flags, isGiven } = call
    const given = requiredFlag(call, 'id', 'Cannot update a role without specifying the -id parameter')
    const id = await during('Error determining role ID', roleId(client.acl, given))
    const role = await during('Error when retrieving current role', client.acl.role.read({ id }))
    if (role === undefined) throw roleNotFound('ID', id)
    const grants = mergedGrants(await givenGrants(call), await givenGrants(call, 'append-'))
    const kept = isGiven('replace-templated-policy') ? { ...role, TemplatedPolicies: [] } : role
    const isMerged = !flags['no-merge']
    const { Roles: _, ...changed } = isMerged ? mergedGrants(kept, grants) : grants
    const request = {
      ...changed,
      ID: id,
      Name: flags.name || role.Name,
      Description: flags.description || (isMerged ? role.Description : ''),
    }
    printRole(call, await during(`Error updating role "${id}"`, client.acl.role.update(id, request)))
    return 0
  },
})

export const aclRoleList = defineCommand({
  usage: 'acl role list [options]',
  takesNoArguments: true,
  help: `    $ registry acl role list
    $ registry acl role list -format=json`,
  errorPrefix: 'Failed to retrieve the role list',
  flags: aclFlags,
  async run(call) {
    printRoles(call, await call.client.acl.role.list())
    return 0
  },
})

export const aclRoleDelete = defineCommand({
  usage: 'acl role delete (-id ID | -name NAME) [options]',
  takesNoArguments: true,
  help: '    $ registry acl role delete -name=web',
  flags: [datacenterFlag, idleStaleFlag, ...rowFlags('role')],
  async run({ client, flags, out }) {
    const named = namedBy(flags, 'Must specify the -id or -name parameters')
    const id = await during('Error determining role ID', roleNamed(client.acl, named))
    await during(`Error deleting role "${id}"`, client.acl.role.delete(id))
    out(`Role "${id}" deleted successfully`)
    return 0
  },
})
