/** A browser runs scripts of other sites, so the page takes forms of its own pages only. See also `lib/own-host.ts`. */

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
