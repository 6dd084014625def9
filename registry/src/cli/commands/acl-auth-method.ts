/** `acl auth-method create`, `read`, `update`, `list` and `delete`: which JSON web tokens a login accepts. */

import type { AuthMethodRequest, AuthMethodShape } from '../../api/login-shapes.ts'
import { jsonText } from '../../client/client.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { BadRequest } from '../../errors.ts'
import { duplicateNames, parseJsonText } from '../../formats/json-text.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { linesOf } from '../../lib/one-line.ts'
import { isRecord } from '../../lib/values.ts'
import { defineCommand, during, type Invocation, type InvocationWith, RemediableError } from '../command.ts'
import { printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { type AclInvocation, aclFlags, textOrFile } from './shared/acl-flags.ts'
import { fields, indented, indexRows } from './shared/acl-text.ts'

const nameFlag = stringFlag('name', 'name', 'Name of the auth method.')
const contentFlags = [
  ...aclFlags,
  nameFlag,
  stringFlag(
    'config',
    'json',
    'JSON with the keys, issuer, audiences and claims. Use @FILE to read a file, or - for standard input.',
  ),
  stringFlag('description', 'text', 'Description of the auth method.'),
  stringFlag('display-name', 'text', 'Human-readable name of the auth method.'),
  stringFlag(
    'max-token-ttl',
    'duration',
    'Lifetime of the tokens that this method issues, from 1m to 24h. By default, they never expire.',
  ),
  stringFlag(
    'token-locality',
    'local|global',
    'Where the tokens are valid: in this datacenter (local, the default) or in all datacenters (global).',
  ),
]
const nameMissing = 'Must specify the -name parameter'

export const createMethod = defineCommand({
  usage: 'acl auth-method create -type jwt -name NAME -config JSON [options]',
  help: `If an auth method with this name already exists, it is replaced.

    $ registry acl auth-method create -type=jwt -name=ci -max-token-ttl=10m -config=@ci.json`,
  takesNoArguments: true,
  flags: [...contentFlags, stringFlag('type', 'jwt', 'Type of the auth method. Only jwt is supported.')],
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
  help: `Fields that you omit keep their values. -config replaces the whole configuration. Tokens from earlier logins
are not affected.

    $ registry acl auth-method update -name=ci -max-token-ttl=1h`,
  takesNoArguments: true,
  flags: [...contentFlags, booleanFlag('no-merge', 'Clear the fields that you omit.')],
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
    if (methods.length > 0) call.out([...blocks, ''])
    return 0
  },
})

export const deleteMethod = defineCommand({
  usage: 'acl auth-method delete -name NAME [options]',
  help: `Also deletes the binding rules of the auth method and the tokens that it issued.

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
    'Run "acl auth-method list" to list the auth methods.',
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
  return { ...changed, Config: await during('Error parsing JSON configuration file', () => parsedConfig(text)) }
}

/** A duplicate key is an error, because the value that is dropped can be a restriction such as `BoundAudiences`. */
function parsedConfig(text: string): Record<string, unknown> {
  const config = parseJsonText(text)
  if (!isRecord(config)) throw new BadRequest('expected a JSON object, such as {"JWKSURL": "https://…"}')
  const [duplicate] = duplicateNames(text)
  if (duplicate !== undefined) throw new BadRequest(`${duplicate} is a duplicate key; keep only one of the values`)
  return config
}

function print(call: AclInvocation, method: AuthMethodShape): number {
  if (printedAsJson(call, method)) return 0
  const lines = fields([['Name', method.Name], ...rowsOf(call, method)], 15)
  call.out([...lines, 'Config:', ...linesOf(jsonText(method.Config, 2))])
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
