/**
 * Sends requests to other datacenters, and answers theirs. A server finds the servers there in the WAN pool and sends the request
 * to one of them on its RPC channel; any other agent has it relayed by a server of its own datacenter. An agent never forwards a
 * request from another datacenter, so no request travels in circles.
 *
 * A datacenter that is down must not slow down the others, nor many clients for long. A server that did not answer is skipped
 * until it answers a probe, which no client waits for. Servers that have failed by gossip are not tried at all. At most
 * `requestsMax` requests to one datacenter are in flight.
 */
import {
  BadRequest,
  Busy,
  DatacenterLost,
  LeadershipLost,
  NoPath,
  Stopped,
  Unanswered,
  Unreachable,
} from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { type Address, isLive, type Member, type Millis } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'
import type { AccessControl } from '../acl/access-control.ts'
import { retryIfRefused } from '../acl/catch-up.ts'
import { queryRights } from '../acl/query-rights.ts'
import { RestrictedView } from '../acl/restricted-view.ts'
import type {
  DatacentersApi,
  ForwardedQuery,
  ForwardedRequest,
  ForwardedResponse,
  ForwardHandler,
  LookupQuery,
  LookupResult,
  QueryResult,
  TokenAccess,
} from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { decodeQueryResult, executeForwardedQuery } from '../queries/forwarded-queries.ts'
import type { Queries } from '../queries/queries.ts'
import { LongRunningRequests } from '../rpc/long-running-requests.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { lookUp } from './lookup.ts'

interface DatacenterRouterOptions {
  io: Pick<Io, 'clock' | 'random' | 'log' | 'cipher'>
  deadlines: Deadlines
  rpc: RpcChannel
  datacenter: string
  server: boolean
  view: StoreView
  /** The members of the WAN pool, which are the servers of all datacenters; none on an agent that is not a server. */
  wan(): Member[]
  /** RPC addresses of the live servers of this datacenter. */
  servers(): Address[]
  /** How long a server holds a request while there is no leader. */
  hold: Millis
  queries(): Queries
  /** Access control; absent: other datacenters may find everything. */
  acl?: Pick<AccessControl, 'enabled' | 'capturedAccess' | 'forwardedAccess' | 'catchUp' | 'revision'>
  /** Distance to a datacenter in any unit; undefined if it is unknown. */
  distance?(datacenter: string): number | undefined
}

/** The most requests in flight to one datacenter. */
const requestsMax = 1024
/** Pause before an unresponsive server is probed; doubles from the first value to the second. */
const probePauseMin: Millis = 500
const probePauseMax: Millis = 5_000
const probeTimeout: Millis = 2_500
/** No further server is tried after this time. */
const tryingTimeout: Millis = 4_000
/** How long an agent that is not a server caches that a datacenter is lost. */
const lostTtl: Millis = 1_000
/** Added to timeouts for the network and busy servers. */
const margin: Millis = 10_000
/** The names that `-datacenter` allows. */
const validName = /^[a-z0-9_-]+$/

interface Target {
  name: string
  rpc: Address
}

/** Sent to a server of this datacenter, which relays it: field names must stay. */
interface DatacenterRequest {
  datacenter: string
  method: 'http' | 'find' | 'query'
  body: unknown
  /** The request can be sent to another server if the first one did not answer. */
  repeatable: boolean
  /** The timeout of the request. */
  within: Millis
}

export class DatacenterRouter implements DatacentersApi {
  readonly #options: DatacenterRouterOptions
  readonly #requests: LongRunningRequests
  /** Unresponsive servers by address, with the reason. They are skipped. */
  readonly #unresponsive = new Map<string, string>()
  readonly #inFlight = new Map<string, number>()
  /** On an agent that is not a server: lost datacenters, with the reason. */
  readonly #lost = new Map<string, { until: Millis; reason: string }>()
  #handler: ForwardHandler | undefined

  constructor(options: DatacenterRouterOptions) {
    this.#options = options
    this.#requests = new LongRunningRequests(options)
    if (!options.server) return
    this.#requests.register('http', async (body, signal) => {
      const { datacenter, request } = parseFields<{ datacenter: string; request: object }>(body, {
        datacenter: 'string',
        request: 'object',
      })
      this.#expectOurs(datacenter)
      if (this.#handler === undefined) throw new Unreachable('this agent is not ready yet')
      return this.#handler(decodeRequest(request), signal)
    })
    this.#requests.register('find', async (body) => {
      const { datacenter, sought } = parseFields<{ datacenter: string; sought: object }>(body, {
        datacenter: 'string',
        sought: 'object',
      })
      this.#expectOurs(datacenter)
      const access = await this.#accessOf(sought)
      const view = access === undefined ? options.view : new RestrictedView(options.view, access, false)
      return lookUp(view, sought as LookupQuery, options.io.random)
    })
    this.#requests.register('query', async (body) => {
      const { datacenter, errand } = parseFields<{ datacenter: string; errand: object }>(body, {
        datacenter: 'string',
        errand: 'object',
      })
      this.#expectOurs(datacenter)
      const access = await this.#accessOf(errand)
      const queries = options.queries()
      const rights = access && options.acl && queryRights(options.acl, access)
      return executeForwardedQuery(rights === undefined ? queries : queries.restrictedTo(rights), errand)
    })
    this.#requests.register('datacenters', () => this.#names())
    this.#requests.register('relay', (body, signal) => {
      const request = parseFields<DatacenterRequest>(body, {
        datacenter: 'string',
        method: 'string',
        body: 'object',
        repeatable: 'boolean',
        within: 'number',
      })
      if (!['http', 'find', 'query'].includes(request.method)) throw new BadRequest('expected a request to relay')
      return this.#forward(request, signal)
    })
  }

  /** The access of a forwarded token; undefined: nothing is restricted. @throws AclNotFound */
  async #accessOf({ tokenKey }: { tokenKey?: unknown }): Promise<TokenAccess | undefined> {
    const { acl } = this.#options
    if (acl?.enabled !== true) return undefined
    return retryIfRefused(acl, () => acl.forwardedAccess(typeof tokenKey === 'string' ? tokenKey : ''))
  }

  setForwardHandler(handler: ForwardHandler): void {
    this.#handler = handler
  }

  knows(datacenter: string): boolean | undefined {
    if (!validName.test(datacenter)) return false
    return this.#options.server ? this.#serversOf(datacenter).length > 0 : undefined
  }

  async names(): Promise<string[]> {
    const { server, datacenter } = this.#options
    if (server) return this.#names()
    const known = await this.#requestInTurn(this.#ownServers(), datacenter, true, (to) =>
      this.#requests.request(to, 'datacenters', {}, margin),
    )
    return (known as unknown[]).map(String)
  }

  async http(
    datacenter: string,
    request: ForwardedRequest,
    wait: Millis,
    signal?: AbortSignal,
  ): Promise<ForwardedResponse> {
    const body = { datacenter, request }
    const repeatable = request.method === 'GET'
    const within = wait + this.#options.hold + margin
    return (await this.#send({ datacenter, method: 'http', body, repeatable, within }, signal)) as ForwardedResponse
  }

  async lookUp(datacenter: string, query: LookupQuery, timeout: Millis): Promise<LookupResult> {
    const body = { datacenter, sought: query }
    return (await this.#send({ datacenter, method: 'find', body, repeatable: true, within: timeout })) as LookupResult
  }

  async executeQuery(datacenter: string, query: ForwardedQuery, timeout: Millis): Promise<QueryResult | undefined> {
    const body = { datacenter, errand: query }
    return decodeQueryResult(await this.#send({ datacenter, method: 'query', body, repeatable: true, within: timeout }))
  }

  /** Sends directly from a server, and through a server from any other agent. */
  async #send(request: DatacenterRequest, signal?: AbortSignal): Promise<unknown> {
    const { server, datacenter } = this.#options
    if (server) return this.#limited(request.datacenter, () => this.#forward(request, signal))
    if (request.datacenter === datacenter) return this.#limited(datacenter, () => this.#askOwnServer(request, signal))
    this.#expectNotLost(request.datacenter)
    return this.#limited(request.datacenter, () =>
      this.#requestInTurn(this.#ownServers(), datacenter, request.repeatable, (to) => this.#relay(to, request, signal)),
    )
  }

  /** Sends a request that only servers can answer. */
  #askOwnServer({ datacenter, method, body, repeatable, within }: DatacenterRequest, signal?: AbortSignal) {
    return this.#requestInTurn(this.#ownServers(), datacenter, repeatable, (to) =>
      this.#requests.request(to, method, body, within, signal),
    )
  }

  /** Has a server of this datacenter send the request. */
  async #relay(to: Address, request: DatacenterRequest, signal?: AbortSignal): Promise<unknown> {
    try {
      return await this.#requests.request(to, 'relay', request, request.within + margin, signal)
    } catch (error) {
      if (error instanceof DatacenterLost) {
        const until = this.#options.io.clock.now() + lostTtl
        this.#lost.set(request.datacenter, { until, reason: error.message })
      }
      throw error
    }
  }

  /** Protects the servers from clients that retry in a loop. @throws DatacenterLost */
  #expectNotLost(datacenter: string): void {
    const lost = this.#lost.get(datacenter)
    if (lost === undefined) return
    if (this.#options.io.clock.now() < lost.until) throw new DatacenterLost(lost.reason)
    this.#lost.delete(datacenter)
  }

  /** On a server: sends the request to a server of the other datacenter. */
  async #forward(request: DatacenterRequest, signal?: AbortSignal): Promise<unknown> {
    const { datacenter, method, body, repeatable, within } = request
    const servers = this.#serversOf(datacenter)
    if (servers.length === 0 || datacenter === this.#options.datacenter) throw new NoPath()
    const live = servers.filter(isLive)
    if (live.length === 0) {
      const names = servers.map(({ name }) => name).join(', ')
      throw new DatacenterLost(`datacenter ${datacenter} cannot be reached: all its servers have failed (${names})`)
    }
    // Suspects last: they may be alive, but the others are more likely to answer.
    const random = this.#options.io.random
    const targets = ['alive', 'suspect'].flatMap((status) =>
      random.shuffle(live.filter((member) => member.status === status).map(targetOf)),
    )
    return this.#requestInTurn(targets, datacenter, repeatable, (to) =>
      this.#requests.request(to, method, body, within, signal),
    )
  }

  /** Sends the request to one server after the other until one answers. */
  async #requestInTurn(
    targets: Target[],
    datacenter: string,
    repeatable: boolean,
    send: (to: Address) => Promise<unknown>,
  ): Promise<unknown> {
    const { clock } = this.#options.io
    const began = clock.now()
    let reason = ''
    for (const { name, rpc } of targets) {
      const where = addressText(rpc)
      const failed = this.#unresponsive.get(where)
      if (failed !== undefined) {
        reason = `${name}: ${failed}`
        continue
      }
      try {
        return await send(rpc)
      } catch (caught) {
        const error = caught as Error
        const isStopping = error instanceof Stopped && !this.#options.deadlines.stopped
        if (!(error instanceof Unreachable || error instanceof Unanswered || isStopping)) throw error
        reason = `${name}: ${error.message}`
        this.#excludeUntilReachable(rpc, error.message, datacenter)
        // A server that is stopping may have executed the request.
        if (!(error instanceof Unreachable || repeatable)) {
          const message = `the request may or may not have been applied: ${reason}`
          throw new LeadershipLost(`${message}; check the result before you retry`, { cause: error })
        }
        if (clock.now() - began >= tryingTimeout) break
      }
    }
    if (targets.length === 0) throw new DatacenterLost('No known Consul servers')
    throw new DatacenterLost(`datacenter ${datacenter} cannot be reached: ${reason}`)
  }

  /** Skips a server until it answers a probe, or is no longer a candidate. */
  #excludeUntilReachable(rpc: Address, reason: string, datacenter: string): void {
    const { io, deadlines } = this.#options
    const where = addressText(rpc)
    if (this.#unresponsive.has(where)) return
    this.#unresponsive.set(where, reason)
    io.log('warn', 'rpc', `a server in datacenter ${datacenter} is not responding`, { server: where, error: reason })
    const probe = async () => {
      for (let pause = probePauseMin; !deadlines.stopped; pause = Math.min(pause * 2, probePauseMax)) {
        await deadlines.until(io.clock.now() + pause)
        if (!this.#isCandidate(where) || (await this.#requests.isReachable(rpc, probeTimeout))) break
      }
      this.#unresponsive.delete(where)
    }
    void probe()
  }

  /** Whether requests may be sent there. A server that has failed by gossip needs no probes: gossip notices its return. */
  #isCandidate(where: string): boolean {
    const { wan, servers } = this.#options
    const known = [
      ...wan()
        .filter(isLive)
        .map((member) => targetOf(member).rpc),
      ...servers(),
    ]
    return known.some((rpc) => addressText(rpc) === where)
  }

  /** @throws Busy */
  async #limited<T>(datacenter: string, act: () => Promise<T>): Promise<T> {
    const inFlight = this.#inFlight.get(datacenter) ?? 0
    if (inFlight >= requestsMax)
      throw new Busy(`${requestsMax} requests to datacenter ${datacenter} are already in progress`)
    this.#inFlight.set(datacenter, inFlight + 1)
    try {
      return await act()
    } finally {
      const left = (this.#inFlight.get(datacenter) ?? 1) - 1
      if (left === 0) this.#inFlight.delete(datacenter)
      else this.#inFlight.set(datacenter, left)
    }
  }

  /** The datacenters: this one first, then by distance, unknown distances last; ties by name. */
  #names(): string[] {
    const { datacenter, wan, distance } = this.#options
    const names = new Set<string>()
    for (const { tags, status } of wan()) {
      const { dc = '' } = tags
      if (status !== 'left' && dc !== datacenter && validName.test(dc)) names.add(dc)
    }
    const others = [...names].map((name) => ({ name, distance: distance?.(name) ?? Number.POSITIVE_INFINITY }))
    others.sort((a, b) => (a.distance === b.distance ? (a.name < b.name ? -1 : 1) : a.distance - b.distance))
    return [datacenter, ...others.map(({ name }) => name)]
  }

  /** All servers that have not left, failed ones included. */
  #serversOf(datacenter: string): Member[] {
    return this.#options
      .wan()
      .filter(({ tags, status }) => tags.dc === datacenter && status !== 'left' && /^\d{1,5}$/.test(tags.port ?? ''))
  }

  #ownServers(): Target[] {
    const { io, servers } = this.#options
    return io.random.shuffle(servers()).map((rpc) => ({ name: addressText(rpc), rpc }))
  }

  /** An outdated address in the WAN pool can lead to the wrong agent. @throws Unreachable */
  #expectOurs(datacenter: string): void {
    const ours = this.#options.datacenter
    if (datacenter !== ours) {
      throw new Unreachable(`this agent is in datacenter ${ours}, but the request is for ${datacenter}`)
    }
  }
}

function targetOf({ name, address, tags }: Member): Target {
  const { dc: datacenter = '', port } = tags
  return { name, rpc: { host: address.host, port: Number(port), datacenter } }
}

/** @throws BadRequest */
function decodeRequest(value: unknown): ForwardedRequest {
  const request = parseFields<ForwardedRequest>(value, {
    method: 'string',
    path: 'string',
    query: 'string',
    headers: 'object',
    body: 'object',
    pretty: 'boolean',
    node: 'string',
  })
  if (!(request.body instanceof Uint8Array)) throw new BadRequest('expected the body as bytes')
  return request
}
