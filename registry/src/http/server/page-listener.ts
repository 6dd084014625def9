/** Passes requests of Node's server to the web page, which is a Hono application. Loaded with the first of them. */

import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http'
import { getRequestListener, RequestError } from '@hono/node-server'
import type { Log } from '../../io/io.ts'
import type { Mount } from '../mount.ts'
import type { NodeListener } from './node-request.ts'

/** @param isClosing the response is the connection's last */
export function pageListener(web: Mount, log: Log, isClosing: () => boolean): NodeListener {
  const fetch = async (raw: Request, incoming: IncomingMessage, outgoing: ServerResponse): Promise<Response> => {
    try {
      return await web.respond(raw, { host: sentHost(incoming), address: incoming.socket.remoteAddress })
    } catch (error) {
      // The application handles its own errors, but a part of it may fail to load.
      const { message, stack } = error as Error
      log('error', 'http', `Request error: ${message}`, {
        request: `${raw.method} ${new URL(raw.url).pathname}`,
        stack,
      })
      return new Response(message, { status: 500, headers: { 'Content-Type': 'text/plain; charset=utf-8' } })
    } finally {
      if (isClosing()) outgoing.shouldKeepAlive = false
    }
  }
  return getRequestListener(
    (raw, { incoming, outgoing }) => fetch(raw, incoming as IncomingMessage, outgoing as ServerResponse),
    {
      // HTTP/1.0 requests without a Host header are fine, as health checks of load balancers send them.
      hostname: 'localhost',
      // Called for a target that is no valid URL.
      errorHandler: (error) => {
        const status = error instanceof RequestError ? 400 : 500
        return new Response(`${status} ${STATUS_CODES[status]}`, {
          status,
          headers: { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' },
        })
      },
    },
  )
}

/** The Host header as it was sent; the listener replaces the parsed one. */
function sentHost({ rawHeaders }: IncomingMessage): string | undefined {
  const at = rawHeaders.findIndex((text, index) => index % 2 === 0 && text.toLowerCase() === 'host')
  return at < 0 ? undefined : rawHeaders[at + 1]
}
