/** Flags of `acl policy create` and `acl policy update`, and where their rules come from. */
import { translatedRules } from '../../../acl/legacy-rules.ts'
import type { AclClient } from '../../../client/acl.ts'
import { booleanFlag, type FlagValues, listFlag, stringFlag } from '../../../formats/typed-flags.ts'
import { CommandFailed, during, type Invocation } from '../../command.ts'
import { textOrFile } from './acl-flags.ts'
import { tokenAccessor } from './acl-names.ts'

export const policyFlags = [
  stringFlag('description', 'text', 'Description of the policy.'),
  stringFlag('rules', 'text', 'Rules in HCL or JSON. Use @FILE to read a file, or "-" for standard input.'),
  listFlag(
    'valid-datacenter',
    'name',
    'Make the policy valid only in this datacenter. Can be repeated. Default: all datacenters.',
  ),
]

export const fromTokenFlags = [
  stringFlag(
    'from-token',
    'accessor',
    'Use the translated rules of this legacy token (from before Consul 1.4) instead of -rules. Use @FILE to read the ID from a file, or "-" for standard input.',
  ),
  booleanFlag('token-secret', 'Treat -from-token as a SecretID instead of an AccessorID.'),
]

type RulesFlags = FlagValues<typeof policyFlags> & Partial<FlagValues<typeof fromTokenFlags>>

/** The rules of -rules or -from-token; '' without either. */
export async function rulesGiven(
  call: Pick<Invocation<RulesFlags>, 'client' | 'flags' | 'readBytes'>,
): Promise<string> {
  const { client, flags } = call
  const { rules = '', 'from-token': token = '' } = flags
  if (rules !== '' && token !== '') throw new Error('Cannot specify both -rules and -from-token')
  if (/^[\w./~-]+\.(hcl|json)$/i.test(rules)) {
    throw new Error(`expected rules, received "${rules}"; to read a file, put "@" before its name: -rules=@${rules}`)
  }
  if (token === '') return textOrFile(call, rules)
  const named = (await textOrFile(call, token)).trim()
  return legacyRules(client.acl, flags['token-secret'] ? { secret: named } : { accessor: named })
}

/** The rules of a token from before Consul 1.4, translated. */
export async function legacyRules(
  client: AclClient,
  token: { secret: string } | { accessor: string },
): Promise<string> {
  const read =
    'secret' in token ? client.token.self(token.secret) : client.token.read(await tokenAccessor(client, token.accessor))
  const { Rules = '' } = await during('Error reading token', read)
  if (Rules === '') throw new CommandFailed('Token is not a legacy token with rules')
  return translatedRules(Rules)
}
