/** What requests need and what rules allow, in Consul's words: `key:write` on "app/a". */

/** Those of `nameless` have no names: a rule covers all of them or none. */
export const resources = [
  'acl',
  'agent',
  'event',
  'intention',
  'key',
  'keyring',
  'mesh',
  'node',
  'operator',
  'query',
  'service',
  'session',
] as const
export type Resource = (typeof resources)[number]

/** Each includes the ones before it. Only keys have `list`, for everything below a prefix (`enable_key_list_policy`). */
export type Access = 'read' | 'list' | 'write'

/** One permission that a request needs. */
export interface Need {
  resource: Resource
  access: Access
  /** '' for `acl`, `keyring`, `mesh` and `operator`. */
  name: string
  /** The name is from the state, not from the request: a refusal tells it only to a token that may read it. */
  isLookedUp?: true
}

/** Why a need is met or not, for people. */
export interface Ruling {
  allowed: boolean
  /** The rule that decided, as a policy would have it: `key_prefix "app/" = "read"`. Undefined: none matches, the default policy decided. */
  rule: string | undefined
  /** Where that rule stands: `policy ops-read`, `service identity web`. */
  source: string | undefined
}

/** What one token may do. Immutable. */
export interface Authorizer {
  allows(resource: Resource, access: Access, name: string): boolean
  /** Whether everything whose name begins with `prefix` is allowed: for deleting a whole folder of keys. */
  allowsAllBelow(resource: Resource, access: Access, prefix: string): boolean
  /** @param isBelow as for `allowsAllBelow`: the rule is the one that forbids a part */
  ruling(need: Need, isBelow?: boolean): Ruling
}
