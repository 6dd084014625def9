/** Changes the labels of a container so that its claims no longer conflict with the claims of others. Pure. */
import { type Claim, claimsOf, conflictsBetween, serviceNamedBy, withoutProvider } from 'registry/traefik-claims'
import { settingOf, type TraefikElement, traefikElements } from 'registry/traefik-labels'
import { priorityOf, ruleWithout } from 'registry/traefik-routes'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { type ClaimConflict, type ClaimDecision, type ContainerSettings, chosenNamesOf } from './container-claims.ts'

/** Matches no request. A router cannot be removed, because a container inherits the labels of its image. */
const withheldRule = 'ClientIP(`0.0.0.0`)'

/** Leaves room for the blocking router that the registrator may put just below a router. */
const priorityStep = 2

/** The labels that a user can paste: with names of the project's own, a fitting priority, and an example of another host name. */
export function proposedLabels(labels: Labels, { conflicts, others }: ClaimDecision, project: string): Labels {
  const conflictsOf = (each: Labels): ClaimConflict[] => conflictsBetween(claimsOf(each), others)
  const named = withOwnNames(labels, conflicts, project)
  const withMovedRoutes = (claims: readonly Claim[]): Labels => {
    const moved = withOtherHosts(named, claims, project)
    return withPriorities(moved, conflictsOf(moved))
  }
  const ranked = withMovedRoutes(conflictsOf(named).flatMap(({ own, overlap }) => (overlap === 'same' ? own : [])))
  // A router has one priority, but its routes may need different priorities.
  return conflictsOf(ranked).some(({ own }) => own.kind === 'route') ? withMovedRoutes(claimsOf(named)) : ranked
}

/** The labels with which a container can start now: with names of the project's own, and without the routes that others have. */
export function withheldLabels(labels: Labels, conflicts: readonly ClaimConflict[], project: string): Labels {
  const result = { ...labels }
  for (const router of routersIn(labels)) {
    const taken = routeConflictsOf(router, conflicts).flatMap(({ own, overlap }) => (overlap === 'same' ? own : []))
    const leadsElsewhere = conflicts.some(
      ({ own }) => own.kind === 'services' && own.definition === undefined && own.name === serviceNamedBy(router),
    )
    if (taken.length > 0 || leadsElsewhere) {
      const remaining = leadsElsewhere ? undefined : ruleWithout(settingOf(router, 'rule'), taken)
      setLabel(result, router, 'rule', remaining ?? withheldRule)
      setLabel(result, router, 'priority', `${priorityOf(router)}`)
    }
    lowerPriority(result, router, conflicts)
  }
  return withOwnNames(result, conflicts, project)
}

/** Whether the labels define a router, a service or a middleware that is in conflict. */
export const hasTakenName = (labels: Labels, conflicts: readonly ClaimConflict[]): boolean =>
  traefikElements(labels).some((element) => isTaken(element, conflicts))

/** A label overrides the variable of the same name, which the program in the container may need. */
export function ownCatalogNames(
  project: string,
  settings: ContainerSettings,
  conflicts: readonly ClaimConflict[],
): Labels {
  const taken = chosenNamesOf(settings).filter((name) =>
    conflicts.some(({ own }) => own.kind === 'catalog' && own.name === name.toLowerCase()),
  )
  const variables = settings.env.map((line) => line.split(/=(.*)/s))
  const renamed = [...variables, ...Object.entries(settings.labels)].flatMap(([key = '', value = '']) =>
    /^SERVICE_(\d.*_)?NAME$/i.test(key) && taken.includes(value.trim())
      ? [[key, `${hostLabel(project)}-${value.trim()}`]]
      : [],
  )
  return Object.fromEntries(renamed)
}

/** Hides a container from Traefik, also if its settings have tags for Traefik. */
export function hidingLabels({ labels, env }: ContainerSettings): Labels {
  const settings = [...env.map((line) => line.split(/=(.*)/s)), ...Object.entries(labels)]
  const tags = settings.flatMap(([key = '', value = '']) => {
    if (!/^SERVICE_(\d.*_)?TAGS$/i.test(key)) return []
    return [
      [
        key,
        value
          .split(/(?<!\\),/)
          .filter((tag) => !/^\W*traefik\./i.test(tag))
          .join(','),
      ],
    ]
  })
  return { ...Object.fromEntries(tags), 'traefik.enable': 'false' }
}

const hostLabel = (project: string): string => project.replace(/[_-]+/g, '-').replace(/-$/, '')

const routersIn = (labels: Labels): TraefikElement[] => traefikElements(labels).filter(({ kind }) => kind === 'routers')

const routeConflictsOf = ({ protocol, name }: TraefikElement, conflicts: readonly ClaimConflict[]) =>
  conflicts.flatMap(({ own, other, overlap }) =>
    own.kind === 'route' && other.kind === 'route' && own.protocol === protocol && own.name === name
      ? { own: own.route, other: other.route, overlap }
      : [],
  )

function withOtherHosts(labels: Labels, claims: readonly Claim[], project: string): Labels {
  const result = { ...labels }
  const label = hostLabel(project)
  for (const router of routersIn(labels)) {
    let rule = settingOf(router, 'rule')
    for (const claim of claims) {
      if (claim.kind !== 'route' || claim.protocol !== router.protocol || claim.name !== router.name) continue
      const { host, isPattern } = claim.route
      const example = isPattern ? host.replace(/\\?\./, `$&${label}$&`) : `${label}.${host}`
      rule = rule.replace(new RegExp(`(?<=[\`"])${RegExp.escape(host)}(?=\\.?[\`"])`, 'gi'), () => example)
      setLabel(result, router, 'rule', rule)
    }
  }
  return result
}

function withPriorities(labels: Labels, conflicts: readonly ClaimConflict[]): Labels {
  const result = { ...labels }
  for (const router of routersIn(labels)) {
    const outranking = routeConflictsOf(router, conflicts).filter(({ overlap }) => overlap === 'outranked')
    if (outranking.length === 0) lowerPriority(result, router, conflicts)
    else
      setLabel(
        result,
        router,
        'priority',
        `${Math.max(...outranking.map(({ other }) => other.priority)) + priorityStep}`,
      )
  }
  return result
}

function lowerPriority(labels: Labels, router: TraefikElement, conflicts: readonly ClaimConflict[]): void {
  const outranked = routeConflictsOf(router, conflicts).filter(({ overlap }) => overlap === 'outranks')
  if (outranked.length === 0) return
  // For Traefik, 0 means the default.
  setLabel(
    labels,
    router,
    'priority',
    `${Math.min(...outranked.map(({ other }) => other.priority)) - priorityStep || -1}`,
  )
}

function setLabel(labels: Labels, { settings }: TraefikElement, property: string, value: string): void {
  const prefix = settings.values().next().value?.key.split('.').slice(0, 4).join('.')
  labels[settings.get(property)?.key ?? `${prefix}.${property}`] = value
}

/** A router also gives its name to the service that the registrator adds. */
const isTaken = (
  { protocol, kind, name }: Omit<TraefikElement, 'settings'>,
  conflicts: readonly ClaimConflict[],
): boolean =>
  conflicts.some(
    ({ own }) =>
      (own.kind === kind || (own.kind === 'services' && kind === 'routers')) &&
      'protocol' in own &&
      own.protocol === protocol &&
      own.name === name,
  )

function withOwnNames(labels: Labels, conflicts: readonly ClaimConflict[], project: string): Labels {
  // Another container of the project may define a middleware.
  const middlewares = conflicts.flatMap(({ own }) => (own.kind === 'middlewares' ? own : []))
  const renamed = [...traefikElements(labels).filter((element) => isTaken(element, conflicts)), ...middlewares]
  const nameOf = (protocol: string, kind: string, name: string): string => {
    const plain = withoutProvider(name.trim())
    const isRenamed = renamed.some(
      (each) => `${each.protocol}.${each.kind}.${each.name}` === `${protocol}.${kind}.${plain}`.toLowerCase(),
    )
    return isRenamed ? `${project}-${name.trim()}` : name
  }
  const entries = Object.entries(labels).map(([key, value]) => {
    const [, protocol, kind = '', name = '', property = ''] = /^traefik\.(\w+)\.(\w+)\.([^.]+)\.(.+)$/is.exec(key) ?? []
    if (protocol === undefined) return [key, value]
    const [, referenced] = /(?:^|\.)(service|middlewares)(?:\[\d+\])?$/i.exec(property) ?? []
    const names = referenced && value.split(',').map((each) => nameOf(protocol, referenced.replace(/s?$/i, 's'), each))
    return [`traefik.${protocol}.${kind}.${nameOf(protocol, kind, name)}.${property}`, names ? names.join(',') : value]
  })
  return Object.fromEntries(entries)
}
