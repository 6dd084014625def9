/** Observes this host's containers of the projects that span hosts. Reads Docker again after an event, and at long intervals. */
import type { Millis } from 'registry/model'
import type { HostTools } from '../host-tools.ts'
import { type ResolverSettings, readResolverSettings } from '../names/resolver-settings.ts'
import type { DockerContainers } from './docker-containers.ts'
import { type LocalContainer, localContainers, projectBridges } from './local-containers.ts'
import { readSlots, type Slots } from './tunnel-addresses.ts'

interface ObserverOptions {
  names: readonly string[]
  /** The address at which the registry answers the DNS queries of containers. */
  dnsAddress: string
  slotsFile: string
  docker: Pick<DockerContainers, 'subscribe' | 'state'>
  tools: Pick<HostTools, 'read'>
  /** Called after each event of Docker. */
  onChange: () => void
  now: () => Millis
}

export interface ContainerObservation extends Pick<ObserverOptions, 'names' | 'dnsAddress'> {
  resolver: ResolverSettings
  /** The slots that were on disk when the process started. */
  savedSlots: Slots
  /** The same object until Docker is read again. */
  docker: { containers: LocalContainer[]; bridges: string[] }
  /** The observer's `revision` when it last tried to read Docker. */
  revision: number
}

/** Intervals for reading Docker without an event. An event may be lost in a burst, or while subscribing. */
const rereadIntervals = { afterEvent: 60_000, quiet: 600_000 }

export class ContainerObserver {
  readonly #options: ObserverOptions
  #files: Pick<ContainerObservation, 'resolver' | 'savedSlots'> | undefined
  #docker: ContainerObservation['docker'] | undefined
  #revision = 1
  #lastRead = { revision: 0, expiresAt: Number.NEGATIVE_INFINITY }

  constructor(options: ObserverOptions) {
    this.#options = options
  }

  /** Counts Docker's events. */
  get revision(): number {
    return this.#revision
  }

  /** Docker has been read since its last event, and is not due to be read again. */
  get isCurrent(): boolean {
    return this.#lastRead.revision === this.#revision && this.#options.now() < this.#lastRead.expiresAt
  }

  get nameservers(): readonly string[] {
    return this.#files?.resolver.servers ?? []
  }

  /** @throws Error if Docker has never answered */
  async observe(): Promise<ContainerObservation> {
    const { names, dnsAddress, slotsFile, tools } = this.#options
    this.#files ??= {
      // This container has the host's network, so Docker gives it the settings that all other containers get.
      resolver: readResolverSettings(await tools.read('/etc/resolv.conf').catch(() => ''), dnsAddress),
      savedSlots: readSlots(await tools.read(slotsFile).catch(() => '')),
    }
    const error = await this.#readDocker(this.#files.resolver).catch((error: Error) => error)
    // An engine that does not answer starts no containers, so the last answer stays valid.
    if (this.#docker === undefined) throw error
    return { names, dnsAddress, ...this.#files, docker: this.#docker, revision: this.#lastRead.revision }
  }

  async #readDocker(resolver: ResolverSettings): Promise<void> {
    const { names, docker, onChange, now } = this.#options
    const isNew = await docker.subscribe(() => {
      this.#revision++
      onChange()
    })
    if (!isNew && this.isCurrent) return
    const isQuiet = !isNew && this.#lastRead.revision === this.#revision
    this.#lastRead = { revision: this.#revision, expiresAt: Number.NEGATIVE_INFINITY }
    const { containers, networks } = await docker.state(names)
    const bridges = projectBridges(names, networks)
    this.#docker = { containers: localContainers(names, containers, networks, resolver), bridges }
    this.#lastRead.expiresAt = now() + rereadIntervals[isQuiet ? 'quiet' : 'afterEvent']
  }
}
