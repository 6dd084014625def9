/** Test bench: a registrator with doubles of engine and agent, and a clock that the test moves. */

import { Client } from 'registry/client'
import { AgentDouble } from '../../test/double/agent.ts'
import type { Container } from '../src/docker/container.ts'
import { type Engine, InspectError, type OnEngineEvent, type Subscription, usualSetUp } from '../src/docker/engine.ts'
import { signalNumber } from '../src/docker/signals.ts'
import type { SwarmService } from '../src/docker/swarm.ts'
import { Metrics } from '../src/metrics.ts'
import { Registrator, type RegistratorOptions } from '../src/sync/registrator.ts'
import { ServiceSync } from '../src/sync/service-sync.ts'
import { usualRules } from './rules.ts'

/** The registration that results from `bench.engine.run('redis.0', 10_000)`. */
export const redis0 = 'host1:redis.0:6379 redis 10.0.77.22:10000'

/** An engine with containers that publish one port each. */
class EngineDouble implements Engine {
  containers = new Map<string, Container>()
  services = new Map<string, SwarmService>()
  down = false
  /** Ids of containers and services that cannot be inspected; `held` delays inspections until its promise resolves. */
  failing = new Set<string>()
  held = new Map<string, Promise<void>>()
  inspected: string[] = []
  subscriptions = 0
  lists = 0
  id = 'ENGINE'
  #listener: { onChange: OnEngineEvent; onEnd: (reason: Error) => void } | undefined

  async identity() {
    this.#answer()
    return { id: this.id, name: 'host1' }
  }

  keepsContainers = false

  async setUp() {
    return { ...usualSetUp, keepsContainers: this.keepsContainers }
  }

  async ping() {
    this.#answer()
  }

  async list() {
    this.#answer()
    this.lists++
    const listed = [...this.containers].map(
      ([id, { name, state }]) => [id, { name, fingerprint: JSON.stringify(state) }] as const,
    )
    return new Map(listed)
  }

  async inspect(id: string) {
    this.#answer()
    this.inspected.push(id)
    await this.held.get(id)
    if (this.failing.has(id)) throw new InspectError('no space left on device')
    return structuredClone(this.containers.get(id))
  }

  async service(id: string): ReturnType<Engine['service']> {
    this.#answer()
    if (this.failing.has(id)) throw new InspectError('the swarm does not have a leader')
    return this.services.get(id)
  }

  async subscribe(onChange: OnEngineEvent, onEnd: (reason: Error) => void): Promise<Subscription> {
    this.#answer()
    this.subscriptions++
    const listener = { onChange, onEnd }
    this.#listener = listener
    return {
      close: () => {
        if (this.#listener === listener) this.#listener = undefined
      },
    }
  }

  /** @param id also its name */
  run(id: string, port: number, more: Partial<Container> = {}): void {
    this.containers.set(id, {
      id,
      name: id,
      hostname: id,
      image: 'library/redis:7',
      env: [],
      labels: {},
      state: { running: true, paused: false, exitCode: 0 },
      exposed: [{ containerPort: 6379, protocol: 'tcp' }],
      published: [{ containerPort: 6379, protocol: 'tcp', bindings: [{ address: '', hostPort: port }] }],
      networkMode: 'bridge',
      networks: [{ name: 'bridge', id: 'b', address: '172.17.0.2', address6: '' }],
      health: undefined,
      startedAt: 'once',
      stop: { signal: 15, timeout: 10_000 },
      ...more,
    })
    this.#listener?.onChange(id)
  }

  change(id: string, change: (container: Container) => void): void {
    change(this.containers.get(id)!)
    this.#listener?.onChange(id)
  }

  signal(id: string, signal: string): void {
    this.#listener?.onChange(id, signalNumber(signal))
  }

  end(id: string, exitCode = 0): void {
    this.change(id, (container) => {
      container.state = { running: false, paused: false, exitCode }
      container.published = []
    })
  }

  /** Sends only the exit event, as engines do before their clean-up. */
  die(id: string, exitCode: number): void {
    this.#listener?.onChange(id, undefined, exitCode)
  }

  /** The program ends by itself or by a signal, and Docker cleans up. */
  exit(id: string, exitCode: number, more: Partial<Container['state']> = {}): void {
    this.die(id, exitCode)
    this.change(id, (container) => {
      container.state = { running: false, paused: false, exitCode, ...more }
      container.requested ??= container.published
      container.published = []
    })
  }

  /** `docker stop`, or Docker's stop of each container when it shuts down. */
  stop(id: string, exitCode: number, signal = 'TERM'): void {
    this.signal(id, signal)
    this.exit(id, exitCode)
    this.#listener?.onChange(id, undefined, undefined, true)
  }

  remove(id: string): void {
    this.containers.delete(id)
    this.#listener?.onChange(id)
  }

  /** Stops the daemon, which ends the event stream. */
  lose(): void {
    this.down = true
    const listener = this.#listener
    this.#listener = undefined
    listener?.onEnd(new Error('aborted'))
  }

  /** Sends no events from now on. */
  goSilent(): void {
    this.#listener = undefined
  }

  #answer(): void {
    if (this.down) throw new Error('connect ENOENT /var/run/docker.sock')
  }
}

/** A registrator whose clock `pass` moves. */
export class Bench {
  readonly engine = new EngineDouble()
  readonly agent: AgentDouble
  readonly lines: string[] = []
  readonly registrator: Registrator
  /** A sync without events, for tests of `-once` and `explain`. */
  readonly oneShot: ServiceSync
  now = 0

  constructor(
    options: Partial<Omit<RegistratorOptions, 'rules'>> & {
      rules?: Partial<RegistratorOptions['rules']>
      agent?: AgentDouble
      ttl?: number
    } = {},
  ) {
    this.agent = options.agent ?? new AgentDouble()
    const all: RegistratorOptions = {
      engine: this.engine,
      client: new Client({ base: 'http://agent:8500', fetch: this.agent.fetch }),
      hostname: undefined,
      isAgentLocal: false,
      id: 'registrator',
      adopt: false,
      reconcileInterval: 3000,
      resync: 0,
      ttlRefresh: 2000,
      random: { fraction: () => 0.5 },
      log: (level, message) => this.lines.push(`${level}: ${message}`),
      clock: () => this.now,
      wallClock: () => this.now,
      dryRun: false,
      fetchPage: async () => '',
      ...options,
      rules: {
        ...usualRules,
        ttl: options.ttl ?? 0,
        ...options.rules,
      },
    }
    this.registrator = new Registrator(all)
    this.oneShot = new ServiceSync(all, new Metrics())
  }

  /** Moves the clock, and lets pending work finish at each step. */
  async pass(millis: number): Promise<void> {
    const end = this.now + millis
    do {
      this.now = Math.min(this.now + 50, end)
      this.registrator.tick(this.now)
      for (let turn = 0; turn < 12; turn++) await new Promise<void>((resolve) => setImmediate(resolve))
    } while (this.now < end)
  }

  /** Status and output of redis.0's Docker check; undefined: no such check. */
  get condition(): string | undefined {
    const check = this.agent.checks['service:host1:redis.0:6379:docker']
    return check && `${check.Status}: ${check.Output}`
  }

  /** `id name address:port` of everything registered. */
  get registered(): string[] {
    return Object.values(this.agent.services)
      .map(({ ID, Service, Address, Port }) => `${ID} ${Service} ${Address}:${Port}`)
      .sort()
  }
}
