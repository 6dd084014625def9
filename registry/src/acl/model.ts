/** The replicated rows of access control. Field names are stored: never rename them. */
import type { Index, Millis, NodeName, RaftIndexes, ServiceName } from '../model.ts'

/** Short for the rules that an instance of a service needs. */
interface ServiceIdentity {
  service: ServiceName
  /** Where it counts; none: everywhere. */
  datacenters: string[]
}

/** Short for the rules that the agent of a node needs. */
interface NodeIdentity {
  node: NodeName
  datacenter: string
}

/** Short for the rules of a template, such as `builtin/dns`. */
export interface TemplatedPolicy {
  template: string
  /** The template's variable; '' if it has none. */
  name: string
  /** Where it counts; none: everywhere. */
  datacenters: string[]
}

/** What tokens and roles are made of. */
export interface Grants {
  /** Ids. */
  policies: string[]
  serviceIdentities: ServiceIdentity[]
  nodeIdentities: NodeIdentity[]
  /** Absent for none (`store/level-fields.ts`). */
  templatedPolicies?: TemplatedPolicy[]
}

export interface AclTokenDefinition extends Grants {
  /** UUID: the public name, in paths and logs. */
  accessor: string
  /** Of the secret (`secret-hash.ts`), in hex: requests find their token by it. */
  hash: string
  /** What requests carry. Servers alone have it: agents that are no servers get the row without. */
  secret?: string
  description: string
  /** Ids. */
  roles: string[]
  /** Counts in this datacenter only. */
  local: boolean
  /** Wall clock. */
  created: Millis
  /** Wall clock; 0: never. */
  expires: Millis
  /** A token of Consul before 1.4, whose rules stand in the token itself. */
  legacy?: { type: 'client' | 'management'; rules: string }
  /** Plain text beside the description. Absent without a value, like the next. */
  name?: string
  /** The auth method at which a login made the token. */
  authMethod?: string
  /** With `authMethod`: the token was copied from the primary datacenter, and the method is one of that datacenter. */
  isCopy?: true
}
export interface AclToken extends AclTokenDefinition, RaftIndexes {}

export interface AclPolicyDefinition {
  id: string
  name: string
  description: string
  /** HCL or JSON, as it was given. */
  rules: string
  /** Where it counts; none: everywhere. */
  datacenters: string[]
}
export interface AclPolicy extends AclPolicyDefinition, RaftIndexes {}

export interface AclRoleDefinition extends Grants {
  id: string
  name: string
  description: string
}
export interface AclRole extends AclRoleDefinition, RaftIndexes {}

/** Says which credentials of another system are believed at a login, and which of their claims get a name. */
export interface AuthMethodDefinition {
  name: string
  /** `jwt`; an archive of Consul may have others. */
  type: string
  displayName: string
  description: string
  /** Of the tokens that logins make; 0: they never expire. */
  tokenLifetime: Millis
  /** `local`, `global`, or '' for local. */
  locality: string
  /** JSON in Consul's spelling. */
  config: string
}
export interface AuthMethod extends AuthMethodDefinition, RaftIndexes {}

/** Says what the token of a login gets when its claims match the selector. */
export interface BindingRuleDefinition {
  id: string
  /** Name of the auth method. */
  method: string
  description: string
  /** In the language of `?filter=`; '' matches all. */
  selector: string
  /** `service`, `node`, `role`, `policy` or `templated-policy`. */
  bindType: string
  /** Text with `${value.NAME}`, like the next. */
  bindName: string
  /** The variable of a templated policy; '' for none. */
  bindVariable: string
}
export interface BindingRule extends BindingRuleDefinition, RaftIndexes {}

/** The token of requests that carry none. */
export const anonymousAccessor = '00000000-0000-0000-0000-000000000002'
/** Its secret is none: it is the same in every cluster of Consul. */
export const anonymousSecret = 'anonymous'
/** The policy that allows everything. */
export const managementPolicyId = '00000000-0000-0000-0000-000000000001'
/** The policy that allows reading everything; from `newerApiLevel` on. */
export const readOnlyPolicyId = '00000000-0000-0000-0000-000000000002'

/** The state of access control, read-only. Watch topic `acl`. */
export interface AclView {
  /** When anything of it last changed. */
  readonly index: Index
  /** Whether a command has ever changed anything of it. */
  readonly wasUsed: boolean
  /** Of the bootstrap; 0 while there was none. */
  readonly bootstrapped: Index
  tokenByHash(hash: string): AclToken | undefined
  token(accessor: string): AclToken | undefined
  /** By accessor. */
  tokens(): AclToken[]
  policy(id: string): AclPolicy | undefined
  policyByName(name: string): AclPolicy | undefined
  /** By id. */
  policies(): AclPolicy[]
  role(id: string): AclRole | undefined
  roleByName(name: string): AclRole | undefined
  /** By id. */
  roles(): AclRole[]
  authMethod(name: string): AuthMethod | undefined
  /** By name. */
  authMethods(): AuthMethod[]
  bindingRule(id: string): BindingRule | undefined
  /** By id. */
  bindingRules(): BindingRule[]
}
