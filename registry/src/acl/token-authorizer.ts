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

/** A cache of the rules of each policy. A changed policy is a new row. */
export type ParsedPolicies = WeakMap<AclPolicy, Rule[]>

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
export function tokenRules(
  token: AclToken,
  view: AclView,
  datacenter: string,
  parsed: ParsedPolicies = new WeakMap(),
): Rule[] {
  const roles = token.roles.flatMap((id) => view.role(id) ?? [])
  const seen = new Set<string>()
  const granted = [token, ...roles].flatMap((grants) => grantedRules(grants, view, datacenter, seen, parsed))
  const { legacy } = token
  return legacy === undefined ? granted : [...granted, ...storedRules(legacy.rules, 'the token itself', 'legacy')]
}

/** @param seen the IDs of the policies so far: many roles may have the same policy, which is parsed only once */
function grantedRules(grants: Grants, view: AclView, here: string, seen: Set<string>, parsed: ParsedPolicies): Rule[] {
  const named = grants.policies.filter((id) => !seen.has(id) && seen.add(id)).flatMap((id) => view.policy(id) ?? [])
  const appliesHere = ({ datacenters }: Pick<AclPolicy, 'datacenters'>) =>
    datacenters.length === 0 || datacenters.includes(here)
  const implied = impliedPolicies(grants).filter(appliesHere)
  return [
    ...named.filter(appliesHere).flatMap((policy) => rulesOfPolicy(policy, parsed)),
    ...implied.flatMap(({ rules, source }) => storedRules(rules, source)),
  ]
}

function rulesOfPolicy(policy: AclPolicy, parsed: ParsedPolicies): Rule[] {
  const rules = parsed.get(policy) ?? storedRules(policy.rules, `policy ${policy.name}`)
  parsed.set(policy, rules)
  return rules
}
