/** `acl token update`: changes a token. */
import type { AclTokenShape } from '../../api/acl-shapes.ts'
import { type Command, CommandFailed, during, type Invocation, WrongUsage } from '../command.ts'
import { confirmed } from '../confirmation.ts'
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
import { printToken } from './shared/acl-text.ts'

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
