/**
 * Content hashes of tokens, policies and roles. Lists carry them in place of the content, so that clients and
 * replicating datacenters see what changed. Consul computes its hashes differently.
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

/** The hash of a token, without the fields that never change: secret and expiry. */
export function tokenHash(token: AclTokenDefinition, digest: Digest): string {
  const { description, local, policies, roles, serviceIdentities, nodeIdentities, legacy } = token
  const more = newer(token.templatedPolicies, token.name, token.authMethod)
  return contentHash(digest, description, local, policies, roles, serviceIdentities, nodeIdentities, legacy, ...more)
}

/** Fields without a value do not count. The hash of a row must never change: datacenters compare hashes. */
function newer(...fields: unknown[]): unknown[] {
  return fields.every((field) => field === undefined) ? [] : fields
}
