/**
 * Chaos test for several hosts, each with an engine, an agent and a registrator. Random actions hit the containers and these three
 * programs on all hosts in parallel. Then, in a quiet phase, every agent's catalog must converge to exactly what the engines run.
 * The expected services are computed from `docker inspect` by separate rules, not by the registrator's.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Random } from '../../registry/src/io/random.ts'
import { stopProcess } from './docker-daemon.ts'
import type { DockerHost } from './docker-host.ts'

/** Length of the quiet phase in seconds; after it, catalog and engines must agree. */
const exactWithin = 10
const containersMax = 10

/** Address of each service by id, like `10.0.79.11:8000`, followed by the status of its Docker check if it has one. */
type Services = Record<string, string>

export interface ChaosRound {
  /** Number of executed actions, by kind. */
  done: Map<string, number>
  containers: number
  /** Seconds of the quiet phase until catalog and engines agreed. */
  exactAfter: number
  /** The last difference before they agreed. */
  late: string
}

export class Chaos {
  readonly #hosts: readonly DockerHost[]
  readonly #random: Random
  readonly #names: Map<DockerHost, string[]>
  /** Log of this round's actions, printed when the test fails. */
  #history: string[] = []
  #done = new Map<string, number>()
  #noisy = false
  #count = 0

  constructor(hosts: readonly DockerHost[], seed: number) {
    this.#hosts = hosts
    this.#random = new Random(seed)
    this.#names = new Map(hosts.map((host) => [host, []]))
  }

  async begin(): Promise<void> {
    for (const host of this.#hosts) {
      await docker(host, 'network', 'create', 'inner')
      host.startRegistrator()
    }
  }

  /** @throws AssertionError when there is a difference after `exactWithin` seconds of silence */
  async round(seconds: number): Promise<ChaosRound> {
    this.#history = []
    this.#done = new Map()
    this.#noisy = true
    const loops = [
      ...this.#hosts.flatMap((host) => [1, 2].map(() => this.#repeat(() => this.#toContainer(host), 300))),
      this.#repeat(() => this.#toEngine(this.#randomHost()), 6_000),
      this.#repeat(() => this.#toAgent(this.#randomHost()), 6_000),
      this.#repeat(() => this.#toRegistrator(this.#randomHost()), 6_000),
    ]
    await Promise.race([pause(seconds * 1000), Promise.all(loops)])
    this.#noisy = false
    await Promise.all(loops)
    return { ...(await this.#compare()), done: this.#done }
  }

  /** Always waits for the whole quiet phase: a correct catalog must also stay correct. */
  async #compare(): Promise<Omit<ChaosRound, 'done'>> {
    const silentSince = performance.now()
    const silence = () => (performance.now() - silentSince) / 1000
    let exactAfter = Number.NaN
    let late = ''
    for (;;) {
      const last = silence() >= exactWithin
      const [expected, told] = await Promise.all([this.#expected(), this.#told()])
      const different = told.findIndex((each) => JSON.stringify(each) !== JSON.stringify(expected))
      if (different !== -1) {
        exactAfter = Number.NaN
        late = `${this.#hosts[different]?.name}: ${differenceOf(expected, told[different])}`
      } else if (Number.isNaN(exactAfter)) exactAfter = silence()
      if (last) {
        for (const [at, each] of told.entries()) {
          assert.deepEqual(each, expected, `as ${this.#hosts[at]?.name} tells it\n${this.#reasons()}`)
        }
        return { containers: Object.keys(expected).length, exactAfter, late }
      }
      await pause(500)
    }
  }

  async #expected(): Promise<Services> {
    return sorted(await Promise.all(this.#hosts.map(servicesOfEngine)))
  }

  /** The services of all nodes as each agent returns them; the error's text for an agent that does not answer. */
  #told(): Promise<(Services | string)[]> {
    const tell = async ({ client }: DockerHost) =>
      sorted(await Promise.all(this.#hosts.map(({ name }) => told(client, name))))
    return Promise.all(this.#hosts.map((host) => tell(host).catch(String)))
  }

  #reasons(): string {
    const logs = this.#hosts.map(
      ({ name, agent, registrator }) =>
        `${name}, registrator:\n${registrator?.output.slice(-6000)}\n${name}, agent:\n${agent?.output.slice(-6000)}`,
    )
    return `${this.#history.slice(-150).join('\n')}\n${logs.join('\n')}`
  }

  async #repeat(act: () => Promise<void>, pauseMax: number): Promise<void> {
    while (this.#noisy) {
      await act()
      if (this.#noisy) await pause(this.#random.between(0, pauseMax))
    }
  }

  #randomHost(): DockerHost {
    return this.#random.pick(this.#hosts) as DockerHost
  }

  #say(host: DockerHost, what: string, detail = ''): void {
    this.#done.set(what, (this.#done.get(what) ?? 0) + 1)
    this.#history.push(`${new Date().toISOString()} ${host.name} ${what} ${detail}`)
  }

  /** Executes one random container command. A command that fails, or finds no engine, is not counted. */
  async #toContainer(host: DockerHost): Promise<void> {
    const names = this.#names.get(host) as string[]
    const name = this.#random.pick(names)
    const wanted = this.#random.fraction() * containersMax
    if (name === undefined || names.length < wanted) return this.#create(host, names)
    const next = `c${++this.#count}`
    const actions: Record<string, string[]> = {
      start: ['start', name],
      stop: ['stop', '-t', '1', name],
      kill: ['kill', name],
      restart: ['restart', '-t', '0', name],
      pause: ['pause', name],
      unpause: ['unpause', name],
      rename: ['rename', name, next],
      connect: ['network', 'connect', 'inner', name],
      disconnect: ['network', 'disconnect', 'inner', name],
      remove: ['rm', '-f', name],
    }
    const [what, words] = this.#random.pick(Object.entries(actions)) as [string, string[]]
    try {
      await docker(host, ...words)
    } catch {
      return
    }
    this.#say(host, what, words.at(-1))
    const at = names.indexOf(name)
    if (what === 'remove') names.splice(at, 1)
    if (what === 'rename') names[at] = next
  }

  async #create(host: DockerHost, names: string[]): Promise<void> {
    const name = `c${++this.#count}`
    // If the engine chooses the port, it changes with every start.
    const port = this.#random.chance(0.5) ? '80' : `${8000 + this.#count}:80`
    const words = ['run', '-d', '--name', name, '-p', port]
    // A short-lived container must not restart automatically: it would keep changing in the quiet phase.
    const brief = this.#random.chance(0.2)
    if (!brief && this.#random.chance(0.3)) words.push('--restart=always')
    if (this.#random.chance(0.3)) words.push('-l', 'SERVICE_NETWORK=inner')
    if (this.#random.chance(0.2)) words.push('--health-cmd=true', '--health-interval=1s')
    names.push(name)
    try {
      await docker(host, ...words, 'small', ...(brief ? ['sleep', '0.3'] : []))
      this.#say(host, 'run', name)
    } catch {
      // The container may exist despite the error, so keep its name.
    }
  }

  async #toEngine(host: DockerHost): Promise<void> {
    const { engine } = host
    if (this.#random.chance(0.3)) {
      this.#say(host, 'hold engine')
      engine.signal('SIGSTOP')
      await pause(this.#random.between(0, 12_000))
      engine.signal('SIGCONT')
      return
    }
    const signal = this.#random.chance(0.5) ? 'SIGTERM' : 'SIGKILL'
    this.#say(host, 'end engine', signal)
    await engine.stop(signal)
    await pause(this.#random.between(0, 3_000))
    const lives = this.#random.chance(0.5)
    // Paused containers cannot end with their engine.
    if (!lives) engine.thaw()
    await engine.start(...(lives ? ['--live-restore'] : []))
    this.#say(host, 'engine is back')
  }

  async #toAgent(host: DockerHost): Promise<void> {
    const signal = this.#random.chance(0.5) ? 'SIGTERM' : 'SIGKILL'
    this.#say(host, 'end agent', signal)
    if (host.agent !== undefined) await stopProcess(host.agent, signal)
    await pause(this.#random.between(0, 3_000))
    await host.startAgent()
    this.#say(host, 'agent is back')
  }

  async #toRegistrator(host: DockerHost): Promise<void> {
    const signal = this.#random.chance(0.3) ? 'SIGTERM' : 'SIGKILL'
    this.#say(host, 'end registrator', signal)
    if (host.registrator !== undefined) await stopProcess(host.registrator, signal)
    await pause(this.#random.between(0, 3_000))
    host.startRegistrator()
  }
}

const run = promisify(execFile)

async function docker({ engine }: DockerHost, ...words: string[]): Promise<string> {
  const { stdout } = await run('docker', ['-H', engine.host, ...words], {
    timeout: 60_000,
    maxBuffer: 64 * 1024 * 1024,
  })
  return stdout.trim()
}

interface Inspected {
  Name: string
  State: { Running: boolean; Restarting: boolean; Paused: boolean; Health?: { Status: string } }
  Config: { Labels: Record<string, string> | null }
  NetworkSettings: {
    Ports: Record<string, { HostIp: string; HostPort: string }[] | null>
    Networks: Record<string, { IPAddress: string }>
  }
}

async function servicesOfEngine(host: DockerHost): Promise<Services> {
  const ids = await docker(host, 'ps', '-q')
  if (ids === '') return {}
  const inspected = JSON.parse(await docker(host, 'inspect', ...ids.split('\n'))) as Inspected[]
  const services: Services = {}
  for (const { Name, State, Config, NetworkSettings } of inspected) {
    const inner = NetworkSettings.Networks.inner?.IPAddress
    const published = NetworkSettings.Ports['80/tcp']?.[0]?.HostPort
    const place =
      Config.Labels?.SERVICE_NETWORK === undefined
        ? published && `${host.engine.address}:${published}`
        : inner && `${inner}:80`
    if (!place || State.Restarting) continue
    const health = { healthy: ' passing', unhealthy: ' critical', starting: ' critical' }[State.Health?.Status ?? '']
    services[`${host.name}:${Name.slice(1)}:80`] = place + (State.Paused ? ' critical' : (health ?? ''))
  }
  return services
}

async function told(client: DockerHost['client'], node: string): Promise<Services> {
  const [known, checks] = await Promise.all([client.catalog.node(node), client.health.node(node)])
  const ours = Object.values(known.value?.Services ?? {}).filter(({ Service }) => Service !== 'consul')
  return Object.fromEntries(
    ours.map(({ ID, Address, Port }) => {
      const check = checks.value.find(({ CheckID }) => CheckID === `service:${ID}:docker`)
      return [ID, `${Address}:${Port}${check === undefined ? '' : ` ${check.Status}`}`]
    }),
  )
}

function differenceOf(expected: Services, told: Services | string | undefined): string {
  if (typeof told !== 'object') return String(told)
  const ids = [...new Set([...Object.keys(expected), ...Object.keys(told)])].filter((id) => expected[id] !== told[id])
  return ids.map((id) => `${id} is ${told[id]} instead of ${expected[id]}`).join(', ')
}

function sorted(parts: readonly Services[]): Services {
  return Object.fromEntries(parts.flatMap((part) => Object.entries(part)).sort(([a], [b]) => (a < b ? -1 : 1)))
}
