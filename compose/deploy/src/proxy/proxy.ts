/** A server that speaks the Docker Engine API and passes each request to the hosts that it concerns. */
import http, { type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { messageOf } from 'rollcall-core/model/errors'
import type { Cluster } from '../engine/cluster.ts'
import { resourcesOf } from '../resources/resources.ts'
import { Call, type ProxyContext, splitPath, statusOf } from './call.ts'
import { noteMessage } from './client-messages.ts'
import { ContainerDirectory } from './container-directory.ts'
import { containerRoutes } from './container-routes.ts'
import { Deployments } from './deployments.ts'
import { ExecInstances } from './exec-instances.ts'
import { execRoutes } from './exec-routes.ts'
import { imageRoutes } from './image-routes.ts'
import { hijack } from './raw-streams.ts'
import { resourceRoutes } from './resource-routes.ts'
import { refusedRoutes, systemRoutes } from './system-routes.ts'

export interface DockerProxy {
  /** Not listening yet. */
  server: Server
  context: ProxyContext
  /** Finishes the work on projects and releases their locks. */
  close(): Promise<void>
}

const routes = [...refusedRoutes, ...execRoutes, ...containerRoutes, ...resourceRoutes, ...imageRoutes, ...systemRoutes]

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
    commandKind: 'unknown',
    warnings: new Set(),
    deployments: new Deployments(resources),
    containers: new ContainerDirectory(resources),
    execs: new ExecInstances(resources),
  }
  // Builds and copies take as long as they take. A build has its arguments and all credentials in its headers, for which Docker allows 1 MB.
  const server = http.createServer(
    { requestTimeout: 0, keepAliveTimeout: 0, maxHeaderSize: 2 ** 20 },
    (request, response) => answer(context, request, response),
  )
  server.on('upgrade', (request, client, head) => hijack(context, request, client, head))
  return { server, context, close: () => context.deployments.close() }
}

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
