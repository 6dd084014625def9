/** A response, whichever way it leaves, and functions that make simple ones. */
import { encode, indented } from '../formats/encode-json.ts'
import { expectConnected, type HttpClient } from './request.ts'

/** Must not be changed once it is returned: many clients may share it. */
export interface HttpResponse<Json = unknown> {
  readonly status: number
  /** The headers without Content-Length, which is derived from the body. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Uint8Array
  /** Replaces the body: sent as it is made. Buffered for another datacenter, and for several clients unless it is too long. */
  readonly stream?: ReadableStream<Uint8Array>
  /** The response will be sent again, so its serialized form may be cached. */
  readonly reusable?: true
  /** Never set. It lets the compiler compare the JSON in the body with the type that clients read. */
  readonly json?: Json
}

/** The same response with a body instead of a stream. @throws ClientDisconnected */
export async function bufferedResponse(response: HttpResponse, client: HttpClient): Promise<HttpResponse> {
  const { status, headers, stream } = response
  if (stream === undefined) return response
  const chunks: Uint8Array[] = []
  for await (const chunk of stream) {
    expectConnected(client)
    chunks.push(chunk)
  }
  return { status, headers, body: Buffer.concat(chunks) }
}

/** nginx's status for a client that closed its connection: such a response is not sent. */
export const clientClosedRequest = 499

export const jsonType = { 'Content-Type': 'application/json' }

type Layout = { pretty: boolean }
type Headers = Record<string, string>

/** `value` as JSON. */
export function json<Json>(call: Layout, value: Json, headers?: Headers, status = 200): HttpResponse<Json> {
  return jsonText(call, encode(value), headers, status)
}

/** `text` is compact JSON. */
export function jsonText(call: Layout, text: string, headers?: Headers, status = 200): HttpResponse<never> {
  return {
    status,
    headers: headers === undefined ? jsonType : { ...jsonType, ...headers },
    body: call.pretty ? `${indented(text)}\n` : text,
  }
}

export function text(status: number, message: string, headers?: Headers): HttpResponse<never> {
  return { status, headers: { 'Content-Type': 'text/plain; charset=utf-8', ...headers }, body: message }
}

export function empty(status = 200, headers: Headers = {}): HttpResponse<never> {
  return { status, headers, body: '' }
}
