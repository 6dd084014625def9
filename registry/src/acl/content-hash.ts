/**
 * Marks of the content of tokens, policies and roles, which lists have in place of the content: clients see by them what changed,
 * and so do other datacenters that copy it. Consul's own are made differently.
 */
import type { AclPolicyDefinition, AclRoleDefinition, AclTokenDefinition } from './model.ts'

/** SHA-256 in hex. */
export type Digest = (text: string) => string

function contentHash(digest: Digest, ...content: unknown[]): string {
  return Buffer.from(digest(JSON.stringify(content)), 'hex').toString('base64')
}

export function policyHash(policy: AclPolicyDefinition, digest: Digest): string {
  const { name, description, rules, datacenters } = policy
  return contentHash(digest, name, description, rules, datacenters)
}

export function roleHash(role: AclRoleDefinition, digest: Digest): string {
  const { name, description, policies, serviceIdentities, nodeIdentities } = role
  return contentHash(
    digest,
    name,
    description,
    policies,
    serviceIdentities,
    nodeIdentities,
    ...newer(role.templatedPolicies),
  )
}

/** Without what never changes: secret and expiry. */
export function tokenHash(token: AclTokenDefinition, digest: Digest): string {
  const { description, local, policies, roles, serviceIdentities, nodeIdentities, legacy } = token
  const more = newer(token.templatedPolicies, token.name, token.authMethod)
  return contentHash(digest, description, local, policies, roles, serviceIdentities, nodeIdentities, legacy, ...more)
}

/** A row without newer fields has the hash that older builds give it: datacenters of different builds compare hashes. */
function newer(...fields: unknown[]): unknown[] {
  return fields.every((field) => field === undefined) ? [] : fields
}
