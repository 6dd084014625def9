/** Docker's operations on containers and volumes, with their types. Each throws a `PluginError` with the engine's status. */
import type {
  ContainerDetails,
  ContainerSummary,
  EndpointSettings,
  InspectedVolume,
  Volume,
} from '../model/docker-shapes.ts'
import { during } from './activities.ts'
import { filterQuery } from './filters.ts'

interface Transport {
  call<T = unknown>(method: string, path: string, body?: unknown): Promise<T>
  find<T>(path: string): Promise<T | undefined>
}

const containerPath = (reference: string): string => `/containers/${encodeURIComponent(reference)}`
const volumePath = (name: string): string => `/volumes/${encodeURIComponent(name)}`

/** A reference is a name or an ID. A query includes its `?`. */
export class ContainerOperations {
  readonly #engine: Transport

  constructor(engine: Transport) {
    this.#engine = engine
  }

  /** Includes stopped containers. */
  list(filters: Record<string, string[]>): Promise<ContainerSummary[]> {
    return this.#engine.call('GET', `/containers/json?all=1&${filterQuery(filters)}`)
  }

  inspect(reference: string): Promise<ContainerDetails> {
    return this.#engine.call('GET', `${containerPath(reference)}/json`)
  }

  find(reference: string): Promise<ContainerDetails | undefined> {
    return this.#engine.find(`${containerPath(reference)}/json`)
  }

  start(reference: string): Promise<void> {
    return this.#engine.call('POST', `${containerPath(reference)}/start`)
  }

  async stop(reference: string, query = ''): Promise<void> {
    await during('Waiting for a container to stop', () =>
      this.#engine.call('POST', `${containerPath(reference)}/stop${query}`),
    )
    await this.untilSaved(reference)
  }

  /** Also disables restarts, so that the container stays stopped after a reboot. Record its restart policy first. */
  async stopAndHold(reference: string): Promise<void> {
    await this.setRestartPolicy(reference, { Name: 'no' })
    await this.stop(reference)
  }

  /** Docker confirms a stop before it has saved the new state, and lists the container as running until then. An inspection waits for the save. */
  async untilSaved(reference: string): Promise<void> {
    // The container has stopped even if the inspection fails.
    await this.inspect(reference).catch(() => {})
  }

  restart(reference: string, query = ''): Promise<void> {
    return this.#engine.call('POST', `${containerPath(reference)}/restart${query}`)
  }

  rename(reference: string, name: string): Promise<void> {
    return this.#engine.call('POST', `${containerPath(reference)}/rename?name=${encodeURIComponent(name)}`)
  }

  setRestartPolicy(reference: string, RestartPolicy: unknown): Promise<void> {
    return this.#engine.call('POST', `${containerPath(reference)}/update`, { RestartPolicy })
  }

  connect(reference: string, network: string, EndpointConfig: EndpointSettings | null): Promise<void> {
    const path = `/networks/${encodeURIComponent(network)}/connect`
    return this.#engine.call('POST', path, { Container: reference, EndpointConfig })
  }

  /** Also removes the anonymous volumes, and accepts a container that is missing or is being removed. */
  async discard(reference: string): Promise<void> {
    await this.#engine.call('DELETE', `${containerPath(reference)}?force=1&v=1`).catch((error) => {
      if (error.status !== 404 && error.status !== 409) throw error
    })
  }

  /** Like `discard`, but first gives the container its time to stop. */
  async stopAndDiscard(reference: string): Promise<void> {
    await this.stop(reference).catch(() => {})
    await this.discard(reference)
  }

  /** Keeps the container's volumes. */
  remove(reference: string, { force = false } = {}): Promise<void> {
    return this.#engine.call('DELETE', `${containerPath(reference)}${force ? '?force=1' : ''}`)
  }
}

export class VolumeOperations {
  readonly #engine: Transport

  constructor(engine: Transport) {
    this.#engine = engine
  }

  inspect(name: string): Promise<InspectedVolume> {
    return this.#engine.call('GET', volumePath(name))
  }

  find(name: string): Promise<InspectedVolume | undefined> {
    return this.#engine.find(volumePath(name))
  }

  create(request: Volume): Promise<InspectedVolume> {
    return this.#engine.call('POST', '/volumes/create', request)
  }

  remove(name: string, query = ''): Promise<void> {
    return this.#engine.call('DELETE', volumePath(name) + query)
  }
}
