/**
 * Sends one HTTP request to an agent and classifies its failures. Knows no endpoints (`client.ts` does) and does not
 * retry (callers decide).
 */
import type { Millis } from '../model.ts'
import { unprintableIn, unsafeNameIn } from './path.ts'

/** The subset of fetch that this client needs: the platform's fits, and so does the `request` of a Hono application. */
export type Fetch = (url: string, init: FetchInit) => FetchResponse | Promise<FetchResponse>
export interface FetchInit {
  method: string
  headers: Record<string, string>
  body?: Body
  /** Required by fetch when the body is a stream. */
  duplex?: 'half'
  /** `fetchWithRedirects` decides which redirects to follow. */
  redirect?: 'manual'
  signal?: AbortSignal
}
/** A stream is sent as it is produced. */
export type Body = string | Uint8Array<ArrayBuffer> | ReadableStream<Uint8Array>
export interface FetchResponse {
  status: number
  headers: { get(name: string): string | null }
  text(): Promise<string>
  /** The body as a stream, for endless responses such as the log. */
  readonly body?: AsyncIterable<Uint8Array> | null
}

export interface ClientOptions {
  /** The agent's URL without a path: `http://127.0.0.1:8500`. */
  base: string
  fetch: Fetch
  /** The X-Consul-Token; '' sends none. A function, for a token that changes, is called before every request. */
  token?: string | (() => string)
  /** Headers that are sent with every request. */
  headers?: Readonly<Record<string, string>>
  /** The datacenter of requests that name none. */
  datacenter?: string
  /** Whether reads that name no consistency mode may be stale. */
  stale?: boolean
  /** Timeout of a request. Blocking queries may take their wait, the sixteenth that agents add, and this time. */
  timeout?: Millis
  /**
   * Returns a signal that fires after this time: `AbortSignal.timeout` in a process. Without it nothing times out. Applications
   * pass it by this name: never rename it.
   */
  expire?: (after: Millis) => AbortSignal
}

/** No response: the name does not resolve, the connection failed, or the request timed out. */
export class Unreachable extends Error {
  override name = 'Unreachable'
}

/** A response with another status than 200, or whose body is not valid JSON. */
export class UnexpectedAnswer extends Error {
  override name = 'UnexpectedAnswer'
  readonly status: number
  /** The body, which holds the agent's error message. */
  readonly text: string
  constructor(status: number, text: string, options?: ErrorOptions) {
    // The message of Consul's own clients, so that it can be found in logs.
    super(`Unexpected response code: ${status} (${text.trim()})`, options)
    this.status = status
    this.text = text
  }
}

/** A name that cannot be sent in a path, because agents would read another one. Nothing was sent. */
export class InvalidName extends UnexpectedAnswer {
  override name = 'InvalidName'
  constructor(name: string) {
    const character = unprintableIn(name)
    const rule =
      character === undefined
        ? 'start with "/" or contain an empty, "." or ".." path segment'
        : `contain the unprintable character ${character}`
    const reason = `${JSON.stringify(name)} cannot be used in an HTTP request: a name must not ${rule}`
    super(400, reason)
    this.message = reason
  }
}

export interface ApiRequest {
  method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The escaped path; starts with `/v1/`. */
  path: string
  /** Parameters; a list repeats its parameter. */
  query?: Record<string, string | number | boolean | readonly string[] | undefined>
  body?: Body
  /** Time added to the client's timeout, for blocking queries. */
  extraTimeout?: Millis
  /** Cancels the request; the promise rejects with the signal's reason. */
  signal?: AbortSignal
}

export interface ApiResponse {
  status: number
  /** X-Consul-Index; undefined where the endpoint has none. */
  index: number | undefined
  /** X-Consul-Index as text: the index of user events has 64 bits. */
  exactIndex: string | undefined
  /** X-Consul-ContentHash, for `?hash=`. */
  hash: string | undefined
  text: string
}

/** Returns a response whatever its status. @throws Unreachable, InvalidName, or the reason of `request.signal` */
export async function send(options: ClientOptions, request: ApiRequest): Promise<ApiResponse> {
  request.signal?.throwIfAborted()
  const allowed = options.timeout === undefined ? undefined : options.timeout + (request.extraTimeout ?? 0)
  const expiry = allowed === undefined ? undefined : options.expire?.(allowed)
  const signals = [request.signal, expiry].filter((signal) => signal !== undefined)
  const signal = signals.length > 1 ? AbortSignal.any(signals) : signals[0]
  try {
    const answer = await fetchWithRedirects(options, request, signal)
    const text = await answer.text()
    const exactIndex = answer.headers.get('X-Consul-Index') ?? undefined
    const index = Number(exactIndex ?? Number.NaN)
    const hash = answer.headers.get('X-Consul-ContentHash') ?? undefined
    return { status: answer.status, index: Number.isSafeInteger(index) ? index : undefined, exactIndex, hash, text }
  } catch (error) {
    request.signal?.throwIfAborted()
    if (error instanceof UnexpectedAnswer) throw error
    if (expiry?.aborted) {
      throw new Unreachable(`${options.base} did not respond within ${allowed} ms`, { cause: error })
    }
    throw new Unreachable(`${options.base} cannot be reached: ${reasonOf(error)}`, { cause: error })
  }
}

/**
 * Streams a response, without a time-out.
 * @throws Unreachable; UnexpectedAnswer; the reason of `request.signal`, also while the response is read
 */
export async function* streamBody(options: ClientOptions, request: ApiRequest): AsyncGenerator<Uint8Array, void> {
  const { signal } = request
  signal?.throwIfAborted()
  try {
    const answer = await fetchWithRedirects(options, request, signal)
    if (answer.status !== 200) throw new UnexpectedAnswer(answer.status, await answer.text())
    for await (const bytes of answer.body ?? []) yield bytes
  } catch (error) {
    signal?.throwIfAborted()
    if (error instanceof UnexpectedAnswer) throw error
    throw new Unreachable(`${options.base} cannot be reached: ${reasonOf(error)}`, { cause: error })
  }
}

const redirectStatuses: readonly number[] = [301, 302, 303, 307, 308]
const redirectsMax = 5

/**
 * Follows redirects. A write follows a redirect to another host, but not to another path, which the caller did not
 * name.
 * @throws InvalidName; UnexpectedAnswer for a redirect that is not followed; what fetch throws
 */
async function fetchWithRedirects(
  options: ClientOptions,
  request: ApiRequest,
  signal: AbortSignal | undefined,
): Promise<FetchResponse> {
  const { method, path, body } = request
  const misleading = unsafeNameIn(path)
  if (misleading !== undefined) throw new InvalidName(misleading)
  const init: FetchInit = { method, headers: { ...options.headers }, redirect: 'manual' }
  const token = typeof options.token === 'function' ? options.token() || undefined : options.token
  if (token !== undefined) init.headers['X-Consul-Token'] = token
  if (body !== undefined) init.body = body
  const streamed = typeof body === 'object' && !(body instanceof Uint8Array)
  if (streamed) init.duplex = 'half'
  if (signal !== undefined) init.signal = signal
  const transport = options.fetch
  let url = new URL(options.base.replace(/\/+$/, '') + path + queryText(queryOf(options, request)))
  for (let redirects = 0; ; redirects++) {
    const answer = await transport(url.href, init)
    const location = redirectStatuses.includes(answer.status) ? answer.headers.get('Location') : null
    if (location === null) return answer
    await answer.text()
    const next = new URL(location, url)
    const same = next.pathname === url.pathname && next.search === url.search
    if (redirects >= redirectsMax || streamed || (method !== 'GET' && !same)) {
      throw new UnexpectedAnswer(answer.status, `redirected to ${next.href}, which was not followed`)
    }
    // Headers may hold credentials, which another host must not receive.
    if (next.hostname !== url.hostname) init.headers = {}
    url = next
  }
}

function queryOf(
  { datacenter, stale }: ClientOptions,
  { method, query = {} }: ApiRequest,
): NonNullable<ApiRequest['query']> {
  const free = method === 'GET' && query.stale === undefined && query.consistent === undefined
  return { ...query, dc: query.dc ?? datacenter, ...(free && stale ? { stale } : {}) }
}

/** True parameters have no value (`?recurse`); undefined and false ones are left out. */
function queryText(query: NonNullable<ApiRequest['query']>): string {
  const parts: string[] = []
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined || value === false) continue
    if (value === true) parts.push(name)
    else for (const each of [value].flat()) parts.push(`${name}=${encodeURIComponent(each)}`)
  }
  return parts.length === 0 ? '' : `?${parts.join('&')}`
}

/** fetch only reports "fetch failed". The reason is in its cause, or in several for a name with several addresses. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  if (error instanceof AggregateError && error.errors.length > 0) {
    return [...new Set(error.errors.map(reasonOf))].join('; ')
  }
  return error.cause instanceof Error ? reasonOf(error.cause) : error.message
}
