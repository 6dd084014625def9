/**
 * The permission that a request needs before its endpoint runs. Part of every row in the table of endpoints; what the endpoint
 * then reads and writes is checked once more, row by row, by the API that it gets (`agent/acl/authorized-api.ts`).
 */
import type { Access, RequiredPermission, Resource } from '../acl/access.ts'
import { lookedUp } from '../acl/refusal-message.ts'
import type { EndpointCall } from './endpoint.ts'

export type Permission =
  /** No permission is needed: even requests with an unknown token are answered. */
  | 'open'
  /** Checked row by row: rows that the token may not read are left out, and forbidden writes are refused. */
  | 'rows'
  | RequiredPermission
  /** @param call with the agent unrestricted: return nothing of it but the need */
  | ((call: EndpointCall) => RequiredPermission | 'rows')

/** Needs access to a resource without names. */
export function needs(resource: 'acl' | 'keyring' | 'operator', access: Access): Permission {
  return { resource, access, name: '' }
}

/** Needs access to the name in the path. */
export function permissionsOnName(resource: Resource, access: Access): Permission {
  return ({ name }) => ({ resource, access, name })
}

/** Needs access to the node of the agent that was asked. */
export function permissionsOnAgent(resource: 'agent' | 'node', access: Access): Permission {
  return ({ api }) => ({ resource, access, name: api.identity.name })
}

/** Needs access to a service of this agent, by its id. An unknown id is left to the endpoint, as in Consul. */
export function permissionsOnLocalService(access: Access): Permission {
  return ({ name, api }) => {
    const found = api.local.services().find(({ definition }) => definition.id === name)
    if (found === undefined) return 'rows'
    return lookedUp({ resource: 'service', access, name: found.definition.name }, name)
  }
}

/** A `needsServer` value: only servers have token secrets, and the leader takes some requests only from them, as they check tokens. */
export const whileAclEnabled = ({ api }: EndpointCall): boolean => api.acl.enabled
