/** The rows of access control that every cluster has. They are stored, so a change takes a level. */
import {
  type AclPolicy,
  type AclToken,
  anonymousAccessor,
  anonymousSecret,
  type Grants,
  managementPolicyId,
  readOnlyPolicyId,
} from '../../acl/model.ts'

const noGrants: Grants = { policies: [], serviceIdentities: [], nodeIdentities: [] }

export const anonymousToken: AclToken = {
  ...noGrants,
  accessor: anonymousAccessor,
  // `secretHash` of the secret.
  hash: 'cc30f99e01c89d0f758a7a480958a433bcb3d2ac153c4362548bdb9ad8e11001',
  secret: anonymousSecret,
  description: 'Anonymous Token',
  roles: [],
  local: false,
  created: 0,
  expires: 0,
  createIndex: 1,
  modifyIndex: 1,
}

export const managementPolicy: AclPolicy = {
  id: managementPolicyId,
  name: 'global-management',
  description: 'Builtin Policy that grants unlimited access',
  rules: `
acl = "write"
agent_prefix "" {
	policy = "write"
}
event_prefix "" {
	policy = "write"
}
key_prefix "" {
	policy = "write"
}
keyring = "write"
node_prefix "" {
	policy = "write"
}
operator = "write"
query_prefix "" {
	policy = "write"
}
service_prefix "" {
	policy = "write"
	intentions = "write"
}
session_prefix "" {
	policy = "write"
}`,
  datacenters: [],
  createIndex: 1,
  modifyIndex: 1,
}

/** The management policy's description from `newerApiFormat` on, unless an operator has changed it. */
export const managementDescription = 'A built-in policy that grants read and write access to all Consul features'

/** The built-in read-only policy, from `newerApiFormat` on. */
export const readOnlyPolicy: AclPolicy = {
  ...managementPolicy,
  id: readOnlyPolicyId,
  name: 'builtin/global-read-only',
  description: 'A built-in policy that grants read-only access to all Consul features',
  rules: managementPolicy.rules.replaceAll('"write"', '"read"'),
}
