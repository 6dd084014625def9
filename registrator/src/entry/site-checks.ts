/** Requests each site through this host's Traefik, as a visitor would, and examines the site's certificate. */
import type { X509Certificate } from 'node:crypto'
import { text } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import type { Client } from 'registry/client'
import { entryNotices, retriedOrderFact, siteCheckKey, siteName, sitesInTags } from 'registry/entry-point'
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import { typedTruth } from 'registry/typed-values'
import { isPlaceholder } from './certificates/placeholders.ts'
import { missingRoutePage, unavailablePage } from './fallback-pages.ts'
import { requestProxy } from './proxy-request.ts'
import { routedServices } from './routed-services.ts'

interface Site {
  url: string
  service: string
  /** The value of `siteCheckKey`; '' without it. */
  setting: string
}

export interface ProxyPorts {
  host: string
  http: number
  /** Undefined if Traefik serves only HTTP. */
  https: number | undefined
}

/** The responses to a request without a route, by status. */
const routelessPages: Readonly<Record<number, string>> = { 404: missingRoutePage, 503: unavailablePage }
const responseTimeout: Millis = 5_000
/** A new site needs some time for its first certificate. */
const certificateGracePeriod: Millis = 120_000
/** Traefik renews a certificate when a third of its lifetime is left. */
const lifetimeLeftMin = 1 / 9

/** Works without a leader. */
export async function findSites(client: Client): Promise<Site[]> {
  const sites = new Map<string, Site>()
  for (const { name: service, instances } of await routedServices(client))
    for (const { Service } of instances)
      for (const url of sitesInTags(Service.Tags ?? []))
        sites.set(url, { url, service, setting: Service.Meta?.[siteCheckKey]?.trim() ?? '' })
  return [...sites.values()]
}

/**
 * Any status below 500 counts as a response of the site, except 404 for a path that the user has chosen. A missing route is a failure
 * only for such a path, because the diagnosis knows whether a container is missing or is still starting.
 */
export async function checkSite({ url, service, setting }: Site, proxy: ProxyPorts, now: Millis): Promise<Condition[]> {
  if (typedTruth(setting).value === false) return []
  const { protocol, hostname: site, pathname } = new URL(url)
  const httpsPort = protocol === 'https:' ? proxy.https : undefined
  const path = setting.startsWith('/') ? encodeURI(setting).replaceAll('%25', '%') : pathname
  const about = { subject: siteName(url), service }
  const failure = (reason: string): Condition => ({ ...about, kind: entryNotices.site, reason })
  try {
    const target = { host: proxy.host, port: httpsPort ?? proxy.http, isHttps: httpsPort !== undefined }
    const response = await requestProxy({ ...target, site, path, timeout: responseTimeout })
    const certificate = target.isHttps ? (response.socket as TLSSocket).getPeerX509Certificate() : undefined
    const { statusCode = 0, headers } = response
    const page = routelessPages[statusCode]
    const mayLackRoute = Number(headers['content-length']) === page?.length && (await text(response)) === page
    response.destroy()
    const reason = certificate && certificateFault(certificate, site, now)
    const facts = certificate?.checkHost(site) && isPlaceholder(certificate) ? { [retriedOrderFact]: 'yes' } : {}
    const hasFailed = mayLackRoute || statusCode === 404 ? setting.startsWith('/') : statusCode >= 500
    return [
      ...(hasFailed ? [failure(`responds with status ${statusCode}`)] : []),
      ...(mayLackRoute && !hasFailed ? [{ ...about, kind: entryNotices.route }] : []),
      ...(reason
        ? [{ ...about, kind: entryNotices.certificate, reason, facts, gracePeriod: certificateGracePeriod }]
        : []),
    ]
  } catch (error) {
    const { name, code = '' } = error as NodeJS.ErrnoException
    // The site may require a client certificate.
    if (/ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE|HANDSHAKE_FAILURE)/.test(code)) return []
    return [
      failure(
        name === 'AbortError'
          ? `does not respond within ${responseTimeout / 1000} seconds`
          : `fails with ${code || name}`,
      ),
    ]
  }
}

/** Does not judge the issuer, which may be the user's own authority. */
function certificateFault(certificate: X509Certificate, site: string, now: Millis): string | undefined {
  if (!certificate.checkHost(site) || isPlaceholder(certificate)) return 'has no certificate'
  const [start, end] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)]
  if (end - now > (end - start) * lifetimeLeftMin) return undefined
  return `has a certificate that ${end < now ? 'expired' : 'expires'} on ${new Date(end).toISOString().slice(0, 10)}`
}
