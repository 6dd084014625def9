/**
 * Facts about the requests of the HTTP API, found by sending them to an agent without a cluster: what a token needs, as
 * `/v1/rollcall/acl/why` answers, and whether a request waits for a change.
 */

import { Telemetry } from '../../registry/src/agent/metrics/telemetry.ts'
import { SingleNode } from '../../registry/test/api/single-node.ts'
import { addToken } from '../../registry/test/api/token-with-rules.ts'
import { resourceSample } from '../../registry/test/resource-samples.ts'

interface EndpointFacts {
  /** `key:read`, `service:write`. Empty: none. */
  needs: string[]
  /** The query parameter with which the request waits for a change. */
  waitsWith?: 'index' | 'hash'
}

/** Sample bodies of requests whose permissions depend on them. */
const bodies: Record<string, unknown> = {
  'PUT /v1/catalog/register': { Node: 'n', Address: '192.0.2.1', Service: { Service: 'web' } },
  'PUT /v1/catalog/deregister': { Node: 'golden', ServiceID: 'web-1' },
  'PUT /v1/agent/service/register': { Name: 'web' },
  'PUT /v1/agent/check/register': { Name: 'c', TTL: '1m', ServiceID: 'web-1' },
  'PUT /v1/agent/check/update/:check_id': { Status: 'passing' },
  'POST /v1/query': { Name: 'q', Service: { Service: 'web' } },
  'PUT /v1/query/:query': { Name: 'q', Service: { Service: 'web' } },
  'PUT /v1/coordinate/update': { Node: 'golden', Coord: { Vec: [0, 0, 0, 0, 0, 0, 0, 0] } },
  'PUT /v1/txn': [
    { KV: { Verb: 'set', Key: 'a', Value: '' } },
    { Node: { Verb: 'set', Node: { Node: 'n', Address: '192.0.2.1' } } },
    { Service: { Verb: 'set', Node: 'golden', Service: { ID: 'web-1', Service: 'web' } } },
  ],
  'POST /v1/internal/acl/authorize': [],
  'PUT /v1/config': { Kind: 'service-defaults', Name: 'web' },
  'POST /v1/connect/intentions': { SourceName: 'b', DestinationName: 'web', Action: 'allow' },
  'PUT /v1/connect/intentions/:intention': { SourceName: 'a', DestinationName: 'web', Action: 'allow' },
  'PUT /v1/rollcall/notices/:program': [],
  'PUT /v1/rollcall/container-report': { projects: [], containers: [] },
  'PUT /v1/rollcall/resource-sample': resourceSample(),
  'PUT /v1/rollcall/network/host/:node': { PublicKey: `${'A'.repeat(43)}=`, Port: 51820 },
  'PUT /v1/rollcall/network/device/:name': { PublicKey: `${'E'.repeat(43)}=`, Host: 'golden' },
}

/** Everything but `acl`, with which a token needs nothing else. */
const rules = [
  ...['agent', 'event', 'key', 'node', 'query', 'service', 'session'].map(
    (name) => `${name}_prefix "" { policy = "write" }`,
  ),
  'service "web" { policy = "write" intentions = "write" }',
  'operator = "write"',
  'keyring = "write"',
].join('\n')

/** An agent that has one of everything, and all endpoints. */
export class ReferenceAgent {
  readonly #node: SingleNode
  /** Secret of a token that may do everything. */
  readonly #secret = 'ffffffff-aaaa-bbbb-cccc-000000000001'
  /** Accessor of a token with `rules`. */
  #accessor = ''
  #eventWaits = 0
  /** Values for `:name` in a path; other names refer to nothing that exists. */
  readonly #names = new Map([
    ['service', 'web'],
    ['service_id', 'web-1'],
    ['check_id', 'service:web-1'],
    ['node', 'golden'],
    ['state', 'any'],
    ['entry', 'service-defaults/web'],
  ])

  private constructor() {
    const clock = { now: () => 0, wall: () => 0 }
    this.#node = new SingleNode({
      acl: { enabled: true, defaultPolicy: 'deny' },
      reload: async () => {},
      logs: {
        subscribe: (subscriber) => {
          setImmediate(() => subscriber.ended())
          return () => {}
        },
        latest: () => [],
      },
      telemetry: new Telemetry({ clock, prefix: 'consul', hostname: undefined }),
      host: () => Promise.reject(new Error('there is no host')),
      testNotification: async () => ({ status: 200, text: '' }),
    })
    const { events } = this.#node
    const wait = events.waitForEvent.bind(events)
    events.waitForEvent = (...given) => {
      this.#eventWaits++
      return wait(...given)
    }
    const { suspects } = this.#node.api
    const waitForSuspects = suspects.waitForChange.bind(suspects)
    suspects.waitForChange = (...given) => {
      this.#eventWaits++
      return waitForSuspects(...given)
    }
  }

  static async start(): Promise<ReferenceAgent> {
    const agent = new ReferenceAgent()
    await agent.#ask('PUT /v1/acl/bootstrap', { BootstrapSecret: agent.#secret })
    agent.#accessor = addToken(agent.#node, 'b7c1d2a4-0000-4000-8000-000000000001', rules)
    await agent.#ask('PUT /v1/agent/service/register', { ID: 'web-1', Name: 'web', Check: { TTL: '1m' } })
    const made = {
      session: await agent.#ask('PUT /v1/session/create', {}),
      query: await agent.#ask('POST /v1/query', { Name: 'q', Service: { Service: 'web' } }),
      intention: await agent.#ask('POST /v1/connect/intentions', bodies['PUT /v1/connect/intentions/:intention']),
      role: await agent.#ask('PUT /v1/acl/role', { Name: 'a' }),
    }
    for (const [name, { text }] of Object.entries(made)) agent.#names.set(name, JSON.parse(text).ID)
    // The policy of the token has the same id.
    for (const name of ['accessor', 'policy']) agent.#names.set(name, agent.#accessor)
    await agent.#ask('PUT /v1/event/fire/deploy')
    agent.#node.suspect('n')
    return agent
  }

  /** @param request `GET /v1/kv/:key` */
  async factsOf(request: string): Promise<EndpointFacts> {
    const names = /\/intentions\/\w/.test(request) ? '?source=a&destination=web&by=destination&name=web' : ''
    const sent = request.replace(/:(\w+)/, (_, name: string) => this.#names.get(name) ?? 'a') + names
    // The answer of a stream has no end.
    const waitsWith =
      request.startsWith('GET ') && !request.endsWith('/stream') ? await this.#waitParameter(sent) : undefined
    return { needs: await this.#needsOf(request, sent), ...(waitsWith !== undefined && { waitsWith }) }
  }

  async #needsOf(request: string, sent: string): Promise<string[]> {
    const query = request === 'GET /v1/rollcall/instances' ? '?service=web' : ''
    const why = `/v1/rollcall/acl/why?accessor=${this.#accessor}&request=${encodeURIComponent(sent + query)}`
    const body = bodies[request]
    const { text } = await this.#ask(`${body === undefined ? 'GET' : 'POST'} ${why}`, body)
    const asked: { Resource: string; Access: string; Allowed: boolean }[] = JSON.parse(text).Needs
    const allowed = asked.filter(({ Allowed }) => Allowed)
    const needs = allowed.length > 0 ? allowed : asked
    // A write may look at more on its way, and goes on without it.
    const writes = needs.filter(({ Access }) => Access === 'write')
    const counting = writes.length > 0 ? writes : needs
    return [...new Set(counting.map(({ Resource, Access }) => `${Resource}:${Access}`))]
  }

  async #waitParameter(sent: string): Promise<'index' | 'hash' | undefined> {
    const { headers } = await this.#ask(sent)
    const hash = headers.get('x-consul-contenthash')
    const index = headers.get('x-consul-index')
    const target = sent + (sent.includes('?') ? '&' : '?') + (hash !== null ? `hash=${hash}` : `index=${index ?? 1}`)
    const waits = () => this.#node.parked + this.#eventWaits
    const before = waits()
    let hasAnswer = false
    const answer = this.#ask(target).then(() => {
      hasAnswer = true
    })
    while (!hasAnswer && waits() === before) await this.#node.advance(0)
    if (hasAnswer) return undefined
    await this.#node.advance(1e9)
    await answer
    return hash !== null ? 'hash' : 'index'
  }

  async #ask(request: string, body?: unknown) {
    const [verb = '', path = ''] = request.split(' ')
    const sent = body === undefined ? undefined : JSON.stringify(body)
    const answer = await this.#node.request(verb, path, sent, { 'X-Consul-Token': this.#secret })
    if (verb !== 'GET' && answer.status !== 200) throw new Error(`${request}: ${answer.status} ${answer.text}`)
    return answer
  }
}
