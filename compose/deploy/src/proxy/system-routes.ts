/** The routes that concern a whole engine. A request that no route names is refused, because the proxy cannot know which host is meant. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { compareApiVersions } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { PluginError } from 'rollcall-core/model/errors'
import type { Call, ProxyContext, Route } from './call.ts'

const pruneCommands: Record<string, string> = {
  containers: 'container prune',
  images: 'image prune',
  volumes: 'volume prune',
  networks: 'network prune',
  build: 'builder prune',
}

/** Come before the other routes, which would take `prune` for a name. */
export const refusedRoutes: Route[] = [
  [
    /^POST \/(containers|images|volumes|networks|build)\/prune$/,
    async (_context, _call, kind = '') => {
      throw new PluginError(
        403,
        `prune would remove stopped containers or unused data on every host, so Rollcall does not allow it. Prune one host instead, for example: docker -H ssh://HOST ${pruneCommands[kind]}`,
      )
    },
  ],
]

export const systemRoutes: Route[] = [
  [/^(?:GET|HEAD) \/_ping$/, ping],
  [/^GET \/version$/, version],
  [/^GET \/events$/, events],
  [
    /^(?:GET \/(?:info|images\/search|distribution\/.+)|POST \/(?:auth|build|build\/cancel|images\/load))$/,
    async ({ hosts }, call) => call.forward(await hosts.primary()),
  ],
  // `docker inspect NAME` tries each kind of object, and reports any other error than "not found".
  [
    /^GET \/plugins\/(.+)\/json$/,
    async (_context, call, name) => call.send(404, { message: `No such plugin: ${name}` }),
  ],
  [
    /^(.*)$/s,
    async (_context, _call, request) => {
      throw new PluginError(
        501,
        `Rollcall does not support ${request} across hosts. Run the command against one host: docker -H ssh://HOST COMMAND`,
      )
    },
  ],
]

/** Clients must not use features that a host lacks. `Engine` adapts their requests for a host that refuses so old a version. */
async function oldestApiVersion({ hosts }: ProxyContext): Promise<string> {
  await hosts.primary()
  const versions = (await hosts.reachable()).map((host) => hosts.apiVersionOf(host))
  return versions.sort(compareApiVersions)[0] ?? ''
}

async function ping(context: ProxyContext, call: Call): Promise<void> {
  // Every command of Docker and Compose starts with a ping.
  context.deployments.endIdle()
  const primary = await context.hosts.primary()
  const headers = call.request.method === 'HEAD' && context.hosts.pingHeaders.get(primary)
  if (headers)
    return void call.response.writeHead(200, { ...headers, 'api-version': await oldestApiVersion(context) }).end()
  const reply = await call.open(primary)
  reply.headers['api-version'] = await oldestApiVersion(context)
  await call.relay(reply)
}

async function version(context: ProxyContext, call: Call): Promise<void> {
  const reply = await call.open(await context.hosts.primary())
  if (reply.statusCode !== 200) return call.relay(reply)
  const details = JSON.parse(await text(reply))
  const ApiVersion = await oldestApiVersion(context)
  const [MinAPIVersion] = [details.MinAPIVersion, ApiVersion].sort(compareApiVersions)
  call.response.writeHead(200, { ...headersForNewBody(reply), 'api-version': ApiVersion })
  call.response.end(JSON.stringify({ ...details, ApiVersion, MinAPIVersion }))
}

function headersForNewBody(reply: IncomingMessage | undefined): IncomingHttpHeaders {
  const { 'content-length': _length, 'transfer-encoding': _encoding, ...headers } = reply?.headers ?? {}
  return headers
}

/** Merges the streams of the reachable hosts. The stream continues until the last host fails. */
async function events({ hosts, inventory }: ProxyContext, call: Call): Promise<void> {
  const isPast = Number.parseFloat(call.parameter('until')) * 1000 <= Date.now()
  const pastEvents: { timeNano: number; line: string }[] = []
  const copy = async (host: Host, input: NodeJS.ReadableStream): Promise<void> => {
    // The stream can fail after the loop has ended with another error.
    for await (const line of createInterface({ input }).on('error', () => {})) {
      const { Actor, timeNano } = JSON.parse(line.slice(line.indexOf('{')))
      const Labels: Labels = Actor?.Attributes ?? {}
      if (await inventory.isOwn(host, { Labels, Image: Labels.image ?? '' })) continue
      if (isPast) pastEvents.push({ timeNano, line })
      else call.response.write(`${line}\n`)
    }
  }
  await hosts.primary()
  const streams = await Promise.all(
    (await hosts.reachable()).map(async (host) => ({ host, reply: await call.open(host) })),
  )
  try {
    const failed = streams.find(({ reply }) => reply.statusCode !== 200)
    if (failed !== undefined) return await call.relay(failed.reply)
    call.response.writeHead(200, headersForNewBody(streams[0]?.reply)).flushHeaders()
    const results = await Promise.allSettled(streams.map(({ host, reply }) => copy(host, reply)))
    if (results.every(({ status }) => status === 'rejected')) return void call.response.destroy()
    for (const { line } of pastEvents.sort((a, b) => a.timeNano - b.timeNano)) call.response.write(`${line}\n`)
    call.response.end()
  } finally {
    for (const { reply } of streams) reply.destroy()
  }
}
