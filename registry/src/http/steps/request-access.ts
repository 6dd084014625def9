/** Access control for requests: whether a token has what the row of an endpoint needs, and the agent as that token may use it. */
import type { Authorizer } from '../../acl/access.ts'
import { authorizedApi } from '../../agent/acl/authorized-api.ts'
import type { AgentApi, TokenAccess } from '../../agent/agent-api.ts'
import { AclNotFound, NoTokensYet, PermissionDenied } from '../../errors.ts'
import type { ApiContext, EndpointCall } from '../endpoint.ts'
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
   * The call with the agent as its token may use it. Unchanged without access control, and for endpoints that need no token.
   * @throws AclNotFound, PermissionDenied, TooManyRequests
   */
  restricted(call: EndpointCall): EndpointCall {
    const { api: agent, endpoint, request } = call
    const { address } = request.client
    if (!agent.acl.enabled || endpoint.permission === 'open') {
      this.#limit?.count(address ?? '', request.method)
      return call
    }
    const { requestTimes } = call.services
    const since = requestTimes?.now() ?? 0
    const { access, authorizer } = this.#currentAccess(call)
    requestTimes?.recordAccess(since)
    this.#limit?.count(access.origin === 'request' ? access.accessor : (address ?? ''), request.method)
    if (access.origin === 'anonymous' && address !== undefined) {
      agent.security.onRequestWithoutToken(address, request.headers['user-agent'] ?? '')
    }
    const need = typeof endpoint.permission === 'function' ? endpoint.permission(call) : endpoint.permission
    if (need !== 'rows' && !authorizer.allows(need.resource, need.access, need.name)) {
      throw new PermissionDenied(undefined, need)
    }
    let known = this.#scopes.get(access)
    if (known?.authorizer !== authorizer) {
      known = { authorizer, api: authorizedApi(agent, access), scope: `${++this.#scopesMade} ` }
      this.#scopes.set(access, known)
    }
    return { ...call, api: known.api, scope: known.scope }
  }

  /** @throws AclNotFound, TooManyRequests */
  #currentAccess(call: EndpointCall): { access: TokenAccess; authorizer: Authorizer } {
    try {
      const access = accessOf(call)
      // Throws once the token has ended: nothing that is cached for it may be given then.
      return { access, authorizer: access.authorizer }
    } catch (error) {
      // A client that tries secrets is limited like all others.
      if (error instanceof AclNotFound) this.#limit?.count(call.request.client.address ?? '', call.request.method)
      throw awaitsBootstrap(error, call) ? new AclNotFound(notBootstrapped) : error
    }
  }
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
