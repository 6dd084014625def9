/**
 * What a container claims of the names that all projects share: sites, the names of Traefik's routers, services and middlewares, and
 * names in the catalog. The plugin refuses a new conflict between the claims of two projects, and `status` reports an existing conflict.
 * A claim has no secret, and commands exchange claims as JSON. Pure.
 */
import { crc32 } from 'node:zlib'
import type { Pattern } from '../../formats/pattern.ts'
import { typedTruth } from '../../formats/typed-values.ts'
import { blockingRouterPrefix } from '../entry-point.ts'
import { settingOf, type TraefikElement, type TraefikProtocol, traefikElements } from './labels.ts'
import { type Overlap, overlapOf, type Route, routesOf, routeText } from './routes.ts'

/** With the value `true` on the services of two projects, lets both serve the same sites under the same names. */
export const sharingLabel = 'rollcall.share-names'
/** Stands for the label in the catalog. */
export const sharingTag = `${sharingLabel}=true`

export type Claim = (RouteClaim | ElementClaim | CatalogClaim) & { isShared: boolean }

interface RouteClaim {
  kind: 'route'
  protocol: TraefikProtocol
  /** The name of the router. */
  name: string
  route: Route
}

interface ElementClaim {
  kind: 'routers' | 'services' | 'middlewares'
  protocol: TraefikProtocol
  name: string
  /** A checksum of the settings. Undefined for a service that a router only names. */
  definition?: number | undefined
}

interface CatalogClaim {
  kind: 'catalog'
  name: string
}

export interface Conflict<Own extends Claim, Other extends Claim> {
  own: Own
  other: Other
  overlap: Overlap
}

type Labels = Readonly<Record<string, string>>

/** @param catalogNames the names under which the container is registered */
export function claimsOf(labels: Labels, catalogNames: readonly string[] = []): Claim[] {
  const isShared = typedTruth(labels[sharingLabel] ?? '').value === true
  const isHidden = Object.entries(labels).some(
    ([key, value]) => key.toLowerCase() === 'traefik.enable' && typedTruth(value).value === false,
  )
  const sections = Map.groupBy(isHidden ? [] : traefikElements(labels), ({ protocol }) => protocol)
  const inCatalog = catalogNames.map((name): CatalogClaim => ({ kind: 'catalog', name: name.toLowerCase() }))
  return [...[...sections.values()].flatMap(sectionClaims), ...inCatalog].map((claim) => ({ ...claim, isShared }))
}

export function conflictsBetween<Own extends Claim, Other extends Claim>(
  claims: readonly Own[],
  others: readonly Other[],
): Conflict<Own, Other>[] {
  const groups = Map.groupBy(others, groupOf)
  const patterns = new Map<string, Pattern>()
  const rivalsOf = (claim: Claim): readonly Other[] => {
    if (groupOf(claim) === patternGroup) return others
    return [...(groups.get(groupOf(claim)) ?? []), ...(groups.get(patternGroup) ?? [])]
  }
  return claims.flatMap((own) =>
    rivalsOf(own).flatMap((other) => {
      const overlap = overlapBetween(own, other, patterns)
      return overlap === undefined ? [] : { own, other, overlap }
    }),
  )
}

/** A route with a pattern can conflict with any route. Other claims can only conflict within their group. */
const patternGroup = 'pattern'

function groupOf(claim: Claim): string {
  if (claim.kind !== 'route') return `${claim.kind} ${claim.name}`
  return claim.route.isPattern ? patternGroup : `route ${claim.route.host}`
}

/** `the site shop.example.com`, or `the Traefik router "web"`. */
export function claimText(claim: Claim): string {
  if (claim.kind === 'route') return `the site ${routeText(claim.route)}`
  if (claim.kind === 'catalog') return `the service name ${JSON.stringify(claim.name)}`
  const protocol = claim.protocol === 'http' ? '' : `${claim.protocol.toUpperCase()} `
  return `the Traefik ${protocol}${claim.kind.slice(0, -1)} ${JSON.stringify(claim.name)}`
}

/** The name of a router's service in lower case. '' if the router names none, or a service of another provider. */
export function serviceNamedBy(router: TraefikElement): string {
  const name = withoutProvider(settingOf(router, 'service')).toLowerCase()
  return name.includes('@') ? '' : name
}

function overlapBetween(one: Claim, other: Claim, patterns: Map<string, Pattern>): Overlap | undefined {
  if (one.kind !== other.kind) return undefined
  const areShared = one.isShared && other.isShared
  if (one.kind === 'route' && other.kind === 'route')
    return areShared ? undefined : overlapOf(one.route, other.route, patterns)
  if (one.name !== other.name) return undefined
  if (one.kind === 'route' || one.kind === 'catalog') return areShared ? undefined : 'same'
  return areCompatible(one, other as ElementClaim, areShared) ? undefined : 'same'
}

/** Traefik drops a router or a middleware that has two definitions, and spreads the requests for a service over all its containers. */
function areCompatible(one: ElementClaim, other: ElementClaim, areShared: boolean): boolean {
  if (one.protocol !== other.protocol) return true
  if (one.definition === other.definition)
    return areShared || one.kind === 'middlewares' || one.definition === undefined
  return areShared && (one.definition === undefined || other.definition === undefined)
}

/** @param elements of one protocol */
function sectionClaims(elements: readonly TraefikElement[]): (RouteClaim | ElementClaim)[] {
  const ofKind = (kind: ElementClaim['kind']): TraefikElement[] => elements.filter((each) => each.kind === kind)
  // The registrator's blocking routers only repeat the routes of other routers.
  const routers = ofKind('routers').filter(({ name }) => !name.startsWith(blockingRouterPrefix))
  const services = ofKind('services')
  // The registrator adds this service.
  const unserved = routers.find((router) => settingOf(router, 'service') === '')
  if (services.length === 0 && unserved) services.push({ ...unserved, kind: 'services', settings: new Map() })

  const routersTo = (service: string): TraefikElement[] =>
    routers.filter((router) => settingOf(router, 'service') === '' || serviceNamedBy(router) === service)
  const claim = (kind: ElementClaim['kind'], { protocol, name }: TraefikElement, facts: string[]): ElementClaim => ({
    kind,
    protocol,
    name,
    definition: crc32(facts.sort().join('\n')),
  })
  // Two projects can share a service only if they have the same sites for that service.
  const sitesOf = ({ name }: TraefikElement): string[] => routersTo(name).map((router) => settingOf(router, 'rule'))
  const references = routers.flatMap((router): ElementClaim[] => {
    const name = serviceNamedBy(router)
    const isForeign = name !== '' && !services.some((service) => service.name === name)
    return isForeign ? [{ kind: 'services', protocol: router.protocol, name }] : []
  })
  return [
    ...routers.flatMap((router) =>
      routesOf(router).map(
        (route): RouteClaim => ({ kind: 'route', protocol: router.protocol, name: router.name, route }),
      ),
    ),
    ...routers.map((router) =>
      claim('routers', router, [...settingsOf(router), ...defaultServiceOf(router, services)]),
    ),
    ...services.map((service) => claim('services', service, [...settingsOf(service), ...sitesOf(service)])),
    ...ofKind('middlewares').map((middleware) => claim('middlewares', middleware, settingsOf(middleware))),
    ...references,
  ]
}

/** Traefik gives a router without a service the only service of its container, and then compares the routers. */
const defaultServiceOf = (router: TraefikElement, services: readonly TraefikElement[]): string[] =>
  settingOf(router, 'service') === '' ? services.map(({ name }) => `service=${name}`) : []

/** Equal for a container's labels and its tags in the catalog, where the ports differ. */
const settingsOf = ({ settings }: TraefikElement): string[] =>
  [...settings]
    .filter(([property]) => !/^loadbalancer\.(server|healthcheck)\.port$/.test(property))
    .map(([property, { value }]) => `${property}=${withoutProvider(value.trim())}`)

/** Removes the providers that stand for the catalog from a list of names. */
export const withoutProvider = (names: string): string =>
  names.replace(/@(docker|swarm|consulcatalog)(?=\s*(,|$))/g, '')
