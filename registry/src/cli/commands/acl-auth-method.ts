/** `acl auth-method create`, `read`, `update`, `list` and `delete`: which JSON web tokens a login accepts. */
import type { AuthMethodRequest, AuthMethodShape } from '../../api/login-shapes.ts'
import { jsonText } from '../../client/client.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, during, type Invocation, type InvocationWith, RemediableError } from '../command.ts'
import { printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { type AclInvocation, aclFlags, textOrFile } from './shared/acl-flags.ts'
import { fields, indented, indexRows } from './shared/acl-text.ts'

const nameFlag = stringFlag('name', 'name', 'Name of the auth method.')
const contentFlags = [
  ...aclFlags,
  nameFlag,
  stringFlag('config', 'json', 'Keys, issuer, audiences and claims; @FILE, or - for standard input.'),
  stringFlag('description', 'text', 'What the method is for.'),
  stringFlag('display-name', 'text', 'A name for people.'),
  stringFlag('max-token-ttl', 'duration', 'Its tokens end after this time, 1m to 24h. Default: never.'),
  stringFlag('token-locality', 'local|global', 'Its tokens count in this datacenter (default), or in all.'),
]
const nameMissing = 'Must specify the -name parameter'

export const createMethod = defineCommand({
  usage: 'acl auth-method create -type jwt -name NAME -config JSON [options]',
  help: `Replaces a method of the same name.

    $ registry acl auth-method create -type=jwt -name=ci -max-token-ttl=10m -config=@ci.json`,
  takesNoArguments: true,
  flags: [...contentFlags, stringFlag('type', 'jwt', 'The only type is jwt.')],
  async run(call) {
    const method = await withFlags(call, { Type: requiredFlag(call, 'type'), Name: requiredFlag(call, 'name') })
    return print(call, await during('Failed to create new auth method', call.client.acl.authMethod.set(method)))
  },
})

export const readMethod = defineCommand({
  usage: 'acl auth-method read -name NAME [options]',
  help: '    $ registry acl auth-method read -name=ci',
  takesNoArguments: true,
  flags: [...aclFlags, nameFlag],
  run: async (call) => print(call, await knownMethod(call, requiredFlag(call, 'name', nameMissing))),
})

export const updateMethod = defineCommand({
  usage: 'acl auth-method update -name NAME [options]',
  help: `Fields that are not given stay; -config replaces the whole configuration. Tokens of earlier logins stay as they are.

    $ registry acl auth-method update -name=ci -max-token-ttl=1h`,
  takesNoArguments: true,
  flags: [...contentFlags, booleanFlag('no-merge', 'Fields that are not given become empty.')],
  async run(call) {
    const Name = requiredFlag(call, 'name', 'Cannot update an auth method without specifying the -name parameter')
    const known = await knownMethod(call, Name)
    const method = await withFlags(call, call.flags['no-merge'] ? { Name, Type: known.Type } : known)
    return print(call, await during(`Error updating auth method "${Name}"`, call.client.acl.authMethod.set(method)))
  },
})

export const listMethods = defineCommand({
  usage: 'acl auth-method list [options]',
  help: '    $ registry acl auth-method list',
  takesNoArguments: true,
  errorPrefix: 'Failed to retrieve the auth method list',
  flags: aclFlags,
  async run(call) {
    const methods = await call.client.acl.authMethod.list()
    if (printedAsJson(call, methods)) return 0
    const blocks = methods.flatMap((each) => [`${each.Name}:`, ...indented(fields(rowsOf(call, each), 14))])
    if (methods.length > 0) call.out([...blocks, ''].join('\n'))
    return 0
  },
})

export const deleteMethod = defineCommand({
  usage: 'acl auth-method delete -name NAME [options]',
  help: `Its binding rules and its tokens are deleted, too.

    $ registry acl auth-method delete -name=ci`,
  takesNoArguments: true,
  flags: [datacenterFlag, idleStaleFlag, nameFlag],
  async run(call) {
    const name = requiredFlag(call, 'name', nameMissing)
    await during(`Error deleting auth method "${name}"`, call.client.acl.authMethod.delete(name))
    call.out(`Auth method "${name}" deleted successfully`)
    return 0
  },
})

async function knownMethod({ client }: Invocation, name: string): Promise<AuthMethodShape> {
  const method = await during(`Error reading auth method "${name}"`, client.acl.authMethod.read(name))
  if (method !== undefined) return method
  throw new RemediableError(
    `Auth method not found with name "${name}"`,
    '"acl auth-method list" shows those there are.',
  )
}

async function withFlags(
  call: InvocationWith<typeof contentFlags>,
  method: AuthMethodRequest,
): Promise<AuthMethodRequest> {
  const { flags } = call
  const changed = { ...method }
  if (flags.description !== undefined) changed.Description = flags.description
  if (flags['display-name'] !== undefined) changed.DisplayName = flags['display-name']
  if (flags['max-token-ttl'] !== undefined) changed.MaxTokenTTL = flags['max-token-ttl']
  if (flags['token-locality'] !== undefined) changed.TokenLocality = flags['token-locality']
  if (!flags.config) return changed
  const text = await during('Error loading configuration file', textOrFile(call, flags.config))
  return { ...changed, Config: await during('Error parsing JSON configuration file', () => JSON.parse(text)) }
}

function print(call: AclInvocation, method: AuthMethodShape): number {
  if (printedAsJson(call, method)) return 0
  const lines = fields([['Name', method.Name], ...rowsOf(call, method)], 15)
  call.out([...lines, 'Config:', jsonText(method.Config, 2)].join('\n'))
  return 0
}

function rowsOf(call: AclInvocation, method: AuthMethodShape): [string, string][] {
  const ifSet = (label: 'DisplayName' | 'MaxTokenTTL' | 'TokenLocality'): [string, string][] =>
    method[label] ? [[label, method[label]]] : []
  const isWhole = method.Config !== undefined
  return [
    ['Type', method.Type],
    ...ifSet('DisplayName'),
    ['Description', method.Description ?? ''],
    ...(isWhole ? [...ifSet('MaxTokenTTL'), ...ifSet('TokenLocality')] : []),
    ...indexRows(call, method),
  ]
}
