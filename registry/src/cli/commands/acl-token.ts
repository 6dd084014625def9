/** `acl token create`, `clone`, `read`, `list`, `delete` and `update`: the credentials of clients and agents. */
import type { AclTokenRequest, AclTokenShape } from '../../api/acl-shapes.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import { parseDuration } from '../../formats/duration.ts'
import { type Command, CommandFailed, during, type Invocation, WrongUsage } from '../command.ts'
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

export const aclTokenCreate: Command = {
  usage: 'acl token create [options]',
  help: `Clients send the SecretID; the AccessorID is the token's public name.

    $ registry acl token create -description="web on host1" -service-identity=web
    $ registry acl token create -description="agent of host1" -node-identity=host1:dc1
    $ registry acl token create -name=dns -templated-policy=builtin/dns
    $ registry acl token create -policy-name=kv-read -expires-ttl=8h`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...grantFlags,
    ...roleFlags,
    { name: 'accessor', takes: 'value', value: 'uuid', help: 'Default: random.' },
    { name: 'secret', takes: 'value', value: 'uuid', help: 'Default: random.' },
    { name: 'name', takes: 'value', value: 'text', help: 'A short name beside the description.' },
    { name: 'description', takes: 'value', value: 'text', help: 'What the token is for.' },
    { name: 'expires-ttl', takes: 'value', value: '8h', help: 'Ends after this time, 1m to 24h. Default: never.' },
    { name: 'local', takes: 'nothing', help: 'Counts in this datacenter only.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const grants = await givenGrants(call)
    if (isWithoutGrants(grants))
      throw new WrongUsage(
        'Cannot create a token without specifying -policy-name, -policy-id, -role-name, -role-id, -service-identity, or -node-identity at least once',
      )
    const [name, accessor, secret, ttl] = ['name', 'accessor', 'secret', 'expires-ttl'].map(
      (flag) => flagValues.get(flag) ?? '',
    )
    if (ttl) await during('-expires-ttl', () => parseDuration(ttl))
    const token: AclTokenRequest = {
      ...grants,
      Description: flagValues.get('description') ?? '',
      Local: flagValues.get('local') === 'true',
      ...(name ? { Name: name } : {}),
      ...(accessor ? { AccessorID: accessor } : {}),
      ...(secret ? { SecretID: secret } : {}),
      ...(ttl ? { ExpirationTTL: ttl } : {}),
    }
    printToken(call, await during('Failed to create new token', client.acl.token.create(token)))
    return 0
  },
}

export const aclTokenClone: Command = {
  usage: 'acl token clone -id ACCESSOR [options]',
  help: `The new token has a secret of its own, and ends when the old one does.

    $ registry acl token clone -id=4be56c77 -description="web on host2"`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    { name: 'description', takes: 'value', value: 'text', help: 'Default: that of the old token.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const given = accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Cannot clone a token without specifying the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const description = flagValues.get('description') ?? ''
    printToken(call, await during('Error cloning token', client.acl.token.clone(accessor, description)))
    return 0
  },
}

export const aclTokenRead: Command = {
  usage: 'acl token read (-id ACCESSOR | -self) [options]',
  help: `    $ registry acl token read -id=4be56c77
    $ registry acl token read -id=4be56c77 -expanded
    $ registry acl token read -self -token-file=/run/secrets/token`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    {
      name: 'expanded',
      takes: 'nothing',
      help: 'With the rules of all its policies, roles and identities. Needs acl:read.',
    },
    { name: 'self', takes: 'nothing', help: 'The token that this command uses.' },
  ],
  async run(call: Invocation) {
    const { client, flagValues } = call
    const isExpanded = flagValues.get('expanded') === 'true'
    const own =
      flagValues.get('self') === 'true' ? await during('Error reading token', client.acl.token.self()) : undefined
    if (own !== undefined && !isExpanded) {
      printToken(call, own)
      return 0
    }
    const given = own?.AccessorID ?? accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const failure = `Error reading token "${accessor}"`
    if (isExpanded) printExpandedToken(call, await during(failure, client.acl.token.expanded(accessor)))
    else printToken(call, await during(failure, client.acl.token.read(accessor)))
    return 0
  },
}

export const aclTokenList: Command = {
  usage: 'acl token list [options]',
  takesNoArguments: true,
  help: `Secrets are shown to a token that may write ACLs; others read <hidden>.

    $ registry acl token list
    $ registry acl token list -format=json`,
  errorPrefix: 'Failed to retrieve the token list',
  flags: aclFlags,
  async run(call: Invocation) {
    printTokens(call, await call.client.acl.token.list())
    return 0
  },
}

export const aclTokenDelete: Command = {
  usage: 'acl token delete -id ACCESSOR [options]',
  takesNoArguments: true,
  help: `Requests with its secret are refused from then on. The beginning of its AccessorID is enough:

    $ registry acl token delete -id=4be56c77`,
  flags: [datacenterFlag, idleStaleFlag, ...accessorFlags],
  async run({ client, flagValues, out }: Invocation) {
    const given = accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Must specify the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    await during(`Error deleting token "${accessor}"`, client.acl.token.delete(accessor))
    out(`Token "${accessor}" deleted successfully`)
    return 0
  },
}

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

export const aclTokenUpdate: Command = {
  usage: 'acl token update -id ACCESSOR [options]',
  help: `As in Consul, the token has afterwards what is given here and nothing else. To add to what it has, use the options that begin
with "append"; to change the description alone, those that begin with "merge".

    $ registry acl token update -id=4be56c77 -append-policy-name=kv-web
    $ registry acl token update -id=4be56c77 -policy-name=kv-web -role-name=web`,
  takesNoArguments: true,
  flags: [
    ...aclFlags,
    ...accessorFlags,
    ...grantFlags,
    ...roleFlags,
    ...appendFlags,
    replaceTemplateFlag,
    ...Object.values(kinds).map((name) => ({
      name: `merge-${name}`,
      takes: 'nothing' as const,
      help: `Keep the ${name.replace('-', ' ')} that the token has.`,
    })),
    { name: 'name', takes: 'value', value: 'text', help: 'A short name beside the description.' },
    { name: 'description', takes: 'value', value: 'text', help: 'What the token is for.' },
    {
      name: 'upgrade-legacy',
      takes: 'nothing',
      help: 'Replace the rules of a token from before Consul 1.4 by what is given. The secret stays.',
    },
  ],
  async run(call: Invocation) {
    const { client, flagValues, err } = call
    const given = accessorGiven(flagValues)
    if (given === '') throw new WrongUsage('Cannot update a token without specifying the -id parameter')
    const accessor = await during('Error determining token ID', tokenAccessor(client.acl, given))
    const token = await during('Error when retrieving current token', client.acl.token.read(accessor))
    const isUpgrade = flagValues.get('upgrade-legacy') === 'true'
    if (isUpgrade && !token.Rules) {
      err("Can't use -upgrade-legacy on a non-legacy token")
      return 1
    }
    const grants = await updatedGrants(call, token)
    if (!(await losesAsMeant(call, token, grants))) return 1
    const changed = { ...token, ...grants, Description: flagValues.get('description') || token.Description }
    const name = flagValues.get('name')
    if (name) changed.Name = name
    if (isUpgrade) delete changed.Rules
    printToken(call, await during(`Failed to update token ${accessor}`, client.acl.token.update(accessor, changed)))
    return 0
  },
}

async function updatedGrants(call: Invocation, token: AclTokenShape): Promise<Grants> {
  const [grants, appended] = [await givenGrants(call), await givenGrants(call, 'append-')]
  const merged = mergedGrants(token, grants)
  if (isWithoutGrants(appended)) {
    const kept = allKinds.filter((kind) => call.flagValues.get(`merge-${kinds[kind]}`) === 'true')
    return { ...grants, ...Object.fromEntries(kept.map((kind) => [kind, merged[kind]])) }
  }
  const both = allKinds.find((kind) => appended[kind].length > 0 && grants[kind].length > 0)
  if (both !== undefined) {
    throw new CommandFailed(`Expected ${kinds[both].replace('-', ' ')} either with "append" or without, received both`)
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
  return confirmed(call, { warning: `this takes ${names.join(', ')} away from the token; ${remedy} keeps it` })
}

function nameOf(grant: object): string {
  const { Name, ServiceName, NodeName, TemplateName } = grant as Record<string, string | undefined>
  return (
    Name ??
    TemplateName ??
    (ServiceName === undefined ? `node identity ${NodeName}` : `service identity ${ServiceName}`)
  )
}
