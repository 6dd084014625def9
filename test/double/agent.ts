/**
 * An in-memory agent for tests of its clients: services, checks, and KV with blocking queries, with responses as recorded from
 * Consul 1.8.7. One node and no clock: TTLs never expire, and a blocking query waits until something changes.
 */
import { Hono } from 'hono'
import type {
  AgentServiceShape,
  CatalogServiceShape,
  CheckRegistration,
  CheckShape,
  Fetch,
  ServiceRegistration,
} from 'registry/client'

export class AgentDouble {
  readonly app = new Hono()
  /** All write requests, like `PUT /v1/agent/service/register`. */
  readonly writes: string[] = []
  readonly reads: string[] = []
  /** Why clients wrote, where they said so. */
  readonly reasons: string[] = []
  services: Record<string, AgentServiceShape> = {}
  checks: Record<string, CheckShape> = {}
  kv = new Map<string, { value: string; index: number }>()
  node = 'host1'
  address = '10.0.77.22'
  /** Registrations for which this returns true get status 400. */
  rejects: (service: ServiceRegistration) => boolean = () => false
  /** All write requests get status 403. */
  deniesWrites = false
  #index = 10
  #down = new AbortController()
  #wake = new Set<() => void>()

  constructor() {
    const { app } = this
    app.use(async (context, next) => {
      const line = `${context.req.method} ${decodeURIComponent(context.req.path)}`
      ;(context.req.method === 'GET' ? this.reads : this.writes).push(line)
      const reason = context.req.query('reason')
      if (reason !== undefined) this.reasons.push(reason)
      if (this.deniesWrites && context.req.method !== 'GET') return context.text('Permission denied', 403)
      await next()
    })
    app.get('/v1/status/leader', (context) => context.json(`${this.address}:8300`))
    app.get('/v1/agent/self', (context) => context.json({ Member: { Name: this.node, Addr: this.address } }))
    app.get('/v1/agent/services', (context) => context.json(this.services))
    app.get('/v1/agent/checks', (context) => context.json(this.checks))
    app.put('/v1/agent/service/register', async (context) => {
      const service = await context.req.json<ServiceRegistration>()
      if (this.rejects(service)) return context.text('Invalid service', 400)
      this.#register(service, context.req.query('replace-existing-checks') !== undefined)
      return context.body('')
    })
    app.put('/v1/agent/service/deregister/:id', (context) => {
      this.#deregister(context.req.param('id'))
      return context.body('')
    })
    app.put('/v1/agent/check/update/:id', async (context) => {
      const check = this.checks[context.req.param('id')]
      if (check === undefined) {
        return context.text(`CheckID "${context.req.param('id')}" does not have associated TTL`, 500)
      }
      const { Status, Output } = await context.req.json<{ Status: string; Output: string }>()
      Object.assign(check, { Status, Output })
      return context.body('')
    })
    app.put('/v1/agent/check/register', async (context) => {
      const { ID, ...check } = await context.req.json<CheckRegistration & { ID?: string }>()
      // The field is `ID` here, and `CheckID` inside a service's registration.
      if ('CheckID' in check) return context.text('Request decode failed: json: unknown field "CheckID"', 400)
      const service = this.services[check.ServiceID ?? '']
      if (service === undefined) return context.text(`ServiceID "${check.ServiceID}" does not exist`, 500)
      this.#check(ID ?? check.Name ?? '', { Name: service.Service }, service.ID, check)
      return context.body('')
    })
    app.put('/v1/agent/check/deregister/:id', (context) => {
      delete this.checks[context.req.param('id')]
      return context.body('')
    })
    app.put('/v1/agent/check/fail/:id', (context) => {
      const check = this.checks[context.req.param('id')]
      if (check === undefined) {
        return context.text(`CheckID "${context.req.param('id')}" does not have associated TTL`, 500)
      }
      Object.assign(check, { Status: 'critical', Output: context.req.query('note') ?? '' })
      return context.body('')
    })
    app.put('/v1/agent/check/pass/:id', (context) => {
      const check = this.checks[context.req.param('id')]
      if (check === undefined) {
        return context.text(`CheckID "${context.req.param('id')}" does not have associated TTL`, 500)
      }
      check.Status = 'passing'
      return context.body('')
    })
    app.get('/v1/catalog/service/:name', (context) => {
      context.header('X-Consul-Index', String(this.#index))
      return context.json(this.#instances(context.req.param('name')))
    })
    app.get('/v1/health/service/:name', (context) => {
      context.header('X-Consul-Index', String(this.#index))
      return context.json(
        this.#instances(context.req.param('name')).map(({ Node, Address, ServiceID }) => ({
          Node: { Node, Address },
          Service: this.services[ServiceID],
          Checks: Object.values(this.checks).filter((check) => check.ServiceID === ServiceID),
        })),
      )
    })
    app.put('/v1/kv/:key', async (context) => {
      this.put(context.req.param('key'), await context.req.text())
      return context.json(true)
    })
    app.get('/v1/kv/:key', async (context) => {
      const asked = Number(context.req.query('index') ?? 0)
      if (asked > 0 && asked >= this.#index) await this.#changed(context.req.raw.signal)
      const pairs = [...this.kv].filter(([key]) => key.startsWith(context.req.param('key'))).sort()
      context.header('X-Consul-Index', String(this.#index))
      if (pairs.length === 0) return context.body('', 404)
      return context.json(
        pairs.map(([Key, { value, index }]) => ({
          LockIndex: 0,
          Key,
          Flags: 0,
          Value: btoa(String.fromCharCode(...new TextEncoder().encode(value))),
          CreateIndex: index,
          ModifyIndex: index,
        })),
      )
    })
  }

  /** Transport for a `Client` in the same process. */
  readonly fetch: Fetch = (url, init) => {
    const signal = AbortSignal.any([this.#down.signal, ...(init.signal === undefined ? [] : [init.signal])])
    return new Promise((resolve, reject) => {
      if (signal.aborted) reject(signal.reason)
      signal.addEventListener('abort', () => reject(signal.reason), { once: true })
      if (!signal.aborted) Promise.resolve(this.app.request(url, init)).then(resolve, reject)
    })
  }

  /** While true, refuses connections; requests in flight fail. */
  set down(down: boolean) {
    if (down) this.#down.abort(new TypeError('fetch failed', { cause: new Error('connect ECONNREFUSED') }))
    else this.#down = new AbortController()
  }

  put(key: string, value: string): void {
    this.#bump()
    this.kv.set(key, { value, index: this.#index })
  }

  remove(key: string): void {
    this.#bump()
    this.kv.delete(key)
  }

  /** Restarts with an empty disk; open connections break. */
  loseState(): void {
    this.down = true
    this.down = false
    this.services = {}
    this.checks = {}
    this.kv.clear()
    this.#index = 1
  }

  #register(service: ServiceRegistration, replaceChecks: boolean): void {
    const id = service.ID || service.Name
    this.services[id] = {
      ID: id,
      Service: service.Name,
      Tags: service.Tags ?? [],
      Meta: service.Meta ?? {},
      Port: service.Port ?? 0,
      Address: service.Address ?? '',
      Weights: service.Weights ?? { Passing: 1, Warning: 1 },
      ...(service.TaggedAddresses === undefined ? {} : { TaggedAddresses: service.TaggedAddresses }),
      EnableTagOverride: service.EnableTagOverride ?? false,
    }
    const checks = [...(service.Checks ?? []), ...(service.Check === undefined ? [] : [service.Check])]
    const ids = checks.map((check, at) => check.CheckID ?? `service:${id}${checks.length > 1 ? `:${at + 1}` : ''}`)
    if (replaceChecks) {
      for (const check of Object.values(this.checks)) {
        if (check.ServiceID === id && !ids.includes(check.CheckID)) delete this.checks[check.CheckID]
      }
    }
    for (const [at, check] of checks.entries()) this.#check(ids[at] as string, service, id, check)
    this.#bump()
  }

  #check(id: string, service: ServiceRegistration, serviceId: string, check: CheckRegistration): void {
    this.checks[id] = {
      Node: this.node,
      CheckID: id,
      Name: check.Name ?? `Service '${service.Name}' check`,
      Status: this.checks[id]?.Status ?? check.Status ?? 'critical',
      Notes: check.Notes ?? '',
      Output: '',
      ServiceID: serviceId,
      ServiceName: service.Name,
      Type: check.TTL !== undefined ? 'ttl' : check.HTTP !== undefined ? 'http' : 'tcp',
    }
  }

  #deregister(id: string): void {
    delete this.services[id]
    for (const check of Object.values(this.checks)) if (check.ServiceID === id) delete this.checks[check.CheckID]
    this.#bump()
  }

  #instances(name: string): CatalogServiceShape[] {
    return Object.values(this.services)
      .filter((service) => service.Service === name)
      .map((service) => ({
        ID: '',
        Node: this.node,
        Address: this.address,
        Datacenter: 'dc1',
        TaggedAddresses: null,
        NodeMeta: null,
        ServiceID: service.ID,
        ServiceName: service.Service,
        ServiceTags: service.Tags ?? [],
        ServiceAddress: service.Address,
        ServicePort: service.Port,
        ServiceMeta: service.Meta,
      }))
  }

  #bump(): void {
    this.#index++
    for (const wake of this.#wake) wake()
  }

  #changed(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        this.#wake.delete(wake)
        resolve()
      }
      this.#wake.add(wake)
      signal.addEventListener('abort', wake, { once: true })
    })
  }
}
