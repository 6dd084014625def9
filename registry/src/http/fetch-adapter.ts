/** The HTTP API behind the interface of `fetch`, for clients inside this process. */
import type { Dispatcher } from './dispatcher.ts'
import { bufferedRequest, emptyBody } from './request.ts'
import type { HttpResponse } from './response.ts'

export async function fetchFrom(dispatcher: Dispatcher, request: Request): Promise<Response> {
  const { method, signal } = request
  const { pathname, search } = new URL(request.url)
  const headers = Object.fromEntries(request.headers)
  const body = request.body === null ? emptyBody : new Uint8Array(await request.arrayBuffer())
  const target = pathname + search
  return fetchResponse(await dispatcher.dispatch(bufferedRequest({ method, target, headers, body, signal })))
}

export function fetchResponse({ status, headers, body, stream }: HttpResponse): Response {
  if (stream !== undefined) return new Response(stream as ReadableStream<Uint8Array<ArrayBuffer>>, { status, headers })
  if (body.length === 0) return new Response(null, { status, headers: { 'Content-Length': '0', ...headers } })
  return new Response(body as string | Uint8Array<ArrayBuffer>, { status, headers })
}
