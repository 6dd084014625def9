/**
 * Reads of the store over HTTP: the parameters that all of them share (`index`, `wait`, `stale`, `consistent`, `max_stale`,
 * `cached`, `dc`, `node-meta`), and blocking queries. `near` is in `near.ts`.
 */

import type { AgentApi, Freshness, ReadResult, StateApi } from '../agent/agent-api.ts'
import { BadRequest, NoLeader, NoPath, Refused } from '../errors.ts'
import { parseDuration } from '../formats/duration.ts'
import type { Index, Millis, Node } from '../model.ts'
import type { Indexed, StoreView, Topic } from '../store/view.ts'
import type { EndpointCall } from './endpoint.ts'
import { validateFilter } from './json/filter.ts'
import type { FilterSchema } from './json/filter-selector.ts'
import { ClientDisconnected } from './request.ts'

export interface ReadOptions {
  /** A blocking query returns when the index is above this; 0: not blocking. */
  index: Index
  wait: Millis
  freshness: Freshness
  /** When the last contact with the leader is longer ago, a stale read becomes a default one. */
  maxStale: Millis
  /** `?cached`: this node's store serves as the cache. */
  cached: boolean
}

/** A read that failed after its parameters were parsed; Consul's catalog and health responses then have index 1. */
export class FailedRead extends Error {
  override name = 'FailedRead'
}

/** @throws BadRequest in Consul's words */
export function parseReadOptions(call: EndpointCall): ReadOptions {
  const { query, settings } = call
  const read: ReadOptions = {
    index: 0,
    wait: settings.waitDefault,
    freshness: 'default',
    maxStale: Number.POSITIVE_INFINITY,
    cached: false,
  }
  if (query.size === 0) return read
  const wait = query.get('wait')
  if (wait) {
    const duration = parseDurationOr(wait, 'Invalid wait time')
    if (duration > 0) read.wait = Math.min(duration, settings.waitMax)
  }
  const index = query.get('index')
  if (index) {
    if (!isUint64(index)) throw new BadRequest('Invalid index')
    read.index = Number(index)
  }
  if (query.has('stale')) read.freshness = 'stale'
  const maxStale = query.get('max_stale')
  if (maxStale) {
    const duration = parseDurationOr(maxStale, `Invalid max_stale value ${JSON.stringify(maxStale)}`)
    if (duration > 0) {
      read.freshness = 'stale'
      read.maxStale = duration
    }
  }
  if (query.has('consistent')) {
    if (read.freshness === 'stale') {
      throw new BadRequest('Cannot specify ?stale with ?consistent, conflicting semantics.')
    }
    read.freshness = 'consistent'
  }
  if (query.has('cached')) {
    const { maxStale } = read
    applyCacheControl(read, call.request.headers['cache-control'])
    // As in Consul, `Cache-Control` is validated all the same.
    if (!settings.useCache) Object.assign(read, { cached: false, maxStale })
  }
  return read
}

function parseDurationOr(text: string, message: string): Millis {
  try {
    return parseDuration(text)
  } catch {
    throw new BadRequest(message)
  }
}

/** RFC 9111 directives that Consul's agent cache honours. */
function applyCacheControl(read: ReadOptions, control: string | undefined): void {
  for (const directive of (control ?? '').split(',')) {
    const [name, value] = directive.trim().split('=', 2)
    switch (name) {
      case 'max-age':
      case 'stale-if-error':
        if (!/^\d{1,9}$/.test(value ?? '')) throw new BadRequest('Invalid Cache-Control header.')
        if (name === 'max-age') read.maxStale = Math.min(read.maxStale, Number(value) * 1000)
        break
      case 'must-revalidate':
        read.maxStale = 0
    }
  }
  if (read.freshness === 'consistent') {
    throw new BadRequest('Cannot specify ?cached with ?consistent, conflicting semantics.')
  }
  read.cached = true
}

/** @throws NoPath when `dc` is another datacenter: requests for known ones were forwarded before (`datacenter-forwarding.ts`) */
export function expectLocalDatacenter({ api, query }: EndpointCall, dc = query.get('dc') ?? ''): void {
  if (dc !== '' && dc !== api.identity.datacenter) throw new NoPath()
}

export interface StoreReadResult<T> {
  value: T
  index: Index
  /** X-Consul-Index, -Knownleader and -Lastcontact (Go's spelling of them, as on Consul's wire), X-Cache and Age. */
  headers: Record<string, string>
}

export interface StoreRead<T> {
  /** A change of any of these topics wakes a blocking query. */
  topics: Topic[]
  read: (view: StoreView) => Indexed<T>
  /**
   * A text that changes whenever the answer does, for answers whose index also moves with rows that they leave out. A
   * blocking query goes on while the text stays the same.
   */
  version?(value: T): string
  /** The fields that `?filter` can select: an invalid filter is refused before the query blocks. */
  filterSchema?: FilterSchema
}

/**
 * Returns at once or, with `?index`, when the result's index is above it. At the end of the wait, plus a random part of up to a
 * sixteenth of it, it returns the current result, which is not an error.
 *
 * Freshness is established once, before blocking: the local store only gets newer.
 * An index above that of a store that is as fresh as the leader belongs to a former cluster: the query returns at once, so that
 * the client starts over. A stale read blocks, for its store may only be behind. A query also returns when the store is
 * restored from another cluster meanwhile.
 *
 * @throws BadRequest for the parameters; FailedRead with the reason as its cause; ClientDisconnected
 */
export async function readStore<T>(
  call: EndpointCall,
  storeRead: StoreRead<T>,
  read = parseReadOptions(call),
): Promise<StoreReadResult<T>> {
  const { api } = call
  try {
    expectLocalDatacenter(call)
    const fresh = await freshView(api, read)
    if (storeRead.filterSchema !== undefined) validateFilter(call, storeRead.filterSchema)
    if (read.index === 0) {
      const found = storeRead.read(fresh.view)
      return { ...found, headers: { ...indexHeaders(found.index, fresh, read), ...leftOutHeader(found) } }
    }
    const found = await blockingRead(call, read, storeRead)
    const now = await api.read('stale')
    return { ...found, headers: { ...indexHeaders(found.index, now, read), ...leftOutHeader(found) } }
  } catch (error) {
    if (error instanceof ClientDisconnected) throw error
    throw new FailedRead('the read failed', { cause: error })
  }
}

/** The store, as fresh as the read requires. @throws NoLeader */
export async function freshView(
  api: StateApi,
  read: Pick<ReadOptions, 'freshness' | 'maxStale' | 'cached'>,
): Promise<ReadResult> {
  const fresh = await api.read(read.cached ? 'stale' : read.freshness)
  // As in Consul: an agent that never was part of a cluster has no state, not even a stale one.
  if (!fresh.knownLeader && fresh.view.index === 0) throw new NoLeader()
  return fresh.lastContact > read.maxStale ? api.read('default') : fresh
}

function blockingRead<T>(call: EndpointCall, read: ReadOptions, storeRead: StoreRead<T>): Promise<Indexed<T>> {
  const { api } = call
  const { cluster } = api.identity
  /** The version of the answer that the client has. */
  let known: string | undefined
  return waitForChange(call, read.wait, storeRead.topics, (over) => {
    const found = storeRead.read(api.view)
    if (over) return found
    const version = storeRead.version?.(found.value)
    if (found.index === read.index) known = version
    if (found.index > read.index && (known === undefined || version !== known)) return found
    // After a recovery the store may come from another history, in which what the client read at its index never happened.
    // A store that goes back within its history follows a server that is behind: the query blocks until it has caught up.
    // '': an agent that has just started learns its cluster's id, which is no change of clusters.
    if (cluster !== '' && api.identity.cluster !== cluster) return found
    // Responses from an empty store have index 1.
    return read.freshness !== 'stale' && Math.max(1, api.view.index) < read.index ? found : undefined
  })
}

/**
 * Calls `look` until it returns a result: now, after every change of the topics, and with `over` at the end of the wait plus a
 * random part of up to a sixteenth, when it must return one.
 * @throws ClientDisconnected; what `look` throws
 */
export async function waitForChange<T>(
  call: Pick<EndpointCall, 'services' | 'request'> & { api: Pick<AgentApi, 'waitForChange'> },
  wait: Millis,
  topics: Topic[],
  look: (over: boolean) => T | undefined,
): Promise<T> {
  const { api, services, request } = call
  const { client } = request
  const deadline = services.clock.now() + wait + (services.random.fraction() * wait) / 16
  const { signal } = client
  for (let first = true; ; first = false) {
    if (signal.aborted) throw new ClientDisconnected('the client disconnected while waiting')
    const left = deadline - services.clock.now()
    const found = look(left <= 0 || services.isStopping?.() === true)
    if (found !== undefined) return found
    if (first) client.onParked?.(deadline - wait)
    // In the same turn as `look`, so that no change is missed.
    await api.waitForChange(topics, Math.max(0, left), signal)
    await services.wakeTurn?.()
  }
}

/** Go's longest duration, in whole milliseconds: Consul's value when there never was a leader. */
const contactMax: Millis = 9_223_372_036_854

/** The time since the last contact with the leader, as Consul reports it. */
export function lastContactMillis({ lastContact }: ReadResult): Millis {
  return Math.min(lastContact, contactMax)
}

export function indexHeaders(index: Index, fresh: ReadResult, read: ReadOptions): Record<string, string> {
  const headers: Record<string, string> = {
    // Never 0: a client that sent 0 back would not block.
    'X-Consul-Index': String(Math.max(1, index)),
    'X-Consul-Knownleader': String(fresh.knownLeader),
    'X-Consul-Lastcontact': String(Math.round(lastContactMillis(fresh))),
  }
  if (read.cached) {
    headers['X-Cache'] = 'HIT'
    headers.Age = String(Math.floor(lastContactMillis(fresh) / 1000))
  }
  return headers
}

/** The header of Consul 1.11 and later: an empty list may mean that there is nothing, or nothing for this token. */
export function leftOutHeader({ leftOut }: { readonly leftOut?: boolean }): Record<string, string> {
  return leftOut === true ? { 'X-Consul-Results-Filtered-By-Acls': 'true' } : {}
}

/** The value of the header X-Consul-Effective-Consistency. */
export function effectiveConsistency({ freshness }: ReadOptions): string {
  return freshness === 'default' ? 'leader' : freshness
}

/** `node-meta=key:value`, repeatable: a node must have all of them. Undefined without the parameter. */
export function nodeMetaFilter(query: URLSearchParams): ((node: Node) => boolean) | undefined {
  const wanted = query.getAll('node-meta').map((pair) => {
    const colon = pair.indexOf(':')
    return colon < 0 ? { key: pair, value: '' } : { key: pair.slice(0, colon), value: pair.slice(colon + 1) }
  })
  if (wanted.length === 0) return undefined
  return ({ meta }) =>
    wanted.every(({ key, value }) => meta !== null && Object.hasOwn(meta, key) && meta[key] === value)
}

/** A `version` of an answer that is made from these rows. A row that changes or is added has to get the highest index. */
export function versionOfRows<Row>(rows: readonly Row[], indexOf: (row: Row) => Index): string {
  return `${rows.length} ${rows.reduce((newest, row) => Math.max(newest, indexOf(row)), 0)}`
}

/** An unsigned 64-bit number in decimal, as Go's strconv.ParseUint takes it. */
export function isUint64(text: string): boolean {
  return /^\d+$/.test(text) && (text.length < 20 || BigInt(text) <= 0xffff_ffff_ffff_ffffn)
}

/**
 * @returns the number without leading zeros
 * @throws Refused in the words of Go's strconv.ParseUint: Consul answers 500 to these
 */
export function parseUint64(text: string): string {
  if (!/^\d+$/.test(text)) throw new Refused(`strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`)
  if (!isUint64(text)) throw new Refused(`strconv.ParseUint: parsing ${JSON.stringify(text)}: value out of range`)
  return text.replace(/^0+(?=\d)/, '')
}
