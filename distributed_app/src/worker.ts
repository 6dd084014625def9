/**
 * One worker: its HTTP endpoints, registration, settings and Redis connection. A reconciler keeps each of the last three up to
 * date; `tick` drives them. The worker serves requests even when the registry is unreachable.
 */
import type { Hono } from 'hono'
import type { Client, ServiceRegistration } from 'registry/client'
import { type Address, type Millis, privateNetworkTag } from 'registry/model'
import { Reconciler, type ReconcilerOptions } from 'registry/reconciler'
import { createApp } from './app.ts'
import { type Dns, findInstances } from './discovery.ts'
import { type Counter, HitCounter } from './hit-counter.ts'
import { Registration } from './registration.ts'
import { Settings } from './settings.ts'

interface WorkerOptions {
  client: Client
  dns: Dns
  connect: (address: Address) => Counter
  /** 1 or 2: the service's id is `server1` or `server2`. */
  number: number
  port: number
  /** The address to register; '' is the address of the node. */
  address: string
  /** The address in the private network, which its containers get in place of `address`; undefined outside of it. */
  privateAddress: string | undefined
  /** The name of the service Redis is registered as. */
  redis: string
  random: ReconcilerOptions['random']
  log: (line: string) => void
}

const ttl: Millis = 10_000
const settingsWait: Millis = 55_000
const redisLookEvery: Millis = 1000

export class Worker {
  readonly app: Hono
  readonly #registration: Registration
  readonly #hits: HitCounter
  readonly #reconcilers: Reconciler[]
  readonly #stopping = new AbortController()

  constructor(options: WorkerOptions) {
    const { client, dns, connect, random, log } = options
    const { signal } = this.#stopping
    const settings = new Settings({
      client,
      prefix: 'distributed_app/config/',
      wait: settingsWait,
      onChange: (values) => log(`[config] ${JSON.stringify(Object.fromEntries(values))}`),
    })
    this.#registration = new Registration({ client, service: registrationOf(options), log })
    this.#hits = new HitCounter({ find: () => findInstances(dns, `${options.redis}.service.consul`), connect, log })
    this.app = createApp({
      greeting: () => settings.get('greeting', 'Hello World!'),
      count: () => this.#hits.count(),
    })
    const keep = (area: string, failing: string, every: Millis, work: () => Promise<void>) =>
      createLoggingReconciler({ area, failing, every, work, random, log, signal })
    this.#reconcilers = [
      keep('consul', 'cannot keep the service registered', ttl / 3, () => this.#registration.maintain(signal)),
      // One blocking query after the other, without a pause: the query itself waits.
      keep('config', 'cannot read the configuration', 0, () => settings.poll(signal)),
      keep('redis', 'cannot look up Redis', redisLookEvery, () => this.#hits.locateRedis()),
    ]
  }

  tick(now: Millis): void {
    for (const reconciler of this.#reconcilers) reconciler.tick(now)
  }

  /**
   * Deregisters the service and closes the connection to Redis. Aborts requests in flight.
   * @throws when the deregistration fails or `deadline` fires first; the registration expires with its TTL then.
   */
  async stop(deadline: AbortSignal): Promise<void> {
    this.#stopping.abort(new Error('the worker is stopping'))
    this.#hits.close()
    await this.#reconcilers[0]?.stop()
    await this.#registration.deregister(deadline)
  }
}

/** The TTL check of a worker's service. */
export const checkIdOf = (number: number) => `service:${serviceIdOf(number)}`

const serviceIdOf = (number: number) => `server${number}`

function registrationOf({
  number,
  port,
  address,
  privateAddress,
}: WorkerOptions): ServiceRegistration & { ID: string } {
  return {
    ID: serviceIdOf(number),
    Name: 'distributed_app',
    Port: port,
    ...(address === '' ? {} : { Address: address }),
    ...(privateAddress && { TaggedAddresses: { [privateNetworkTag]: { Address: privateAddress, Port: port } } }),
    Check: { TTL: `${ttl / 1000}s`, Status: 'passing' },
  }
}

/** Logs a failure once, not at every retry, and logs the recovery. */
function createLoggingReconciler(options: {
  area: string
  failing: string
  every: Millis
  work: () => Promise<void>
  random: ReconcilerOptions['random']
  log: (line: string) => void
  signal: AbortSignal
}): Reconciler {
  const { area, failing, every, work, random, log, signal } = options
  let said: string | undefined
  return new Reconciler({
    every,
    random,
    backOffMin: 250,
    backOffMax: 4000,
    work: async () => {
      await work()
      if (said !== undefined) log(`[${area}] the agent is responding again`)
      said = undefined
    },
    onFailure: (error) => {
      const { message } = error as Error
      if (signal.aborted || message === said) return
      said = message
      log(`[${area}] ${failing}, retrying: ${message}`)
    },
  })
}
