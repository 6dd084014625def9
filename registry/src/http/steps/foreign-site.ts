/**
 * Any website can make its visitor's browser send requests to an agent that the visitor reaches, also on loopback. While requests need no
 * token, the API therefore applies the web UI's checks to browsers. Other clients may use any host name.
 */
import { isLoopback } from '../../lib/ip.ts'
import { isOwnHost } from '../../lib/own-host.ts'
import type { EndpointCall, Step } from '../endpoint.ts'
import type { RequestHeaders } from '../request.ts'
import { text } from '../response.ts'

export const refuseForeignSite: Step = (call, next) => {
  if (!isBrowser(call.request.headers)) return next(call)
  const { acl } = call.api
  const refusal = acl.enabled && acl.defaultPolicy === 'deny' ? undefined : refusalOf(call)
  return refusal === undefined ? next(call) : text(403, refusal)
}

/** Over plain HTTP, a read of a page's own origin has only the last two marks. PowerShell also calls itself Mozilla, and Node.js accepts `*`. */
const isBrowser = (headers: RequestHeaders): boolean =>
  headers.origin !== undefined ||
  headers['sec-fetch-site'] !== undefined ||
  (headers['accept-language'] ?? '*') !== '*' ||
  (headers['user-agent']?.startsWith('Mozilla/') === true && !headers['user-agent'].includes('PowerShell'))

function refusalOf({ request: { headers, client }, settings }: EndpointCall): string | undefined {
  const { origin, host } = headers
  if (origin !== undefined) {
    const allowed = Object.entries(settings.responseHeaders).find(([name]) =>
      /^access-control-allow-origin$/i.test(name),
    )
    if (allowed?.[1] === '*' || allowed?.[1] === origin) return undefined
    if (headers['sec-fetch-site'] !== 'same-origin' && origin.replace(/^https?:\/\//, '') !== host)
      return `An unsecured agent accepts no requests from the pages of ${origin}. To allow this origin, set Access-Control-Allow-Origin in http_config.response_headers`
  }
  // Monitors on other hosts imitate browsers, but send no origin. A browser sends its origin with every write.
  const isChecked = origin !== undefined || isLoopback(client.address?.replace(/^::ffff:/, '') ?? '')
  if (!isChecked || isOwnHost(host, settings.hostNames)) return undefined
  return `An unsecured agent does not accept the host name "${host}" from a browser. To allow this name, start the agent with -ui -ui-host-name=${host?.replace(/:\d+$/, '')}`
}
