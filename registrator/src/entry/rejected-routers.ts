/**
 * Compares the HTTP routers in the catalog with the routers that this host's Traefik has loaded.
 *
 * Traefik's API shows passwords, and the label of any container can route visitors to `api@internal`. The API therefore answers only
 * below a secret path, which the installer gives to Traefik and to the sidecar.
 */
import { json } from 'node:stream/consumers'
import type { Client } from 'registry/client'
import {
  blockingRouterPrefix,
  entryNotices,
  redirectionPriority,
  routerFacts,
  siteCheckKey,
} from 'registry/entry-point'
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import { labelsOfTags, traefikElements } from 'registry/traefik-labels'
import { ruleFault } from 'registry/traefik-rule-faults'
import { typedTruth } from 'registry/typed-values'
import { type ProxyAddress, proxySite, requestProxy } from './proxy-request.ts'
import { isReady, routedServices } from './routed-services.ts'

export interface TraefikApi extends ProxyAddress {
  /** The secret path. */
  basePath: string
  /** The names of Traefik's certificate resolvers. The API does not show that a router names another resolver. */
  resolvers: readonly string[]
  hasHttps: boolean
}

/** A router in the response to `/api/rawdata`. */
interface LoadedRouter {
  rule?: string
  ruleSyntax?: string
  priority?: number
  service?: string
  middlewares?: string[]
  status: 'enabled' | 'warning' | 'disabled'
  error?: string[]
  /** The router's entry points that exist. */
  using?: string[]
  tls?: { certResolver?: string }
}

type Fault = Pick<Condition, 'reason' | 'facts'>

const responseTimeout: Millis = 5_000
/** Traefik loads a new router within a second, but a middleware's container may start a little later than the site. */
const gracePeriod: Millis = 10_000

/** Works without a leader. */
export async function rejectedRouters(client: Client, api: TraefikApi): Promise<Condition[]> {
  const declared = await declaredRouters(client)
  const loaded = await loadedRouters(api)
  return [...declared].flatMap(([router, service]) => {
    const fault = faultOf(loaded.get(router), [...loaded.values()], api)
    return fault ? { kind: entryNotices.router, subject: router, service, gracePeriod, ...fault } : []
  })
}

/** @returns for each router of a ready instance, the instance's service */
async function declaredRouters(client: Client): Promise<Map<string, string>> {
  const routers = new Map<string, string>()
  for (const { name: service, instances } of await routedServices(client))
    for (const { Service } of instances.filter(isReady)) {
      const labels = labelsOfTags(Service.Tags ?? [])
      const isChecked = typedTruth(Service.Meta?.[siteCheckKey]?.trim() ?? '').value !== false
      if (labels['traefik.enable'] !== 'true' || !isChecked) continue
      for (const { protocol, kind, name } of traefikElements(labels))
        if (protocol === 'http' && kind === 'routers' && !name.startsWith(blockingRouterPrefix))
          routers.set(name, service)
    }
  return routers
}

/** @returns the routers from the catalog, by their names in lower case */
async function loadedRouters(api: TraefikApi): Promise<Map<string, LoadedRouter>> {
  const path = `${api.basePath}/api/rawdata`
  const response = await requestProxy({ ...api, site: proxySite, path, timeout: responseTimeout })
  if (response.statusCode !== 200)
    throw new Error(`Traefik's API responds with status ${response.destroy().statusCode}`)
  const { routers = {} } = (await json(response)) as { routers?: Record<string, LoadedRouter> }
  const loaded = new Map<string, LoadedRouter>()
  for (const [qualifiedName, router] of Object.entries(routers)) {
    const [name = '', provider] = qualifiedName.toLowerCase().split('@')
    if (provider === 'consulcatalog' && !name.startsWith(blockingRouterPrefix)) loaded.set(name, router)
  }
  return loaded
}

/** Many files have one router for HTTP and one for HTTPS. A cluster needs only one of the two, so the other router has no fault. */
function faultOf(router: LoadedRouter | undefined, all: readonly LoadedRouter[], api: TraefikApi): Fault | undefined {
  if (router === undefined) return { facts: { [routerFacts.isDropped]: 'yes' } }
  const { rule = '', status, error: [reason] = [] } = router
  const isReached = isReachable(router, api)
  const working = all.filter((each) => each.status !== 'disabled' && isReachable(each, api))
  if (!isReached && working.some((each) => each.rule === rule)) return undefined
  const inRule = router.ruleSyntax === 'v2' ? undefined : ruleFault(rule.trim())
  const correction = inRule?.rule === undefined ? {} : { [routerFacts.correctRule]: inRule.rule }
  if (reason !== undefined && (status === 'disabled' || !isReached)) return { reason, facts: correction }
  if (inRule !== undefined) return { facts: { [routerFacts.ruleFault]: inRule.reason, ...correction } }
  const resolver = router.tls?.certResolver
  if (resolver && !api.resolvers.includes(resolver))
    return { facts: { [routerFacts.unknownResolver]: resolver, [routerFacts.resolvers]: api.resolvers.join(', ') } }
  // Such a router may only repeat Traefik's redirection to HTTPS.
  const mayRedirect = router.middlewares?.some((name) => !name.startsWith('rollcall-')) && router.tls === undefined
  if (isReached || mayRedirect || working.some(({ service }) => service === router.service)) return undefined
  return { facts: { [routerFacts.lackingScheme]: api.hasHttps ? 'http' : 'https' } }
}

/** The entry point `web` serves no TLS, and only redirects if Traefik serves HTTPS. */
function isReachable({ using = [], tls, priority = 0 }: LoadedRouter, { hasHttps }: TraefikApi): boolean {
  const servesPort80 = tls === undefined && (!hasHttps || priority > redirectionPriority)
  return using.some((entryPoint) => entryPoint !== 'web' || servesPort80)
}
