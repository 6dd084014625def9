/** Tokens, policies and roles from the primary datacenter's HTTP API, converted to rows of this datacenter's state. */

import { type Digest, tokenHash } from '../../acl/content-hash.ts'
import type { AclPolicyDefinition, AclRoleDefinition, AclTokenDefinition, Grants } from '../../acl/model.ts'
import type { AclGrantsShape, AclPolicyShape, AclRoleShape, AclTokenShape } from '../../api/acl-shapes.ts'
import { parseRfc3339 } from '../../formats/go-time.ts'

export function policyOf({ ID, Name, Description, Rules, Datacenters }: AclPolicyShape): AclPolicyDefinition {
  return { id: ID, name: Name, description: Description, rules: Rules ?? '', datacenters: Datacenters ?? [] }
}

export function roleOf(json: AclRoleShape): AclRoleDefinition {
  return { id: json.ID, name: json.Name, description: json.Description, ...grantsOf(json) }
}

function grantsOf({ Policies, ServiceIdentities, NodeIdentities, TemplatedPolicies }: AclGrantsShape): Grants {
  const templatedPolicies = (TemplatedPolicies ?? []).map(({ TemplateName, TemplateVariables, Datacenters }) => ({
    template: TemplateName,
    name: TemplateVariables?.name ?? '',
    datacenters: Datacenters ?? [],
  }))
  return {
    policies: (Policies ?? []).map(({ ID = '' }) => ID),
    serviceIdentities: (ServiceIdentities ?? []).map(({ ServiceName, Datacenters }) => ({
      service: ServiceName,
      datacenters: Datacenters ?? [],
    })),
    nodeIdentities: (NodeIdentities ?? []).map(({ NodeName, Datacenter }) => ({
      node: NodeName,
      datacenter: Datacenter,
    })),
    ...(templatedPolicies.length > 0 && { templatedPolicies }),
  }
}

/** @param secret the token's secret */
export function tokenOf(json: AclTokenShape, secret: string, digest: Digest): AclTokenDefinition {
  const token: AclTokenDefinition = {
    accessor: json.AccessorID,
    hash: digest(secret),
    secret,
    description: json.Description,
    ...grantsOf(json),
    roles: (json.Roles ?? []).map(({ ID = '' }) => ID),
    local: json.Local,
    created: wallTime(json.CreateTime),
    expires: wallTime(json.ExpirationTime),
    ...(json.Name && { name: json.Name }),
    ...(json.AuthMethod && { authMethod: json.AuthMethod, isCopy: true }),
  }
  // The API does not give the type of a token from before Consul 1.4; the hash of its content does.
  const rules = json.Rules ?? ''
  const legacy = (['management', 'client'] as const).map((type) => ({ ...token, legacy: { type, rules } }))
  const found = [token, ...legacy].find((each) => tokenHash(each, digest) === json.Hash)
  return found ?? (rules === '' ? token : legacy[1]!)
}

/** Parses a time; 0 for Go's zero time. */
export function wallTime(text: string | undefined): number {
  return text === undefined || text.startsWith('0001-') ? 0 : (parseRfc3339(text) ?? 0)
}
