/** The images of one engine double. Its image registry has a different image for each name with a numeric tag, such as `db:2`. */
import { hash } from 'node:crypto'
import { streamOf } from './connections.ts'
import type { EngineDouble, Reply } from './engine-double.ts'

interface Image {
  Id: string
  RepoTags: string[]
  RepoDigests: string[]
}

/** The name under which each image was published, by its ID and by its digest. */
export const publishedNames = new Map<string, string>()

/** The ID of the image that `POST /build?remote=SOURCE` builds. */
export const builtId = (source: string): string => `sha256:${hash('sha256', `build ${source}`)}`

/** The ports that a published image exposes. Other images expose none. */
const exposedPorts: Record<string, object> = { 'gitea:1': { '22/tcp': {}, '3000/tcp': {} } }

/** The labels of a published image. The containers of the double do not inherit them. */
const imageLabels: Record<string, object> = {
  'site:1': { 'traefik.http.routers.web.rule': 'Host(`shop.example.com`)' },
}

const withTag = (name: string): string => (name.includes(':') ? name : `${name}:latest`)
const missing: Reply = [404, { message: 'No such image' }]
const progress = (stream: string): Reply => [200, streamOf(`${JSON.stringify({ stream })}\n`)]

export class ImageStore {
  readonly #engine: EngineDouble
  #images: Image[] = []

  constructor(engine: EngineDouble) {
    this.#engine = engine
  }

  get tags(): string[] {
    return this.#images.flatMap(({ RepoTags }) => RepoTags)
  }

  find(name: string): Image | undefined {
    return this.#images.find(({ Id, RepoTags, RepoDigests }) =>
      [Id, ...RepoTags, ...RepoDigests].includes(withTag(name)),
    )
  }

  /** Like `docker image prune --all`. */
  prune(): void {
    this.#images = this.#images.filter((image) => this.#isUsed(image))
  }

  /** Undefined for a request that the engine handles. Rollcall's own images always exist. */
  respond(route: string, query: URLSearchParams, body: unknown): Reply | undefined {
    const isOwn = (name: string): boolean => /^(rollcall\/|sha256:1$)/.test(name)
    if (route === 'POST /containers/create') {
      const { Image } = body as { Image: string }
      return isOwn(Image) || this.find(Image) ? undefined : missing
    }
    if (route === 'GET /images/json') return [200, this.#images]
    if (route === 'POST /images/create') return this.#pull([query.get('fromImage'), ...query.getAll('tag')].join(':'))
    if (route === 'POST /build') return this.#build(query.get('t') ?? '', query.get('remote') ?? '')
    if (route === 'POST /images/load')
      return progress(`Loaded image ID: ${this.#add({ ...(body as Image), RepoTags: [], RepoDigests: [] }).Id}\n`)
    const [, name, action] = /^\w+ \/images\/(.+?)(?:\/(json|get|tag))?$/.exec(decodeURIComponent(route)) ?? []
    if (name === undefined || isOwn(name)) return undefined
    const image = this.find(name)
    if (image === undefined) return missing
    if (action === 'tag') return [201, this.#tag(image, `${query.get('repo')}:${query.get('tag')}`)]
    const published = publishedNames.get(image.Id) ?? ''
    const Config = { ExposedPorts: exposedPorts[published], Labels: imageLabels[published] }
    if (action) return [200, { ...image, Architecture: 'amd64', Size: 1, RootFS: { Layers: [image.Id] }, Config }]
    const remainingTags = image.RepoTags.filter((tag) => tag !== name && name !== image.Id)
    if (remainingTags.length > 0) image.RepoTags = remainingTags
    else if (this.#isUsed(image)) return [409, { message: 'a container is using the image' }]
    else this.#images = this.#images.filter((each) => each !== image)
    return [200, [{ Untagged: name }]]
  }

  #pull(reference: string): Reply {
    const name = publishedNames.get(reference) ?? reference
    if (!/^\w+:\d+$/.test(name)) return missing
    const Id = `sha256:${hash('sha256', name)}`
    const digest = `${name.split(':')[0]}@sha256:${hash('sha256', Id)}`
    publishedNames.set(Id, name).set(digest, name)
    const image = this.#add({ Id, RepoTags: [], RepoDigests: [] })
    image.RepoDigests = [digest]
    if (reference === name) this.#tag(image, name)
    return progress('Pulled')
  }

  #build(name: string, source: string): Reply {
    this.#tag(this.#add({ Id: builtId(source), RepoTags: [], RepoDigests: [] }), withTag(name))
    return progress('Built')
  }

  #add(image: Image): Image {
    if (!this.find(image.Id)) this.#images.push(image)
    return this.find(image.Id)!
  }

  #tag(image: Image, name: string): void {
    for (const each of this.#images) each.RepoTags = each.RepoTags.filter((tag) => tag !== name)
    image.RepoTags.push(name)
  }

  #isUsed({ Id }: Image): boolean {
    return this.#engine.containers.some(({ ImageID }) => ImageID === Id)
  }
}
