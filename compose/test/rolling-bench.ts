/**
 * Runs `docker rollcall compose up -d` with ROLLCALL_ROLLING=1 against the doubles, and checks the promises of a rolling update after each
 * change of a container. The containers have no networks, so their names and the catalog tell which containers get traffic.
 */
import assert from 'node:assert/strict'
import type { Server } from 'node:http'
import { containerMarks, dockerCheckId } from 'registry/container-marks'
import type { Engine } from 'rollcall-core/engine/engine'
import { PluginError } from 'rollcall-core/model/errors'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { changeProject } from '../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import type { LocalProject } from '../deploy/src/cli/commands/local-project.ts'
import { reviewUp } from '../deploy/src/cli/commands/up-review.ts'
import type { PendingWork } from '../deploy/src/operations/projects/pending-work.ts'
import { modelWith } from '../deploy/src/proxy/variables.ts'
import type { ContainerDouble } from './container-double.ts'
import type { Interceptor } from './engine-double.ts'
import { ProxyBench } from './proxy-bench.ts'
import type { Services } from './rolling-projects.ts'
import type { SimulatedClock } from './simulated-clock.ts'

export interface ComposeRun {
  project: ComposeProject & { services: Services }
  directory: string
  /** The proxy, and a client of the proxy. */
  server: Server
  client: Engine
  clock: SimulatedClock
}

/** Performs `up -d`. @returns the exit status */
export type Compose = (run: ComposeRun) => Promise<number>

const registratorDelay = 300
const traefikDelay = 2000

const serviceOf = ({ Labels }: ContainerDouble): string => Labels['com.docker.compose.service'] ?? ''
const getsTraffic = ({ isRunning, name }: ContainerDouble): boolean =>
  isRunning && !/\.rollcall-(starting|stopping)$/.test(name)

export class RollingBench extends ProxyBench {
  /** Whether `up` uses the cache in DOCKER_CONFIG. */
  remembersUps = false
  /** The release that the cache knows. Default: this release. */
  pluginVersion: string | undefined
  commit: string | undefined
  pending: PendingWork | undefined
  editsDuringUp: Partial<LocalProject> = {}
  override usesSockets = false
  directory = '/home/shop'
  isRolling = true
  /** The value of ROLLCALL_BACKUP. */
  defaultBackup: string | undefined
  /** The value of ROLLCALL_FAILOVER. */
  defaultFailover: boolean | undefined
  /** The value of ROLLCALL_REQUIRE_BACKUP. */
  requiresBackup = true
  /** Whether each mount must keep its place. */
  checksData = true
  /** The services that the command line names. */
  selection: string[] | undefined
  /** For each service, how many ready containers must get traffic at any time. */
  servingMin: Record<string, number> = {}
  /** Each container's changes during the latest command. */
  readonly timeline: { at: number; line: string }[] = []
  readonly #compose: Compose
  readonly #violations = new Set<string>()
  readonly #lines = new Map<ContainerDouble, string>()
  /** The host and source of each writable mount, by service and target. */
  readonly #data = new Map<string, string>()
  /** The containers to which Traefik sends requests. */
  readonly #backends = new Set<ContainerDouble>()

  constructor(compose: Compose, hostCount?: number) {
    super(hostCount)
    this.#compose = compose
    for (const engine of this.engines) engine.onChange = () => this.#observe()
  }

  /** Without the helper containers. */
  get containers(): ContainerDouble[] {
    return this.engines.flatMap(({ containers }) => containers.filter(serviceOf))
  }

  /** `NAME vVERSION STATE` for each container. */
  states(): string[] {
    return this.containers.map(lineOf).sort()
  }

  /** Receives the requests to all engines and to the agent. */
  intercept(interceptor: Interceptor): void {
    for (const double of [...this.engines, this.agent]) double.intercept = interceptor
  }

  /** Fails if a promise was broken. @returns the exit status */
  async deploy(services: Services, ...flags: string[]): Promise<number> {
    const project = { name: 'shop', services, volumes: { rows: { name: 'shop_rows' } } }
    return this.runCompose(project, ['up', '-d', ...flags], this.#compose, this.selection)
  }

  /** Like `deploy`, for any command that changes a project. An error becomes the last line of the log. */
  async runCompose(
    project: ComposeRun['project'],
    args: string[],
    compose: Compose,
    selection?: string[],
  ): Promise<number> {
    const local = {
      project,
      directory: this.directory,
      services: selection ?? Object.keys(project.services),
      commit: this.commit,
      isRolling: this.isRolling,
      defaultBackup: modelWith(project, this.directory, {}).defaultBackup ?? this.defaultBackup,
      defaultFailover: this.defaultFailover,
      requiresBackup: this.requiresBackup,
      removesOrphans: args.includes('--remove-orphans'),
    }
    const parsed = parseComposeArguments(args)
    const { clock } = this
    const { log } = console
    this.log.length = this.timeline.length = 0
    console.log = () => {}
    const status = await this.command(async (client, context, proxy) => {
      const { deployments } = context
      const copy = structuredClone(local)
      const readAgain = async () => ({ ...copy, ...this.editsDuringUp })
      const review =
        this.remembersUps && parsed.command === 'up'
          ? await reviewUp(context, parsed, Promise.resolve(local), readAgain, this.pluginVersion)
          : undefined
      this.pending = review?.pending
      if (parsed.command !== 'up') deployments.announcement = { ...local, hosts: {} }
      return changeProject(
        proxy,
        parsed,
        local,
        () => compose({ project, directory: this.directory, client, server: proxy.server, clock }),
        review,
      )
    })
      .catch((error) => {
        // The plugin prints any other error with a stack trace.
        if (!(error instanceof PluginError)) throw error
        this.log.push(error.message)
        return 1
      })
      .finally(() => {
        console.log = log
      })
    await clock.pause(10_000)
    await this.agent.expireSessions()
    this.assertPromisesKept()
    return status
  }

  assertPromisesKept(): void {
    assert.equal(this.#violations.size, 0, [...this.#violations, this.report()].join('\n'))
  }

  report(): string {
    return [...this.timeline.map(({ at, line }) => `${at} ms: ${line}`), ...this.log].join('\n')
  }

  #observe(): void {
    for (const { name, containers } of this.engines)
      for (const container of containers.filter(serviceOf)) {
        const line = lineOf(container)
        if (this.#lines.get(container) === line) continue
        this.#lines.set(container, line)
        this.timeline.push({ at: this.clock.now(), line })
        if (container.variable('SERVICE_NAME')) this.#register(name, container)
      }
    this.#checkTraffic()
    if (this.checksData) this.#checkData()
  }

  /** Stands in for the registrator and for Traefik, which both lag behind Docker. */
  #register(Node: string, container: ContainerDouble): void {
    const { Id, isRunning } = container
    const isPassing = getsTraffic(container) && container.isReady
    const Service = { ID: Id, Service: serviceOf(container), Meta: { [containerMarks.container]: Id.slice(0, 12) } }
    const Check = {
      CheckID: dockerCheckId(Id),
      Name: 'Docker',
      ServiceID: Id,
      Status: isPassing ? 'passing' : 'critical',
    }
    const body = JSON.stringify(isRunning ? { Node, Address: '192.0.2.1', Service, Check } : { Node, ServiceID: Id })
    this.clock.after(registratorDelay, () =>
      this.agent.json(`/v1/catalog/${isRunning ? 'register' : 'deregister'}`, 'PUT', body),
    )
    this.clock.after(registratorDelay + traefikDelay, () => {
      if (isPassing) this.#backends.add(container)
      else this.#backends.delete(container)
      this.#checkTraffic()
    })
  }

  #checkTraffic(): void {
    for (const [service, count] of Object.entries(this.servingMin)) {
      const isOwn = (container: ContainerDouble): boolean => serviceOf(container) === service
      const own = this.containers.filter(isOwn)
      const require = (path: string, targets: ContainerDouble[]): void => {
        if (targets.length < count) this.#violations.add(`${path} leads to ${targets.length} containers of ${service}`)
        if (targets.some(({ isReady }) => !isReady))
          this.#violations.add(`${path} leads to a container of ${service} that is not ready`)
      }
      require('the network', own.filter(getsTraffic))
      if (own[0]?.variable('SERVICE_NAME')) require('Traefik', [...this.#backends].filter(isOwn))
    }
  }

  #checkData(): void {
    const writers = new Set<string>()
    for (const { name, containers } of this.engines)
      for (const container of containers.filter(({ starts }) => starts > 0))
        for (const { Destination, Source } of container.Mounts.filter(({ RW }) => RW)) {
          const [mount, place] = [`${Destination} of ${serviceOf(container)}`, `${name}:${Source}`]
          if (!this.#data.has(mount)) this.#data.set(mount, place)
          if (this.#data.get(mount) !== place) this.#violations.add(`${mount} has other data`)
          if (!container.isRunning && container.hostConfig.RestartPolicy?.Name !== 'always') continue
          if (writers.has(mount)) this.#violations.add(`two containers write to ${mount}, now or after a reboot`)
          writers.add(mount)
        }
    const places = this.engines.flatMap(({ name, paths }) => [...paths].map((path) => `${name}:${path}`))
    for (const [mount, place] of this.#data) if (!places.includes(place)) this.#violations.add(`${mount} was removed`)
  }
}

const lineOf = (container: ContainerDouble): string =>
  `${container.name.replace('shop-', '')} v${container.variable('VERSION')} ${container.isReady ? 'ready' : container.State}`
