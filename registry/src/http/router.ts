/** Finds the endpoints of a path: those of exactly that path, or else of its longest prefix. */

import { parameterCountError } from '../formats/parameter-count.ts'
import type { ApiContext, Endpoint, EndpointCall, Endpoints } from './endpoint.ts'
import { parseQuery } from './query-switches.ts'
import type { HttpRequest } from './request.ts'
import { text } from './response.ts'

export interface Route {
  /** An exact path, or a prefix when it ends in `/`. */
  path: string
  verbs: Map<string, Endpoint>
  /** One of the endpoints has cached responses. */
  isHot: boolean
}

export class Router {
  /** The routes, the longest path first. */
  readonly routes: readonly Route[]
  /** The routes grouped by `groupOf`, so that a request is compared with few. */
  readonly #groups: ReadonlyMap<string, readonly Route[]>

  constructor(tables: readonly Endpoints[]) {
    const routes = new Map<string, Route>()
    for (const [request, endpoint] of tables.flatMap(Object.entries<Endpoint>)) {
      const [verb = '', path = ''] = request.replace(/:\w+$/, '').split(' ')
      const route = routes.get(path) ?? { path, verbs: new Map(), isHot: false }
      if (route.verbs.has(verb)) throw new Error(`two endpoints answer ${request}`)
      route.verbs.set(verb, endpoint)
      route.isHot ||= endpoint.cacheTopic !== undefined
      routes.set(path, route)
    }
    this.routes = [...routes.values()].sort((one, other) => other.path.length - one.path.length)
    this.#groups = Map.groupBy(this.routes, ({ path }) => groupOf(path))
  }

  /** @param path decoded and clean */
  find(path: string): Route | undefined {
    return this.#groups
      .get(groupOf(path))
      ?.find((route) => (route.path.endsWith('/') ? path.startsWith(route.path) : path === route.path))
  }
}

/** The first two segments: `/v1/kv`. */
function groupOf(path: string): string {
  const end = path.indexOf('/', path.indexOf('/', 1) + 1)
  return end < 0 ? path : path.slice(0, end)
}

/** @param path decoded, as the router was asked for it @param queryText without `?` */
export function endpointCall(
  { api, settings, services, router, once }: ApiContext,
  route: Route,
  request: HttpRequest,
  path: string,
  queryText: string,
): EndpointCall {
  const row = route.verbs.get(request.method) ?? (route.verbs.values().next().value as Endpoint)
  const refusal = parameterCountError(queryText)
  const endpoint = refusal === undefined ? row : refusing(row, refusal)
  const query = parseQuery(refusal === undefined ? queryText : '')
  const name = path.slice(route.path.length) || (endpoint.takesId && query.get('id')) || ''
  const pretty = settings.pretty || query.has('pretty')
  return {
    api,
    settings,
    services,
    router,
    once,
    route,
    endpoint,
    name,
    query,
    request,
    pretty,
    scope: '',
    isShared: false,
  }
}

/** Replaces the row for a request whose query, and therefore whose token, is not read. */
function refusing({ summary, hasSecretName }: Endpoint, reason: string): Endpoint {
  return { summary, ...(hasSecretName && { hasSecretName }), permission: 'open', answer: () => text(400, reason) }
}
