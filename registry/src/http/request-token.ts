/** The token of a request: its secret, as clients of Consul send it, and what it may do. */

import type { TokenAccess } from '../agent/agent-api.ts'
import type { EndpointCall } from './endpoint.ts'
import type { RequestHeaders } from './request.ts'
import { splitTarget } from './request-target.ts'

/** In a forwarded request without a secret: the key of the first agent's default token. Never accepted from clients. */
export const tokenKeyHeader = 'x-rollcall-token-key'

/** @throws AclNotFound */
export function accessOf({ api: { acl }, request, query }: EndpointCall): TokenAccess {
  const { headers, forwardedBy } = request
  const secret = requestSecret(query, headers)
  if (secret !== '' || forwardedBy === undefined) return acl.access(secret)
  return acl.forwardedAccess(headers[tokenKeyHeader] ?? '')
}

/** The first non-empty one of `?token=`, `X-Consul-Token` and `Authorization: Bearer`; '' if the request has none. */
export function requestSecret(query: URLSearchParams, headers: RequestHeaders): string {
  const bearer = /^bearer\s(.*)$/is.exec(headers.authorization?.trim() ?? '')?.[1]
  for (const given of [query.get('token'), headers['x-consul-token'], bearer]) {
    const secret = given?.trim() ?? ''
    if (secret !== '') return secret
  }
  return ''
}

/** The path of a request, for logs. */
export function loggedPath({ endpoint, route, name, request }: EndpointCall): string {
  return endpoint.hasSecretName && name !== '' ? `${route.path}<hidden>` : splitTarget(request.target).path
}
