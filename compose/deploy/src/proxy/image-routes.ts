/** The routes of images. A request that gives an image a name ends only when the name's record has the new version. */

import { Transform } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, messageOf } from 'rollcall-core/model/errors'
import { BuildResults } from '../resources/images/build-results.ts'
import { listsFirst } from '../resources/images/compose-labels.ts'
import { isIdOf, parseImageName } from '../resources/images/image-name.ts'
import { composeIdOf, findImage } from '../resources/images/image-uses.ts'
import type { Origin } from '../resources/images/image-versions.ts'
import { noSuchImage } from '../resources/images/images.ts'
import { isKeptName } from '../resources/images/kept-images.ts'
import { disagreementOf, plannedHosts, plannedVersion } from '../resources/images/project-images.ts'
import { failureIn } from '../resources/images/transfers.ts'
import {
  chooseVersion,
  type HostImage,
  hostsWithOwnImage,
  isUsedByPlainCompose,
} from '../resources/images/version-choice.ts'
import { architecturesIn, type ImageDetails, idsOf } from '../resources/images/versions.ts'
import type { Call, ProxyContext, Route } from './call.ts'

export const imageRoutes: Route[] = [
  [/^GET \/images\/json$/, async ({ images }, call) => call.send(200, await images.list(call.path))],
  [/^GET \/images\/(.+)\/json$/, inspect],
  [/^DELETE \/images\/(.+)$/, remove],
  [/^POST \/images\/create$/, pull],
  [
    /^POST \/(?:build|images\/load)$/,
    async (context, call) => forwardStream(context, call, new URLSearchParams(call.query).getAll('t')),
  ],
  [
    /^POST \/images\/(.+)\/tag$/,
    async (context, call, name = '') => forwardNaming(context, call, await hostWith(context, name)),
  ],
  [
    /^POST \/commit$/,
    async (context, call) =>
      forwardNaming(context, call, (await context.containers.find(call.parameter('container'))).host),
  ],
  [
    /^\w+ \/images\/(.+)\/[a-z]+$/,
    async (context, call, name = '') => call.forward(await hostWith(context, withTag(name, call))),
  ],
  [
    /^GET \/images\/get$/,
    async (context, call) => {
      const [first = '', ...others] = new URLSearchParams(call.query).getAll('names')
      const host = await hostWith(context, first)
      for (const name of others) await context.images.provide(host, name)
      await call.forward(host)
    },
  ],
]

/** Passes on what the host sends on a connection to `/grpc`, and records the images that BuildKit builds. */
export function watchBuilds(context: ProxyContext, host: Host): Transform {
  const results = new BuildResults()
  const originOf = watchOrigins(host)
  const record = async (chunk: Buffer): Promise<void> => {
    for (const { names, digests } of results.read(chunk)) {
      for (const name of names.length > 0 ? names : ((await findImage(host, digests[0] ?? ''))?.RepoTags ?? []))
        if (digests.includes((await findImage(host, name))?.Id ?? ''))
          await assign(context, name, [host], await originOf(name))
    }
  }
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      record(chunk).then(
        () => done(null, chunk),
        (error) => {
          context.log(`Error: cannot record the built image: ${messageOf(error)}`)
          // Without its result, the client reports a failed build.
          this.push(null)
        },
      )
    },
  })
}

/** Call before a build or a load. If the host's list is late or fails, the image counts as the user's, and stays. */
function watchOrigins(host: Host): (name: string) => Promise<Origin> {
  const listing = host.engine.call<ImageDetails[]>('GET', '/images/json').catch(() => undefined)
  return async (name) => {
    const images = await listing
    const { reference } = parseImageName(name)
    const hasName = ({ RepoTags }: ImageDetails): boolean => RepoTags?.includes(reference) ?? false
    return images ? { formerId: images.find(hasName)?.Id } : { owners: [host] }
  }
}

/** The references whose version an announced command has already shown or set. */
const settledNames = new WeakMap<ProxyContext, Set<string>>()

/** Returns false if the name was settled before. */
function settle(context: ProxyContext, name: string): boolean {
  const names = settledNames.getOrInsert(context, new Set())
  const { size } = names
  names.add(parseImageName(name).reference)
  return names.size > size
}

function assign(context: ProxyContext, name: string, hosts: Host[], origin: Origin): Promise<void> {
  settle(context, name)
  context.images.composeLabels.forget(name)
  return context.images.versions.assign(name, hosts, context.deployments.announcement?.project.name ?? '', origin)
}

async function inspect(context: ProxyContext, call: Call, name = ''): Promise<void> {
  const {
    images,
    records,
    deployments: { announcement },
  } = context
  const project = announcement?.project.name ?? (listsFirst(call) ? images.composeLabels.listedProject : '')
  const facts = await images.versions.facts(name)
  const choice = announcement ? await plannedVersion(records, facts, announcement) : chooseVersion(facts, { project })
  const isPlanned = announcement !== undefined && plannedHosts(announcement, name).length > 0
  const warning = isPlanned && settle(context, name) && disagreementOf(facts, choice, project)
  if (warning) context.log(`Warning: ${warning}`)
  // The project's image lacks the name if another version has taken the name, or if a prune has kept a revision's tag instead.
  const isPruned = choice.sources.some(({ value }) => value.RepoTags?.some(isKeptName))
  const acceptsUntagged = call.isFromCompose && (facts.tagged.length > 0 || isPruned || parseImageName(name).isDigest)
  const labelled = facts.uses.map(composeIdOf)
  const rank = ({ value }: HostImage): number =>
    2 * architecturesIn(value).length + Number(idsOf(value).some((id) => labelled.includes(id)))
  const tagged = choice.sources.filter((each) => facts.tagged.includes(each))
  const source = tagged.sort((a, b) => rank(b) - rank(a))[0] ?? (acceptsUntagged ? choice.sources[0] : undefined)
  if (source === undefined) throw noSuchImage(name)
  const path = tagged.length > 0 ? call.path : call.path.replace(`/images/${name}/`, `/images/${source.value.Id}/`)
  const image = await source.host.engine.call<ImageDetails>('GET', path)
  const isCompared = call.isFromCompose && !isIdOf(name, source.value) && call.parameter('platform') === ''
  call.send(200, isCompared ? images.composeLabels.presentImage(call, facts, project, image) : image)
}

async function remove({ images, deployments, records }: ProxyContext, call: Call, name = ''): Promise<void> {
  const project =
    deployments.announcement?.project.name ?? (call.isFromCompose ? images.composeLabels.listedProject : '')
  const services = project === '' ? [] : Object.values((await records.project(project)).services)
  const hosts = services.flatMap(({ replicas }) => Object.values(replicas))
  call.send(200, await images.remove(name, call.path, { project, hosts }))
}

async function hostWith({ images }: ProxyContext, name: string): Promise<Host> {
  const image = await images.inspect(name)
  if (image === undefined) throw noSuchImage(name)
  return image.host
}

function withTag(name: string, call: Call): string {
  const tag = call.parameter('tag')
  return name && tag ? `${parseImageName(name).repository}${tag.includes(':') ? '@' : ':'}${tag}` : name
}

async function pull(context: ProxyContext, call: Call): Promise<void> {
  const {
    hosts,
    images,
    deployments: { announcement },
  } = context
  const name = withTag(call.parameter('fromImage'), call)
  // `docker import` uses the same route.
  if (name === '') return forwardStream(context, call, [withTag(call.parameter('repo'), call)])
  const planned = announcement ? plannedHosts(announcement, name) : []
  const targets = (await hosts.reachable()).filter((host) => planned.includes(host.name))
  const primary = await hosts.primary()
  // Builds on the primary host may start from the image.
  const isBaseImage = async (): Promise<boolean> =>
    (await findImage(primary, name)) !== undefined &&
    !isUsedByPlainCompose(await images.versions.facts(name), primary, announcement?.project.name ?? '')
  if (!targets.includes(primary) && (targets.length === 0 || (await isBaseImage()))) targets.push(primary)
  const headers = Object.fromEntries(
    Object.entries(call.request.headers).filter(([header]) => header.startsWith('x-') || header === 'user-agent'),
  )
  const owners = hostsWithOwnImage(await images.versions.facts(name))
  call.response.setHeader('content-type', 'application/json')
  await endStream(call, async () => {
    try {
      await images.delivery.pull(targets, name, { path: call.path, headers }, (message) => {
        call.signal.throwIfAborted()
        if (!call.response.writableEnded) call.response.write(`${JSON.stringify(message)}\n`)
      })
    } catch (error) {
      // After one failure, Compose cancels its other pulls.
      if (error !== call.signal.reason && !(error instanceof HostUnreachable))
        images.delivery.failedPulls.add(parseImageName(name).reference)
      throw error
    }
    await assign(context, name, targets, { owners })
  })
}

/** Forwards a tag or a commit. */
async function forwardNaming(context: ProxyContext, call: Call, host: Host): Promise<void> {
  const name = withTag(call.parameter('repo'), call)
  const reply = await call.open(host)
  const body = await text(reply)
  if (name !== '' && reply.statusCode === 201) await assign(context, name, [host], { owners: [host] })
  call.response.writeHead(reply.statusCode ?? 500, reply.headers).end(body)
}

/** Forwards a build, a load or an import. @param names the names in the request; a load has them in its output */
async function forwardStream(context: ProxyContext, call: Call, names: string[]): Promise<void> {
  const host = await context.hosts.primary()
  const originOf = watchOrigins(host)
  const reply = await call.open(host)
  if (reply.statusCode !== 200) return call.relay(reply)
  const { 'content-length': _length, ...headers } = reply.headers
  call.response.writeHead(200, headers).flushHeaders()
  const isLoad = /^[^?]*\/images\/load/.test(call.path)
  await endStream(call, async () => {
    let rest = ''
    let hasFailed = false
    for await (const chunk of reply.setEncoding('utf8')) {
      call.response.write(chunk)
      const lines = `${rest}${chunk}`.split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) {
        const message = line.startsWith('{') ? JSON.parse(line) : { stream: line }
        if (isLoad) names.push(/^Loaded image: (\S+)/.exec(message.stream ?? '')?.[1] ?? '')
        else hasFailed ||= failureIn(message) !== undefined
      }
    }
    for (const name of hasFailed ? [] : names.filter(Boolean)) await assign(context, name, [host], await originOf(name))
  })
}

/** After status 200, Docker's API reports a failure as the last message. */
async function endStream({ response }: Call, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!response.headersSent) throw error
    response.write(`${JSON.stringify({ error: messageOf(error), errorDetail: { message: messageOf(error) } })}\n`)
  }
  response.end()
}
