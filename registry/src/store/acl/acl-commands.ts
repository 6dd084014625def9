/** Commands that change access control. The state checks names and references; the front ends check everything else. */

import type { AclPolicyDefinition, AclRoleDefinition, AclTokenDefinition } from '../../acl/model.ts'
import type { Index, Millis } from '../../model.ts'
import {
  expectBoolean,
  expectIndex,
  expectList,
  expectRecord,
  expectText,
  expectUuid,
  type Fields,
  malformedField,
} from '../command-validation.ts'
import { type LoginCommand, loginShapes } from './logins.ts'

export type AclCommand =
  /** Creates the first management token. `reset`: repeats the bootstrap, if the last one was at this index. */
  | { type: 'acl.bootstrap'; token: AclTokenDefinition; reset?: Index }
  /** `create`: accessor and secret must be new; otherwise the token must exist, and keeps its secret. */
  | { type: 'acl.token.set'; token: AclTokenDefinition; create: boolean }
  /** No deletion fails for a missing row. `logout`: the token itself asks for it. */
  | { type: 'acl.token.delete'; accessor: string; logout?: true }
  /** Deletes the tokens that expire up to this time, by the leader's clock. */
  | { type: 'acl.token.expire'; upTo: Millis }
  | { type: 'acl.policy.set'; policy: AclPolicyDefinition; create: boolean }
  /** Tokens and roles that have the policy lose it. */
  | { type: 'acl.policy.delete'; id: string }
  | { type: 'acl.role.set'; role: AclRoleDefinition; create: boolean }
  | { type: 'acl.role.delete'; id: string }
  | LoginCommand

function validateGrants(fields: Fields, of: string): void {
  for (const each of expectList(fields.policies, `${of}.policies`)) expectUuid(each)
  for (const each of expectList(fields.serviceIdentities, `${of}.serviceIdentities`)) {
    const identity = expectRecord(each, 'serviceIdentity')
    expectText(identity.service, 'serviceIdentity.service')
    for (const name of expectList(identity.datacenters, 'serviceIdentity.datacenters')) expectText(name, 'datacenter')
  }
  for (const each of expectList(fields.nodeIdentities, `${of}.nodeIdentities`)) {
    const identity = expectRecord(each, 'nodeIdentity')
    for (const field of ['node', 'datacenter']) expectText(identity[field], `nodeIdentity.${field}`)
  }
  const { templatedPolicies = [] } = fields
  for (const each of expectList(templatedPolicies, `${of}.templatedPolicies`)) {
    const policy = expectRecord(each, 'templatedPolicy')
    for (const field of ['template', 'name']) expectText(policy[field], `templatedPolicy.${field}`)
    for (const name of expectList(policy.datacenters, 'templatedPolicy.datacenters')) expectText(name, 'datacenter')
  }
}

function validateToken(value: unknown): void {
  const token = expectRecord(value, 'token')
  expectUuid(token.accessor)
  // The error never shows the value: it may be a secret.
  if (typeof token.hash !== 'string' || !/^[0-9a-f]{64}$/.test(token.hash)) {
    throw malformedField('token.hash', 'SHA-256 in hex', '')
  }
  if (token.secret !== undefined && typeof token.secret !== 'string') throw malformedField('token.secret', 'text', '')
  expectText(token.description, 'token.description')
  for (const field of ['name', 'authMethod']) expectText(token[field] ?? '', `token.${field}`)
  expectBoolean(token.isCopy ?? false, 'token.isCopy')
  validateGrants(token, 'token')
  for (const each of expectList(token.roles, 'token.roles')) expectUuid(each)
  expectBoolean(token.local, 'token.local')
  for (const field of ['created', 'expires']) expectIndex(token[field], `token.${field}`)
  if (token.legacy === undefined) return
  const legacy = expectRecord(token.legacy, 'token.legacy')
  for (const field of ['type', 'rules']) expectText(legacy[field], `token.legacy.${field}`)
}

export const aclShapes: Readonly<Record<AclCommand['type'], (command: Fields) => void>> = {
  'acl.bootstrap': (command) => {
    validateToken(command.token)
    if (command.reset !== undefined) expectIndex(command.reset, 'reset')
  },
  'acl.token.set': (command) => {
    validateToken(command.token)
    expectBoolean(command.create, 'create')
  },
  'acl.token.delete': (command) => expectUuid(command.accessor),
  'acl.token.expire': (command) => expectIndex(command.upTo, 'upTo'),
  'acl.policy.set': (command) => {
    const policy = expectRecord(command.policy, 'policy')
    expectUuid(policy.id)
    for (const field of ['name', 'description', 'rules']) expectText(policy[field], `policy.${field}`)
    for (const each of expectList(policy.datacenters, 'policy.datacenters')) expectText(each, 'datacenter')
    expectBoolean(command.create, 'create')
  },
  'acl.policy.delete': (command) => expectUuid(command.id),
  'acl.role.set': (command) => {
    const role = expectRecord(command.role, 'role')
    expectUuid(role.id)
    for (const field of ['name', 'description']) expectText(role[field], `role.${field}`)
    validateGrants(role, 'role')
    expectBoolean(command.create, 'create')
  },
  'acl.role.delete': (command) => expectUuid(command.id),
  ...loginShapes,
}
