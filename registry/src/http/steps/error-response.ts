/**
 * Maps errors to responses: the only place that knows the status of each. A refusal by access control is logged with the token's public
 * name, what is missing, and the rule that decided; never with a secret.
 */

import { isNameSecret, permissionText, refusalMessage } from '../../acl/refusal-message.ts'
import type { TokenAccess } from '../../agent/agent-api.ts'
import {
  AclNotFound,
  BadRequest,
  Busy,
  DatacenterLost,
  LeadershipLost,
  NoLeader,
  NoPath,
  NoTokensYet,
  NotFound,
  PermissionDenied,
  Refused,
  Stopped,
  TooLarge,
  TooManyRequests,
} from '../../errors.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import type { EndpointCall } from '../endpoint.ts'
import { ClientDisconnected } from '../request.ts'
import { accessOf, loggedPath } from '../request-token.ts'
import { clientClosedRequest, empty, type HttpResponse, text } from '../response.ts'
import { FailedRead } from '../store-reads.ts'
import { noServerReason } from './no-server-reason.ts'

/** Consul's catalog and health reads have these headers when they fail, too, and its Go client parses them first. */
const failedRead = { 'X-Consul-Index': '1', 'X-Consul-Knownleader': 'false', 'X-Consul-Lastcontact': '0' }

/** The header has the missing permission, for our command line. The log names it even if the token may not see it. */
function denial({ message, need }: PermissionDenied, call: EndpointCall): HttpResponse {
  if (need === undefined) return refusedCredential(message, call)
  let token: TokenAccess
  try {
    // The copy has the authorizer as a value, which does not throw any more.
    token = { ...accessOf(call) }
  } catch (error) {
    // The token has just been deleted.
    return errorResponse(error as Error, call)
  }
  const { rule, source } = token.authorizer.decision(need)
  call.services.log('warn', 'acl', 'Request refused', {
    request: requestLine(call),
    needs: permissionText(need),
    accessorID: token.accessor,
    token: token.description,
    because: rule === undefined ? 'the token has no matching rule' : `${source} has ${rule}`,
  })
  const missing = `${need.resource}:${need.access}:${encodeURIComponent(need.name.toWellFormed())}`
  const headers = isNameSecret(need, token.authorizer) ? {} : { 'X-Rollcall-Missing': missing }
  return text(403, refusalMessage(need, token), headers)
}

const refusalThrottle = ({ log }: EndpointCall['services']) => new LogThrottle(log)

/** A refusal that is not about one permission, such as of a login, a join token or a second bootstrap. Anybody can cause it. */
function refusedCredential(message: string, call: EndpointCall): HttpResponse {
  const { client, forwardedBy } = call.request
  const fields = { request: requestLine(call), client: client.address ?? forwardedBy }
  call.once(refusalThrottle).warn(message, call.services.clock.now(), 'acl', `Request refused: ${message}`, fields)
  return text(403, message)
}

const requestLine = (call: EndpointCall) => `${call.request.method} ${loggedPath(call)}`

export function errorResponse(error: Error, call: EndpointCall): HttpResponse {
  const { log } = call.services
  if (error instanceof FailedRead && error.cause instanceof Error) {
    const { status, headers, body } = errorResponse(error.cause, call)
    return { status, headers: { ...headers, ...failedRead }, body }
  }
  if (error instanceof BadRequest) return text(400, error.message)
  if (error instanceof NoTokensYet)
    return text(500, call.api.identity.server ? error.message : `${error.message}. ${noServerReason(call.api)}`)
  if (error instanceof AclNotFound) {
    log('warn', 'acl', 'Request refused: the token does not exist', { request: requestLine(call) })
    return text(403, error.message)
  }
  if (error instanceof PermissionDenied) return denial(error, call)
  if (error instanceof TooManyRequests) return text(429, error.message, { 'Retry-After': '1' })
  if (error instanceof NotFound) return text(404, error.message)
  // Closing is cheaper than reading the rest of the body.
  if (error instanceof TooLarge) return text(413, error.message, { Connection: 'close' })
  if (error instanceof Refused || error instanceof NoLeader) return text(500, error.message)
  if (error instanceof LeadershipLost) return text(500, error.message)
  if (error instanceof NoPath || error instanceof DatacenterLost) return text(500, error.message)
  if (error instanceof Busy || error instanceof Stopped) return text(503, error.message)
  if (error instanceof ClientDisconnected) return empty(clientClosedRequest)
  const { forwardedBy } = call.request
  const request = requestLine(call) + (forwardedBy === undefined ? '' : ` from ${forwardedBy}`)
  log('error', 'http', `Request error: ${error.message}`, { request, stack: error.stack })
  return text(500, error.message)
}
