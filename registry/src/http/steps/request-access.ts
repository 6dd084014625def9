/** Access control for requests: whether a token has what the row of an endpoint needs, and the agent as that token may use it. */

import type { Authorizer } from '../../acl/access.ts'
import { authorizedApi } from '../../agent/acl/authorized-api.ts'
import { retryIfRefused } from '../../agent/acl/catch-up.ts'
import type { AgentApi, TokenAccess } from '../../agent/agent-api.ts'
import { AclNotFound, NoTokensYet, PermissionDenied } from '../../errors.ts'
import type { Answer, ApiContext, EndpointCall, EndpointHandler } from '../endpoint.ts'
import { inSlices } from '../json/list-response.ts'
import { refuseReadOnlyColleague } from '../read-only-colleague.ts'
import { RequestLimit } from '../request-limit.ts'
import { accessOf } from '../request-token.ts'

/** Data that is kept for as long as a token's rights stay the same. */
interface TokenScope {
  authorizer: Authorizer
  api: AgentApi
  scope: string
}

export class RequestAccess {
  /** `AclApi` returns the same access for a token until something about access control changes. */
  readonly #scopes = new WeakMap<TokenAccess, TokenScope>()
  #scopesMade = 0
  readonly #limit: RequestLimit | undefined

  constructor({ settings: { rates }, services: { clock, log } }: ApiContext) {
    this.#limit = rates && new RequestLimit(rates, clock, log)
  }

  /**
   * Passes the call to `next`, with the agent as the token may use it.
   * @param refuse gets AclNotFound, PermissionDenied or TooManyRequests; by default they are thrown
   */
  authorize(call: EndpointCall, next: EndpointHandler, refuse: (error: Error) => Answer = rethrow): Answer {
    const proceed = (restricted: EndpointCall): Answer => {
      if (call.request.method !== 'GET') return next(restricted)
      const { revision } = call.api.acl
      const response = next(restricted)
      if (!(response instanceof Promise)) return response
      // A read waits for the leader's changes, which can include the deletion of its token.
      return response.then((settled) => {
        try {
          if (call.api.acl.revision !== revision && settled.status !== 403)
            expectPermission(call, accessOf(call).authorizer)
          return settled
        } catch (error) {
          settled.stream?.cancel().catch(() => {})
          return refuse(error as Error)
        }
      })
    }
    const { acl } = call.api
    if (acl.enabled && call.endpoint.permission !== 'open') {
      const restricted = retryIfRefused(acl, () => this.#prepared(call))
      return restricted instanceof Promise ? restricted.then(proceed, refuse) : proceed(restricted)
    }
    try {
      this.#limit?.count(call.request.client.address ?? '', call.request.method)
    } catch (error) {
      return refuse(error as Error)
    }
    return next(call)
  }

  /** Like `#restricted`, but first builds a new token's authorizer in time slices. */
  #prepared(call: EndpointCall): EndpointCall | Promise<EndpointCall> {
    const steps = this.#lookUp(call, (access) => access.pendingSteps?.())
    return steps === undefined ? this.#restricted(call) : inSlices(call, steps).then(() => this.#restricted(call))
  }

  /** @throws AclNotFound, PermissionDenied, TooManyRequests */
  #restricted(call: EndpointCall): EndpointCall {
    const { api: agent, request } = call
    const { address } = request.client
    const { requestTimes } = call.services
    const since = requestTimes?.now() ?? 0
    // Throws once the token has ended: nothing that is cached for it may be given then.
    const { access, authorizer } = this.#lookUp(call, (access) => ({ access, authorizer: access.authorizer }))
    requestTimes?.recordAccess(since)
    this.#limit?.count(access.origin === 'request' ? access.accessor : (address ?? ''), request.method)
    if (access.origin === 'anonymous' && address !== undefined) {
      agent.security.onRequestWithoutToken(address, request.headers['user-agent'] ?? '')
    }
    refuseReadOnlyColleague(call, access)
    expectPermission(call, authorizer)
    let known = this.#scopes.get(access)
    if (known?.authorizer !== authorizer) {
      known = { authorizer, api: authorizedApi(agent, access), scope: `${++this.#scopesMade} ` }
      this.#scopes.set(access, known)
    }
    return { ...call, api: known.api, scope: known.scope }
  }

  /** @throws AclNotFound, TooManyRequests */
  #lookUp<Result>(call: EndpointCall, read: (access: TokenAccess) => Result): Result {
    try {
      return read(accessOf(call))
    } catch (error) {
      // A client that tries secrets is limited like all others.
      if (error instanceof AclNotFound) this.#limit?.count(call.request.client.address ?? '', call.request.method)
      throw awaitsBootstrap(error, call) ? new AclNotFound(notBootstrapped) : error
    }
  }
}

/** @throws PermissionDenied if the token lacks the permission that the row of the endpoint names */
function expectPermission(call: EndpointCall, authorizer: Authorizer): void {
  const { permission } = call.endpoint
  const need = typeof permission === 'function' ? permission(call) : permission
  if (typeof need !== 'string' && !authorizer.allows(need.resource, need.access, need.name)) {
    throw new PermissionDenied(undefined, need)
  }
}

function rethrow(error: Error): never {
  throw error
}

const notBootstrapped =
  'ACL system must be bootstrapped before making any requests that require authorization: ACL not found'

/** Whether the token is unknown because none was ever made. Other agents compare the usual words, and get those. */
function awaitsBootstrap(error: unknown, { api, request }: EndpointCall): boolean {
  if (!(error instanceof AclNotFound) || error instanceof NoTokensYet || request.forwardedBy !== undefined) return false
  const { acl } = api.view
  // The anonymous token is always there.
  return acl.bootstrapped === 0 && api.acl.primary === undefined && acl.tokens().length === 1
}
