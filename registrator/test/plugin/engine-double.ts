/** An in-memory Docker engine with containers, volumes and files, on a loopback port. It has every image. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import net from 'node:net'
import { type HttpBindings, serve } from '@hono/node-server'
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response'
import { Hono } from 'hono'
import type { ContainerRequest, ContainerSummary, Volume } from '../../src/plugin/engines/docker-shapes.ts'
import { Engine } from '../../src/plugin/engines/engine.ts'
import { matchesFilters } from '../../src/plugin/projects/list-filters.ts'
import { requestedMounts } from '../../src/plugin/projects/requested-project.ts'

export async function dial(port: number) {
  const socket = net.connect({ host: '127.0.0.1', port, allowHalfOpen: true })
  await once(socket, 'connect')
  return socket
}

export class EngineDouble {
  readonly name: string
  containers: ContainerSummary[] = []
  readonly volumes = new Map<string, Volume>()
  /** The paths that exist and are not empty. A container writes to its writable mounts when it starts. */
  readonly paths = new Set<string>()
  /** All requests other than GET. */
  readonly changes: string[] = []
  /** The response to the latest request for events. */
  events!: ServerResponse
  readonly networks: object[] = []
  readonly listQueries: string[] = []
  apiVersion = '1.51'
  isDown = false
  /** Whether containers exit as soon as they start. */
  crashes = false
  /** The requests that fail as they do on a read-only disk, matched against `METHOD /path`. */
  failing: RegExp | undefined
  /** By container ID. */
  readonly requests = new Map<string, ContainerRequest>()
  readonly #app = new Hono<{ Bindings: HttpBindings }>()
  readonly server = serve({ fetch: this.#app.fetch, hostname: '127.0.0.1', port: 0 })

  constructor(name: string) {
    this.name = name
    const app = this.#app
    const find = (reference: string) =>
      this.containers.find(({ Id, Names }) => Id === reference || Names.includes(`/${reference}`))
    const matching = (url: string, Labels: Volume['Labels']) =>
      matchesFilters(new URL(url).search, { id: '', names: [], labels: Labels ?? {} })
    app.use(async (c, next) => {
      const { req } = c
      if (this.failing?.test(`${req.method} ${req.path}`)) return c.json({ message: 'read-only file system' }, 500)
      if (req.method !== 'GET') this.changes.push(`${req.method} ${req.path}`)
      await next()
    })
    app.notFound((c) => c.json({ message: 'not found' }, 404))
    app.get('/_ping', (c) => c.text('OK', 200, { 'api-version': this.apiVersion }))
    app.get('/info', (c) => c.json({ Architecture: 'x86_64', Labels: [] }))
    app.get('/events', (c) => {
      this.events = c.env.outgoing.writeHead(200, { 'content-type': 'application/json' })
      this.events.flushHeaders()
      return RESPONSE_ALREADY_SENT
    })
    app.get('/networks', (c) => c.json(this.networks))
    app.get('/networks/:name', (c) => c.json(this.networks[0]))
    app.get('/images/*', (c) => c.json({ Id: 'sha256:1', Architecture: 'amd64', RootFS: {} }))
    app.get('/containers/json', (c) => {
      this.listQueries.push(new URL(c.req.url).search)
      return c.json(this.containers.filter(({ Labels }) => matching(c.req.url, Labels)))
    })
    app.post('/containers/create', async (c) => c.json(this.create(c.req.query('name') ?? '', await c.req.json()), 201))
    app.get('/containers/:id/json', (c) => {
      const found = find(c.req.param('id'))
      if (found === undefined) return c.notFound()
      const { HostConfig = {}, NetworkingConfig: _, ...Config } = this.requests.get(found.Id) ?? (found as never)
      const State = {
        Status: found.State,
        Running: found.State === 'running',
        ExitCode: 1,
        Health: 'Healthcheck' in Config ? { Status: 'healthy' } : null,
      }
      const Created = new Date(found.Created * 1000)
      return c.json({ ...found, Created, Name: found.Names[0], Image: found.ImageID, Config, HostConfig, State })
    })
    app.post('/containers/:id/rename', (c) => {
      find(c.req.param('id'))!.Names = [`/${c.req.query('name')}`]
      return c.body(null, 204)
    })
    app.post('/containers/:id/start', (c) => {
      this.start(find(c.req.param('id'))!)
      return c.body(null, 204)
    })
    app.post('/containers/:id/update', (c) => c.json({}))
    app.post('/containers/:id/stop', (c) => c.body(null, 204))
    app.delete('/containers/:id', (c) => {
      this.containers = this.containers.filter((each) => each !== find(c.req.param('id')))
      return c.body(null, 204)
    })
    app.get('/volumes', (c) =>
      c.json({ Volumes: [...this.volumes.values()].filter((each) => matching(c.req.url, each.Labels)) }),
    )
    app.post('/volumes/create', async (c) => c.json(this.createVolume(await c.req.json()), 201))
    app.get('/volumes/:name', (c) =>
      this.volumes.has(c.req.param('name')) ? c.json(this.volumes.get(c.req.param('name'))) : c.notFound(),
    )
    app.delete('/volumes/:name', (c) => {
      if (this.containers.some(({ Mounts }) => Mounts?.some(({ Name }) => Name === c.req.param('name'))))
        return c.json({ message: 'volume is in use' }, 409)
      this.volumes.delete(c.req.param('name'))
      this.paths.delete(`/volumes/${c.req.param('name')}`)
      return c.body(null, 204)
    })
  }

  engine() {
    return new Engine(this.name, async () => {
      if (this.isDown) throw new Error('no route to host')
      if (!this.server.listening) await once(this.server, 'listening')
      return dial((this.server.address() as net.AddressInfo).port)
    })
  }

  createVolume(request: Volume) {
    const volume = { Driver: 'local', ...request, Options: request.DriverOpts, Mountpoint: `/volumes/${request.Name}` }
    this.volumes.set(request.Name, volume)
    return volume
  }

  /** Like Docker, creates missing volumes. */
  create(name: string, request: ContainerRequest): ContainerSummary {
    const Mounts = requestedMounts(request).map(({ type, source, target, read_only }) => {
      if (type === 'volume' && !this.volumes.has(source)) this.createVolume({ Name: source })
      const place = type === 'volume' ? { Name: source, Source: `/volumes/${source}` } : { Source: source }
      return { Type: type, ...place, Destination: target, RW: !read_only }
    })
    const container = {
      ...{ Id: randomBytes(32).toString('hex'), Names: [`/${name}`], Image: request.Image, ImageID: 'sha256:1' },
      ...{ Created: Date.now(), State: 'created', Status: 'Created', Labels: request.Labels, Mounts },
      ...{ Ports: [], NetworkSettings: { Networks: {} } },
    }
    this.containers.push(container)
    this.requests.set(container.Id, request)
    return container
  }

  start(container: ContainerSummary) {
    Object.assign(
      container,
      this.crashes ? { State: 'exited', Status: 'Exited (1)' } : { State: 'running', Status: 'Up' },
    )
    for (const { Source, RW } of container.Mounts ?? []) if (RW) this.paths.add(Source)
  }
}
