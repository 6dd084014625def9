/**
 * An endpoint is one row: all that is true of one verb at one path, and the function that answers. The steps of `dispatcher.ts` and
 * the reference in docs/ read the row, and know no path. The function's return type names the JSON of its answer, as clients read it
 * (`api/shapes.ts`).
 */
import type { Resource } from '../acl/access.ts'
import type { AgentApi } from '../agent/agent-api.ts'
import type { Topic } from '../store/view.ts'
import type { BodyLimit } from './body.ts'
import type { HttpServices, HttpSettings } from './http-options.ts'
import type { Permission } from './permissions.ts'
import type { HttpRequest } from './request.ts'
import type { HttpResponse } from './response.ts'
import type { Route, Router } from './router.ts'

export type Verb = 'GET' | 'PUT' | 'POST' | 'DELETE'

/** Endpoints by verb and path. `:name` at the end stands for the rest of the path. `Allow` names the verbs of a path in this order. */
export type Endpoints = Readonly<Record<`${Verb} /${string}`, Endpoint>>

export interface Endpoint {
  /** One line for docs/reference/http-api.md, with the parameters. */
  summary: string
  answer: EndpointHandler
  /** The permission that the token needs before `answer` runs; not checked while access control is off. */
  permission: Permission
  /** The kind of thing that the path names. `acl-why.ts` reports the rule for it, also when it does not exist. */
  subject?: Resource
  /** Answers 401 while access control is off. */
  needsAcl?: true
  /** The response has no secret that Rollcall can recognize, so the token of a read-only colleague may get it. */
  isRedacted?: true
  /** The name in the path is a secret, and stays out of logs. */
  hasSecretName?: true
  /** Without a name in the path, `?id=` gives it: an id such as `http://x` cannot be sent in a path, which clients clean. */
  takesId?: true
  /** As in Consul 1.8, a namespace is refused; elsewhere it has no effect. */
  refusesNamespace?: true
  /**
   * The meaning of `?dc=`. Absent: a known datacenter answers the request, and `answer` refuses an unknown one, in Consul's order of
   * errors. `checked`: an unknown one is refused before `answer` runs. `ignored`: the request is not forwarded. `agent`: nor may other
   * datacenters send it, since it is about the agent that is asked.
   */
  datacenter?: 'checked' | 'ignored' | 'agent'
  /** Replaces the forwarding to another datacenter, for a request that cannot be sent there whole. */
  forward?: (call: EndpointCall, datacenter: string) => Answer
  /** Whether only servers can answer, which have the secrets that the request shows or stores: another agent then asks one. */
  needsServer?: (call: EndpointCall) => boolean | Promise<boolean>
  /** Whether the request changes what all datacenters share: the primary one then answers. The call has the whole body. */
  changesShared?: (call: EndpointCall) => boolean
  /** Whether the answer of another datacenter has addresses that `translate_wan_addrs` replaces. */
  hasWanAddresses?: (call: EndpointCall) => boolean
  /** A refusal of the token, or a failure to forward, has the headers of a read with index 1, as the failures of `answer` have. */
  failsWithIndex?: true
  /** The size limit of the body; 512 KiB by default. */
  bodyLimit?: (settings: HttpSettings) => BodyLimit
  /** The request or its answer is as large as the state, and may take minutes. */
  hasArchive?: true
  /** `response-cache.ts` keeps responses until this topic changes. Requests for the path take the listener's fast lane. */
  cacheTopic?: (name: string) => Topic
  /** The `Allow` header of a 405 for this name, where it is not OPTIONS and all verbs. Read from the first row of a path. */
  allowHeader?: (name: string) => string
}

/** A constant predicate, for fields of a row that take a function of the request. */
export const always = (): boolean => true

export type Answer<Json = unknown> = HttpResponse<Json> | Promise<HttpResponse<Json>>
export type EndpointHandler<Json = unknown> = (call: EndpointCall) => Answer<Json>

/** One step in handling a request: it answers, or calls the next step. */
export type Step = (call: EndpointCall, next: EndpointHandler) => Answer

/** The context that all requests of one dispatcher share. */
export interface ApiContext {
  /** The agent, as the token of the request may use it. */
  readonly api: AgentApi
  readonly settings: HttpSettings
  readonly services: HttpServices
  readonly router: Router
  /** State that lasts longer than a request, such as a cache: `make` is called once. All tokens share the result. */
  readonly once: <T>(make: (services: HttpServices) => T) => T
}

/** A request that has found its endpoint. */
export interface EndpointCall extends ApiContext {
  readonly route: Route
  /** The endpoint; for a verb that the path does not have, the path's first row. */
  readonly endpoint: Endpoint
  /** The rest of the path after the route's, decoded; '' for an exact path. */
  readonly name: string
  readonly query: URLSearchParams
  readonly request: HttpRequest
  readonly pretty: boolean
  /** Keeps the cached responses of one token apart from those of others; '' where nothing is restricted. */
  readonly scope: string
  /** Several clients may get the response, which therefore cannot be a stream. */
  readonly isShared: boolean
}
