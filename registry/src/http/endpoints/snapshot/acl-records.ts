/**
 * Tokens, policies and roles in the records of Consul, for its archives; an older Consul skips newer fields. Their
 * links to each other are ids; one that leads nowhere is left in the record, and the state drops it.
 */
import { uuidOf } from '../../../acl/implied-policies.ts'
import {
  type AclPolicyDefinition,
  type AclRole,
  type AclToken,
  type AclTokenDefinition,
  type Grants,
  managementPolicyId,
} from '../../../acl/model.ts'
import { Refused } from '../../../errors.ts'
import type { Millis, RaftIndexes } from '../../../model.ts'
import type { ReplacementRow } from '../../../store/replacement.ts'
import type { AclExport } from '../../../store/view.ts'
import { JsonFields } from '../../json/decode-json.ts'
import { orNull } from '../acl/acl-shapes.ts'

export const aclKinds = { token: 17, policy: 19, role: 23 } as const
/** The kind of record that holds a named index: when something last changed. */
const indexKind = 16

/** `digest` of `AclApi`. */
type Digest = (text: string) => string

export function* aclRecords(
  acl: AclExport,
  digest: Digest,
  stamps: (row: RaftIndexes) => object,
): Generator<[kind: number, record: unknown]> {
  const policyName = new Map([...acl.policies()].map(({ id, name }) => [id, name]))
  const roleName = new Map([...acl.roles()].map(({ id, name }) => [id, name]))
  const link = (names: ReadonlyMap<string, string>) => (id: string) => ({ ID: id, Name: names.get(id) ?? '' })
  /** Consul caches parsed rules by the hash of their policy: equal hashes would give equal rights. */
  const finished = (row: RaftIndexes, record: object) => {
    const { createIndex, modifyIndex, ...content } = row
    return { ...record, Hash: Buffer.from(digest(JSON.stringify(content)), 'hex'), ...stamps(row) }
  }
  const grants = ({ policies, serviceIdentities, nodeIdentities, templatedPolicies }: Grants) => ({
    Policies: orNull(policies.map(link(policyName))),
    ServiceIdentities: orNull(
      serviceIdentities.map(({ service, datacenters }) => ({ ServiceName: service, Datacenters: orNull(datacenters) })),
    ),
    NodeIdentities: orNull(nodeIdentities.map(({ node, datacenter }) => ({ NodeName: node, Datacenter: datacenter }))),
    ...(templatedPolicies && {
      TemplatedPolicies: templatedPolicies.map(({ template, name, datacenters }) => ({
        TemplateName: template,
        TemplateVariables: name === '' ? null : { Name: name },
        Datacenters: orNull(datacenters),
      })),
    }),
  })
  for (const token of acl.tokens()) {
    yield [
      aclKinds.token,
      finished(token, { ...tokenRecord(token), ...grants(token), Roles: orNull(token.roles.map(link(roleName))) }),
    ]
  }
  for (const policy of acl.policies()) {
    const { id, name, description, rules, datacenters } = policy
    const record = { ID: id, Name: name, Description: description, Rules: rules, Datacenters: orNull(datacenters) }
    yield [aclKinds.policy, finished(policy, record)]
  }
  for (const role of acl.roles()) {
    yield [
      aclKinds.role,
      finished(role, { ID: role.id, Name: role.name, Description: role.description, ...grants(role) }),
    ]
  }
  // Otherwise a Consul that restores this would let anybody bootstrap.
  if (acl.bootstrapped !== 0) yield [indexKind, { Key: 'acl-token-bootstrap', Value: acl.bootstrapped }]
}

function tokenRecord(token: AclToken) {
  const { accessor, secret = '', name, description, local, authMethod, created, expires, legacy } = token
  return {
    AccessorID: accessor,
    SecretID: secret,
    Description: description,
    Type: legacy?.type ?? '',
    Rules: legacy?.rules ?? '',
    Local: local,
    ...(name !== undefined && { Name: name }),
    ...(authMethod !== undefined && { AuthMethod: authMethod }),
    CreateTime: goTime(created),
    ExpirationTime: expires === 0 ? null : goTime(expires),
  }
}

/** @param kind one of `aclKinds` */
export function aclRow(kind: number, fields: JsonFields, digest: Digest): ReplacementRow {
  switch (kind) {
    case aclKinds.token:
      return { type: 'acl.token.set', token: tokenOf(fields, digest), create: true }
    case aclKinds.policy:
      return { type: 'acl.policy.set', policy: policyOf(fields), create: true }
    default:
      return { type: 'acl.role.set', role: { ...named(fields), ...grantsOf(fields) }, create: true }
  }
}

function tokenOf(fields: JsonFields, digest: Digest): AclTokenDefinition {
  const secret = fields.text('SecretID')
  const hash = digest(secret)
  const type = fields.text('Type')
  const rules = fields.text('Rules')
  const [name, authMethod] = [fields.text('Name'), fields.text('AuthMethod')]
  const grants = grantsOf(fields)
  const isManagement = type === 'management' && grants.policies.length === 0
  return {
    // Tokens from Consul before 1.4 get their accessor only after a while.
    accessor: fields.text('AccessorID') || uuidOf(hash),
    secret,
    hash,
    description: fields.text('Description'),
    ...grants,
    policies: isManagement ? [managementPolicyId] : grants.policies,
    roles: ids(fields, 'Roles'),
    local: fields.boolean('Local'),
    created: millisOf(fields, 'CreateTime'),
    expires: millisOf(fields, 'ExpirationTime'),
    ...((type === 'client' || type === 'management') && { legacy: { type, rules } }),
    ...(name !== '' && { name }),
    ...(authMethod !== '' && { authMethod }),
  }
}

function policyOf(fields: JsonFields): AclPolicyDefinition {
  return { ...named(fields), rules: fields.text('Rules'), datacenters: texts(fields, 'Datacenters') }
}

function named(fields: JsonFields): Pick<AclRole, 'id' | 'name' | 'description'> {
  return { id: fields.text('ID'), name: fields.text('Name'), description: fields.text('Description') }
}

function grantsOf(fields: JsonFields): Grants {
  const templatedPolicies = objects(fields, 'TemplatedPolicies').map((each) => ({
    template: each.text('TemplateName'),
    name: each.object('TemplateVariables').text('Name'),
    datacenters: texts(each, 'Datacenters'),
  }))
  return {
    policies: ids(fields, 'Policies'),
    serviceIdentities: objects(fields, 'ServiceIdentities').map((each) => ({
      service: each.text('ServiceName'),
      datacenters: texts(each, 'Datacenters'),
    })),
    nodeIdentities: objects(fields, 'NodeIdentities').map((each) => ({
      node: each.text('NodeName'),
      datacenter: each.text('Datacenter'),
    })),
    ...(templatedPolicies.length > 0 && { templatedPolicies }),
  }
}

const objects = (fields: JsonFields, name: string) => fields.list(name).map((each) => new JsonFields(each, name))
const ids = (fields: JsonFields, name: string) => objects(fields, name).map((link) => link.text('ID'))
const texts = (fields: JsonFields, name: string) => (fields.has(name) ? fields.texts(name) : [])

/** Seconds from the year 1 to 1970. */
const goEpoch = 62_135_596_800

/** A time as Go encodes it: version, seconds since the year 1, nanoseconds, minutes east of Greenwich (-1: UTC). */
export function goTime(wall: Millis): Buffer {
  const bytes = Buffer.alloc(15)
  bytes[0] = 1
  if (wall !== 0) {
    bytes.writeBigInt64BE(BigInt(Math.floor(wall / 1000) + goEpoch), 1)
    bytes.writeInt32BE((wall % 1000) * 1_000_000, 9)
  }
  bytes.writeInt16BE(-1, 13)
  return bytes
}

/** 0 if absent. @throws Refused for an invalid time: a token must not outlive its expiry */
export function millisOf(fields: JsonFields, name: string): Millis {
  const value = fields.any(name)
  if (value === undefined || value === null) return 0
  if (!(value instanceof Uint8Array) || value.length < 15) throw new Refused(`${name} is not a valid time`)
  const bytes = Buffer.from(value)
  const seconds = Number(bytes.readBigInt64BE(1))
  return seconds === 0 ? 0 : (seconds - goEpoch) * 1000 + Math.floor(bytes.readInt32BE(9) / 1_000_000)
}
