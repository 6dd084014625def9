/** Tokens, policies and roles in Consul's JSON. */
import { type Digest, policyHash, roleHash, tokenHash } from '../../../acl/content-hash.ts'
import { type ImpliedPolicy, impliedPolicies, policyDefinition } from '../../../acl/implied-policies.ts'
import type { AclPolicy, AclRole, AclToken, AclView, Grants } from '../../../acl/model.ts'
import { rfc3339Time } from '../../../formats/go-time.ts'
import type { Millis } from '../../../model.ts'

/** @param secret `<hidden>` for callers who may not see it */
export function tokenShape(token: AclToken, view: AclView, digest: Digest, secret: string) {
  const rules = token.legacy?.rules
  return { ...tokenBeginning(token, view, secret), ...(rules ? { Rules: rules } : {}), ...tokenEnd(token, digest) }
}

/** A token as lists show it, without rules. */
export function tokenStubShape(token: AclToken, view: AclView, digest: Digest, secret: string) {
  const isLegacy = Boolean(token.legacy?.rules)
  return { ...tokenBeginning(token, view, secret), ...tokenEnd(token, digest), ...(isLegacy && { Legacy: true }) }
}

function tokenBeginning(token: AclToken, view: AclView, secret: string) {
  const { accessor, name, description } = token
  return {
    AccessorID: accessor,
    SecretID: secret,
    ...(name !== undefined && { Name: name }),
    Description: description,
    ...grantShapes(token, view),
  }
}

/** Every policy and role that a token has, each once. */
export function expansionShape(token: AclToken, view: AclView, digest: Digest) {
  const roles = token.roles.flatMap((id) => view.role(id) ?? [])
  const policies = [token, ...roles].flatMap((grants) => [
    ...grants.policies.flatMap((id) => view.policy(id) ?? []).map((policy) => policyShape(policy, digest, true)),
    ...impliedPolicies(grants).map((policy) => impliedPolicyShape(policy, digest)),
  ])
  return {
    ExpandedPolicies: orNull([...new Map(policies.map((policy) => [policy.ID, policy])).values()]),
    ExpandedRoles: orNull(roles.map((role) => roleShape(role, view, digest))),
    NamespaceDefaultPolicyIDs: null,
    NamespaceDefaultRoleIDs: null,
  }
}

/** Go writes an empty list as null. */
export const orNull = <Row>(list: Row[]): Row[] | null => (list.length === 0 ? null : list)

export function impliedPolicyShape(policy: ImpliedPolicy, digest: Digest) {
  return policyShape({ ...policyDefinition(policy, digest), createIndex: 0, modifyIndex: 0 }, digest, true)
}

function tokenEnd(token: AclToken, digest: Digest) {
  const { local, authMethod, created, expires } = token
  return {
    Local: local,
    ...(authMethod !== undefined && { AuthMethod: authMethod }),
    ...(expires !== 0 && { ExpirationTime: timeShape(expires) }),
    CreateTime: timeShape(created),
    Hash: tokenHash(token, digest),
    CreateIndex: token.createIndex,
    ModifyIndex: token.modifyIndex,
  }
}

/** A policy with its rules, or without them for lists. */
export function policyShape(policy: AclPolicy, digest: Digest, withRules: boolean) {
  const { id, name, description, rules, datacenters } = policy
  return {
    ID: id,
    Name: name,
    Description: description,
    ...(withRules && { Rules: rules }),
    ...(datacenters.length > 0 ? { Datacenters: datacenters } : withRules ? {} : { Datacenters: null }),
    Hash: policyHash(policy, digest),
    CreateIndex: policy.createIndex,
    ModifyIndex: policy.modifyIndex,
  }
}

export function roleShape(role: AclRole, view: AclView, digest: Digest) {
  const { id, name, description } = role
  return {
    ID: id,
    Name: name,
    Description: description,
    ...grantShapes(role, view),
    Hash: roleHash(role, digest),
    CreateIndex: role.createIndex,
    ModifyIndex: role.modifyIndex,
  }
}

/** Empty lists are left out. */
function grantShapes(grants: Grants & { roles?: string[] }, view: AclView) {
  const { policies, roles = [], serviceIdentities, nodeIdentities, templatedPolicies = [] } = grants
  const link = (row: { id: string; name: string } | undefined) =>
    row === undefined ? [] : [{ ID: row.id, Name: row.name }]
  const lists = {
    Policies: policies.flatMap((id) => link(view.policy(id))),
    Roles: roles.flatMap((id) => link(view.role(id))),
    ServiceIdentities: serviceIdentities.map(({ service, datacenters }) => ({
      ServiceName: service,
      ...(datacenters.length > 0 && { Datacenters: datacenters }),
    })),
    NodeIdentities: nodeIdentities.map(({ node, datacenter }) => ({ NodeName: node, Datacenter: datacenter })),
    TemplatedPolicies: templatedPolicies.map(({ template, name, datacenters }) => ({
      TemplateName: template,
      ...(name !== '' && { TemplateVariables: { name } }),
      ...(datacenters.length > 0 && { Datacenters: datacenters }),
    })),
  }
  return Object.fromEntries(Object.entries(lists).filter(([, rows]) => rows.length > 0)) as Partial<typeof lists>
}

/** RFC 3339 as Go writes it: without zeros at the end. 0: Go's zero time. */
export function timeShape(wall: Millis): string {
  if (wall === 0) return '0001-01-01T00:00:00Z'
  const fraction = String(Math.floor(wall) % 1000)
    .padStart(3, '0')
    .replace(/0+$/, '')
  return rfc3339Time(wall).replace('Z', fraction === '' ? 'Z' : `.${fraction}Z`)
}
