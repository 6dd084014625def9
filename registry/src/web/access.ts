/**
 * Which requests may reach the page. The API takes requests from anywhere, as Consul's does; a browser, however, runs scripts of
 * other sites. So the page answers only under names that no other site can have (a site that points its own DNS name to this agent
 * could otherwise read everything here), and takes forms of its own pages only.
 */

/** `[::1]:8500` has the host `::1`. */
function hostOf(header: string): string {
  const bracketed = /^\[([^\]]*)\](:\d+)?$/.exec(header)?.[1]
  return (bracketed ?? header.replace(/:\d+$/, '')).toLowerCase().replace(/\.$/, '')
}

const addressPattern = /^(\d{1,3}(\.\d{1,3}){3}|[0-9a-f:.]*:[0-9a-f:.%]*)$/

/** @param header the `Host` header; undefined or '' from clients that are no browsers */
export function isOwnHost(header: string | undefined, names: readonly string[]): boolean {
  if (header === undefined || header === '') return true
  const host = hostOf(header)
  return addressPattern.test(host) || host === 'localhost' || host.endsWith('.localhost') || names.includes(host)
}

/** Whether a form came from a page of this agent. Browsers send `Origin` with every form. */
export function isOwnForm(host: string | undefined, headers: Headers): boolean {
  const site = headers.get('sec-fetch-site')
  if (site !== null) return site === 'same-origin'
  return headers.get('origin')?.replace(/^https?:\/\//, '') === host
}

/** Whether the connection is protected from eavesdropping: browsers send `Sec-Fetch-Site` only then. */
export const isConfidential = (headers: Headers): boolean => headers.has('sec-fetch-site')

/** Nothing is loaded from elsewhere, no script or style stands in the page itself, and no other site can frame it. */
const securityHeaders: Readonly<Record<string, string>> = {
  'Content-Security-Policy': [
    "default-src 'none'",
    ...['script', 'worker', 'style', 'connect'].map((kind) => `${kind}-src 'self'`),
    "img-src 'self' data:",
    "form-action 'self'",
    "base-uri 'self'",
    "frame-ancestors 'none'",
  ].join('; '),
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
}

/** @param request the headers of the request that is answered */
export function securityHeadersFor(request: Headers): Readonly<Record<string, string>> {
  // Over plain HTTP, browsers ignore this policy with an error in the console. There, they do not send `Sec-Fetch-Site` either.
  if (!isConfidential(request)) return securityHeaders
  return { ...securityHeaders, 'Cross-Origin-Opener-Policy': 'same-origin' }
}
