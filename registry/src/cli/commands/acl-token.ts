/** `acl token create`, `clone`, `read`, `list`, `delete` and `update`: the credentials of clients and agents. */
import type { AclTokenRequest, AclTokenShape } from '../../api/acl-shapes.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { parseDuration } from '../../formats/duration.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { CommandFailed, defineCommand, during, type Invocation, type InvocationWith, WrongUsage } from '../command.ts'
import { confirmed } from '../confirmation.ts'
import { printExpandedToken } from './shared/acl-expanded-text.ts'
import { aclFlags } from './shared/acl-flags.ts'
import {
  appendFlags,
  type Grants,
  givenGrants,
  grantFlags,
  isWithoutGrants,
  mergedGrants,
  replaceTemplateFlag,
  roleFlags,
} from './shared/acl-grants.ts'
import { accessorFlags, accessorGiven, tokenAccessor } from './shared/acl-names.ts'
import { printToken, printTokens } from './shared/acl-text.ts'

export const aclTokenCreate = defineCommand({
  usage: 'acl token create [options]',
  help: `Clients authenticate with the token's SecretID. The AccessorID identifies the token and is not secret.

    $ registry acl token create -description="web on host1" -service-identity=web
    $ registry acl token create -description="agent of host1" -node-identity=host1:dc1
    $ registry acl token create -name=dns -templated-policy=builtin/dns
    $ registry acl token create -policy-name=kv-read -expires-ttl=8h`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...grantFlags,
    ...roleFlags,
    stringFlag('accessor', 'uuid', 'AccessorID of the new token. Default: a random UUID.'),
    stringFlag('secret', 'uuid', 'SecretID of the new token. Default: a random UUID.'),
    stringFlag('name', 'text', 'Short name of the token.'),
    stringFlag('description', 'text', 'Description of the token.'),
    stringFlag('expires-ttl', '8h', 'Lifetime of the token, from 1m to 24h. By default, the token never expires.'),
    booleanFlag('local', 'Make the token valid only in this datacenter.'),
  ],
  async run(call) {
    const { client, flags } = call
    const grants = await givenGrants(call)
    if (isWithoutGrants(grants))
      throw new WrongUsage(
        'Cannot create a token without specifying -policy-name, -policy-id, -role-name, -role-id, -service-identity, or -node-identity at least once',
      )
    const { name, accessor, secret, 'expires-ttl': ttl } = flags
    if (ttl) await during('-expires-ttl', () => parseDuration(ttl))
    const token: AclTokenRequest = {
      ...grants,
      Description: flags.description ?? '',
      Local: flags.local,
      ...(name ? { Name: name } : {}),
      ...(accessor ? { AccessorID: accessor } : {}),
      ...(secret ? { SecretID: secret } : {}),
      ...(ttl ? { ExpirationTTL: ttl } : {}),
    }
    printToken(call, await during('Failed to create new token', client.acl.token.create(token)))
    return 0
  },
})

export const aclTokenClone = defineCommand({
  usage: 'acl token clone -id ACCESSOR [options]',
  help: `The clone has a new secret. It expires at the same time as the original token.

    $ registry acl token clone -id=4be56c77 -description="web on host2"`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    stringFlag('description', 'text', 'Description of the clone. Default: the description of the original token.'),
  ],
  async run(call) {
    const { client, flags } = call
    const given = accessorGiven(flags)
    if (given === '') throw new WrongUsage('Cannot clone a token without specifying the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const description = flags.description ?? ''
    printToken(call, await during('Error cloning token', client.acl.token.clone(accessor, description)))
    return 0
  },
})

export const aclTokenRead = defineCommand({
  usage: 'acl token read (-id ACCESSOR | -self) [options]',
  help: `    $ registry acl token read -id=4be56c77
    $ registry acl token read -id=4be56c77 -expanded
    $ registry acl token read -self -token-file=/run/secrets/token`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    booleanFlag('expanded', "Also show the rules of the token's policies, roles and identities. Requires acl:read."),
    booleanFlag('self', 'Show the token that this command authenticates with.'),
  ],
  async run(call) {
    const { client, flags } = call
    const own = flags.self ? await during('Error reading token', client.acl.token.self()) : undefined
    if (own !== undefined && !flags.expanded) {
      printToken(call, own)
      return 0
    }
    const given = own?.AccessorID ?? accessorGiven(flags)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const failure = `Error reading token "${accessor}"`
    if (flags.expanded) printExpandedToken(call, await during(failure, client.acl.token.expanded(accessor)))
    else printToken(call, await during(failure, client.acl.token.read(accessor)))
    return 0
  },
})

export const aclTokenList = defineCommand({
  usage: 'acl token list [options]',
  takesNoArguments: true,
  help: `Secrets are shown only if your token has acl:write. Otherwise they appear as <hidden>.

    $ registry acl token list
    $ registry acl token list -format=json`,
  errorPrefix: 'Failed to retrieve the token list',
  flags: aclFlags,
  async run(call) {
    printTokens(call, await call.client.acl.token.list())
    return 0
  },
})

export const aclTokenDelete = defineCommand({
  usage: 'acl token delete -id ACCESSOR [options]',
  takesNoArguments: true,
  help: `Requests that use a deleted token are rejected. You can shorten the AccessorID to a unique prefix:

    $ registry acl token delete -id=4be56c77`,
  flags: [datacenterFlag, idleStaleFlag, ...accessorFlags],
  async run({ client, flags, out }) {
    const given = accessorGiven(flags)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    await during(`Error deleting token "${accessor}"`, client.acl.token.delete(accessor))
    out(`Token "${accessor}" deleted successfully`)
    return 0
  },
})

/** The parts of a token, in the words of -merge-policies. */
const kinds = {
  Policies: 'policies',
  Roles: 'roles',
  ServiceIdentities: 'service-identities',
  NodeIdentities: 'node-identities',
  TemplatedPolicies: 'templated-policies',
} as const
type Kind = keyof typeof kinds
const allKinds = Object.keys(kinds) as Kind[]

const updateFlags = [
  ...aclFlags,
  ...accessorFlags,
  ...grantFlags,
  ...roleFlags,
  ...appendFlags,
  replaceTemplateFlag,
  ...Object.values(kinds).map((name) =>
    booleanFlag(`merge-${name}`, `Keep the token's existing ${name.replace('-', ' ')}.`),
  ),
  stringFlag('name', 'text', 'Short name of the token.'),
  stringFlag('description', 'text', 'Description of the token.'),
  booleanFlag(
    'upgrade-legacy',
    'Replace the rules of a legacy token (from before Consul 1.4) with the policies, roles and identities that you specify. The secret does not change.',
  ),
]

export const aclTokenUpdate = defineCommand({
  usage: 'acl token update -id ACCESSOR [options]',
  help: `As in Consul, the policies, roles and identities that you specify replace all existing ones. To add to them
instead, use the -append-* options. To keep the existing entries, as when you change only the description, pass the -merge-* options.

    $ registry acl token update -id=4be56c77 -append-policy-name=kv-web
    $ registry acl token update -id=4be56c77 -policy-name=kv-web -role-name=web`,
  takesNoArguments: true,
  flags: updateFlags,
  async run(call) {
    const { client, flags, err } = call
    const given = accessorGiven(flags)
    if (given === '') throw new WrongUsage('Cannot update a token without specifying the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const token = await during('Error when retrieving current token', client.acl.token.read(accessor))
    if (flags['upgrade-legacy'] && !token.Rules) {
      err("Can't use -upgrade-legacy on a non-legacy token")
      return 1
    }
    const grants = await updatedGrants(call, token)
    if (!(await losesAsMeant(call, token, grants))) return 1
    const changed = { ...token, ...grants, Description: flags.description || token.Description }
    if (flags.name) changed.Name = flags.name
    if (flags['upgrade-legacy']) delete changed.Rules
    printToken(call, await during(`Failed to update token ${accessor}`, client.acl.token.update(accessor, changed)))
    return 0
  },
})

async function updatedGrants(call: InvocationWith<typeof updateFlags>, token: AclTokenShape): Promise<Grants> {
  const [grants, appended] = [await givenGrants(call), await givenGrants(call, 'append-')]
  const merged = mergedGrants(token, grants)
  if (isWithoutGrants(appended)) {
    const kept = allKinds.filter((kind) => call.flags[`merge-${kinds[kind]}`])
    return { ...grants, ...Object.fromEntries(kept.map((kind) => [kind, merged[kind]])) }
  }
  const both = allKinds.find((kind) => appended[kind].length > 0 && grants[kind].length > 0)
  if (both !== undefined) {
    throw new CommandFailed(
      `Cannot both replace and append ${kinds[both].replace('-', ' ')}; use only the -append-* options, or only the options without "append"`,
    )
  }
  // Options that append imply that the token keeps what it has.
  return {
    ...mergedGrants(token, appended),
    ...Object.fromEntries(allKinds.flatMap((kind) => (grants[kind].length > 0 ? [[kind, grants[kind]]] : []))),
  }
}

/** Asks, or warns, when the token would lose grants that no option mentions. */
async function losesAsMeant(call: Invocation, token: AclTokenShape, grants: Grants): Promise<boolean> {
  const lost = allKinds.filter((kind) => (token[kind] ?? []).length > 0 && grants[kind].length === 0)
  if (lost.length === 0) return true
  const names = lost.flatMap((kind) => (token[kind] ?? []).map(nameOf))
  const remedy = lost.map((kind) => `-merge-${kinds[kind]}`).join(' ')
  return confirmed(call, { warning: `this removes ${names.join(', ')} from the token; use ${remedy} to prevent that` })
}

function nameOf(grant: object): string {
  const { Name, ServiceName, NodeName, TemplateName } = grant as Record<string, string | undefined>
  return (
    Name ??
    TemplateName ??
    (ServiceName === undefined ? `node identity ${NodeName}` : `service identity ${ServiceName}`)
  )
}
