/** The routes that concern a whole engine. A request that no route names is refused, because the proxy cannot know which host is meant. */
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { Labels } from '../engines/docker-shapes.ts'
import type { Host } from '../engines/hosts.ts'
import { PluginError } from '../errors.ts'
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

/** Clients must speak a version of the API that every host understands. */
async function oldestApiVersion({ hosts }: ProxyContext): Promise<string> {
  await hosts.primary()
  const versions = (await hosts.reachable()).map((host) => hosts.apiVersionOf(host))
  return versions.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))[0] ?? ''
}

async function ping(context: ProxyContext, call: Call): Promise<void> {
  // Every command of Docker and Compose starts with a ping.
  context.deployments.endIdle()
  const reply = await call.open(await context.hosts.primary())
  reply.headers['api-version'] = await oldestApiVersion(context)
  await call.relay(reply)
}

async function version(context: ProxyContext, call: Call): Promise<void> {
  const reply = await call.open(await context.hosts.primary())
  call.send(reply.statusCode ?? 500, { ...JSON.parse(await text(reply)), ApiVersion: await oldestApiVersion(context) })
}

/** Merges the streams of the reachable hosts. The stream continues when a host fails. */
async function events({ hosts, inventory }: ProxyContext, call: Call): Promise<void> {
  const copy = async (host: Host, input: NodeJS.ReadableStream): Promise<void> => {
    // The stream can fail after the loop has ended with another error.
    for await (const line of createInterface({ input }).on('error', () => {})) {
      const Labels: Labels = JSON.parse(line.slice(line.indexOf('{'))).Actor?.Attributes ?? {}
      if (!(await inventory.isOwn(host, { Labels, Image: Labels.image ?? '' }))) call.response.write(`${line}\n`)
    }
  }
  await hosts.primary()
  const streams = await Promise.all(
    (await hosts.reachable()).map(async (host) => ({ host, reply: await call.open(host) })),
  )
  const failed = streams.find(({ reply }) => reply.statusCode !== 200)
  if (failed !== undefined) return call.relay(failed.reply)
  call.response.writeHead(200, { 'content-type': streams[0]?.reply.headers['content-type'] }).flushHeaders()
  await Promise.allSettled(streams.map(({ host, reply }) => copy(host, reply)))
  call.response.end()
}
