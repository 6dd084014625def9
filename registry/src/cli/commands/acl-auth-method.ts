/** `acl auth-method create`, `read`, `update`, `list` and `delete`: which JSON web tokens a login accepts. */
import type { AuthMethodRequest, AuthMethodShape } from '../../api/login-shapes.ts'
import { jsonText } from '../../client/client.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import type { Flag } from '../../formats/flags.ts'
import { type Command, during, type Invocation, RemediableError } from '../command.ts'
import { printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { aclFlags, textOrFile } from './shared/acl-flags.ts'
import { fields, indented, indexRows } from './shared/acl-text.ts'

const nameFlag: Flag = { name: 'name', takes: 'value', value: 'name', help: 'Name of the auth method.' }
const contentFlags: readonly Flag[] = [
  ...aclFlags,
  nameFlag,
  {
    name: 'config',
    takes: 'value',
    value: 'json',
    help: 'Keys, issuer, audiences and claims; @FILE, or - for standard input.',
  },
  { name: 'description', takes: 'value', value: 'text', help: 'What the method is for.' },
  { name: 'display-name', takes: 'value', value: 'text', help: 'A name for people.' },
  {
    name: 'max-token-ttl',
    takes: 'value',
    value: 'duration',
    help: 'Its tokens end after this time, 1m to 24h. Default: never.',
  },
  {
    name: 'token-locality',
    takes: 'value',
    value: 'local|global',
    help: 'Its tokens count in this datacenter (default), or in all.',
  },
]
const nameMissing = 'Must specify the -name parameter'

export const createMethod: Command = {
  usage: 'acl auth-method create -type jwt -name NAME -config JSON [options]',
  help: `Replaces a method of the same name.

    $ registry acl auth-method create -type=jwt -name=ci -max-token-ttl=10m -config=@ci.json`,
  takesNoArguments: true,
  flags: [...contentFlags, { name: 'type', takes: 'value', value: 'jwt', help: 'The only type is jwt.' }],
  async run(call: Invocation) {
    const method = await withFlags(call, { Type: requiredFlag(call, 'type'), Name: requiredFlag(call, 'name') })
    return print(call, await during('Failed to create new auth method', call.client.acl.authMethod.set(method)))
  },
}

export const readMethod: Command = {
  usage: 'acl auth-method read -name NAME [options]',
  help: '    $ registry acl auth-method read -name=ci',
  takesNoArguments: true,
  flags: [...aclFlags, nameFlag],
  run: async (call: Invocation) => print(call, await knownMethod(call, requiredFlag(call, 'name', nameMissing))),
}

export const updateMethod: Command = {
  usage: 'acl auth-method update -name NAME [options]',
  help: `Fields that are not given stay; -config replaces the whole configuration. Tokens of earlier logins stay as they are.

    $ registry acl auth-method update -name=ci -max-token-ttl=1h`,
  takesNoArguments: true,
  flags: [...contentFlags, { name: 'no-merge', takes: 'nothing', help: 'Fields that are not given become empty.' }],
  async run(call: Invocation) {
    const Name = requiredFlag(call, 'name', 'Cannot update an auth method without specifying the -name parameter')
    const known = await knownMethod(call, Name)
    const method = await withFlags(
      call,
      call.flagValues.get('no-merge') === 'true' ? { Name, Type: known.Type } : known,
    )
    return print(call, await during(`Error updating auth method "${Name}"`, call.client.acl.authMethod.set(method)))
  },
}

export const listMethods: Command = {
  usage: 'acl auth-method list [options]',
  help: '    $ registry acl auth-method list',
  takesNoArguments: true,
  errorPrefix: 'Failed to retrieve the auth method list',
  flags: aclFlags,
  async run(call: Invocation) {
    const methods = await call.client.acl.authMethod.list()
    if (printedAsJson(call, methods)) return 0
    const blocks = methods.flatMap((each) => [`${each.Name}:`, ...indented(fields(rowsOf(call, each), 14))])
    if (methods.length > 0) call.out([...blocks, ''].join('\n'))
    return 0
  },
}

export const deleteMethod: Command = {
  usage: 'acl auth-method delete -name NAME [options]',
  help: `Its binding rules and its tokens are deleted, too.

    $ registry acl auth-method delete -name=ci`,
  takesNoArguments: true,
  flags: [datacenterFlag, idleStaleFlag, nameFlag],
  async run(call: Invocation) {
    const name = requiredFlag(call, 'name', nameMissing)
    await during(`Error deleting auth method "${name}"`, call.client.acl.authMethod.delete(name))
    call.out(`Auth method "${name}" deleted successfully`)
    return 0
  },
}

async function knownMethod({ client }: Invocation, name: string): Promise<AuthMethodShape> {
  const method = await during(`Error reading auth method "${name}"`, client.acl.authMethod.read(name))
  if (method !== undefined) return method
  throw new RemediableError(
    `Auth method not found with name "${name}"`,
    '"acl auth-method list" shows those there are.',
  )
}

async function withFlags(call: Invocation, method: AuthMethodRequest): Promise<AuthMethodRequest> {
  const { flagValues } = call
  const changed = { ...method }
  const texts = {
    Description: 'description',
    DisplayName: 'display-name',
    MaxTokenTTL: 'max-token-ttl',
    TokenLocality: 'token-locality',
  }
  for (const [field, flag] of Object.entries(texts)) {
    if (flagValues.has(flag)) Object.assign(changed, { [field]: flagValues.get(flag) })
  }
  const config = flagValues.get('config')
  if (!config) return changed
  const text = await during('Error loading configuration file', textOrFile(call, config))
  return { ...changed, Config: await during('Error parsing JSON configuration file', () => JSON.parse(text)) }
}

function print(call: Invocation, method: AuthMethodShape): number {
  if (printedAsJson(call, method)) return 0
  const lines = fields([['Name', method.Name], ...rowsOf(call, method)], 15)
  call.out([...lines, 'Config:', jsonText(method.Config, 2)].join('\n'))
  return 0
}

function rowsOf(call: Invocation, method: AuthMethodShape): [string, string][] {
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
