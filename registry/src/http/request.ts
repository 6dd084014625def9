/**
 * A request, whichever way it came in: read by Node's parser or by the fast lane, forwarded by another datacenter, or made
 * inside this process. Plain data, but for the client, which may disconnect while its response is made.
 */
import type { Readable } from 'node:stream'
import type { Millis, NodeName } from '../model.ts'

export interface HttpRequest {
  readonly method: string
  /** Path and query as they were sent (RFC 9112 §3.2.1). */
  readonly target: string
  readonly headers: RequestHeaders
  /** The body, which `body.ts` reads. */
  readonly body: Uint8Array | Readable
  readonly client: HttpClient
  /** The agent of another datacenter that forwarded the request to us. */
  readonly forwardedBy?: NodeName
}

/** Headers by their names in lower case. */
export type RequestHeaders = Readonly<Record<string, string | undefined>>

/** The side that waits for the response. */
export interface HttpClient {
  /** The client's address; undefined when there is no connection. */
  readonly address: string | undefined
  /** The response cannot be sent any more. */
  readonly closed: boolean
  /**
   * Aborts when the client is gone. A half-closed connection may still want its response: for reads we treat it as
   * disconnected, or a long poll would wait for a client that has left; a write is carried out and answered.
   */
  readonly signal: AbortSignal
  /** Calls `act` once when `signal` aborts, without the cost of a signal. A later call may replace an earlier one. */
  onDisconnect(act: () => void): void
  /** Called when a long poll begins to wait; until `joinableUntil` others may share it (`shared-polls.ts`). */
  onParked?(joinableUntil: Millis): void
}

/** The client went away before its response was made. */
export class ClientDisconnected extends Error {
  override name = 'ClientDisconnected'
}

/** Ends long work for a client that has gone. @throws ClientDisconnected */
export function expectConnected({ closed }: HttpClient): void {
  if (closed) throw new ClientDisconnected('the client disconnected before the response was ready')
}

export const emptyBody: Uint8Array = new Uint8Array(0)

interface BufferedRequest extends Pick<HttpRequest, 'method' | 'target' | 'forwardedBy'> {
  headers?: RequestHeaders
  body?: Uint8Array
  /** Aborts when the response is not wanted any more. */
  signal: AbortSignal
  address?: string | undefined
}

/** A request that came whole, without a connection of its own. */
export function bufferedRequest({
  headers = {},
  body = emptyBody,
  signal,
  address,
  ...rest
}: BufferedRequest): HttpRequest {
  const client: HttpClient = {
    address,
    signal,
    get closed() {
      return signal.aborted
    },
    onDisconnect: (act) => (signal.aborted ? act() : signal.addEventListener('abort', act, { once: true })),
  }
  return { ...rest, headers, body, client }
}
