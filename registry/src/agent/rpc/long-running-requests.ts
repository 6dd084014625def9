/**
 * Requests that may run for minutes on another agent, such as a blocking query in another datacenter. Once a second the client
 * sends a keep-alive that lists all its pending requests to that agent. It detects an agent that is gone, and keeps the connection
 * from being closed as idle. The server cancels requests that are not listed any more. A long `body` is sent in chunks
 * (`chunked-replies.ts`), so that it does not block the keep-alives on a slow connection.
 */
import { BadRequest, Busy, Stopped, Unanswered, Unreachable } from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { codeText } from '../../lib/message-codes.ts'
import type { Address, Millis } from '../../model.ts'
import type { Deadlines } from '../deadlines.ts'
import { ChunkedReplies } from './chunked-replies.ts'
import { parseFields } from './parse-fields.ts'
import type { RpcChannel } from './rpc-channel.ts'

/** Implements a method. `abandoned` fires when the client does not wait any more, or this agent stops. */
type LongRunningMethod = (body: unknown, abandoned: AbortSignal) => Promise<unknown> | unknown

interface LongRunningRequestsOptions {
  io: Pick<Io, 'clock' | 'random' | 'cipher'>
  deadlines: Deadlines
  rpc: RpcChannel
}

/** `asker` identifies the client's process, and `id` a request of it. */
interface StartRequest {
  asker: string
  id: number
  method: string
  body: unknown
}
interface RequestList {
  asker: string
  ids: number[]
}

const keepaliveInterval: Millis = 1_000
/** An agent that does not answer a keep-alive within this is gone. */
const keepaliveTimeout: Millis = 2_500
/** A request that no keep-alive has listed for this long is cancelled. */
const cancelAfter: Millis = 10_000
/** The most requests of other agents that run at the same time. */
const runningMax = 4096

interface RunningRequest {
  abandon: AbortController
  /** When the client listed it last. */
  listedAt: Millis
}

export class LongRunningRequests {
  readonly #options: LongRunningRequestsOptions
  readonly #origin: string
  #lastId = 0
  /** Requests of this agent, by the address of the other one. */
  readonly #pending = new Map<string, { to: Address; requests: Map<number, AbortController> }>()
  readonly #methods = new Map<string, LongRunningMethod>()
  /** Requests of other agents. */
  readonly #running = new Map<string, RunningRequest>()
  readonly #chunks: ChunkedReplies

  constructor(options: LongRunningRequestsOptions) {
    this.#options = options
    this.#origin = options.io.random.uuid()
    const { rpc } = options
    rpc.register('long', (body) => this.#start(body))
    rpc.register('long.wanted', (body) => this.#onKeepalive(body))
    rpc.register('long.end', (body) => this.#cancel(body))
    this.#chunks = new ChunkedReplies(options)
  }

  /** How many requests this agent waits for. */
  get pending(): number {
    return [...this.#pending.values()].reduce((sum, { requests }) => sum + requests.size, 0)
  }

  /** How many requests of other agents run here. */
  get running(): number {
    return this.#running.size
  }

  /** Bytes of replies that wait to be fetched. */
  get bufferedBytes(): number {
    return this.#chunks.bufferedBytes
  }

  /** Whether that agent answers an empty keep-alive. */
  async isReachable(to: Address, timeout: Millis): Promise<boolean> {
    const list: RequestList = { asker: this.#origin, ids: [] }
    return this.#options.rpc.request(to, 'long.wanted', list, timeout).then(
      () => true,
      () => false,
    )
  }

  register(name: string, method: LongRunningMethod): void {
    this.#methods.set(name, method)
  }

  /**
   * Sends a request and resolves to its result.
   * @param within the timeout; an agent that is gone is detected much sooner
   * @param abandoned cancels the request on the other agent and rejects with its reason
   * @throws Unreachable when the request was certainly not received; Unanswered when it may have been; or the error of the
   * other agent
   */
  async request(to: Address, method: string, body: unknown, within: Millis, abandoned?: AbortSignal): Promise<unknown> {
    abandoned?.throwIfAborted()
    const { rpc } = this.#options
    const id = ++this.#lastId
    const { requests } = this.#pendingAt(to)
    const controller = new AbortController()
    requests.set(id, controller)
    const abandon = () => {
      controller.abort(abandoned?.reason)
      const list: RequestList = { asker: this.#origin, ids: [id] }
      // If this gets lost, the server cancels the request because the next keep-alives do not list it.
      rpc.request(to, 'long.end', list, keepaliveTimeout).catch(() => {})
    }
    abandoned?.addEventListener('abort', abandon)
    try {
      const start: StartRequest = { asker: this.#origin, id, method, body }
      const result = await rpc.request(to, 'long', start, within, controller.signal)
      // It has ended there: the next keep-alive must not list it.
      requests.delete(id)
      return await this.#chunks.reassemble(to, result, controller.signal)
    } finally {
      abandoned?.removeEventListener('abort', abandon)
      requests.delete(id)
    }
  }

  #pendingAt(to: Address) {
    const where = addressText(to)
    const known = this.#pending.get(where)
    if (known !== undefined) return known
    const pending = { to, requests: new Map<number, AbortController>() }
    this.#pending.set(where, pending)
    this.#scheduleKeepalive(where)
    return pending
  }

  #scheduleKeepalive(where: string): void {
    const { io, deadlines, rpc } = this.#options
    deadlines.at(io.clock.now() + keepaliveInterval, async () => {
      const pending = this.#pending.get(where)
      if (pending === undefined) return
      const { to, requests } = pending
      if (requests.size === 0 || deadlines.stopped) {
        this.#pending.delete(where)
        return
      }
      const list: RequestList = { asker: this.#origin, ids: [...requests.keys()] }
      try {
        const { unknown } = (await rpc.request(to, 'long.wanted', list, keepaliveTimeout)) as { unknown: number[] }
        for (const id of unknown) {
          // The request has ended there and its reply was lost with the connection, or that agent was restarted.
          requests.get(id)?.abort(new Unanswered(`${where}: the connection was lost before the response arrived`))
        }
      } catch (error) {
        for (const id of list.ids) requests.get(id)?.abort(connectionLost(where, error as Error))
      }
      this.#scheduleKeepalive(where)
    })
  }

  async #start(body: unknown): Promise<unknown> {
    const start = parseFields<StartRequest>(body, { asker: 'string', id: 'number', method: 'string', body: 'object' })
    if (this.#options.deadlines.stopped) throw new Unreachable('this agent is stopping')
    const method = this.#methods.get(start.method)
    if (method === undefined)
      throw new BadRequest(
        `unknown request "${start.method}"; the agent may run another version ${codeText('unknown-request')}`,
      )
    if (this.#running.size >= runningMax)
      throw new Busy(`this agent is already handling ${runningMax} forwarded requests`)
    const key = keyOf(start.asker, start.id)
    if (this.#running.has(key)) throw new BadRequest('this request is already in progress')
    const request: RunningRequest = { abandon: new AbortController(), listedAt: this.#options.io.clock.now() }
    this.#running.set(key, request)
    const endWatch = this.#cancelWhenUnlisted(request)
    try {
      return this.#chunks.split(await method(start.body, request.abandon.signal))
    } finally {
      endWatch()
      this.#running.delete(key)
    }
  }

  /** Cancels the request when no keep-alive lists it any more. Returns a function that ends the watch. */
  #cancelWhenUnlisted(request: RunningRequest): () => void {
    const { io, deadlines } = this.#options
    let endWatch = () => {}
    const check = () => {
      if (deadlines.stopped) request.abandon.abort(new Stopped())
      else if (io.clock.now() - request.listedAt >= cancelAfter) request.abandon.abort()
      else endWatch = deadlines.at(request.listedAt + cancelAfter, check)
    }
    check()
    return () => endWatch()
  }

  #onKeepalive(body: unknown): { unknown: number[] } {
    const { asker, ids } = parseRequestList(body)
    const now = this.#options.io.clock.now()
    const unknown: number[] = []
    for (const id of ids) {
      const request = this.#running.get(keyOf(asker, id))
      if (request === undefined) unknown.push(id)
      else request.listedAt = now
    }
    return { unknown }
  }

  #cancel(body: unknown): boolean {
    const { asker, ids } = parseRequestList(body)
    for (const id of ids) this.#running.get(keyOf(asker, id))?.abandon.abort()
    return true
  }
}

const keyOf = (asker: string, id: number) => `${id} ${asker}`

function parseRequestList(body: unknown): RequestList {
  const { asker, ids } = parseFields<RequestList>(body, { asker: 'string', ids: 'object' })
  if (!Array.isArray(ids) || !ids.every((id) => typeof id === 'number')) throw new BadRequest('expected a list of IDs')
  return { asker, ids }
}

/** Always Unanswered: the pending requests may have been executed, even when the keep-alive was certainly not received. */
function connectionLost(where: string, cause: Error): Unanswered {
  const { message } = cause
  if (message.includes(` ${keepaliveTimeout} ms`)) {
    return new Unanswered(`${where}: no response for ${keepaliveTimeout} ms`, { cause })
  }
  return new Unanswered(message.includes(where) ? message : `${where}: ${message}`, { cause })
}
