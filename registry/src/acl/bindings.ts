/**
 * Binding rules turn the claims of a login into grants. A claim fills its placeholder in the rule once, and the result
 * has to be one valid name: a claim cannot add a grant, change the kind of one, or choose a template.
 */
import { Refused } from '../errors.ts'
import { shortened } from '../lib/counts.ts'
import type { MappedClaims } from './jwt-claims.ts'
import { invalidMethod, type JwtConfig } from './jwt-config.ts'
import type { AclTokenDefinition, AclView, BindingRuleDefinition, Grants } from './model.ts'
import { isIdentityName, templateError } from './policy-templates.ts'
import { matchingRules, selectorFault } from './selectors.ts'

type BoundGrants = Required<Grants> & Pick<AclTokenDefinition, 'roles'>

const templateType = 'templated-policy'

/** The validators of bound names, by `bindType`. */
const validNames: Readonly<Record<string, (name: string, rule: BindingRuleDefinition) => boolean>> = {
  service: isIdentityName,
  node: isIdentityName,
  role: (name) => /^[\w-]{1,256}$/.test(name),
  policy: (name) => name.length <= 128 && /^[\w-]+(\/[\w-]+)?$/.test(name),
  [templateType]: (name, { bindName }) => templateError({ template: bindName, name }) === undefined,
}

const invalid = (reason: string) => new Refused(`Invalid Binding Rule: ${reason}`)

/**
 * @param config the configuration of the rule's auth method
 * @param stored the rule that the write replaces, whose selector may stay as it is
 * @throws Refused in Consul's words
 */
export function expectValidRule(rule: BindingRuleDefinition, config: JwtConfig, stored?: BindingRuleDefinition): void {
  const { bindType, bindName, bindVariable } = rule
  const fault = rule.selector === stored?.selector ? undefined : selectorFault(rule.selector, config)
  if (fault !== undefined) throw new Refused(`invalid Binding Rule: Selector is invalid: ${fault}`)
  if (bindType === '') throw invalid('no BindType is set')
  if (bindName === '') throw invalid('no BindName is set')
  if (!Object.hasOwn(validNames, bindType)) {
    throw invalid(`unknown BindType ${JSON.stringify(bindType)}; expected one of ${Object.keys(validNames).join(', ')}`)
  }
  if (bindType !== templateType && bindVariable !== '')
    throw invalid(`BindVars can be used only with BindType ${templateType}`)
  const name = filledName(rule, config, () => 'claim')
  if (validNames[bindType]!(name, rule)) return
  throw invalid(bindType === templateType ? templateError({ template: bindName, name })! : 'invalid BindName')
}

export interface BindingFault {
  field: 'Selector' | 'BindName' | 'BindVars'
  reason: string
}

/** Why a stored rule cannot read its claims with this configuration of its auth method; undefined if it can. */
export function bindingFault(rule: BindingRuleDefinition, config: JwtConfig): BindingFault | undefined {
  const reason = selectorFault(rule.selector, config)
  if (reason !== undefined) return { field: 'Selector', reason }
  try {
    filledName(rule, config, () => '')
    return undefined
  } catch (error) {
    if (!(error instanceof Refused)) throw error
    return { field: nameField(rule).field, reason: error.message }
  }
}

/** Rules that are already faulty do not block the change. @throws Refused if a rule uses a mapping that `next` removes */
export function expectMappingsKept(rules: readonly BindingRuleDefinition[], former: JwtConfig, next: JwtConfig): void {
  const removed = [...former.variables].filter((variable) => !next.variables.has(variable))
  if (removed.length === 0) return
  const broken = rules.filter((rule) => bindingFault(rule, next) && !bindingFault(rule, former)).map(({ id }) => id)
  if (broken.length === 0) return
  throw invalidMethod(
    `the new Config no longer maps ${shortened(removed)}; first update or delete the binding rules that would lose a claim: ${shortened(broken)}`,
  )
}

/** The field of the rule that can contain claims. */
function nameField({ bindType, bindName, bindVariable }: BindingRuleDefinition) {
  return bindType === templateType
    ? ({ field: 'BindVars', text: bindVariable } as const)
    : ({ field: 'BindName', text: bindName } as const)
}

/** @throws Refused for a variable that the method does not map */
function filledName(rule: BindingRuleDefinition, { variables }: JwtConfig, textOf: (name: string) => string): string {
  const { field, text } = nameField(rule)
  return text.replace(/\$\{([^}]*)(\}?)/g, (_, variable: string, end: string) => {
    if (end === '') throw invalid(`invalid ${field}: expected "}" but found end of string`)
    const [, name] = /^value\.(.*)$/s.exec(variable.trim()) ?? []
    if (name === undefined || !variables.has(`value.${name}`))
      throw invalid(`invalid ${field}: unknown variable accessed: ${variable}`)
    return textOf(name)
  })
}

/**
 * The grants of all rules that match. A role or a policy that does not exist gives nothing.
 * @param place has the `datacenter` for node identities
 * @returns undefined if there are none
 * @throws Refused if a claim makes an invalid name
 */
export function boundGrants(
  rules: readonly BindingRuleDefinition[],
  claims: MappedClaims,
  { config, view, datacenter }: { config: JwtConfig; view: AclView; datacenter: string },
): BoundGrants | undefined {
  const bound = matchingRules(rules, claims, config).map((rule) => ({ ...rule, name: boundName(rule, claims, config) }))
  const unique = (names: (string | undefined)[]) => [...new Set(names)].filter((each) => each !== undefined).sort()
  const ofType = (type: string) => bound.filter(({ bindType }) => bindType === type)
  const named = (type: string) => unique(ofType(type).map(({ name }) => name))
  const grants: BoundGrants = {
    policies: unique(named('policy').map((name) => view.policyByName(name)?.id)),
    roles: unique(named('role').map((name) => view.roleByName(name)?.id)),
    serviceIdentities: named('service').map((service) => ({ service, datacenters: [] })),
    nodeIdentities: named('node').map((node) => ({ node, datacenter })),
    templatedPolicies: unique(ofType(templateType).map(({ bindName, name }) => `${bindName} ${name}`)).map((each) => {
      const [template = '', name = ''] = each.split(' ')
      return { template, name, datacenters: [] }
    }),
  }
  return Object.values(grants).some(({ length }) => length > 0) ? grants : undefined
}

function boundName(rule: BindingRuleDefinition, { value, misaddressed }: MappedClaims, config: JwtConfig): string {
  const { bindType } = rule
  // Lowers ASCII only: the Kelvin sign would become the `k` of another user's name.
  const lowered = (text: string) => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
  const filled = filledName(rule, config, (name) => {
    const advice = misaddressed.get(`value.${name}`)
    if (advice !== undefined) throw new Refused(`cannot compute the bind name: ${advice}`)
    return Object.hasOwn(value, name) ? value[name]! : ''
  })
  const name = bindType === 'role' || bindType === 'policy' ? filled : lowered(filled)
  if (Object.hasOwn(validNames, bindType) && validNames[bindType]!(name, rule)) return name
  throw new Refused(`computed "${bindType}" bind name for bind target is invalid: ${JSON.stringify(name)}`)
}
