/** Asks Docker for the containers and networks of projects, and subscribes to their changes. */
import type { IncomingMessage } from 'node:http'
import type Docker from 'dockerode'
import type { Millis } from 'registry/model'
import { dockerAtHost, ignoreNotFound } from '../../docker/docker.ts'
import type { InspectedContainer, ListedNetwork } from './local-containers.ts'

const requestTimeout: Millis = 10_000
const events = {
  type: ['container', 'network'],
  event: ['create', 'start', 'die', 'destroy', 'rename', 'connect', 'disconnect'],
}

export class DockerContainers {
  readonly #docker: Docker
  /** Inspected containers by id, each with what the list said of it at that time. */
  #inspected = new Map<string, { fingerprint: string; container: InspectedContainer }>()
  #isSubscribed = false

  /** @param host like DOCKER_HOST */
  constructor(host: string | undefined) {
    this.#docker = dockerAtHost(host)
  }

  /** Does nothing while it is subscribed. `onChange` is also called when the stream ends. @returns whether the subscription is new */
  async subscribe(onChange: () => void): Promise<boolean> {
    if (this.#isSubscribed) return false
    const stream = (await this.#docker.getEvents({ filters: JSON.stringify(events) })) as IncomingMessage
    this.#isSubscribed = true
    stream.on('data', onChange).on('error', () => {})
    stream.on('close', () => {
      this.#isSubscribed = false
      onChange()
    })
    return true
  }

  async state(projects: readonly string[]): Promise<{ containers: InspectedContainer[]; networks: ListedNetwork[] }> {
    const abortSignal = AbortSignal.timeout(requestTimeout)
    const label = 'com.docker.compose.project'
    const listed = await this.#docker.listContainers({ all: true, filters: { label: [label] }, abortSignal })
    const networks = (await this.#docker.listNetworks({ abortSignal })) as ListedNetwork[]
    const inspected = new Map<string, { fingerprint: string; container: InspectedContainer }>()
    for (const { Id, Names, State, Labels, NetworkSettings } of listed) {
      if (!projects.includes(Labels[label] ?? '')) continue
      const fingerprint = JSON.stringify([Names, State, NetworkSettings])
      const known = this.#inspected.get(Id)
      // The container may have been removed since it was listed.
      const container =
        known?.fingerprint === fingerprint ? known.container : await this.#inspect(Id).catch(ignoreNotFound)
      if (container !== undefined) inspected.set(Id, { fingerprint, container })
    }
    this.#inspected = inspected
    return { containers: [...inspected.values()].map(({ container }) => container), networks }
  }

  async #inspect(id: string): Promise<InspectedContainer> {
    const inspected = await this.#docker.getContainer(id).inspect({ abortSignal: AbortSignal.timeout(requestTimeout) })
    const { Id, Name, State, Config, HostConfig, NetworkSettings = null } = inspected as InspectedContainer
    const { Dns = null, DnsOptions = null, DnsSearch = null } = HostConfig
    // Keeps only these fields: the rest has the environment, with its secrets.
    const Labels = Config.Labels ?? null
    return { Id, Name, State, Config: { Labels }, HostConfig: { Dns, DnsOptions, DnsSearch }, NetworkSettings }
  }
}
