/** Answers the requests for which Traefik has no other route. The pages repeat nothing of the request, and name no software. */
import { createServer, type Server } from 'node:http'
import type { DeployedSites } from './deployed-sites.ts'

/** Also in `compose/traefik-routes.yml`. */
export const fallbackPort = 8081

/** Traefik's own page. */
export const missingRoutePage = '404 page not found\n'
export const unavailablePage = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width">
<title>Temporarily unavailable</title>
<h1>Temporarily unavailable</h1>
<p>This site is not available right now. Please try again in a moment.</p>
</html>
`
const retryAfterSeconds = 10
/** The middleware `rollcall-unavailable` in `compose/traefik-routes.yml` sets this header. */
const blockedHeader = 'x-rollcall-unavailable'

export function fallbackPages(sites: Pick<DeployedSites, 'isUnavailable'>): Server {
  // Traefik closes idle connections. If this server closed one, a request that is on its way would get status 502.
  return createServer({ keepAliveTimeout: 0 }, async ({ headers, url = '' }, response) => {
    const host = (headers.host ?? '').toLowerCase().replace(/\.?(:\d*)?$/, '')
    if (blockedHeader in headers || (await sites.isUnavailable(host, url))) {
      response.statusCode = 503
      response.setHeader('Content-Type', 'text/html; charset=utf-8')
      response.setHeader('Retry-After', retryAfterSeconds)
      response.setHeader('Cache-Control', 'no-store')
      response.end(unavailablePage)
    } else {
      response.statusCode = 404
      response.setHeader('Content-Type', 'text/plain; charset=utf-8')
      response.setHeader('X-Content-Type-Options', 'nosniff')
      response.end(missingRoutePage)
    }
  })
}
