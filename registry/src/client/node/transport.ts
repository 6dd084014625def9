/**
 * The HTTP transport of commands, with the interface of fetch, over TCP, TLS or a Unix socket. Node's own fetch takes longer
 * to load than a command to run.
 */
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import type { Fetch, FetchInit, FetchResponse } from '../client.ts'
import type { TlsSettings } from './agent-credentials.ts'

interface TransportOptions {
  /** The path of a Unix socket; the host of the address is ignored then. */
  socketPath?: string
  /** The TLS settings for https; called before every request. */
  tls?: () => TlsSettings
}

/** Does not follow redirects. */
export function transport(way: TransportOptions): Fetch {
  return async (url: string, init: FetchInit): Promise<FetchResponse> => {
    const answer = await answerTo(new URL(url), init, way)
    const { statusCode: status = 0, headers } = answer
    return {
      status,
      headers: { get: (name) => [headers[name.toLowerCase()] ?? null].flat().join(', ') || null },
      text: () => text(answer),
      body: answer,
    }
  }
}

function answerTo(url: URL, init: FetchInit, { socketPath, tls }: TransportOptions): Promise<IncomingMessage> {
  const stream = init.duplex === 'half' ? (init.body as ReadableStream<Uint8Array>) : undefined
  const body = init.body as Exclude<FetchInit['body'], ReadableStream>
  const length = stream === undefined ? { 'Content-Length': Buffer.byteLength(body ?? '') } : {}
  const options: RequestOptions = {
    method: init.method,
    // One connection for each request: the server may close an idle one just when it is used again.
    agent: false,
    headers: { ...init.headers, ...length },
    ...(socketPath === undefined ? {} : { socketPath }),
    ...(init.signal === undefined ? {} : { signal: init.signal }),
  }
  // An import statement would evaluate every export of these modules, and with them Node's fetch.
  const request: ClientRequest =
    url.protocol === 'https:'
      ? process.getBuiltinModule('node:https').request(url, { ...options, ...tls?.() })
      : process.getBuiltinModule('node:http').request(url, options)
  return new Promise((resolve, reject) => {
    request.once('response', resolve)
    request.on('error', async (error) => {
      const { asGoMessage } = await import('./transport-errors.ts')
      reject(asGoMessage(error, url, socketPath))
    })
    if (stream === undefined) request.end(body)
    // An error here destroys the request, which reports it.
    else pipeline(stream, request).catch((error) => request.destroy(error))
  })
}
