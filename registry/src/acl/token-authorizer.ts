/** The permissions of a token: the rules of its policies, roles, identities and templates. */
import { Refused } from '../errors.ts'
import type { Authorizer } from './access.ts'
import { impliedPolicies } from './implied-policies.ts'
import type { AclPolicy, AclToken, AclView, Grants } from './model.ts'
import { policyRules } from './policy-rules.ts'
import { RuleAuthorizer } from './rule-authorizer.ts'
import type { Rule } from './rules.ts'

interface AuthorizerSettings {
  datacenter: string
  /** Whether `default_policy` is `allow`. */
  allowsByDefault: boolean
}

export function tokenAuthorizer(token: AclToken, view: AclView, settings: AuthorizerSettings): Authorizer {
  return new RuleAuthorizer(tokenRules(token, view, settings.datacenter), settings.allowsByDefault)
}

/**
 * Rules are read before they are stored, but another build may have stored them. To ignore those that cannot be read could allow too
 * much: one of them may have been a `deny`.
 * @throws Refused
 */
function storedRules(text: string, source: string, language?: 'legacy'): Rule[] {
  try {
    return policyRules(text, source, language)
  } catch (error) {
    const reason = (error as Error).message
    throw new Refused(`the rules of ${source} cannot be parsed and must be corrected: ${reason}`, { cause: error })
  }
}

/** All rules of a token, including the overruled ones. @throws Refused */
export function tokenRules(token: AclToken, view: AclView, datacenter: string): Rule[] {
  return ruleReaders(token, view, datacenter).flatMap((read) => read())
}

/** A token, a role or a policy. A change to any of them makes a new row. */
type GrantingRow = Grants | AclPolicy

/** The token and its roles, each after its policies. Many roles may have the same policy, which is listed only once. */
export function grantingRows(token: AclToken, view: AclView): GrantingRow[] {
  const roles = token.roles.flatMap((id) => view.role(id) ?? [])
  const policiesOf = ({ policies }: Grants): AclPolicy[] => policies.flatMap((id) => view.policy(id) ?? [])
  return [...new Set([token, ...roles].flatMap((grants) => [...policiesOf(grants), grants]))]
}

/** Returns the rules of one policy or identity. @throws Refused */
export type RuleReader = () => readonly Rule[]

/** Reads the rows now, but parses nothing until a reader is called. */
export function ruleReaders(token: AclToken, view: AclView, datacenter: string): RuleReader[] {
  const appliesHere = ({ datacenters }: Pick<AclPolicy, 'datacenters'>): boolean =>
    datacenters.length === 0 || datacenters.includes(datacenter)
  const { legacy } = token
  const readers = grantingRows(token, view).flatMap((row): RuleReader[] => {
    if (!('policies' in row)) return appliesHere(row) ? [() => rulesOfPolicy(row, view)] : []
    const implied = impliedPolicies(row).filter(appliesHere)
    return implied.map((policy) => () => storedRules(policy.rules, policy.source))
  })
  return legacy === undefined ? readers : [...readers, () => storedRules(legacy.rules, 'the token itself', 'legacy')]
}

function rulesOfPolicy(policy: AclPolicy, { parsedPolicies }: AclView): Rule[] {
  const rules = parsedPolicies?.get(policy) ?? storedRules(policy.rules, `policy ${policy.name}`)
  parsedPolicies?.set(policy, rules)
  return rules
}
