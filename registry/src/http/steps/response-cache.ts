/**
 * Caches the responses of hot endpoints, encoded. A change of the topic that a response was made from deletes it before the next
 * read. Freshness is still established for every request.
 */

import type { Freshness, ReadResult } from '../../agent/agent-api.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'
import type { Topic } from '../../store/view.ts'
import type { Answer, EndpointCall } from '../endpoint.ts'
import type { HttpResponse } from '../response.ts'
import { lastContactMillis, parseReadOptions } from '../store-reads.ts'

/** Approximate size limit of the cache, in bytes. */
const sizeMax = 8 * 1024 * 1024
/** The bytes that an entry takes besides its body. */
const overhead = 1024
/** The length of an empty list, with the line break of indented responses. */
const emptyMax = '[]\n'.length

type Sharing =
  /** The response depends on one topic of the store, and is cached until that changes. */
  | 'cached'
  /** A blocking query that other clients may share (`shared-polls.ts`). */
  | 'polled'

/** Longest query string of a shared response: clients that poll do not send longer ones. */
const queryMax = 1024
/** Parameters with which a response depends on the store alone: not on headers, distances or other datacenters. */
const stateOnly =
  /^(?:(?:(?:stale|consistent|raw|recurse|keys)=?|passing(?:=(?:1|true)?)?|tag=[\w.-]+|index=\d+|wait=[\w.]+)(?:&|$))*$/
const blocking = /(?:^|&)index=/
/** Blocking queries, and those that depend on more than one topic. */
const uncached = /(?:^|&)(?:index=|recurse|keys|wait)/

/** How the response to a GET with this query string can be shared; undefined: not at all. */
export function sharingOf(query: string): Sharing | undefined {
  if (query === '') return 'cached'
  if (query.length > queryMax || !stateOnly.test(query)) return undefined
  if (!uncached.test(query)) return 'cached'
  return blocking.test(query) ? 'polled' : undefined
}

interface CachedResponse {
  response: HttpResponse
  /** The consistency that the request asked for. */
  freshness: Freshness
}

export class ResponseCache {
  readonly #responses = new BoundedCache<string, CachedResponse>(sizeMax)

  has(key: string): boolean {
    return this.#responses.get(key) !== undefined
  }

  /** @param key the same for requests with the same response @param make never rejects */
  respond(key: string, call: EndpointCall, make: () => Answer): Answer {
    const cached = this.#responses.get(key)
    if (cached === undefined) return this.#fill(key, call, make)
    const now = call.api.readNow(cached.freshness)
    if (now !== undefined) return withFreshness(cached.response, now)
    const refill = () => this.#fill(key, call, make)
    const { acl } = call.api
    const { revision } = acl
    // The entry, or the permissions that it was made with, may change during the wait.
    const isValid = () => this.#responses.get(key) === cached && acl.revision === revision
    return call.api.read(cached.freshness).then(
      (result) => (isValid() ? withFreshness(cached.response, result) : refill()),
      // The endpoint knows how to refuse this.
      refill,
    )
  }

  #fill(key: string, call: EndpointCall, make: () => Answer): Answer {
    const topic = call.endpoint.cacheTopic?.(call.name) as Topic
    // Subscribes before the state is read, so that no change is missed.
    let changed = false
    // Requests for former names are counted.
    const isObserved = 'service' in topic && call.api.names.isFormer(topic.service)
    const unwatch = call.api.view.watch(topic, () => {
      changed = true
      this.#responses.delete(key)
    })
    const add = (response: HttpResponse) => {
      // The index of a 404 or an empty list moves with changes of other things.
      const isUnsuitable = response.status !== 200 || response.body.length <= emptyMax || response.stream !== undefined
      if (changed || isObserved || isUnsuitable) {
        unwatch()
        return response
      }
      const reusable: HttpResponse = { ...response, reusable: true }
      // The endpoint has accepted the same parameters, so this does not throw.
      const entry = { response: reusable, freshness: parseReadOptions(call).freshness }
      this.#responses.set(key, entry, overhead + response.body.length, unwatch)
      return reusable
    }
    const response = make()
    return response instanceof Promise ? response.then(add) : add(response)
  }
}

/** The response with this node's current knowledge of its leader. */
function withFreshness(response: HttpResponse, read: ReadResult): HttpResponse {
  const { headers } = response
  const known = String(read.knownLeader)
  const contact = String(Math.round(lastContactMillis(read)))
  if (headers['X-Consul-Lastcontact'] === contact && headers['X-Consul-Knownleader'] === known) return response
  const { status, body } = response
  return { status, headers: { ...headers, 'X-Consul-Knownleader': known, 'X-Consul-Lastcontact': contact }, body }
}
