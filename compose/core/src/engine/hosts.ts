/** The hosts of the cluster, and which of them are reachable. */

import type { IncomingHttpHeaders } from 'node:http'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import { HostUnreachable, PluginError } from '../model/errors.ts'
import { during } from './activities.ts'
import type { Engine } from './engine.ts'
import { hostTimeout } from './host-timeout.ts'

export interface Host {
  /** The node name in the registry. */
  name: string
  /** The address at which the user reaches the host's published ports. */
  address: string
  engine: Engine
  /** What the host's agent has last announced. Undefined if gossip has forgotten the host. */
  release?: string | undefined
}

export interface ContainerOnHost {
  host: Host
  id: string
}

export const inspect = ({ host, id }: ContainerOnHost): Promise<ContainerDetails> => host.engine.containers.inspect(id)

const pingInterval = 3000
const busyTraffic = 100_000

export class Hosts {
  /** The first host is the one that the user connected to. */
  readonly all: readonly Host[]
  readonly #failures = new Map<Host, HostUnreachable>()
  readonly #pings = new Map<Host, Promise<void>>()
  /** The headers of each host's last response to a ping. */
  readonly pingHeaders = new Map<Host, IncomingHttpHeaders>()
  #firstPings: Promise<unknown> | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(all: readonly Host[]) {
    this.all = all
  }

  /** The first call waits for all hosts. From then on, pings in the background keep the list current. */
  async reachable(): Promise<Host[]> {
    const pingAll = () => Promise.all(this.all.map((host) => this.#ping(host)))
    this.#timer ??= setInterval(pingAll, pingInterval).unref()
    this.#firstPings ??= Promise.all(
      this.all.map((host) => during(`Connecting to ${host.name}`, () => this.#ping(host))),
    )
    await this.#firstPings
    return this.all.filter((host) => !this.#failures.has(host))
  }

  /** The first reachable host. It builds images, and answers the requests that concern no particular host. */
  async primary(): Promise<Host> {
    const [first] = await this.reachable()
    if (first !== undefined) return first
    throw new PluginError(
      503,
      `no host is reachable: ${[...this.#failures.values()].map(({ message }) => message).join('; ')}`,
    )
  }

  /** Why a host is not among the reachable hosts. */
  failureOf(host: Host): HostUnreachable | undefined {
    return this.#failures.get(host)
  }

  /** The newest version of Docker's API that a reachable host supports. */
  apiVersionOf(host: Host): string {
    return host.engine.apiVersion
  }

  /** Sends a GET request to each reachable host. Leaves out the hosts that respond with 404 or that have just become unreachable. */
  async collect<T>(path: string): Promise<{ host: Host; value: T }[]> {
    await this.primary()
    const results = (await this.reachable()).map(async (host) => {
      try {
        const value = await host.engine.find<T>(path)
        return value === undefined ? [] : [{ host, value }]
      } catch (error) {
        if (!(error instanceof HostUnreachable)) throw error
        this.#failures.set(host, error)
        return []
      }
    })
    return (await Promise.all(results)).flat()
  }

  close(): void {
    clearInterval(this.#timer)
    for (const { engine } of this.all) engine.disconnect()
  }

  #ping(host: Host): Promise<void> {
    return this.#pings.getOrInsertComputed(host, () => this.#sendPing(host).finally(() => this.#pings.delete(host)))
  }

  async #sendPing(host: Host): Promise<void> {
    const trafficBefore = host.engine.traffic
    try {
      const response = await host.engine.stream({
        method: 'GET',
        path: '/_ping',
        signal: AbortSignal.timeout(hostTimeout()),
      })
      response.on('error', () => {}).resume()
      this.pingHeaders.set(host, response.headers)
      this.#failures.delete(host)
    } catch (error) {
      // On a slow link, the ping waits behind the copy of an image.
      if (host.engine.traffic - trafficBefore > busyTraffic) return
      this.#failures.set(host, error instanceof HostUnreachable ? error : new HostUnreachable(host.name, error))
      // Requests to a host that has lost power would otherwise wait forever.
      host.engine.disconnect()
    }
  }
}
