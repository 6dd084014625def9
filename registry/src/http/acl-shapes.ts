/** Tokens, policies and roles in Consul's JSON. */
import { type Digest, policyHash, roleHash, tokenHash } from '../acl/content-hash.ts'
import type { AclPolicy, AclRole, AclToken, AclView, Grants } from '../acl/model.ts'
import { rfc3339Time } from '../go-time.ts'
import type { Millis } from '../model.ts'

/** @param secret `<hidden>` for those who may not see it */
export function tokenShape(token: AclToken, view: AclView, digest: Digest, secret: string) {
  const { accessor, description, legacy } = token
  return {
    AccessorID: accessor,
    SecretID: secret,
    Description: description,
    ...grantShapes(token, view),
    ...(legacy?.rules ? { Rules: legacy.rules } : {}),
    ...tokenEnd(token, digest),
  }
}

/** In lists, which have no secrets. */
export function tokenStubShape(token: AclToken, view: AclView, digest: Digest) {
  const { accessor, description, legacy } = token
  return {
    AccessorID: accessor,
    Description: description,
    ...grantShapes(token, view),
    ...tokenEnd(token, digest),
    ...(legacy?.rules && { Legacy: true }),
  }
}

function tokenEnd(token: AclToken, digest: Digest) {
  const { local, created, expires } = token
  return {
    Local: local,
    ...(expires !== 0 && { ExpirationTime: timeShape(expires) }),
    CreateTime: timeShape(created),
    Hash: tokenHash(token, digest),
    CreateIndex: token.createIndex,
    ModifyIndex: token.modifyIndex,
  }
}

/** With the rules, or for lists without them. */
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

/** Lists without members are left out. */
function grantShapes(grants: Grants & { roles?: string[] }, view: AclView) {
  const { policies, roles = [], serviceIdentities, nodeIdentities } = grants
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
