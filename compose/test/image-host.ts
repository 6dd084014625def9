/** An in-memory engine that has only images, and a list of containers. */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { duplexPair } from 'node:stream'
import { text } from 'node:stream/consumers'
import { Engine } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { isIdOf, parseImageName } from '../deploy/src/resources/images/image-name.ts'
import type { ImageDetails } from '../deploy/src/resources/images/versions.ts'

/** A higher version was created later. */
export function image(version: number, rest: Partial<ImageDetails> = {}): ImageDetails {
  const details = { Architecture: 'amd64', Size: 1e6, RootFS: { Layers: [`${version}`] }, Config: { Cmd: ['run'] } }
  return { Id: `sha256:v${version}`, Created: new Date(Date.UTC(2020, 0, version)).toISOString(), ...details, ...rest }
}

export function engineFor(name: string, server: { emit(event: 'connection', socket: unknown): unknown }): Engine {
  return new Engine(name, async () => {
    const socketMethods = { setKeepAlive() {}, setTimeout() {}, ref() {}, unref() {} }
    const [near, far] = duplexPair().map((side) => Object.assign(side, socketMethods))
    server.emit('connection', far)
    return near as NonNullable<typeof near>
  })
}

export class ImageHost implements Host {
  readonly name: string
  readonly address = ''
  readonly engine: Engine
  images: ImageDetails[] = []
  containers: ContainerSummary[] = []
  architecture = 'amd64'
  /** The result of a pull or a build. */
  next = image(1)
  /** Replaces the response to a pull, and with status 200 also the response to a build or a load. */
  failure: [status: number, body: object] | undefined
  readonly changes: string[] = []
  readonly paths: string[] = []

  constructor(name: string) {
    this.name = name
    this.engine = engineFor(
      name,
      createServer((request, response) => this.#respond(request, response)),
    )
  }

  find(name = 'app'): ImageDetails | undefined {
    const { reference } = parseImageName(name)
    return this.images.find(
      (each) => isIdOf(name, each) || each.RepoTags?.includes(reference) || each.RepoDigests?.includes(reference),
    )
  }

  /** @param name '' for no tag */
  store(details: ImageDetails, name = 'app'): void {
    if (!this.find(details.Id)) this.images.push({ ...details, RepoTags: [] })
    if (name === '' || name.includes('@')) return
    this.#untag(name)
    this.find(details.Id)?.RepoTags?.push(parseImageName(name).reference)
  }

  /** Replaces the project's container, as plain Compose does. */
  run(project: string, ImageID = this.find()?.Id ?? ''): void {
    const labels = Object.entries({ project, service: 'db', oneoff: 'False', image: ImageID })
    const Labels = Object.fromEntries(labels.map(([name, value]) => [`com.docker.compose.${name}`, value]))
    const Id = `${project}-${this.name}`
    const container = { Id, Image: 'app', ImageID, Labels, Created: performance.now() } as ContainerSummary
    this.containers = [...this.containers.filter((each) => each.Id !== Id), container]
  }

  #untag(name: string): void {
    for (const each of this.images)
      each.RepoTags = (each.RepoTags ?? []).filter((tag) => tag !== parseImageName(name).reference)
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request
    const { pathname, searchParams: query } = new URL(url.replace(/^\/v[\d.]+/, ''), 'http://engine')
    const body = await text(request)
    const send = (status: number, value: unknown) => void response.writeHead(status).end(`${JSON.stringify(value)}\n`)
    this.paths.push(url)
    if (method !== 'GET')
      this.changes.push(`${method} ${decodeURIComponent(url)} ${headers['x-registry-auth'] ?? ''}`.trim())
    if (this.failure && method === 'POST' && (this.failure[0] === 200 || pathname === '/images/create'))
      return send(...this.failure)
    if (pathname === '/images/create' || pathname === '/build') {
      this.store(this.next, query.get('fromImage') ?? query.get('t') ?? '')
      return send(200, { id: 'layer' })
    }
    if (pathname === '/images/load') {
      const loaded: ImageDetails = { ...JSON.parse(body), RepoDigests: [] }
      const [name = ''] = loaded.RepoTags ?? []
      this.store(loaded, name)
      return send(200, { stream: name ? `Loaded image: ${name}\n` : `Loaded image ID: ${loaded.Id}\n` })
    }
    if (pathname === '/containers/json') return send(200, this.containers)
    if (pathname === '/images/json') return send(200, this.images)
    const [, name, action] = /^\/images\/(.+?)(?:\/(json|get|tag))?$/.exec(pathname) ?? []
    if (name === undefined) return send(200, { Arch: this.architecture })
    const found = this.find(name)
    if (found === undefined) return send(404, { message: 'No such image' })
    if (action === 'tag') return send(201, this.store(found, `${query.get('repo')}:${query.get('tag')}`) ?? {})
    if (action === 'get') return send(200, { ...found, RepoTags: [] })
    if (action === 'json')
      return send(200, { ...found, Manifests: query.has('manifests') ? found.Manifests : undefined })
    if (this.containers.some(({ ImageID }) => ImageID === found.Id)) return send(409, { message: 'in use' })
    this.#untag(name)
    send(200, [{ Untagged: name }])
  }
}
