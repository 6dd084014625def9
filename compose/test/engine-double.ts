/**
 * An in-memory Docker engine with containers, volumes and files, and with Docker's states and conflicts. Its networks have
 * no addresses, and it applies no restart policy. It shares no logic with the plugin, so that a mistake of the plugin cannot cancel itself out.
 * `engine-contract.ts` compares the double with Docker.
 */
import { randomBytes } from 'node:crypto'
import http, { type IncomingMessage } from 'node:http'
import { basename } from 'node:path'
import { type Duplex, PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { Engine } from 'rollcall-core/engine/engine'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable } from 'rollcall-core/model/errors'
import { connectInMemory, dial, type EngineRequest, portOf, streamOf } from './connections.ts'
import { ContainerDouble, type Creation } from './container-double.ts'
import { pack, unpack } from './file-archive.ts'
import type { ImageStore } from './image-store.ts'
import type { SimulatedClock } from './simulated-clock.ts'

/** Only a request whose response is `lost` takes effect. */
export type RequestFault = 'refused' | 'unreachable' | 'lost'
/** Receives `METHOD /path?query` before the request takes effect. */
export type Interceptor = (request: string) => RequestFault | undefined

export type Reply = [status: number, body?: unknown]
const failure = (status: number, message: string): Reply => [status, { message }]

interface NetworkDouble {
  Id: string
  Name: string
  Driver?: string
  Labels?: Record<string, string> | null
  IPAM?: unknown
}

export class EngineDouble {
  readonly name: string
  containers: ContainerDouble[] = []
  readonly volumes = new Map<string, Volume>()
  /** Without a store, every name stands for the same image. */
  images: ImageStore | undefined
  /** The paths that exist and are not empty. A container writes to its writable mounts when it starts. */
  readonly paths = new Set<string>()
  /** All requests other than GET. */
  readonly changes: string[] = []
  /** The response to the latest request for events. */
  events!: PassThrough
  readonly networks: NetworkDouble[] = []
  readonly listQueries: string[] = []
  /** The daemon's `log-driver` and `log-opts`. */
  logging: Creation['HostConfig']['LogConfig']
  apiVersion = '1.51'
  isDown = false
  /** Whether containers exit as soon as they start. */
  crashes = false
  /** The requests that fail as they do on a read-only disk, matched against `METHOD /path`. */
  failing: RegExp | undefined
  /** Stands for the network. */
  delay: (() => Promise<void>) | undefined
  intercept: Interceptor = () => undefined
  /** Lists a stopped container as running until the next request for that container, like Docker while it saves the new state. */
  hasSlowDisk = false
  #unsaved: ContainerDouble | undefined
  /** Called after each request other than GET, and when a container changes its state without a request. */
  onChange = (): void => {}
  /** Stands for the first action of a container's program. */
  onStart = (_container: ContainerDouble): void => {}
  /** The archive of a path that no client has copied into the container. */
  archiveOf = (_container: ContainerDouble, _path: string): Readable | undefined => undefined
  /** Returns the output of `docker exec`. */
  execute = (_command: string[]): string => ''
  /** Returns the exit status of a detached `docker exec`, or null while that command runs. */
  exitStatusOf = (_command: string[], container: ContainerDouble): number | null => (container.isReady ? 0 : 1)
  /** The commands of `docker exec`, by their IDs. */
  readonly execs: { command: string[]; container: ContainerDouble; isStarted: boolean }[] = []
  /** Where Docker keeps the files of a volume. */
  volumePath = (name: string): string => `/volumes/${name}`
  /** Whether a client waits for a response of the container. */
  isBusy = (_container: ContainerDouble): boolean => false
  readonly server = http.createServer(async (request, response) => {
    const reply = await this.#open({ method: request.method!, path: request.url!, body: request }).catch(() => {})
    if (reply === undefined) return void response.destroy()
    response.writeHead(reply.statusCode!, reply.headers).flushHeaders()
    reply.pipe(response).on('close', () => reply.destroy())
  })
  readonly #clock: SimulatedClock
  readonly #attachments = new Map<ContainerDouble, Duplex>()
  readonly #removalWaits: [ContainerDouble, PassThrough][] = []

  constructor(name: string, clock: SimulatedClock) {
    this.name = name
    this.#clock = clock
    this.server.on('upgrade', ({ url = '' }, socket) => {
      const container = this.find(url.split('/')[2]!)
      if (container?.Labels['rollcall.helper']) this.#attachHelper(container, socket)
    })
  }

  engine(usesSockets: boolean): Engine {
    const engine = new Engine(this.name, async () => {
      if (this.isDown) throw new Error('no route to host')
      return usesSockets ? dial(await portOf(this.server)) : connectInMemory(this.server)
    })
    if (!usesSockets) engine.open = (request) => this.#open(request)
    return engine
  }

  find(reference: string): ContainerDouble | undefined {
    return this.containers.find(({ Id, name }) => [Id, Id.slice(0, 12), name].includes(reference))
  }

  createVolume(request: Volume) {
    const volume = {
      Driver: 'local',
      CreatedAt: new Date(Date.now()).toISOString().replace(/\.\d+/, ''),
      ...request,
      Options: request.DriverOpts,
      Mountpoint: this.volumePath(request.Name),
    }
    this.volumes.set(request.Name, volume)
    return volume
  }

  /** Like Docker, creates missing volumes. */
  create(name: string, request: Creation): ContainerDouble {
    const binds = (request.HostConfig.Binds ?? []).map((bind) => {
      const [Source = '', Target = '', options = ''] = bind.split(':')
      return {
        Type: Source.startsWith('/') ? 'bind' : 'volume',
        Source,
        Target,
        ReadOnly: options.split(',').includes('ro'),
      }
    })
    const mounts = [...binds, ...(request.HostConfig.Mounts ?? [])].map(({ Type, Source = '', Target, ReadOnly }) => {
      const mount = { Type, Source, Destination: Target, RW: !ReadOnly }
      if (Type !== 'volume') return mount
      const Name = Source || randomBytes(32).toString('hex')
      if (!this.volumes.has(Name)) this.createVolume({ Name })
      return { ...mount, Name, Source: this.volumePath(Name) }
    })
    if (this.logging && !request.HostConfig.LogConfig?.Type) request.HostConfig.LogConfig = this.logging
    const container = new ContainerDouble(name, request, mounts)
    container.ImageID = this.images?.find(request.Image)?.Id ?? container.ImageID
    this.containers.push(container)
    return container
  }

  start(container: ContainerDouble): void {
    container.start(this.#clock, () => this.onChange())
    const attachment = this.#attachments.get(container)
    if (attachment) attachment.write(frameOf(1))
    else if (this.crashes) container.exit(1)
    for (const { Source, RW } of container.Mounts) if (RW) this.paths.add(Source)
    this.onStart(container)
  }

  /** Like `docker container prune`. Spares the stand-in for the network container, which really runs. */
  pruneContainers(): void {
    for (const each of this.containers) if (!each.isRunning && each.name !== 'network') this.#remove(each)
  }

  /** Like `docker network prune`. A running container keeps the private network. */
  pruneNetworks(): void {
    for (const each of this.networks.filter(({ Name }) => Name !== 'rollcall')) this.#removeNetwork(each)
  }

  /** Like `docker volume prune --all`. */
  pruneVolumes(): void {
    for (const name of this.volumes.keys()) this.#removeVolume(name)
  }

  async #open({ method, path, body }: EngineRequest): Promise<IncomingMessage> {
    if (this.delay) await this.delay()
    const json = body instanceof Readable ? await text(body) : Buffer.isBuffer(body) ? `${body}` : JSON.stringify(body)
    const target = path.replace(/^\/v1\.\d+/, '')
    const [route = '', query] = `${method} ${target}`.split('?')
    const fault = this.isDown
      ? 'unreachable'
      : this.failing?.test(route)
        ? 'refused'
        : this.intercept(`${method} ${target}`)
    if (fault === 'unreachable') throw new HostUnreachable(this.name, 'no route to host')
    const [statusCode, value] =
      fault === 'refused'
        ? failure(500, 'read-only file system')
        : this.#respond(
            route,
            new URLSearchParams(query),
            /\/(archive|build)$/.test(route) ? json : json && JSON.parse(json),
          )
    if (method !== 'GET' && fault !== 'refused') {
      this.changes.push(route)
      this.onChange()
    }
    if (fault === 'lost') throw new HostUnreachable(this.name, 'socket hang up')
    const headers = { 'api-version': this.apiVersion, 'content-type': 'application/json' }
    return Object.assign(value instanceof Readable ? value : streamOf(JSON.stringify(value) ?? ''), {
      statusCode,
      headers,
    }) as never
  }

  #respond(route: string, query: URLSearchParams, body: Creation & Volume): Reply {
    const reply = this.images?.respond(route, query, body)
    if (reply) return reply
    switch (route) {
      case 'HEAD /_ping':
      case 'GET /_ping':
        return [200]
      case 'GET /version':
        return [200, { ApiVersion: this.apiVersion, MinAPIVersion: '1.24', ...(this.images && { Arch: 'amd64' }) }]
      case 'GET /info':
        return [200, { Architecture: 'x86_64', Labels: [], DockerRootDir: '', LoggingDriver: this.logging?.Type }]
      case 'GET /events':
        this.events = new PassThrough()
        return [200, this.events]
      case 'GET /networks': {
        const { label = [] } = JSON.parse(query.get('filters') ?? '{}')
        return [200, filtered(this.networks, new URLSearchParams({ filters: JSON.stringify({ label }) }))]
      }
      case 'POST /networks/create': {
        const network = { Driver: 'bridge', ...body, Id: randomBytes(32).toString('hex') }
        this.networks.push(network)
        return [201, { Id: network.Id }]
      }
      case 'GET /containers/json':
        this.listQueries.push(`?${query}`)
        return [
          200,
          filtered(this.containers, query)
            .filter(({ isRunning }) => isRunning || isSet(query, 'all'))
            .map((each) => ({
              ...each,
              ...(each === this.#unsaved && { State: 'running' }),
              // Docker lists no path for a volume that the image declares.
              Mounts: each.Mounts.map((one) => (/^[0-9a-f]{64}$/.test(one.Name ?? '') ? { ...one, Source: '' } : one)),
            })),
        ]
      case 'POST /containers/create':
        return this.#nameConflict(query) ?? [201, { Id: this.create(query.get('name') ?? '', body).Id, Warnings: [] }]
      case 'GET /volumes':
        return [200, { Volumes: filtered([...this.volumes.values()], query) }]
      case 'POST /volumes/create':
        return [201, this.volumes.get(body.Name) ?? this.createVolume(body)]
    }
    const [method, kind, reference = '', action = ''] = route.split(/ ?\//)
    const container = kind === 'containers' && this.find(reference)
    if (container === this.#unsaved) this.#unsaved = undefined
    if (container) return this.#respondFor(container, `${method} /${action}`, query, body)
    if (kind === 'exec') return this.#respondForExec(Number(reference), action, body)
    if (kind === 'volumes' && this.volumes.has(reference))
      return method === 'DELETE' ? this.#removeVolume(reference) : [200, this.volumes.get(reference)]
    const network = kind === 'networks' && this.networks.find(({ Id, Name }) => [Id, Name].includes(reference))
    if (network) return method === 'DELETE' ? this.#removeNetwork(network) : [200, this.#detailsOf(network)]
    if (route === 'GET /images/json') return [200, []]
    if (method === 'POST' && kind === 'images' && action === 'tag') return [201]
    if (method === 'GET' && kind === 'images')
      return [200, { Id: 'sha256:1', Architecture: 'amd64', RootFS: {}, Config: {} }]
    return failure(404, 'not found')
  }

  #respondFor(container: ContainerDouble, route: string, query: URLSearchParams, body: object): Reply {
    switch (route) {
      case 'GET /json':
        return [200, container.details()]
      case 'GET /logs':
        return [200, Readable.from(container.variable('OUTPUT') ? [frameOf(container.variable('OUTPUT'))] : [])]
      case 'PUT /archive':
        container.files.set(...unpack(`${body}`, query.get('path') ?? ''))
        return [200]
      case 'GET /archive': {
        const path = query.get('path') ?? ''
        const content = container.files.get(path)
        const archive =
          content === undefined ? this.archiveOf(container, path) : streamOf(pack(basename(path), content))
        return archive === undefined ? failure(404, 'no such file') : [200, archive]
      }
      case 'POST /exec':
        if (!container.isRunning) return failure(409, 'the container is not running')
        this.execs.push({ command: (body as { Cmd: string[] }).Cmd, container, isStarted: false })
        return [201, { Id: `${this.execs.length - 1}` }]
      case 'POST /start':
        return container.isRunning ? [304] : this.#startIfPossible(container)
      case 'POST /restart':
        container.exit(0)
        return this.#startIfPossible(container)
      case 'POST /stop':
        if (!container.isRunning) return [304]
        container.exit(0)
        if (this.hasSlowDisk) this.#unsaved = container
        return [204]
      case 'POST /kill':
        if (!container.isRunning) return failure(409, 'the container is not running')
        container.exit(137)
        if (this.hasSlowDisk) this.#unsaved = container
        return [204]
      case 'POST /update':
        Object.assign(container.hostConfig, body)
        return [200, {}]
      case 'POST /rename': {
        if (query.get('name') === container.name) return failure(400, 'the container has that name already')
        const conflict = this.#nameConflict(query)
        if (conflict === undefined) container.Names = [`/${query.get('name')}`]
        return conflict ?? [204]
      }
      case 'POST /wait': {
        const response = new PassThrough()
        this.#removalWaits.push([container, response])
        return [200, response]
      }
      case 'DELETE /':
        if (container.isRunning && !isSet(query, 'force')) return failure(409, 'the container is running')
        this.#remove(container)
        if (isSet(query, 'v')) for (const name of container.anonymousVolumes) this.#removeVolume(name)
        return [204]
      default:
        return failure(404, 'not found')
    }
  }

  #respondForExec(id: number, action: string, body: object): Reply {
    const exec = this.execs[id]
    if (exec === undefined) return failure(404, 'no such exec instance')
    if (action === 'start') {
      exec.isStarted = true
      return (body as { Detach?: boolean }).Detach ? [200] : [200, streamOf(this.execute(exec.command))]
    }
    const ExitCode = exec.isStarted ? this.exitStatusOf(exec.command, exec.container) : null
    return [200, { Running: exec.isStarted && ExitCode === null, ExitCode }]
  }

  #nameConflict(query: URLSearchParams): Reply | undefined {
    return this.find(query.get('name') ?? '') && failure(409, `the name ${query.get('name')} is already in use`)
  }

  #startIfPossible(container: ContainerDouble): Reply {
    const usedPorts = this.containers.flatMap(({ isRunning, hostPorts }) => (isRunning ? hostPorts : []))
    if (container.hostPorts.some((port) => usedPorts.includes(port))) return failure(500, 'port is already allocated')
    if (container.hostConfig.NetworkMode?.startsWith('container:') && !this.#networkOwnerOf(container)?.isRunning)
      return failure(409, 'cannot join network of a non running container')
    const missing = Object.keys(container.NetworkSettings.Networks).find(
      (name) => !this.networks.some(({ Name }) => Name === name),
    )
    if (missing) return failure(404, `network ${missing} not found`)
    this.start(container)
    return [204]
  }

  #usersOf({ Name }: NetworkDouble): ContainerDouble[] {
    return this.containers.filter(({ isRunning, NetworkSettings }) => isRunning && Name in NetworkSettings.Networks)
  }

  #detailsOf(network: NetworkDouble): object {
    const users = this.#usersOf(network).map(({ Id, name }) => [Id, { Name: name }])
    return { ...network, ...(users.length > 0 && { Containers: Object.fromEntries(users) }) }
  }

  #removeNetwork(network: NetworkDouble): Reply {
    if (this.#usersOf(network).length > 0) return failure(403, `network ${network.Name} has active endpoints`)
    this.networks.splice(this.networks.indexOf(network), 1)
    return [204]
  }

  #networkOwnerOf({ hostConfig }: ContainerDouble): ContainerDouble | undefined {
    return this.find(hostConfig.NetworkMode?.split(':')[1] ?? '')
  }

  #remove(container: ContainerDouble): void {
    if (container.isRunning) container.exit(137)
    this.containers = this.containers.filter((each) => each !== container)
    this.#attachments.get(container)?.end()
    for (const [awaited, response] of this.#removalWaits) if (awaited === container) response.end()
  }

  #removeVolume(name: string): Reply {
    if (this.containers.some(({ Mounts }) => Mounts.some(({ Name }) => Name === name)))
      return failure(409, 'volume is in use')
    this.volumes.delete(name)
    this.paths.delete(this.volumePath(name))
    return [204]
  }

  /** Stands in for the program of `helper/perl/sockets.pl`, which answers each line with the sockets, and exits when its input ends. */
  #attachHelper(helper: ContainerDouble, socket: Duplex): void {
    const [listening, unanswered] = [
      [10, 80],
      [1, 80, 0, 9000, 5000],
    ]
    const owner = this.#networkOwnerOf(helper)
    this.#attachments.set(helper, socket)
    socket
      .on('error', () => {})
      .on('data', () =>
        socket.write(frameOf(owner?.isReady ? [listening, ...(this.isBusy(owner) ? [unanswered] : [])] : [])),
      )
      .on('end', () => (helper.isRunning && helper.hostConfig.AutoRemove ? this.#remove(helper) : socket.end()))
      .write('HTTP/1.1 101 UPGRADED\r\n\r\n')
  }
}

const isSet = (query: URLSearchParams, name: string): boolean => ['1', 'true'].includes(query.get(name) ?? '')

/** A line of standard output, shorter than 256 bytes. */
function frameOf(value: unknown): Buffer {
  const line = Buffer.from(`${JSON.stringify(value)}\n`)
  return Buffer.from([1, 0, 0, 0, 0, 0, 0, line.length, ...line])
}

/** An item needs all labels, and one value of each other filter. */
function filtered<T extends ContainerDouble | Volume | NetworkDouble>(items: T[], query: URLSearchParams): T[] {
  const filters = Object.entries<string[] | object>(JSON.parse(query.get('filters') ?? '{}'))
  return items.filter((item) =>
    filters.every(([filter, given]) => {
      const values: string[] = Array.isArray(given) ? given : Object.keys(given)
      if (filter === 'label') {
        const labels = Object.entries(item.Labels ?? {}).flatMap(([name, value]) => [name, `${name}=${value}`])
        return values.every((value) => labels.includes(value))
      }
      const names = 'Name' in item ? [item.Name] : [item.name, ...item.Names]
      if (filter === 'name') return values.some((value) => names.some((name) => name.match(value)))
      if (filter === 'volume' && 'Mounts' in item) return item.Mounts.some(({ Name = '' }) => values.includes(Name))
      if (filter === 'network' && 'Mounts' in item) return values.some((name) => name in item.NetworkSettings.Networks)
      throw new Error(`the engine double lacks the filter "${filter}". Add the filter to engine-double.ts`)
    }),
  )
}
