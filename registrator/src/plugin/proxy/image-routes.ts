import type { Host } from '../engines/hosts.ts'
import { PluginError } from '../errors.ts'
import { parseImageName } from '../images/image-name.ts'
import type { Call, ProxyContext, Route } from './call.ts'

import { announcedHosts } from './resource-routes.ts'

export const imageRoutes: Route[] = [
  [/^GET \/images\/json$/, async ({ images }, call) => call.send(200, await images.list(call.query))],
  [
    /^GET \/images\/(.+)\/json$/,
    async (context, call, name = '') => call.send(200, (await findImage(context, name)).value),
  ],
  [
    /^DELETE \/images\/(.+)$/,
    async ({ images }, call, name = '') => call.send(200, await images.remove(name, call.query)),
  ],
  [/^POST \/images\/create$/, pull],
  [
    /^\w+ \/images\/(.+)\/(?:tag|push|history|get)$/,
    async (context, call, name = '') => call.forward((await findImage(context, name)).host),
  ],
  [
    /^GET \/images\/get$/,
    async (context, call) => call.forward((await findImage(context, call.parameter('names'))).host),
  ],
]

async function findImage({ images }: ProxyContext, name: string): Promise<{ host: Host; value: unknown }> {
  const image = await images.inspect(name)
  if (image === undefined) throw new PluginError(404, `No such image: ${name}`)
  return image
}

async function pull(context: ProxyContext, call: Call): Promise<void> {
  const image = call.parameter('fromImage')
  const primary = await context.hosts.primary()
  // `docker import` uses the same route.
  if (image === '') return call.forward(primary)
  const { repository } = parseImageName(image)
  const hosts = announcedHosts(context, (service) => parseImageName(service.image ?? '').repository === repository)
  const auth = call.request.headers['x-registry-auth']?.toString()
  call.response.setHeader('content-type', 'application/json')
  for await (const line of context.images.pull(hosts ?? [primary], call.query, auth))
    call.response.write(`${line.trimEnd()}\n`)
  call.response.end()
}
