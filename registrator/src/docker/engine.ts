/** Interface to a Docker engine. `docker.ts` implements it over the engine's API; tests use an in-memory double. */
import type { Container } from './container.ts'
import type { SwarmService } from './swarm.ts'

export interface Engine {
  /**
   * `id`: the engine's own, or its host's name if the engine has no stable id; `name`: its host's. This and all other calls reject
   * when the engine does not answer in time.
   */
  identity(): Promise<{ id: string; name: string }>
  /** How the engine is set up. Never rejects: an engine that does not tell has Docker's defaults. */
  setUp(): Promise<EngineSetUp>
  /** The cheapest request: it shows only that the engine answers. */
  ping(): Promise<void>
  /** All containers by id, including stopped ones. */
  list(): Promise<Map<string, ContainerSummary>>
  /** Undefined if the container does not exist any more. @throws InspectError */
  inspect(id: string): Promise<Container | undefined>
  /** Undefined if this engine is no swarm manager. Gone: the service was removed, but its tasks may still run. @throws InspectError */
  service(id: string): Promise<SwarmService | 'gone' | undefined>
  /**
   * Resolves when the engine has begun to answer. The engine subscribes a moment later, so an event in between may be missing;
   * the next comparison with the container list finds the change. `onChange` gets the id of a changed container or service, with
   * the signal that was sent to it, if any. `onEnd` is called once when the stream ends, unless `close` ended it.
   */
  subscribe(onChange: OnEngineEvent, onEnd: (reason: Error) => void): Promise<Subscription>
}

interface EngineSetUp {
  /** The address of docker0. */
  bridgeAddress: string
  /** Containers go on running while the engine restarts: Docker with live-restore, and Podman. */
  keepsContainers: boolean
  /** The engine is reached by a local socket, so a lost connection is no fault of the network or of a proxy. */
  isLocal: boolean
  /** The major version, if the engine tells it. */
  release?: number
}

export const usualSetUp: EngineSetUp = { bridgeAddress: '172.17.0.1', keepsContainers: false, isLocal: true }

export interface ContainerSummary {
  name: string
  /** Differs when the container's state, health, name, ports or networks have changed. */
  fingerprint: string
}

/** The engine has taken a request, and does not answer in time. */
export class EngineTimeout extends Error {
  override name = 'NoAnswer'
}

/** The engine is reachable, but cannot inspect this one container or service. */
export class InspectError extends Error {
  override name = 'InspectError'
}

/** @param signal that was sent to the container. @param exitCode if the container has just ended. @param isStop `docker stop` is done with it */
export type OnEngineEvent = (id: string, signal?: number, exitCode?: number, isStop?: boolean) => void

export interface Subscription {
  close(): void
}
