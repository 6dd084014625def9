/** Brings images to hosts, from a registry if possible. */

import type { OutgoingHttpHeaders } from 'node:http'
import { json } from 'node:stream/consumers'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import type { Cluster } from '../../engine/cluster.ts'
import { CopyProgress, type Terminal } from '../copy-progress.ts'
import { registryAuth } from './credentials.ts'
import { parseImageName } from './image-name.ts'
import { copyMissingLayers } from './layer-copy.ts'
import { copy, failureIn, messagesOf, type ProgressMessage, startPull, untilComplete } from './transfers.ts'
import type { HostImage } from './version-choice.ts'
import { architecturesIn, digestsOf } from './versions.ts'

/** The 32-bit architecture that a 64-bit host also runs. */
const alsoRuns: Record<string, string> = { amd64: '386', arm64: 'arm' }

/** A smaller image arrives sooner than two helper containers start. */
const layerCopySizeMin = 5e6

const architectureOf = async ({ engine }: Host): Promise<string> =>
  (await engine.call<{ Arch: string }>('GET', '/version')).Arch

export class Delivery {
  /** The references that a host has failed to pull for a client. */
  readonly failedPulls = new Set<string>()
  readonly #cluster: Cluster
  readonly #progress: CopyProgress
  /** The header X-Registry-Auth of the client's last pull, by registry. */
  readonly #auths = new Map<string, string>()

  constructor(cluster: Cluster, terminal: Terminal) {
    this.#cluster = cluster
    this.#progress = new CopyProgress(terminal, (line) => cluster.log(line))
  }

  /** Sends a client's `POST /images/create` to each of the hosts. A refusal comes before the first report. */
  async pull(
    hosts: readonly Host[],
    name: string,
    { path, headers }: { path: string; headers: OutgoingHttpHeaders },
    report: (message: ProgressMessage) => void,
  ): Promise<void> {
    const auth = headers['x-registry-auth']?.toString()
    if (auth && /"(password|\w+token)":"[^"]/.test(Buffer.from(auth, 'base64').toString()))
      this.#auths.set(parseImageName(name).registry, auth)
    const pulls = hosts.map(async (host) => ({ host, response: await startPull(host, path, headers) }))
    const started = await Promise.allSettled(pulls)
    try {
      const relays = (await Promise.all(pulls)).map(async ({ host, response }) => {
        for await (const message of messagesOf(host, response)) {
          const failure = failureIn(message)
          if (failure) throw new PluginError(500, `${host.name}: ${failure}`)
          report(message.id && hosts.length > 1 ? { ...message, id: `${host.name} ${message.id}` } : message)
        }
      })
      await Promise.all(relays)
    } finally {
      for (const pull of started) if (pull.status === 'fulfilled') pull.value.response.destroy()
    }
  }

  /**
   * Gives the host the version that the sources have, without a tag. Returns the digest or ID by which the host knows the image.
   * @param platform the container's platform, or '' for the default
   */
  async transfer(host: Host, name: string, sources: HostImage[], platform: string): Promise<string> {
    const first = (sources.find(({ value }) => value.Architecture !== '') ?? sources[0]) as HostImage
    const [architecture, firstArchitecture] = await Promise.all([architectureOf(host), architectureOf(first.host)])
    const { repository, reference, isDigest } = parseImageName(name)
    const digests = isDigest ? [reference] : sources.flatMap(({ value }) => digestsOf(value))
    const digest = digests.find((each) => each.startsWith(`${repository}@`)) ?? digests[0]
    let pullFailure = ''
    if (digest !== undefined) {
      // An image that is foreign to its host was pulled with `platform`, to run under emulation.
      const isNative = ['', firstArchitecture].includes(first.value.Architecture)
      const query = new URLSearchParams({
        fromImage: digest,
        platform: platform || (isNative ? '' : `linux/${first.value.Architecture}`),
      })
      try {
        await untilComplete(host, await startPull(host, `/images/create?${query}`, await this.#headersFor(digest)))
        return digest
      } catch (error) {
        if (error instanceof HostUnreachable) throw error
        // Docker puts the cause last, after several repetitions of the digest.
        const cause = messageOf(error).split(': ').at(-1)
        pullFailure = ` (the pull failed: ${cause}; a private image needs "docker login ${parseImageName(digest).registry}")`
      }
    }
    const fits = ({ value }: HostImage) =>
      architecturesIn(value).some((each) =>
        [architecture, alsoRuns[architecture], platform.split('/')[1]].includes(each),
      )
    const source = sources.find(fits) ?? (architecture === firstArchitecture ? first : undefined)
    if (source === undefined)
      throw new Refusal(
        `the image ${name} is built for ${first.value.Architecture}, but ${host.name} is ${architecture}${pullFailure}; ` +
          `set "platform: linux/${architecture}" for the service and build it again, or set the label rollcall.host to another host`,
      )
    if (pullFailure) this.#cluster.log(`${host.name} gets ${name} from ${source.host.name}${pullFailure}`)
    return this.#copy(source, host, name)
  }

  /** @returns the first of the digests that the host can pull */
  async pullAny(host: Host, digests: readonly string[]): Promise<string | undefined> {
    for (const digest of digests) {
      const path = `/images/create?${new URLSearchParams({ fromImage: digest })}`
      try {
        await untilComplete(host, await startPull(host, path, await this.#headersFor(digest)))
        return digest
      } catch (error) {
        if (error instanceof HostUnreachable) throw error
      }
    }
    return undefined
  }

  async #copy(source: HostImage, host: Host, name: string): Promise<string> {
    const title = `${name} to ${host.name}`
    const { Id, Size } = source.value
    let id = ''
    try {
      if (Size >= layerCopySizeMin)
        await this.#progress.track(title, Size, async (advance) => {
          const copied = await copyMissingLayers(this.#cluster, source, host, advance)
          id = copied.id
          return copied.summary
        })
    } catch (error) {
      // A lost connection to a helper looks like a lost host, so only the next request can tell.
      if (!(error instanceof PluginError)) throw error
      this.#cluster.log(`${host.name} gets all layers of ${name}: ${error.message}`)
    }
    if (id === '')
      await this.#progress.track(title, Size, async (advance) => {
        id = await copy(source.host, host, Id, advance)
      })
    return id
  }

  /** The architectures for which the image exists, or undefined if that is unknown. */
  async architecturesOf(name: string, images: HostImage[]): Promise<string[] | undefined> {
    const { hosts } = this.#cluster
    const [digest] = images.flatMap(({ value }) => digestsOf(value))
    const present = [...new Set(images.flatMap(({ value }) => architecturesIn(value)))]
    if (images.length > 0 && digest === undefined) return present
    try {
      const { engine } = await hosts.primary()
      const response = await engine.stream({
        method: 'GET',
        path: `/distribution/${digest ?? name}/json`,
        headers: await this.#headersFor(digest ?? name),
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

  async #headersFor(name: string): Promise<OutgoingHttpHeaders> {
    const { registry } = parseImageName(name)
    const auth = this.#auths.get(registry) ?? (await registryAuth(registry, process.env))
    return auth ? { 'x-registry-auth': auth } : {}
  }
}
