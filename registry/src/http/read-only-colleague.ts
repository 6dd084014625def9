/**
 * The token of a read-only colleague may read the catalog, so that the status and the pages show it. Those redact secrets. Consul's
 * endpoints return tags, Meta and the output of checks as they are stored, such as the password hashes in Traefik's labels.
 */
import type { TokenAccess } from '../agent/agent-api.ts'
import { personWith } from '../agent/security/people-tokens.ts'
import { PermissionDenied } from '../errors.ts'
import type { EndpointCall } from './endpoint.ts'

/** @throws PermissionDenied for such a token, unless the endpoint redacts its response */
export function refuseReadOnlyColleague({ api, endpoint }: EndpointCall, { accessor }: TokenAccess): void {
  const { acl } = api.view
  if (endpoint.isRedacted || personWith(acl.token(accessor), acl)?.Kind !== 'read-only') return
  throw new PermissionDenied('Permission denied: this token is read-only, and shows only the status and the web UI')
}
