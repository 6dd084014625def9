/**
 * Serves a session of the web UI on loopback, below a random path. Other local users and web pages can connect to the port, but do not know
 * the path. The UI's links are relative to its `<base>`, and its referrer policy keeps the path from other sites.
 */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import http, { type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { logStreamMeta, logStreamPath } from 'registry/container-logs'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { type LogCluster, streamLogs } from './log-stream.ts'
import type { UiSession } from './ui-session.ts'

/** Serves until the process exits or the signal is aborted. @returns the URL of the overview */
export async function serveUi(
  session: UiSession,
  cluster: LogCluster,
  options: { port: number; signal?: AbortSignal },
): Promise<string> {
  const prefix = `/${randomBytes(16).toString('hex')}`
  const server = http.createServer((request, response) => {
    const path = agentPath(request, prefix, session.root)
    if (path === undefined) return refuse(response, 403, 'Open the whole URL that "docker rollcall ui" has printed.')
    if (path.split('?')[0] === session.root + logStreamPath)
      return void streamLogs(cluster, request, response).catch((error) =>
        refuse(response, error instanceof PluginError ? error.status : 500, messageOf(error)),
      )
    // A live stream that the browser abandons must not count as a failure of the agent.
    const body = request.method === 'POST' ? request : undefined
    session
      .send({ method: request.method ?? 'GET', path, headers: agentHeaders(request), body })
      .then((reply) => relay(reply, response, prefix))
      .catch((error) => refuse(response, 502, `${messageOf(error)}\nReload the page to try again.`))
  })
  await once(server.listen({ ...options, host: '127.0.0.1' }), 'listening').catch((error) => {
    throw new PluginError(
      500,
      `cannot listen on port ${options.port}: ${error.code}. Choose another port, or omit --port`,
    )
  })
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}${session.root}`
}

/** Undefined if the request is not the user's. */
function agentPath({ url = '', method, headers }: IncomingMessage, prefix: string, root: string): string | undefined {
  const digest = (value: string): Buffer => hash('sha256', value, 'buffer')
  const isPage = (path = ''): boolean =>
    timingSafeEqual(digest(path.slice(0, prefix.length + root.length)), digest(prefix + root))
  if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(headers.host ?? '')) return undefined
  if (isPage(url)) return url.slice(prefix.length)
  // Pages link to snapshots and JSON. The sign-in gives no access to the API.
  const isApiLink = method === 'GET' && url.startsWith('/v1/') && isPage(URL.parse(headers.referer ?? '')?.pathname)
  return isApiLink ? url : undefined
}

/** The agent checks the origin of forms itself. The cookies of other local programs stay on this machine. */
function agentHeaders({ headers }: IncomingMessage): OutgoingHttpHeaders {
  const passed = /^(accept|content-(type|length)|host|origin|sec-fetch-site|x-consul-token)$/
  return {
    ...Object.fromEntries(Object.entries(headers).filter(([name]) => passed.test(name))),
    cookie: headers.cookie?.split('; ').find((cookie) => cookie.startsWith('rollcall-zone=')),
  }
}

async function relay(reply: IncomingMessage, response: ServerResponse, prefix: string): Promise<void> {
  if (response.destroyed) return void reply.destroy()
  const {
    connection: _connection,
    'content-length': _length,
    'transfer-encoding': _encoding,
    ...headers
  } = reply.headers
  if (headers.location?.startsWith('/')) headers.location = prefix + headers.location
  response.writeHead(reply.statusCode ?? 502, headers)
  if (!headers['content-type']?.startsWith('text/html')) return pipeline(reply, response)
  response.end((await text(reply)).replace('<base href="', `<meta name="${logStreamMeta}" content="1">$&${prefix}`))
}

function refuse(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) response.destroy()
  else response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${message}\n`)
}
