/** Flags of `acl policy create` and `acl policy update`, and where their rules come from. */
import { translatedRules } from '../../../acl/legacy-rules.ts'
import type { AclClient } from '../../../client/acl.ts'
import type { Flag } from '../../../formats/flags.ts'
import { CommandFailed, during, type Invocation } from '../../command.ts'
import { textOrFile } from './acl-flags.ts'
import { tokenAccessor } from './acl-names.ts'

export const policyFlags: readonly Flag[] = [
  { name: 'description', takes: 'value', value: 'text', help: 'What the policy is for.' },
  {
    name: 'rules',
    takes: 'value',
    value: 'text',
    help: 'HCL or JSON. Also @file, or "-" for standard input.',
  },
  {
    name: 'valid-datacenter',
    takes: 'value',
    value: 'name',
    help: 'Counts there only. May be given several times. Default: everywhere.',
  },
]

/** The rules of -rules or -from-token; '' without either. */
export async function rulesGiven(call: Invocation): Promise<string> {
  const { client, flagValues } = call
  const [rules = '', token = ''] = ['rules', 'from-token'].map((flag) => flagValues.get(flag))
  if (rules !== '' && token !== '') throw new Error('Cannot specify both -rules and -from-token')
  if (/^[\w./~-]+\.(hcl|json)$/i.test(rules)) {
    throw new Error(`expected rules, received "${rules}"; a file is named with "@": -rules=@${rules}`)
  }
  if (token === '') return textOrFile(call, rules)
  const named = (await textOrFile(call, token)).trim()
  return legacyRules(client.acl, flagValues.get('token-secret') === 'true' ? { secret: named } : { accessor: named })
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
