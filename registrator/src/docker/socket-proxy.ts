/**
 * A read-only proxy for Docker's socket: forwards the requests that the registrator needs, and refuses all others. A client of the
 * real socket has root access to the host. A client of this proxy can read the containers' settings, including their environment.
 */
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http'
import { withAdvice } from './docker.ts'

/** Paths without the API version. Logs, archives and exports are excluded: they reveal the contents of containers. */
const allowedPaths = [
  /^\/(?:events|info|version|_ping)$/,
  /^\/(?:containers|networks)(?:\/json)?$/,
  /^\/(?:services|tasks|nodes)$/,
  /^\/containers\/[\w-][\w.-]*\/json$/,
  /^\/(?:networks|services)\/[\w-][\w.-]*$/,
]

/** @param url the request target: path and query */
export function isAllowed(method: string, url: string): boolean {
  const path = (url.split('?')[0] as string).replace(/^\/v\d+\.\d+(?=\/)/, '')
  return (
    (method === 'GET' || (method === 'HEAD' && path === '/_ping')) && allowedPaths.some((pattern) => pattern.test(path))
  )
}

/** @param socket path of the engine's socket. @param onRefusal called for each refused request */
export function socketProxy(socket: string, onRefusal: (request: string) => void): Server {
  return createServer((incoming, response) => {
    const { method = '', url = '' } = incoming
    if (!isAllowed(method, url)) {
      onRefusal(`${method} ${url}`)
      return refuse(response, 403, `${method} ${url} is not allowed: this proxy gives only read access to containers`)
    }
    forward(incoming, response, socket)
  })
}

function forward(incoming: IncomingMessage, response: ServerResponse, socketPath: string): void {
  const { method, url } = incoming
  const outgoing = request({ socketPath, method, path: url, headers: { host: 'docker' }, agent: false }, (answer) => {
    const { connection: _, 'transfer-encoding': __, ...headers } = answer.headers
    response.writeHead(answer.statusCode ?? 502, headers)
    // An event stream may send no data for hours.
    response.flushHeaders()
    answer.pipe(response)
    answer.on('error', () => response.destroy())
  })
  outgoing.on('error', (error) => {
    if (response.headersSent) response.destroy()
    else refuse(response, 502, `the Docker daemon at ${socketPath} is not responding: ${withAdvice(error).message}`)
  })
  response.on('close', () => outgoing.destroy())
  outgoing.end()
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify({ message }))
}
