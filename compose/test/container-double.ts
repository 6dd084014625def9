/**
 * A container of the engine double. The public fields are its entry in Docker's list. Variables describe its program, which listens on
 * port 80 and passes its health check once it is ready:
 *
 *   READY_AFTER    milliseconds, or `never`. Default: at once
 *   EXIT_AFTER     milliseconds. Default: never
 *   EXIT_STATUS    Default: 1
 *   OUTPUT         its log, as a line of JSON
 */
import { randomBytes } from 'node:crypto'
import type { ContainerRequest, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import type { SimulatedClock } from './simulated-clock.ts'

export interface Creation extends ContainerRequest {
  Env?: string[] | null
  Healthcheck?: { Test: string[] } | null
  HostConfig: ContainerRequest['HostConfig'] & { AutoRemove?: boolean; RestartPolicy?: { Name: string } }
}

const unhealthyAfter = 3000

export class ContainerDouble implements ContainerSummary {
  Id = randomBytes(32).toString('hex')
  Names: string[]
  Image: string
  ImageID = 'sha256:1'
  Created = Math.floor(Date.now() / 1000)
  State = 'created'
  Status = 'Created'
  Labels: ContainerSummary['Labels']
  Mounts: NonNullable<ContainerSummary['Mounts']>
  Ports: { PrivatePort: number; PublicPort: number; Type: string }[] = []
  NetworkSettings: { Networks: Record<string, object> } = { Networks: {} }
  readonly #request: Creation
  readonly #files = new Map<string, string>()
  #health: 'starting' | 'healthy' | 'unhealthy' = 'healthy'
  #exitStatus = 0
  #starts = 0

  constructor(name: string, request: Creation, mounts: ContainerDouble['Mounts']) {
    this.Names = [`/${name || this.Id.slice(0, 12)}`]
    this.Image = request.Image
    this.Labels = request.Labels
    this.Mounts = mounts
    this.#request = request
    for (const network of Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}))
      if (network !== 'none') this.NetworkSettings.Networks[network] = {}
  }

  get name(): string {
    return this.Names[0]!.slice(1)
  }

  /** The files that were copied into the container, by path. */
  get files(): Map<string, string> {
    return this.#files
  }

  get hostname(): string {
    return this.#request.Hostname || this.Id.slice(0, 12)
  }

  get hostConfig(): Creation['HostConfig'] {
    return this.#request.HostConfig
  }

  get isRunning(): boolean {
    return ['running', 'paused'].includes(this.State)
  }

  get isReady(): boolean {
    return this.State === 'running' && this.#health === 'healthy'
  }

  get processId(): number {
    return Number.parseInt(this.Id.slice(0, 6), 16)
  }

  get starts(): number {
    return this.#starts
  }

  /** The volumes that the request does not name. An inherited volume has a name there. */
  get anonymousVolumes(): string[] {
    const { Binds, Mounts } = this.hostConfig
    const named = [...(Binds ?? []).map((bind) => bind.split(':')[0]), ...(Mounts ?? []).map(({ Source }) => Source)]
    return this.Mounts.flatMap(({ Name }) => (Name && !named.includes(Name) ? Name : []))
  }

  get hostPorts(): string[] {
    return Object.values(this.hostConfig.PortBindings ?? {}).flatMap(
      (bindings) => bindings?.flatMap(({ HostPort }) => HostPort || []) ?? [],
    )
  }

  get #hasHealthCheck(): boolean {
    return (this.#request.Healthcheck?.Test[0] ?? 'NONE') !== 'NONE'
  }

  variable(name: string): string | undefined {
    return this.#request.Env?.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1)
  }

  /** @param onChange follows each change that happens later */
  start(clock: SimulatedClock, onChange: () => void): void {
    const run = ++this.#starts
    const after = (delay: number, change: () => void): void => {
      if (delay === 0) change()
      else
        clock.after(delay, () => {
          if (run !== this.#starts || !this.isRunning) return
          change()
          onChange()
        })
    }
    const [ready = '0', exit, status = '1'] = ['READY_AFTER', 'EXIT_AFTER', 'EXIT_STATUS'].map((name) =>
      this.variable(name),
    )
    this.State = 'running'
    this.#exitStatus = 0
    this.#setHealth('starting')
    if (ready === 'never') after(unhealthyAfter, () => this.#setHealth('unhealthy'))
    else after(Number(ready), () => this.#setHealth('healthy'))
    if (exit !== undefined) after(Number(exit), () => this.exit(Number(status)))
  }

  exit(status: number): void {
    this.State = 'exited'
    this.Status = `Exited (${status})`
    this.#exitStatus = status
    this.#health = 'unhealthy'
  }

  /** The response to `GET /containers/ID/json`. */
  details(): object {
    const { HostConfig, NetworkingConfig: _, Hostname: _requested, ...settings } = this.#request
    const Config = { Hostname: this.hostname, ...settings }
    const { Id, Mounts, NetworkSettings } = this
    const Health = this.#hasHealthCheck && this.State !== 'created' ? { Status: this.#health } : null
    const State = {
      Status: this.State,
      Running: this.isRunning,
      ExitCode: this.#exitStatus,
      Health,
      Pid: this.isRunning ? this.processId : 0,
      StartedAt: `${this.#starts}`,
    }
    const Created = new Date(this.Created * 1000)
    return { Id, Created, Name: this.Names[0], Image: this.ImageID, Config, HostConfig, State, Mounts, NetworkSettings }
  }

  #setHealth(health: 'starting' | 'healthy' | 'unhealthy'): void {
    this.#health = health
    this.Status = this.#hasHealthCheck ? `Up (${health === 'starting' ? 'health: starting' : health})` : 'Up'
  }
}
