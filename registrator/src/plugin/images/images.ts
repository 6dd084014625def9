/** Images as one cluster-wide resource. The engines hold all state; docs/reference/images-and-files.md has the rules. */

import { PassThrough } from 'node:stream'
import { json } from 'node:stream/consumers'
import type { Cluster } from '../engines/cluster.ts'
import { filterQuery } from '../engines/filters.ts'
import type { Host } from '../engines/hosts.ts'
import { HostUnreachable, messageOf, PluginError, Refusal } from '../errors.ts'
import { CopyProgress, type Terminal } from './copy-progress.ts'
import { registryAuth } from './credentials.ts'
import { currentVersion, type HostImage, imagesNamed } from './current-version.ts'
import { isIdOf, parseImageName } from './image-name.ts'
import { copy, failureIn, messagesOf, startPull, tag, untilComplete } from './transfers.ts'
import { architecturesIn, digestsOf, type ImageDetails, isSameVersion } from './versions.ts'

/** An entry of `GET /images/json`. */
interface ImageSummary {
  Id: string
  Created: number
  RepoTags: string[] | null
}

/** The 32-bit architecture that a 64-bit host also runs. */
const alsoRuns: Record<string, string> = { amd64: '386', arm64: 'arm' }

const architectureOf = async ({ engine }: Host): Promise<string> =>
  (await engine.call<{ Arch: string }>('GET', '/version')).Arch

export class Images {
  readonly #cluster: Cluster
  readonly #progress: CopyProgress
  /** The header X-Registry-Auth of the client's last pull, by registry. */
  readonly #auths = new Map<string, string>()
  readonly #pendingTransfers = new Map<string, Promise<void>>()

  constructor(cluster: Cluster, terminal: Terminal = process.stderr) {
    this.#cluster = cluster
    this.#progress = new CopyProgress(terminal, (line) => cluster.log(line))
  }

  /** The current version of the image among all hosts. Stable, because Compose recreates containers when the ID changes. */
  async inspect(name: string): Promise<{ host: Host; value: { Id: string } } | undefined> {
    const { hosts } = this.#cluster
    const images = await currentVersion(hosts, await imagesNamed(hosts, name))
    if (new Set(images.map(({ value }) => value.Id)).size < 2) return images[0]
    // The version has several IDs. Compose has recorded in a label which of them it saw.
    for (const image of images) {
      const filters = filterQuery({ label: [`com.docker.compose.image=${image.value.Id}`] })
      const users = await hosts.collect<unknown[]>(`/containers/json?all=1&${filters}`)
      if (users.some(({ value }) => value.length > 0)) return image
    }
    return images[0]
  }

  /** Lists each name once, with its current version. @param query the client's query string, with its `?` */
  async list(query: string): Promise<unknown[]> {
    const all = (await this.#cluster.hosts.collect<ImageSummary[]>(`/images/json${query}`)).flatMap(
      ({ value }) => value,
    )
    const namesOf = ({ RepoTags }: ImageSummary) => (RepoTags ?? []).filter((name) => name !== '<none>:<none>')
    const currentIds = new Map<string, string | undefined>()
    for (const name of new Set(all.flatMap(namesOf))) {
      const [id, ...others] = new Set(all.filter(({ RepoTags }) => RepoTags?.includes(name)).map(({ Id }) => Id))
      currentIds.set(name, others.length === 0 ? id : (await this.inspect(name))?.value.Id)
    }
    return [...Map.groupBy(all, ({ Id }) => Id)]
      .flatMap(([id, copies]) => {
        const names = [...new Set(copies.flatMap(namesOf))]
        const RepoTags = names.filter((name) => currentIds.get(name) === id)
        if (names.length === 0) return copies.slice(0, 1)
        return RepoTags.length === 0 ? [] : [{ ...(copies[0] as ImageSummary), RepoTags }]
      })
      .sort((a, b) => b.Created - a.Created)
  }

  /** `DELETE /images/NAME` on each host that has the image. */
  async remove(name: string, query: string): Promise<unknown[]> {
    const images = await imagesNamed(this.#cluster.hosts, name)
    if (images.length === 0) throw noSuchImage(name)
    const own = images
      .flatMap(({ value }) => (isIdOf(name, value) ? (value.RepoTags ?? []) : [name]))
      .find((each) => parseImageName(each).repository.startsWith('rollcall/'))
    if (own !== undefined)
      throw new Refusal(`${own} is one of Rollcall's own images; to remove it, run docker rmi on the host itself`)
    const removals = images.map(({ host }) => host.engine.call<unknown[]>('DELETE', `/images/${name}${query}`))
    await Promise.allSettled(removals)
    return [...new Map((await Promise.all(removals)).flat().map((step) => [JSON.stringify(step), step])).values()]
  }

  /**
   * `POST /images/create` on each of the hosts, and on the primary host if that has the image. Yields the progress messages as lines of
   * JSON, each with its line break.
   * @param auth the client's header X-Registry-Auth
   * @throws PluginError before the first line if the pull is refused
   */
  async *pull(hosts: readonly Host[], query: string, auth: string | undefined): AsyncIterable<string> {
    const parameters = new URLSearchParams(query)
    const version = parameters.get('tag')
    const name = `${parameters.get('fromImage')}${version ? `${version.includes(':') ? '@' : ':'}${version}` : ''}`
    const { registry, reference, isDigest } = parseImageName(name)
    if (auth && /"(password|\w+token)":"[^"]/.test(Buffer.from(auth, 'base64').toString()))
      this.#auths.set(registry, auth)
    const primary = await this.#cluster.hosts.primary()
    const targets = new Set(hosts)
    if (targets.size === 0 || (await primary.engine.find(`/images/${reference}/json`))) targets.add(primary)
    const pulls = [...targets].map(async (host) => ({ host, response: await startPull(host, query, auth) }))
    const started = await Promise.allSettled(pulls)
    const lines = new PassThrough({ objectMode: true })
    const send = (message: object) => lines.writable && lines.write(`${JSON.stringify(message)}\n`)
    try {
      const relays = (await Promise.all(pulls)).map(async ({ host, response }) => {
        for await (const message of messagesOf(host, response)) {
          const failure = failureIn(message)
          if (failure) throw new PluginError(500, `${host.name}: ${failure}`)
          send(message.id && targets.size > 1 ? { ...message, id: `${host.name} ${message.id}` } : message)
        }
        if (version && !isDigest) await tag(host, reference, reference)
      })
      void Promise.all(relays)
        .catch((error) => send({ error: messageOf(error), errorDetail: { message: messageOf(error) } }))
        .then(() => lines.end())
      yield* lines
    } finally {
      for (const pull of started) if (pull.status === 'fulfilled') pull.value.response.destroy()
    }
  }

  /** Makes the current version of the image available on the host, by pulling or copying. @throws PluginError 404 if no host has the image */
  provide(host: Host, name: string): Promise<void> {
    const key = `${host.name} ${parseImageName(name).reference}`
    const transfer =
      this.#pendingTransfers.get(key) ?? this.#transfer(host, name).finally(() => this.#pendingTransfers.delete(key))
    this.#pendingTransfers.set(key, transfer)
    return transfer
  }

  /**
   * Makes the version that a container runs available on the host, even if the name has moved to another version since. Returns a name
   * for that version. An older version gets a tag of its own, because the registrator names a service after its image's repository.
   */
  async provideVersion(host: Host, name: string, source: Host, id: string): Promise<string> {
    const { hosts } = this.#cluster
    const wanted = await source.engine.find<ImageDetails>(`/images/${id}/json`)
    if (wanted === undefined) {
      throw new Refusal(
        `${source.name} no longer has the version of ${name} that the container runs. Run "docker rollcall compose up -d" first.`,
      )
    }
    const current = await currentVersion(hosts, await imagesNamed(hosts, name))
    const isCurrent = current.some(({ value }) => isSameVersion(value, wanted))
    const version = isCurrent
      ? name
      : `${parseImageName(name).repository}:rollcall-${id.replace(/.*:/, '').slice(0, 12)}`
    if (!isCurrent) await tag(source, id, version)
    await this.provide(host, version)
    return version
  }

  /** The architectures for which the image exists, or undefined if that is unknown. Only asked in clusters with several architectures. */
  async architecturesOf(name: string): Promise<string[] | undefined> {
    const { hosts } = this.#cluster
    const images = await currentVersion(hosts, await imagesNamed(hosts, name, '?manifests=1'))
    const [digest] = images.flatMap(({ value }) => digestsOf(value))
    const present = [...new Set(images.flatMap(({ value }) => architecturesIn(value)))]
    if (images.length > 0 && digest === undefined) return present
    try {
      const { engine } = await hosts.primary()
      const auth = await this.#authFor(digest ?? name)
      const response = await engine.stream({
        method: 'GET',
        path: `/distribution/${digest ?? name}/json`,
        headers: auth ? { 'x-registry-auth': auth } : {},
      })
      const { Platforms } = (await json(response)) as { Platforms: { architecture: string }[] }
      // Attestations are listed with the architecture "unknown".
      const listed = Platforms.map(({ architecture }) => architecture).filter((each) => each && each !== 'unknown')
      return listed.length === 0 ? undefined : [...new Set(listed)]
    } catch {
      // Without its registry, the image can only be copied.
      return present.length > 0 ? present : undefined
    }
  }

  async #transfer(host: Host, name: string): Promise<void> {
    const { hosts } = this.#cluster
    const sources = await currentVersion(hosts, await imagesNamed(hosts, name, '?manifests=1'))
    const first = sources.find(({ value }) => value.Architecture !== '') ?? sources[0]
    if (first === undefined) throw noSuchImage(name)
    if (sources.some((image) => image.host === host)) return
    const [architecture, firstArchitecture] = await Promise.all([architectureOf(host), architectureOf(first.host)])
    const isId = isIdOf(name, first.value)
    const { repository, reference, isDigest } = parseImageName(name)
    const digests = isDigest ? [reference] : sources.flatMap(({ value }) => digestsOf(value))
    const digest = digests.find((each) => each.startsWith(`${repository}@`)) ?? digests[0]
    let pullFailure = ''
    if (digest !== undefined) {
      // An image that is foreign to its host was pulled with `platform`, to run under emulation.
      const platform = ['', firstArchitecture].includes(first.value.Architecture)
        ? ''
        : `linux/${first.value.Architecture}`
      try {
        const query = `?${new URLSearchParams({ fromImage: digest, platform })}`
        await untilComplete(host, await startPull(host, query, await this.#authFor(digest)))
        if (!isId && !isDigest) await tag(host, digest, reference)
        return
      } catch (error) {
        // A copy loses its digest.
        if (isDigest || error instanceof HostUnreachable) throw error
        pullFailure = ` (the pull failed: ${messageOf(error)})`
      }
    }
    const fits = ({ value }: HostImage) =>
      architecturesIn(value).some((each) => each === architecture || each === alsoRuns[architecture])
    const source = sources.find(fits) ?? (architecture === firstArchitecture ? first : undefined)
    if (source === undefined)
      throw new Refusal(
        `the image ${name} is built for ${first.value.Architecture}, but ${host.name} is ${architecture}${pullFailure}; ` +
          `set "platform: linux/${architecture}" for the service and build it again, or set the label rollcall.host to another host`,
      )
    if (pullFailure) this.#cluster.log(`${host.name} gets ${name} from ${source.host.name}${pullFailure}`)
    await this.#progress.track(`${name} to ${host.name}`, source.value.Size, (advance) =>
      copy(source.host, host, isId ? name : reference, advance),
    )
  }

  async #authFor(name: string): Promise<string | undefined> {
    const { registry } = parseImageName(name)
    return this.#auths.get(registry) ?? (await registryAuth(registry, process.env))
  }
}

const noSuchImage = (name: string): PluginError => new PluginError(404, `No such image: ${name}`)
