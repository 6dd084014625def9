/**
 * Thousands of clients wait for the same change, most of them with the same blocking query. One poll then stands for all: it
 * is answered as if it were alone, and the others get its response. No client waits shorter than it asked for, nor more than
 * a sixteenth longer: one that comes too late for that begins a new poll, which the next may join.
 * A response that is too long to share is a stream. One client gets that stream, and each of the others reads the store again.
 */

import { inBatches } from '../../io/batches.ts'
import type { Millis } from '../../model.ts'
import type { Answer, EndpointCall } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import type { HttpClient } from '../request.ts'
import { clientClosedRequest, type HttpResponse } from '../response.ts'
import { freshView, parseReadOptions } from '../store-reads.ts'

/** At most this many clients get their response in one turn of the event loop. */
const batchSize = 16

/** Never rejects. */
type Make = (client: HttpClient) => Answer

export class SharedPolls {
  readonly #services: HttpServices
  /** The latest poll of each key. */
  readonly #polls = new Map<string, SharedPoll>()

  constructor(services: HttpServices) {
    this.#services = services
  }

  /** @param key the same for requests with the same response @param reread responds to this client alone, without blocking */
  respond(key: string, call: EndpointCall, make: Make, reread: () => Answer): Answer {
    const { api, request } = call
    const poll = this.#polls.get(key)
    const begin = () => this.#begin(key, call, make, reread)
    const isJoinable = ({ joinableUntil, cluster }: SharedPoll) =>
      this.#services.clock.now() <= joinableUntil && cluster === api.identity.cluster
    if (poll === undefined || !isJoinable(poll)) return begin()
    // The endpoint has accepted the same parameters for the poll, so this does not throw.
    const { freshness } = parseReadOptions(call)
    // Freshness is established for each client before it waits, as in `readStore`.
    return freshView(api, { freshness, maxStale: Number.POSITIVE_INFINITY, cached: false }).then(
      () => (isJoinable(poll) ? poll.join(request.client, reread) : begin()),
      // The endpoint knows how to refuse this.
      begin,
    )
  }

  #begin(key: string, { api, request: { client } }: EndpointCall, make: Make, reread: () => Answer): Answer {
    const poll: SharedPoll = new SharedPoll(this.#services, () => {
      poll.cluster = api.identity.cluster
      this.#polls.set(key, poll)
    })
    const response = make(poll)
    if (!(response instanceof Promise)) return response
    void response.then((settled) => {
      if (this.#polls.get(key) === poll) this.#polls.delete(key)
      return poll.end(settled)
    })
    return poll.join(client, reread)
  }
}

interface Waiter {
  resolve(response: Answer): void
  reread(): Answer
}

/** The client of a poll, which stands in for all clients that wait for its response. */
class SharedPoll implements HttpClient {
  readonly address = undefined
  cluster = ''
  joinableUntil: Millis = Number.NEGATIVE_INFINITY
  readonly #waiters = new Set<Waiter>()
  readonly #services: HttpServices
  readonly #parked: () => void
  readonly #abandoned = new AbortController()
  #ended = false

  /** @param parked called when the poll begins to wait */
  constructor(services: HttpServices, parked: () => void) {
    this.#services = services
    this.#parked = parked
  }

  get signal(): AbortSignal {
    return this.#abandoned.signal
  }

  get closed(): boolean {
    return this.signal.aborted
  }

  onDisconnect(act: () => void): void {
    this.signal.addEventListener('abort', act, { once: true })
  }

  onParked(joinableUntil: Millis): void {
    this.joinableUntil = joinableUntil
    this.#parked()
  }

  join(client: HttpClient, reread: () => Answer): Promise<HttpResponse> {
    return new Promise((resolve) => {
      const waiter = { resolve, reread }
      if (this.#waiters.size > 0) this.#services.addParkedQueries?.(1)
      this.#waiters.add(waiter)
      client.onDisconnect(() => this.#leave(waiter))
    })
  }

  #leave(waiter: Waiter): void {
    if (!this.#waiters.delete(waiter)) return
    waiter.resolve(noClient)
    if (this.#ended) return
    if (this.#waiters.size > 0) {
      this.#services.addParkedQueries?.(-1)
      return
    }
    this.joinableUntil = Number.NEGATIVE_INFINITY
    this.#abandoned.abort(null)
  }

  async end(response: HttpResponse): Promise<void> {
    this.#ended = true
    this.joinableUntil = Number.NEGATIVE_INFINITY
    const others = this.#waiters.size - 1
    if (others > 0) this.#services.addParkedQueries?.(-others)
    const shared: HttpResponse =
      others > 0 && response.stream === undefined ? { ...response, reusable: true } : response
    const turn = async () => this.#services.wakeTurn?.()
    const isStream = response.stream !== undefined
    let isTaken = false
    await inBatches(this.#waiters, isStream ? 1 : batchSize, turn, (waiter) => {
      this.#waiters.delete(waiter)
      waiter.resolve(isTaken ? waiter.reread() : shared)
      isTaken = isStream
    })
  }
}

const noClient: HttpResponse = { status: clientClosedRequest, headers: {}, body: '' }
