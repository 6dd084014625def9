/** The permissions that requests need and rules grant, in Consul's words: `key:write` on "app/a". */

/** The kinds of resources. For a `NamelessResource`, one rule covers everything. */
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

/** Each level includes the ones before it. Only keys have `list`, for everything below a prefix (`enable_key_list_policy`). */
export type Access = 'read' | 'list' | 'write'

/** One permission that a request needs. */
export interface RequiredPermission {
  resource: Resource
  access: Access
  /** '' for `acl`, `keyring`, `mesh` and `operator`. */
  name: string
  /** The name is from the state, not from the request: a refusal shows it only to a token that may read it. */
  isLookedUp?: true
}

/** Why a permission is granted or refused, for messages. */
export interface Decision {
  allowed: boolean
  /** The rule that decided, as a policy would have it: `key_prefix "app/" = "read"`. Undefined: none matches, the default policy decided. */
  rule: string | undefined
  /** The origin of the rule: `policy ops-read`, `service identity web`. */
  source: string | undefined
}

/** The permissions of one token. Immutable. */
export interface Authorizer {
  allows(resource: Resource, access: Access, name: string): boolean
  /** Whether everything whose name begins with `prefix` is allowed: for deleting a whole folder of keys. */
  allowsAllBelow(resource: Resource, access: Access, prefix: string): boolean
  /** @param isBelow covers a prefix, like `allowsAllBelow`: returns the rule that forbids a part of it */
  decision(need: RequiredPermission, isBelow?: boolean): Decision
}
