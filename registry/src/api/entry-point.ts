/**
 * The entry point of the cluster's websites: the Traefik of `scripts/join.sh` on one or more hosts. Beside each Traefik, a program
 * registers an instance of `entryService`, and reports the sites that fail. These names are in the catalog: never rename them. Pure.
 */
import { privateNetworkService } from '../model.ts'
import { recoveryService } from './backup-reports.ts'
import { isSiteUrl, reportLimits } from './container-reports.ts'
import { labelsOfTags } from './traefik/labels.ts'

export const proxyContainer = 'rollcall-traefik'

/** The check of an instance passes while the host's Traefik responds. */
export const entryService = 'rollcall-entry'
/** The Meta of an instance of `entryService`. */
export const entryMeta = {
  /** `yes` if the host has an entry hook. */
  hasHook: 'hook',
  /** `yes` if the host's Traefik serves HTTPS. */
  hasHttps: 'https',
  /** The Raft index at which the host became the host that runs the hook. Missing on the other hosts. */
  activeSince: 'active-since',
} as const

/** Each host that can hold a floating address has an instance. */
export const floatingService = 'rollcall-floating-ip'
/** The Meta of an instance of `floatingService`. `isHeld` is `yes` on the host that has the address. */
export const floatingMeta = { address: 'address', isHeld: 'held' } as const

/** Whether Rollcall has registered the service for itself. */
export const isOwnService = (name: string): boolean =>
  [privateNetworkService, entryService, floatingService, recoveryService].includes(name)

/** The subject of the first two kinds is the site, as `siteName` returns it. The reason completes a sentence about the site or the hook. */
export const entryNotices = {
  site: 'site-failure',
  certificate: 'site-certificate',
  /** The site responds as Traefik does without a route. Programs in Go send the same page, so this is no failure. */
  route: 'site-route',
  /** The subject is the name of a router that Traefik rejects. The reason is Traefik's error, or empty if one of `routerFacts` is set. */
  router: 'rejected-router',
  proxy: 'proxy-failure',
  hook: 'entry-hook',
} as const

/** The facts of a notice about a router. */
export const routerFacts = {
  /** `yes` if Traefik has dropped the router while reading the catalog. Only Traefik's log has the reason. */
  isDropped: 'dropped',
  /** Completes "The rule …", for a rule that Traefik loads although the rule matches no request. */
  ruleFault: 'ruleFault',
  correctRule: 'correctRule',
  /** `http` or `https`: the router is only for that scheme, which Traefik does not serve. */
  lackingScheme: 'lackingScheme',
  unknownResolver: 'resolver',
  /** Traefik's certificate resolvers, separated by commas. */
  resolvers: 'resolvers',
} as const

/** Begins the id of the problem about a router with the fact `isDropped`. The router and its service follow, after slashes. */
export const droppedRouterProblem = 'dropped-router'

/** The priority of Traefik's redirection to HTTPS. Also in `scripts/installer/join/traefik.ts`. */
export const redirectionPriority = 2_000_000_000

/** Begins the name of a router that answers while Traefik rejects the router with the rest of the name. */
export const blockingRouterPrefix = 'rollcall-unavailable-'

export const isTraefikImage = (image: string): boolean => /(^|\/)traefik([:@][^/]*)?$/.test(image)

/** The common names of the certificates that an entry host presents for a name without a certificate. */
export const defaultCertificateNames = { traefik: 'TRAEFIK DEFAULT CERT', placeholder: 'No certificate yet' } as const

export const isDefaultCertificate = ({ subject }: { subject: string }): boolean =>
  Object.values(defaultCertificateNames).some((name) => subject === `CN=${name}`)

/** A notice about a certificate has this fact if the entry host will order the certificate again by itself. */
export const retriedOrderFact = 'retried'

/** The key in a service's Meta with the path that is requested instead of the site's own path, or with `false`. */
export const siteCheckKey = 'site_check'

/** `blog.example.com`, or `example.com/blog`. */
export const siteName = (url: string): string => url.replace(/^https?:\/\//, '')

/** The sites of the Traefik tags of a service. Rollcall's Traefik ignores a service without `traefik.enable=true`. */
export function sitesInTags(tags: readonly string[]): string[] {
  if (!tags.includes('traefik.enable=true')) return []
  return siteUrls(labelsOfTags(tags))
}

/** The sites of Traefik's `Host` rules. TLS is often set on the entry point, so a site is HTTP only if its router names entry points for HTTP alone. */
export function siteUrls(labels: Readonly<Record<string, string>>): string[] {
  const settings = new Map(Object.entries(labels).map(([key, value]) => [key.toLowerCase(), value ?? '']))
  if (/^(false|0)$/i.test(settings.get('traefik.enable') ?? '')) return []
  const urls = [...settings].flatMap(([key, rule]) => {
    const router = /^(traefik\.http\.routers\.[^.]+\.)rule$/.exec(key)?.[1]
    if (router === undefined) return []
    const hasTls = [...settings].some(([each, value]) => each.startsWith(`${router}tls`) && value !== 'false')
    const isPlain = !hasTls && /^\s*(web|http)\s*$/i.test(settings.get(`${router}entrypoints`) ?? '')
    const argumentsOf = (matcher: RegExp) =>
      [...rule.matchAll(matcher)].flatMap(([, list = '']) => list.match(/[^`",\s]+/g) ?? [])
    const [path = ''] = rule.includes('||') ? [] : argumentsOf(/(?<![!\w])PathPrefix\(([^)]*)\)/g)
    return argumentsOf(/(?<![!\w])Host\(([^)]*)\)/g).map(
      (host) => `${isPlain ? 'http' : 'https'}://${host.toLowerCase()}${path.replace(/^\/$/, '')}`,
    )
  })
  // A router for HTTP usually redirects to the same site.
  const isRedirect = (url: string) => urls.includes(url.replace(/^http:/, 'https:')) && url.startsWith('http:')
  return [...new Set(urls)]
    .filter((url) => isSiteUrl(url) && url.length <= reportLimits.text && !isRedirect(url))
    .sort()
}
