/** The replicated rows of access control. Field names are stored: never rename them. */

import type { Index, Millis, NodeName, RaftIndexes, ServiceName } from '../model.ts'
import type { Rule } from './rules.ts'

/** Shorthand for the rules that an instance of a service needs. */
interface ServiceIdentity {
  service: ServiceName
  /** The datacenters where the identity applies; empty: all. */
  datacenters: string[]
}

/** Shorthand for the rules that the agent of a node needs. */
interface NodeIdentity {
  node: NodeName
  datacenter: string
}

/** Shorthand for the rules of a template, such as `builtin/dns`. */
export interface TemplatedPolicy {
  template: string
  /** The template's variable; '' if it has none. */
  name: string
  /** The datacenters where the policy applies; empty: all. */
  datacenters: string[]
}

/** The sources of the permissions of a token or a role. */
export interface Grants {
  /** Policy ids. */
  policies: string[]
  serviceIdentities: ServiceIdentity[]
  nodeIdentities: NodeIdentity[]
  /** Absent when empty (`store/format-fields.ts`). */
  templatedPolicies?: TemplatedPolicy[]
}

export interface AclTokenDefinition extends Grants {
  /** UUID: the public name, in paths and logs. */
  accessor: string
  /** The hash of the secret (`secret-hash.ts`), in hex: a request's token is looked up by it. */
  hash: string
  /** The secret that requests carry. Only servers have it: other agents get the row without it. */
  secret?: string
  description: string
  /** Role ids. */
  roles: string[]
  /** The token is valid in this datacenter only. */
  local: boolean
  /** The time of creation, by the wall clock. */
  created: Millis
  /** The time of expiry, by the wall clock; 0: never. */
  expires: Millis
  /** A token of Consul before 1.4, whose rules are in the token itself. */
  legacy?: { type: 'client' | 'management'; rules: string }
  /** A free-text name, besides the description. Absent when empty. */
  name?: string
  /** The auth method whose login created the token. Absent for other tokens. */
  authMethod?: string
  /** The token was replicated from the primary datacenter, so `authMethod` names a method of that datacenter. */
  isCopy?: true
}
export interface AclToken extends AclTokenDefinition, RaftIndexes {}

export interface AclPolicyDefinition {
  id: string
  name: string
  description: string
  /** HCL or JSON, as it was given. */
  rules: string
  /** The datacenters where the policy applies; empty: all. */
  datacenters: string[]
}
export interface AclPolicy extends AclPolicyDefinition, RaftIndexes {}

export interface AclRoleDefinition extends Grants {
  id: string
  name: string
  description: string
}
export interface AclRole extends AclRoleDefinition, RaftIndexes {}

/** Defines which credentials of another system a login accepts, and how their claims are mapped to names. */
export interface AuthMethodDefinition {
  name: string
  /** `jwt`; an archive of Consul may have others. */
  type: string
  displayName: string
  description: string
  /** The lifetime of the tokens that logins create; 0: they never expire. */
  tokenLifetime: Millis
  /** `local`, `global`, or '' for local. */
  locality: string
  /** JSON in Consul's spelling. */
  config: string
}
export interface AuthMethod extends AuthMethodDefinition, RaftIndexes {}

/** Defines the grant that a login's token gets when its claims match the selector. */
export interface BindingRuleDefinition {
  id: string
  /** Name of the auth method. */
  method: string
  description: string
  /** An expression in the language of `?filter=`; '' matches all. */
  selector: string
  /** `service`, `node`, `role`, `policy` or `templated-policy`. */
  bindType: string
  /** The name to bind; may contain `${value.NAME}`. */
  bindName: string
  /** The variable of a templated policy; may contain `${value.NAME}`; '' for none. */
  bindVariable: string
}
export interface BindingRule extends BindingRuleDefinition, RaftIndexes {}

/** The token of requests that carry none. */
export const anonymousAccessor = '00000000-0000-0000-0000-000000000002'
/** The anonymous token's secret is public: it is the same in every cluster of Consul. */
export const anonymousSecret = 'anonymous'
/** The policy that allows everything. */
export const managementPolicyId = '00000000-0000-0000-0000-000000000001'
/** The policy that allows reading everything. */
export const readOnlyPolicyId = '00000000-0000-0000-0000-000000000002'

/** The state of access control, read-only. Watch topic `acl`. */
export interface AclView {
  /** The index of the last change of access control. */
  readonly index: Index
  /** Whether a command has ever changed access control. */
  readonly wasUsed: boolean
  /** The index of the ACL bootstrap; 0: none yet. */
  readonly bootstrapped: Index
  /** A cache of the rules of each policy. A changed policy is a new row. */
  readonly parsedPolicies?: WeakMap<AclPolicy, Rule[]>
  tokenByHash(hash: string): AclToken | undefined
  token(accessor: string): AclToken | undefined
  /** All tokens, sorted by accessor. */
  tokens(): AclToken[]
  policy(id: string): AclPolicy | undefined
  policyByName(name: string): AclPolicy | undefined
  /** All policies, sorted by id. */
  policies(): AclPolicy[]
  role(id: string): AclRole | undefined
  roleByName(name: string): AclRole | undefined
  /** All roles, sorted by id. */
  roles(): AclRole[]
  authMethod(name: string): AuthMethod | undefined
  /** All auth methods, sorted by name. */
  authMethods(): AuthMethod[]
  bindingRule(id: string): BindingRule | undefined
  /** All binding rules, sorted by id. */
  bindingRules(): BindingRule[]
}
