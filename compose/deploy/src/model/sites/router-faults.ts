/**
 * Finds the routers that name an entry point, a certificate resolver or a file that Rollcall's Traefik lacks, or that lack their service.
 * Many files have one router for HTTP and one for HTTPS. A cluster needs only one of the two, so the other router may name anything. Pure.
 */
import { redirectionPriority } from 'registry/entry-point'
import { settingOf, type TraefikElement } from 'registry/traefik-labels'
import { listOf } from 'rollcall-core/model/lists'
import type { LabelFault } from './label-faults.ts'
import type { TraefikSetup } from './traefik-setup.ts'

export function routerFaults(elements: readonly TraefikElement[], setup: TraefikSetup): LabelFault[] {
  const routers = elements.filter(({ kind }) => kind === 'routers')
  return routers.flatMap((router) => {
    const siblings = elements.filter(({ protocol }) => protocol === router.protocol)
    const isReached = isReachable(router, setup)
    if (!isReached && isNeedless(router, siblings, setup)) return []
    return [
      ...(isReached ? [] : [entryPointFault(router, setup)]),
      ...resolverFaults(router, setup),
      ...fileFaults(router, setup),
      ...serviceFaults(router, siblings),
    ]
  })
}

const listIn = (element: TraefikElement, property: string): string[] =>
  settingOf(element, property).match(/[^,\s]+/g) ?? []

const keyOf = ({ protocol, kind, name, settings }: TraefikElement, property: string): string =>
  settings.get(property)?.key ?? `traefik.${protocol}.${kind}.${name}.${property}`

/** Any value of `tls` but `true` turns the other settings for TLS off. */
const tlsKeysOf = (router: TraefikElement): string[] =>
  /^(true)?$/i.test(settingOf(router, 'tls'))
    ? [...router.settings].flatMap(([property, { key }]) => (/^tls\b/.test(property) ? key : []))
    : []

/** Whether the router is meant for HTTP without TLS. */
function isPlain(router: TraefikElement): boolean {
  const named = listIn(router, 'entrypoints')
  return (
    tlsKeysOf(router).length === 0 && named.length > 0 && !named.some((name) => /(?<!in)secure|https|443/i.test(name))
  )
}

/** Whether visitors arrive at one of the router's entry points. */
function isReachable(router: TraefikElement, { entryPoints, redirectsHttp }: TraefikSetup): boolean {
  const named = listIn(router, 'entrypoints')
  const used = entryPoints.filter((name) => named.length === 0 || named.includes(name))
  if (router.protocol !== 'http') return used.length > 0
  const outranksRedirection = Number(settingOf(router, 'priority')) > redirectionPriority
  const servesPort80 = tlsKeysOf(router).length === 0 && (!redirectsHttp || outranksRedirection)
  return used.some((name) => name !== 'web' || servesPort80)
}

/** Whether another router, or Traefik's own redirection, does the work of an unreachable router. */
function isNeedless(router: TraefikElement, elements: readonly TraefikElement[], setup: TraefikSetup): boolean {
  if (router.protocol !== 'http') return false
  const others = elements.filter((each) => each.kind === 'routers' && each !== router)
  const twins = others.filter((each) => settingOf(each, 'rule') === settingOf(router, 'rule'))
  if (twins.some((twin) => isReachable(twin, setup) && !redirects(twin, elements))) return true
  if (!setup.redirectsHttp || !isPlain(router)) return false
  return redirects(router, elements) || others.some((each) => !isPlain(each))
}

/** A middleware of another container is judged by its name. */
function redirects(router: TraefikElement, elements: readonly TraefikElement[]): boolean {
  return listIn(router, 'middlewares').some((qualifiedName) => {
    const name = qualifiedName.toLowerCase().replace(/@.*/, '')
    const middleware = elements.find((each) => each.kind === 'middlewares' && each.name === name)
    return middleware?.settings.has('redirectscheme.scheme') ?? /redirect|https/.test(name)
  })
}

function entryPointFault(router: TraefikElement, { entryPoints, redirectsHttp }: TraefikSetup): LabelFault {
  const key = keyOf(router, 'entrypoints')
  const named = listIn(router, 'entrypoints')
  const lacking = `is "${named}", but Rollcall's Traefik has only ${listOf(entryPoints.filter((name) => name !== 'acme'))}`
  if (router.protocol !== 'http')
    return {
      key,
      reason: `${lacking}. Remove the router, publish the port, and name the port in the label rollcall.publish`,
    }
  if (redirectsHttp) {
    const reason = named.includes('web') ? `is "${named}", but web only redirects to HTTPS` : lacking
    return { key, reason, correction: { value: 'websecure' } }
  }
  if (isPlain(router)) return { key, reason: lacking, correction: { value: 'web' } }
  const keys = [...tlsKeysOf(router), ...(named.length === 0 || named.includes('web') ? [] : [key])]
  return {
    key: keys[0] ?? key,
    reason: `needs HTTPS, which Rollcall's Traefik does not serve. Run "docker rollcall init --https EMAIL" with your hosts. For plain HTTP, remove ${listOf(keys)}, and any redirection to HTTPS`,
  }
}

function resolverFaults(router: TraefikElement, { resolvers }: TraefikSetup): LabelFault[] {
  const key = keyOf(router, 'tls.certresolver')
  const named = settingOf(router, 'tls.certresolver')
  const [first] = resolvers
  if (first === undefined || named === '' || resolvers.includes(named) || !tlsKeysOf(router).includes(key)) return []
  const reason = `is "${named}", but Rollcall's Traefik gets certificates only from ${listOf(resolvers)}`
  return [{ key, reason, correction: { value: first } }]
}

function fileFaults(router: TraefikElement, { hasUserFiles }: TraefikSetup): LabelFault[] {
  if (hasUserFiles) return []
  const advice = {
    middlewares: 'Define the middleware in labels, and name it without @file',
    'tls.options': 'Remove the label',
  }
  return Object.entries(advice).flatMap(([property, remedy]) => {
    const named = listIn(router, property).filter((name) => /^(?!rollcall-|default@).*@file$/.test(name))
    const reason = `names ${listOf(named)}, but Rollcall's Traefik reads no file of yours. ${remedy}`
    return named.length === 0 ? [] : [{ key: keyOf(router, property), reason }]
  })
}

function serviceFaults(router: TraefikElement, elements: readonly TraefikElement[]): LabelFault[] {
  const services = elements.flatMap(({ kind, settings }) =>
    kind === 'services' ? ([...settings.values()][0]?.key.split('.')[3] ?? []) : [],
  )
  if (services.length < 2 || settingOf(router, 'service') !== '') return []
  const value = services.findLast((name) => router.name.startsWith(name.toLowerCase())) ?? (services[0] as string)
  const reason = `is missing, so Traefik cannot choose between the services ${listOf(services)}`
  return [{ key: keyOf(router, 'service'), reason, correction: { value } }]
}
