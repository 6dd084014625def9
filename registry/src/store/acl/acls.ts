/**
 * Tokens, policies and roles. A token is found by the hash of its secret, so only servers need the secrets. The
 * anonymous token and the management policy are there from the beginning. Policies and roles that are deleted are
 * removed from all tokens and roles, so no reference dangles. Error texts are those of Consul 1.8.
 */

import { templateText } from '../../acl/implied-policies.ts'
import {
  type AclPolicy,
  type AclPolicyDefinition,
  type AclRole,
  type AclRoleDefinition,
  type AclToken,
  type AclTokenDefinition,
  type AclView,
  type AuthMethod,
  anonymousAccessor,
  type BindingRule,
  type Grants,
  managementPolicyId,
  readOnlyPolicyId,
} from '../../acl/model.ts'
import type { FormatVersion } from '../../format-versions.ts'
import type { Index, Millis } from '../../model.ts'
import type { Result } from '../command.ts'
import { newerGrantFields, newerTokenFields } from '../format-fields.ts'
import { newerApiFormat } from '../migrations/log-levels.ts'
import type { StateChange } from '../state-changes.ts'
import { caseFolded, Table } from '../table.ts'
import type { Watchers } from '../watchers.ts'
import type { AclCommand } from './acl-commands.ts'
import { anonymousToken, managementDescription, managementPolicy, readOnlyPolicy } from './builtin-acls.ts'
import { aboutMethod, applyLogin, type LoginCommand, type LoginState, methodKey, missingMethod } from './logins.ts'

export interface AclState extends LoginState {
  /** The index of the last change; 0: none. */
  changed: Index
  bootstrapped: Index
  /** The tokens by accessor. */
  tokens: Table<AclToken>
  /** The policies by id. */
  policies: Table<AclPolicy>
  roles: Table<AclRole>
}

/** The initial state, whose only token is the anonymous one. */
export function freshAclState(): AclState {
  const tokens = new Table<AclToken>()
  tokens.set(anonymousToken.accessor, anonymousToken)
  const policies = new Table<AclPolicy>()
  policies.set(managementPolicy.id, managementPolicy)
  return { changed: 0, bootstrapped: 0, tokens, policies, roles: new Table(), methods: new Table(), rules: new Table() }
}

/** A change, as the event log records it. */
type AclChange = Omit<Extract<StateChange, { type: 'acl' }>, 'type'>

export class Acls implements AclView {
  readonly parsedPolicies: NonNullable<AclView['parsedPolicies']> = new WeakMap()
  readonly #watchers: Watchers
  readonly #onChange: (change: StateChange) => void
  readonly #state: AclState
  readonly #level: () => FormatVersion
  readonly #byHash = new Map<string, AclToken>()
  readonly #policiesByName = new Map<string, AclPolicy>()
  readonly #rolesByName = new Map<string, AclRole>()

  constructor(
    watchers: Watchers,
    onChange: (change: StateChange) => void,
    level: () => FormatVersion,
    state: AclState = freshAclState(),
  ) {
    this.#level = level
    this.#watchers = watchers
    this.#onChange = onChange
    this.#state = state
    for (const token of state.tokens.rows()) this.#byHash.set(token.hash, token)
    for (const policy of state.policies.rows()) this.#policiesByName.set(caseFolded(policy.name), policy)
    for (const role of state.roles.rows()) this.#rolesByName.set(caseFolded(role.name), role)
  }

  /** The state as copy-on-write clones. */
  state(): AclState {
    const { changed, bootstrapped, tokens, policies, roles, methods, rules } = this.#state
    const logins = { methods: methods.clone(), rules: rules.clone() }
    return {
      changed,
      bootstrapped,
      tokens: tokens.clone(),
      policies: policies.clone(),
      roles: roles.clone(),
      ...logins,
    }
  }

  /** Brings the built-in policies to the cluster's level. This does not count as a use of access control. */
  onFormatUpgrade(index: Index): void {
    if (this.#level() < newerApiFormat) return
    const management = this.policy(managementPolicyId)
    if (management?.description === managementPolicy.description) {
      this.#putPolicy({ ...management, description: managementDescription, modifyIndex: index })
    }
    // An archive or the primary datacenter may have brought the policy already.
    const readOnly = this.policy(readOnlyPolicyId) ?? { ...readOnlyPolicy, createIndex: index }
    this.#putPolicy({ ...readOnly, modifyIndex: index })
    this.#watchers.changed({ kind: 'acl' })
  }

  get index(): Index {
    return Math.max(this.#state.changed, this.policy(readOnlyPolicyId)?.modifyIndex ?? 1)
  }

  get wasUsed(): boolean {
    return this.#state.changed > 0
  }

  get bootstrapped(): Index {
    return this.#state.bootstrapped
  }

  tokenByHash(hash: string): AclToken | undefined {
    return this.#byHash.get(hash)
  }

  token(accessor: string): AclToken | undefined {
    return this.#state.tokens.get(accessor)
  }

  tokens(): AclToken[] {
    return [...this.#state.tokens.rows()]
  }

  policy(id: string): AclPolicy | undefined {
    return this.#state.policies.get(id)
  }

  policyByName(name: string): AclPolicy | undefined {
    return this.#policiesByName.get(caseFolded(name))
  }

  policies(): AclPolicy[] {
    return [...this.#state.policies.rows()]
  }

  role(id: string): AclRole | undefined {
    return this.#state.roles.get(id)
  }

  roleByName(name: string): AclRole | undefined {
    return this.#rolesByName.get(caseFolded(name))
  }

  roles(): AclRole[] {
    return [...this.#state.roles.rows()]
  }

  authMethod(name: string): AuthMethod | undefined {
    return this.#state.methods.get(methodKey(name))
  }

  authMethods(): AuthMethod[] {
    return [...this.#state.methods.rows()]
  }

  bindingRule(id: string): BindingRule | undefined {
    return this.#state.rules.get(id)
  }

  bindingRules(): BindingRule[] {
    return [...this.#state.rules.rows()]
  }

  /**
   * @param restored the command is a row of an archive, in which tokens come before their policies: `restoredAclState` looks
   * after the references
   */
  apply(index: Index, command: AclCommand, restored = false): Result {
    const outcome = this.#change(index, command, restored)
    if (typeof outcome === 'string') return { error: outcome }
    // Deleting a missing row changes nothing.
    if (outcome === undefined) return { value: true }
    this.#state.changed = index
    this.#watchers.changed({ kind: 'acl' })
    this.#onChange({ type: 'acl', ...outcome })
    return { value: true }
  }

  /** @returns the change, why it was refused, or undefined if there is nothing to change */
  #change(index: Index, command: AclCommand, restored: boolean): AclChange | string | undefined {
    switch (command.type) {
      case 'acl.bootstrap':
        return this.#bootstrap(index, command)
      case 'acl.token.set':
        return this.#setToken(index, command, restored)
      case 'acl.token.delete':
        return this.#deleteToken(command)
      case 'acl.token.expire':
        return this.#expireTokens(command.upTo)
      case 'acl.policy.set':
        return this.#setPolicy(index, command, restored)
      case 'acl.policy.delete':
        return this.#deletePolicy(index, command.id)
      case 'acl.role.set':
        return this.#setRole(index, command, restored)
      case 'acl.role.delete':
        return this.#deleteRole(index, command.id)
      default:
        return this.#changeLogins(index, command, restored)
    }
  }

  #changeLogins(index: Index, command: LoginCommand, restored: boolean): AclChange | string | undefined {
    const change = applyLogin(this.#state, index, command, restored)
    if (typeof change !== 'object' || change.kind !== 'method-deleted') return change
    const tokens = this.tokens().filter(
      ({ authMethod, isCopy }) => authMethod && !isCopy && methodKey(authMethod) === methodKey(change.acl),
    )
    for (const token of tokens) this.#removeToken(token)
    return { ...change, news: losses(tokens.length, 0) }
  }

  #bootstrap(index: Index, { token, reset }: Extract<AclCommand, { type: 'acl.bootstrap' }>): AclChange | string {
    const { bootstrapped } = this.#state
    if (bootstrapped !== 0 && reset === undefined) {
      return `ACL bootstrap no longer allowed (reset index: ${bootstrapped})`
    }
    if (reset !== undefined && reset !== bootstrapped) {
      return `Invalid bootstrap reset index (specified ${reset}, reset index: ${bootstrapped})`
    }
    const change = this.#setToken(index, { token, create: true }, false)
    if (typeof change !== 'string') this.#state.bootstrapped = index
    return change
  }

  #setToken(
    index: Index,
    { token, create }: { token: AclTokenDefinition; create: boolean },
    restored: boolean,
  ): AclChange | string {
    const known = this.token(token.accessor)
    if (!restored) {
      if (create && known !== undefined) return 'Invalid Token: AccessorID is already in use'
      if (!create && known === undefined) return `Cannot find token "${token.accessor}"`
      const missing =
        this.#missingPolicy(token) ?? this.#missingRole(token) ?? (create ? this.#missingMethod(token) : undefined)
      if (missing !== undefined) return missing
    }
    const namesake = create ? this.#byHash.get(token.hash) : undefined
    if (namesake !== undefined && namesake !== known) return 'Invalid Token: SecretID is already in use'
    const row = tokenRow(
      create ? token : { ...token, ...secretOf(known ?? token) },
      known?.createIndex ?? index,
      index,
      this.#level(),
    )
    if (known !== undefined) this.#byHash.delete(known.hash)
    this.#putToken(row)
    if (known === undefined && row.authMethod) {
      return { ...aboutMethod('login', row.authMethod), news: () => this.#grantsText(row, row.roles) }
    }
    const kind = known === undefined ? 'token-created' : 'token-changed'
    return { kind, acl: row.accessor, aclName: tokenLabel(row), news: () => this.#grantsText(row, row.roles) }
  }

  #putToken(row: AclToken): void {
    this.#state.tokens.set(row.accessor, row)
    this.#byHash.set(row.hash, row)
  }

  #deleteToken({
    accessor,
    logout,
  }: Extract<AclCommand, { type: 'acl.token.delete' }>): AclChange | string | undefined {
    if (accessor === anonymousAccessor) return 'Delete operation not permitted on the anonymous token'
    const known = this.token(accessor)
    if (known === undefined) return undefined
    this.#removeToken(known)
    if (logout && known.authMethod) return aboutMethod('logout', known.authMethod)
    return { kind: 'token-deleted', acl: accessor, aclName: tokenLabel(known) }
  }

  #expireTokens(upTo: Millis): AclChange | undefined {
    const expired = this.tokens().filter(({ expires }) => expires !== 0 && expires <= upTo)
    const [first] = expired
    if (first === undefined) return undefined
    for (const token of expired) this.#removeToken(token)
    if (expired.length > 1) return { kind: 'token-expired', acl: '', aclName: '', count: expired.length }
    return { kind: 'token-expired', acl: first.accessor, aclName: tokenLabel(first) }
  }

  #removeToken({ accessor, hash }: AclToken): void {
    this.#state.tokens.delete(accessor)
    this.#byHash.delete(hash)
  }

  #missingPolicy({ policies }: Grants): string | undefined {
    const missing = policies.find((id) => this.policy(id) === undefined)
    return missing && `No such ACL policy with ID "${missing}"`
  }

  /** A login may come after the deletion of its method. */
  #missingMethod(token: AclTokenDefinition): string | undefined {
    const { authMethod, isCopy } = newerTokenFields(token, this.#level())
    return authMethod && !isCopy && this.authMethod(authMethod) === undefined ? missingMethod(authMethod) : undefined
  }

  #missingRole({ roles }: AclTokenDefinition): string | undefined {
    const missing = roles.find((id) => this.role(id) === undefined)
    return missing && `No such ACL role with ID "${missing}"`
  }

  #setPolicy(
    index: Index,
    { policy, create }: Extract<AclCommand, { type: 'acl.policy.set' }>,
    restored: boolean,
  ): AclChange | string {
    const known = this.policy(policy.id)
    const named = this.policyByName(policy.name)
    if (named !== undefined && named.id !== policy.id) {
      return `Invalid Policy: A Policy with Name "${policy.name}" already exists`
    }
    if (!restored) {
      if (create && known !== undefined) return `Invalid Policy: A Policy with ID "${policy.id}" already exists`
      if (!create && known === undefined) return `cannot find policy ${policy.id}`
      const builtin = this.#builtinName(policy.id)
      if (builtin !== undefined && policy.rules !== known?.rules) {
        return `Changing the Rules for the builtin ${builtin} policy is not permitted`
      }
    }
    if (known !== undefined) this.#policiesByName.delete(caseFolded(known.name))
    const row = policyRow(policy, known?.createIndex ?? index, index)
    this.#putPolicy(row)
    if (known === undefined) return { kind: 'policy-created', acl: row.id, aclName: row.name }
    const news = [
      known.name === row.name ? '' : `it was ${known.name}`,
      known.rules === row.rules ? '' : 'new rules',
      String(known.datacenters) === String(row.datacenters) ? '' : 'other datacenters',
    ]
    return {
      kind: 'policy-changed',
      acl: row.id,
      aclName: row.name,
      news: news.filter((each) => each !== '').join(', '),
    }
  }

  #putPolicy(row: AclPolicy): void {
    this.#state.policies.set(row.id, row)
    this.#policiesByName.set(caseFolded(row.name), row)
  }

  #builtinName(id: string): string | undefined {
    if (id === managementPolicyId) return managementPolicy.name
    return id === readOnlyPolicyId && this.#level() >= newerApiFormat ? readOnlyPolicy.name : undefined
  }

  #deletePolicy(index: Index, id: string): AclChange | string | undefined {
    const builtin = this.#builtinName(id)
    if (builtin !== undefined) return `Delete operation not permitted on the builtin ${builtin} policy`
    const known = this.policy(id)
    if (known === undefined) return undefined
    this.#state.policies.delete(id)
    this.#policiesByName.delete(caseFolded(known.name))
    const hasPolicy = ({ policies }: Grants) => policies.includes(id)
    const without = ({ policies }: Grants) => ({ policies: policies.filter((each) => each !== id), modifyIndex: index })
    const tokens = this.tokens().filter(hasPolicy)
    const roles = this.roles().filter(hasPolicy)
    for (const token of tokens) this.#putToken({ ...token, ...without(token) })
    for (const role of roles) this.#putRole({ ...role, ...without(role) })
    return { kind: 'policy-deleted', acl: id, aclName: known.name, news: losses(tokens.length, roles.length) }
  }

  #setRole(
    index: Index,
    { role, create }: Extract<AclCommand, { type: 'acl.role.set' }>,
    restored: boolean,
  ): AclChange | string {
    const known = this.role(role.id)
    const named = this.roleByName(role.name)
    if (named !== undefined && named.id !== role.id) {
      return `Invalid Role: A Role with Name "${role.name}" already exists`
    }
    if (!restored) {
      if (create && known !== undefined) return `Invalid Role: A Role with ID "${role.id}" already exists`
      if (!create && known === undefined) return `cannot find role ${role.id}`
      const missing = this.#missingPolicy(role)
      if (missing !== undefined) return missing
    }
    if (known !== undefined) this.#rolesByName.delete(caseFolded(known.name))
    const row = roleRow(role, known?.createIndex ?? index, index, this.#level())
    this.#putRole(row)
    const kind = known === undefined ? 'role-created' : 'role-changed'
    return { kind, acl: row.id, aclName: row.name, news: () => this.#grantsText(row) }
  }

  #putRole(row: AclRole): void {
    this.#state.roles.set(row.id, row)
    this.#rolesByName.set(caseFolded(row.name), row)
  }

  #deleteRole(index: Index, id: string): AclChange | undefined {
    const known = this.role(id)
    if (known === undefined) return undefined
    this.#state.roles.delete(id)
    this.#rolesByName.delete(caseFolded(known.name))
    const tokens = this.tokens().filter(({ roles }) => roles.includes(id))
    for (const token of tokens) {
      this.#putToken({ ...token, roles: token.roles.filter((each) => each !== id), modifyIndex: index })
    }
    return { kind: 'role-deleted', acl: id, aclName: known.name, news: losses(tokens.length, 0) }
  }

  /** The grants by name: `policies ops, dns; service web`. */
  #grantsText(
    { policies, serviceIdentities, nodeIdentities, templatedPolicies = [] }: Grants,
    roles: readonly string[] = [],
  ): string {
    const lists: [string, (string | undefined)[]][] = [
      ['policies', policies.map((id) => this.policy(id)?.name)],
      ['roles', roles.map((id) => this.role(id)?.name)],
      ['services', serviceIdentities.map(({ service }) => service)],
      ['nodes', nodeIdentities.map(({ node }) => node)],
      ['templates', templatedPolicies.map(templateText)],
    ]
    const given = lists.filter(([, names]) => names.length > 0).map(([what, names]) => `${what} ${names.join(', ')}`)
    return given.length === 0 ? 'without any policy' : given.join('; ')
  }
}

const tokenLabel = ({ description, name = '' }: AclToken): string => description || name

/** Describes how many tokens and roles lost a policy or a role by its deletion. */
function losses(tokens: number, roles: number): string {
  const counted = (count: number, what: string) => (count === 0 ? [] : [`${count} ${what}${count === 1 ? '' : 's'}`])
  const losers = [...counted(tokens, 'token'), ...counted(roles, 'role')].join(' and ')
  return losers === '' ? '' : `${losers} had it`
}

/**
 * The state after an archive was restored. Its tokens replace the present ones, unless it has none because access control was
 * never used where it was made: then an operator needs the present ones to go on.
 */
export function restoredAclState(index: Index, next: AclState, before: AclState): AclState {
  if (next.changed === 0) return before
  const stamps = { createIndex: index, modifyIndex: index }
  const policies = (ids: readonly string[]) => ids.filter((id) => next.policies.get(id) !== undefined)
  const roles = (ids: readonly string[]) => ids.filter((id) => next.roles.get(id) !== undefined)
  const hasTokens = next.tokens.size > 1
  return {
    changed: index,
    // Prevents a new bootstrap by any client. No token has this index, so none counts as the bootstrap token.
    bootstrapped: hasTokens ? index - 1 : 0,
    tokens: next.tokens.map((row) => ({
      ...row,
      policies: policies(row.policies),
      roles: roles(row.roles),
      ...stamps,
    })),
    policies: next.policies.map((row) => ({ ...row, ...stamps })),
    roles: next.roles.map((row) => ({ ...row, policies: policies(row.policies), ...stamps })),
    methods: next.methods.map((row) => ({ ...row, ...stamps })),
    rules: next.rules.map((row) => ({ ...row, ...stamps })),
  }
}

/** A token's secret never changes. */
function secretOf({ hash, secret }: AclTokenDefinition): Pick<AclTokenDefinition, 'hash' | 'secret'> {
  return secret === undefined ? { hash } : { hash, secret }
}

// Rows are copied field by field in a fixed order, because snapshots are compared byte by byte.

function tokenRow(token: AclTokenDefinition, createIndex: Index, modifyIndex: Index, level: FormatVersion): AclToken {
  const { accessor, description, roles, local, created, expires, legacy } = token
  return {
    accessor,
    ...secretOf(token),
    description,
    ...grantsRow(token, level),
    roles,
    local,
    created,
    expires,
    ...(legacy !== undefined && { legacy: { type: legacy.type, rules: legacy.rules } }),
    ...newerTokenFields(token, level),
    createIndex,
    modifyIndex,
  }
}

function grantsRow(grants: Grants, level: FormatVersion): Grants {
  const { policies, serviceIdentities, nodeIdentities } = grants
  return {
    policies,
    serviceIdentities: serviceIdentities.map(({ service, datacenters }) => ({ service, datacenters })),
    nodeIdentities: nodeIdentities.map(({ node, datacenter }) => ({ node, datacenter })),
    ...newerGrantFields(grants, level),
  }
}

function policyRow(policy: AclPolicyDefinition, createIndex: Index, modifyIndex: Index): AclPolicy {
  const { id, name, description, rules, datacenters } = policy
  return { id, name, description, rules, datacenters, createIndex, modifyIndex }
}

function roleRow(role: AclRoleDefinition, createIndex: Index, modifyIndex: Index, level: FormatVersion): AclRole {
  const { id, name, description } = role
  return { id, name, description, ...grantsRow(role, level), createIndex, modifyIndex }
}
