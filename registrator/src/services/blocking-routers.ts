/**
 * Traefik drops a router while no ready container defines one of the router's middlewares. The requests would then get status 404, or
 * reach the site without the middleware through a wider router. A blocking router has the same rule and the next lower priority, and
 * answers those requests with status 503. Both routers are tags of one instance, so Traefik never loads one router without the other. Pure.
 */
import { blockingRouterPrefix } from 'registry/entry-point'
import { labelsOfTags, settingOf, type TraefikElement, traefikElements } from 'registry/traefik-labels'

/** Adds a blocking router for each HTTP router that needs a middleware of another container. */
export function withBlockingRouters(tags: string[]): string[] {
  const elements = traefikElements(labelsOfTags(tags)).filter(({ protocol }) => protocol === 'http')
  const middlewares = elements.filter(({ kind }) => kind === 'middlewares')
  const chained = middlewares.flatMap((each) => catalogNames(settingOf(each, 'chain.middlewares')))
  const isForeign = (name: string): boolean => !middlewares.some((each) => each.name === name)
  const dependent = elements.filter((element) => {
    if (element.kind !== 'routers' || settingOf(element, 'rule') === '') return false
    const named = catalogNames(settingOf(element, 'middlewares'))
    return named.length > 0 && [...named, ...chained].some(isForeign)
  })
  return [...tags, ...dependent.flatMap(blockingTags)]
}

/** Leaves out the middlewares of other providers, such as `login@file`, which depend on no container. */
const catalogNames = (list: string): string[] =>
  list.split(',').flatMap((name) => /^([^@]+)(@consulcatalog)?$/.exec(name.trim().toLowerCase())?.[1] ?? [])

function blockingTags(router: TraefikElement): string[] {
  // The default priority is the length of the rule, and 0 stands for the default.
  const priority = Number(settingOf(router, 'priority')) || Buffer.byteLength(settingOf(router, 'rule'))
  const settings = {
    ...Object.fromEntries([...router.settings].map(([property, { value }]) => [property, value])),
    priority: priority - 1 || -1,
    // `compose/traefik-routes.yml` defines both.
    middlewares: 'rollcall-unavailable@file',
    service: 'rollcall-fallback@file',
  }
  return Object.entries(settings).map(
    ([property, value]) => `traefik.http.routers.${blockingRouterPrefix}${router.name}.${property}=${value}`,
  )
}
