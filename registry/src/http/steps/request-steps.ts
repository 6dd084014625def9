/** The steps of `dispatcher.ts`, in its order, but for those that forward (`datacenter-forwarding.ts`). */
import { retryIfRefused } from '../../agent/acl/catch-up.ts'
import { BadRequest } from '../../errors.ts'
import { isAnsweredElsewhere } from '../datacenter-forwarding.ts'
import type { Answer, EndpointCall, Step } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import type { HttpClient } from '../request.ts'
import { splitTarget } from '../request-target.ts'
import { loggedPath } from '../request-token.ts'
import { clientClosedRequest, empty, type HttpResponse, text } from '../response.ts'
import { expectLocalDatacenter, FailedRead } from '../store-reads.ts'
import { errorResponse } from './error-response.ts'
import type { RequestAccess } from './request-access.ts'
import { ResponseCache, sharingOf } from './response-cache.ts'
import { acceptsGzip, type ResponseEncoder } from './response-encoding.ts'
import { SharedBodies } from './shared-bodies.ts'
import { SharedPolls } from './shared-polls.ts'

export const timeRequest: Step = (call, next) => {
  const { requestTimes } = call.services
  if (requestTimes === undefined) return next(call)
  const since = requestTimes.now()
  const record = (settled: HttpResponse) => {
    requestTimes.record(call.route.path, call.request.method, since)
    return settled
  }
  const response = next(call)
  return response instanceof Promise ? response.then(record) : record(response)
}

/** Refuses before anything is read, even from a cache, by the settings of the agent that the client reached. */
export function refuseBySettings(encode: ResponseEncoder): Step {
  return (call, next) => {
    const refusal = refusalBySettings(call)
    return refusal === undefined ? next(call) : encode(refusal, call.request)
  }
}

function refusalBySettings(call: EndpointCall): HttpResponse | undefined {
  const { route, endpoint, name } = call
  const { method, client } = call.request
  const { blockEndpoints, mayWrite } = call.settings
  if (blockEndpoints.some((prefix) => (route.path + name).startsWith(prefix))) {
    const message = 'Endpoint is blocked by agent configuration'
    call.services.log('error', 'http', `Request error: ${message}`, { request: loggedPath(call) })
    return text(403, message)
  }
  if (!route.verbs.has(method)) {
    const all = ['OPTIONS', ...route.verbs.keys()].join(',')
    if (method === 'OPTIONS') return empty(200, { Allow: all })
    return text(405, `method ${method} not allowed`, { Allow: endpoint.allowHeader?.(name) ?? all })
  }
  if (mayWrite === undefined || method === 'GET') return undefined
  return client.address !== undefined && mayWrite(client.address) ? undefined : text(403, 'Access is restricted')
}

export function authorize(access: RequestAccess, encode: ResponseEncoder): Step {
  return (call, next) => {
    if (isAnsweredElsewhere(call)) return next(call)
    return access.authorize(call, next, (error) => {
      const failure = call.endpoint.failsWithIndex ? new FailedRead('the token was refused', { cause: error }) : error
      return encode(errorResponse(failure, call), call.request)
    })
  }
}

/** Covers the permissions that an endpoint checks itself. An archive is streamed, and cannot be read again. */
export const retryRefusedEndpoint: Step = (call, next) =>
  call.scope === '' || call.endpoint.hasArchive ? next(call) : retryIfRefused(call.api.acl, () => next(call))

/** Shares responses that depend on nothing but the target, the token and the store. */
export function shareResponse(services: HttpServices): Step {
  const cache = new ResponseCache()
  const polls = new SharedPolls(services)
  return (call, next) => {
    const { endpoint, request, scope } = call
    const { target, headers } = request
    if (endpoint.cacheTopic === undefined || headers['x-consul-namespace']) return next(call)
    const key = scope + (acceptsGzip(headers['accept-encoding']) ? `gzip ${target}` : target)
    const sharing = cache.has(key) ? 'cached' : sharingOf(splitTarget(target).query)
    if (sharing === undefined) return next(call)
    const make = (client: HttpClient) => next({ ...call, request: { ...request, client }, isShared: true })
    if (sharing === 'polled') return polls.respond(key, call, make, () => next(withoutBlocking(call)))
    return cache.respond(key, call, () => make(request.client))
  }
}

function withoutBlocking(call: EndpointCall): EndpointCall {
  const query = new URLSearchParams(call.query)
  query.delete('index')
  return { ...call, query }
}

/** Turns errors into responses, so that the steps before this one always get a response. */
export function finishResponse(encode: ResponseEncoder): Step {
  const bodies = new SharedBodies()
  return (call, next) => {
    const { request } = call
    const fail = (error: Error) => encode(errorResponse(error, call), request)
    const send = (response: HttpResponse): Answer => {
      if (response.stream === undefined || !request.client.closed) return encode(response, request)
      // Nothing else would end a stream that begins after its client has left.
      response.stream.cancel().catch(() => {})
      return empty(clientClosedRequest)
    }
    const finish = (response: HttpResponse): Answer =>
      call.isShared && response.stream !== undefined
        ? bodies.buffer(response, response.stream, request.client).then(send, fail)
        : send(response)
    try {
      const response = next(call)
      return response instanceof Promise ? response.then(finish, fail) : finish(response)
    } catch (error) {
      return fail(error as Error)
    }
  }
}

export const refuseNamespace: Step = (call, next) => {
  const { endpoint, query, request } = call
  const location = query.get('ns')
    ? 'query parameter: "ns"'
    : request.headers['x-consul-namespace'] && 'header: "X-Consul-Namespace"'
  if (!location || !endpoint.refusesNamespace) return next(call)
  throw new BadRequest(`Invalid ${location} - Namespaces are a Consul Enterprise feature`)
}

/** Access control can be switched on while the agent runs, so each request looks. */
export const refuseWithoutAcl: Step = (call, next) =>
  call.endpoint.needsAcl && !call.api.acl.enabled ? text(401, 'ACL support disabled') : next(call)

export const refuseUnknownDatacenter: Step = (call, next) => {
  if (call.endpoint.datacenter === 'checked') expectLocalDatacenter(call)
  return next(call)
}
