/**
 * The one way into the HTTP API. The router finds the endpoint of a request, and the request passes a list of steps. Each reads the
 * endpoint's row, and answers or calls the next:
 *
 *     timeRequest               for the metrics
 *     refuseBySettings          blocked paths, wrong verbs, clients that may not write
 *     refuseForeignSite         another site's requests through a browser, while no token is needed
 *     holdForFirstToken         between the first leader and the token of `acl.tokens.initial_management`
 *     noteRefusedRegistrator    a registrator whose token is refused becomes a notice
 *     authorize                 the token; from here on the agent is restricted to it
 *     shareResponse             from the cache, or from a poll that others wait for
 *     finishResponse            errors become responses; common headers, gzip
 *     retryRefusedEndpoint      requests of other datacenters begin here, after their token was checked
 *     refuseNamespace
 *     forwardToDatacenter       `?dc=`
 *     forwardToServer           where only servers have the secrets
 *     refuseWithoutAcl
 *     forwardToPrimary          changes of tokens, policies and roles
 *     refuseUnknownDatacenter
 *     the endpoint's `answer`
 */
import type { AgentApi, ForwardedRequest, ForwardedResponse } from '../agent/agent-api.ts'
import { forwardToDatacenter, forwardToPrimary, forwardToServer } from './datacenter-forwarding.ts'
import { type Answer, type ApiContext, always, type EndpointHandler, type Step } from './endpoint.ts'
import { endpointSections } from './endpoints.ts'
import { type HttpServices, type HttpSettings, httpSettingsDefault } from './http-options.ts'
import { redirect, uncleanPathResponse } from './path-redirect.ts'
import { bufferedRequest, ClientDisconnected, type HttpRequest } from './request.ts'
import { parsePath, splitTarget } from './request-target.ts'
import { bufferedResponse, type HttpResponse, text } from './response.ts'
import { endpointCall, type Route, Router } from './router.ts'
import { errorResponse } from './steps/error-response.ts'
import { holdForFirstToken } from './steps/first-token.ts'
import { refuseForeignSite } from './steps/foreign-site.ts'
import { noteRefusedRegistrator } from './steps/refused-registrator.ts'
import { RequestAccess } from './steps/request-access.ts'
import * as steps from './steps/request-steps.ts'
import { responseEncoder } from './steps/response-encoding.ts'
import { unknownPathResponse } from './steps/unknown-path.ts'

/** The response to `/` without the web page (`mount.ts`), as from Consul. Load balancers check an agent with it. */
const greeting = text(
  200,
  'Consul Agent: UI disabled. To enable, set ui_config.enabled=true in the agent configuration and restart.',
)

/** Never rejects. */
export type Dispatched = Answer

const chain = (list: readonly Step[], last: EndpointHandler): EndpointHandler =>
  list.reduceRight<EndpointHandler>((next, step) => (call) => step(call, next), last)

const answer = chain(
  [
    steps.retryRefusedEndpoint,
    steps.refuseNamespace,
    forwardToDatacenter,
    forwardToServer,
    steps.refuseWithoutAcl,
    forwardToPrimary,
    steps.refuseUnknownDatacenter,
  ],
  (call) => call.endpoint.answer(call),
)

export class Dispatcher {
  readonly context: ApiContext
  readonly #access: RequestAccess
  readonly #respond: EndpointHandler

  constructor(api: AgentApi, services: HttpServices, given: Partial<HttpSettings> = {}) {
    const settings = { ...httpSettingsDefault, ...given }
    const router = new Router(endpointSections.flatMap(({ endpoints }) => endpoints))
    const made = new Map<unknown, unknown>()
    const once = <T>(make: (services: HttpServices) => T) => {
      if (!made.has(make)) made.set(make, make(services))
      return made.get(make) as T
    }
    this.context = { api, settings, services, router, once }
    this.#access = new RequestAccess(this.context)
    const encode = responseEncoder(this.context)
    this.#respond = chain(
      [
        steps.timeRequest,
        steps.refuseBySettings(encode),
        refuseForeignSite,
        holdForFirstToken(api, services),
        noteRefusedRegistrator(api, services),
        steps.authorize(this.#access, encode),
        steps.shareResponse(services),
        steps.finishResponse(encode),
      ],
      answer,
    )
  }

  /** Unknown paths are 404, wrong verbs (HEAD among them, as in Consul 1.8) 405 with `Allow`. */
  dispatch(request: HttpRequest): Dispatched {
    return this.#routed(request, always) ?? this.#unrouted(request)
  }

  /** Dispatches requests for keys and service instances for the fast lane. @returns undefined for all others */
  dispatchHot(request: HttpRequest): Dispatched | undefined {
    return this.#routed(request, ({ isHot, verbs }) => isHot && verbs.has(request.method))
  }

  /** @param target path and query, as they were sent */
  routeOf(target: string): Route | undefined {
    const parsed = parsePath(splitTarget(target).path)
    return parsed.kind === 'path' ? this.context.router.find(parsed.path) : undefined
  }

  #routed(request: HttpRequest, isWanted: (route: Route) => boolean): Dispatched | undefined {
    const { path, query } = splitTarget(request.target)
    const parsed = parsePath(path)
    if (parsed.kind !== 'path') return undefined
    const route = this.context.router.find(parsed.path)
    if (route === undefined || !isWanted(route)) return undefined
    return this.#respond(endpointCall(this.context, route, request, parsed.path, query))
  }

  /** Answers a request without an endpoint. These responses lack the common headers. */
  #unrouted({ method, target }: HttpRequest): HttpResponse {
    const { path, query } = splitTarget(target)
    if (path === '/' && (method === 'GET' || method === 'HEAD')) return greeting
    const below = this.routeOf(`${path}/`)
    if (below !== undefined) return redirect(below.path, method, query)
    return uncleanPathResponse(method, target) ?? unknownPathResponse(path)
  }

  /** Dispatches a request that another datacenter forwarded. @throws the reason of `signal` when its client is gone */
  async dispatchForwarded(forwarded: ForwardedRequest, signal: AbortSignal): Promise<ForwardedResponse> {
    const { status, headers, body } = await this.#respondForwarded(forwarded, signal)
    return { status, headers: { ...headers }, body: typeof body === 'string' ? Buffer.from(body) : body }
  }

  async #respondForwarded(forwarded: ForwardedRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { method, path, query, body, pretty, node } = forwarded
    const route = this.context.router.find(path)
    const endpoint = route?.verbs.get(method)
    // The other agent may be newer and know more endpoints.
    if (route === undefined || endpoint === undefined || endpoint.datacenter === 'agent')
      return unknownPathResponse(path)
    // The headers include the client's token.
    const headers = { ...forwarded.headers, 'content-length': String(body.length) }
    const request = bufferedRequest({ method, target: path, headers, body, signal, forwardedBy: node })
    const call = { ...endpointCall(this.context, route, request, path, query), pretty }
    try {
      return await bufferedResponse(await this.#access.authorize(call, answer), request.client)
    } catch (error) {
      // Also when this agent stops: the other one may then try another server.
      if (error instanceof ClientDisconnected) throw signal.reason
      return errorResponse(error as Error, call)
    }
  }
}
