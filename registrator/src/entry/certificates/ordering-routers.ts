/** The routers for which Traefik orders certificates. One order has all names of a router, and fails if one of them fails. Pure. */
import type { ServiceEntryShape } from 'registry/client'
import { siteCheckKey, sitesInTags } from 'registry/entry-point'
import { typedTruth } from 'registry/typed-values'
import { isReady } from '../routed-services.ts'

export interface OrderingRouter {
  /** Sorted. */
  names: string[]
  /** Whether Traefik loads the router. */
  isReady: boolean
  /** A URL that the router serves. Undefined if the user has turned the site check off. */
  checkedUrl: string | undefined
}

/** Excludes IP addresses, and names that no certificate can have. */
const isDomainName = (name: string): boolean =>
  name.length <= 253 && /^([a-z0-9-]{1,63}\.)*[a-z][a-z0-9-]{0,62}$/.test(name)

/** Routers with the same names count once. @returns the routers by their joined names */
export function orderingRouters(instances: readonly ServiceEntryShape[]): Map<string, OrderingRouter> {
  const routers = new Map<string, OrderingRouter>()
  for (const instance of instances) {
    const isChecked = typedTruth(instance.Service.Meta?.[siteCheckKey]?.trim() ?? '').value !== false
    for (const urls of urlsByRouter(instance.Service.Tags ?? [])) {
      const names = [...new Set(urls.map((url) => url.split('/')[2] ?? ''))].filter(isDomainName).sort()
      if (names.length === 0 || routers.get(`${names}`)?.isReady) continue
      routers.set(`${names}`, { names, isReady: isReady(instance), checkedUrl: isChecked ? urls[0] : undefined })
    }
  }
  return routers
}

function urlsByRouter(tags: readonly string[]): string[][] {
  const byRouter = Map.groupBy(tags, (tag) => /^traefik\.http\.routers\.([^.]+)\./i.exec(tag)?.[1]?.toLowerCase())
  const switches = byRouter.get(undefined) ?? []
  return [...byRouter.values()]
    .filter(hasResolver)
    .map((own) => sitesInTags([...switches, ...own]).filter((url) => url.startsWith('https:')))
}

/** A router gets the entry point's resolver only if the router has no TLS settings. */
function hasResolver(tags: readonly string[]): boolean {
  const settings = tags.flatMap((tag) => /^traefik\.http\.routers\.[^.]+\.(tls[.=].*)/i.exec(tag)?.[1] ?? [])
  return settings.length === 0 || settings.some((setting) => /^tls\.certresolver=./i.test(setting))
}
