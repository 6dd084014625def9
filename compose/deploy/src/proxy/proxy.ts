/** A server that speaks the Docker Engine API and passes each request to the hosts that it concerns. */
import http, { type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Cluster } from '../engine/cluster.ts'
import type { Host } from '../engine/hosts.ts'
import { messageOf, PluginError } from '../model/errors.ts'
import { resourcesOf } from '../resources/resources.ts'
import { Call, type ProxyContext, splitPath } from './call.ts'
import { noteMessage } from './client-messages.ts'
import { ContainerDirectory } from './container-directory.ts'
import { containerRoutes } from './container-routes.ts'
import { Deployments } from './deployments.ts'
import { imageRoutes, watchBuilds } from './image-routes.ts'
import { resourceRoutes } from './resource-routes.ts'
import { refusedRoutes, systemRoutes } from './system-routes.ts'

export interface DockerProxy {
  /** Not listening yet. */
  server: Server
  context: ProxyContext
  /** Finishes the work on projects and releases their locks. */
  close(): Promise<void>
}

const routes = [...refusedRoutes, ...containerRoutes, ...resourceRoutes, ...imageRoutes, ...systemRoutes]

export function createProxy(cluster: Cluster, open = resourcesOf): DockerProxy {
  const log = (line: string): void => {
    noteMessage(line)
    const [, warning] = /^Warning: (.*)/s.exec(line) ?? []
    if (warning && context.deployments.announcement) context.warnings.add(warning)
    cluster.log(line)
  }
  const resources = open({ ...cluster, log })
  const context: ProxyContext = {
    ...resources,
    warnings: new Set(),
    deployments: new Deployments(resources),
    containers: new ContainerDirectory(resources),
  }
  // Builds and copies take as long as they take. A build has its arguments and all credentials in its headers, for which Docker allows 1 MB.
  const server = http.createServer(
    { requestTimeout: 0, keepAliveTimeout: 0, maxHeaderSize: 2 ** 20 },
    (request, response) => answer(context, request, response),
  )
  server.on('upgrade', (request, client, head) => hijack(context, request, client, head))
  return { server, context, close: () => context.deployments.close() }
}

const statusOf = (error: unknown): number => (error instanceof PluginError ? error.status : 500)

async function answer(context: ProxyContext, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const call = new Call(request, response)
  const line = `${request.method} ${splitPath(request.url).route}`
  try {
    for (const [pattern, handle] of routes) {
      const match = pattern.exec(line)
      if (match !== null) return void (await handle(context, call, ...match.slice(1)))
    }
  } catch (error) {
    if (response.headersSent) response.destroy()
    else call.send(statusOf(error), { message: messageOf(error) })
  }
}

/** Attach, exec and BuildKit turn the connection into a raw stream. */
async function hijack(context: ProxyContext, request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
  client.on('error', () => {})
  try {
    const { route } = splitPath(request.url)
    const host = await hijackedHost(context, route)
    const path = await host.engine.acceptedPath(request.url ?? '/')
    const engine = await host.engine.connect()
    if (client.destroyed) return void engine.destroy()
    const headers = request.rawHeaders.map((word, at) => word + (at % 2 === 0 ? ': ' : '\r\n')).join('')
    engine.write(`${request.method} ${path} HTTP/1.1\r\n${headers}\r\n`, 'latin1')
    // The end of the standard input closes only one direction.
    engine.on('error', () => client.destroy()).on('close', () => engine.readableEnded || client.destroy())
    const responses = route === '/grpc' ? engine.pipe(watchBuilds(context, host)) : engine
    responses.pipe(client).on('finish', () => client.destroy())
    client.on('close', () => engine.destroy())
    if (parsesUpgradeBodies) await copyBody(request, engine)
    engine.write(head)
    client.pipe(engine)
  } catch (error) {
    const body = JSON.stringify({ message: messageOf(error) })
    const headers = `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}`
    client.end(`HTTP/1.1 ${statusOf(error)} Error\r\n${headers}\r\n\r\n${body}`)
  }
}

/** Earlier versions of Node.js leave the body of an upgrade request in the raw stream. */
const parsesUpgradeBodies = Number.parseInt(process.versions.node, 10) >= 26

async function copyBody(request: IncomingMessage, engine: Duplex): Promise<void> {
  const isChunked = request.headers['transfer-encoding'] !== undefined
  for await (const chunk of request) {
    if (isChunked) engine.write(`${chunk.length.toString(16)}\r\n`)
    engine.write(chunk)
    if (isChunked) engine.write('\r\n')
  }
  if (isChunked) engine.write('0\r\n\r\n')
}

async function hijackedHost({ containers, hosts }: ProxyContext, route: string): Promise<Host> {
  const [, kind, reference = '', action] = route.split('/')
  if (kind === 'containers' && action === 'attach') return (await containers.find(reference)).host
  if (kind === 'exec') return containers.findExec(reference)
  if (kind === 'session' || kind === 'grpc') return hosts.primary()
  throw new PluginError(501, `Rollcall does not support a raw stream for ${route}`)
}
