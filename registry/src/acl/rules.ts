/** One line of a policy: what it allows, for one name or for all names with a prefix. */
import type { Access, RequiredPermission, Resource } from './access.ts'

export interface Rule {
  resource: Resource
  /** '' for `acl`, `keyring`, `mesh` and `operator`. */
  name: string
  /** The rule covers all names that begin with `name`. */
  isPrefix: boolean
  level: Access | 'deny'
  /**
   * The rule follows from one for the service: a token that may read a service may read its intentions. An explicit
   * rule for the same name takes precedence.
   */
  isImplied?: true
  /** The origin of the rule, for messages: `policy ops-read`, `service identity web`. */
  source: string
}

/** Resources without names: one rule covers each. */
type NamelessResource = 'acl' | 'keyring' | 'mesh' | 'operator'

export function isNameless(resource: Resource): resource is NamelessResource {
  return resource === 'acl' || resource === 'keyring' || resource === 'mesh' || resource === 'operator'
}

/** A rule as a policy writes it: `key_prefix "app/" = "read"`. */
export function ruleText({ resource, name, isPrefix, level }: Rule): string {
  // Intentions are written in the rule for their service.
  const [kind, field] = resource === 'intention' ? ['service', ' intentions'] : [resource, '']
  const subject = `${kind}${isPrefix ? '_prefix' : ''}`
  return `${isNameless(resource) ? subject : `${subject} ${JSON.stringify(name)}`}${field} = "${level}"`
}

/** The narrowest rule that grants a permission: `key "app/a" { policy = "write" }`. */
export function allowingRule({ resource, access, name }: RequiredPermission): string {
  if (isNameless(resource)) return `${resource} = "${access}"`
  // Requests about everything below a folder, or about all names, need it for every name.
  const kind = `${resource === 'intention' ? 'service' : resource}${access === 'list' || name === '' || name.endsWith('/') ? '_prefix' : ''}`
  const level = resource === 'intention' ? `policy = "read" intentions = "${access}"` : `policy = "${access}"`
  return `${kind} ${JSON.stringify(name)} { ${level} }`
}

/**
 * Whether a rule that denies a permission would still decide after `allowingRule` is added: `deny` for the same name, or a narrower rule.
 * @param rule from `ruleText`
 */
export function overridesAllowingRule(rule: string, need: RequiredPermission): boolean {
  const [, kind, quoted = '""', level] = /^(\w+)(?: (".*"))?(?: intentions)? = "(\w+)"$/s.exec(rule) ?? []
  if (kind === undefined) return false
  const needed = JSON.stringify(need.name)
  if (quoted !== needed) return quoted.length > needed.length
  if (allowingRule(need).startsWith(`${kind} `)) return level === 'deny'
  return !isNameless(need.resource) && !kind.endsWith('_prefix')
}
