/**
 * Traefik drops a router while one of its middlewares is absent, is invalid, or has two definitions, as in a rolling update. The requests
 * would then get status 404, or reach the site without the middleware through a wider router. A blocking router has the same rule and
 * the next lower priority, and answers those requests with status 503. Both routers are tags of one instance, so Traefik never loads one
 * router without the other. Pure.
 */
import { blockingRouterPrefix } from 'registry/entry-point'
import { labelsOfTags, settingOf, type TraefikElement, traefikElements } from 'registry/traefik-labels'
import { priorityOf } from 'registry/traefik-routes'

/** Adds a blocking router for each HTTP router with a middleware from the catalog. */
export function withBlockingRouters(tags: string[]): string[] {
  const dependent = traefikElements(labelsOfTags(tags)).filter(
    (element) =>
      element.protocol === 'http' &&
      element.kind === 'routers' &&
      settingOf(element, 'rule') !== '' &&
      settingOf(element, 'middlewares').split(',').some(isInCatalog),
  )
  return [...tags, ...dependent.flatMap(blockingTags)]
}

/** The middlewares of other providers, such as `login@file`, depend on no container. */
const isInCatalog = (name: string): boolean => /^[^@]+(@consulcatalog)?$/i.test(name.trim())

function blockingTags(router: TraefikElement): string[] {
  const settings = {
    ...Object.fromEntries([...router.settings].map(([property, { value }]) => [property, value])),
    // For Traefik, 0 means the default.
    priority: priorityOf(router) - 1 || -1,
    // `compose/traefik-routes.yml` defines both.
    middlewares: 'rollcall-unavailable@file',
    service: 'rollcall-fallback@file',
  }
  return Object.entries(settings).map(
    ([property, value]) => `traefik.http.routers.${blockingRouterPrefix}${router.name}.${property}=${value}`,
  )
}
